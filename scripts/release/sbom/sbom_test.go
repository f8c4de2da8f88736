package main

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/tool"
)

// listed calls [run] with the given arguments, and returns the components that the printed document lists.
func listed(t *testing.T, page, installed string, files ...string) []component {
	t.Helper()
	var out bytes.Buffer
	if err := run(&out, "v1.2.3", page, installed, files); err != nil {
		t.Fatal(err)
	}
	var document struct{ Components []component }
	if err := json.Unmarshal(out.Bytes(), &document); err != nil {
		t.Fatal(err)
	}
	return document.Components
}

func TestProgramsAndPage(t *testing.T) {
	program := filepath.Join(t.TempDir(), "program")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-o", program, "./testdata")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	byName := make(map[string][]component)
	all := listed(t, "../../../web", "", program, program)
	for _, c := range all {
		byName[c.Name] = append(byName[c.Name], c)
	}
	for name, want := range map[string]string{
		"stdlib":                        "pkg:golang/stdlib@" + strings.TrimPrefix(runtime.Version(), "go"),
		"github.com/google/go-cmp":      "pkg:golang/github.com/google/go-cmp@v0.",
		"react":                         "pkg:npm/react@",
		"@fontsource-variable/fraunces": "pkg:npm/%40fontsource-variable/fraunces@",
	} {
		got := byName[name]
		if len(got) != 1 || !strings.HasPrefix(got[0].URL, want) || name != "stdlib" && len(got[0].Hashes) != 1 {
			t.Errorf("%s is listed as %+v, want one entry with a hash and a URL that begins with %s", name, got, want)
		}
	}
	if got := byName["vite"]; got != nil {
		t.Errorf("vite is listed, although it is only a build tool: %+v", got)
	}
	if !slices.IsSortedFunc(all, func(a, b component) int { return strings.Compare(a.URL, b.URL) }) {
		t.Error("the components are not sorted, so the same files may yield different output")
	}
}

func TestDebianPackage(t *testing.T) {
	if _, err := exec.LookPath("dpkg-deb"); err != nil {
		tool.Missing(t, "Debian's dpkg-deb")
	}
	dir := t.TempDir()
	control, file := filepath.Join(dir, "control"), filepath.Join(t.TempDir(), "zlib.deb")
	// Debian has rebuilt this package, so its version differs from that of its source.
	fields := "Package: zlib1g-dev\nSource: zlib (1:1.2-1)\nVersion: 1:1.2-1+b1\n" +
		"Architecture: all\nMaintainer: nobody\nDescription: a library\n"
	if err := os.WriteFile(control, []byte(fields), 0o600); err != nil {
		t.Fatal(err)
	}
	const script = `mkdir -m 755 DEBIAN && mv control DEBIAN && dpkg-deb --build . "$0"`
	pack := exec.CommandContext(t.Context(), "sh", "-c", script, file)
	pack.Dir = dir
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	runOn(t, "NAME=\"Debian GNU/Linux\"\nVERSION_ID=\"12\"\nVERSION_CODENAME=bookworm\nID=debian\n")
	const purl = "pkg:deb/debian/zlib@1%3A1.2-1?arch=source&distro=debian-12"
	want := []component{
		{Ref: "debian-12", Type: "operating-system", Name: "debian", Version: "12"},
		{Ref: purl, Type: "library", Name: "zlib", Version: "1:1.2-1", URL: purl},
	}
	if diff := cmp.Diff(want, listed(t, "", "", file)); diff != "" {
		t.Errorf("components (-want +got):\n%s", diff)
	}
	if got := listed(t, "", "dpkg", file); len(got) != 3 || !strings.HasPrefix(got[1].URL, "pkg:deb/debian/dpkg@1.") {
		t.Errorf("components with the installed package dpkg: %+v, want Debian, dpkg and zlib", got)
	}
}

// runOn replaces this machine's os-release with text, until the test ends.
func runOn(t *testing.T, text string) {
	t.Helper()
	original := osRelease
	t.Cleanup(func() { osRelease = original })
	osRelease = filepath.Join(t.TempDir(), "os-release")
	if err := os.WriteFile(osRelease, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestOperatingSystem(t *testing.T) {
	for text, want := range map[string]string{
		"ID=ubuntu\nID_LIKE=debian\nVERSION_ID=\"24.04\"\n": "ubuntu-24.04",
		"ID=debian\nVERSION_CODENAME=forky\n":               "debian-forky",
		"ID=debian\n":                                       "",
	} {
		runOn(t, text)
		if got, err := operatingSystem(); got.Ref != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and %v, want %q", text, got.Ref, err, want)
		}
	}
}

// An unreadable file must be an error. Otherwise an incomplete list would look complete.
func TestUnreadableFileIsAnError(t *testing.T) {
	var out bytes.Buffer
	if err := run(&out, "v1.2.3", "", "", []string{"main.go"}); err == nil || out.Len() > 0 {
		t.Errorf("run printed %d bytes and returned %v, want nothing and an error", out.Len(), err)
	}
}
