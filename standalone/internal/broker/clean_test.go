package broker

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// cleanNow cleans the data, even if no cleaning is due.
func (b *testBroker) cleanNow(now time.Time) {
	b.t.Helper()
	b.cleaner.sizes = map[string]int64{}
	for _, p := range b.partitions() {
		b.cleaner.sizes[p.dir] = -dueSegments * b.cfg.SegmentBytes
	}
	must(b.t, b.clean(b.t.Context(), now))
}

func (b *testBroker) partitions() []*partition {
	b.t.Helper()
	parts, err := readPartitions(b.root)
	must(b.t, err)
	return parts
}

// table returns the newest value and offset of each key, as a reader of a compacted partition would.
func table(records []*kgo.Record) map[string]string {
	all := make(map[string]string)
	for _, r := range records {
		if all[string(r.Key)] = fmt.Sprintf("%s at %d", r.Value, r.Offset); r.Value == nil {
			delete(all, string(r.Key))
		}
	}
	return all
}

// Two producers commit and abort transactions, and a third writes without transactions. The broker cleans
// its data at random times, even during transactions. Cleaning must not change the newest
// committed value of any key, even if the broker is killed afterwards.
func TestCompactionKeepsTheNewestCommittedValues(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			b := open(t, t.TempDir())
			b.create("table", 1, "cleanup.policy", "compact", "delete.retention.ms", fmt.Sprint(seed%2*1e9))
			clients := []*kgo.Client{b.client(kgo.TransactionalID("a")), b.client(kgo.TransactionalID("b")), b.client()}
			var written []*kgo.Record // committed
			var pending [2][]*kgo.Record
			end := func(i int, commit bool) {
				must(t, clients[i].EndTransaction(t.Context(), kgo.TransactionEndTry(commit)))
				if commit {
					written = append(written, pending[i]...)
				}
				pending[i] = nil
			}
			check := func(b *testBroker) {
				t.Helper()
				info := b.running.cluster.PartitionInfo("table", 0)
				visible := slices.DeleteFunc(slices.Clone(written), func(r *kgo.Record) bool { return r.Offset >= info.LastStableOffset })
				slices.SortFunc(visible, func(a, b *kgo.Record) int { return int(a.Offset - b.Offset) })
				if diff := cmp.Diff(table(visible), table(b.committed("table", 0))); diff != "" || info.LogStartOffset != 0 {
					t.Fatalf("the partition begins at %d, want 0; its values (-want +got):\n%s", info.LogStartOffset, diff)
				}
			}
			const keys, steps = 20, 500
			for step := range steps {
				i := random.IntN(len(clients))
				if i < len(pending) && pending[i] != nil && random.IntN(4) > 0 {
					end(i, random.IntN(3) > 0)
					continue
				}
				records := make([]*kgo.Record, 1+random.IntN(3))
				for j := range records {
					records[j] = &kgo.Record{Topic: "table", Key: fmt.Append(nil, random.IntN(keys))}
					if random.IntN(8) > 0 {
						// Half of the values are long, so that the client compresses some batches.
						records[j].Value = fmt.Append(nil, step, strings.Repeat("x", random.IntN(2)*100))
					}
				}
				if i == len(pending) {
					written = append(written, records...)
				} else {
					if pending[i] == nil {
						must(t, clients[i].BeginTransaction())
					}
					pending[i] = append(pending[i], records...)
				}
				b.produce(clients[i], records...)
				if random.IntN(40) == 0 {
					b.cleanNow(time.Now().Add(time.Second))
					check(b)
					check(open(t, b.killed()))
				}
			}
			for i := range pending {
				if pending[i] != nil {
					end(i, true)
				}
			}
			for _, key := range []string{"last but one", "last"} { // compaction spares the last two batches
				written = append(written, &kgo.Record{Topic: "table", Key: []byte(key), Value: []byte("value")})
				b.produce(clients[2], written[len(written)-1])
			}
			b.cleanNow(time.Now().Add(time.Second))
			check(b)
			left, batches := b.committed("table", 0), 0
			_, err := b.partitions()[0].segments[0].scan(0, func(*batch, int64) error { batches++; return nil })
			must(t, err)
			if len(left) > keys+2 || batches > 2*len(left)+1 || seed%2 == 0 && len(left) != len(table(left)) {
				t.Errorf("%d records in %d batches are left for %d values, want one record and at most one marker per key",
					len(left), batches, len(table(left)))
			}
		})
	}
}

// The process is killed after the new segment is in place, but before the old segments are
// removed. The partition still has the right values.
func TestKillDuringCleaning(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("table", 1, "cleanup.policy", "compact")
	cl := b.client(kgo.DefaultProduceTopic("table"))
	for i := range 100 {
		b.produce(cl, kgo.KeyStringRecord(fmt.Sprint(i%7), fmt.Sprint(i)))
	}
	want, dir := table(b.committed("table", 0)), b.killed()
	b.cleanNow(time.Now())
	compacted, err := b.root.ReadFile(b.partitions()[0].segments[0].path)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "partitions", "table-0", "0.dat"), compacted, 0o644))

	b = open(t, dir)
	if diff := cmp.Diff(want, table(b.committed("table", 0))); diff != "" {
		t.Errorf("values (-want +got):\n%s", diff)
	}
	if n := len(b.partitions()[0].segments); n != 1 {
		t.Errorf("%d segments, want only the new one", n)
	}
}

// Producers write while the broker cleans and restarts again and again. [pack] must keep each
// record with its offset, timestamp and headers, and must not duplicate any record.
func TestPackingWhileClientsWrite(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", 1)
	// Limit the records that are written between two restarts. Without a limit, more records
	// would arrive during a slow cleaning, and the next cleaning would be slower still.
	const perRestart = 300
	var allowed atomic.Int64
	allowed.Store(perRestart)
	var mu sync.Mutex // guards want
	want := make(map[int64]string)
	text := func(r *kgo.Record) string { return fmt.Sprint(r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli()) }
	stop := make(chan struct{})
	var writing sync.WaitGroup
	for w := range 3 {
		opts := []kgo.Opt{kgo.ProducerBatchCompression(kgo.NoCompression())}
		if w == 0 {
			opts = append(opts, kgo.TransactionalID("writer"))
		}
		cl := b.client(opts...)
		writing.Go(func() {
			for i := 0; ; i++ {
				r := &kgo.Record{Topic: "facts", Value: fmt.Append(nil, w, i, strings.Repeat("x", 100)), Timestamp: time.Now().Add(time.Duration(i%5) * time.Second),
					Headers: []kgo.RecordHeader{{Key: "count", Value: []byte{byte(i)}}}}
				var err error
				if w == 0 {
					err = cl.BeginTransaction()
				}
				if err == nil {
					err = cl.ProduceSync(t.Context(), r).FirstErr()
				}
				commit := w > 0 || i%3 > 0
				if w == 0 && err == nil {
					err = cl.EndTransaction(t.Context(), kgo.TransactionEndTry(commit))
				}
				if err != nil {
					t.Errorf("producer %d: %v", w, err)
					return
				}
				if mu.Lock(); commit {
					want[r.Offset] = text(r)
				}
				mu.Unlock()
				for wait := time.Duration(0); ; wait = time.Millisecond {
					select {
					case <-stop:
						return
					case <-time.After(wait):
					}
					if allowed.Add(-1) >= 0 {
						break
					}
				}
			}
		})
	}
	for restarts := 0; restarts < 6 && !t.Failed(); time.Sleep(time.Millisecond) {
		before := b.running
		if err := b.clean(t.Context(), time.Now()); err != nil {
			t.Error(err)
		}
		if b.running != before {
			restarts++
			allowed.Store(perRestart)
		}
	}
	close(stop)
	writing.Wait()
	for _, b := range []*testBroker{b, open(t, b.killed())} {
		got := make(map[int64]string)
		for _, r := range b.committed("facts", 0) {
			got[r.Offset] = text(r)
		}
		if !maps.Equal(want, got) {
			t.Errorf("records by offset (-want +got):\n%s", cmp.Diff(want, got))
		}
	}
}

// Records expire in whole segments, beginning with the first segment. The last segment never expires.
func TestRetention(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", 1, "retention.ms", fmt.Sprint(time.Hour.Milliseconds()))
	b.create("forever", 1, "retention.ms", "-1")
	cl := b.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
	now := time.Now()
	for _, age := range []time.Duration{3 * time.Hour, 2 * time.Hour, time.Minute, 5 * time.Hour, -1000 * time.Hour, 0} {
		for _, topic := range []string{"facts", "forever"} { // a segment for each record
			b.produce(cl, &kgo.Record{Topic: topic, Timestamp: now.Add(-age), Value: make([]byte, testSegmentBytes)})
		}
	}
	for _, step := range []struct {
		later time.Duration
		start int64
	}{{0, 2}, {2 * time.Hour, 5}} {
		b.cleanNow(now.Add(step.later))
		for _, b := range []*testBroker{b, open(t, b.killed())} {
			if got := b.committed("facts", 0); got[0].Offset != step.start || len(got) != 6-int(step.start) {
				t.Errorf("%v later: %d records from offset %d, want all from %d", step.later, len(got), got[0].Offset, step.start)
			}
			if got := len(b.committed("forever", 0)); got != 6 {
				t.Errorf("%v later: a topic with unlimited retention has %d records, want 6", step.later, got)
			}
		}
	}
}

// Segments that were prepared for a topic do not end up in a new topic with the same name.
func TestTopicIsCreatedAgainDuringCleaning(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	fill := func(value string) {
		b.create("table", 1, "cleanup.policy", "compact")
		cl := b.client(kgo.DefaultProduceTopic("table"))
		for i := range 3 {
			b.produce(cl, kgo.KeyStringRecord(fmt.Sprint(i), value))
		}
	}
	fill("old")
	ready, err := b.cleaner.prepare(t.Context(), b.partitions(), time.Now(), b.running.cluster.DeleteRecords)
	if err != nil || len(ready) != 1 {
		t.Fatalf("prepare returned %d new segments and the error %v, want 1 segment", len(ready), err)
	}
	_, err = b.admin.DeleteTopic(t.Context(), "table")
	must(t, err)
	fill("new")
	must(t, b.restart(ready))
	if got, want := values(b.committed("table", 0)), []string{"new", "new", "new"}; !slices.Equal(got, want) {
		t.Errorf("values: %q, want %q", got, want)
	}
}
