package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

// totalsAre checks all totals, which are given as the rows of an export.
func (s *site) totalsAre(want string) {
	s.Helper()
	if printed := s.works("export --wait"); !strings.Contains(printed, "video,total "+want+" exported") {
		s.Errorf("want the totals %s: %s", want, printed)
	}
}

// likedBy lets the first n viewers like a video, and waits until that is published.
func (s pairSite) likedBy(video string, n int) {
	for i := range n {
		s.Produce(intentRecord(pairs.Like, fmt.Sprint("u", i), video))
	}
	time.Sleep(20 * time.Second)
}

func (s *site) deleteGroup(group string) {
	s.Helper()
	_, err := kadm.NewClient(s.Client).DeleteGroup(s.Context(), group)
	s.Must(err)
}

// dropPairs restarts the processor without any pair or intent.
func (s pairSite) dropPairs() {
	s.stop()
	s.deleteTopic(pairs.DefaultPairs)
	s.expire(pairs.DefaultIntents)
	v, _, err := settings.Load(s.environ)
	s.Must(err)
	s.deleteGroup(v.Pairs().Group)
	s.launchWithViewers(time.Second)
}

// losePairs leaves cat with 27 anonymous likes and 12 of viewers, dog with 3 of viewers, and no pair anywhere. It
// returns a backup from when cat had 7 anonymous likes and 8 pairs, and dog its 3.
func (s pairSite) losePairs() (backup string) {
	backup = filepath.Join(s.TempDir(), "likes.backup")
	s.likedBy("cat", 8)
	s.likedBy("dog", 3)
	s.works("backup " + backup)
	s.like(20)
	s.likedBy("cat", 12)
	s.dropPairs()
	s.prints("audit --viewers", "NOT EXACT")
	return backup
}

func TestRemedyForLostPairs(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		backup := s.losePairs()
		for _, command := range []string{"status", "audit --viewers", "repair --yes", "repair --only-viewers --yes"} {
			if status, printed := s.execute(command); status == exitGood || !strings.Contains(printed, "counter restore --only-pairs") {
				s.Errorf("%s: status %d, want a failure that names the restore: %s", command, status, printed)
			}
		}
		s.stopped("--pairs "+writeFile(s.T, "viewer,video\nu0,dog\n"), "--keep-totals")
		for range 2 {
			s.works("restore --only-pairs " + backup)
			s.works("repair")
			s.totalsAre("cat,39 dog,3")
		}
		s.works("status")
		if r := s.proven(); r.Pairs != 11 {
			s.Errorf("%+v, want 11 pairs", r)
		}
	})
}

// This is a known exception, which docs/internals/exactly-once.md#viewers-likes describes.
func TestRepeatedLikeOfALostPairCountsTwice(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		backup := filepath.Join(s.TempDir(), "likes.backup")
		s.likedBy("dog", 1)
		s.works("backup " + backup)
		s.expire(pairs.DefaultIntents)
		s.likedBy("dog", 1)
		s.totalsAre("cat,7 dog,1")
		s.stop()
		s.deleteTopic(pairs.DefaultPairs)
		v, _, err := settings.Load(s.environ)
		s.Must(err)
		s.deleteGroup(v.Pairs().Group)
		s.launchWithViewers(time.Second)
		s.awaitPairs(1)
		s.works("restore --only-pairs " + backup)
		s.totalsAre("cat,7 dog,2")
		s.proven()
		s.works("repair --only-viewers")
		s.totalsAre("dog,1")
	})
}

// loseOldPairs leaves cat with 7 anonymous likes and 33 of viewers, and dog with 4 of viewers. Only 3 and 4 of these
// have pairs, which were applied again from recent intents. The folder has a backup of the 30 others, which it returns.
func (s pairSite) loseOldPairs() (backup string) {
	s.likedBy("cat", 30)
	printed := s.works("backup --keep 1 .")
	s.expire(pairs.DefaultIntents)
	s.likedBy("dog", 4)
	for i := range 3 {
		s.Produce(intentRecord(pairs.Like, fmt.Sprint("w", i), "cat"))
	}
	time.Sleep(20 * time.Second)
	s.stop()
	s.deleteTopic(pairs.DefaultPairs)
	v, _, err := settings.Load(s.environ)
	s.Must(err)
	s.deleteGroup(v.Pairs().Group)
	s.launchWithViewers(time.Second)
	s.awaitPairs(7)
	return printed[strings.LastIndex(printed, " ")+1:]
}

// positions returns the last position of each task of VIEWER.
func (s pairSite) positions() (last [pairOwners]pairs.Position) {
	for _, r := range s.read(pairs.DefaultPairs) {
		if pos, err := pairs.ParsePosition(r.Value); err == nil && string(r.Key) == pairs.PositionKey {
			last[r.Partition] = pos
		}
	}
	return last
}

// forgetShares writes positions that do not record the shares.
func (s pairSite) forgetShares() {
	s.stop()
	for p, pos := range s.positions() {
		pos.Shares = ""
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Partition: int32(p), Key: []byte(pairs.PositionKey), Value: pos.Encode()})
	}
	s.launchWithViewers(time.Second)
	time.Sleep(10 * time.Second)
}

func TestReplayHidesNoLostPairs(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		name, remedy, totals string
		byRelease            bool
		pairs                int64
	}{
		{"restored", "restore --only-pairs", "cat,40 dog,5", false, 38},
		{"given up", "repair --force", "cat,10 dog,5", false, 8},
		{"left by 82bfbe39, restored", "restore --only-pairs", "cat,40 dog,5", true, 38},
		{"left by 82bfbe39, given up", "repair --force", "cat,40 dog,5", true, 8},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			inPairSite(t, func(s pairSite) {
				good := s.loseOldPairs()
				objecting := []string{"status", "audit --viewers", "backup --keep 1 .", "repair --dry-run", "repair", "repair --only-viewers"}
				if tc.byRelease {
					s.forgetShares()
					objecting = append(objecting, "import --pairs "+writeFile(s.T, "viewer,video\nann,eel\n"))
				}
				s.likedBy("dog", 5)
				for _, command := range objecting {
					status, printed := s.execute(command)
					if status == exitGood || !strings.Contains(printed, "30 of the") ||
						!strings.Contains(printed, "counter restore --only-pairs") || strings.Contains(strings.ToLower(printed), "run counter repair") {
						s.Errorf("%s: status %d, want a failure that advises the restore, and no repair: %s", command, status, printed)
					}
				}
				const doubt = "from after the loss"
				s.prints("restore --only-pairs --dry-run likes.incomplete", doubt)
				if tc.remedy != "repair --force" {
					tc.remedy += " " + good
				}
				if printed := s.works(tc.remedy); strings.Contains(printed, doubt) {
					s.Errorf("the good backup is doubted: %s", printed)
				}
				s.totalsAre(tc.totals)
				if r := s.proven(); r.Pairs != tc.pairs {
					s.Errorf("%+v, want %d pairs", r, tc.pairs)
				}
				s.works("status")
				s.works("backup --keep 1 .")
				if _, err := os.Stat(good); (err == nil) != (tc.pairs < 30) {
					s.Errorf("the backup of 30 pairs, after one of %d: %v", tc.pairs, err)
				}
			})
		})
	}
}

// The likes of pairs may be in no share. A replay must not claim that they are, or a repair would add them.
func TestReplayInventsNoShares(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.forgetShares()
		s.likedBy("cat", 12)
		s.stop()
		s.deleteTopic(pairs.DefaultPairs)
		s.launchWithViewers(time.Second)
		s.awaitPairs(12)
		s.works("backup -")
		s.works("repair")
		s.totalsAre("cat,19")
		s.proven()
	})
}

func TestForcedRepairIsUndone(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		backup, before := s.losePairs(), filepath.Join(s.TempDir(), "before.csv")
		s.prints("repair", "counter export --wait")
		s.works("export --wait " + before)
		s.works("repair --force")
		s.totalsAre("cat,27")
		s.works("status")
		s.works("import --set " + before)
		s.works("restore --only-pairs --assume kept " + backup)
		s.totalsAre("cat,39 dog,3")
		s.proven()
	})
}

// Until the pane is published, the changelog has the likes whose pairs were just removed.
func TestUnlikesAreNoLostPairs(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.likedBy("dog", 1)
		s.Produce(intentRecord(pairs.Unlike, "u0", "dog"))
		for range 8 {
			time.Sleep(time.Second)
			if status, printed := s.execute("status"); status != exitGood || strings.Contains(printed, "lost") {
				s.Fatalf("status %d: %s", status, printed)
			}
		}
	})
}

// No processor has a store of the pairs, their intents have expired, and a click waits.
func TestRemedyForPairsWithoutAStore(t *testing.T) {
	race.SkipSlow(t)
	for _, loss := range []string{"the topic", "its end"} {
		t.Run(loss, func(t *testing.T) {
			inPairSite(t, func(s pairSite) {
				backup := filepath.Join(s.TempDir(), "likes.backup")
				s.likedBy("cat", 4)
				early := s.read(pairs.DefaultPairs)
				s.likedBy("dog", 6)
				s.works("backup " + backup)
				s.stop()
				if loss == "the topic" {
					s.deleteTopic(pairs.DefaultPairs)
				} else { // to a task without a store, this looks like a lost end
					s.expire(pairs.DefaultPairs)
					for _, r := range early {
						s.Produce(&kgo.Record{Topic: r.Topic, Partition: r.Partition, Key: r.Key, Value: r.Value})
					}
				}
				s.expire(pairs.DefaultIntents)
				s.Produce(intentRecord(pairs.Like, "ann", "eel"))
				s.launchWithViewers(time.Second)
				time.Sleep(20 * time.Second)

				const advice = "delete the consumer group "
				_, rest, _ := strings.Cut(s.prints("status", advice), advice)
				group, _, _ := strings.Cut(rest, ",")
				if !strings.Contains(s.log.All(), advice+group+",") {
					s.Errorf("the processor's remedy does not name the group %s", group)
				}
				s.stop()
				s.deleteGroup(group)
				s.launchWithViewers(time.Second)
				s.works("restore --only-pairs " + backup)
				s.totalsAre("cat,11 dog,6 eel,1")
				if r := s.proven(); r.Pairs != 11 {
					s.Errorf("%+v, want 11 pairs", r)
				}
			})
		})
	}
}

func TestNothingTrustsHalfARefill(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.restart() // without VIEWER
		pos := pairs.Position{Owners: pairOwners, Shares: pairs.Always, Refill: true}
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Key: []byte(pairs.PositionKey), Value: pos.Encode()})
		for _, command := range []string{"status", "audit --viewers", "repair --force"} {
			if status, printed := s.execute(command); status == exitGood || !strings.Contains(printed, "from its store") {
				s.Errorf("%s: status %d, want a failure that names the refill: %s", command, status, printed)
			}
		}
	})
}
