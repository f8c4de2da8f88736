package broker

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// testBroker is a broker with small segments, together with an admin client.
type testBroker struct {
	*Broker
	t     *testing.T
	admin *kadm.Client
	close func()
}

const testSegmentBytes = 2 << 10

// patience is the longest time that a test waits for the broker.
const patience = time.Minute

func open(t *testing.T, dir string) *testBroker {
	t.Helper()
	return openSized(t, dir, testSegmentBytes)
}

func openSized(t *testing.T, dir string, segmentBytes int64) *testBroker {
	t.Helper()
	return openConfig(t, Config{Dir: dir, SegmentBytes: segmentBytes})
}

func openConfig(t *testing.T, cfg Config) *testBroker {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg.Space, cfg.Log = func() error { return nil }, log
	cfg.Watch = new(FolderWatch)
	t.Cleanup(cfg.Watch.Close)
	inner, err := Open(l, cfg)
	must(t, err)
	b := &testBroker{Broker: inner, t: t, close: sync.OnceFunc(inner.Close)}
	t.Cleanup(b.close)
	b.admin = kadm.NewClient(b.client())
	return b
}

// rootOf opens a folder until the test ends.
func rootOf(t *testing.T, dir string) *os.Root {
	t.Helper()
	root, err := os.OpenRoot(dir)
	must(t, err)
	t.Cleanup(func() { root.Close() })
	return root
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (b *testBroker) client(opts ...kgo.Opt) *kgo.Client {
	b.t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(b.Addr()), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.AlwaysRetryEOF(), kgo.ProducerLinger(0), kgo.MetadataMinAge(10*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }))...)
	must(b.t, err)
	b.t.Cleanup(cl.Close)
	return cl
}

// create creates a topic. The settings of the topic are given as alternating names and values.
func (b *testBroker) create(name string, partitions int32, settings ...string) {
	b.t.Helper()
	configs := make(map[string]*string)
	for i := 0; i < len(settings); i += 2 {
		configs[settings[i]] = &settings[i+1]
	}
	_, err := b.admin.CreateTopic(b.t.Context(), partitions, 1, configs, name)
	must(b.t, err)
}

func (b *testBroker) produce(cl *kgo.Client, records ...*kgo.Record) {
	b.t.Helper()
	must(b.t, cl.ProduceSync(b.t.Context(), records...).FirstErr())
}

// killed copies the broker's data to a new folder, and returns that folder. The copy is what
// kill -9 would leave behind at this moment. No request may be under way during the call.
func (b *testBroker) killed() string {
	b.t.Helper()
	return copyOf(b.t, b.cfg.Dir)
}

func copyOf(t *testing.T, dir string) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "kafka")
	must(t, os.CopyFS(copied, os.DirFS(dir)))
	return copied
}

// committed returns the committed records of a partition, up to its last stable offset.
func (b *testBroker) committed(topic string, partition int32) (records []*kgo.Record) {
	b.t.Helper()
	info := b.running.cluster.PartitionInfo(topic, partition)
	cl := b.client(kgo.KeepControlRecords(), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().At(info.LogStartOffset)}}))
	defer cl.Close()
	ctx, cancel := context.WithTimeout(b.t.Context(), patience)
	defer cancel()
	for next := info.LogStartOffset; next < info.LastStableOffset; {
		fetches := cl.PollFetches(ctx)
		must(b.t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) {
			if next = r.Offset + 1; !r.Attrs.IsControl() {
				records = append(records, r)
			}
		})
	}
	return records
}

func values(records []*kgo.Record) (all []string) {
	for _, r := range records {
		all = append(all, string(r.Value))
	}
	return all
}

// A partition whose records were all deleted does not begin again at offset 0.
func TestOffsetsGoOnAfterAllIsDeleted(t *testing.T) {
	t.Parallel()
	for _, below := range []int64{3, -1} {
		b := open(t, t.TempDir())
		b.create("facts", 1)
		cl := b.client(kgo.DefaultProduceTopic("facts"))
		for range 3 {
			b.produce(cl, kgo.StringRecord("old"))
		}
		var offsets kadm.Offsets
		offsets.AddOffset("facts", 0, below, -1)
		deleted, err := b.admin.DeleteRecords(t.Context(), offsets)
		must(t, err)
		must(t, deleted.Error())
		if got := open(t, b.killed()).running.cluster.PartitionInfo("facts", 0).HighWatermark; got != 3 {
			t.Errorf("after DeleteRecords with offset %d and a kill, the end offset is %d, want 3", below, got)
		}
	}
}

// If the timeout of a transaction expires while the broker restarts, either all of the
// transaction's records are committed, or none is.
func TestTimeoutDuringARestart(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", 1)
	const timeout = time.Second
	cl := b.client(kgo.TransactionalID("writer"), kgo.TransactionTimeout(timeout))
	must(t, cl.BeginTransaction())
	b.produce(cl, &kgo.Record{Topic: "facts", Value: []byte("before")})
	b.stop()
	time.Sleep(timeout)
	must(t, b.start())
	err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "facts", Value: []byte("after")}).FirstErr()
	if err == nil {
		err = cl.EndTransaction(t.Context(), kgo.TryCommit)
	}
	want := 2
	if err != nil { // on a busy machine, the timeout may pass while the broker runs
		want = 0
	}
	if got := values(b.committed("facts", 0)); len(got) != want {
		t.Errorf("the committed records are %q, want %d records; the producer's error was %v", got, want, err)
	}
}

// A read_committed consumer gets no aborted records, even if aborted records fill a whole fetch response.
func TestAbortedRecordsInAFullResponse(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", 1)
	const responseBytes = 1000
	cl := b.client(kgo.TransactionalID("writer"), kgo.DefaultProduceTopic("facts"))
	must(t, cl.BeginTransaction())
	for range responseBytes / 10 {
		b.produce(cl, kgo.StringRecord("aborted"))
	}
	must(t, cl.EndTransaction(t.Context(), kgo.TryAbort))
	b.produce(b.client(), &kgo.Record{Topic: "facts", Value: []byte("committed")})
	reader := b.client(kgo.ConsumeTopics("facts"), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxBytes(responseBytes))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	fetches := reader.PollFetches(ctx)
	must(t, fetches.Err())
	if got := values(fetches.Records()); len(got) != 1 || got[0] != "committed" {
		t.Errorf("the first records are %q, want only the committed one", got)
	}
}
