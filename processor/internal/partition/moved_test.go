package partition_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// Kafka loses the last records of an ingestion partition. New likes then make the partition grow beyond the task's
// position. The new likes that took the lost offsets are counted, and no like is counted twice, whether a
// processor runs meanwhile or not.
func TestIngestionTruncated(t *testing.T) {
	for name, tt := range map[string]struct{ running, noLeader bool }{
		"while the processor runs":          {running: true},
		"after the partition had no leader": {running: true, noLeader: true},
		"while the processor is stopped":    {},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				s.Like("cat", 9)
				time.Sleep(time.Second)
				if !tt.running {
					s.Stop()
				}
				if tt.noLeader {
					s.HideOffsets()
					time.Sleep(10 * time.Second)
				}
				s.Truncate(s.Cfg.Topics.Ingestion, 0, 4)
				s.Like("cat", 10)
				if !tt.running {
					s.Start()
				}
				time.Sleep(time.Minute)
				s.Want("cat", 19)
				s.WantLine("Kafka has lost likes that were counted already", 1)
				if got := pipelinetest.Metrics(t, s.Cfg)["likes_truncated_records_total"]; got != 5 {
					t.Errorf("%v truncated records, want 5", got)
				}
			})
		})
	}
}

// Kafka loses the end of an ingestion partition after the reader has skipped an unreadable batch. Still, each like is
// counted once.
func TestIngestionTruncatedAfterAnUnreadableBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 5)
		pipelinetest.NoGzip.Produce(t, s.Client, s.Cfg.Topics.Ingestion, 0)
		s.Like("cat", 4)
		time.Sleep(10 * time.Second)
		s.Truncate(s.Cfg.Topics.Ingestion, 0, 4)
		s.Like("cat", 20)
		time.Sleep(time.Minute)
		s.Want("cat", 29)
	})
}

// The last batch that a processor reads before it stops is unreadable. The task's position must keep that batch's
// leader epoch, or the restarted processor would not notice that Kafka has lost records.
func TestIngestionTruncatedBeforeALastUnreadableBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 5)
		pipelinetest.NoGzip.Produce(t, s.Client, s.Cfg.Topics.Ingestion, 0)
		time.Sleep(10 * time.Second)
		s.Stop()
		s.Truncate(s.Cfg.Topics.Ingestion, 0, 4)
		s.Like("cat", 20)
		s.Start()
		time.Sleep(time.Minute)
		s.Want("cat", 25)
	})
}

// An ingestion topic that is deleted and created again is read from its start,
// and all counts are kept.
func TestIngestionCreatedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		s.Like("cat", 9)
		time.Sleep(time.Second)
		s.Stop()
		s.RecreateIngestion()
		s.Like("cat", 10)
		for range 2 {
			s.Start()
			time.Sleep(time.Minute)
			s.Want("cat", 19)
			s.Stop()
		}
		s.WantLine("the ingestion topic was deleted and created again", 3) // a line per partition
	})
}

// The ingestion topic is deleted and created again while a processor runs. Then the topic of positions and the
// repartition topic are deleted, too. Only the group's committed offsets are left, and they refer to the old
// ingestion topic. After a restart, the processor must not use these offsets, whether the new topic has fewer records
// than the old one or more.
func TestIngestionCreatedAnewWhileRunning(t *testing.T) {
	race.SkipSlow(t)
	for name, n := range map[string]int{"with fewer likes": 4, "with more likes": 14} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				s.Like("cat", 9)
				time.Sleep(25 * time.Second) // wait until the counts are final
				s.RecreateIngestion()
				s.Like("cat", n)
				time.Sleep(6 * time.Second)
				s.Stop()
				topics := s.Cfg.Topics
				for _, topic := range []string{topics.Positions, topics.Repartition} {
					s.DeleteTopic(topic)
				}
				s.Start()
				s.Like("cat", 3)
				time.Sleep(time.Minute)
				s.Want("cat", uint64(9+n+3))
			})
		})
	}
}

// Kafka loses the last records of both the ingestion partition and the topic of positions. So new likes take the places
// of lost likes in the chain (the sequence of batches made from the ingestion partition). The repartition partitions,
// which lost nothing, must not mistake the new likes for the lost ones.
func TestIngestionAndPositionsTruncated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		likeSlowly := func(n int) { // each like is a commit of its own
			for range n {
				s.Like("cat", 1)
				time.Sleep(200 * time.Millisecond)
			}
		}
		likeSlowly(10)
		s.Stop()
		s.Truncate(s.Cfg.Topics.Positions, 0, -10)
		s.Truncate(s.Cfg.Topics.Ingestion, 0, 4)
		var sent sync.WaitGroup
		sent.Go(func() { likeSlowly(20) })
		s.Start()
		sent.Wait()
		time.Sleep(time.Minute)
		s.Want("cat", 30)
	})
}

// Kafka loses the last records of the ingestion partition and of one repartition partition. The lost sums are sent
// again, but only to this repartition partition. No other partition receives a sum twice.
func TestIngestionAndSumsTruncated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		for range 10 { // each like is a commit of its own
			s.Like("cat", 1)
			time.Sleep(200 * time.Millisecond)
		}
		s.Stop()
		s.Truncate(s.Cfg.Topics.Repartition, (s.PartitionOf("cat")+1)%3, -14)
		s.Truncate(s.Cfg.Topics.Ingestion, 0, 4)
		s.Like("cat", 20)
		s.Start()
		time.Sleep(time.Minute)
		s.Want("cat", 30)
	})
}

// A broker that is cut off from the controller still answers as the leader of an ingestion partition, of which it has
// only the first four likes. A starting task neither goes back to that end, nor forgets the keys after it.
func TestDeposedLeaderIsNoLoss(t *testing.T) {
	for name, keys := range map[string]bool{"it refuses the position": false, "keys are read again": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				topic := s.Cfg.Topics.Ingestion
				likeAgain := func() {
					s.Produce(&kgo.Record{Topic: topic, Value: []byte("cat"), Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("k")}}})
				}
				s.Start()
				s.Like("cat", 4)
				if err := s.Kafka.MoveTopicPartition(topic, 0, 0); err != nil {
					t.Fatal(err)
				}
				if s.Like("cat", 4); keys {
					likeAgain()
				} else {
					s.Like("cat", 1)
				}
				time.Sleep(5 * time.Second)
				s.Stop()
				if keys {
					likeAgain()
				} else {
					s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Partitions: []int32{0},
						Err: kerr.OffsetOutOfRange, Count: 1})
				}
				s.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
					asked := r.(*kmsg.ListOffsetsRequest).Topics
					if p := asked[0].Partitions[0]; len(asked) > 1 || asked[0].Topic != topic || p.Partition != 0 || p.Timestamp != -1 {
						return nil, nil, false
					}
					resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
					resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: topic,
						Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 4, LeaderEpoch: 0}}}}
					return resp, nil, true
				})
				s.Start()
				time.Sleep(30 * time.Second)
				s.Want("cat", 9)
				s.WantLine("Kafka has lost", 0)
			})
		})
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
				s := pipelinetest.NewStorage(t)
				s.CreateIngestion(3)
				s.Like("cat", 10)
				var offsets kadm.Offsets
				offsets.Add(kadm.Offset{Topic: s.Cfg.Topics.Ingestion, Partition: 0, At: tt.offset, LeaderEpoch: -1, Metadata: tt.metadata})
				if _, err := kadm.NewClient(s.Client).CommitOffsets(context.Background(), s.Cfg.Group, offsets); err != nil {
					t.Fatal(err)
				}
				s.Start()
				time.Sleep(30 * time.Second)
				if sum, _ := s.Finals("cat"); sum != tt.want {
					t.Errorf("%d likes counted, want %d", sum, tt.want)
				}
				if warned := s.Log.With("leaves out the likes before it") > 0; warned != (tt.want < 10) {
					t.Errorf("a warning about likes that are left out: %v, although %d of 10 are counted", warned, tt.want)
				}
			})
		})
	}
}
