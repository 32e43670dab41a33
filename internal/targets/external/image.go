package external

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/docker/go-units"
	"github.com/fallacy-dev/fallacy"
	"github.com/fallacy-dev/fallacy/internal/companion"
)

// Image returns the source of the programs: what the description names, what nodes need, the programs that
// argv begins with, and the interpreters of scripts among the copied files.
func (t *target) Image() fallacy.Image {
	im := fallacy.Image{Name: cmp.Or(t.File.Image, t.Record.Image), Only: t.File.Image != "", Programs: slices.Clone(t.Install.Programs), Files: t.Install.paths()}
	add := func(name string) {
		here := filepath.Base(name) == name || filepath.IsAbs(name)
		if here && !strings.ContainsAny(name, "{ ") && !slices.Contains(im.Programs, name) {
			im.Programs = append(im.Programs, name)
		}
	}
	for i := range t.names {
		node := t.systemOf(i).Node
		if len(node.Argv) > 0 {
			add(node.Argv[0])
		}
		if len(node.Needs) > 0 {
			add("sh")
		}
		programs, files := installed(node.Needs)
		for _, name := range programs {
			add(name)
		}
		for _, path := range files {
			if !slices.Contains(im.Files, path) {
				im.Files = append(im.Files, path)
			}
		}
		for _, argv := range node.Before {
			if len(argv) > 0 {
				add(argv[0])
			}
		}
		for _, text := range node.Files {
			interpreters(text, add)
		}
		for _, name := range node.Copy {
			all, _ := t.carried(name) // it was validated
			for _, c := range all {
				interpreters(c.content, add)
			}
		}
	}
	if name := t.Companion(); name != "" {
		if path, err := companion.Find(name); err == nil { // or else it was told before
			add(path)
		}
	}
	im.Nodes = t.containers()
	if im.Name == "" && len(t.roles) > 0 && !slices.ContainsFunc(t.roles, func(r Role) bool { return r.Image == "" }) {
		im.Name, im.Only = t.roles[0].Image, true
	}
	return im
}

// installed returns those of a node's needs that are programs in PATH here, or regular files. Directories and alternatives
// may be large or unused: the description lists them in install if they are to be packed.
func installed(needs []string) (programs, files []string) {
	for _, need := range needs {
		if filepath.IsAbs(need) {
			if info, err := os.Stat(need); err == nil && info.Mode().IsRegular() {
				files = append(files, need)
			}
		} else if _, err := exec.LookPath(need); err == nil {
			programs = append(programs, need)
		}
	}
	return programs, files
}

// Companion returns the name of the program of the module extras that its clients run; "" if there is none.
func (t *target) Companion() string {
	if t.protocol == nil {
		return ""
	}
	return t.protocol.Program
}

// paths returns the files, with the values of variables. What begins with one and does not exist is left out: node.needs
// tells the user how to get it.
func (i Install) paths() (all []string) {
	for _, path := range i.Files {
		if strings.HasPrefix(path, "$") {
			path = os.Expand(path, func(variable string) string {
				name, otherwise, _ := strings.Cut(variable, ":-")
				return cmp.Or(os.Getenv(name), otherwise, "\x00") // so that $UNSET/lib is not /lib
			})
			if _, err := os.Stat(path); err != nil {
				continue
			}
		}
		all = append(all, path)
	}
	return all
}

// containers returns what is different for the containers of some nodes.
func (t *target) containers() map[string]fallacy.Container {
	all := make(map[string]fallacy.Container)
	for i, name := range t.names {
		if i >= len(t.cast) || t.cast[i] < 0 {
			continue
		}
		c := t.roles[t.cast[i]].Container
		memory, _ := units.RAMInBytes(c.Memory) // it was validated
		own := fallacy.Container{Image: c.Image, Port: c.Port, Memory: max(0, memory), CPUs: c.CPUs, Volumes: c.Volumes}
		if own.Image != "" || own.Port != 0 || own.Memory != 0 || own.CPUs != 0 || len(own.Volumes) > 0 {
			all[name] = own
		}
	}
	return all
}

// interpreters calls add with the programs that the first line of a script names.
func interpreters(text string, add func(string)) {
	line, _, _ := strings.Cut(text, "\n")
	words, ok := strings.CutPrefix(line, "#!")
	if !ok {
		return
	}
	for i, word := range strings.Fields(words) {
		if i == 0 || !strings.HasPrefix(word, "-") && filepath.Base(strings.Fields(words)[0]) == "env" {
			add(word)
		}
	}
}
