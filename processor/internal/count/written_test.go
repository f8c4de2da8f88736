package count_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// The changelog loses its last records, and no store has all of them. To rebuild the totals, the
// processor recounts the likes whose counts were in the lost records. But no window gets a second final count, even
// if the processor is stopped during the recount.
func TestFinalCountsWrittenOnce(t *testing.T) {
	race.SkipDetector(t)
	for name, tt := range map[string]struct {
		before  int  // number of panes that are published before the processor gets a new store
		after   int  // number of further panes that are published before the changelog loses records
		batches int  // number of record batches that the changelog keeps
		old     bool // whether the processor gets its old store back after the loss; if not, it has no store
	}{
		"the changelog loses its end, and no store is left":         {0, 4, 20, false},
		"the changelog loses its end, and an old store is left":     {2, 2, 35, true},
		"the changelog loses all records, and an old store is left": {2, 2, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.PartRecords = 4 // so that each pane takes several transactions
				videos := videosBeside(s, "cat", 5)
				old := s.Cfg.Stores
				s.Start()
				if tt.old {
					likeEach(s, videos, tt.before)
					s.Stop()
					s.Cfg.Stores = new(pipelinetest.Disks)
					s.Start()
				}
				likeEach(s, videos, tt.after)
				s.Stop()
				s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), tt.batches)
				if s.Cfg.Stores = old; !tt.old {
					s.Cfg.Stores = new(pipelinetest.Disks)
				}
				s.Start()
				s.Stop()
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Start()
				likeEach(s, videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				wantEach(s, videos, uint64(tt.before+tt.after+1))
				if s.Log.With("no final count is written twice") == 0 {
					t.Error("the log does not mention final counts that are newer than the changelog")
				}
			})
		})
	}
}

// The changelog loses its end, or all of its records, and the processor has an older
// store. So the processor recounts what was published after that store was closed. Still, each
// like is in exactly one final count, even if it came late, or its timestamp was in the
// future.
func TestLateLikesAfterALoss(t *testing.T) {
	race.SkipSlow(t)
	for name, batches := range map[string]int{"the end is lost": 20, "all is lost": 0} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.CreateTime = true
				videos := videosBeside(s, "cat", 3)
				old := s.Cfg.Stores
				s.Start()
				likeEach(s, videos, 2)
				s.Stop()
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Start()
				for range 6 {
					likeEach(s, videos, 1)
					s.LikeAt("cat", time.Now().Add(-3*s.Cfg.Pane))
					s.LikeAt("cat", time.Now().Add(4*time.Second))
				}
				s.Stop()
				s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), batches)
				s.Cfg.Stores = old
				s.Start()
				likeEach(s, videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				wantEach(s, videos[:1], 9+2*6)
				wantEach(s, videos[1:], 9)
			})
		})
	}
}

// The repartition topic was created again, so it lacks the likes that were published
// earlier. Then all of the changelog is lost, and there is no store: a processor that
// counted from the beginning of the repartition topic would begin totals at 0 again. So
// the processor must end with an error.
func TestProcessorEndsIfTotalsAreLost(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		videos := videosBeside(s, "cat", 3)
		s.Start()
		likeEach(s, videos, 2)
		s.Stop()
		s.DeleteTopic(s.Cfg.Topics.Repartition)
		s.Start()
		likeEach(s, videos, 1)
		s.Stop()
		s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 0)
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Refuses("has lost its position")
	})
}

// All topics with the counter's state are deleted, and there is no store. The
// likes are counted again, but their final counts are not written again.
func TestFinalCountsOutliveState(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		videos := videosBeside(s, "cat", 5)
		s.Start()
		likeEach(s, videos, 3)
		s.Stop()
		for _, topic := range []string{s.Cfg.Topics.Changelog, s.Cfg.Topics.Repartition, s.Cfg.Topics.Positions} {
			s.DeleteTopic(topic)
		}
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos, 4)
	})
}

// videosBeside returns n videos of one partition, beginning with the given video.
func videosBeside(s *pipelinetest.Storage, video string, n int) []string {
	videos := []string{video}
	for i := 0; len(videos) < n; i++ {
		if id := fmt.Sprintf("video-%d", i); s.PartitionOf(id) == s.PartitionOf(video) {
			videos = append(videos, id)
		}
	}
	return videos
}

// likeEach sends one like for each video in each of n panes, and waits until the
// panes have closed.
func likeEach(s *pipelinetest.Storage, videos []string, n int) {
	s.T.Helper()
	for range n {
		for _, video := range videos {
			s.Like(video, 1)
		}
		time.Sleep(s.Cfg.Pane)
	}
	time.Sleep(5 * time.Second)
}

// wantEach checks that the total of each video is n, and that its final counts add up
// to n for each window length. It also checks that no window has two final counts.
func wantEach(s *pipelinetest.Storage, videos []string, n uint64) {
	s.T.Helper()
	for i, topic := range s.Cfg.Topics.Aggregations {
		sums, totals, seen := make(map[string]uint64), make(map[string]int64), make(map[string]bool)
		s.Read(topic, func(r *kgo.Record) {
			f, err := likes.ParseFinal(r.Value)
			if err != nil {
				s.T.Error(err)
			}
			window := fmt.Sprintf("%s in the %s from %v", f.Video, f.Type, f.Start)
			if seen[window] {
				s.T.Errorf("%s: two final counts", window)
			}
			seen[window] = true
			sums[string(f.Video)] += f.Count
			totals[string(f.Video)] = max(totals[string(f.Video)], f.Total)
		})
		for _, video := range videos {
			if sums[video] != n || totals[video] != int64(n) {
				s.T.Errorf("video %s, window type %s: the final counts add up to %d, and the total is %d; want %d",
					video, likes.Windows[i].Name, sums[video], totals[video], n)
			}
		}
	}
}
