// Package program builds the module's programs for tests, and runs them as processes.
//
// A build takes seconds even if Go's cache has every package, so a test that builds begins with race.SkipShort.
package program

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// tags returns the flag with the build tags of all programs in tests, those in the variable TEST_TAGS, and more.
// With pebblegozstd, Pebble uses the zstd of a gateway that is built without cgo, as it ships.
// Package internal/loan explains checkloans.
func tags(more ...string) string {
	return "-tags=" + strings.Join(append([]string{"pebblegozstd", "checkloans", os.Getenv("TEST_TAGS")}, more...), ",")
}

// noDebugInfo leaves out what only a debugger reads. Writing it takes two fifths of the linker's time.
const noDebugInfo = "-ldflags=-w"

// shared holds the programs that the tests of one package share.
var shared struct {
	sync.Mutex
	dir   string
	built map[[2]string]bool // by tag and package
}

// Main runs a package's tests, deletes the programs that [Shared] has built for them, and exits. Call it from TestMain.
func Main(m *testing.M) {
	shared.built = make(map[[2]string]bool)
	code := m.Run()
	_ = os.RemoveAll(shared.dir) // a failed cleanup must not change the exit status
	os.Exit(code)
}

// Shared returns a folder with the given programs, such as "./processor". Each is built when a test first asks for it.
func Shared(t testing.TB, packages ...string) (dir string) {
	t.Helper()
	return SharedWith(t, "", packages...)
}

// SharedWith is like [Shared], with a build tag.
func SharedWith(t testing.TB, tag string, packages ...string) (dir string) {
	t.Helper()
	shared.Lock()
	defer shared.Unlock()
	if shared.built == nil {
		t.Fatal("nobody would delete shared programs: call program.Main in TestMain")
	}
	if shared.dir == "" { // not in Main, because a test may start its own program again, and kill it
		var err error
		if shared.dir, err = os.MkdirTemp("", "programs"); err != nil {
			t.Fatal(err)
		}
	}
	dir = filepath.Join(shared.dir, "with-"+tag)
	for _, pkg := range packages {
		if key := [2]string{tag, pkg}; !shared.built[key] {
			Go(t, "build", "-buildvcs=false", noDebugInfo, tags(tag), "-o", dir+"/", pkg)
			shared.built[key] = true
		}
	}
	return dir
}

// Build builds programs for one test, and returns their folder. The arguments are flags of "go build", and then
// packages. Tags and [Overlay] recompile only what they change, whereas -trimpath recompiles everything.
func Build(t testing.TB, args ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	build := []string{"build", "-buildvcs=false", noDebugInfo, tags(), "-o", dir + "/"}
	Go(t, slices.Concat(build, args)...)
	return dir
}

// Go runs the go command in the module's root, and ends the test if it fails.
func Go(t testing.TB, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = Root(t)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// Root returns the folder of the module.
func Root(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	t.Fatalf("no go.mod is above the working directory: %v", err)
	return ""
}

// Edit replaces a text that a source file has exactly once. The file's path begins at the module's root.
type Edit struct{ File, From, To string }

// Overlay returns the flag with which a build compiles edited copies of source files. No two edits may name one file.
func Overlay(t testing.TB, edits ...Edit) (flag string) {
	t.Helper()
	write := func(text []byte) string {
		name := filepath.Join(t.TempDir(), "overlay")
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	replace := make(map[string]string)
	for _, e := range edits {
		path := filepath.Join(Root(t), e.File)
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(string(source), e.From); n != 1 {
			t.Fatalf("%s has the following text %d times, want once: adapt the test\n%s", e.File, n, e.From)
		}
		replace[path] = write([]byte(strings.Replace(string(source), e.From, e.To, 1)))
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": replace}) // strings always encode
	return "-overlay=" + write(overlay)
}
