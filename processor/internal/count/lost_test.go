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

// The changelog loses its last records, but a store still has their content. What was published is
// not published again, and no total is lost.
func TestChangelogTruncated(t *testing.T) {
	race.SkipSlow(t)
	// In the log, a transaction takes two Kafka record batches: one for its records, and one for its end marker. The
	// records that a processor writes when it starts can get the offsets that the lost records had.
	for name, batches := range map[string]int{
		"everything is lost": 0, "the end is lost": 8, "a transaction is lost": -2, "two transactions are lost": -4,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				for range 4 {
					s.Like("cat", 5)
					time.Sleep(20 * time.Second)
				}
				s.Stop()
				s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), batches)
				s.Start()
				s.Like("cat", 1)
				time.Sleep(30 * time.Second)
				s.Want("cat", 21)
				s.WantLine("the changelog has lost counts that were published", 1)
				s.Stop()
				// The changelog is complete again, so a processor with an empty store gets the right totals.
				s.Cfg.Stores = new(pipelinetest.Disks)
				s.Start()
				s.Like("cat", 1)
				time.Sleep(30 * time.Second)
				s.Want("cat", 22)
			})
		})
	}
}

// The changelog loses its newest records while its processor runs, and then gets new records.
// Even so, a processor that starts without the store restores all totals.
func TestChangelogTruncatedWhileRunning(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		videos := videosBeside(s, "cat", 5)
		s.Start()
		likeEach(s, videos, 4)
		s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 7)
		likeEach(s, videos[:1], 1)
		s.Stop()
		s.WantLine("the changelog has lost counts that were published", 1)
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos[:1], 6)
		wantEach(s, videos[1:], 5)
	})
}

// The changelog loses its newest records while a processor is stopped. Before that processor starts
// again, another processor writes more records than were lost. Some of the new records have offsets
// that the first processor's store has applied already.
func TestChangelogGrownBeyondItsOldEnd(t *testing.T) {
	race.SkipSlow(t)
	for name, twice := range map[string]bool{"one unclean election": false, "two unclean elections": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.PartRecords = 1 // so that this processor uses more offsets than the second one will
				s.Twice = twice
				videos := videosBeside(s, "cat", 5)
				s.Start()
				if twice {
					if err := s.Kafka.MoveTopicPartition(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), 0); err != nil { // begins epoch 1
						t.Fatal(err)
					}
				}
				likeEach(s, videos, 4)
				s.Stop()
				s.Truncate(s.Cfg.Topics.Changelog, s.PartitionOf("cat"), -26)
				old := s.Cfg.Stores
				s.Cfg.Stores, s.Cfg.PartRecords = new(pipelinetest.Disks), 0
				s.Start()
				likeEach(s, videos, 1)
				likeEach(s, videos[:1], 8)
				s.Stop()
				s.Cfg.Stores = old
				s.Start()
				likeEach(s, videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				wantEach(s, videos[:1], 14)
				wantEach(s, videos[1:], 6)
			})
		})
	}
}

// While a standby follows the changelog, the changelog loses its newest records and then gets new ones.
// The store of the standby has the lost records, but lacks the new records at the same offsets.
func TestChangelogTruncatedWhileFollowed(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.RepartitionPartitions, s.Cfg.Standbys = 1, 1
		videos := videosBeside(s, "cat", 30)
		s.Start()
		stopLeader, leaderEnded := s.Cancel, s.Ended
		s.Cfg.Stores = new(pipelinetest.Disks)
		s.Start()
		likeEach(s, videos, 3)
		for _, video := range videos[:20] {
			s.Like(video, 1)
		}
		time.Sleep(s.Cfg.Pane)
		s.Like("cat", 1)
		time.Sleep(5 * time.Second)
		s.Truncate(s.Cfg.Topics.Changelog, 0, -2) // loses the last publication, which has 20 videos
		time.Sleep(15 * time.Second)
		stopLeader()
		if err := <-leaderEnded; err != nil {
			t.Error(err)
		}
		s.WantLine("the changelog has lost counts that were published", 1)
		likeEach(s, videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		wantEach(s, videos[:1], 6)
		wantEach(s, videos[1:20], 5)
		wantEach(s, videos[20:], 4)
	})
}

// The topic of running counts is deleted. After the processor has created it again, the topic contains the total of
// every video, including the videos that get no more likes.
func TestRunningCountsDeleted(t *testing.T) {
	race.SkipSlow(t)
	for name, running := range map[string]bool{"while the processor runs": true, "while the processor is stopped": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Cfg.LiveBudget = 10 // so that refilling the topic takes several transactions
				s.Start()
				for i := range 40 {
					s.Like(fmt.Sprintf("quiet-%d", i), 1+i%3)
				}
				time.Sleep(10 * time.Minute)
				if !running {
					s.Stop()
				}
				s.DeleteTopic(s.Cfg.Topics.Live)
				if !running {
					s.Start()
				}
				time.Sleep(time.Minute)
				totals := make(map[string]int64)
				s.Read(s.Cfg.Topics.Live, func(r *kgo.Record) {
					c, err := likes.ParseRunningCounts(r.Value)
					if err != nil {
						t.Error(err)
					}
					totals[string(c.Video)] = c.Total
				})
				for i := range 40 {
					if id := fmt.Sprintf("quiet-%d", i); totals[id] != int64(1+i%3) {
						t.Errorf("%s has a total of %d, want %d", id, totals[id], 1+i%3)
					}
				}
			})
		})
	}
}
