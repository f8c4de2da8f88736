package pipeline_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/processor/disk"
)

// likeWithKey appends a like of the video "cat" with an idempotency key.
func (s *storage) likeWithKey(key string) {
	s.t.Helper()
	s.produce(&kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte("cat"), Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(key)}}})
}

// A like is counted once if it is sent again within COUNTER_DEDUPE_WINDOW, even if the processor was restarted in
// between. If the like is sent again after COUNTER_DEDUPE_WINDOW, it counts as a new like.
func TestLikeSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.Keys.Window = 2 * time.Minute
		for range 3 {
			s.start()
			s.likeWithKey("a")
			s.like("cat", 1)
			s.likeWithKey("a")
			time.Sleep(time.Second)
			s.stop()
			s.likeWithKey("a")
		}
		s.start()
		time.Sleep(3 * time.Minute)
		s.want("cat", 1+3)
		s.likeWithKey("b") // this like advances the event time, so the key "a" expires
		s.likeWithKey("a")
		s.likeWithKey("a")
		time.Sleep(time.Minute)
		s.want("cat", 1+3+2)
	})
}

// client returns a new client. Like s.cl, it writes each record to the partition that Record.Partition names.
func (s *storage) client(opts ...kgo.Opt) *kgo.Client {
	s.t.Helper()
	return s.cluster.Client(slices.Concat(s.login, opts, []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner())})...)
}

// When a processor starts, it reads all keys again, whatever kind of batch lies between the likes.
// The likes of an aborted transaction were never counted, so their keys must not be remembered.
func TestKeysAreReadAgain(t *testing.T) {
	race.SkipSlow(t)
	keyed := func(s *storage, key string) *kgo.Record {
		value := strings.Repeat("cat", 20) // worth compressing
		return &kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte(value), Headers: []kgo.RecordHeader{
			{Key: "other", Value: nil}, {Key: "idempotency-key", Value: []byte(key)},
		}}
	}
	transaction := func(s *storage, end kgo.TransactionEndTry, opts ...kgo.Opt) {
		cl := s.client(append(opts, kgo.TransactionalID("stranger"))...)
		defer cl.Close()
		err := errors.Join(cl.BeginTransaction(), cl.ProduceSync(s.t.Context(), keyed(s, "in between")).FirstErr(),
			cl.EndTransaction(s.t.Context(), end))
		if err != nil {
			s.t.Fatal(err)
		}
	}
	batch := func(codec kgo.CompressionCodec) func(s *storage) {
		return func(s *storage) {
			cl := s.client(kgo.ProducerBatchCompression(codec), kgo.DisableIdempotentWrite())
			defer cl.Close()
			kafkatest.Produce(s.t, cl, keyed(s, "in between"), keyed(s, "in between"))
		}
	}
	for _, tc := range []struct {
		name    string
		between func(s *storage)
	}{
		{"nothing", func(*storage) {}},
		{"plain", batch(kgo.NoCompression())},
		{"gzip", batch(kgo.GzipCompression())},
		{"snappy", batch(kgo.SnappyCompression())},
		{"lz4", batch(kgo.Lz4Compression())}, // not zstd, whose decoder has a finalizer that synctest does not allow
		{"committed transaction", func(s *storage) { transaction(s, kgo.TryCommit) }},
		{"aborted transaction", func(s *storage) { transaction(s, kgo.TryAbort) }},
		{"unreadable batch", func(s *storage) {
			poison{codec: 1, claimed: 3, records: []byte("no gzip")}.produce(s.t, s.cl, s.cfg.Topics.Ingestion, 0)
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.start()
				send := func(keys ...string) {
					for _, key := range keys {
						s.produce(keyed(s, key))
					}
				}
				send("a", "b")
				tc.between(s)
				send("c", "d")
				time.Sleep(time.Second)
				s.stop()
				s.start()
				send("a", "in between", "b", "c", "d", "new")
				time.Sleep(time.Minute)
				s.want(strings.Repeat("cat", 20), 6) // "in between" counts once, before or after the restart
			})
		})
	}
}

// All keys are read again, even if there are so many that the combiner gets them in several calls.
func TestManyKeysAreReadAgain(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		const keys = 5000
		send := func() {
			var all []*kgo.Record
			for i := range keys {
				all = append(all, &kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte("cat"), Headers: []kgo.RecordHeader{
					{Key: "idempotency-key", Value: fmt.Append(nil, i)},
				}})
			}
			s.produce(all...)
		}
		s.start()
		send()
		time.Sleep(time.Second)
		s.stop()
		s.start()
		send()
		time.Sleep(time.Minute)
		s.want("cat", keys)
	})
}

// Kafka may lose likes that have idempotency keys and were already counted. It then gives the lost offsets to new
// likes. The new likes are counted, too.
func TestKeysOfATruncatedPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.start()
		for _, key := range []string{"a", "b", "c", "d"} {
			s.likeWithKey(key)
		}
		time.Sleep(time.Second)
		s.stop()
		s.truncate(s.cfg.Topics.Ingestion, 0, 2)
		for _, key := range []string{"a", "e", "f", "g"} {
			s.likeWithKey(key)
		}
		for range 2 {
			s.start()
			time.Sleep(time.Minute)
			s.want("cat", 4+3)
			s.stop()
		}
	})
}

// Without a disk, the oldest keys are forgotten and counting goes on. A restart forgets the same keys.
func TestNoRoomForKeys(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.cfg.Keys.Most, s.cfg.Keys.Window = 2, time.Minute
		send := func(keys ...string) {
			for _, key := range keys {
				s.likeWithKey(key)
				time.Sleep(time.Second)
			}
		}
		shortened := func() bool {
			families, err := s.cfg.Metrics.(prometheus.Gatherer).Gather()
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
		s.start()
		send("a", "b", "b", "c", "a", "d")
		time.Sleep(10 * time.Second)
		s.wantLine("idempotency keys are forgotten early", 1)
		if !shortened() {
			t.Error("the metric does not show the shortened window")
		}
		s.stop()
		s.start()
		send("a", "d", "c")
		time.Sleep(90 * time.Second)
		s.want("cat", 5+1)
		if shortened() {
			t.Error("the metric shows a shortened window, although the forgotten keys would have expired")
		}
	})
}

// manyKeys sends 4,000 likes with keys. That is more than the smallest tables in memory hold.
func (s *storage) manyKeys() int {
	s.t.Helper()
	records := make([]*kgo.Record, 4000)
	for i := range records {
		records[i] = &kgo.Record{Topic: s.cfg.Topics.Ingestion, Value: []byte("cat"),
			Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: fmt.Append(nil, i)}}}
	}
	s.produce(records...)
	return len(records)
}

// Keys beyond their memory wait for a full disk, go to the disk, and stay exact across a restart.
func TestKeysOnDisk(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, dir := newStorage(t), t.TempDir()
		var free atomic.Uint64
		guard, err := disk.New(disk.Config{Dir: dir, Reserve: 1, Metrics: prometheus.NewRegistry(),
			Log: slog.New(slog.DiscardHandler), Free: func(string) (uint64, error) { return free.Load(), nil }})
		if err != nil {
			t.Fatal(err)
		}
		s.cfg.Keys.Most, s.cfg.Keys.Disk = 2, disk.Keys(dir, guard)
		s.start()
		s.manyKeys()
		time.Sleep(15 * time.Second)
		if held(t, s.cfg, "partition", "disk full") == 0 {
			t.Error("no task waits for the full disk")
		}
		free.Store(1 << 30)
		s.manyKeys()
		time.Sleep(30 * time.Second)
		s.stop()
		s.start()
		s.manyKeys()
		time.Sleep(time.Minute)
		s.want("cat", 4000)
	})
}
