package fleet_test

import (
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/audit"
	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/internal/format/pairs"
)

func TestBackupWithoutItsPairsFails(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		blind, err := fleet.Open(fleet.Config{
			Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics, Group: s.Cfg.Group,
		})
		s.Must(err)
		defer blind.Close()
		s.anonymous("dog", 1)
		s.check()
		s.Must(blind.Force().Backup(s.Context(), io.Discard)) // no viewer has liked yet
		s.fails(blind.Backup(s.Context(), io.Discard), "viewers' likes may be missing")

		s.click(pairs.Like, "cat", 3, 2)
		s.check()
		s.fails(blind.Backup(s.Context(), io.Discard), "their records were not found")
		var file strings.Builder
		s.Must(s.fleet.Backup(s.Context(), &file))
		if n := strings.Count(file.String(), "\npair\t"); n != 3 {
			s.Errorf("with the processors' settings, the backup has %d pairs, want 3", n)
		}
	})
}

func TestBackupWithLostPairsFails(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		const remedy = "--only-pairs"
		s.drift("cat", 20)
		s.fails(s.fleet.Backup(s.Context(), io.Discard), remedy)

		var logged, narrated strings.Builder
		defer log.SetOutput(log.Writer())
		log.SetOutput(&logged)
		s.Must(s.fleet.Force().Backup(s.Context(), io.Discard))
		s.fleet.Narrate(func(line string) { narrated.WriteString(line) })
		s.Must(s.fleet.Force().Backup(s.Context(), io.Discard))
		if strings.Count(logged.String(), remedy) != 1 || strings.Count(narrated.String(), remedy) != 1 {
			s.Errorf("logged %q, and then narrated %q, want one warning each", &logged, &narrated)
		}
	})
}

func TestRepairKeepsTheLikesOfLostPairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.click(pairs.Like, "cat", 6, 2)
		s.drift("cat", 1)
		time.Sleep(2 * time.Second)
		s.Must(s.fleet.Repair(s.Context()))
		s.check()

		s.drift("cat", 20)
		time.Sleep(2 * time.Second)
		s.fails(s.fleet.Repair(s.Context()), "nothing was changed")
		s.fails(s.fleet.Force().Strict().Repair(s.Context()), "nothing was changed")
		if r := s.auditPairs(); r.Findings != 1 || r.List[0].By != 20 {
			s.Errorf("after the refusal: %+v, want 20 likes without a pair", r)
		}
		s.Must(s.fleet.Force().Repair(s.Context()))
		s.check()
	})
}

func TestAuditOfNothingIsNotExact(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		for key := range byte(20) {
			s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat"),
				Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte{'a' + key}}}})
		}
		s.Must(s.fleet.AwaitFinal(s.Context()))
		cfg := s.audit()
		cfg.Videos = 0
		if r, err := audit.Run(s.Context(), cfg); err != nil || r.Videos != 1 || r.Share != 1 || r.Findings != 0 {
			s.Errorf("with the default: %+v, %v, want an audit of the one video", r, err)
		}
		for _, cfg.Videos = range []int{-1, 1} { // 1 has no room for the keys
			_, err := audit.Run(s.Context(), cfg)
			s.fails(err, "Config.Videos")
		}
	})
}

func TestAuditOfViewersNeedsAllPairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.click(pairs.Like, "cat", 3, 2)
		s.check()
		cfg := s.audit()
		finds := func(when string, want int) {
			if r, err := audit.Viewers(s.Context(), cfg); err != nil || r.Findings != want {
				s.Errorf("%s: %+v, %v, want %d findings", when, r, err, want)
			}
		}
		finds("without the topic of pairs", 1)
		cfg.Topics.Intents, cfg.Topics.Pairs = s.Cfg.Viewers.Intents, s.Cfg.Viewers.Pairs
		finds("with it", 0)
		s.Must(parcels.WriteJournal(s.Context(), s.topics().Cluster, parcels.Keeping))
		finds("during a restore", 1)
	})
}

// The code must not be lost_pairs, since --force does not settle this doubt.
func TestRepairStopsAtAnUnfinishedRestore(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.anonymous("dog", 1)
		s.check()
		c := s.topics().Cluster
		s.Must(parcels.WriteJournal(s.Context(), c, parcels.Keeping))
		_, err := repair.Run(s.Context(), c, repair.Options{OnlyViewers: true, Force: true}, nil)
		if codes := doubt.In(err); !slices.Equal(codes, []doubt.Code{"unfinished_restore"}) {
			s.Errorf("the repair has the doubts %q, want unfinished_restore: %v", codes, err)
		}
	})
}

func TestDoubtfulFileOfPairsNeedsForce(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		path := filepath.Join(s.TempDir(), "likes.csv")
		s.Must(os.WriteFile(path, []byte("viewer,video,deleted_at\nann,dog,2000-01-01\n"), 0o600))
		s.fails(s.fleet.ImportPairsFile(s.Context(), path), "deleted_at")
		s.fails(s.fleet.Unlike(s.Context(), "dog", path, path+".csv"), "deleted_at")
		s.Must(s.fleet.Force().ImportPairsFile(s.Context(), path))
		s.Must(s.fleet.Erase(s.Context(), []string{"dog"}, func(fleet.Erasure) {}))

		hasPair := func() bool {
			var file strings.Builder
			s.Must(s.fleet.Backup(s.Context(), &file))
			return strings.Contains(file.String(), "\npair\tann\tdog\t")
		}
		s.Must(os.WriteFile(path, []byte("viewer,video\nann,dog\n"), 0o600))
		s.fails(s.fleet.ImportPairsFile(s.Context(), path), "Fleet.Force")
		if hasPair() {
			s.Error("the refused import has brought the erased video back")
		}
		s.Must(s.fleet.Force().ImportPairsFile(s.Context(), path))
		if !hasPair() {
			s.Error("the forced import has not brought the erased video back")
		}
	})
}
