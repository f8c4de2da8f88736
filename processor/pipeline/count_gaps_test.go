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

// Kafka has lost sums, and PARTITION needs longer to send them again than COUNT waits
// before it asks a second time. The second request interrupts PARTITION, but in the
// end the sums arrive.
func TestResumeThatTakesLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		for range 10 { // each like is a commit of its own
			s.like("cat", 1)
			time.Sleep(200 * time.Millisecond)
		}
		s.stop()
		s.truncate(s.cfg.Topics.Repartition, s.partitionOf("cat"), -14)
		s.cfg.Client = []kgo.Opt{kgo.Dialer((&link{VirtualNetwork: s.net, request: 200 * time.Millisecond}).dial)}
		s.start()
		time.Sleep(3 * time.Minute)
		s.want("cat", 10)
	})
}

// The program that this one replaces has counted the first likes of the ingestion
// topic. After the processors have taken over, Kafka loses their first sums. The likes
// in these sums are read again; the likes that the other program has counted are not.
func TestFirstBatchesLostAfterATakeover(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for name, lose := range map[string]func(s *storage){
		"in one partition": func(s *storage) { s.truncate(topics.Repartition, s.partitionOf("cat"), 0) },
		"in all":           func(s *storage) { s.deleteTopic(topics.Repartition) },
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

// Kafka loses the first sums of an ingestion partition that is newer than the last final
// counts, so COUNT knows nothing of this partition. Still, COUNT notices that the next
// sums are not the first, and the likes are sent again.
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
				if err := s.cl.ProduceSync(context.Background(), &kgo.Record{Topic: s.cfg.Topics.Ingestion, Partition: 3, Value: []byte("cat")}).FirstErr(); err != nil {
					t.Fatal(err)
				}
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
