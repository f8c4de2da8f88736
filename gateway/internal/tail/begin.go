package tail

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
)

// diskError says why a disk cannot be used for now.
type diskError struct{ error }

// comparer is [survey.compare].
type comparer func(context.Context, *resume.State, *resume.Facts) error

// opening is what a disk has to go on from.
type opening struct {
	resume.Decision
	saved   *resume.State // nil if the disk is empty, or was emptied
	history *history.History
	starts  kclient.Offsets
}

// adopt prepares to read the topics of the facts. Reading continues where it stopped, unless a topic has been replaced.
func (t *Tail) adopt(ctx context.Context, facts *resume.Facts, compare comparer) error {
	if !t.cursor.isReading(facts.Layout, t.cfg.topics()) {
		if err := t.begin(ctx, facts, compare); err != nil {
			return err
		}
	}
	t.cursor.aim(facts.Layout, facts.Ends)
	t.cursor.publish()
	return t.upkeep()
}

// upkeep does the rare work that needs a scan, if any is due.
func (t *Tail) upkeep() error {
	if t.cursor.phase == live { // the disk may have opened late
		if err := t.inferErasures(); err != nil {
			return err
		}
	}
	if err := t.Counts().RefillAllTime(); err != nil || t.saver.blocksHistory() {
		return err
	}
	return t.History().CloseSeam(t.saver.saveIfDue)
}

// begin drops all counts in memory, and goes on from the disk. A history in memory is kept only if the topics of final
// counts are the same, as after a resize.
func (t *Tail) begin(ctx context.Context, facts *resume.Facts, compare comparer) error {
	if t.cursor.phase != waiting {
		t.cfg.Log.Warn("topics were deleted and created again: reading all counts again")
		t.setUnready("reading counts")
		t.saver.save()
	}
	keeps := t.saver.holds == nothing && t.cursor.isReading(facts.Layout, t.cfg.Topics.Aggregations[:])
	t.cursor.becomeWaiting()
	t.monitor.Forget()
	t.progress = progress{}
	if t.cfg.Disk != nil {
		t.intake.erasures = make(resume.Erasures)
		o, err := t.open(ctx, facts, compare, t.saver.holds != historyOnly)
		if err == nil {
			t.beginCounts(facts, o)
			t.replaceHistory(o)
			t.saver.attach(o)
			return nil
		}
		if !errors.As(err, new(diskError)) {
			return err
		}
		t.saver.detach(err)
	}
	o := &opening{Decision: resume.Decide(nil, facts), starts: facts.Starts}
	if keeps {
		for at, from := range t.finalsOf(o.From) {
			o.From[at] = min(from, t.cursor.next[at])
		}
	}
	t.beginCounts(facts, o)
	if !keeps {
		o.history = t.History().Successor(nil, &o.History)
		t.replaceHistory(o)
	}
	return nil
}

func (t *Tail) beginCounts(facts *resume.Facts, o *opening) {
	if o.Verdict == resume.Continue {
		t.Counts().Resume(o.saved.Summary)
		maps.Copy(t.intake.erasures, o.saved.Away)
		t.cursor.becomeResuming(o.From, o.saved)
		return
	}
	t.Counts().Clear()
	t.cursor.becomeFilling(o.From, facts.Now.Add(-resume.Recall*t.cfg.Pane))
	t.cursor.aim(facts.Layout, facts.Ends)
	t.Counts().BeginFill(t.cursor.left())
}

// attach begins to save to a disk that has opened late. The counts in memory stay, and so does the history, unless the
// disk has one.
func (t *Tail) attach(o *opening) {
	if o.Verdict == resume.KeepHistory {
		t.replaceHistory(o)
	} else {
		t.intake.history.Store(t.History().MoveTo(t.cfg.Disk))
	}
	t.saver.attach(o)
}

func (t *Tail) replaceHistory(o *opening) {
	from := t.finalsOf(o.From)
	t.cursor.setHistory(from, t.backfill.plan(o, from))
	t.cursor.backfilled = o.Backfilled
	t.cursor.beforeGap = nil
	if o.MayLackErasures {
		t.cursor.beforeGap = o.saved
	}
	t.cursor.publish()
	t.monitor.ForgetHistory()
	t.intake.history.Store(o.history)
	o.history.Touch()
}

// finalsOf returns the offsets in the topics of final counts.
func (t *Tail) finalsOf(all kclient.Offsets) kclient.Offsets {
	finals := maps.Clone(all)
	maps.DeleteFunc(finals, func(at kclient.Partition, _ int64) bool { return t.cfg.window(at) < 0 })
	return finals
}

// open opens the disk, and does to it what [resume.Decide] says. It changes nothing in memory, so any goroutine may
// call it while nothing is saved. An error is a [diskError], or else Kafka's.
func (t *Tail) open(ctx context.Context, facts *resume.Facts, compare comparer, withCounts bool) (*opening, error) {
	disk := t.cfg.Disk
	if err := disk.Open(); err != nil {
		return nil, diskError{err}
	}
	row, err := disk.Get([]byte{kv.StateKey})
	if err != nil {
		return nil, diskError{err}
	}
	o := &opening{saved: resume.Parse(row), starts: facts.Starts}
	facts.CanScan = disk.CanScan()
	if o.saved != nil && o.saved.Latest() > 0 {
		if !withCounts {
			o.saved.DisownCounts(t.cfg.Topics.Live)
		}
		if err := compare(ctx, o.saved, facts); err != nil {
			return nil, err
		}
	}
	o.Decision = resume.Decide(o.saved, facts)
	if err := t.dispose(o, withCounts); err != nil {
		return nil, diskError{err}
	}
	o.history = t.History().Successor(disk, &o.History)
	if err := t.migrate(o); err != nil {
		return nil, diskError{err}
	}
	return o, nil
}

// dispose removes a history that does not go on. Counts that do not are left to the next save, so that a full disk's
// history can be read.
func (t *Tail) dispose(o *opening, withCounts bool) error {
	disk := t.cfg.Disk
	switch o.Verdict {
	case resume.SetAside:
		if err := disk.Probe(); err != nil {
			return fmt.Errorf("%w; it cannot be set aside: %w", o.Reason, err)
		}
		if err := disk.SetAside(); err != nil {
			return err
		}
		t.cfg.Log.Warn("cannot resume from the counts and the history on disk: reading all counts again", "err", o.Reason)
		fallthrough
	case resume.Empty:
		o.saved = nil
		return disk.Clear([]byte{kv.StateKey}, []byte{kv.EndOfKeys})
	case resume.KeepHistory:
		if withCounts || !errors.Is(o.Reason, resume.ErrNoCounts) {
			t.cfg.Log.Warn("cannot resume from the counts on disk: keeping the history, and reading all counts again",
				"err", o.Reason)
		}
	}
	if t.cfg.HistoryBytes == 0 {
		return disk.Clear([]byte{kv.HistoryKey}, []byte{kv.HistoryKey + 1})
	}
	return nil
}

// migrate adds the rows that an old store lacks.
func (t *Tail) migrate(o *opening) error {
	if o.saved != nil && o.saved.Format == 1 {
		t.cfg.Log.Info("adding hours, days and the all-time ranking to the counts on disk")
		o.saved.AllTime = counts.Top{More: true}
		if err := o.history.SumOldRows(); err != nil {
			return err
		}
	}
	return o.history.SumSite()
}
