package manual_test

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"testing"
)

func TestIndexHasEveryPage(t *testing.T) {
	const index = "README.md"
	docs := os.DirFS(root + "/docs")
	text, err := fs.ReadFile(docs, index)
	if err != nil {
		t.Fatal(err)
	}
	listed := targets(index, string(text))
	err = fs.WalkDir(docs, ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) != ".md" || name == index || slices.Contains(listed, name) {
			return err
		}
		t.Errorf("the index lacks %s: add a line to docs/README.md that says what the page answers", name)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
