// Package resume decides what becomes of the counts and the history that a gateway has saved. It has neither a clock
// nor I/O. docs/reference/history.md states its rules for operators.
package resume

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
)

// Recall is the number of past panes whose final counts a feed without saved counts reads at once. A client thus gets
// the last final counts of each video that was liked during those panes.
const Recall = 30

// Layout describes the topics that the feed reads, by name.
type Layout map[string]Shape

// Shape tells a topic from another of its name.
type Shape struct {
	ID         string
	Partitions int
}

// Mark is the first record of a partition after some instant. If there is none, it is the partition's end, without At.
type Mark struct {
	Offset int64
	At     time.Time
}

// Facts are what is known about Kafka and the gateway at one moment.
type Facts struct {
	Now       time.Time
	Topics    likes.Topics
	Pane      time.Duration
	NoHistory bool // it is switched off

	Layout       Layout
	Starts, Ends kclient.Offsets
	// Recent has the first final counts of the last Recall panes, and Unread those of the Recall panes before
	// [State.Latest].
	Recent, Unread map[kclient.Partition]Mark
	Rewritten      bool // Kafka has other records at offsets that the saved state has passed
}

// Verdict says how much of a store is used.
type Verdict int

// These are the verdicts.
const (
	Empty       Verdict = iota // nothing is saved
	Continue                   // the counts and the history go on
	KeepHistory                // the counts are read again
	SetAside                   // the history may be of another fleet, or lack erasures
)

// Decision says how a feed begins.
type Decision struct {
	Verdict Verdict
	Reason  error           // for KeepHistory and SetAside
	From    kclient.Offsets // the first records to read
	History history.State   // is true once those records and all later ones are read
	// Backfilled is as in State, if the history goes on.
	Backfilled Position
	// MayLackErasures is set if tombstones may have expired unread. The history must be compared with the counts.
	MayLackErasures bool
}

// Decide goes on from as much of a saved state as fits the facts. The state may be nil.
func Decide(s *State, f *Facts) Decision {
	d := f.empty()
	if s == nil {
		return d
	}
	if err := s.checkFormat(f); err != nil {
		d.Verdict, d.Reason = SetAside, err
		return d
	}
	d.Reason = s.fits(f)
	if d.Reason != nil && s.Restored == nil && !s.continues(f) {
		if !s.isOfFleet(f) {
			d.Verdict = SetAside
			d.Reason = fmt.Errorf("the history may be of another fleet, or lack erasures: %w", d.Reason)
			return d
		}
		d.MayLackErasures = !f.NoHistory
	}
	d.History = s.History
	d.Backfilled = s.Backfilled
	if d.Reason == nil {
		d.Verdict, d.From = Continue, s.next(f)
	} else {
		d.Verdict = KeepHistory
		d.rewind(s, f)
	}
	if f.NoHistory { // it gets no new counts, and the gap would go unnoticed later
		d.History = history.State{}
		d.Backfilled = Position{}
	}
	if !d.History.Done {
		for window := range likes.Windows {
			d.lacksBefore(window, s.At)
		}
	}
	return d
}

// empty returns the Decision for a feed that has nothing.
func (f *Facts) empty() Decision {
	d := Decision{From: make(kclient.Offsets)}
	for at, end := range f.Ends {
		d.From[at] = f.Starts[at]
		window := f.window(at)
		if window < 0 {
			continue
		}
		recent := f.Recent[at]
		d.From[at] = min(recent.Offset, end) // a Mark may lie in an open transaction
		d.lacksBefore(window, f.Now.Add(-Recall*f.Pane))
		if f.followsDeleted(at, recent) {
			d.lacksBefore(window, cmp.Or(recent.At, f.Now))
		}
	}
	return d
}

// window returns the index in likes.Windows of a partition's final counts, or -1 for running counts.
func (f *Facts) window(at kclient.Partition) int {
	return slices.Index(f.Topics.Aggregations[:], at.Topic)
}

// followsDeleted reports whether Kafka has deleted the record before a mark, which may have been wanted too.
func (f *Facts) followsDeleted(at kclient.Partition, m Mark) bool {
	return f.Starts[at] > 0 && m.Offset <= f.Starts[at]
}

// lacksBefore notes that final counts which were published before an instant may be missing.
func (d *Decision) lacksBefore(window int, at time.Time) {
	d.History.FilledByTopic[window] = max(d.History.FilledByTopic[window], at.UnixMilli())
}

// rewind moves From back to where a saved history ends, so that it gets all later counts and erasures. Reading a count
// again changes nothing. If Kafka has deleted some, the history is complete only after them.
func (d *Decision) rewind(s *State, f *Facts) {
	topics := s.Topics
	if s.Restored != nil {
		topics = s.Restored
	}
	for at := range d.From {
		window := f.window(at)
		if window < 0 {
			continue
		}
		unread, start, saved := f.Unread[at], f.Starts[at], topics[at.Topic]
		next, gap := unread.Offset, f.followsDeleted(at, unread)
		if saved.ID == f.Layout[at.Topic].ID {
			next, gap = min(next, saved.Next[at.N]), saved.Next[at.N] < start
		} else if len(s.History.Periods) > 0 {
			d.History.Done = true // what it had not read of the old topic is not in this one
			d.History.Seam = history.Seam{To: s.At.UnixMilli(), Open: true}
		}
		d.From[at] = min(d.From[at], max(next, start))
		if gap {
			d.History.Seam = history.Seam{To: s.At.UnixMilli(), Open: true}
			d.lacksBefore(window, cmp.Or(unread.At, f.Now))
		}
	}
}

func (s *State) checkFormat(f *Facts) error {
	if s.Format < 1 || s.Format > Format || s.Pane != f.Pane {
		return fmt.Errorf("the counts on disk have format %d and panes of %v, expected format %d and panes of %v",
			s.Format, s.Pane, Format, f.Pane)
	}
	return nil
}

// next returns the saved offsets.
func (s *State) next(f *Facts) kclient.Offsets {
	all := make(kclient.Offsets)
	for name := range f.Layout {
		for n, next := range s.Topics[name].Next {
			all[kclient.PartitionIn(name, n)] = next
		}
	}
	return all
}

// ErrNoCounts is the reason if nothing but the counts is missing, as after [State.DisownCounts].
var ErrNoCounts = errors.New("the disk has no current counts")

// fits returns an error unless the saved counts can go on with these topics.
func (s *State) fits(f *Facts) error {
	for name, topic := range f.Layout {
		if saved, is := s.Topics[name]; is && saved.ID != topic.ID {
			return fmt.Errorf("topic %s has been replaced by a new one", name)
		}
	}
	next := s.next(f)
	for at, saved := range next {
		if saved < f.Starts[at] {
			return fmt.Errorf("partition %v has offsets %d to %d, but the offset saved on disk is %d",
				at, f.Starts[at], f.Ends[at], saved)
		}
	}
	if s.Rewound || f.Rewritten || !f.Ends.Cover(next) {
		return errors.New("the topics have lost counts that are on disk, or Kafka's folder was put back from a copy")
	}
	for name := range f.Layout {
		if _, is := s.Topics[name]; !is {
			return fmt.Errorf("%w of topic %s", ErrNoCounts, name)
		}
	}
	return nil
}

// isOfFleet reports whether one of the topics of final counts is still the same.
func (s *State) isOfFleet(f *Facts) bool {
	return slices.ContainsFunc(f.Topics.Aggregations[:], func(name string) bool {
		return s.Topics[name].ID == f.Layout[name].ID
	})
}

// continues reports whether one of the topics of final counts is still the same, and has all that was not read of it.
// That proves that the fleet is the same, and that no erasure is missed, since each writes to all of these topics.
func (s *State) continues(f *Facts) bool {
	return slices.ContainsFunc(f.Topics.Aggregations[:], func(name string) bool {
		saved := s.Topics[name]
		whole := saved.ID == f.Layout[name].ID
		for at, start := range f.Starts {
			whole = whole && (at.Topic != name || max(saved.Next[at.N], saved.Erased[at.N]) >= start)
		}
		return whole
	})
}
