package fleet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

func TestErasureInStepsIsAwaitedAndOutlastsAResize(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		erasing := func() (n int) {
			state, err := s.topics().State(s.Context())
			s.Must(err)
			for _, pos := range state {
				n += len(pos.Erasing)
			}
			return n
		}
		s.Cfg.Viewers.ErasureStep, s.Cfg.Viewers.ErasurePause = 1, 500*time.Millisecond
		stop := s.start()
		for i := range 20 {
			s.click(pairs.Like, fmt.Sprint("v", i), 6, 2)
		}
		s.Must(erase.Viewers(s.Context(), s.topics(), []string{"u0"}))
		if s.forget("u0"); erasing() > 0 {
			s.Error("the command has ended before the erasure")
		}
		for _, viewer := range []string{"u1", "u2", "u3", "u4"} {
			s.Produce(&kgo.Record{Topic: "intents", Partition: pairs.Owner(viewer, 2), Key: []byte(viewer), Value: []byte{byte(pairs.Erase)}})
			s.forget(viewer)
		}
		s.click(pairs.Like, "new", 6, 2) // these stay, although the viewers' new partitions never get their requests
		time.Sleep(time.Second)
		if r := s.auditPairs(); r.Findings > 0 {
			s.Errorf("between two steps, the audit finds %+v", r)
		}
		stop()
		time.Sleep(time.Minute)
		if n := erasing(); n != 4 {
			s.Fatalf("%d erasures are unfinished, want 4", n)
		}
		s.Must(resize.Viewers(s.Context(), s.topics(), 3, 2, func(int64, int64) {}))
		s.Cfg.Viewers.Partitions = 3
		s.Client.ForceMetadataRefresh()
		time.Sleep(10 * time.Second)
		s.click(pairs.Like, "v19", 6, 3)
		defer s.start()()
		s.Must(s.topics().Drain(s.Context()))
		s.check()
	})
}

func TestImportKeepsALikeFromBetweenTheStepsOfAnErasure(t *testing.T) {
	for _, finished := range []bool{true, false} {
		inPairSite(t, func(s *pairSite) {
			s.Cfg.Viewers.ErasureStep, s.Cfg.Viewers.ErasurePause = 1, 2*time.Second
			defer s.start()()
			for i := range 5 {
				s.click(pairs.Like, fmt.Sprint("v", i), 1, 2)
			}
			s.Produce(&kgo.Record{Topic: "intents", Partition: pairs.Owner("u0", 2), Key: []byte("u0"), Value: []byte{byte(pairs.Erase)}})
			s.forget("u0")
			time.Sleep(time.Second)
			like := pairs.Row{Viewer: "u0", Video: "owl", At: time.Now().UnixMilli()}
			if finished {
				s.Must(s.topics().Drain(s.Context()))
			}
			file := func(see func(pairs.Row) error) error {
				time.Sleep(6 * time.Second) // a long file
				return see(like)
			}
			_, err := imports.Pairs(s.Context(), s.fleet.Cluster(), false, file, func(int64) {})
			s.Must(err)
			s.pairs[[2]string{like.Viewer, like.Video}] = true
			s.Must(s.topics().Drain(s.Context()))
			s.check()
		})
	}
}

func TestStatusCountsDroppedLikes(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		s.Cfg.Viewers.PerHour = 1
		stop := s.start()
		s.click(pairs.Like, "cat", 5, 2)
		s.click(pairs.Like, "dog", 5, 2)
		time.Sleep(time.Second)
		stop()
		s.Cfg.Viewers.PerHour = 0 // as the warning advises
		defer s.start()()
		s.click(pairs.Like, "dog", 5, 2)
		s.check()
		status, err := s.fleet.Look(s.Context())
		s.Must(err)
		warnings := fmt.Sprint(status.Warnings)
		if d := status.Viewers.Dropped; d == nil || d.Hourly != 5 || d.Total != 0 || !strings.Contains(warnings, "LIKES_PER_HOUR") {
			s.Errorf("the status has the dropped likes %+v and the warnings %s, want 5 at the hourly limit", d, warnings)
		}
	})
}
