package doubt

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestIn(t *testing.T) {
	inner := SumRow.Errorf("line 3: %w", io.EOF)
	err := fmt.Errorf("import: %w", errors.Join(inner, Mark(errors.New("two"), ExtraCells, SumRow), io.ErrClosedPipe))
	if got := In(err); !slices.Equal(got, []Code{SumRow, ExtraCells}) || !errors.Is(err, io.EOF) {
		t.Errorf("%q has the codes %q, want %q and %q, and its cause", err, got, SumRow, ExtraCells)
	}
	if got := In(io.EOF); got != nil {
		t.Errorf("a plain error has the codes %q", got)
	}
}

func TestEachCodeIsDistinctUsedAndInTheManual(t *testing.T) {
	read := func(from fs.FS, path string) string {
		text, err := fs.ReadFile(from, path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	root := os.DirFS("../../..")
	var sources strings.Builder
	err := fs.WalkDir(root, "counter", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			sources.WriteString(read(root, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	var codes, listed []string
	for _, m := range regexp.MustCompile(`(\w+) +Code = "(.*)"`).FindAllStringSubmatch(read(os.DirFS("."),
		"codes.go"), -1) {
		name, code := m[1], m[2]
		if slices.Contains(codes, code) {
			t.Errorf("two doubts have the code %q", code)
		}
		if !regexp.MustCompile(`doubt\.` + name + `\b`).MatchString(sources.String()) {
			t.Errorf("no command has the doubt %s", name)
		}
		codes = append(codes, code)
	}
	for _, m := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\|").FindAllStringSubmatch(read(root,
		"docs/reference/commands.md"), -1) {
		listed = append(listed, m[1])
	}
	if len(codes) == 0 || !slices.Equal(codes, listed) {
		t.Errorf("the codes are\n%q\nbut the manual lists\n%q", codes, listed)
	}
}
