package cmd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/nemesis"
	"github.com/fallacy-dev/fallacy/protocols"
)

// The functions here render the manual pages as Markdown. A manual page stands alone, and so
// repeats what it shares with others; a Markdown page says that once.

// sharedBy is the number of entries from which a common line moves to the top of their page.
const sharedBy = 3

func catalogueMarkdown(c Catalogue) string {
	var b strings.Builder
	b.WriteString(ticks(`# Catalogue

'fallacy list' prints the names of everything that a run can combine, and 'fallacy list KIND NAME' the manual page of one.

| kind | page |
|---|---|
| <a id="targets"></a>'targets' | [the built-in systems](systems.md) |
| <a id="workloads"></a>'workloads' | [workloads](workloads.md), and those [for Maelstrom nodes](maelstrom.md#workloads) |
| <a id="protocols"></a>'protocols' | [built-in clients](protocols.md) |
| <a id="faults"></a>'faults' | [faults](faults.md) |
| 'checkers' | [below](#checkers); <a id="anomalies"></a>they report [anomalies](anomalies.md) |
| 'bugs' | [below](#bugs) |

## Checkers

'fallacy list checkers NAME' gives the input of each, its anomalies, its algorithm with the source, and what it cannot detect.
'--checker NAME' adds one to a run.

`))
	for _, k := range c.everyChecker() {
		title, _ := titleAndBody(k.Doc)
		fmt.Fprintf(&b, "- `%s`: %s.\n", k.Name, title)
	}
	b.WriteString("\n## Bugs\n\nThese are planted in the bundled store: `fallacy run refstore/WORKLOAD --bug NAME` runs one under the faults that trigger it.\n\n")
	b.WriteString("| name | what is wrong | workload | faults | shows as one of |\n|---|---|---|---|---|\n")
	for _, t := range c.Targets {
		for _, bug := range t.Bugs {
			workload := bug.Workload
			if bug.Model != "" {
				workload += " --model " + bug.Model
			}
			fmt.Fprintf(&b, "| `%s` | %s | `%s` | `%s` | %s |\n", bug.Name, bug.Doc, workload, cmp.Or(strings.Join(bug.Faults, ","), "none"), strings.Join(bug.Anomalies, ", "))
		}
	}
	return b.String()
}

func systemsMarkdown(all []*fallacy.TargetKind, outcomes string) string {
	var b strings.Builder
	b.WriteString(ticks(`# Systems

'fallacy run NAME' runs a system from what is installed, or with '--on docker' from its official image, which Docker pulls if it is missing.
Only installed versions were tried: the descriptions follow the documentation of the images. Plans are files of this repository.

The result of a claim is "held" if its run is valid, and else the anomalies that it shows. "In" counts the seeds from 1 on that had this result, on two virtual
processors, with the builds of Debian where it has any: 'go run ./internal/figures claims' measures it. [The track record](track-record.md) has further findings.

| system | default | installed by | another version | official image | tried |
|---|---|---|---|---|---|
`))
	for _, kind := range all {
		if r := kind.Record; r.Package+r.Image != "" {
			fmt.Fprintf(&b, "| [%s](#%[1]s) | %s | %s | %s | %s | %s |\n", kind.Name, defaultsOf(kind, fallacy.Topology{Model: kind.Model}),
				r.Package, r.Own, r.Image, cmp.Or(strings.Join(r.Versions, ", "), "no"))
		}
	}
	for _, kind := range all {
		title, body := titleAndBody(kind.Doc)
		fmt.Fprintf(&b, "\n## %s\n\n%s.\n\n%s\n", kind.Name, title, body)
		if len(kind.Topologies) > 0 {
			b.WriteString("\n")
		}
		for _, one := range kind.Topologies {
			fmt.Fprintf(&b, "- `--topology %s` (%s): %s.\n", one.Name, defaultsOf(kind, one), one.Doc)
		}
		if len(kind.Record.Promises) > 0 {
			b.WriteString("\n| claim | `fallacy run …` | result | in |\n|---|---|---|---|\n")
		}
		for _, p := range kind.Record.Promises {
			fmt.Fprintf(&b, "| [%s](%s) | `%s` | %s | %s |\n", p.Says, p.Source, p.Run, cmp.Or(p.Shows, "held"), counted(outcomes, p.Run))
		}
	}
	return b.String()
}

// counted returns how many seeds of a command were as expected, and what the others were, by the outcomes that internal/figures has saved.
func counted(outcomes, command string) string {
	for line := range strings.Lines(outcomes) {
		seeds, ok := strings.CutSuffix(line, "\t"+command+"\n")
		if !ok {
			continue
		}
		text := fmt.Sprintf("%d of %d", strings.Count(seeds, "expected"), len(strings.Fields(seeds)))
		for _, other := range []string{"valid", "invalid", "unknown", "trouble"} {
			if n := strings.Count(" "+seeds, " "+other); n > 0 {
				text += fmt.Sprintf(", %d %s", n, other)
			}
		}
		return text
	}
	return "not counted"
}

// defaultsOf returns the number of nodes, the workload and the model of a topology.
func defaultsOf(kind *fallacy.TargetKind, one fallacy.Topology) string {
	text := "1 node"
	if n := cmp.Or(one.Nodes, kind.Nodes, 5); n > 1 {
		text = fmt.Sprintf("%d nodes", n)
	}
	text += ", " + cmp.Or(one.Workload, kind.Workload, usualWorkload)
	if one.Model != "" {
		text += " as " + one.Model
	}
	return text
}

func workloadsMarkdown(all []*fallacy.Workload) string {
	var b strings.Builder
	b.WriteString(ticks(`# Workloads

A workload is the operations of a run, and what their results must satisfy: 'fallacy run TARGET/WORKLOAD'. Each table shows what
[a client program](clients.md) reads and answers. *Models* are weaker guarantees, for '--model' and for 'promise' in [a description](descriptions.md).
*Options*, shown with their defaults, are for '--option' and 'options'.
`))
	first := make(map[string]string) // by a list of models or options: the first workload that has it
	for _, w := range all {
		title, body := titleAndBody(w.Doc)
		fmt.Fprintf(&b, "\n## %s\n\n%s. %s\n\n| `f` | `value` | answer | effect |\n|---|---|---|---|\n", w.Name, capital(title), body)
		for _, f := range w.Functions {
			fmt.Fprintf(&b, "| %s | `%s` | %s | %s |\n", f.Name, f.Asked, code(f.Answer), f.Doc)
		}
		var models, options []string
		for _, m := range w.Models {
			models = append(models, explained(code(append([]string{m.Name}, m.Aliases...)...), m.Doc))
		}
		for _, o := range w.Options {
			options = append(options, explained(code(fmt.Sprintf("%s=%d", o.Name, o.Default)), o.Doc))
		}
		for _, list := range [][2]string{{"Models", strings.Join(models, ", ")}, {"Options", strings.Join(options, ", ")}} {
			switch name, text := list[0], list[1]; {
			case text == "":
			case first[text] != "":
				fmt.Fprintf(&b, "\n%s: as for [%s](#%[2]s).\n", name, first[text])
			default:
				first[text] = w.Name
				fmt.Fprintf(&b, "\n%s: %s.\n", name, text)
			}
		}
	}
	return b.String()
}

func protocolsMarkdown() string {
	describe := func(s protocols.Setting) string {
		text := "- `" + s.Name + "`: " + s.Doc
		if len(s.Among) > 0 {
			text += ": " + code(s.Among...)
		}
		if s.Default != "" {
			text += "; default `" + s.Default + "`"
		}
		return text + ".\n"
	}
	var b strings.Builder
	b.WriteString(ticks(`# Protocols

A system that speaks one of these needs no client program. Name the protocol and its settings in [a description](descriptions.md) or in
['x-fallacy'](compose.md#x-fallacy): 'client: {protocol: postgres, user: app, password: secret}'. Several protocols have these settings:

`))
	uses := make(map[string]int)
	for _, p := range protocols.All() {
		for _, s := range p.Settings {
			// A user's default differs from one protocol to the next.
			if uses[describe(s)]++; uses[describe(s)] == sharedBy && s.Name != "user" {
				b.WriteString(describe(s))
			}
		}
	}
	for _, p := range protocols.All() {
		title, body := titleAndBody(p.Doc)
		fmt.Fprintf(&b, "\n## %s\n\n%s.\n\n%s\n", p.Name, capital(title), body)
		var shared []string
		own := ""
		for _, s := range p.Settings {
			if uses[describe(s)] >= sharedBy && s.Name != "user" {
				shared = append(shared, s.Name)
			} else {
				own += describe(s)
			}
		}
		if len(shared) > 0 {
			own += "- " + code(shared...) + ".\n"
		}
		if own != "" {
			b.WriteString("\n" + own)
		}
	}
	return b.String()
}

func faultsMarkdown() string {
	var b strings.Builder
	b.WriteString(ticks(`# Faults

'--faults' takes names, separated by commas, or 'all' or 'none'. A variant follows a colon: 'partition:bridge', 'kill:leader'. So do the names of nodes, roles
or services: 'kill:n1+n2'. [Limits](limits.md#faults) says where each fault works. These variants select nodes:

`))
	uses := make(map[[2]string]int)
	for _, f := range nemesis.Families() {
		for _, v := range f.Variants {
			key := [2]string{v.Name, v.Doc}
			if uses[key]++; uses[key] == sharedBy {
				fmt.Fprintf(&b, "- `%s`: %s.\n", v.Name, v.Doc)
			}
		}
	}
	b.WriteString("\nThe faults stand below the false assumption that they test.\n")
	assumption := ""
	for _, f := range nemesis.Families() {
		if f.Fallacy != assumption {
			assumption = f.Fallacy
			fmt.Fprintf(&b, "\n## \"%s\"\n", capital(assumption))
		}
		title, body := titleAndBody(f.Doc)
		fmt.Fprintf(&b, "\n### %s\n\n%s. %s\n\n", f.Name, capital(title), body)
		var shared []string
		for _, v := range f.Variants {
			if uses[[2]string{v.Name, v.Doc}] >= sharedBy {
				shared = append(shared, v.Name)
			} else {
				fmt.Fprintf(&b, "- `%s:%s`: %s.\n", f.Name, v.Name, v.Doc)
			}
		}
		if example, what := f.ByName(); f.Name == "partition" {
			fmt.Fprintf(&b, "- `%s`: %s.\n", example, what)
		}
		if len(shared) > 0 {
			fmt.Fprintf(&b, "Variants: %s.\n", code(shared...))
		}
	}
	return b.String()
}

func anomaliesMarkdown(terms []fallacy.Term) string {
	var b strings.Builder
	b.WriteString(ticks(`# Anomalies

A name may end in '-process' or '-realtime': the cycle then also uses the order of a process, or of real time. Numbers refer to [the sources](#sources).

`))
	var sources []string
	for _, term := range terms {
		text := strings.TrimSpace(term.Meaning + ". " + term.Definition)
		if term.Source != "" {
			if !slices.Contains(sources, term.Source) {
				sources = append(sources, term.Source)
			}
			text += fmt.Sprintf(" [%d]", slices.Index(sources, term.Source)+1)
		}
		fmt.Fprintf(&b, "- **%s**: %s\n", term.Name, text)
	}
	b.WriteString("\n## Sources\n\n")
	for i, source := range sources {
		fmt.Fprintf(&b, "%d. %s\n", i+1, source)
	}
	return b.String()
}

// terms returns the terms of all checkers, by name, without duplicates.
func (c Catalogue) terms() []fallacy.Term {
	named := make(map[string]fallacy.Term)
	all := c.everyChecker()
	for _, w := range c.Workloads {
		all = append(all, w.Checkers...)
	}
	for _, checker := range all {
		for _, t := range checker.Terms {
			if !strings.HasSuffix(t.Name, "-process") && !strings.HasSuffix(t.Name, "-realtime") {
				named[t.Name] = t
			}
		}
	}
	return slices.SortedFunc(maps.Values(named), func(a, b fallacy.Term) int { return strings.Compare(a.Name, b.Name) })
}

// titleAndBody splits a manual page, and returns its body as Markdown.
func titleAndBody(doc string) (title, body string) {
	title, body, _ = strings.Cut(doc, "\n")
	return title, asMarkdown(strings.Trim(body, "\n"))
}

// asMarkdown preserves indented lines, which are tables and commands.
func asMarkdown(page string) string {
	var b strings.Builder
	code := false
	for _, line := range strings.Split(page, "\n") {
		if indented := strings.HasPrefix(line, "  "); indented != code && line != "" {
			b.WriteString("```\n")
			if code = indented; !code {
				b.WriteString("\n")
			}
		}
		b.WriteString(line + "\n")
	}
	if code {
		b.WriteString("```\n")
	}
	return strings.TrimSpace(b.String())
}

// ticks replaces single quotes by backquotes, which a raw string cannot contain.
func ticks(text string) string { return strings.ReplaceAll(text, "'", "`") }

// code returns the names as a list of code spans; "" for one empty name.
func code(names ...string) string {
	if len(names) == 1 && names[0] == "" {
		return ""
	}
	return "`" + strings.Join(names, "`, `") + "`"
}

// explained returns name with its explanation in parentheses, if it has one.
func explained(name, doc string) string {
	if doc == "" {
		return name
	}
	return name + " (" + doc + ")"
}
