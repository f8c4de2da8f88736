package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// ends runs a command once, and checks its exit status.
func (s *site) ends(want int, command string) string {
	s.Helper()
	time.Sleep(time.Second) // so that each backup has its own name
	status, printed := s.execute(command)
	if status != want {
		s.Fatalf("counter %s: status %d, want %d: %s", command, status, want, printed)
	}
	return printed
}

func TestBadBackupReplacesNoGoodOne(t *testing.T) {
	t.Chdir(t.TempDir())
	inSite(t, func(s *site) {
		holds := func(file, likes string) {
			s.Helper()
			if text, err := os.ReadFile(file); !strings.Contains(string(text), "other\tcat\t"+likes+"\n") {
				s.Errorf("%s has %q, %v; want %s likes", file, text, err, likes)
			}
		}
		s.ends(exitGood, "backup --strict file")
		s.ends(exitGood, "backup --keep 1 .")
		good, _ := filepath.Glob("likes-*")
		s.like(1)
		time.Sleep(2 * time.Second)
		s.stop()
		s.like(2)
		for _, args := range []string{"--strict file", "--strict -", "--strict .", "--keep 1 ."} {
			s.ends(exitUnknown, "backup "+args)
		}
		s.ends(exitGood, "backup lenient")
		holds("file", "7")
		holds("file.incomplete", "8")
		if now, _ := filepath.Glob("likes-*"); len(good) != 1 || !slices.Equal(now, good) {
			s.Errorf("the folder has %q, want %q", now, good)
		}

		s.start()
		s.works("backup --strict file")
		s.ends(exitGood, "backup --keep 1 .")
		holds("file", "10")
		if left, _ := filepath.Glob("*.incomplete"); len(left) > 0 {
			s.Errorf("good backups have left %q", left)
		}
	})
}

func TestOnlyOldBackupsOfTheFleetAreDeleted(t *testing.T) {
	foreign, err := os.ReadFile("internal/backup/testdata/v1.backup")
	t.Chdir(t.TempDir())
	inSite(t, func(s *site) {
		const lost, part = "likes-19990101T000000Z.backup.gz", "likes-19990102T000000Z.backup.gz.X.part"
		s.Must(err)
		s.Must(os.WriteFile(lost, foreign, 0o600))
		s.Must(os.WriteFile(part, nil, 0o600))
		s.Must(os.Chtimes(part, time.Time{}, time.Now().AddDate(0, 0, -1)))
		for _, args := range []string{"0 .", "-1 .", "1 -", "1 missing"} {
			s.ends(exitUnknown, "backup --keep "+args)
		}
		backUp := func(args string) (file string) {
			printed := s.ends(exitGood, "backup "+args)
			return printed[strings.LastIndex(printed, " ")+1:]
		}
		named := backUp("likes-1.backup.gz")
		backUp("--keep 2 .")
		want := []string{named, lost, backUp("--keep 2 ."), backUp("--keep 2 .")}
		if got, _ := filepath.Glob("*"); !slices.Equal(got, want) {
			s.Errorf("the folder has %q, want %q", got, want)
		}
	})
}

func TestRestoreWarns(t *testing.T) {
	text, err := os.ReadFile("internal/backup/testdata/v1.backup")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Dir(writeFile(t, string(text)+"Warning: a terminal caught this.\n")))
	inEmptySite(t, func(s *site) {
		s.says(exitGood, "restore --dry-run file.csv", "a terminal caught this")
		s.says(exitGood, "restore --dry-run file.csv", "erased after 2026-12-27T12:00:00Z")
		s.says(exitGood, "restore --dry-run --only-pairs file.csv", "erased after 2026-12-27T12:00:00Z")
	})
}
