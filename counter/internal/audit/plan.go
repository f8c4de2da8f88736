package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// plan holds the ranges of records to read, and the panes to audit.
type plan struct {
	panes          span
	earlier, later bool // see the fields of the same names in ledger
	ingestion      []reader.Range
	waiting        int64 // the number of ingestion records left out because the processors have not reached them
	finals         [len(windows)][]reader.Range
	dead           []reader.Range
}

// clockSlack is how far the clocks of hosts may be apart.
const clockSlack = 10 * time.Minute

// plan finds the panes whose records are all still in Kafka, and the offsets of
// those records.
func (a *auditor) plan(ctx context.Context, c *books.Cut) (*plan, error) {
	p := &plan{panes: span{record.Never, math.MaxInt64}}
	var err error
	// PARTITION has read only what no open transaction hides, so these ranges have all likes of the cut.
	if p.ingestion, err = a.source.RangesCutShort(ctx, a.cfg.Topics.Ingestion); err != nil {
		return nil, err
	}
	// Tasks share these partitions, so one's open transaction can hide what another had committed at the cut.
	if p.dead, err = a.source.Ranges(ctx, a.cfg.Topics.Dead); err != nil {
		return nil, err
	}
	for w, topic := range a.cfg.Topics.Finals {
		if p.finals[w], err = a.source.Ranges(ctx, topic); err != nil {
			return nil, err
		}
	}
	for i := range p.ingestion {
		r := &p.ingestion[i]
		_, high := c.Bounds(int32(i))
		high = max(min(high, r.To), r.From)
		p.waiting += r.To - high
		r.To = high
	}
	listed := slices.Clone(p.ingestion)
	if err := a.kept(ctx, c, p); err != nil {
		return nil, err
	}
	if !a.cfg.Since.IsZero() {
		p.begin(record.Pane(a.cfg.Since.UnixMilli()-1, c.Pane.Milliseconds()) + 1)
	}
	if !a.cfg.Until.IsZero() {
		p.panes.to = record.First(record.Pane(a.cfg.Until.UnixMilli(), c.Pane.Milliseconds()), longest)
		p.later = true
	}
	final := p.panes.to
	for i := range c.Owners {
		final = min(final, c.Owners[i].Position.Published)
	}
	if p.panes.from >= final && p.panes.from != record.Never {
		return nil, errors.New("the period to audit must contain a whole ten-pane window that is closed " +
			"and still in Kafka: begin earlier, or end later")
	}
	if err := a.narrow(ctx, c, p); err != nil {
		return nil, err
	}
	return p, a.checkUntrimmed(ctx, listed, p.ingestion)
}

// checkUntrimmed returns kerr.OffsetOutOfRange if a trim has moved the start of a narrowed range since the ranges were
// listed. The search by time would then have skipped likes that the plan's panes need.
func (a *auditor) checkUntrimmed(ctx context.Context, listed, narrowed []reader.Range) error {
	now, err := a.source.RangesCutShort(ctx, a.cfg.Topics.Ingestion)
	for i, r := range now[:min(len(now), len(listed))] {
		if r.From > listed[i].From && r.From >= narrowed[i].From {
			return fmt.Errorf("old likes of %s were deleted during the audit: %w", r.Topic, kerr.OffsetOutOfRange)
		}
	}
	return err
}

// begin makes the plan start no earlier than the given pane. It rounds up to a pane at
// which windows of all lengths begin.
func (p *plan) begin(pane int64) {
	p.panes.from = max(p.panes.from, record.First(pane+longest-1, longest))
	p.earlier = true
}

// kept removes from the plan the panes that have lost any record to retention.
func (a *auditor) kept(ctx context.Context, c *books.Cut, p *plan) error {
	ranges := append([]reader.Range(nil), p.ingestion...)
	for _, finals := range p.finals {
		ranges = append(ranges, finals...)
	}
	// A trim leaves one old record, which may be a transaction's marker. Readers skip those, but this search does not.
	oldest, _ := a.source.List.Since(ctx, 0, a.cfg.Topics.Ingestion) // without an answer, the first like is read
	var trims map[Start]time.Time
	if a.cfg.Trims != nil {
		trims = a.cfg.Trims(ctx, kadm.NewClient(a.source.List.Client))
	}
	for _, r := range ranges {
		if r.From == 0 {
			continue
		}
		if counted, ok := trims[Start{r.Partition, r.From}]; ok && r.Topic == a.cfg.Topics.Ingestion {
			p.begin(record.Pane(counted.Add(a.cfg.Keys).UnixMilli(), c.Pane.Milliseconds()) + 1)
			p.ingestion[r.Partition].From = min(r.From+1, r.To) // the first like was counted by then too
			continue
		}
		if o, ok := oldest.Lookup(r.Topic, r.Partition); ok && o.Err == nil && o.Offset == r.From && o.Timestamp > 0 {
			p.begin(record.Pane(o.Timestamp+a.cfg.Keys.Milliseconds(), c.Pane.Milliseconds()) + 1)
			continue
		}
		first := reader.Open(a.cfg.Kafka, a.cfg.Brokers, r)
		records, err := first.Next(ctx)
		for bad := (*reader.UnreadableError)(nil); errors.As(err, &bad); {
			records, err = first.Next(ctx)
		}
		first.Close()
		if errors.Is(err, io.EOF) {
			p.begin(record.Pane(time.Now().UnixMilli(), c.Pane.Milliseconds())) // no record of the range is left
			continue
		}
		if err != nil {
			return err
		}
		at := records[0].Timestamp.UnixMilli()
		if r.Topic == a.cfg.Topics.Ingestion {
			// Idempotency keys are remembered for the duration a.cfg.Keys. Begin that long after the oldest
			// remaining record. An earlier like may repeat the key of a deleted record, and the audit
			// could not detect the repetition.
			at += a.cfg.Keys.Milliseconds()
		}
		if f, err := record.ParseFinal(records[len(records)-1].Value); err == nil && r.Topic != a.cfg.Topics.Ingestion {
			// For a final count, use the end of its window. The record's timestamp is not a reliable guide to the
			// pane, because partitions publish the same pane at slightly different times.
			at = f.End.UnixMilli()
		}
		p.begin(record.Pane(at, c.Pane.Milliseconds()) + 1)
	}
	return nil
}

// narrow leaves out records that cannot belong to the panes of the plan.
func (a *auditor) narrow(ctx context.Context, c *books.Cut, p *plan) error {
	if p.panes.from != record.Never {
		begin := time.UnixMilli(p.panes.from * c.Pane.Milliseconds())
		// An audited like may repeat the idempotency key of an earlier record. A keyLimit counts whole slices.
		begin = begin.Add(-a.cfg.Keys - 2*a.cfg.Keys/keySlices)
		if err := a.from(ctx, p.ingestion, begin); err != nil {
			return err
		}
		for _, finals := range p.finals {
			if err := a.from(ctx, finals, begin.Add(-clockSlack)); err != nil {
				return err
			}
		}
		if err := a.from(ctx, p.dead, begin.Add(-clockSlack)); err != nil {
			return err
		}
	}
	if p.panes.to == math.MaxInt64 || a.cfg.Topics.Pairs != "" {
		return nil
	}
	end := time.UnixMilli(p.panes.to * c.Pane.Milliseconds()).Add(clockSlack)
	after, err := a.source.List.Since(ctx, end.UnixMilli(), a.cfg.Topics.Ingestion)
	for i := range p.ingestion {
		if o, ok := after.Lookup(a.cfg.Topics.Ingestion, int32(i)); ok && o.Err == nil {
			p.ingestion[i].To = max(min(p.ingestion[i].To, o.Offset), p.ingestion[i].From)
		}
	}
	return wrapOffsets(err, a.cfg.Topics.Ingestion)
}

// from shortens the ranges of a topic so that they begin no earlier than the given time.
func (a *auditor) from(ctx context.Context, ranges []reader.Range, at time.Time) error {
	if len(ranges) == 0 {
		return nil
	}
	topic := ranges[0].Topic
	offsets, err := a.source.List.Since(ctx, at.UnixMilli(), topic)
	for i := range ranges {
		if o, ok := offsets.Lookup(topic, int32(i)); ok && o.Err == nil {
			ranges[i].From = min(max(ranges[i].From, o.Offset), ranges[i].To)
		}
	}
	return wrapOffsets(err, topic)
}

func wrapOffsets(err error, topic string) error {
	if err != nil {
		return fmt.Errorf("list offsets of %s by time: %w", topic, err)
	}
	return nil
}
