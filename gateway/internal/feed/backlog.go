package feed

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// batch is one or more records of a partition, in order.
type batch struct {
	at      kclient.Partition
	records []*kgo.Record
	start   int64 // the first offset that the partition had when they were fetched
}

func batchOf(p kgo.FetchTopicPartition) batch {
	return batch{kclient.PartitionIn(p.Topic, p.Partition), p.Records, p.LogStartOffset}
}

// followsExpired reports whether Kafka has deleted records between an offset and the batch. The client skips those
// silently. A jump alone proves nothing, since it also skips aborted records.
func (b batch) followsExpired(next int64) bool { return min(b.start, b.records[0].Offset) > next }

// longAbsence is far less than the time for which Kafka keeps a tombstone among the running counts.
const longAbsence = time.Hour

// showsAbsence reports whether final counts, which follow an offset, show that their reader may have missed a
// tombstone: either some have expired unread, or they have one that is so old that its twin among the running counts
// may be gone.
func (b batch) showsAbsence(next int64, now time.Time) bool {
	return b.followsExpired(next) || slices.ContainsFunc(b.records, func(r *kgo.Record) bool {
		return r.Value == nil && !r.Attrs.IsControl() && now.Sub(r.Timestamp) > longAbsence
	})
}

// turnStep is how many final counts are taken between two looks at the clock.
const turnStep = 64

// backlog holds the final counts that have been fetched, and not yet taken.
type backlog struct {
	batches []batch // oldest first
	records int
}

func (b *backlog) add(p kgo.FetchTopicPartition) {
	if len(p.Records) > 0 {
		b.batches = append(b.batches, batchOf(p))
		b.records += len(p.Records)
	}
}

// next removes and returns the next few records. They end with the first tombstone, which may cost a whole turn.
func (b *backlog) next() batch {
	first := b.batches[0]
	n := min(len(first.records), turnStep)
	if i := slices.IndexFunc(first.records[:n], func(r *kgo.Record) bool { return r.Value == nil }); i >= 0 {
		n = i + 1
	}
	b.records -= n
	b.batches[0].records = first.records[n:]
	if n == len(first.records) {
		b.batches[0], b.batches = batch{}, b.batches[1:]
	}
	first.records = first.records[:n]
	return first
}
