package nightly

import (
	"compress/gzip"
	"fmt"
	"os"
	"slices"
)

// file is one file of a backup.
type file struct {
	stem, ending string
	expired      bool  // it is older than backups are kept
	began        int64 // when the history in it was begun, which all copies of one history share; 0 if unknown
}

func (f file) name() string { return f.stem + f.ending }

func recentBackups(files []file) (n int) {
	for _, f := range files {
		if f.ending == likesEnding && !f.expired {
			n++
		}
	}
	return n
}

// superseded returns the expired files that nothing needs any more: settings whose likes are deleted, and copies of the
// history that the new copy goes on from. It also returns the last copy of an earlier history, or "".
func superseded(files []file, newHistory string) (names []string, lost string) {
	var current int64
	if i := slices.IndexFunc(files, func(f file) bool { return f.name() == newHistory }); i >= 0 {
		current = files[i].began
	}
	for _, f := range files {
		needed := true
		switch f.ending {
		case settingsEnding, filesEnding:
			needed = slices.ContainsFunc(files, func(other file) bool { return other.name() == f.stem+likesEnding })
		case historyEnding:
			needed = f.began == 0 || f.began != current || f.name() == newHistory
			if 0 < f.began && f.began < current {
				lost = f.name()
			}
		}
		if f.expired && !needed {
			names = append(names, f.name())
		}
	}
	return names, lost
}

// began reads the first line of a copy of a history, whose format belongs to gateway/internal/folder.
func began(path string) (unixMilli int64) {
	packed, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer packed.Close()
	text, err := gzip.NewReader(packed)
	if err != nil {
		return 0
	}
	var version int
	if _, err := fmt.Fscanf(text, "counter-history %d %d\n", &version, &unixMilli); err != nil {
		return 0
	}
	return unixMilli
}
