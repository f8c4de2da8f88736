package partition

import (
	"context"
	"time"

	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// The search for the greatest event time first looks firstLookBack before the watermark, and then lookBackGrowth times
// as far in each round. So it reads little of a busy partition, and needs few requests for a silent one.
const (
	firstLookBack  = time.Second
	lookBackGrowth = 8
)

// newestBefore returns the greatest event time, in milliseconds, of the records from the offset start up to a rebuilt
// position. The window for idempotency keys ends there. Kafka's index of timestamps only narrows the search, because it
// also has markers and aborted records.
//
// The result is at most [partitionTask.latest].
func (t *partitionTask) newestBefore(ctx context.Context, pos window.IngestionPosition, start int64) (int64, error) {
	topic := t.Topics.Ingestion
	end, err := t.OffsetSince(ctx, fetch.AtEnd, topic, pos.Epoch)
	if err != nil {
		return 0, err
	}
	var newest int64
	latest := t.latest(pos)
	to := min(pos.Next, end) // Kafka may have lost records that were read
	for back := firstLookBack.Milliseconds(); to > start; back *= lookBackGrowth {
		since := latest - back
		from, err := t.Offset(ctx, fetch.AtTime(since), topic)
		if err != nil {
			return 0, err
		}
		from = max(from, start)
		found, err := t.newestBetween(ctx, pos, latest, from, to)
		if err != nil {
			return 0, err
		}
		newest = max(newest, found)
		if newest >= since { // all records before from are older
			break
		}
		to = min(to, from)
	}
	return newest, nil
}

// latest returns the latest event time of a record before a position. That is its watermark, unless that may be held.
// A later timestamp was in the future, and was corrected when it was first read.
func (t *partitionTask) latest(pos window.IngestionPosition) int64 {
	if !t.mayHold(pos) {
		return pos.Watermark
	}
	_, now, _ := t.Clock.At(time.Now())
	return now.Add(t.Clock.Behind()).UnixMilli()
}

// newestBetween returns the greatest timestamp of the records in a range of offsets that were read before the position,
// or 0 if there are none. It takes the watermark for a timestamp after latest.
func (t *partitionTask) newestBetween(
	ctx context.Context, pos window.IngestionPosition, latest, from, to int64,
) (int64, error) {
	topic := t.Topics.Ingestion
	reader := t.Kafka.CommittedReader(health.TopicPartition{Topic: topic, Partition: t.Partition})
	reader.Next = from
	defer t.Progress.NoteRestore(topic, from, to, to)
	var newest int64
	for reader.Next < to && newest < latest {
		records, err := reader.Await(ctx)
		if err != nil {
			return 0, err
		}
		for _, rec := range records {
			if !readBefore(rec, to, pos.Epoch) {
				return newest, nil
			}
			at := rec.Timestamp.UnixMilli()
			if at > latest {
				at = pos.Watermark
			}
			if !rec.Attrs.IsControl() {
				newest = max(newest, at)
			}
		}
		t.Progress.NoteRestore(topic, from, min(reader.Next, to), to)
	}
	return newest, nil
}
