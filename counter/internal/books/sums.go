package books

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// maxUnmarked bounds the sums of a producer that wait for a mark. A transaction of VIEWER has far fewer.
const maxUnmarked = 1 << 21

// sum is a record of VIEWER.
type sum struct {
	video string
	record.Effect
}

// readSums enters the sums that lie between the cut of the totals and that of the pairs.
func (b *Books) readSums(ctx context.Context) error {
	ranges, err := b.ranges(ctx, b.source.Topics.Ingestion)
	if err != nil {
		return err
	}
	for _, r := range ranges {
		low, _ := b.Cut.Bounds(r.Partition)
		r.From = min(max(r.From, low), r.To)
		b.source.Meter.expect(r)
		unmarked := make(map[int64][]sum)
		err := b.source.Read(ctx, r, func(rec *kgo.Record) error {
			b.takeSum(rec, unmarked)
			return b.accounts.err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// takeSum holds a sum that the total lacks, by its producer, until the mark at the end of its transaction shows whether
// the pairs include it. If no mark comes, the transaction ends after the range that is read, and so is in neither cut.
func (b *Books) takeSum(rec *kgo.Record, unmarked map[int64][]sum) {
	likes := record.Likes(rec)
	if likes == 0 || !slices.ContainsFunc(rec.Headers, func(h kgo.RecordHeader) bool { return h.Key == timeHeader }) {
		return
	}
	video, sums := string(rec.Value), unmarked[rec.ProducerID]
	if rec.Offset >= b.Cut.Summed(video, rec.Partition) && len(sums) < maxUnmarked {
		sums = append(sums, sum{video, record.EffectOf(rec, likes)})
		unmarked[rec.ProducerID] = sums
	}
	mark, marked := record.MarkOf(rec)
	if !marked {
		return
	}
	delete(unmarked, rec.ProducerID)
	if b.inPairs(mark) {
		for _, n := range sums {
			b.accounts.of(n.video).add(n.Effect)
		}
	}
}

// inPairs reports whether the pairs were cut after the transaction with the given mark.
func (b *Books) inPairs(m record.Mark) bool {
	if m.Partition < 0 || m.Partition >= int64(len(b.positions)) {
		return true
	}
	cut := b.positions[m.Partition].Mark
	// The epoch comes first, since offsets are used again if the intents lose their end.
	return m.Topic != cut.Topic || cmp.Or(cmp.Compare(m.Epoch, cut.Epoch), cmp.Compare(m.Next, cut.Next)) <= 0
}

// timeHeader is on every sum of VIEWER.
const timeHeader = "viewer-time"
