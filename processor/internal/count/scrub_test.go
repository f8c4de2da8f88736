package count_test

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

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// rot changes one bit of the first record of a video in the changelog, on the broker's disk.
// It returns a function that changes the bit back.
func rot(s *pipelinetest.Storage, video string) (undo func()) {
	s.T.Helper()
	path := filepath.Join(s.Dir, "partitions", fmt.Sprintf("%s-%d", s.Cfg.Topics.Changelog, s.PartitionOf(video)), "0.dat")
	log, err := os.ReadFile(path)
	at := bytes.Index(log, []byte(video))
	if err != nil || at < 0 {
		s.T.Fatalf("no record of %s in %s: %v", video, path, err)
	}
	flip := func() {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			s.T.Fatal(err)
		}
		defer f.Close()
		log[at] ^= 1
		if _, err := f.WriteAt(log[at:at+1], int64(at)); err != nil {
			s.T.Fatal(err)
		}
	}
	flip()
	return flip
}

// replaceUnnoticed replaces the counts of a video in the changelog, and restarts the processor.
// Before it stops, the processor publishes once more, while all reads of the changelog fail. So
// the processor does not see the record that replaces the counts, but its store notes a later
// changelog offset. The next restore begins at that offset, and does not read the record either.
func replaceUnnoticed(s *pipelinetest.Storage, video, value string) {
	s.T.Helper()
	topic := s.Cfg.Topics.Changelog
	fault := s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Err: kerr.LeaderNotAvailable, Count: -1})
	s.Produce(&kgo.Record{Topic: topic, Partition: s.PartitionOf(video), Key: []byte(video), Value: []byte(value)})
	time.Sleep(s.Cfg.Pane + time.Second)
	s.Stop()
	fault.Remove()
	s.Start()
}

// wantAfterRestore deletes the stores, and checks that the total of a video continues from the given number of
// likes.
func wantAfterRestore(s *pipelinetest.Storage, video string, likes uint64) {
	s.T.Helper()
	s.Stop()
	s.Cfg.Stores = new(pipelinetest.Disks)
	s.Start()
	s.Like(video, 1)
	time.Sleep(25 * time.Second)
	s.Want(video, likes+1)
}

// A single processor finds old data in the changelog that would stop a restore. It reports the damage
// once, and keeps counting. After the test has applied the remedy from that report, a restore finds all counts.
func TestScrubFindsDamage(t *testing.T) {
	race.SkipSlow(t)
	deleteChangelog := func(s *pipelinetest.Storage) { s.DeleteTopic(s.Cfg.Topics.Changelog) }
	for _, tc := range []struct {
		name, remedy string
		damage       func(s *pipelinetest.Storage) (mend func(*pipelinetest.Storage))
	}{
		{"a bit flips in one replica", "let another replica lead the partition", func(s *pipelinetest.Storage) func(*pipelinetest.Storage) {
			undo := rot(s, "a quiet video")
			return func(s *pipelinetest.Storage) {
				undo()
				if err := s.Kafka.MoveTopicPartition(s.Cfg.Topics.Changelog, s.PartitionOf("a quiet video"), 0); err != nil {
					s.T.Fatal(err)
				}
			}
		}},
		{"a bit flips in the only replica", "Rebuild topics from the stores", func(s *pipelinetest.Storage) func(*pipelinetest.Storage) {
			rot(s, "a quiet video")
			return deleteChangelog
		}},
		{"a record has an unknown version", "Rebuild topics from the stores", func(s *pipelinetest.Storage) func(*pipelinetest.Storage) {
			replaceUnnoticed(s, "a quiet video", "\x07later")
			return deleteChangelog
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.CommitInterval, s.Cfg.LiveInterval = time.Second, time.Second // so that minutes take little CPU time
				s.Start()
				s.Like("a quiet video", 7)
				time.Sleep(25 * time.Second)
				mend := tc.damage(s)
				time.Sleep(2 * time.Minute)
				s.Like("a quiet video", 1)
				time.Sleep(25 * time.Second)
				s.Want("a quiet video", 8)
				s.WantLine("a restore would fail", 1)
				s.WantLine(tc.remedy, 1)
				s.WantMetric("likes_damaged_changelogs", 1)
				mend(s)
				time.Sleep(90 * time.Second)
				s.WantMetric("likes_damaged_changelogs", 0)
				wantAfterRestore(s, "a quiet video", 8)
			})
		})
	}
}

// If a record is damaged after the first round of the scrub, the next round finds the damage.
func TestScrubBeginsAgain(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.Pane, s.Cfg.RepartitionPartitions = 5*time.Minute, 1
		s.Cfg.CommitInterval, s.Cfg.LiveInterval = 10*time.Second, 10*time.Second // so that an hour takes little CPU time
		s.Start()
		s.Like("a quiet video", 1)
		time.Sleep(6 * time.Minute)
		s.WantMetric("likes_scrubs_total", 1)
		rot(s, "a quiet video")
		time.Sleep(time.Hour)
		s.WantMetric("likes_damaged_changelogs", 1)
	})
}

// The scrub finds a foreign record that no task has noticed, and the counts are written
// again. The record stays in the topic, but the next scrub does not report it.
func TestScrubMendsReplacedCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 7)
		time.Sleep(25 * time.Second)
		replaceUnnoticed(s, "cat", "hello")
		time.Sleep(90 * time.Second)
		s.WantMetric("likes_passed_over_total", 1)
		wantAfterRestore(s, "cat", 7)
		time.Sleep(time.Minute)
		s.WantMetric("likes_scrubs_total", 3)
		s.WantLine("has replaced counts in the changelog", 1)
	})
}

// All scrubs of a processor together read at most a thousand records a second.
func TestScrubIsPaced(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		const videos = 12_000
		s.Start()
		for i := range videos {
			s.Client.Produce(t.Context(), &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: fmt.Append(nil, "video ", i)}, nil)
		}
		time.Sleep(50*time.Second + videos*time.Millisecond) // the scrubs begin a minute after the start
		if n := pipelinetest.Metrics(t, s.Cfg)["likes_scrubs_total"]; n == 3 {
			t.Error("the scrubs are too fast: they have already read all three partitions")
		}
		time.Sleep(30 * time.Second)
		s.WantMetric("likes_scrubs_total", 3)
	})
}
