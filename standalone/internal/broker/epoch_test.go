package broker

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A reader has read records that the folder has lost. The broker tells it where the loss begins, before and after new
// records have taken those offsets, and also for a partition that has lost everything.
func TestReadersFindTheLoss(t *testing.T) {
	t.Parallel()
	write := func(b *testBroker, partition int32, n int) (epoch int32) {
		cl := b.client(kgo.ProducerBatchCompression(kgo.NoCompression()))
		for range n {
			b.produce(cl, &kgo.Record{Topic: "facts", Partition: partition, Value: make([]byte, testSegmentBytes/4)})
		}
		return b.running.cluster.PartitionInfo("facts", partition).Epoch
	}
	b := open(t, t.TempDir())
	b.create("facts", 2)
	write(b, 0, 2)
	killed := b.killed()
	b.close()
	stopped := copyOf(t, b.cfg.Dir)
	b = open(t, b.cfg.Dir)
	lost := []int32{write(b, 0, 3), write(b, 1, 3)}
	for clockEpoch(time.Now()) <= b.term.epoch { // nobody puts a copy back within a second
		time.Sleep(10 * time.Millisecond)
	}
	for _, dir := range []string{killed, stopped} {
		b := open(t, dir)
		check := func(when string) {
			for p, want := range []int64{2, 0} {
				var req kadm.OffsetForLeaderEpochRequest
				req.Add("facts", int32(p), lost[p])
				ends, err := b.admin.OffsetForLeaderEpoch(t.Context(), req)
				must(t, err)
				if got := ends["facts"][int32(p)]; got.Err != nil || got.EndOffset != want || got.LeaderEpoch > lost[p] {
					t.Errorf("%s, the lost epoch of partition %d ends at %+v, want %d", when, p, got, want)
				}
			}
		}
		check("at the start")
		must(t, b.restart(nil))
		check("after a restart")
		write(b, 0, 9)
		write(b, 1, 9)
		check("after new records")
		ready, err := b.cleaner.prepare(t.Context(), b.partitions(), time.Now(), b.running.cluster.DeleteRecords)
		must(t, err)
		must(t, b.restart(ready))
		check("after a cleaning")
	}
}

func TestEpochGrowsWithAnyClock(t *testing.T) {
	t.Parallel()
	last := int32(0)
	for _, year := range []int{1970, 2030, 2026, 9999, 9999, 1970} {
		before := map[string]history{"": {epochs: []epochStart{{last, 0}}}}
		epoch := newTerm(before, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)).epoch
		if epoch <= last {
			t.Errorf("in %d, epoch %d follows %d", year, epoch, last)
		}
		last = epoch
	}
}
