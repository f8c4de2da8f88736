package main

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

func TestRestoreAfterForcedRepairKeepsAnonymousLikes(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		backup := s.losePairs()
		s.works("repair --force")
		for range 2 {
			if printed := s.works("restore --only-pairs " + backup); strings.Contains(printed, "--assume") {
				s.Errorf("the restore is in doubt: %s", printed)
			}
			s.totalsAre("cat,35 dog,3")
		}
		if r := s.proven(); r.Pairs != 11 || r.Anonymous != 27 {
			s.Errorf("%+v, want 11 pairs and 27 anonymous likes", r)
		}
	})
}

// removeABot leaves a correction in the totals that looks like that of a forced repair.
func (s pairSite) removeABot() {
	s.like(100)
	s.works("import --set " + writeFile(s.T, "cat,7\n"))
}

func TestKilledRestoreOfPairsEndsAlike(t *testing.T) {
	race.SkipSlow(t)
	for first, want := range map[string]string{"export": "cat,39 dog,3", "repair --force": "cat,35 dog,3"} {
		t.Run("after "+first, func(t *testing.T) {
			inPairSite(t, func(s pairSite) {
				s.removeABot()
				restore := "restore --only-pairs " + s.losePairs()
				s.works(first)
				for n := 1; s.killAfter(n, isProduce, restore); n++ {
					time.Sleep(3 * time.Second)
					if s.audited().Pairs < 11 {
						s.says(exitFinding, "status", "counter restore")
						s.says(exitFinding, "audit --viewers", "counter restore")
						s.says(exitUnknown, "backup -", "counter restore")
					}
				}
				s.totalsAre(want)
				s.proven()
				s.works("status")
				s.ends(exitGood, "backup -")
			})
		})
	}
}

func TestUnfinishedRestoreOutlastsAResizeUntilItIsAbandoned(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.removeABot()
		restore := "restore --only-pairs " + s.losePairs()
		s.killAfter(6, isProduce, restore) // three parcels of the journal, and three that release the likes
		time.Sleep(20 * time.Second)
		s.stop()
		s.resize(resizeTo5)
		s.launchWithViewers(time.Second)
		s.prints("status", "counter import --abandon")
		s.prints("repair --only-viewers --force", "counter import --abandon")
		s.works("import --abandon")
		s.works("status")
		s.ends(exitGood, restore) // the file is found again
		s.totalsAre("cat,39 dog,3")
	})
}

// The operator has undone a forced repair, but the bot's correction still looks like one.
func TestRestoreOfPairsShowsBothReadings(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.removeABot()
		restore := "restore --only-pairs " + s.losePairs()
		s.works("repair --force")
		s.works("import --set " + writeFile(s.T, "cat,39\n"))
		for _, text := range []string{"stays at 39", "rise to 47", "--assume kept", "--assume removed"} {
			s.says(exitUnknown, restore+" --yes", text)
		}
		s.says(exitGood, restore+" --assume removed --dry-run", "Each adds its like again")
		s.ends(exitGood, restore+" --assume kept")
		s.totalsAre("cat,39")
	})
}
