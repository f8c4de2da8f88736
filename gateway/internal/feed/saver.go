package feed

import (
	"context"
	"maps"
	"sync"
	"time"

	"distributed-counter/gateway/internal/resume"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
)

const (
	warnAgain  = 10 * time.Minute // about a failure that lasts, since its cause may change
	saveWithin = 15 * time.Second // how long a copy of the history waits for a save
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
	at    time.Time    // of the last attempt to save the counts

	// These describe the last save.
	complete   bool // it lacked no old record, and is the one in the field saved
	offsets    kclient.Offsets
	stateBytes int

	writing    *write // nil unless one is under way
	readsAhead bool   // a save is due, and waits until the rows of its videos are read

	probed time.Time
	wanted chan chan struct{} // asks for a save, and is closed after it
	asked  chan struct{}      // the one from wanted that the next save closes, or nil

	mu     sync.Mutex // guards warned
	warned time.Time  // when the present failure was last logged
}

func (s *saver) attach(o *opening) {
	s.holds, s.saved, s.at = everything, resume.State{}, time.Time{}
	s.copy = copyNeedless
	s.complete = false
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
	s.beginProbe()
	s.await()
}

// blocksHistory reports whether the history has as many unsaved rows as it may, and the disk refuses them.
func (s *saver) blocksHistory() bool { return s.failing() && s.intake.history.Load().IsFull() }

// saveIfDue is like [saver.beginIfDue], but waits for the write.
func (s *saver) saveIfDue() {
	s.beginIfDue()
	s.await()
}

// beginIfDue begins a save or a probe, if one is due. No write may be under way.
func (s *saver) beginIfDue() {
	s.readsAhead = false
	if s.asked == nil {
		select {
		case s.asked = <-s.wanted:
		default:
		}
	}
	now := s.situation()
	next, reason := decide(now)
	if s.asked != nil {
		next, reason = doSave, "a copy of the history waits"
	}
	switch next {
	case doSave:
		s.readsAhead = now.mayReadAhead() && s.intake.counts.ReadAhead()
		if !s.readsAhead {
			s.cfg.Log.Debug("saving counts", "why", reason)
			s.beginSave()
		}
	case doSaveHistory:
		s.beginHistorySave()
	case doProbe:
		s.beginProbe()
	case doWait:
	}
}

func (s *saver) situation() situation {
	return situation{
		phase: s.cursor.phase, holds: s.holds, failing: s.failing(),
		counts: s.intake.counts.Unsaved(), history: s.intake.history.Load().Unsaved(),
		// The state names the videos that were erased lately, until a save forgets them.
		moved:      len(s.intake.erasures) > 0 || !maps.Equal(s.offsets, s.cursor.next),
		urgent:     s.holds != everything || !s.complete || !s.cursor.hasAll() || s.intake.erased,
		stateBytes: s.stateBytes, sinceSave: time.Since(s.at), sinceProbe: time.Since(s.probed),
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

// save writes all changes, and waits for that. If it fails, they stay in memory. No write may be under way.
func (s *saver) save() {
	s.beginSave()
	s.await()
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
