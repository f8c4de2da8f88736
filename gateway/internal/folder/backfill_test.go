package folder

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/internal/kv"
)

func TestLastCopyLeavesOutThatOfTheRunningBackfill(t *testing.T) {
	var f Folder
	f.cfg.Dir = t.TempDir()
	last := ""
	for second := range int64(3) {
		at := time.Unix(second, 0)
		path := filepath.Join(f.cfg.Dir, kv.SetAside(at)+copySuffix)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if got := f.LastCopy(at); got != last {
			t.Errorf("got %q, want %q", got, last)
		}
		last = path
	}
}
