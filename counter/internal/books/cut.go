package books

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// Cut is a snapshot of the fleet's progress. It determines which likes must be in final counts, and which are open.
type Cut struct {
	Pane   time.Duration
	Owners []Owner // by repartition partition
}

// Owner describes what a repartition partition has published, and which likes
// of its videos are accounted for. A like is accounted for if it is open or published.
type Owner struct {
	Position record.Position
	// Open holds the likes that are summed and not yet published. A like is listed
	// under the pane of its event time, even if it is late. Only [Source.Cut] fills it.
	Open map[VideoPane]record.Count
	// next holds an offset for each ingestion partition: each like before that offset
	// is either open, or in a final count that the position covers.
	next []int64
}

// VideoPane names a pane of a video.
type VideoPane struct {
	Video string
	Pane  int64
}

// Published reports whether the given pane has been published for a video.
func (c *Cut) Published(video string, pane int64) bool { return c.owner(video).published(video, pane) }

// Summed returns the offset in an ingestion partition up to which the likes of a video are accounted for.
func (c *Cut) Summed(video string, ingestion int32) int64 { return c.owner(video).summed(ingestion) }

// Bounds returns the least and the greatest offset up to which likes of an
// ingestion partition are accounted for. The two can differ, because one repartition
// partition may be a commit or two ahead of another.
func (c *Cut) Bounds(ingestion int32) (low, high int64) {
	for i := range c.Owners {
		next := c.Owners[i].summed(ingestion)
		if i == 0 || next < low {
			low = next
		}
		high = max(high, next)
	}
	return low, high
}

func (c *Cut) owner(video string) *Owner { return &c.Owners[record.Partition(video, len(c.Owners))] }

func (o *Owner) published(video string, pane int64) bool {
	return pane < o.Position.Published || pane == o.Position.Published && video <= o.Position.Cursor
}

func (o *Owner) summed(ingestion int32) int64 {
	if int(ingestion) >= len(o.next) {
		return 0
	}
	return o.next[ingestion]
}

// Cut reads the newest position of each repartition partition, and the likes that it does not cover.
func (s Source) Cut(ctx context.Context) (*Cut, error) {
	changelog, err := s.UsedRangesCutShort(ctx, s.Topics.Changelog)
	if err != nil {
		return nil, err
	}
	c := &Cut{Owners: make([]Owner, len(changelog))}
	for p := range c.Owners {
		if err := RetryIfDeleted(func() error { return s.cutPartition(ctx, c, int32(p)) }); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (s Source) cutPartition(ctx context.Context, c *Cut, partition int32) error {
	pos, _, err := s.Position(ctx, partition)
	if err != nil {
		return err
	}
	open := make(map[VideoPane]record.Count)
	o, err := s.CutAt(ctx, partition, len(c.Owners), pos, func(d *record.Delta, _ int64) {
		if n := open[VideoPane{d.Video, d.Pane}]; d.Count != (record.Count{}) {
			n.Add(d.Count)
			open[VideoPane{d.Video, d.Pane}] = n
		}
	})
	o.Open = open
	c.Owners[partition], c.Pane = o, time.Duration(pos.PaneMS)*time.Millisecond
	return err
}

// CutAt cuts one of a number of repartition partitions at a position. It passes the likes that the position does not
// cover to open, in order, and with the offset of their record. They are those of whole commits, unless it fails.
func (s Source) CutAt(
	ctx context.Context, partition int32, owners int, pos record.Position, open func(*record.Delta, int64),
) (Owner, error) {
	// COUNT has read only what no open transaction hides. So a range that is listed after the position was read has all
	// records that the position covers.
	repartition, err := s.UsedRangesCutShort(ctx, s.Topics.Repartition)
	if err != nil {
		return Owner{}, err
	}
	if len(repartition) != owners {
		return Owner{}, fmt.Errorf("the number of partitions of %s has just changed", s.Topics.Repartition)
	}
	r := repartition[partition]
	r.From = pos.Replay
	f := newFold(pos, open)
	err = s.Read(ctx, r, f.take)
	if err == nil && len(f.begun) > 0 {
		err = s.finishCommits(ctx, r, f)
	}
	return f.result(), err
}

// finishCommits reads the rest of the commits that the end of a range divides. A large commit has several batches, and
// only the last says which likes they cover. If another task's transaction began between them, the range may end there.
func (s Source) finishCommits(ctx context.Context, r reader.Range, f *fold) error {
	now, err := s.Ranges(ctx, r.Topic)
	if err != nil {
		return err
	}
	if int(r.Partition) < len(now) {
		r.From, r.To = r.To, now[r.Partition].To
		f.finishing = true
		err = s.Read(ctx, r, f.take)
	}
	if err == nil && len(f.begun) > 0 {
		return fmt.Errorf("%s/%d has only a part of a commit, so Kafka or a copy has lost the rest: "+
			`try again once the processors count; if they do not, "counter status" shows the reason`, r.Topic,
			r.Partition)
	}
	return err
}

// fold takes the repartition topic from a position's replay offset on, and applies the documented
// rule: a like counts in its own pane, or, if that pane has closed, in the first open pane.
// The deltas of a record are folded before its watermark is applied. It performs no I/O.
type fold struct {
	owner    Owner
	open     func(*record.Delta, int64) // gets the likes that are not published
	progress []record.IngestionProgress
	frontier int64
	begun    map[int]bool // the ingestion partitions whose commit lacks its last batch
	// finishing makes it ignore commits that have not begun, since the next end might divide those.
	finishing bool
}

func newFold(pos record.Position, open func(*record.Delta, int64)) *fold {
	return &fold{
		owner: Owner{Position: pos}, open: open, progress: slices.Clone(pos.Ingestion), frontier: pos.Frontier,
		begun: make(map[int]bool),
	}
}

func (f *fold) take(rec *kgo.Record) error {
	b, err := record.ParseBatch(rec.Value)
	// Most likely another program wrote a record that is no batch. If a processor wrote it, the
	// audit will report its likes as missing.
	if err != nil || f.finishing && !f.begun[b.IngestionPartition] {
		return nil
	}
	for _, d := range b.Deltas {
		if !f.owner.published(d.Video, max(d.Pane, f.frontier)) {
			f.open(&d, rec.Offset)
		}
	}
	for len(f.progress) < b.IngestionPartitions {
		f.progress = append(f.progress, record.IngestionProgress{})
	}
	if !b.Last {
		f.begun[b.IngestionPartition] = true
		return nil
	}
	delete(f.begun, b.IngestionPartition)
	i := &f.progress[b.IngestionPartition]
	if !i.Known || b.Watermark > i.Watermark {
		i.Watermark = b.Watermark
	}
	i.Known, i.Next, i.Topic, i.Base = true, b.To, b.IngestionTopic, b.Base
	f.progress = withoutGone(f.progress, &b)
	f.frontier = max(f.frontier, least(f.progress, b.PaneMS))
	return nil
}

func (f *fold) result() Owner {
	o := f.owner
	for _, i := range f.progress {
		o.next = append(o.next, i.Next-i.Base)
	}
	return o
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
