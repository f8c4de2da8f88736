// Package docs_test checks the pages in docs against the code. This file checks
// architecture.md: it compares the file map with the packages, and the rules with what
// the packages import.
package docs_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	root   = ".."
	module = "distributed-counter"
)

// pkg is a package of the module, as `go list` describes it.
type pkg struct {
	Dir     string   // its folder in the module, such as "processor/window"
	Name    string   // "main" for a program
	Doc     string   // the first sentence of the package comment
	Imports []string // what the package imports, not counting its tests
	Tests   []string // what the package's tests import
}

// TestMap checks that the file map lists every package, and that every path in it
// exists.
func TestMap(t *testing.T) {
	mapped := fileMap(t)
	for _, p := range mapped {
		info, err := os.Stat(path.Join(root, p))
		switch {
		case err != nil:
			t.Errorf("the file map names %s, which does not exist", p)
		case info.IsDir() != strings.HasSuffix(p, "/"):
			t.Errorf("the file map names %s: folders end in a slash, files do not", p)
		}
	}
	for _, p := range packages(t) {
		if !slices.Contains(mapped, p.Dir+"/") {
			t.Errorf("package %s is not in the file map", p.Dir)
		}
	}
}

// TestFilesAndTypes checks the tables under "Files and key types" in architecture.md. Each
// table must list every Go file of its package, except doc.go and the tests. Every file and
// type that a table names must exist.
func TestFilesAndTypes(t *testing.T) {
	_, section, found := strings.Cut(page(t), "\n## Files and key types\n")
	if !found {
		t.Fatal("docs/architecture.md has no section Files and key types")
	}
	section, _, _ = strings.Cut(section, "\n## ")
	quoted := regexp.MustCompile("`([^`]+)`")
	for _, part := range strings.Split(section, "\n### ")[1:] {
		dir, table, _ := strings.Cut(part, "\n")
		t.Run(dir, func(t *testing.T) {
			var listed []string
			for _, row := range regexp.MustCompile(`(?m)^\| (`+"`"+`[^|]+) \|([^|]*)\|`).FindAllStringSubmatch(table, -1) {
				var code strings.Builder
				for _, file := range quoted.FindAllStringSubmatch(row[1], -1) {
					listed = append(listed, file[1])
					text, err := os.ReadFile(path.Join(root, dir, file[1]))
					if err != nil {
						t.Error(err)
					}
					code.Write(text)
				}
				for _, name := range quoted.FindAllStringSubmatch(row[2], -1) {
					if !regexp.MustCompile(`(?m)^(type |\t)` + name[1] + `\b.*(struct|interface|=|string)`).MatchString(code.String()) {
						t.Errorf("%s does not declare type %s", row[1], name[1])
					}
				}
			}
			if len(listed) == 0 {
				t.Fatal("the table of this package in docs/architecture.md lists no files")
			}
			entries, err := os.ReadDir(path.Join(root, dir))
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range entries {
				name := e.Name()
				if path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && name != "doc.go" && !slices.Contains(listed, name) {
					t.Errorf("%s/%s is missing from the table of its package in docs/architecture.md", dir, name)
				}
			}
		})
	}
}

// TestImports checks that the imports of each package obey every rule in the slice named rules.
func TestImports(t *testing.T) {
	all := packages(t)
	for _, r := range rules {
		for _, breach := range r.breaches(all) {
			t.Errorf("%s\n%s", breach, r.text)
		}
	}
}

// TestRulesBite checks that every rule catches an import that breaks it: a rule
// with a misspelled path would never fail.
func TestRulesBite(t *testing.T) {
	for _, r := range rules {
		bad := pkg{Dir: r.example.dir, Name: "x", Imports: []string{r.example.imports}}
		if got := r.breaches([]pkg{bad}); len(got) != 1 {
			t.Errorf("if %s imports %s, the breaches are %q, want exactly one breach of this rule: %s",
				bad.Dir, r.example.imports, got, r.text)
		}
	}
}

// TestPageHasTheRules checks that architecture.md quotes the text of every rule.
func TestPageHasTheRules(t *testing.T) {
	text := page(t)
	stated := []string{ruleNoCgo, ruleNoRocksDB, ruleLambda, ruleComment, ruleRoot}
	for _, r := range rules {
		stated = append(stated, r.text)
	}
	for _, s := range stated {
		if !strings.Contains(text, "\n- "+s+"\n") {
			t.Errorf("docs/architecture.md has no line %q", "- "+s)
		}
	}
}

const ruleNoCgo = "`functions` and `counter` are linked without cgo."

// TestNoCgo checks that functions and counter can run without a C library.
// Outside the standard library, none of their dependencies may need cgo.
func TestNoCgo(t *testing.T) {
	for _, program := range []string{"functions", "counter"} {
		if _, err := os.Stat(path.Join(root, program, "main.go")); errors.Is(err, os.ErrNotExist) {
			continue // if the file map has the program, TestMap reports that it is missing
		}
		const format = `{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}`
		out := goCommand(t, "list", "-deps", "-f", format, "./"+program)
		for _, p := range strings.Fields(string(out)) {
			t.Errorf("%s is linked with %s, which needs cgo\n%s", program, p, ruleNoCgo)
		}
	}
}

const ruleNoRocksDB = "With `CGO_ENABLED=0`, `processor` and `standalone` are linked without cgo too: only files with the constraint `cgo` use RocksDB. `gateway` is always built with `CGO_ENABLED=0`, because Pebble would use C otherwise."

// TestNoRocksDB checks that the programs that keep state do not link RocksDB
// when they are built with CGO_ENABLED=0.
func TestNoRocksDB(t *testing.T) {
	for program, uses := range map[string]string{"processor": "processor/state", "standalone": "processor/state", "gateway": "gateway/store"} {
		cmd := exec.Command("go", "list", "-deps", "./"+program)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "CGO_ENABLED=0")
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("go list ./%s: %v", program, err)
		}
		if !strings.Contains(string(out), module+"/"+uses+"\n") {
			t.Errorf("%s is linked without %s, the package that holds its store: update this test", program, uses)
		}
		if strings.Contains(string(out), "grocksdb") {
			t.Errorf("%s is linked with grocksdb, which needs cgo\n%s", program, ruleNoRocksDB)
		}
	}
}

const ruleLambda = "The Lambda build of `functions` is linked without `process`, so a cold start loads no admin server."

func TestLambdaIsLinkedWithoutProcess(t *testing.T) {
	deps := strings.Fields(string(goCommand(t, "list", "-deps", "-tags", "lambda.norpc", "./functions")))
	if !slices.Contains(deps, module+"/functions/api") {
		t.Fatalf("the Lambda's dependencies lack functions/api: %v", deps)
	}
	for _, p := range []string{"process", "admin"} {
		if slices.Contains(deps, module+"/"+p) {
			t.Errorf("the Lambda is linked with %s\n%s", p, ruleLambda)
		}
	}
}

const ruleComment = "Every package has a package comment."

func TestComments(t *testing.T) {
	for _, p := range packages(t) {
		if p.Doc == "" && p.Dir != "docs" {
			t.Errorf("package %s has no comment\n%s", p.Dir, ruleComment)
		}
	}
}

const ruleRoot = "The root folder holds only what a newcomer looks for. Builds write to `dist/`, and running programs write to `data/`."

// TestRoot checks that the root folder has no stray files, such as plans or reports.
func TestRoot(t *testing.T) {
	allowed := strings.Fields(`
		README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE Makefile go.mod go.sum
		package.json package-lock.json serverless.yml template.yaml samconfig.toml docker-compose.yml
		admin bench chaos config counter deploy docs functions gateway internal likes process processor settings simulation standalone web
		dist data node_modules`) // the last three are ignored by git
	entries, err := os.ReadDir(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !slices.Contains(allowed, e.Name()) && !strings.HasPrefix(e.Name(), ".") {
			t.Errorf("%s does not belong in the root\n%s", e.Name(), ruleRoot)
		}
	}
}

// packages returns the packages of the module, including those that do not build:
// the compiler reports what is wrong with them.
func packages(t *testing.T) []pkg {
	t.Helper()
	out := json.NewDecoder(strings.NewReader(string(goCommand(t, "list", "-e", "-json", "./..."))))
	var all []pkg
	for {
		var p struct {
			ImportPath, Name, Doc              string
			Imports, TestImports, XTestImports []string
		}
		if err := out.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(fmt.Errorf("read go list: %w", err))
		}
		all = append(all, pkg{
			Dir:     strings.TrimPrefix(p.ImportPath, module+"/"),
			Name:    p.Name,
			Doc:     p.Doc,
			Imports: p.Imports,
			Tests:   append(p.TestImports, p.XTestImports...),
		})
	}
}

func goCommand(t *testing.T, args ...string) []byte {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return out
}

func page(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// fileMap returns the first column of the table under "File map".
func fileMap(t *testing.T) []string {
	t.Helper()
	_, section, found := strings.Cut(page(t), "\n## File map\n")
	if !found {
		t.Fatal("docs/architecture.md has no file map")
	}
	section, _, _ = strings.Cut(section, "\n## ")
	var paths []string
	for _, row := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\|").FindAllStringSubmatch(section, -1) {
		paths = append(paths, row[1])
	}
	if len(paths) == 0 {
		t.Fatal("docs/architecture.md has an empty file map")
	}
	return paths
}
