package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/race"
	"distributed-counter/processor/window"
)

// slowBytes is the speed of a slow link, in bytes per second. At this speed, one
// transaction does not have enough time to write the counts of 2,000 videos to the changelog.
const slowBytes = 5 << 10

// slowStorage returns a new [storage], and the network link between its processor and Kafka.
// At first, the bandwidth of the link is unlimited.
func slowStorage(t *testing.T) (*storage, *link) {
	t.Cleanup(func() { time.Sleep(time.Minute) }) // until the link has delivered everything
	s := newStorage(t)
	l := &link{VirtualNetwork: s.cluster.Net, request: time.Millisecond}
	s.cfg.Client = l.options()
	return s, l
}

// finalVideos starts a processor, likes n videos of one repartition partition, waits
// until they have final counts, and returns their ids.
func (s *storage) finalVideos(n int) []string {
	s.t.Helper()
	s.start()
	videos := s.videosBeside("a video with quite a long name, as they have in tests", n)
	for _, id := range videos {
		s.cl.Produce(s.t.Context(), &kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte(id)}, nil)
	}
	if err := s.cl.Flush(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	time.Sleep(25 * time.Second)
	return videos
}

// wantCounts checks that the changelog has counts of each video.
func (s *storage) wantCounts(videos []string) {
	s.t.Helper()
	counted := make(map[string]bool)
	s.read(s.cfg.Topics.Changelog, func(r *kgo.Record) {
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
		s.t.Errorf("the changelog lacks the counts of %d of %d videos", missing, len(videos))
	}
}

// The changelog was deleted, and is written again over a slow link, in several
// transactions.
func TestChangelogRewrittenOverASlowLink(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, link := slowStorage(t)
		videos := s.finalVideos(2000)
		s.stop()
		s.deleteTopic(s.cfg.Topics.Changelog)
		link.bytes = slowBytes
		s.start()
		time.Sleep(2 * time.Minute)
		s.wantCounts(videos)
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
				s, link := slowStorage(t)
				s.cfg.Memory.Transaction = 16 << 10
				s.start()
				s.likeEach([]string{"cat"}, 1)
				s.stop()
				older, newer := s.cfg.Stores, new(disks)
				s.cfg.Stores = newer
				videos := s.finalVideos(1000)
				s.stop()
				s.deleteTopic(s.cfg.Topics.Changelog)
				s.interruptRewrite(link, s.partitionOf(videos[0]))
				s.cfg.Stores = older
				s.refuses("start that processor again with the same COUNTER_DATA_DIR; if that folder is lost")
				if lost {
					s.deleteTopic(s.cfg.Topics.Changelog)
				} else {
					s.cfg.Stores = newer
				}
				s.start()
				time.Sleep(20 * time.Second)
				s.stop()
				s.cfg.Stores = new(disks) // without stores, all counts must come from the changelog
				s.start()
				s.likeEach(videos[:5], 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				s.wantEach(videos[:5], 2)
				s.wantEach(append(videos[5:], "cat"), 1)
			})
		})
	}
}

// interruptRewrite starts a processor, and stops it in the middle of
// rewriting a changelog partition.
func (s *storage) interruptRewrite(l *link, partition int32) {
	s.t.Helper()
	l.bytes = slowBytes
	time.AfterFunc(3*time.Second, func() { l.hangs.Store(true) })
	s.start()
	s.stop()
	time.Sleep(time.Minute) // until the link has delivered everything
	l.bytes = 0
	l.hangs.Store(false)
	incomplete := false
	s.read(s.cfg.Topics.Changelog, func(r *kgo.Record) {
		if pos, err := window.ParsePosition(r.Value); err == nil && r.Partition == partition {
			incomplete = pos.Incomplete()
		}
	})
	if !incomplete {
		s.t.Fatal("the changelog does not end with an incomplete position")
	}
}
