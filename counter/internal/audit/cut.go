package audit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/wait"
)

// cut is a snapshot of the fleet's progress. It determines which likes must be in final counts.
type cut struct {
	pane   time.Duration
	owners []owner // by repartition partition
}

type videoPane struct {
	video string
	pane  int64
}

// owner describes what a repartition partition has published, and which likes
// of its videos are accounted for. A like is accounted for if it is pending or published.
type owner struct {
	pos record.Position
	// next holds an offset for each ingestion partition: each like before that offset
	// is either pending, or in a final count that pos covers.
	next []int64
	// pending holds the likes that are summed and not yet published. A like is listed
	// under the pane of its event time, even if it is late.
	pending map[videoPane]record.Count
}

// published reports whether the given pane has been published for a video.
func (c *cut) published(video string, pane int64) bool {
	pos := &c.owners[record.Partition(video, len(c.owners))].pos
	return pane < pos.Published || pane == pos.Published && video <= pos.Cursor
}

// summed returns the offset in an ingestion partition up to which the likes of a video are accounted for.
func (c *cut) summed(video string, ingestion int32) int64 {
	next := c.owners[record.Partition(video, len(c.owners))].next
	if int(ingestion) >= len(next) {
		return 0
	}
	return next[ingestion]
}

// bounds returns the least and the greatest offset up to which likes of an
// ingestion partition are accounted for. The two can differ, because one repartition
// partition may be a commit or two ahead of another.
func (c *cut) bounds(ingestion int32) (low, high int64) {
	for i := range c.owners {
		next := int64(0)
		if int(ingestion) < len(c.owners[i].next) {
			next = c.owners[i].next[ingestion]
		}
		if i == 0 || next < low {
			low = next
		}
		high = max(high, next)
	}
	return low, high
}

// cutAttempts is the maximum number of calls of cutPartition for one partition. Once per pane, processors
// delete old records of the repartition topic. A call fails if it still needed one of these records.
const cutAttempts = 10

func (a *auditor) cut(ctx context.Context) (*cut, error) {
	changelog, err := a.used(ctx, a.cfg.Topics.Changelog)
	if err != nil {
		return nil, err
	}
	c := &cut{owners: make([]owner, len(changelog))}
	for p := range c.owners {
		for attempt := 1; ; attempt++ {
			err := a.cutPartition(ctx, c, p)
			if err == nil {
				break
			}
			if !errors.Is(err, kerr.OffsetOutOfRange) || attempt == cutAttempts {
				return nil, err
			}
		}
	}
	return c, nil
}

// cutPartition reads the newest position of a repartition partition, and the likes
// that the position does not cover.
func (a *auditor) cutPartition(ctx context.Context, c *cut, partition int) error {
	changelog, err := a.used(ctx, a.cfg.Topics.Changelog)
	if err != nil {
		return err
	}
	if len(changelog) != len(c.owners) {
		return fmt.Errorf("the number of partitions of %s has just changed", a.cfg.Topics.Changelog)
	}
	pos, err := a.position(ctx, changelog[partition])
	if err != nil {
		return err
	}
	pending := make(map[videoPane]record.Count)
	err = a.cutAt(ctx, c, partition, pos, func(d *record.Delta, _ int64) {
		if n := pending[videoPane{d.Video, d.Pane}]; d.Count != (record.Count{}) {
			n.Add(d.Count)
			pending[videoPane{d.Video, d.Pane}] = n
		}
	})
	if err == nil {
		c.owners[partition].pending = pending
	}
	return err
}

// cutAt cuts a repartition partition at a position. It passes the likes that the position does not cover to open, in
// order, and with the offset of their record.
func (a *auditor) cutAt(
	ctx context.Context, c *cut, partition int, pos record.Position, open func(*record.Delta, int64),
) error {
	// List the repartition topic's offsets only after reading the position. Then the listed
	// range includes all records that the position covers.
	repartition, err := a.used(ctx, a.cfg.Topics.Repartition)
	if err != nil {
		return err
	}
	if len(repartition) != len(c.owners) {
		return fmt.Errorf("the number of partitions of %s has just changed", a.cfg.Topics.Repartition)
	}
	c.owners[partition] = owner{pos: pos}
	c.pane = time.Duration(pos.PaneMS) * time.Millisecond
	r := repartition[partition]
	r.From = pos.Replay
	return a.fold(ctx, c, partition, r, open)
}

// position returns the last position in a range of the changelog.
func (a *auditor) position(ctx context.Context, r reader.Range) (pos record.Position, err error) {
	rec, err := reader.Last(ctx, a.cfg.Kafka, a.cfg.Brokers, r, func(rec *kgo.Record) bool {
		if !record.IsPosition(rec.Key) {
			return false
		}
		parsed, err := record.ParsePosition(rec.Value)
		if err == nil {
			pos = parsed
		}
		return err == nil
	})
	if err == nil && rec == nil {
		err = errNoPosition(r)
	}
	return pos, err
}

func errNoPosition(r reader.Range) error {
	return fmt.Errorf("%s/%d has no position that this version can read: has a processor counted there yet?", r.Topic, r.Partition)
}

// fold reads the repartition topic from the replay offset on, and applies the documented
// rule: a like counts in its own pane, or, if that pane has closed, in the first open pane.
// The deltas of a record are folded before its watermark is applied. The likes that
// are not published are passed to open.
//
// A large commit has several batches, and only the last says which likes they cover. If another task's transaction
// began between them, the range may end there. Then fold reads on.
func (a *auditor) fold(
	ctx context.Context, c *cut, partition int, r reader.Range, open func(*record.Delta, int64),
) error {
	o := &c.owners[partition]
	progress, frontier := append([]record.IngestionProgress(nil), o.pos.Ingestion...), o.pos.Frontier
	begun := make(map[int]bool) // the ingestion partitions whose commit lacks its last batch
	take := func(rec *kgo.Record) error {
		b, err := record.ParseBatch(rec.Value)
		if err != nil {
			// Most likely another program wrote this record. If a processor wrote it, the
			// audit will report its likes as missing.
			return nil
		}
		for _, d := range b.Deltas {
			if !c.published(d.Video, max(d.Pane, frontier)) {
				open(&d, rec.Offset)
			}
		}
		for len(progress) < b.IngestionPartitions {
			progress = append(progress, record.IngestionProgress{})
		}
		if !b.Last {
			begun[b.IngestionPartition] = true
			return nil
		}
		delete(begun, b.IngestionPartition)
		i := &progress[b.IngestionPartition]
		if !i.Known || b.Watermark > i.Watermark {
			i.Watermark = b.Watermark
		}
		i.Known, i.Next, i.Topic, i.Base = true, b.To, b.IngestionTopic, b.Base
		progress = withoutGone(progress, &b)
		frontier = max(frontier, least(progress, b.PaneMS))
		return nil
	}
	err := reader.All(ctx, a.cfg.Kafka, a.cfg.Brokers, r, take)
	for n := 0; err == nil && len(begun) > 0 && n < cutAttempts; n++ { // bounded, since Kafka may have lost the batch
		err = a.readOn(ctx, &r, take)
	}
	for _, i := range progress {
		o.next = append(o.next, i.Next-i.Base)
	}
	return err
}

// readOn reads what follows a range, up to the partition's present end, and moves the range there.
func (a *auditor) readOn(ctx context.Context, r *reader.Range, see func(*kgo.Record) error) error {
	now, err := a.settled(ctx, r.Topic)
	if err != nil {
		return err
	}
	if int(r.Partition) >= len(now) {
		return fmt.Errorf("the number of partitions of %s has just changed", r.Topic)
	}
	r.From, r.To = r.To, now[r.Partition].To
	return reader.All(ctx, a.cfg.Kafka, a.cfg.Brokers, *r, see)
}

// withoutGone drops the ingestion partitions that no longer exist, because their topic
// was created again with fewer partitions. It drops them only after a batch has come
// from every partition of the new topic.
func withoutGone(progress []record.IngestionProgress, b *record.Batch) []record.IngestionProgress {
	for p, i := range progress {
		if old := p >= b.IngestionPartitions; !i.Known || old == (i.Topic == b.IngestionTopic) {
			return progress
		}
	}
	return progress[:b.IngestionPartitions]
}

// least returns the pane of the earliest watermark, or record.Never if a partition has no watermark yet.
func least(progress []record.IngestionProgress, paneMS int64) int64 {
	low := progress[0].Watermark
	for _, i := range progress {
		if !i.Known {
			return record.Never
		}
		low = min(low, i.Watermark)
	}
	return record.Pane(low, paneMS)
}

// offsets returns, for each partition of a topic, the range of offsets that can be read now.
func (a *auditor) offsets(ctx context.Context, topic string) ([]reader.Range, error) {
	start, err := a.list.Start(ctx, topic)
	if err == nil {
		err = start.Error()
	}
	var end kadm.ListedOffsets
	if err == nil {
		end, err = a.list.Stable(ctx, topic)
	}
	if err == nil {
		err = end.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	all := make([]reader.Range, len(end[topic]))
	for p := range all {
		from, to := start[topic][int32(p)].Offset, end[topic][int32(p)].Offset
		all[p] = reader.Range{Topic: topic, Partition: int32(p), From: from, To: to}
	}
	return all, nil
}

// settled is like [auditor.offsets], but first waits until the transactions that are open in the topic have ended.
func (a *auditor) settled(ctx context.Context, topic string) ([]reader.Range, error) {
	const patience = time.Minute
	_, _, err := a.list.SettledEnds(ctx, patience, topic)
	if errors.Is(err, wait.ErrTooLong) {
		return nil, fmt.Errorf(`a transaction in %s has been open for over %v: see "counter transactions"`, topic, patience)
	}
	if err != nil {
		return nil, fmt.Errorf("wait for the transactions in %s: %w", topic, err)
	}
	return a.offsets(ctx, topic)
}

// used is like [auditor.offsets], but leaves out partitions that processors do not use. Such partitions
// exist if somebody has added partitions to the repartition topic or to the changelog. They stay empty.
func (a *auditor) used(ctx context.Context, topic string) ([]reader.Range, error) {
	t := a.cfg.Topics
	ranges, err := a.offsets(ctx, topic)
	if err != nil || topic != t.Repartition && topic != t.Changelog {
		return ranges, err
	}
	other := t.Repartition
	if topic == other {
		other = t.Changelog
	}
	others, err := a.offsets(ctx, other)
	return ranges[:min(len(ranges), len(others))], err
}
