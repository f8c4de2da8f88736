package feed

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kv"
)

// write is a use of the disk by another goroutine. Until it has ended, nothing else may write to the disk, and the
// history must not change.
type write struct {
	began time.Time
	left  int         // the changed videos that it does not write
	done  chan error  // gets the result
	end   func(error) // takes the result, in the feed's goroutine
}

func (s *saver) begin(work func() error, end func(error)) {
	w := &write{began: time.Now(), left: s.intake.counts.Unsaved(), done: make(chan error, 1), end: end}
	s.writing = w
	go func() { w.done <- work() }()
}

// await ends the write under way, if there is one.
func (s *saver) await() {
	if w := s.writing; w != nil {
		s.writing = nil
		w.end(<-w.done)
	}
}

// outrun reports whether so many videos have changed during a write that the feed must wait for it.
func (s *saver) outrun() bool {
	return s.writing != nil && s.intake.counts.Unsaved()-s.writing.left >= mostMeanwhile
}

// stalledAfter is how long a write may take before the disk counts as failing.
const stalledAfter = 30 * time.Second

var errStalled = fmt.Errorf("a write has not ended within %v: check the disk", stalledAfter)

// endIfDone is like [saver.await], but does not wait.
func (s *saver) endIfDone() {
	switch w := s.writing; {
	case w == nil:
	case len(w.done) > 0:
		s.await()
	case time.Since(w.began) >= stalledAfter && !s.failing():
		s.report(errStalled)
	}
}

// beginProbe begins to find out how the disk is.
func (s *saver) beginProbe() {
	disk := s.cfg.Store
	if disk == nil {
		return
	}
	probe := func() error {
		if err := disk.Open(); err != nil {
			return err
		}
		return disk.Write(nil)
	}
	s.begin(probe, func(err error) {
		s.probed = time.Now()
		s.report(err)
	})
}

// beginSave begins to write all changes.
func (s *saver) beginSave() {
	asked := s.asked
	s.asked = nil
	answer := func() {
		if asked != nil {
			close(asked)
		}
	}
	if s.holds == nothing || s.cursor.phase == waiting {
		answer()
		return
	}
	s.at = time.Now()
	if s.cursor.phase == live {
		s.intake.erasures.Forget(s.at.Add(-keepErasures))
	}
	end := func(err error) {
		s.report(err)
		answer()
	}
	changed, err := s.takeCounts()
	if err != nil {
		end(err)
		return
	}
	state := resume.State{Format: resume.Format, Pane: s.cfg.Pane, At: s.at.UTC(), Topics: s.cursor.topics(),
		Summary: changed.Summary, Away: maps.Clone(s.intake.erasures), Newest: s.cursor.newest,
		Rewound: s.cursor.rewound, Backfilled: s.cursor.backfilled}
	if old := s.cursor.beforeGap; old != nil {
		state.Topics = old.Topics
		state.At = old.At
		state.Newest = old.Newest
	}
	offsets, complete, erased := maps.Clone(s.cursor.next), s.cursor.hasAll(), s.intake.erased
	s.intake.erased = false
	s.beginWrite(state, changed, func(written bool, err error) {
		if written {
			s.offsets = offsets
			s.complete = complete && err == nil
		} else {
			changed.Failed()
			s.intake.erased = s.intake.erased || erased
		}
		end(err)
	})
}

// takeCounts makes the disk ready for a write, and returns the counts to write.
func (s *saver) takeCounts() (*counts.Save, error) {
	if err := s.prepare(); err != nil {
		return nil, err
	}
	return s.intake.counts.BeginSave()
}

// beginHistorySave begins to write the history alone. The disk keeps the counts and the offsets of the last save, so
// after a crash the history takes some final counts again, which changes nothing. The situation must not be urgent.
func (s *saver) beginHistorySave() {
	state := s.saved
	state.At = time.Now().UTC()
	state.Rewound = s.cursor.rewound
	state.Backfilled = s.cursor.backfilled
	s.beginWrite(state, nil, func(_ bool, err error) { s.report(err) })
}

// beginWrite begins to encode and write the history's changes, with a state that lacks only the history's part, and
// with counts, which may be nil. The state must share nothing that the feed changes. The write can fail after the rows
// are written.
func (s *saver) beginWrite(state resume.State, changed *counts.Save, end func(written bool, err error)) {
	h, before := s.intake.history.Load(), s.saved.History
	var row kv.Row
	written := false
	work := func() error {
		var closed, newest []kv.Row
		closed, state.History = h.Changed()
		row = state.Row()
		if changed != nil {
			newest = changed.Rows()
		}
		if err := s.cfg.Store.Write(slices.Concat([]kv.Row{row}, closed, newest)); err != nil {
			return err
		}
		written = true
		if changed != nil {
			changed.Written()
		}
		return h.ClearDropped(&before, &state.History)
	}
	s.begin(work, func(err error) {
		if written {
			h.Saved()
			s.stateBytes = len(row.Value)
		}
		if err == nil { // or else the next save clears the dropped periods
			s.saved = state
		}
		end(written, err)
	})
}
