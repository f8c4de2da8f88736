package feed

import (
	"context"
	"sync"
	"time"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kv"
)

const (
	saveEvery = time.Second
	saveAgain = 10 * time.Second // the wait after the disk has failed
	warnAgain = 10 * time.Minute // about a failure that lasts, since its cause may change
)

// On a busy gateway, most changed videos soon change again. So if manyUnsaved have changed, they are saved less often.
const (
	manyUnsaved   = 5000
	mostUnsaved   = 4 * kv.MaxUnsaved // at most 40 MiB
	saveManyEvery = 5 * time.Second
)

// Each save writes the whole state, which lists all periods of the history, and so grows for years on a quiet site. So
// a calm gateway rests between saves, for a time that is proportional to the size of the state.
const (
	stateBytesPerSecond = 1 << 10
	longestRest         = 15 * time.Minute
	probeEvery          = 10 * time.Second // during a rest
	saveWithin          = 15 * time.Second // how long a copy of the history waits for a save
)

// keepErasures is how long a feed that has caught up remembers an erasure. It must
// exceed the time that the feed needs to read all tombstones of the erasure.
const keepErasures = 10 * time.Minute

// holding says what the rows of a disk are to the feed.
type holding int

const (
	nothing     holding = iota // there is no disk, or it is not in use; the history is in memory
	historyOnly                // its counts are outdated, and the next save replaces them all
	everything
)

// copyState says whether the history on the disk must be copied before it changes.
type copyState int

const (
	copyNeedless copyState = iota
	copyDue
	copyDone
)

// saver moves changes from memory to the disk. After a crash, those that it had not saved are read from Kafka again.
type saver struct {
	cfg    *env
	cursor *cursor
	intake *intake

	holds holding
	copy  copyState
	saved resume.State // what the disk has
	at    time.Time    // of the last attempt

	rest   time.Duration // the pause after the last save, as long as the gateway stays calm
	probed time.Time
	wanted chan chan struct{} // asks for a save, and is closed after it

	mu     sync.Mutex // guards warned
	warned time.Time  // when the present failure was last logged
}

func (s *saver) attach(o *opening) {
	s.holds, s.saved, s.at = everything, resume.State{}, time.Time{}
	s.copy = copyNeedless
	if o.saved != nil {
		s.saved = *o.saved
	}
	if o.Verdict == resume.KeepHistory {
		s.disownCounts()
	}
}

// disownCounts notes that the counts on the disk must not be used again.
func (s *saver) disownCounts() {
	s.holds = historyOnly
	s.saved.DisownCounts(s.cfg.Topics.Live)
}

func (s *saver) detach(why error) {
	s.holds = nothing
	s.report(why)
}

// failing reports whether the last use of the disk has failed.
func (s *saver) failing() bool { return s.cfg.status.Get().FolderFailing }

// report publishes how a use of the disk has ended. Any goroutine may call it.
func (s *saver) report(err error) {
	s.cfg.status.Update(func(now *status.Status) { now.FolderFailing = err != nil })
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err == nil && !s.warned.IsZero():
		s.warned = time.Time{}
		s.cfg.Log.Info("counts are written to disk again")
	case err != nil && time.Since(s.warned) >= warnAgain:
		s.warned = time.Now()
		s.cfg.Log.Warn("cannot write counts to disk: they stay in memory, and the history is not saved; trying again",
			"err", err)
	}
}

// probe finds out how the disk is, while nothing is saved.
func (s *saver) probe() {
	if s.cfg.Store == nil {
		return
	}
	err := s.cfg.Store.Open()
	if err == nil {
		err = s.cfg.Store.Write(nil)
	}
	s.probed = time.Now()
	s.report(err)
}

// blocksHistory reports whether the history has as many unsaved rows as it may, and the disk refuses them.
func (s *saver) blocksHistory() bool { return s.failing() && s.intake.history.Load().IsFull() }

// isCalm reports whether all unsaved changes are few, new counts, which Kafka will have for days. An erasure must
// reach the disk soon, and so must old counts that are about to expire. Only a folder can be watched without saving.
func (s *saver) isCalm() bool {
	few := s.intake.counts.Unsaved()+s.intake.history.Load().Unsaved() < manyUnsaved
	return few && s.holds == everything && s.cursor.hasAll() && !s.intake.erased
}

// pause returns the time between two saves.
func (s *saver) pause() time.Duration {
	pause, most, unsaved := saveEvery, kv.MaxUnsaved, s.intake.counts.Unsaved()
	if s.cursor.phase == live && unsaved >= manyUnsaved {
		pause, most = saveManyEvery, mostUnsaved
	}
	switch {
	case s.failing():
		return saveAgain
	case unsaved >= most || s.intake.history.Load().IsFull():
		return 0
	case s.isCalm():
		return max(pause, s.rest)
	}
	return pause
}

func (s *saver) saveIfDue() {
	select {
	case done := <-s.wanted:
		s.save()
		close(done)
	default:
	}
	switch {
	case s.cursor.phase == waiting:
		if time.Since(s.probed) >= s.pause() {
			s.probe()
		}
	case time.Since(s.at) >= s.pause():
		s.save()
	case min(time.Since(s.at), time.Since(s.probed)) >= probeEvery:
		s.probe()
	}
}

// awaitSave asks for a save, and waits for it, or until ctx is done. Any goroutine may call it.
func (s *saver) awaitSave(ctx context.Context) {
	done := make(chan struct{})
	select {
	case s.wanted <- done:
		<-done
	case <-ctx.Done():
	case <-time.After(saveWithin):
		s.cfg.Log.Warn("a copy of the history may lack the newest counts, because the gateway is too busy to save them")
	}
}

// save writes all changes. If that fails, they stay in memory.
func (s *saver) save() {
	if s.holds == nothing || s.cursor.phase == waiting {
		return
	}
	s.at = time.Now()
	if s.cursor.phase == live {
		s.intake.erasures.Forget(s.at.Add(-keepErasures))
	}
	err := s.prepare()
	if err == nil {
		err = s.write()
	}
	s.report(err)
}

// prepare makes the disk ready for a write.
func (s *saver) prepare() error {
	disk := s.cfg.Store
	if s.failing() { // changes have piled up, so do not encode them in vain
		if err := disk.Write(nil); err != nil {
			return err
		}
	}
	if err := s.copyIfDue(); err != nil {
		return err
	}
	if s.holds == everything {
		return nil
	}
	// The state comes first, so that it does not describe the cleared counts after a crash.
	if err := disk.Write([]kv.Row{s.saved.Row()}); err != nil {
		return err
	}
	if err := disk.Clear([]byte{kv.HistoryKey + 1}, []byte{kv.EndOfKeys}); err != nil {
		return err
	}
	s.holds = everything
	return nil
}

// wantCopy asks for a copy of the history before the next write, which removes videos that only seem to be erased.
func (s *saver) wantCopy() { s.copy = max(s.copy, copyDue) }

func (s *saver) copyIfDue() error {
	if s.copy != copyDue {
		return nil
	}
	path, err := s.cfg.Store.SaveCopy()
	if err != nil {
		s.at = s.at.Add(10 * time.Since(s.at)) // the attempt may have held up the counts for long
		return err
	}
	s.copy = copyDone
	s.cfg.Log.Warn("videos that seem to be erased are removed from the history: delete the copy that still has them, "+
		"or restore it if other videos are missing", "file", path)
	return nil
}

func (s *saver) write() error {
	h := s.intake.history.Load()
	state := resume.State{Format: resume.Format, Pane: s.cfg.Pane, At: s.at.UTC(), Topics: s.cursor.topics(),
		Away: s.intake.erasures, Newest: s.cursor.newest, Rewound: s.cursor.rewound, Backfilled: s.cursor.backfilled}
	if old := s.cursor.beforeGap; old != nil {
		state.Topics = old.Topics
		state.At = old.At
		state.Newest = old.Newest
	}
	var counts, closed []kv.Row
	counts, state.Summary = s.intake.counts.Changed()
	closed, state.History = h.Changed()
	row := state.Row()
	if err := s.cfg.Store.Write(append(append(counts, closed...), row)); err != nil {
		return err
	}
	s.rest = 0 // what completes the history must be saved too
	if s.cursor.hasAll() {
		s.rest = min(time.Duration(len(row.Value)/stateBytesPerSecond)*time.Second, longestRest)
	}
	s.intake.erased = false
	s.intake.counts.Saved()
	h.Saved()
	if err := h.ClearDropped(&s.saved.History, &state.History); err != nil {
		return err
	}
	s.saved = state
	return nil
}
