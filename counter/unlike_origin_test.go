package main

import (
	"strings"
	"testing"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// Two bots have clicked on spam. Ann's like of it was imported with a time, and bob's without one.
func TestLikesLeaveTheWayTheyCame(t *testing.T) {
	race.SkipSlow(t)
	for name, tc := range map[string]struct {
		expired  bool // Kafka no longer has the intents
		commands []string
	}{
		"by a list":         {commands: []string{"--file all.csv --time-column none"}},
		"by an export":      {commands: []string{"--file all.csv"}},
		"by video":          {commands: []string{"--video spam"}},
		"old, by two files": {true, []string{"--file BOTS", "--file TABLE"}},
		"old, as told":      {true, []string{"--file TABLE --time-column none --assume imported", "--file all.csv --assume clicked"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			inPairSite(t, func(s pairSite) {
				table := writeFile(s.T, "viewer,video,time\nann,spam,1999-07-01T10:00Z\nbob,spam,\n")
				files := strings.NewReplacer("TABLE", table, "BOTS", writeFile(s.T, "viewer,video\nbot1,spam\nbot2,spam\n"))
				s.ends(exitGood, "import --pairs "+table)
				s.click(pairs.Like, "spam", "bot1", "bot2", "ann") // ann's click changes nothing
				s.works("export --pairs --wait all.csv")
				s.ends(exitGood, "import --pairs all.csv") // nor does this
				if tc.expired {
					s.expire(pairs.DefaultIntents)
					s.says(exitGood, "unlike --dry-run --file all.csv", "--assume clicked")
					s.says(exitGood, "unlike --dry-run --video spam", "--assume imported")
				}
				for _, flags := range tc.commands {
					s.ends(exitGood, "unlike "+files.Replace(flags))
				}
				s.totalsAre("cat,7")
				s.sumIs(7+2, 2)
				s.ranks(`"id":"spam"`, false)
			})
		})
	}
}

// A spreadsheet has made 7 of 007.
func TestPlansNameRowsThatMatchNothing(t *testing.T) {
	race.SkipSlow(t)
	t.Chdir(t.TempDir())
	inPairSite(t, func(s pairSite) {
		right := writeFile(s.T, "viewer,video\nann,cat\nzoe,007\neve,007\n")
		changed := writeFile(s.T, "viewer,video\nann,cat\nzoe,7\neve,7\n")
		s.ends(exitGood, "import --pairs "+right)
		for command, sign := range map[string]string{"unlike --dry-run --file ": "match", "import --dry-run --pairs ": "new here"} {
			if printed := s.ends(exitGood, command+right); strings.Contains(printed, sign) {
				s.Errorf("all rows match: %s", printed)
			}
		}
		s.says(exitGood, "import --dry-run --pairs "+changed, "1 video is new here, such as")
		s.says(exitGood, "unlike --dry-run --file "+changed, "2 rows match no")
		s.says(exitGood, "unlike --dry-run --file "+changed, `line 3, with the viewer "zoe"`)
		for _, command := range []string{"import --dry-run --add ", "import --dry-run --set "} {
			s.says(exitGood, command+writeFile(s.T, "video,total\ncat,9\n7,5\n"), "1 video is new here, such as")
		}
	})
}
