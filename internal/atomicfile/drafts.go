package atomicfile

import (
	"os"
	"path/filepath"
	"regexp"
)

// draftName matches the temporary name of a file, and has that file's name as its group.
var draftName = regexp.MustCompile(`^(.+)\.[A-Z2-7]{8}\.part$`)

// RemoveDrafts deletes what killed programs have left in a folder, of the files whose names 'of' accepts. A draft that
// is still being written stays.
func RemoveDrafts(folder string, of func(name string) bool) {
	entries, _ := os.ReadDir(folder) // whoever writes there reports a folder that cannot be used
	for _, entry := range entries {
		if m := draftName.FindStringSubmatch(entry.Name()); m != nil && of(m[1]) && entry.Type().IsRegular() {
			removeUnlessLocked(filepath.Join(folder, entry.Name()))
		}
	}
}
