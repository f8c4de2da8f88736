package program

import (
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
)

// DependOnSources makes Go run a package's tests again when a source file of the module changes, appears or
// disappears. Call it in a test that lets another program, such as git, read the sources.
//
// Go's cache of test results knows only what the test's own process has opened. For a folder, it notes the size and
// the time of each entry, so listing the folders is enough.
func DependOnSources(t testing.TB) {
	t.Helper()
	generated := []string{".git", ".aws-sam", ".serverless", "node_modules", "dist", "data"}
	err := filepath.WalkDir(Root(t), func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains(generated, entry.Name()) {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
