package pipeline_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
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
				s := newStorage(t)
				s.start()
				s.like("cat", 9)
				time.Sleep(time.Second)
				if !tt.running {
					s.stop()
				}
				if tt.noLeader {
					s.hideOffsets()
					time.Sleep(10 * time.Second)
				}
				s.truncate(s.cfg.Topics.Ingestion, 0, 4)
				s.like("cat", 10)
				if !tt.running {
					s.start()
				}
				time.Sleep(time.Minute)
				s.want("cat", 19)
				s.wantLine("Kafka has lost likes that were counted already", 1)
				if got := counters(t, s.cfg)["likes_truncated_records_total"]; got != 5 {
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
		s := newStorage(t)
		s.start()
		s.like("cat", 5)
		poison{1, 3, []byte("not compressed")}.produce(t, s.cl, s.cfg.Topics.Ingestion, 0)
		s.like("cat", 4)
		time.Sleep(10 * time.Second)
		s.truncate(s.cfg.Topics.Ingestion, 0, 4)
		s.like("cat", 20)
		time.Sleep(time.Minute)
		s.want("cat", 29)
	})
}

// The last batch that a processor reads before it stops is unreadable. The task's position must keep that batch's
// leader epoch, or the restarted processor would not notice that Kafka has lost records.
func TestIngestionTruncatedBeforeALastUnreadableBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 5)
		poison{1, 3, []byte("not compressed")}.produce(t, s.cl, s.cfg.Topics.Ingestion, 0)
		time.Sleep(10 * time.Second)
		s.stop()
		s.truncate(s.cfg.Topics.Ingestion, 0, 4)
		s.like("cat", 20)
		s.start()
		time.Sleep(time.Minute)
		s.want("cat", 25)
	})
}

// An ingestion topic that is deleted and created again is read from its start,
// and all counts are kept.
func TestIngestionCreatedAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		s.like("cat", 9)
		time.Sleep(time.Second)
		s.stop()
		s.recreateIngestion()
		s.like("cat", 10)
		for range 2 {
			s.start()
			time.Sleep(time.Minute)
			s.want("cat", 19)
			s.stop()
		}
		s.wantLine("the ingestion topic was deleted and created again", 3) // a line per partition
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
				s := newStorage(t)
				s.start()
				s.like("cat", 9)
				time.Sleep(25 * time.Second) // wait until the counts are final
				s.recreateIngestion()
				s.like("cat", n)
				time.Sleep(6 * time.Second)
				s.stop()
				topics := s.cfg.Topics
				for _, topic := range []string{topics.Positions, topics.Repartition} {
					s.deleteTopic(topic)
				}
				s.start()
				s.like("cat", 3)
				time.Sleep(time.Minute)
				s.want("cat", uint64(9+n+3))
			})
		})
	}
}

// Kafka loses the last records of both the ingestion partition and the topic of positions. So new likes take the places
// of lost likes in the chain (the sequence of batches made from the ingestion partition). The repartition partitions,
// which lost nothing, must not mistake the new likes for the lost ones.
func TestIngestionAndPositionsTruncated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		likeSlowly := func(n int) { // each like is a commit of its own
			for range n {
				s.like("cat", 1)
				time.Sleep(200 * time.Millisecond)
			}
		}
		likeSlowly(10)
		s.stop()
		s.truncate(s.cfg.Topics.Positions, 0, -10)
		s.truncate(s.cfg.Topics.Ingestion, 0, 4)
		var sent sync.WaitGroup
		sent.Go(func() { likeSlowly(20) })
		s.start()
		sent.Wait()
		time.Sleep(time.Minute)
		s.want("cat", 30)
	})
}

// Kafka loses the last records of the ingestion partition and of one repartition partition. The lost sums are sent
// again, but only to this repartition partition. No other partition receives a sum twice.
func TestIngestionAndSumsTruncated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		for range 10 { // each like is a commit of its own
			s.like("cat", 1)
			time.Sleep(200 * time.Millisecond)
		}
		s.stop()
		s.truncate(s.cfg.Topics.Repartition, (s.partitionOf("cat")+1)%3, -14)
		s.truncate(s.cfg.Topics.Ingestion, 0, 4)
		s.like("cat", 20)
		s.start()
		time.Sleep(time.Minute)
		s.want("cat", 30)
	})
}

// A broker that is cut off from the controller still answers as the leader of an ingestion partition, of which it has
// only the first four likes. A starting task neither goes back to that end, nor forgets the keys after it.
func TestDeposedLeaderIsNoLoss(t *testing.T) {
	for name, keys := range map[string]bool{"it refuses the position": false, "keys are read again": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				topic := s.cfg.Topics.Ingestion
				likeAgain := func() {
					s.produce(&kgo.Record{Topic: topic, Value: []byte("cat"), Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("k")}}})
				}
				s.start()
				s.like("cat", 4)
				if err := s.cluster.MoveTopicPartition(topic, 0, 0); err != nil {
					t.Fatal(err)
				}
				if s.like("cat", 4); keys {
					likeAgain()
				} else {
					s.like("cat", 1)
				}
				time.Sleep(5 * time.Second)
				s.stop()
				if keys {
					likeAgain()
				} else {
					s.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Partitions: []int32{0},
						Err: kerr.OffsetOutOfRange, Count: 1})
				}
				s.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
					asked := r.(*kmsg.ListOffsetsRequest).Topics
					if p := asked[0].Partitions[0]; len(asked) > 1 || asked[0].Topic != topic || p.Partition != 0 || p.Timestamp != -1 {
						return nil, nil, false
					}
					resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
					resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: topic,
						Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 4, LeaderEpoch: 0}}}}
					return resp, nil, true
				})
				s.start()
				time.Sleep(30 * time.Second)
				s.want("cat", 9)
				s.wantLine("Kafka has lost", 0)
			})
		})
	}
}
