package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/aside"
	"distributed-counter/internal/testing/race"
)

func TestStatusNamesStoresThatWereSetAside(t *testing.T) {
	inSite(t, func(s *site) {
		s.stop()
		cfg := s.processor()
		cfg.DataDir = filepath.Join(s.TempDir(), "my data")
		store := filepath.Join(cfg.DataDir, "viewers", "pairs-0")
		s.Must(os.MkdirAll(store, 0o755))
		s.launch(cfg)
		time.Sleep(5 * time.Second)
		_, err := aside.Move(cfg.DataDir, store)
		s.Must(err)

		const warning = `has quarantined stores in "`
		_, rest, _ := strings.Cut(s.prints("status", warning), warning)
		folder, _, _ := strings.Cut(rest, `"`)
		if want := filepath.Join(cfg.DataDir, aside.Folder); folder != want {
			s.Fatalf("the status names %q, want %q", folder, want)
		}
		s.Must(os.RemoveAll(folder))
		s.await("status", "no warning", func(status int, printed string) bool {
			return status == exitGood && !strings.Contains(printed, warning)
		})
		s.recount()
	})
}

// exposed lists the files below a folder that others may read, and that have a text or lie in a store of pairs.
func exposed(t *testing.T, folder, text string) (files []string) {
	err := filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
		switch {
		case err != nil || path == folder:
		case info.Mode()&0o077 == 0 && info.IsDir():
			return filepath.SkipDir
		case info.Mode()&0o077 != 0 && !info.IsDir():
			if data, _ := os.ReadFile(path); bytes.Contains(data, []byte(text)) || strings.Contains(path, "pairs-") {
				files = append(files, path)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestOnlyTheOwnerReadsViewers(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	const viewer = "ann-4711"
	folder := t.TempDir()
	work := func() {
		s := startStackIn(t, folder, nil, "COUNTER_STORE=auto")
		s.must(exitGood, "", "import", "--pairs", "--yes", writeFile(t, "viewer,video\n"+viewer+",cat\n"))
		s.must(exitGood, "1 like of a viewer,", "backup", folder)
		s.stop()
		if files := exposed(t, folder, viewer); len(files) > 0 {
			t.Errorf("others may read %q", files)
		}
	}
	work()

	old := filepath.Join(folder, aside.Folder, "then", "pairs-0")
	if err := os.MkdirAll(old, 0o755); err != nil {
		t.Fatal(err)
	}
	_ = os.WriteFile(filepath.Join(old, "CURRENT"), nil, 0o644)
	for _, name := range []string{"kafka", "viewers"} { // as earlier releases leave them
		_ = os.Chmod(filepath.Join(folder, name), 0o755)
	}
	work()
}
