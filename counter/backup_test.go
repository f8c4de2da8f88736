package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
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
		s.ends(exitGood, "backup file")
		s.ends(exitGood, "backup --keep 1 .")
		good, _ := filepath.Glob("likes-*")
		s.like(1)
		time.Sleep(2 * time.Second)
		s.stop()
		s.like(2)
		for _, args := range []string{"file", "--strict file", "-", ".", "--keep 1 .", "--keep 1 --strict=false ."} {
			s.ends(exitUnknown, "backup "+args)
		}
		s.ends(exitGood, "backup --strict=false lenient")
		holds("file", "7")
		holds("file.incomplete", "8")
		if now, _ := filepath.Glob("likes-*"); len(good) != 1 || !slices.Equal(now, good) {
			s.Errorf("the folder has %q, want %q", now, good)
		}

		s.start()
		s.works("backup file")
		s.ends(exitGood, "backup --keep 1 .")
		holds("file", "10")
		if left, _ := filepath.Glob("*.incomplete"); len(left) > 0 {
			s.Errorf("good backups have left %q", left)
		}
	})
}

// spares runs a backup that must fail, and leave the files as they are. It returns what the command has printed.
func (s *site) spares(args string, files ...string) string {
	s.Helper()
	read := func() (texts []string) {
		for _, file := range files {
			text, err := os.ReadFile(file)
			s.Must(err)
			texts = append(texts, string(text))
		}
		return texts
	}
	before := read()
	printed := s.ends(exitUnknown, "backup "+args)
	if !slices.Equal(read(), before) {
		s.Fatalf("counter backup %s has replaced one of %q: %s", args, files, printed)
	}
	return printed
}

// loseAllData starts an empty fleet on a new Kafka.
func (s pairSite) loseAllData() {
	s.stop()
	s.Client.Close()
	s.Kafka.Close()
	s.startKafka()
	s.launchWithViewers(time.Second)
	time.Sleep(20 * time.Second)
}

func TestBackupOutlastsLostPairs(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		file := s.losePairs()
		s.spares(file, file)
		s.works("restore --only-pairs " + file)
		s.works("repair")
		s.totalsAre("cat,39 dog,3")
		s.says(exitGood, "backup "+file, "11 likes of viewers")
	})
}

func TestBackupOutlastsItsFleet(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		s.likedBy("dog", 2)
		s.ends(exitGood, "backup b.gz")
		s.ends(exitGood, "backup --keep 1 .")
		nightly, _ := filepath.Glob("likes-*")
		s.likedBy("dog", 3)
		s.stop()
		s.like(1)
		s.spares("b.gz", "b.gz") // b.gz.incomplete is now the only copy of the third pair

		s.loseAllData()
		for range 2 {
			if printed := s.spares("b.gz", "b.gz", "b.gz.incomplete"); !strings.Contains(printed, "another fleet") {
				s.Errorf("want the reason: %s", printed)
			}
		}
		if aside, _ := filepath.Glob("*.incomplete"); !slices.Equal(aside, []string{"b.gz.2.incomplete", "b.gz.incomplete"}) {
			s.Errorf("set aside are %q, want one file of each fleet", aside)
		}
		s.ends(exitGood, "backup -")
		s.ends(exitGood, "backup --keep 1 .") // as the jobs of one server and of Kubernetes do
		s.ends(exitGood, "restore --dry-run "+nightly[0])

		s.works("restore --yes b.gz")
		s.totalsAre("cat,7 dog,2")
		s.says(exitGood, "backup b.gz", "2 likes of viewers")
	})
}

func TestBackupOutlastsAGreatDrop(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		shrinkTo := func(n int) {
			for i := n; i < 40; i++ {
				s.click(pairs.Unlike, "dog", fmt.Sprint("u", i))
			}
			time.Sleep(20 * time.Second)
		}
		s.ends(exitGood, "backup file")
		s.likedBy("dog", 40)
		s.says(exitGood, "backup file", "40 likes of viewers")
		shrinkTo(30)
		s.says(exitGood, "backup file", "30 likes of viewers")
		s.ends(exitGood, "backup other")

		shrinkTo(3)
		s.spares("file", "file")
		s.says(exitGood, "backup --strict=false file", "3 likes of viewers")
		s.spares("other", "other")
		s.Must(os.Rename("other", "kept"))
		s.says(exitGood, "backup other", "3 likes of viewers")
	})
}

func TestBackupReplacesWhatHasNoLikes(t *testing.T) {
	t.Chdir(t.TempDir())
	inEmptySite(t, func(s *site) {
		s.Must(os.WriteFile("file", nil, 0o600))
		s.ends(exitGood, "backup file")
		s.ends(exitGood, "backup file")
		pairSite{s}.loseAllData()
		s.ends(exitGood, "backup file")
	})
}

func TestOnlyOldBackupsOfTheFleetAreDeleted(t *testing.T) {
	foreign, err := os.ReadFile("internal/backup/testdata/v1.backup")
	t.Chdir(t.TempDir())
	inSite(t, func(s *site) {
		const lost, part = "likes-19990101T000000Z.backup.gz", "likes-19990102T000000Z.backup.gz.ABCD2345.part"
		s.Must(err)
		s.Must(os.WriteFile(lost, foreign, 0o600))
		s.Must(os.WriteFile(part, nil, 0o600))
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
