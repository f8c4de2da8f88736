package catalog

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestChangedFilesAreReadAgain(t *testing.T) {
	t.Chdir(t.TempDir())
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(path, text string) { must(os.WriteFile(path, []byte(text), 0o600)) }
	list := func(id string) string { return `[{"id":"` + id + `","title":"A video"}]` }
	// Kubernetes replaces a link to a folder. The file keeps its size here, and may keep its time.
	mount := func(id string) {
		must(os.Mkdir(id, 0o700))
		write(filepath.Join(id, "list"), list(id))
		must(os.Symlink(id, "next"))
		must(os.Rename("next", "data"))
	}
	mount("a")
	must(os.Symlink("data/list", "list"))
	var log strings.Builder
	f, _, err := Open("list", slog.New(slog.NewTextHandler(&log, nil)))
	must(err)

	for _, step := range []struct {
		name     string
		change   func()
		want     string
		warnings int
	}{
		{"unchanged", func() {}, "", 0},
		{"through a link", func() { mount("b") }, "b", 0},
		{"in place", func() { write("list", list("cc")) }, "cc", 0},
		{"by rename", func() { write("new", list("dd")); must(os.Rename("new", "list")) }, "dd", 0},
		{"in two writes", func() { write("list", "["); f.check(); write("list", list("e")) }, "e", 0},
		{"half written", func() { write("list", strings.TrimSuffix(list("f"), "]")) }, "", 1},
		{"empty", func() { write("list", "") }, "", 1},
		{"deleted", func() { must(os.Remove("list")) }, "", 1},
		{"corrected", func() { write("list", list("g")) }, "g", 0},
	} {
		log.Reset()
		step.change()
		got := ""
		for range 5 {
			if c := f.check(); c != nil {
				got += string(c.First(1)[0].ID)
			}
		}
		if f.Refused() != (step.warnings > 0) {
			t.Errorf("%s: refused is %v", step.name, f.Refused())
		}
		if got != step.want || strings.Count(log.String(), "WARN") != step.warnings {
			t.Errorf("%s: read %q, want %q and %d warnings:\n%s", step.name, got, step.want, step.warnings, &log)
		}
	}
}
