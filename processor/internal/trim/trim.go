// Package trim decides which records a task of PARTITION or VIEWER deletes from its input. It has no clock and no I/O.
//
// It never asks for a record's timestamp, which a producer may have set to anything. Instead, the task now and then
// makes a note of progress, such as "by 12:00, I had committed all before offset 500". Those records are deleted once
// the note is a retention older than COUNT's first unpublished pane. Each leader passes its notes on to the next, in
// the metadata of the group's offset. Forgetting a note is always safe, since a later one covers its records too.
//
// VIEWER must find the sums of each intent that it may read again, or it would count that intent twice. So PARTITION
// uses no note that is later than the last one by which VIEWER has deleted.
//
// All times are on the brokers' clock.
//
// The retention is a margin for audits, idempotency keys and the rebuilding of a lost topic. If the notes are lost,
// it begins again. PARTITION does not wait for a VIEWER that leaves the deleting to Kafka, or that may not delete.
package trim

import (
	"slices"
	"time"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
)

// MaxNotes is more than a working fleet needs, and keeps an offset's metadata well below Kafka's limit of 4 KiB.
const MaxNotes = 36

// Planner holds the notes of one partition. Its schedule may change between two calls.
type Planner struct {
	retention.Schedule
	// Likes is set for the ingestion topic. Its last old record stays, because the time of that record tells an audit
	// that a quiet partition has lost nothing since.
	Likes bool

	state   offsetmeta.Trim // a slice of notes is never changed, since State hands it out
	start   int64           // the partition's first offset, as last seen
	overdue time.Time       // since when this leader has had overdue records; zero if it has none
}

// Facts are what a task knows when it trims.
type Facts struct {
	Position int64     // the task has committed all records before this offset
	CaughtUp time.Time // the task has committed all that its partition had by then; zero if that is not known
	Final    time.Time // the start of COUNT's first unpublished pane; zero if that is not known
	// Viewers has what each task of VIEWER states. It is empty unless PARTITION has to wait for them.
	Viewers []offsetmeta.Trim
	Intents retention.Schedule // by which those tasks trim
}

// Inherit takes over what the predecessor has stated. It comes before all other calls.
func (p *Planner) Inherit(before offsetmeta.Trim) { p.state = before }

// State returns what the task states. The caller sets Active.
func (p *Planner) State() offsetmeta.Trim { return p.state }

// Note takes the task's position, and makes a note if one is due.
func (p *Planner) Note(now time.Time, position int64) {
	// The position may have gone back, and so may the clock.
	p.forget(func(n offsetmeta.Progress) bool { return n.Next > position || n.At.After(now.Add(p.Lag())) })
	notes := p.state.Notes
	at := now.Add(time.Second - 1).Truncate(time.Second)
	if len(notes) > 0 {
		last := notes[len(notes)-1]
		// VIEWER also notes a position that has not moved, because PARTITION follows the times of its notes.
		if at.Sub(last.At) < p.Spacing() || p.Likes && last.Next == position {
			return
		}
	}
	notes = append(slices.Clone(notes), offsetmeta.Progress{At: at, Next: position})
	if len(notes) > MaxNotes {
		notes = thin(notes)
	}
	p.state.Notes = notes
}

// thin removes the note that leaves the shortest gap. If the oldest went, none might ever get old enough in a trim
// that always lags.
func thin(notes []offsetmeta.Progress) []offsetmeta.Progress {
	gap := func(i int) time.Duration { return notes[i+1].At.Sub(notes[i-1].At) }
	least := 1
	for i := 2; i < len(notes)-1; i++ {
		if gap(i) < gap(least) {
			least = i
		}
	}
	return slices.Delete(notes, least, least+1)
}

// Lost takes a loss that was noticed at the given instant, after which new records get the offsets from first on.
func (p *Planner) Lost(noticed time.Time, first int64) {
	p.forget(func(n offsetmeta.Progress) bool { return n.Next > first && !n.At.After(noticed.Add(p.Margin())) })
}

func (p *Planner) forget(wrong func(offsetmeta.Progress) bool) {
	if slices.ContainsFunc(p.state.Notes, wrong) {
		p.state.Notes = slices.DeleteFunc(slices.Clone(p.state.Notes), wrong)
	}
}

// Begins takes the first offset of the partition, before and after a deletion. Of the notes whose records are gone,
// only the newest stays.
func (p *Planner) Begins(start int64) {
	p.start = start
	if used := p.firstPending() - 1; used >= 0 {
		p.state.Notes = p.state.Notes[used:]
		p.state.Until = p.state.Notes[0].At
	}
}

// firstPending returns the index of the oldest note that still has records to delete, or the number of notes.
func (p *Planner) firstPending() int {
	if i := slices.IndexFunc(p.state.Notes, func(n offsetmeta.Progress) bool { return p.below(n) > p.start }); i >= 0 {
		return i
	}
	return len(p.state.Notes)
}

// below returns the offset before which a note lets records go.
func (p *Planner) below(n offsetmeta.Progress) int64 {
	if p.Likes {
		return n.Next - 1
	}
	return n.Next
}

// Below returns the offset before which records are to be deleted. It is the partition's start if none are.
func (p *Planner) Below(f Facts) int64 {
	for _, n := range slices.Backward(p.state.Notes) {
		if p.hindrance(n, f) == "" {
			return max(p.below(n), p.start)
		}
	}
	return p.start
}

// hindrance returns why a note cannot be used yet, or "" if it can.
func (p *Planner) hindrance(n offsetmeta.Progress, f Facts) offsetmeta.Hindrance {
	switch old := n.At.Add(p.Keep); {
	case n.Next > f.Position:
		return offsetmeta.TaskBehind
	case old.After(f.CaughtUp): // in a backlog, VIEWER still looks back at the intents before the one that it handles
		return offsetmeta.TaskBehind
	case old.After(f.Final):
		return offsetmeta.CountBehind
	case slices.ContainsFunc(f.Viewers, func(v offsetmeta.Trim) bool { return p.waitsFor(v, n) }):
		return offsetmeta.ViewerBehind
	}
	return ""
}

func (p *Planner) waitsFor(viewer offsetmeta.Trim, n offsetmeta.Progress) bool {
	return viewer.Active && n.At.Add(p.Margin()).After(viewer.Until)
}

// Review ends a trim. The facts are nil if a request has failed. It reports whether records are overdue, and
// whether this leader has seen that for so long that the state has a [offsetmeta.Stall].
func (p *Planner) Review(now time.Time, f *Facts) (overdue, stalled bool) {
	cause := p.causeOfDelay(now, f)
	if cause == "" {
		p.overdue, p.state.Stall = time.Time{}, offsetmeta.Stall{}
		return false, false
	}
	if p.overdue.IsZero() {
		p.overdue = now
	}
	// After an outage, records are overdue at once, and the fleet needs a while to catch up.
	stalled = now.Sub(p.overdue) >= max(p.Interval(), time.Minute)
	if stalled && p.state.Stall.Cause == "" {
		p.state.Stall.Since = p.overdue
	}
	if !p.state.Stall.Since.IsZero() {
		p.state.Stall.Cause = cause
	}
	return true, stalled
}

// causeOfDelay returns why the partition has records that a working fleet would have deleted, or "" if it has none.
func (p *Planner) causeOfDelay(now time.Time, f *Facts) offsetmeta.Hindrance {
	// The newest overdue note shows the root cause. An older one may wait for a VIEWER that itself waits for COUNT.
	var n offsetmeta.Progress
	for _, pending := range p.state.Notes[p.firstPending():] {
		if now.Sub(pending.At) > p.LikesGone() {
			n = pending
		}
	}
	if n.At.IsZero() {
		return ""
	}
	if f == nil {
		return offsetmeta.RequestFailed
	}
	cause := p.hindrance(n, *f)
	// A VIEWER that has begun its notes anew lags for one retention, and needs no help.
	stuck := func(v offsetmeta.Trim) bool {
		works := len(v.Notes) > 0 && now.Sub(v.Notes[len(v.Notes)-1].At) <= f.Intents.Lag()
		return p.waitsFor(v, n) && (!works || v.Stall.Cause != "")
	}
	if cause == offsetmeta.ViewerBehind && !slices.ContainsFunc(f.Viewers, stuck) {
		return ""
	}
	return cause
}
