package pipeline_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// Somebody deletes topics while no processor runs. At that time, some likes are in final counts, and others have only
// been summed. The next start creates the topics and rebuilds what was in them. Afterwards, every like is in exactly
// one final count of each window length, and totals continue from their previous values.
func TestTopicsDeletedWhileStopped(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for name, deleted := range map[string][]string{
		"positions":                         {topics.Positions},
		"repartition":                       {topics.Repartition},
		"changelog":                         {topics.Changelog},
		"positions, repartition":            {topics.Positions, topics.Repartition},
		"repartition, changelog":            {topics.Repartition, topics.Changelog},
		"positions, repartition, changelog": {topics.Positions, topics.Repartition, topics.Changelog},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.start()
				s.like("cat", 7)
				s.like("dog", 2)
				time.Sleep(25 * time.Second) // until the counts are final
				s.like("cat", 5)
				time.Sleep(time.Second) // until the likes are summed
				s.stop()
				for _, topic := range deleted {
					s.deleteTopic(topic)
				}
				s.like("cat", 3)
				s.start()
				time.Sleep(time.Minute)
				s.want("cat", 15)
				s.want("dog", 2)
				s.stop()
				s.start() // there is nothing left to repair
				s.like("dog", 1)
				time.Sleep(30 * time.Second)
				s.want("cat", 15)
				s.want("dog", 3)
			})
		})
	}
}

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
				s := newStorage(t)
				s.start()
				for range 4 {
					s.like("cat", 5)
					time.Sleep(20 * time.Second)
				}
				s.stop()
				s.truncate(s.cfg.Topics.Changelog, s.partitionOf("cat"), batches)
				s.start()
				s.like("cat", 1)
				time.Sleep(30 * time.Second)
				s.want("cat", 21)
				s.wantLine("the changelog has lost counts that were published", 1)
				s.stop()
				// The changelog is complete again, so a processor with an empty store gets the right totals.
				s.cfg.Stores = new(disks)
				s.start()
				s.like("cat", 1)
				time.Sleep(30 * time.Second)
				s.want("cat", 22)
			})
		})
	}
}

// The changelog loses its newest records while its processor runs, and then gets new records.
// Even so, a processor that starts without the store restores all totals.
func TestChangelogTruncatedWhileRunning(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		videos := s.videosBeside("cat", 5)
		s.start()
		s.likeEach(videos, 4)
		s.truncate(s.cfg.Topics.Changelog, s.partitionOf("cat"), 7)
		s.likeEach(videos[:1], 1)
		s.stop()
		s.wantLine("the changelog has lost counts that were published", 1)
		s.cfg.Stores = new(disks)
		s.start()
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos[:1], 6)
		s.wantEach(videos[1:], 5)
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
				s := newStorage(t)
				s.cfg.PartRecords = 1 // so that this processor uses more offsets than the second one will
				s.twice = twice
				videos := s.videosBeside("cat", 5)
				s.start()
				if twice {
					if err := s.cluster.MoveTopicPartition(s.cfg.Topics.Changelog, s.partitionOf("cat"), 0); err != nil { // begins epoch 1
						t.Fatal(err)
					}
				}
				s.likeEach(videos, 4)
				s.stop()
				s.truncate(s.cfg.Topics.Changelog, s.partitionOf("cat"), -26)
				old := s.cfg.Stores
				s.cfg.Stores, s.cfg.PartRecords = new(disks), 0
				s.start()
				s.likeEach(videos, 1)
				s.likeEach(videos[:1], 8)
				s.stop()
				s.cfg.Stores = old
				s.start()
				s.likeEach(videos, 1)
				time.Sleep(2 * time.Minute) // the longest window closes
				s.wantEach(videos[:1], 14)
				s.wantEach(videos[1:], 6)
			})
		})
	}
}

// While a standby follows the changelog, the changelog loses its newest records and then gets new ones.
// The store of the standby has the lost records, but lacks the new records at the same offsets.
func TestChangelogTruncatedWhileFollowed(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.RepartitionPartitions, s.cfg.Standbys = 1, 1
		videos := s.videosBeside("cat", 30)
		s.start()
		stopLeader, leaderEnded := s.stopProcessor, s.ended
		s.cfg.Stores = new(disks)
		s.start()
		s.likeEach(videos, 3)
		for _, video := range videos[:20] {
			s.like(video, 1)
		}
		time.Sleep(s.cfg.Pane)
		s.like("cat", 1)
		time.Sleep(5 * time.Second)
		s.truncate(s.cfg.Topics.Changelog, 0, -2) // loses the last publication, which has 20 videos
		time.Sleep(15 * time.Second)
		stopLeader()
		if err := <-leaderEnded; err != nil {
			t.Error(err)
		}
		s.wantLine("the changelog has lost counts that were published", 1)
		s.likeEach(videos, 1)
		time.Sleep(2 * time.Minute) // the longest window closes
		s.wantEach(videos[:1], 6)
		s.wantEach(videos[1:20], 5)
		s.wantEach(videos[20:], 4)
	})
}

// In one case, the repartition topic loses its newest records, which contain unpublished likes. In the other case, the
// topic of positions loses its newest records, so the PARTITION task sends some likes a second time. In both cases,
// COUNT asks the PARTITION task to resume at the right offset.
func TestChainBroken(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for _, topic := range []string{topics.Repartition, topics.Positions} {
		for name, running := range map[string]bool{"while the processor runs": true, "while the processor is stopped": false} {
			t.Run(topic+" "+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newStorage(t)
					s.start()
					s.like("cat", 7)
					time.Sleep(25 * time.Second) // until the counts are final
					s.like("cat", 5)
					time.Sleep(time.Second) // until the likes are summed
					if !running {
						s.stop()
					}
					partition := int32(0)
					if topic == topics.Repartition {
						partition = s.partitionOf("cat")
					}
					s.truncate(topic, partition, 20)
					s.like("cat", 3)
					if !running {
						s.start()
					}
					time.Sleep(time.Minute)
					s.want("cat", 15)
					if !running && s.log.with("these likes are read again, all counts are kept") == 0 {
						t.Error("no task was asked to resume")
					}
				})
			})
		}
	}
}

// A new task begins at the consumer group's committed offset if a program other than a processor has committed that
// offset. The task ignores an offset that a processor has committed, and an offset beyond the partition's end.
func TestFirstOffset(t *testing.T) {
	for name, tt := range map[string]struct {
		offset   int64
		metadata string
		want     uint64
	}{
		"committed by another program": {4, "", 6},
		"committed by a processor":     {4, "admin=:9100 topic=00", 10},
		"beyond the partition's end":   {11, "", 10},
		"at the partition's end":       {10, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.createIngestion(3)
				s.like("cat", 10)
				var offsets kadm.Offsets
				offsets.Add(kadm.Offset{Topic: s.cfg.Topics.Ingestion, Partition: 0, At: tt.offset, LeaderEpoch: -1, Metadata: tt.metadata})
				if _, err := kadm.NewClient(s.cl).CommitOffsets(context.Background(), s.cfg.Group, offsets); err != nil {
					t.Fatal(err)
				}
				s.start()
				time.Sleep(30 * time.Second)
				if sum, _ := s.finals("cat"); sum != tt.want {
					t.Errorf("%d likes counted, want %d", sum, tt.want)
				}
				if warned := s.log.with("leaves out the likes before it") > 0; warned != (tt.want < 10) {
					t.Errorf("a warning about likes that are left out: %v, although %d of 10 are counted", warned, tt.want)
				}
			})
		})
	}
}

// Somebody deletes a topic while a processor runs. Within half a minute the
// topic is there again, and counting goes on as if nothing had happened.
func TestTopicsDeletedWhileRunning(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for _, topic := range []string{
		topics.Ingestion, topics.Positions, topics.Repartition, topics.Changelog, topics.Live, topics.Dead, topics.Aggregations[1],
	} {
		t.Run(topic, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.start()
				s.like("cat", 7)
				time.Sleep(25 * time.Second) // until the counts are final
				s.like("cat", 5)
				time.Sleep(time.Second) // until the likes are summed
				s.deleteTopic(topic)
				time.Sleep(30 * time.Second)
				s.like("cat", 3)
				time.Sleep(time.Minute)
				s.want("cat", 15)
				s.wantLine("topics were deleted while in use", 1)
			})
		})
	}
}

// The ingestion topic is created again with fewer partitions. Windows no longer wait for the
// partitions that are gone. If the topic grows again, windows wait for the new partitions.
func TestIngestionTopicShrinks(t *testing.T) {
	race.SkipSlow(t)
	for name, running := range map[string]bool{"while the processor runs": true, "while the processor is stopped": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.IngestionPartitions = 1
				s.createIngestion(3)
				s.start()
				s.like("cat", 7)
				time.Sleep(25 * time.Second) // until the counts are final
				if !running {
					s.stop()
				}
				s.deleteTopic(s.cfg.Topics.Ingestion)
				s.createIngestion(1)
				s.like("cat", 5)
				if !running {
					s.start()
				}
				time.Sleep(time.Minute)
				s.want("cat", 12)
				s.wantLine("was created again with fewer partitions", 3) // one for each COUNT task
				if _, err := kadm.NewClient(s.cl).UpdatePartitions(context.Background(), 3, s.cfg.Topics.Ingestion); err != nil {
					t.Fatal(err)
				}
				time.Sleep(30 * time.Second)
				s.like("cat", 3)
				time.Sleep(30 * time.Second)
				s.want("cat", 15)
			})
		})
	}
}

// The topic of running counts is deleted. After the processor has created it again, the topic contains the total of
// every video, including the videos that get no more likes.
func TestRunningCountsDeleted(t *testing.T) {
	race.SkipSlow(t)
	for name, running := range map[string]bool{"while the processor runs": true, "while the processor is stopped": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.LiveBudget = 10 // so that refilling the topic takes several transactions
				s.start()
				for i := range 40 {
					s.like(fmt.Sprintf("quiet-%d", i), 1+i%3)
				}
				time.Sleep(10 * time.Minute)
				if !running {
					s.stop()
				}
				s.deleteTopic(s.cfg.Topics.Live)
				if !running {
					s.start()
				}
				time.Sleep(time.Minute)
				totals := make(map[string]int64)
				s.read(s.cfg.Topics.Live, func(r *kgo.Record) {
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
