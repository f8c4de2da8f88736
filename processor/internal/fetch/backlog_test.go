package fetch

import (
	"bytes"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/health"
)

// A compressedBacklog has partitions of which one fetch is far more than the memory takes.
type compressedBacklog struct {
	*onePartition
	fetches atomic.Int64
}

const (
	backlogPartitions = 3
	backlogRecords    = 200 // of a partition, each in a batch of its own
	backlogValue      = 16 << 10
	backlogMemory     = 8 * backlogValue
	// recordTime is how long a task works on a record.
	recordTime = 5 * time.Millisecond
)

func newCompressedBacklog(t *testing.T) *compressedBacklog {
	b := &compressedBacklog{onePartition: &onePartition{T: t, at: health.TopicPartition{Topic: "sums"},
		cluster: kafkatest.StartInMemory(t, kfake.SeedTopics(backlogPartitions, "sums"))}}
	cl := b.cluster.Client(kgo.ProducerBatchCompression(kgo.SnappyCompression()),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
	value := bytes.Repeat([]byte("a"), backlogValue)
	for i := range int32(backlogPartitions * backlogRecords) {
		record := &kgo.Record{Topic: b.at.Topic, Partition: i % backlogPartitions, Value: value}
		b.must(cl.ProduceSync(t.Context(), record).FirstErr())
	}
	b.cluster.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		b.fetches.Add(1)
		return nil, nil, false
	})
	b.startReaderWith(Sizes{Fetch: 16 << 10, Fetches: backlogMemory})
	return b
}

// read reads each partition as a task would. It checks the records' order, and the bound on memory.
func (b *compressedBacklog) read() {
	var tasks sync.WaitGroup
	for p := range int32(backlogPartitions) {
		sub := b.kafka.Reader.Subscribe(b.at.Topic, p, kgo.NewOffset().AtStart())
		tasks.Go(func() {
			defer sub.Close()
			for next := int64(0); next < backlogRecords; {
				f, err := sub.Wait(b.Context())
				if err := errors.Join(err, f.Err); err != nil || f.Unreadable != nil {
					b.Errorf("partition %d, offset %d: error %v, unreadable batch %v", p, next, err, f.Unreadable)
					return
				}
				// Each reader can begin one batch just below the limit.
				if held, most := b.kafka.Held(), int64(2*backlogMemory+2*backlogPartitions*backlogValue); held > most {
					b.Errorf("%d bytes are held, want at most %d", held, most)
				}
				for _, r := range f.Records {
					if r.Offset != next {
						b.Errorf("partition %d: got offset %d, want %d", p, r.Offset, next)
						return
					}
					next++
					time.Sleep(recordTime)
				}
			}
		})
	}
	tasks.Wait()
}

// The client backs a partition off after each batch that memory refuses, and the tasks must not wait for that.
func TestFullMemoryDoesNotSlowABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newCompressedBacklog(t)
		began := time.Now()
		b.read()
		if took, most := time.Since(began), 2*backlogPartitions*backlogRecords*recordTime; took > most {
			t.Errorf("the backlog took %v of fake time, want at most %v", took, most)
		}
		if n, most := b.fetches.Load(), int64(backlogPartitions*backlogRecords/4); n > most {
			t.Errorf("%d fetches, want at most %d", n, most)
		}
		synctest.Wait()
		if held := b.kafka.Held(); held != 0 {
			t.Errorf("%d bytes are still held", held)
		}
	})
}

// A lack of memory must not turn the errors that the client would overcome into errors of the task.
func TestBacklogOutlastsAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newCompressedBacklog(t)
		time.AfterFunc(backlogRecords*recordTime/2, func() {
			b.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: b.at.Topic,
				Err: kerr.NotLeaderForPartition, Count: backlogPartitions})
		})
		b.read()
	})
}
