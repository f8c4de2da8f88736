package feed

import (
	"maps"
	"slices"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
)

// write is a use of the disk by another goroutine. Until it has ended, nothing else may write to the disk, and the
// history must not change.
type write struct {
	done chan error  // gets the result
	end  func(error) // takes the result, in the feed's goroutine
}

func (s *saver) begin(work func() error, end func(error)) {
	w := &write{done: make(chan error, 1), end: end}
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

// endIfDone is like [saver.await], but does not wait.
func (s *saver) endIfDone() {
	if s.writing != nil && len(s.writing.done) > 0 {
		s.await()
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

// beginSave begins to write all changes. It calls ended when the attempt is over, with success or not.
func (s *saver) beginSave(ended func()) {
	if s.holds == nothing || s.cursor.phase == waiting {
		ended()
		return
	}
	s.at = time.Now()
	if s.cursor.phase == live {
		s.intake.erasures.Forget(s.at.Add(-keepErasures))
	}
	end := func(err error) {
		s.report(err)
		ended()
	}
	snap, err := s.snapshot()
	if err != nil {
		end(err)
		return
	}
	s.begin(func() error { return snap.write(s.cfg.Store) }, func(err error) {
		s.noteResult(snap, err)
		end(err)
	})
}

// snapshot is what a save writes. It shares nothing with the feed but the history.
type snapshot struct {
	counts  *counts.Save
	history *history.History
	state   resume.State
	before  history.State // what the disk has

	offsets  kclient.Offsets
	complete bool // as in saver
	erased   bool // as in intake

	// The write sets these.
	written    bool
	stateBytes int
}

// snapshot makes the disk ready for a write, and returns what to write.
func (s *saver) snapshot() (*snapshot, error) {
	if err := s.prepare(); err != nil {
		return nil, err
	}
	changed, err := s.intake.counts.BeginSave()
	if err != nil {
		return nil, err
	}
	state := resume.State{Format: resume.Format, Pane: s.cfg.Pane, At: s.at.UTC(), Topics: s.cursor.topics(),
		Summary: changed.Summary, Away: maps.Clone(s.intake.erasures), Newest: s.cursor.newest,
		Rewound: s.cursor.rewound, Backfilled: s.cursor.backfilled}
	if old := s.cursor.beforeGap; old != nil {
		state.Topics = old.Topics
		state.At = old.At
		state.Newest = old.Newest
	}
	snap := &snapshot{counts: changed, history: s.intake.history.Load(), state: state, before: s.saved.History,
		offsets: maps.Clone(s.cursor.next), complete: s.cursor.hasAll(), erased: s.intake.erased}
	s.intake.erased = false
	return snap, nil
}

// write encodes the rows, and writes them at once.
func (snap *snapshot) write(disk kv.Store) error {
	closed, periods := snap.history.Changed()
	snap.state.History = periods
	row := snap.state.Row()
	if err := disk.Write(slices.Concat([]kv.Row{row}, closed, snap.counts.Rows())); err != nil {
		return err
	}
	snap.written = true
	snap.stateBytes = len(row.Value)
	snap.counts.Written()
	return snap.history.ClearDropped(&snap.before, &snap.state.History)
}

// noteResult notes what the disk has after a write. What it has refused stays in memory for the next save.
func (s *saver) noteResult(snap *snapshot, err error) {
	if !snap.written {
		snap.counts.Failed()
		s.intake.erased = s.intake.erased || snap.erased
		return
	}
	snap.history.Saved()
	s.complete = snap.complete
	s.offsets = snap.offsets
	s.stateBytes = snap.stateBytes
	if err == nil { // or else the next save clears the dropped periods
		s.saved = snap.state
	}
}
