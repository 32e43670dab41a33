package hunt

import (
	"fmt"
	"strings"
)

// IssueFile is a find as the text of an issue, in the directory of its run.
const IssueFile = "find.md"

// Issue tells a find to those who are to mend it. Name is what ran, "refstore/register", and
// again the command that shows it.
func (f Find) Issue(name, again string, words Words) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# %s: %s\n\n", name, strings.Join(f.Kinds, ", "))
	if f.Told != "" {
		fmt.Fprintf(&b, "%s.\n\n", strings.ToUpper(f.Told[:1])+strings.TrimSuffix(f.Told[1:], ".")) // it may end with a line of a log
	}
	if f.Why != "" {
		fmt.Fprintf(&b, "%s\n\n", f.Why)
	}
	fmt.Fprintf(&b, "%s:\n\n", f.Size())
	for _, step := range strings.Split(f.Setup.Story(words), " · ") {
		fmt.Fprintf(&b, "- %s\n", step)
	}
	if f.Outcome.Print == "" {
		fmt.Fprintf(&b, "\nIt failed so in %d of %d runs.", f.Failed, f.Of)
	} else {
		b.WriteString("\nIt does so every time, in a simulated machine.")
	}
	if f.Setup.Start != 0 {
		fmt.Fprintf(&b, " Chance follows seed %d until all nodes serve, and seed %d from then on.", f.Setup.Start, f.Setup.Seed)
	}
	fmt.Fprintf(&b, " To see it again:\n\n    %s\n\n", again)
	if len(f.Versions) > 0 {
		fmt.Fprintf(&b, "The nodes say that they are version %s. ", strings.Join(f.Versions, " and "))
	}
	b.WriteString("Programs that ran, with their SHA-256:\n\n")
	for _, p := range f.Programs {
		fmt.Fprintf(&b, "- %s %s\n", p.Name, p.SHA256)
	}
	return b.String()
}
