package manual_test

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

// To make room, remove repetition, and move mechanism into package comments. Do not compress sentences.
func TestTheManualStaysShort(t *testing.T) {
	const mostPages = 36
	pages := 0
	for name, most := range map[string]int{
		"docs": 60_000, "docs/reference/performance.md": 2500, "CHANGELOG.md": 3000, "CONTRIBUTING.md": 1500,
	} {
		words := 0
		err := fs.WalkDir(os.DirFS(root), name, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(file) != ".md" {
				return err
			}
			if name == "docs" {
				pages++
			}
			text, err := os.ReadFile(path.Join(root, file))
			words += len(strings.Fields(string(text)))
			return err
		})
		if err != nil || words > most {
			t.Errorf("%s has %d words, want at most %d; error: %v", name, words, most, err)
		}
	}
	if pages > mostPages {
		t.Errorf("docs has %d pages, want at most %d", pages, mostPages)
	}
}
