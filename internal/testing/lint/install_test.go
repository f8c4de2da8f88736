package lint_test

import (
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// "go install ./..." names each program after its folder, and lets one overwrite another without a word.
func TestProgramsHaveDistinctNames(t *testing.T) {
	dirs := make(map[string]string)
	for _, p := range packages(t) {
		if p.Name != "main" {
			continue
		}
		name := path.Base(p.Dir)
		if other, taken := dirs[name]; taken {
			t.Errorf("%s and %s are both installed as %s: rename one", other, p.Dir, name)
		}
		dirs[name] = p.Dir
	}
}

// An installed program has no Makefile, so neither its strings nor the files in it may recommend a target.
func TestProgramsRecommendNoMakeTarget(t *testing.T) {
	var targets []string
	for _, m := range regexp.MustCompile(`(?m)^([a-z-]+):`).FindAllStringSubmatch(makefiles(t), -1) {
		targets = append(targets, m[1])
	}
	advice := regexp.MustCompile(`make (` + strings.Join(targets, "|") + `)\b`)
	const each = `{{$.Dir}}/{{.}}{{"\n"}}{{end}}`
	const format = `{{if and .Module .Module.Main}}{{range .GoFiles}}` + each + `{{range .CgoFiles}}` + each +
		`{{range .EmbedFiles}}` + each + `{{end}}`
	files := goCommand(t, "list", "-deps", "-f", format, "./standalone", "./functions", "./processor", "./gateway", "./counter")
	if len(files) == 0 {
		t.Fatal("go list names no files")
	}
	for name := range strings.SplitSeq(strings.TrimSpace(string(files)), "\n") {
		if name == "" {
			continue
		}
		text := read(t, name)
		if filepath.Ext(name) == ".go" {
			text = stringLiterals(text)
		}
		if found := advice.FindString(text); found != "" {
			t.Errorf("%s recommends %q: name a command of the programs instead", name, found)
		}
	}
}

// makefiles returns the text of the Makefile, and of the files that it includes.
func makefiles(t *testing.T) string {
	t.Helper()
	text := read(t, filepath.Join(root, "Makefile"))
	for _, include := range regexp.MustCompile(`(?m)^include \$\(\w+\)(\S+)`).FindAllStringSubmatch(text, -1) {
		text += read(t, filepath.Join(root, include[1]))
	}
	return text
}

func stringLiterals(source string) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	var all strings.Builder
	for {
		switch _, kind, text := s.Scan(); kind {
		case token.EOF:
			return all.String()
		case token.STRING:
			all.WriteString(text)
		}
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
