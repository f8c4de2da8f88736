package broker

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// width is the number of partitions to which each transaction of these tests writes.
const width = 3

// begin begins a transaction, and writes a value to the given number of partitions.
func (b *testBroker) begin(cl *kgo.Client, value string, partitions int32) {
	b.t.Helper()
	must(b.t, cl.BeginTransaction())
	for p := range partitions {
		b.produce(cl, &kgo.Record{Topic: "facts", Partition: p, Value: []byte(value)})
	}
}

func (b *testBroker) commit(value string) {
	b.t.Helper()
	cl := b.client(kgo.TransactionalID("writer"))
	b.begin(cl, value, width)
	must(b.t, cl.EndTransaction(b.t.Context(), kgo.TryCommit))
}

// mustHave fails the test unless each partition has exactly these committed values.
func (b *testBroker) mustHave(want ...string) {
	b.t.Helper()
	for p := range int32(width) {
		if got := values(b.committed("facts", p)); !slices.Equal(got, want) {
			b.t.Errorf("partition %d has %q, want %q", p, got, want)
		}
	}
}

// goesOn starts a broker on the data that a kill has left in dir. It checks the committed values three
// times: right after the start, after one more commit, and after another kill.
func goesOn(t *testing.T, dir string, want ...string) {
	t.Helper()
	b := open(t, dir)
	b.mustHave(want...)
	b.commit("next")
	b.mustHave(append(want, "next")...)
	open(t, b.killed()).mustHave(append(want, "next")...)
}

func segmentOf(dir string, partition int) string {
	return filepath.Join(dir, "partitions", fmt.Sprint("facts-", partition), "0.dat")
}

func sizeOf(t *testing.T, path string) int64 {
	t.Helper()
	info, err := os.Stat(path)
	must(t, err)
	return info.Size()
}

// To commit, the broker first writes its decision to commit into a file. It then writes to
// the segment and the index of each partition, and finally to kfake's file of producers.
// Once the decision is written, the whole transaction must survive a kill, whether the kill
// comes between two of the later writes or in the middle of one.
func TestKillDuringCommit(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", width)
	b.commit("first")
	cl := b.client(kgo.TransactionalID("writer"))
	b.begin(cl, "second", width)
	before := b.killed()
	must(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	after := b.killed()

	var writes []string
	for p := range width {
		writes = append(writes, segmentOf("", p), indexOf(segmentOf("", p)))
	}
	writes = append(writes, producersFile)
	for done := range writes {
		for _, torn := range []int64{0, 7} {
			t.Run(fmt.Sprintf("kill after %d writes and %d bytes of the next write", done, torn), func(t *testing.T) {
				t.Parallel()
				dir, more := copyOf(t, after), torn
				for _, file := range writes[done:] {
					must(t, os.Truncate(filepath.Join(dir, file), sizeOf(t, filepath.Join(before, file))+more))
					more = 0
				}
				goesOn(t, dir, "first", "second")
			})
		}
	}
}

// If the process is killed before the decision is written, the whole transaction is
// aborted. This holds even if the index has no entries for the transaction's batches. It also holds
// for a client of an older Kafka version. Such a client keeps its epoch after a commit, so its open
// transaction has the same producer id and epoch as its previous one. The broker must not apply the
// earlier decision to the open transaction.
func TestKillBeforeCommit(t *testing.T) {
	t.Parallel()
	for name, versions := range map[string]*kversion.Versions{"new client": kversion.Stable(), "old client": kversion.V3_7_0()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := open(t, t.TempDir())
			b.create("facts", width)
			cl := b.client(kgo.TransactionalID("writer"), kgo.MaxVersions(versions))
			b.begin(cl, "first", width)
			must(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
			indexed := sizeOf(t, indexOf(segmentOf(b.cfg.Dir, 1)))
			b.begin(cl, "second", 2)
			dir := b.killed()
			must(t, os.Truncate(indexOf(segmentOf(dir, 1)), indexed))
			goesOn(t, dir, "first")

			b.close()
			goesOn(t, b.cfg.Dir, "first")
		})
	}
}

// A producer in another process keeps running while the broker is killed and restarted. The restart
// aborts the producer's transaction, so the producer's attempt to commit must fail.
func TestProducerIsFencedAfterKill(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	b.create("facts", width)
	cl := b.client(kgo.TransactionalID("writer"))
	b.begin(cl, "first", width)
	must(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	b.begin(cl, "second", width)
	req := kmsg.NewPtrEndTxnRequest()
	req.TransactionalID, req.Commit = "writer", true
	var err error
	req.ProducerID, req.ProducerEpoch, err = cl.ProducerID(t.Context())
	must(t, err)

	b = open(t, b.killed())
	resp, err := req.RequestWith(t.Context(), b.client())
	must(t, err)
	if resp.ErrorCode == 0 {
		t.Error("the commit of an aborted transaction succeeded")
	}
	b.mustHave("first")
}
