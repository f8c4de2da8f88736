package pipeline_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// Kafka has lost sums, and COUNT asks PARTITION to send them again. PARTITION is so slow
// that COUNT asks a second time. The second request interrupts PARTITION, but in the
// end the sums arrive.
func TestResumeThatTakesLong(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		for range 10 { // each like is a commit of its own
			s.like("cat", 1)
			time.Sleep(200 * time.Millisecond)
		}
		s.stop()
		s.truncate(s.cfg.Topics.Repartition, s.partitionOf("cat"), -14)
		s.cfg.Client = (&link{VirtualNetwork: s.cluster.Net, request: 200 * time.Millisecond}).options()
		s.start()
		time.Sleep(3 * time.Minute)
		s.want("cat", 10)
	})
}

// An older program has counted the first likes of the ingestion topic, and the processors
// take over from it. Then Kafka loses the first sums that the processors wrote. The processors
// read the likes of these sums again, but skip the likes that the older program has counted.
func TestFirstBatchesLostAfterATakeover(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for name, lose := range map[string]func(s *storage){
		"one partition loses its sums": func(s *storage) { s.truncate(topics.Repartition, s.partitionOf("cat"), 0) },
		"the whole topic is lost":      func(s *storage) { s.deleteTopic(topics.Repartition) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.cfg.Pane = time.Minute
				s.createIngestion(3)
				s.like("cat", 10)
				var offsets kadm.Offsets
				offsets.AddOffset(topics.Ingestion, 0, 4, -1)
				if _, err := kadm.NewClient(s.cl).CommitOffsets(context.Background(), s.cfg.Group, offsets); err != nil {
					t.Fatal(err)
				}
				s.start()
				s.stop()
				lose(s)
				s.start()
				s.like("cat", 5)
				time.Sleep(2 * time.Minute)
				s.want("cat", 11)
			})
		})
	}
}

// An ingestion partition is added after the last final counts were published. Kafka loses the
// first sums from this partition, so after a restart COUNT knows nothing of it. Still, COUNT
// notices that the next sums do not begin the chain, and the lost likes are sent again.
func TestFirstBatchesLost(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.Pane = time.Minute
		s.start()
		time.Sleep(time.Minute)
		if _, err := kadm.NewClient(s.cl).UpdatePartitions(context.Background(), 4, s.cfg.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Second)
		like := func(n int) {
			for range n {
				s.produce(&kgo.Record{Topic: s.cfg.Topics.Ingestion, Partition: 3, Value: []byte("cat")})
			}
		}
		like(10)
		time.Sleep(time.Second)
		s.stop()
		s.truncate(s.cfg.Topics.Repartition, s.partitionOf("cat"), 10)
		s.start()
		like(5)
		time.Sleep(2 * time.Minute)
		s.want("cat", 15)
	})
}
