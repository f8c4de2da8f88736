package broker

import (
	"fmt"
	"log/slog"
	"math"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
)

func (b *testBroker) clusterID() string {
	b.t.Helper()
	resp, err := kmsg.NewPtrMetadataRequest().RequestWith(b.t.Context(), b.client())
	must(b.t, err)
	return *resp.ClusterID
}

func TestEachFolderKeepsItsOwnClusterID(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{"embedded": true}
	for _, earlier := range []bool{false, false, true, true} {
		dir := t.TempDir()
		b := open(t, dir)
		if id := b.clusterID(); open(t, b.killed()).clusterID() != id {
			t.Errorf("a kill right after the first start has changed the id %s", id)
		}
		b.create("facts", width)
		b.commit("first")
		b.close()
		if earlier {
			must(t, os.WriteFile(filepath.Join(dir, "meta.json"), []byte(`{"version":1,"cluster_id":"embedded"}`), 0o644))
		}
		backup := copyOf(t, dir)
		b = open(t, dir)
		b.mustHave("first")
		id := b.clusterID()
		if seen[id] {
			t.Errorf("folder of an earlier release: %v; the id %s is not its own", earlier, id)
		}
		seen[id] = true
		b.create("more", 1)
		ids := map[string]string{"backup": open(t, backup).clusterID(), "kill": open(t, b.killed()).clusterID()}
		must(t, b.restart(nil))
		ids["cleaning"] = b.clusterID()
		b.close()
		ids["restart"] = open(t, dir).clusterID()
		for after, got := range ids {
			if got != id {
				t.Errorf("folder of an earlier release: %v; after a %s the id is %s, want %s", earlier, after, got, id)
			}
		}
	}
}

func TestClusterIDWithoutAFolder(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	inner, err := Open(l, Config{Watch: new(FolderWatch), Log: slog.New(slog.DiscardHandler), MemoryBytes: 1 << 20})
	must(t, err)
	t.Cleanup(inner.Close)
	if id := (&testBroker{Broker: inner, t: t}).clusterID(); id != "embedded" {
		t.Errorf("the id is %s, want embedded", id)
	}
}

func (b *testBroker) fenceWriter(cl *kgo.Client) producer {
	b.t.Helper()
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = new("writer"), 60_000
	resp, err := req.RequestWith(b.t.Context(), cl)
	if err != nil || resp.ErrorCode != 0 {
		b.t.Fatalf("fence: %+v, %v", resp, err)
	}
	return producer{resp.ProducerID, resp.ProducerEpoch}
}

// A producer has got a new id, because its epochs ran out, and then the broker is killed. After any number of
// restarts, a fence must hit the new id. kfake saves ids in random order, hence the repetitions.
func TestFenceAfterEpochsRanOut(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", width)
	old := b.fenceWriter(b.client())
	b.close()
	must(t, fence(rootOf(t, b.cfg.Dir), producer{old.id, math.MaxInt16 - 2}, false)) // leaves the last epoch
	b = open(t, b.cfg.Dir)
	current := b.fenceWriter(b.client())
	if current.id == old.id {
		t.Fatal("the producer has no new id")
	}
	b = open(t, b.killed())
	cl := b.client()
	for i := range 40 {
		must(t, b.restart(nil))
		if got := b.fenceWriter(cl); got.id != current.id {
			t.Fatalf("after %d restarts, a fence has missed the id %d", i+1, current.id)
		}
	}
	b.commit("next")
	goesOn(t, b.killed(), "next")
}

// The cleaner drops the markers of replaced transactions at once, however long the topic asks Kafka to keep them.
func TestMarkersDoNotPileUp(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	cfg := &schema.Config{Topics: likes.DefaultTopics(), Replication: 1}
	for _, topic := range cfg.All() {
		if topic.Name == cfg.Topics.Live {
			b.create(topic.Name, 1, "cleanup.policy", "compact", "delete.retention.ms", topic.Settings["delete.retention.ms"])
		}
	}
	cl := b.client(kgo.TransactionalID("writer"))
	for i := range 100 {
		must(t, cl.BeginTransaction())
		b.produce(cl, &kgo.Record{Topic: cfg.Topics.Live, Key: []byte("cat"), Value: fmt.Append(nil, i)})
		must(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	}
	b.cleanNow(time.Now())
	if size := b.partitions()[0].size(); size > 10*recordbatch.HeaderBytes {
		t.Errorf("one video takes %d bytes after a cleaning", size)
	}
}
