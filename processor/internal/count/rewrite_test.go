package count_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/window"
)

// slowBytes is the speed of a slow link, in bytes per second. At this speed, one
// transaction does not have enough time to write the counts of 2,000 videos to the changelog.
const slowBytes = 5 << 10

// finalVideos starts a processor, likes n videos of one repartition partition, waits
// until they have final counts, and returns their ids.
func finalVideos(s *pipelinetest.Storage, n int) []string {
	s.T.Helper()
	s.Start()
	videos := videosBeside(s, "a video with quite a long name, as they have in tests", n)
	for _, id := range videos {
		s.Client.Produce(s.T.Context(), &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(id)}, nil)
	}
	if err := s.Client.Flush(s.T.Context()); err != nil {
		s.T.Fatal(err)
	}
	time.Sleep(25 * time.Second)
	return videos
}

// wantCounts checks that the changelog has counts of each video.
func wantCounts(s *pipelinetest.Storage, videos []string) {
	s.T.Helper()
	counted := make(map[string]bool)
	s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) {
		_, err := window.ParseVideo(r.Value)
		counted[string(r.Key)] = err == nil
	})
	missing := 0
	for _, id := range videos {
		if !counted[id] {
			missing++
		}
	}
	if missing > 0 {
		s.T.Errorf("the changelog lacks the counts of %d of %d videos", missing, len(videos))
	}
}

// The changelog was deleted, and is written again over a slow link, in several
// transactions.
func TestChangelogRewrittenOverASlowLink(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s, link := pipelinetest.SlowStorage(t)
		videos := finalVideos(s, 2000)
		s.Stop()
		s.DeleteTopic(s.Cfg.Topics.Changelog)
		link.Bytes = slowBytes
		s.Start()
		time.Sleep(2 * time.Minute)
		wantCounts(s, videos)
	})
}

// A processor stops while it rewrites a deleted changelog. A second processor
// has an older store, which lacks videos that the first processor has already rewritten. If
// the second processor completed the changelog, the likes of these videos
// would be counted a second time. So the second processor exits with an error that offers two
// remedies, and the test tries both.
func TestOlderStoreDoesNotFinishARewrite(t *testing.T) {
	race.SkipSlow(t)
	for name, lost := range map[string]bool{
		"the first processor starts again": false, "the first processor's folder is lost": true,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, link := pipelinetest.SlowStorage(t)
				s.Cfg.Memory.Transaction = 16 << 10
				s.Start()
				likeEach(s, []string{"cat"}, 1)
				s.Stop()
				older, newer := s.Cfg.Stores, new(pipelinetest.Disks)
				s.Cfg.Stores = newer
				videos := finalVideos(s, 1000)
				s.Stop()
				s.DeleteTopic(s.Cfg.Topics.Changelog)
				interruptRewrite(s, link, s.PartitionOf(videos[0]))
				s.Cfg.Stores = older
				s.Refuses("start that processor again with the same COUNTER_DATA_DIR; if that folder is lost")
				if lost {
					s.DeleteTopic(s.Cfg.Topics.Changelog)
				} else {
					s.Cfg.Stores = newer
				}
				s.Start()
				time.Sleep(20 * time.Second)
				s.Stop()
				s.Cfg.Stores = new(pipelinetest.Disks) // without stores, all counts must come from the changelog
				s.Start()
				likeEach(s, videos[:5], 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				wantEach(s, videos[:5], 2)
				wantEach(s, append(videos[5:], "cat"), 1)
			})
		})
	}
}

// interruptRewrite starts a processor, and stops it in the middle of
// rewriting a changelog partition.
func interruptRewrite(s *pipelinetest.Storage, l *pipelinetest.Link, partition int32) {
	s.T.Helper()
	l.Bytes = slowBytes
	time.AfterFunc(3*time.Second, func() { l.Hangs.Store(true) })
	s.Start()
	s.Stop()
	time.Sleep(time.Minute) // until the link has delivered everything
	l.Bytes = 0
	l.Hangs.Store(false)
	incomplete := false
	s.Read(s.Cfg.Topics.Changelog, func(r *kgo.Record) {
		if pos, err := window.ParsePosition(r.Value); err == nil && r.Partition == partition {
			incomplete = pos.Incomplete()
		}
	})
	if !incomplete {
		s.T.Fatal("the changelog does not end with an incomplete position")
	}
}
