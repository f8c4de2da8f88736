package partition_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
)

// A like is counted once if it is sent again within COUNTER_DEDUPE_WINDOW, even if the processor was restarted in
// between. If the like is sent again after COUNTER_DEDUPE_WINDOW, it counts as a new like.
func TestLikeSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.Keys.Window = 2 * time.Minute
		for range 3 {
			s.Start()
			s.LikeWithKey("a")
			s.Like("cat", 1)
			s.LikeWithKey("a")
			time.Sleep(time.Second)
			s.Stop()
			s.LikeWithKey("a")
		}
		s.Start()
		time.Sleep(3 * time.Minute)
		s.Want("cat", 1+3)
		s.LikeWithKey("b") // this like advances the event time, so the key "a" expires
		s.LikeWithKey("a")
		s.LikeWithKey("a")
		time.Sleep(time.Minute)
		s.Want("cat", 1+3+2)
	})
}

// When a processor starts, it reads all keys again, whatever kind of batch lies between the likes.
// The likes of an aborted transaction were never counted, so their keys must not be remembered.
func TestKeysAreReadAgain(t *testing.T) {
	race.SkipSlow(t)
	keyed := func(s *pipelinetest.Storage, key string) *kgo.Record {
		value := strings.Repeat("cat", 20) // worth compressing
		return &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(value), Headers: []kgo.RecordHeader{
			{Key: "other", Value: nil}, {Key: "idempotency-key", Value: []byte(key)},
		}}
	}
	transaction := func(s *pipelinetest.Storage, end kgo.TransactionEndTry, opts ...kgo.Opt) {
		cl := s.NewClient(append(opts, kgo.TransactionalID("stranger"))...)
		defer cl.Close()
		err := errors.Join(cl.BeginTransaction(), cl.ProduceSync(s.T.Context(), keyed(s, "in between")).FirstErr(),
			cl.EndTransaction(s.T.Context(), end))
		if err != nil {
			s.T.Fatal(err)
		}
	}
	batch := func(codec kgo.CompressionCodec) func(s *pipelinetest.Storage) {
		return func(s *pipelinetest.Storage) {
			cl := s.NewClient(kgo.ProducerBatchCompression(codec), kgo.DisableIdempotentWrite())
			defer cl.Close()
			kafkatest.Produce(s.T, cl, keyed(s, "in between"), keyed(s, "in between"))
		}
	}
	for _, tc := range []struct {
		name    string
		between func(s *pipelinetest.Storage)
	}{
		{"nothing", func(*pipelinetest.Storage) {}},
		{"plain", batch(kgo.NoCompression())},
		{"gzip", batch(kgo.GzipCompression())},
		{"snappy", batch(kgo.SnappyCompression())},
		{"lz4", batch(kgo.Lz4Compression())}, // not zstd, whose decoder has a finalizer that synctest does not allow
		{"committed transaction", func(s *pipelinetest.Storage) { transaction(s, kgo.TryCommit) }},
		{"aborted transaction", func(s *pipelinetest.Storage) { transaction(s, kgo.TryAbort) }},
		{"unreadable batch", func(s *pipelinetest.Storage) {
			pipelinetest.NoGzip.Produce(s.T, s.Client, s.Cfg.Topics.Ingestion, 0)
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := pipelinetest.NewStorage(t)
				s.Start()
				send := func(keys ...string) {
					for _, key := range keys {
						s.Produce(keyed(s, key))
					}
				}
				send("a", "b")
				tc.between(s)
				send("c", "d")
				time.Sleep(time.Second)
				s.Stop()
				s.Start()
				send("a", "in between", "b", "c", "d", "new")
				time.Sleep(time.Minute)
				s.Want(strings.Repeat("cat", 20), 6) // "in between" counts once, before or after the restart
			})
		})
	}
}

// All keys are read again, even if there are so many that the combiner gets them in several calls.
func TestManyKeysAreReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		const keys = 5000
		send := func() {
			var all []*kgo.Record
			for i := range keys {
				all = append(all, &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat"), Headers: []kgo.RecordHeader{
					{Key: "idempotency-key", Value: fmt.Append(nil, i)},
				}})
			}
			s.Produce(all...)
		}
		s.Start()
		send()
		time.Sleep(time.Second)
		s.Stop()
		s.Start()
		send()
		time.Sleep(time.Minute)
		s.Want("cat", keys)
	})
}

// Kafka may lose likes that have idempotency keys and were already counted. It then gives the lost offsets to new
// likes. The new likes are counted, too.
func TestKeysOfATruncatedPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Start()
		for _, key := range []string{"a", "b", "c", "d"} {
			s.LikeWithKey(key)
		}
		time.Sleep(time.Second)
		s.Stop()
		s.Truncate(s.Cfg.Topics.Ingestion, 0, 2)
		for _, key := range []string{"a", "e", "f", "g"} {
			s.LikeWithKey(key)
		}
		for range 2 {
			s.Start()
			time.Sleep(time.Minute)
			s.Want("cat", 4+3)
			s.Stop()
		}
	})
}

// Without a disk, the oldest keys are forgotten and counting goes on. A restart forgets the same keys.
func TestNoRoomForKeys(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.Keys.Most, s.Cfg.Keys.Window = 2, time.Minute
		send := func(keys ...string) {
			for _, key := range keys {
				s.LikeWithKey(key)
				time.Sleep(time.Second)
			}
		}
		shortened := func() bool {
			families, err := s.Cfg.Metrics.(prometheus.Gatherer).Gather()
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range families {
				if f.GetName() == "likes_shortened_key_window_seconds" {
					return true
				}
			}
			return false
		}
		s.Start()
		send("a", "b", "b", "c", "a", "d")
		time.Sleep(10 * time.Second)
		s.WantLine("idempotency keys are forgotten early", 1)
		if !shortened() {
			t.Error("the metric does not show the shortened window")
		}
		s.Stop()
		s.Start()
		send("a", "d", "c")
		time.Sleep(90 * time.Second)
		s.Want("cat", 5+1)
		if shortened() {
			t.Error("the metric shows a shortened window, although the forgotten keys would have expired")
		}
	})
}

// Keys beyond their memory wait for a full disk, go to the disk, and stay exact across a restart.
func TestKeysOnDisk(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		free := fillKeyDisk(t, s)
		s.Start()
		s.ManyKeys()
		time.Sleep(15 * time.Second)
		if pipelinetest.HeldUp(t, s.Cfg, "partition", "disk full") == 0 {
			t.Error("no task waits for the full disk")
		}
		free.Store(1 << 30)
		s.ManyKeys()
		time.Sleep(30 * time.Second)
		s.Stop()
		s.Start()
		s.ManyKeys()
		time.Sleep(time.Minute)
		s.Want("cat", 4000)
	})
}

func TestKeysOnAFullDiskMoveToAnotherProcessor(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := &pipelinetest.Pair{Storage: pipelinetest.NewStorage(t)}
		p.Cfg.Standbys = 1
		p.Begin(0)
		fillKeyDisk(t, p.Storage)
		p.Begin(1) // it leads the partition that gets the likes
		p.ManyKeys()
		time.Sleep(time.Minute)
		p.WantLine("the disk is full", 1)
		p.Want("cat", 4000)
	})
}

// fillKeyDisk gives the next processor little memory for keys, and a full disk. It returns the disk's free bytes.
func fillKeyDisk(t *testing.T, s *pipelinetest.Storage) *atomic.Uint64 {
	t.Helper()
	dir, free := t.TempDir(), new(atomic.Uint64)
	guard := state.NewGuard(state.GuardConfig{Dir: dir, Reserve: 1, Metrics: prometheus.NewRegistry(),
		Log: slog.New(slog.DiscardHandler), Free: func(string) (uint64, error) { return free.Load(), nil }})
	s.Cfg.Keys.Most, s.Cfg.Keys.Disk = 2, state.KeyDisk(dir, guard)
	return free
}
