package pipeline_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
)

// rot changes one bit of the first record of a video in the changelog, on the broker's disk.
// It returns a function that changes the bit back.
func (s *storage) rot(video string) (undo func()) {
	s.t.Helper()
	path := filepath.Join(s.dir, "partitions", fmt.Sprintf("%s-%d", s.cfg.Topics.Changelog, s.partitionOf(video)), "0.dat")
	log, err := os.ReadFile(path)
	at := bytes.Index(log, []byte(video))
	if err != nil || at < 0 {
		s.t.Fatalf("no record of %s in %s: %v", video, path, err)
	}
	flip := func() {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			s.t.Fatal(err)
		}
		defer f.Close()
		log[at] ^= 1
		if _, err := f.WriteAt(log[at:at+1], int64(at)); err != nil {
			s.t.Fatal(err)
		}
	}
	flip()
	return flip
}

// replaceUnnoticed replaces the counts of a video in the changelog, and restarts the processor.
// Before it stops, the processor publishes once more, while all reads of the changelog fail. So
// the processor does not see the record that replaces the counts, but its store notes a later
// changelog offset. The next restore begins at that offset, and does not read the record either.
func (s *storage) replaceUnnoticed(video, value string) {
	s.t.Helper()
	topic := s.cfg.Topics.Changelog
	fault := s.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Err: kerr.LeaderNotAvailable, Count: -1})
	s.produce(&kgo.Record{Topic: topic, Partition: s.partitionOf(video), Key: []byte(video), Value: []byte(value)})
	time.Sleep(s.cfg.Pane + time.Second)
	s.stop()
	fault.Remove()
	s.start()
}

func (s *storage) wantMetric(name string, want float64) {
	s.t.Helper()
	if got := counters(s.t, s.cfg)[name]; got != want {
		s.t.Errorf("%s is %v, want %v", name, got, want)
	}
}

// wantAfterRestore deletes the stores, and checks that the total of a video continues from the given number of
// likes.
func (s *storage) wantAfterRestore(video string, likes uint64) {
	s.t.Helper()
	s.stop()
	s.cfg.Stores = new(disks)
	s.start()
	s.like(video, 1)
	time.Sleep(25 * time.Second)
	s.want(video, likes+1)
}

// A single processor finds old data in the changelog that would stop a restore. It reports the damage
// once, and keeps counting. After the test has applied the remedy from that report, a restore finds all counts.
func TestScrubFindsDamage(t *testing.T) {
	race.SkipSlow(t)
	deleteChangelog := func(s *storage) { s.deleteTopic(s.cfg.Topics.Changelog) }
	for _, tc := range []struct {
		name, remedy string
		damage       func(s *storage) (mend func(*storage))
	}{
		{"a bit flips in one replica", "let another replica lead the partition", func(s *storage) func(*storage) {
			undo := s.rot("a quiet video")
			return func(s *storage) {
				undo()
				if err := s.cluster.MoveTopicPartition(s.cfg.Topics.Changelog, s.partitionOf("a quiet video"), 0); err != nil {
					s.t.Fatal(err)
				}
			}
		}},
		{"a bit flips in the only replica", "only then delete the topic", func(s *storage) func(*storage) {
			s.rot("a quiet video")
			return deleteChangelog
		}},
		{"a record has an unknown version", "only then delete the topic", func(s *storage) func(*storage) {
			s.replaceUnnoticed("a quiet video", "\x07later")
			return deleteChangelog
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.CommitInterval, s.cfg.LiveInterval = time.Second, time.Second // so that minutes take little CPU time
				s.start()
				s.like("a quiet video", 7)
				time.Sleep(25 * time.Second)
				mend := tc.damage(s)
				time.Sleep(2 * time.Minute)
				s.like("a quiet video", 1)
				time.Sleep(25 * time.Second)
				s.want("a quiet video", 8)
				s.wantLine("a restore would fail", 1)
				s.wantLine(tc.remedy, 1)
				s.wantMetric("likes_damaged_changelogs", 1)
				mend(s)
				time.Sleep(90 * time.Second)
				s.wantMetric("likes_damaged_changelogs", 0)
				s.wantAfterRestore("a quiet video", 8)
			})
		})
	}
}

// If a record is damaged after the first round of the scrub, the next round finds the damage.
func TestScrubBeginsAgain(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.Pane, s.cfg.RepartitionPartitions = 5*time.Minute, 1
		s.cfg.CommitInterval, s.cfg.LiveInterval = 10*time.Second, 10*time.Second // so that an hour takes little CPU time
		s.start()
		s.like("a quiet video", 1)
		time.Sleep(6 * time.Minute)
		s.wantMetric("likes_scrubs_total", 1)
		s.rot("a quiet video")
		time.Sleep(time.Hour)
		s.wantMetric("likes_damaged_changelogs", 1)
	})
}

// The scrub finds a foreign record that no task has noticed, and the counts are written
// again. The record stays in the topic, but the next scrub does not report it.
func TestScrubMendsReplacedCounts(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 7)
		time.Sleep(25 * time.Second)
		s.replaceUnnoticed("cat", "hello")
		time.Sleep(90 * time.Second)
		s.wantMetric("likes_passed_over_total", 1)
		s.wantAfterRestore("cat", 7)
		time.Sleep(time.Minute)
		s.wantMetric("likes_scrubs_total", 3)
		s.wantLine("has replaced counts in the changelog", 1)
	})
}

// All scrubs of a processor together read at most a thousand records a second.
func TestScrubIsPaced(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		const videos = 12_000
		s.start()
		for i := range videos {
			s.cl.Produce(t.Context(), &kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: fmt.Append(nil, "video ", i)}, nil)
		}
		time.Sleep(50*time.Second + videos*time.Millisecond) // the scrubs begin a minute after the start
		if n := counters(t, s.cfg)["likes_scrubs_total"]; n == 3 {
			t.Error("the scrubs are too fast: they have already read all three partitions")
		}
		time.Sleep(30 * time.Second)
		s.wantMetric("likes_scrubs_total", 3)
	})
}
