package pipeline_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/window"
)

// A backlog is read with single requests, which bypass the Kafka client's consumer. Each like is counted once, no
// matter what kind of batch is in the middle of the backlog. After the backlog, the consumer reads the partition again,
// and a later like is also counted once.
func TestBacklog(t *testing.T) {
	race.SkipSlow(t)
	const half = 60_000
	type middle struct {
		*testing.T
		topic  string
		client func(...kgo.Opt) *kgo.Client
	}
	like := func(m middle, cl *kgo.Client, n int) { likeOften(m.T, cl, m.topic, n) }
	inTransaction := func(end kgo.TransactionEndTry) func(middle) {
		return func(m middle) {
			cl := m.client(kgo.TransactionalID("stranger"))
			if err := cl.BeginTransaction(); err != nil {
				m.Fatal(err)
			}
			like(m, cl, 100)
			if err := cl.EndTransaction(m.Context(), end); err != nil {
				m.Fatal(err)
			}
		}
	}
	for _, tc := range []struct {
		name  string
		write func(middle)
		likes float64
	}{
		{"a transaction", inTransaction(kgo.TryCommit), 100},
		{"an aborted transaction", inTransaction(kgo.TryAbort), 0},
		{"a compressed batch", func(m middle) { like(m, m.client(kgo.ProducerBatchCompression(kgo.GzipCompression())), 100) }, 100},
		{"a batch that lacks records", func(m middle) {
			pipelinetest.Poison{Claimed: 3, Records: []byte{0x7e}}.Produce(m.T, m.client(), m.topic, 0)
		}, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				stop := pipelinetest.Start(t, cfg) // creates the topics
				time.Sleep(10 * time.Second)
				stop()
				m := middle{t, cfg.Topics.Ingestion, func(opts ...kgo.Opt) *kgo.Client {
					return backlogClient(kafka, opts...)
				}}
				cl := m.client()
				like(m, cl, half)
				tc.write(m)
				like(m, cl, half)
				single := countSingleRequests(kafka)
				cfg.Metrics, cfg.Memory.Fetch = prometheus.NewRegistry(), 64<<10
				defer pipelinetest.Start(t, cfg)()
				time.Sleep(30 * time.Second)
				like(m, cl, 1)
				time.Sleep(time.Second)
				c := pipelinetest.Metrics(t, cfg)
				if got, want := c["likes_counted_total"], 2*half+tc.likes+1; got != want {
					t.Errorf("%v likes were counted, want %v", got, want)
				}
				if single.Load() < 10 {
					t.Errorf("%d single requests, want at least 10 for the first half of the backlog", single.Load())
				}
			})
		})
	}
}

// A backlog that has piled up behind an open transaction is read with single requests too, once that is aborted.
func TestBacklogWithinAnAbortedTransaction(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const half = 60_000
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Fetch = 64 << 10
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(10 * time.Second)
		stranger := backlogClient(kafka, kgo.TransactionalID("stranger"))
		if err := stranger.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			likeOften(t, stranger, cfg.Topics.Ingestion, 1)
			likeOften(t, backlogClient(kafka), cfg.Topics.Ingestion, half)
		}
		single := countSingleRequests(kafka)
		if err := stranger.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
			t.Fatal(err)
		}
		time.Sleep(30 * time.Second)
		if got := pipelinetest.Metrics(t, cfg)["likes_counted_total"]; got != 2*half || single.Load() < 5 {
			t.Errorf("%v likes were counted with %d single requests, want %d with at least 5", got, single.Load(), 2*half)
		}
	})
}

func countSingleRequests(kafka *kafkatest.Cluster) *atomic.Int64 {
	var single atomic.Int64
	kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if r.(*kmsg.FetchRequest).MaxWaitMillis == 0 {
			single.Add(1)
		}
		return nil, nil, false
	})
	return &single
}

// A task that starts with a backlog reads it with single requests from the first like on. The client's
// consumer would allocate an object for each record of its first fetch, which may be the whole backlog.
func TestBacklogAtStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backlog = 6000
		cfg, kafka := pipelinetest.New(t)
		stop := pipelinetest.Start(t, cfg) // creates the topics
		time.Sleep(10 * time.Second)
		stop()
		likeOften(t, backlogClient(kafka), cfg.Topics.Ingestion, backlog)
		ingestion := kafka.TopicInfo(cfg.Topics.Ingestion).TopicID
		var byConsumer atomic.Bool
		kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			req := r.(*kmsg.FetchRequest)
			for _, topic := range req.Topics {
				for _, p := range topic.Partitions {
					if req.MaxWaitMillis > 0 && topic.TopicID == ingestion && p.Partition == 0 && p.FetchOffset < backlog {
						byConsumer.Store(true)
					}
				}
			}
			return nil, nil, false
		})
		cfg.Metrics = prometheus.NewRegistry()
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(30 * time.Second)
		if got := pipelinetest.Metrics(t, cfg)["likes_counted_total"]; got != backlog {
			t.Errorf("%v likes were counted, want %v", got, backlog)
		}
		if byConsumer.Load() {
			t.Error("the client's consumer fetched likes of the backlog")
		}
	})
}

// A backlog that arrives while the task runs is taken over from the client's consumer.
func TestBacklogAfterStart(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		const backlog = 70_000
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Fetch = 64 << 10
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(10 * time.Second)
		var single atomic.Int64
		ingestion := kafka.TopicInfo(cfg.Topics.Ingestion).TopicID
		kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			if req := r.(*kmsg.FetchRequest); req.MaxWaitMillis == 0 && req.Topics[0].TopicID == ingestion {
				single.Add(1)
			}
			return nil, nil, false
		})
		cl := backlogClient(kafka, kgo.TransactionalID("stranger")) // all likes appear at once
		if err := cl.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		likeOften(t, cl, cfg.Topics.Ingestion, backlog)
		if err := cl.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if got := pipelinetest.Metrics(t, cfg)["likes_counted_total"]; got != backlog {
			t.Errorf("%v likes were counted, want %v", got, backlog)
		}
		if single.Load() < 10 {
			t.Errorf("%d single requests, want at least 10", single.Load())
		}
	})
}

// backlogClient returns a client that writes small plain batches to partition 0.
func backlogClient(kafka *kafkatest.Cluster, opts ...kgo.Opt) *kgo.Client {
	return kafka.Client(append([]kgo.Opt{
		kgo.MaxBufferedRecords(100_000), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchMaxBytes(16 << 10), kgo.ProducerBatchCompression(kgo.NoCompression()),
	}, opts...)...)
}

// likeOften writes n likes for fifty videos.
func likeOften(t *testing.T, cl *kgo.Client, topic string, n int) {
	t.Helper()
	for i := range n {
		cl.Produce(t.Context(), &kgo.Record{Topic: topic, Value: fmt.Append(nil, "video ", i%50)}, nil)
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// The ingestion topic is created again and gets a backlog at once. A task begins again before its processor has noticed
// the new topic. The task must not read that topic yet, since its likes would later be read again.
func TestBacklogInANewTopic(t *testing.T) {
	race.SkipSlow(t)
	const backlog = 6000
	for second := range 5 { // the processor checks its topics every five seconds
		synctest.Test(t, func(t *testing.T) {
			s := pipelinetest.NewStorage(t)
			s.Cfg.IngestionPartitions = 1
			s.Start()
			time.Sleep(time.Duration(second) * time.Second)
			cl := s.Kafka.Client(append(slices.Clip(s.Cfg.Client), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
			// After two failures in a row, the task pauses. Meanwhile the processor sees the new topic's end offset.
			for range 2 {
				fence := transaction.Config{ID: window.TransactionalID(s.Cfg.Topics.Positions, 0), Timeout: time.Minute}
				if _, err := transaction.Fence(t.Context(), cl, fence); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
			}
			s.DeleteTopic(s.Cfg.Topics.Ingestion)
			s.CreateIngestion(1)
			likeOften(t, cl, s.Cfg.Topics.Ingestion, backlog)
			time.Sleep(time.Minute)
			s.Want("video 0", backlog/50)
		})
	}
}
