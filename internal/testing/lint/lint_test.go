package lint_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/program"
)

const (
	root   = "../../.."
	module = "distributed-counter"
)

// pkg is a package of the module, as `go list` describes it.
type pkg struct {
	Dir     string   // its folder in the module, such as "processor/window"
	Name    string   // "main" for a program
	Doc     string   // the first sentence of the package comment
	HasCode bool     // whether it has files other than tests
	Imports []string // what the package imports, not counting its tests
	Tests   []string // what the package's tests import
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

const ruleNoCgo = "`functions` and `counter` are linked without cgo."

// TestNoCgo checks that functions and counter can run without a C library.
// Outside the standard library, none of their dependencies may need cgo.
func TestNoCgo(t *testing.T) {
	for _, name := range []string{"functions", "counter"} {
		const format = `{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}`
		out := goCommand(t, "list", "-deps", "-f", format, "./"+name)
		for p := range strings.FieldsSeq(string(out)) {
			t.Errorf("%s is linked with %s, which needs cgo\n%s", name, p, ruleNoCgo)
		}
	}
}

const ruleNoRocksDB = "With `CGO_ENABLED=0`, `processor` and `standalone` are linked without cgo too: only files with the constraint `cgo` use RocksDB. `gateway` is always built with `CGO_ENABLED=0`, because Pebble would use C otherwise."

// TestNoRocksDB checks that the programs that keep state do not link RocksDB
// when they are built with CGO_ENABLED=0.
func TestNoRocksDB(t *testing.T) {
	program.DependOnSources(t)
	for name, uses := range map[string]string{"processor": "processor/state", "standalone": "processor/state", "gateway": "gateway/internal/store"} {
		cmd := exec.Command("go", "list", "-deps", "./"+name)
		cmd.Dir, cmd.Env = root, append(os.Environ(), "CGO_ENABLED=0")
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("go list ./%s: %v", name, err)
		}
		if !strings.Contains(string(out), module+"/"+uses+"\n") {
			t.Errorf("%s is linked without %s, the package that holds its store: update this test", name, uses)
		}
		if strings.Contains(string(out), "grocksdb") {
			t.Errorf("%s is linked with grocksdb, which needs cgo\n%s", name, ruleNoRocksDB)
		}
	}
}

const ruleLambda = "The Lambda build of `functions` is linked without `process`, so a cold start loads no admin server."

func TestLambdaIsLinkedWithoutProcess(t *testing.T) {
	deps := strings.Fields(string(goCommand(t, "list", "-deps", "-tags", "lambda.norpc", "./functions")))
	if !slices.Contains(deps, module+"/functions/api") {
		t.Fatalf("the Lambda's dependencies lack functions/api: %v", deps)
	}
	for _, p := range []string{"internal/process", "internal/admin"} {
		if slices.Contains(deps, module+"/"+p) {
			t.Errorf("the Lambda is linked with %s\n%s", p, ruleLambda)
		}
	}
}

const ruleComment = "Every package has a package comment."

func TestComments(t *testing.T) {
	for _, p := range packages(t) {
		if p.Doc == "" {
			t.Errorf("package %s has no comment\n%s", p.Dir, ruleComment)
		}
	}
}

// packages returns the packages of the module, including those that do not build:
// the compiler reports what is wrong with them.
func packages(t *testing.T) []pkg {
	t.Helper()
	// Naming the fields spares the go command the work of finding out which packages are stale.
	listed := goCommand(t, "list", "-e", "-json=ImportPath,Name,Doc,GoFiles,Imports,TestImports,XTestImports", "./...")
	out := json.NewDecoder(strings.NewReader(string(listed)))
	var all []pkg
	for {
		var p struct {
			ImportPath, Name, Doc              string
			GoFiles                            []string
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
			HasCode: len(p.GoFiles) > 0,
			Imports: p.Imports,
			Tests:   append(p.TestImports, p.XTestImports...),
		})
	}
}

func goCommand(t *testing.T, args ...string) []byte {
	t.Helper()
	program.DependOnSources(t)
	cmd := exec.Command("go", args...)
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return out
}
