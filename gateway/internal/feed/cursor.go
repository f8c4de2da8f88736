package feed

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/freshness"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/kclient"
)

// phase is the state of a cursor. Each can be followed by waiting.
type phase int

const (
	waiting  phase = iota // there are no offsets yet, or they no longer hold
	filling               // the counts are read from the start, up to the ends that the topics had then
	resuming              // likewise, from saved counts, which may yet turn out to be outdated
	live                  // each change is passed on
)

// span is a range of final counts that the history lacks.
type span struct {
	next, end int64
	cut       bool // records before it are left out, and its first record will tell up to when
	erased    bool // the history has taken its erasures
}

// spans holds at most one span for each partition. None is empty.
type spans map[kclient.Partition]span

// cursor owns all offsets of the feed. It does no I/O. Only its method progress may be called by other goroutines.
type cursor struct {
	phase  phase
	layout resume.Layout
	next   kclient.Offsets             // the counts include all records before these offsets
	until  kclient.Offsets             // the ends at which the phase becomes live
	epochs map[kclient.Partition]int32 // the leader epoch of the record before next, if known

	newest  int64 // as in resume.State
	rewound bool  // likewise

	// missed are records before next that the history has not taken. What is saved or said of it ends before them.
	missed spans
	// older are records from before the history's beginning, which moves back once they are all read. It is nil unless
	// that is still to come.
	older spans
	// beforeGap is the saved state of a history that may lack erasures, or else nil. Nothing is said of that history,
	// and it is saved with these old offsets, so that the gap is found again after a crash.
	beforeGap *resume.State
	// backfilled is as in resume.State. The history takes no record before it again: a tombstone would erase likes that
	// were backfilled after it, and without its tombstone, an erased count would return.
	backfilled resume.Position

	moved     bool // since the last call of publish
	published atomic.Pointer[freshness.Progress]
}

// isReading reports whether the offsets hold for the named topics.
func (c *cursor) isReading(now resume.Layout, names []string) bool {
	return c.phase != waiting && !slices.ContainsFunc(names, func(n string) bool { return c.layout[n].ID != now[n].ID })
}

// hasRead reports whether all records of a topic before the given offsets have been read.
func (c *cursor) hasRead(topic string, before kclient.Offsets) bool {
	for at, offset := range before {
		if at.Topic == topic && c.next[at] < offset {
			return false
		}
	}
	return true
}

// hasAll reports whether the counts and the history have caught up, and lack no old record.
func (c *cursor) hasAll() bool {
	return c.phase == live && len(c.missed) == 0 && c.older == nil && c.beforeGap == nil
}

func (c *cursor) becomeWaiting() { c.phase = waiting }

func (c *cursor) becomeFilling(from kclient.Offsets, since time.Time) {
	c.phase, c.next, c.epochs = filling, maps.Clone(from), make(map[kclient.Partition]int32)
	c.newest, c.rewound = since.UnixMilli(), false
}

func (c *cursor) becomeResuming(from kclient.Offsets, s *resume.State) {
	c.becomeFilling(from, time.UnixMilli(s.Latest()))
	c.phase = resuming
	for at := range from {
		if epoch, is := s.Topics[at.Topic].Epochs[at.N]; is {
			c.epochs[at] = epoch
		}
	}
}

func (c *cursor) becomeLive() { c.phase, c.moved = live, true }

// aim sets the topics and their ends. New partitions are read from their start.
func (c *cursor) aim(layout resume.Layout, ends kclient.Offsets) {
	c.layout, c.until, c.moved = layout, ends, true
	for at := range ends {
		if _, is := c.next[at]; !is {
			c.next[at] = 0
		}
	}
}

// left returns how many offsets lie before the phase live.
func (c *cursor) left() (n int64) {
	for at, end := range c.until {
		n += max(0, end-c.next[at])
	}
	return n
}

// advance moves past some records of one partition.
func (c *cursor) advance(b batch, inHistory bool) {
	first, last := b.records[0], b.records[len(b.records)-1]
	for _, r := range b.records {
		c.newest = max(c.newest, r.Timestamp.UnixMilli())
	}
	if first.Offset < c.next[b.at] {
		c.rewind(b.at, first.Offset, first.LeaderEpoch)
	}
	if !inHistory {
		c.miss(b.at, first.Offset, last.Offset+1)
	}
	c.seek(b.at, last.Offset+1, last.LeaderEpoch)
}

func (c *cursor) seek(at kclient.Partition, next int64, epoch int32) {
	c.next[at], c.epochs[at], c.moved = next, epoch, true
}

// skip moves past records that cannot be read, or are gone. The epoch is -1 if it is not known.
func (c *cursor) skip(at kclient.Partition, next int64, epoch int32, now time.Time) {
	c.newest = max(c.newest, now.UnixMilli())
	c.seek(at, next, epoch)
}

// rewind moves back to the first record that Kafka has lost.
func (c *cursor) rewind(at kclient.Partition, next int64, epoch int32) {
	c.rewound = true
	c.seek(at, next, epoch)
	for _, all := range []spans{c.missed, c.older} {
		s := all[at]
		s.end = min(s.end, next)
		all.set(at, s)
	}
}

func (c *cursor) forgetEpoch(at kclient.Partition) { delete(c.epochs, at) }

// miss adds records to those that the history has missed. Any between the two are read again, which does no harm.
func (c *cursor) miss(at kclient.Partition, next, end int64) {
	s, is := c.missed[at]
	if !is {
		s = span{next: next, erased: true}
	}
	s.end = end
	c.missed.set(at, s)
}

func (all spans) set(at kclient.Partition, s span) {
	if s.next < s.end {
		all[at] = s
	} else {
		delete(all, at)
	}
}

// setHistory describes another history, which needs the final counts from the given offsets on, and the older ones.
func (c *cursor) setHistory(from kclient.Offsets, older spans) {
	c.missed, c.older, c.moved = make(spans), older, true
	for at, next := range from {
		c.missed.set(at, span{next: next, end: c.next[at]})
	}
}

// markBackfill notes that the history, which lacks no record, gets likes from a backfill.
func (c *cursor) markBackfill() { c.backfilled = resume.Position{Topics: c.topics(), Newest: c.newest} }

// usesOf adds sparesHistory to the uses of a record that the history had taken before its last backfill. The timestamp
// tells such a record from a new one at the same offset, after Kafka has lost some.
func (c *cursor) usesOf(r *kgo.Record, u uses) uses {
	if r.Timestamp.UnixMilli() > c.backfilled.Newest {
		return u
	}
	if then := c.backfilled.Topics[r.Topic]; then.ID == c.layout[r.Topic].ID && r.Offset < then.Next[r.Partition] {
		return u | sparesHistory
	}
	return u
}

// closeGap notes that the history lacks no erasure.
func (c *cursor) closeGap() {
	c.beforeGap = nil
	c.moved = true
}

// fill notes that the history needs nothing more before an offset of one of the cursor's spans.
func (c *cursor) fill(all spans, at kclient.Partition, next int64) {
	s := all[at]
	s.next = max(s.next, next)
	all.set(at, s)
	c.moved = true
}

// date notes that the time of a span's first record is known.
func (c *cursor) date(all spans, at kclient.Partition) {
	all[at] = span{next: all[at].next, end: all[at].end}
}

// finishOlder reports, once, that all older records are read.
func (c *cursor) finishOlder() bool {
	if c.older == nil || len(c.older) > 0 {
		return false
	}
	c.older = nil
	return true
}

// kept returns the offsets before which both the counts and the history have everything.
func (c *cursor) kept() kclient.Offsets {
	kept := maps.Clone(c.next)
	for at, s := range c.missed {
		kept[at] = s.next
	}
	return kept
}

// topics returns the offsets to save. The counts may be ahead of them, since reading a count again changes nothing.
func (c *cursor) topics() map[string]resume.Topic {
	all := make(map[string]resume.Topic)
	for name, shape := range c.layout {
		all[name] = resume.Topic{
			ID: shape.ID, Next: make(map[int32]int64), Epochs: make(map[int32]int32), Erased: make(map[int32]int64),
		}
	}
	for at, next := range c.kept() {
		all[at.Topic].Next[at.N] = next
		if c.missed[at].erased {
			all[at.Topic].Erased[at.N] = c.next[at]
		}
		if epoch, is := c.epochs[at]; is && next == c.next[at] {
			all[at.Topic].Epochs[at.N] = epoch
		}
	}
	return all
}

// publish shows the offsets to other goroutines. Call it only once clients have been told what lies before them.
func (c *cursor) publish() {
	if !c.moved {
		return
	}
	c.moved = false
	p := freshness.Progress{Read: maps.Clone(c.next), CaughtUp: c.phase == live}
	p.History = p.Read
	if len(c.missed) > 0 {
		p.History = c.kept()
	}
	if c.beforeGap != nil {
		p.History = nil
	}
	c.published.Store(&p)
}

func (c *cursor) progress() freshness.Progress { return *c.published.Load() }
