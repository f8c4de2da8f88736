package window

import (
	"errors"
	"fmt"
	"time"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// ErrForeign is the error of Fold for a record that does not belong to the counter's partition of
// the repartition topic. Fold refuses a record if it is not a batch, if its pane length differs
// from the counter's, if it has more likes than can be counted, or if it does not continue its
// chain (see [ErrGap]). A refused record leaves the counter unchanged. The caller may go on with
// the next record: if the refused record had likes, a later Fold notices the gap in the chain.
var ErrForeign = errors.New("unexpected record in the repartition topic")

// ErrGap wraps [ErrForeign] for a record that does not begin where the previous
// record of its ingestion partition ended. (The first record must begin at 0.) Either
// earlier batches are missing, or the record repeats likes that were already folded.
var ErrGap = fmt.Errorf("%w: these sums do not begin where the previous ones ended", ErrForeign)

// Counter is COUNT's core. It folds one partition of the repartition topic into panes, and plans what
// to publish. It folds each record's deltas first, and then the record's watermark, which may move the
// frontier. A like counts in its own pane, unless that pane is before the frontier already. In that case the like
// is late, and is counted in the first open pane. Kafka Streams and Flink would drop a late like; here it counts in
// exactly one window of each length. Only records move the frontier, so the pane of each like depends on the
// topic's contents alone, not on a clock. Therefore a replay from [Position.Replay], with the progress in
// [Position.At], puts every like into the same pane as before.
//
// The active task and a standby task fold records in the same way. The active task also calls Plan,
// writes the [Chunk], and calls Apply once the chunk is committed. A standby calls Follow with the
// positions that the active task has committed. Fold may be called between Plan and Apply.
//
// One goroutine drives a Counter. Unless Limit sets a bound, the Counter's
// memory grows with the number of videos that have unpublished likes.
type Counter struct {
	length   time.Duration
	pos      Position // the position of the last call of Apply or Follow
	progress Progress // the result of folding all records before the offset c.next; Fold changes it in place
	next     int64
	newest   likes.Pane // the newest pane with likes; running counts treat it as the current pane
	folded   uint64     // number of all likes and unlikes folded; an upper bound of each single sum
	panes    openPanes
	videos   tallies
	queues   runningQueues
	part     part // the range of videos that the counter holds

	// epoch grows with each call of Follow, which means that another task may have changed the store.
	// A video that was looked up in the store during an earlier epoch must be looked up again.
	epoch   uint64
	taken   loan.Book // the ids that TakeRunning has returned
	ids     []string  // this field and the next two are the buffers of lookUp
	answers []Video
	states  []*Video
	spare   *chunkMemory // memory of the last applied chunk; nil while a new chunk uses it
}

// NewCounter returns a Counter that starts to fold at pos.Replay.
func NewCounter(pos Position) *Counter {
	return &Counter{
		length:   pos.Pane,
		pos:      pos,
		progress: pos.At.clone(),
		next:     pos.Replay,
		newest:   likes.Never,
		videos:   tallies{byID: newIndex(), mostIdle: maxIdle},
		epoch:    1,
	}
}

// Next returns the lowest offset that Fold accepts. If the topic has no data
// record there, the caller continues with the first data record after that offset.
func (c *Counter) Next() int64 { return c.next }

// Position returns the last position that was applied or followed.
func (c *Counter) Position() Position { return c.pos }

// Frontier returns the first pane that is still open, or Never if that is not
// known yet.
func (c *Counter) Frontier() likes.Pane { return c.progress.Frontier }

// IngestionPartitions returns how many ingestion partitions decide the frontier.
func (c *Counter) IngestionPartitions() int { return c.progress.partitions() }

// Slowest returns the ingestion partition that holds back the frontier, and its
// watermark. The watermark is the zero time if the partition has not sent one yet.
func (c *Counter) Slowest() (partition int, watermark time.Time) {
	marks := c.progress.Ingestion
	for i, m := range marks {
		if !m.Known {
			return i, time.Time{}
		}
		if m.Watermark < marks[partition].Watermark {
			partition = i
		}
	}
	if len(marks) == 0 {
		return 0, time.Time{}
	}
	return partition, time.UnixMilli(marks[partition].Watermark)
}

// Due reports whether there is something to publish. If the due panes have no likes, the publication consists only of a
// new position.
func (c *Counter) Due() bool { return c.progress.Frontier > c.pos.Published }

// DuePanes returns the number of panes that are due and have unpublished likes.
func (c *Counter) DuePanes() int { return c.panes.search(c.progress.Frontier) }

// FoldResult is what one call of Fold counted.
type FoldResult struct {
	From    int    // the ingestion partition that the batch came from
	Likes   uint64 // number of likes counted, excluding likes that are already published
	Late    uint64 // how many of Likes count in a later pane than their own
	Unlikes uint64 // number of unlikes counted, excluding unlikes that are already published
}

// Fold folds the record at offset. It skips a record that was written for an
// earlier topic of the same name. Its error wraps [ErrForeign].
func (c *Counter) Fold(offset int64, value []byte) (FoldResult, error) {
	c.taken.End()
	loan.Clear(c.answers)
	b, err := ParseBatch(value)
	if err != nil {
		return FoldResult{}, fmt.Errorf("add up offset %d: %w: %w", offset, ErrForeign, err)
	}
	if !b.For(c.pos.From) {
		c.next = offset + 1
		return FoldResult{}, nil
	}
	if err := c.check(offset, &b); err != nil {
		return FoldResult{}, fmt.Errorf("add up offset %d: %w", offset, err)
	}
	folded := FoldResult{From: b.IngestionPartition}
	var current *pane
	number := likes.Never
	for d := range c.videos.expect(&b) {
		p := max(d.Pane, c.progress.Frontier)
		if c.pos.covers(p, d.ID) {
			continue
		}
		if current == nil || number != p {
			current, number = c.pane(p, offset), p
		}
		if !c.part.has(d.ID) || c.part.lacks(p) {
			continue
		}
		if p != d.Pane {
			d.Late = d.Likes
		}
		n, by := d.split(d.Kind)
		folded.Likes += n.Likes
		folded.Late += n.Late
		folded.Unlikes += n.Unlikes
		t := c.tallyOf(d.hash, d.ID)
		if c.videos.add(t, p, n, by) {
			current.add(t)
		}
		switch {
		case c.part.cut:
		case d.Kind.InWindows():
			c.queues.add(t, d.Likes+d.Unlikes)
		default:
			c.queues.addLast(t)
		}
	}
	c.videos.shed()
	c.folded += b.sum
	c.progress.merge(&b)
	c.next = offset + 1
	return folded, nil
}

// check returns an error unless the batch may be folded next.
func (c *Counter) check(offset int64, b *Batch) error {
	if offset < c.next {
		panic(fmt.Sprintf("window: the record at repartition offset %d is added out of order, after offset %d",
			offset, c.next-1))
	}
	if b.Pane != c.length {
		return fmt.Errorf("%w: the record has panes of %v, but this processor counts in panes of %v", ErrForeign, b.Pane, c.length)
	}
	if b.sum > maxLikes-c.folded {
		return fmt.Errorf("%w: adding %d likes to the %d likes before it would overflow the count",
			ErrForeign, b.sum, c.folded)
	}
	return c.progress.follows(b)
}

func (c *Counter) pane(number likes.Pane, offset int64) *pane {
	p := c.panes.find(number)
	if p == nil {
		p = &pane{number: number, from: offset, at: c.progress.clone()}
		c.panes.add(p)
		c.newest = max(c.newest, number)
	}
	return p
}

// Apply notes that a chunk was committed, and empties the chunk except for its position.
func (c *Counter) Apply(chunk *Chunk) {
	for i := range chunk.Panes {
		p := &chunk.Panes[i]
		for j, t := range p.own {
			if j%lookup == 0 {
				c.videos.prefetch(p.own[j:min(j+lookup, len(p.own))])
			}
			// If a video had only one like in the pane, it will probably get none in the next pane. So it is
			// not worth keeping that video's published state in memory.
			if v := &p.Values[j].Video; t.details != nil || v.At(p.Pane).Likes > 1 {
				c.videos.remember(t, v, c.epoch)
			}
			t.sent(p.sent[j])
		}
	}
	c.publish(chunk.Position)
	c.part.done = chunk.endsPart
	c.recycle(chunk)
}

// Fits reports whether the counter, after a call of Follow with pos, holds the same counts as a replay
// from pos. Fits returns false if this counter and the task that wrote pos have folded different records, which is
// possible after Kafka has lost records. Fits also returns false if it cannot find out whether the records were the
// same.
func (c *Counter) Fits(pos *Position) bool {
	if pos.Identity != c.pos.Identity || pos.before(&c.pos) {
		return false
	}
	if pos.Replay == c.pos.Replay && pos.At.equal(&c.pos.At) {
		return true
	}
	offset, at := c.replayFrom(pos.Published)
	return pos.Replay == offset && pos.At.equal(&at)
}

// Follow notes that the active task has committed pos, and drops the counts
// that are published as of pos. If pos also covers likes that have not been folded yet,
// Fold will skip those likes. Follow panics if pos is behind the last position, because the
// counter has already dropped the likes that the last position covers.
func (c *Counter) Follow(pos Position) {
	c.epoch++
	c.publish(pos)
	if pos.Cursor == "" {
		c.queues.compact() // a standby never calls TakeRunning, so published videos would otherwise stay in its queues
	}
}

func (c *Counter) publish(pos Position) {
	if pos.before(&c.pos) {
		panic(fmt.Sprintf("window: position goes back from pane %s cursor %q replay %d to pane %s cursor %q replay %d",
			name(c.pos.Published), c.pos.Cursor, c.pos.Replay, name(pos.Published), pos.Cursor, pos.Replay))
	}
	c.pos = pos
	c.dropPacked()
	for _, p := range c.panes.removeBefore(pos.Published) {
		c.drop(p.videos)
	}
	if pos.Cursor == "" {
		return
	}
	if p := c.panes.find(pos.Published); p != nil {
		c.drop(p.upTo(pos.Cursor))
	}
}

// drop removes the counts of one pane from the given videos. All earlier panes must have been dropped.
func (c *Counter) drop(published []*tally) {
	defer c.videos.forget()
	for i, t := range published {
		if i%lookup == 0 {
			c.videos.prefetch(published[i:min(i+lookup, len(published))])
		}
		c.videos.dropOldest(t)
	}
}

// replayFrom returns where a replay begins once all panes before the given one
// are published: an offset, and the progress before the record at that offset.
func (c *Counter) replayFrom(published likes.Pane) (int64, Progress) {
	offset, at := c.next, c.progress
	if p := c.panes.oldest(published); p != nil {
		offset, at = p.from, p.at
	}
	if offset < c.pos.Replay {
		return c.pos.Replay, c.pos.At // the replay offset never goes back: earlier records may be deleted
	}
	return offset, at.clone()
}
