package lint_test

import (
	"go/ast"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
)

const newExports = "testdata/new-exports.txt"

// TestNoNewExports checks that each exported name outside internal/ is released or listed with a reason. The next
// release would have to keep it for good.
func TestNoNewExports(t *testing.T) {
	race.SkipSlow(t)
	var released []string
	for _, release := range recordedReleases(t)[1:] { // a name that only the oldest has is lost, and would be new again
		released = append(released, release.lines...)
	}
	for _, breach := range exportBreaches(load(t, ".").goAPI(nil), released, read(t, newExports)) {
		t.Error(breach)
	}
}

// A package that another module can import either belongs to the Go API and has an example, or says that it does not.
func TestPublicPackagesSayWhatTheyAre(t *testing.T) {
	race.SkipSlow(t)
	const notice = "This package is public only for compatibility, and is not meant for other modules."
	p, public := load(t, "."), make(map[string]bool)
	for name := range p.exported() {
		dir, _, _ := strings.Cut(name, ".")
		public[dir] = true
	}
	for _, dir := range []string{"likes", "counter/fleet", "counter/audit"} {
		delete(public, dir)
		if !strings.Contains(read(t, filepath.Join(root, dir, "example_test.go")), "// Output:") {
			t.Errorf("package %s has no example that runs", dir)
		}
	}
	for dir := range public {
		if !slices.ContainsFunc(p.files[dir], func(f *ast.File) bool { return strings.Contains(f.Doc.Text(), notice) }) {
			t.Errorf("the comment of package %s lacks: %s", dir, notice)
		}
	}
}

// exportBreaches compares the lines of [program.goAPI] with those of all releases and with the list of exceptions.
func exportBreaches(now, released []string, exceptions string) (breaches []string) {
	added := goNames(now)
	for name := range goNames(released) {
		delete(added, name)
	}
	for line := range strings.Lines(exceptions) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || strings.HasPrefix(line, "#"):
			continue
		case !added[words[0]]:
			breaches = append(breaches, words[0]+" is not a new name: remove it from "+newExports)
		case len(words) == 1:
			breaches = append(breaches, words[0]+" has no reason in "+newExports)
		}
		delete(added, words[0])
	}
	for name := range added {
		breaches = append(breaches, name+" is a new exported name: unexport it, move it under an internal/ folder, "+
			"or list it with a reason in internal/testing/lint/"+newExports)
	}
	slices.Sort(breaches)
	return breaches
}

// goNames returns the Go names among the lines of a release, such as "likes.Final.Total".
func goNames(lines []string) map[string]bool {
	names := make(map[string]bool)
	for _, line := range lines {
		words := strings.Fields(line)
		if len(words) > 1 && slices.Contains([]string{"const", "var", "func", "type", "field", "method"}, words[0]) {
			names[strings.TrimPrefix(words[1], "*")] = true
		}
	}
	return names
}

// Each case changes a package that has moved its code to an internal package, and keeps its names by aliases.
func TestNewExportsBite(t *testing.T) {
	const (
		before = `package p
			type State int
			const OK State = 0
			var Err error
			type Status struct{ State State; Parts []Part }
			type Part struct{ N int }
			func (Status) String() string { return "" }
			type Fleet struct{ n int }
			func (*Fleet) Status() (Status, error) { panic(0) }
		`
		forwarding = `package p
			import moved "distributed-counter/internal/p"
			type (State = moved.State; Status = moved.Status; Part = moved.Part)
			const OK = moved.OK
			var Err = moved.Err
			type Fleet struct{ to *moved.Fleet }
			func (f *Fleet) Status() (Status, error) { return f.to.Status() }
		`
	)
	release := goAPIOf(t, nil, "package p", before)
	for _, tc := range []struct{ inside, outside, exceptions, want string }{
		{},
		{inside: "func New() {}; func (*Fleet) Close() {}"},
		{inside: "func (Status) OK() {}", want: "p.Status.OK is a new exported name"},
		{outside: "func New() {}", want: "p.New is a new exported name"},
		{outside: "func (*Fleet) Close() {}", want: "p.Fleet.Close is a new exported name"},
		{outside: "type T struct{ A int }", exceptions: "p.T is needed", want: "p.T.A is a new exported name"},
		{outside: "func New() {}", exceptions: "# a comment\n\np.New is needed\n"},
		{outside: "func New() {}", exceptions: "p.New\n", want: "p.New has no reason"},
		{exceptions: "p.OK is needed", want: "p.OK is not a new name"},
	} {
		now := goAPIOf(t, release, before+tc.inside, forwarding+tc.outside)
		got := exportBreaches(now, release, tc.exceptions)
		if tc.want == "" && len(got) > 0 || tc.want != "" && (len(got) != 1 || !strings.HasPrefix(got[0], tc.want)) {
			t.Errorf("%+v: got %q", tc, got)
		}
		if gone := missing(release, now); len(gone) > 0 {
			t.Errorf("%+v: gone are %q", tc, gone)
		}
	}
}
