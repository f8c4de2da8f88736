package feed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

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

// adopt prepares to read the topics of the facts. Reading continues where it stopped, unless a topic has been replaced,
// or the feed was away.
func (f *Feed) adopt(ctx context.Context, facts *resume.Facts, compare comparer) error {
	if f.wasAway || !f.cursor.isReading(facts.Layout, f.cfg.topics()) {
		if err := f.begin(ctx, facts, compare); err != nil {
			return err
		}
	}
	f.cursor.aim(facts.Layout, facts.Ends)
	f.cursor.publish()
	return f.upkeep()
}

// completeAfter is how long the rows of a few changed videos may stay unread.
const completeAfter = 10 * time.Second

// upkeep does the rare work that needs many reads, if any is due.
func (f *Feed) upkeep() error {
	// Usually the next save reads the rows of the changed videos. Without saves, the number of videos would stand
	// still, and changes would pile up behind a row that cannot be read.
	resting := time.Since(f.saver.at) > completeAfter && f.Counts().Unsaved() < manyUnsaved
	if f.saver.failing() || resting {
		if err := f.Counts().Complete(); err != nil {
			f.saver.saveIfDue() // only a write opens a closed store again, and raises the alert
			return err
		}
	}
	if f.cursor.phase == live { // the disk may have opened late
		if err := f.inferErasures(); err != nil {
			return err
		}
	}
	if err := f.refillAllTime(); err != nil || f.saver.blocksHistory() {
		return err
	}
	return f.History().CloseSeam(f.saver.saveIfDue)
}

// begin drops all counts in memory, and goes on from the disk. A history in memory is kept only if the topics of final
// counts are the same, as after a resize, and no erasure can have expired unread.
func (f *Feed) begin(ctx context.Context, facts *resume.Facts, compare comparer) error {
	if f.cursor.phase != waiting {
		if f.wasAway {
			f.cfg.Log.Warn("this gateway has not read from Kafka for long: beginning as after a restart")
		} else {
			f.cfg.Log.Warn("topics were deleted and created again: reading all counts again")
		}
		f.setUnready("reading counts")
		f.saver.save()
	}
	finals := f.cfg.Topics.Aggregations[:]
	keeps := f.saver.holds == nothing && f.cursor.isReading(facts.Layout, finals) &&
		slices.ContainsFunc(finals, func(t string) bool { return f.cursor.hasRead(t, facts.Starts) })
	f.wasAway = false
	f.cursor.becomeWaiting()
	f.monitor.Forget()
	f.progress = progress{}
	if f.cfg.Store != nil {
		f.intake.erasures = make(resume.Erasures)
		o, err := f.open(ctx, facts, compare, f.saver.holds != historyOnly)
		if err == nil {
			f.beginCounts(facts, o)
			f.replaceHistory(o)
			f.saver.attach(o)
			return nil
		}
		if !errors.As(err, new(diskError)) {
			return err
		}
		f.saver.detach(err)
	}
	o := &opening{Decision: resume.Decide(nil, facts), starts: facts.Starts}
	if keeps {
		for at, from := range f.finalsOf(o.From) {
			o.From[at] = min(from, f.cursor.next[at])
		}
	}
	f.beginCounts(facts, o)
	if keeps {
		emptied := f.finalsOf(facts.Ends)
		maps.DeleteFunc(emptied, func(at kclient.Partition, end int64) bool { return facts.Starts[at] != end })
		return f.skipExpired(emptied)
	}
	o.history = f.History().Successor(nil, &o.History)
	f.replaceHistory(o)
	return nil
}

func (f *Feed) beginCounts(facts *resume.Facts, o *opening) {
	if o.Verdict == resume.Continue {
		f.Counts().Resume(o.saved.Summary)
		maps.Copy(f.intake.erasures, o.saved.Away)
		f.cursor.becomeResuming(o.From, o.saved)
		return
	}
	f.Counts().Clear()
	f.cursor.becomeFilling(o.From, facts.Now.Add(-resume.Recall*f.cfg.Pane))
	f.cursor.aim(facts.Layout, facts.Ends)
	f.Counts().BeginFill(f.cursor.left())
}

// attach begins to save to a disk that has opened late. The counts in memory stay, and so does the history, unless the
// disk has one.
func (f *Feed) attach(o *opening) {
	if o.Verdict == resume.KeepHistory {
		f.replaceHistory(o)
	} else {
		f.intake.history.Store(f.History().MoveTo(f.cfg.Store))
	}
	f.saver.attach(o)
}

func (f *Feed) replaceHistory(o *opening) {
	from := f.finalsOf(o.From)
	f.cursor.setHistory(from, f.backfill.plan(o, from))
	f.cursor.backfilled = o.Backfilled
	f.cursor.beforeGap = nil
	if o.MayLackErasures {
		f.cursor.beforeGap = o.saved
	}
	f.cursor.publish()
	f.monitor.ForgetHistory()
	f.intake.history.Store(o.history)
	o.history.Touch()
}

// finalsOf returns the offsets in the topics of final counts.
func (f *Feed) finalsOf(all kclient.Offsets) kclient.Offsets {
	finals := maps.Clone(all)
	maps.DeleteFunc(finals, func(at kclient.Partition, _ int64) bool { return f.cfg.window(at) < 0 })
	return finals
}

// open opens the disk, and does to it what [resume.Decide] says. It changes nothing in memory, so any goroutine may
// call it while nothing is saved. An error is a [diskError], or else Kafka's.
func (f *Feed) open(ctx context.Context, facts *resume.Facts, compare comparer, withCounts bool) (*opening, error) {
	disk := f.cfg.Store
	if err := disk.Open(); err != nil {
		return nil, diskError{err}
	}
	row, err := disk.Get([]byte{kv.StateKey})
	if err != nil {
		return nil, diskError{err}
	}
	o := &opening{saved: resume.Parse(row), starts: facts.Starts}
	if o.saved != nil && o.saved.Latest() > 0 {
		if !withCounts {
			o.saved.DisownCounts(f.cfg.Topics.Live)
		}
		if err := compare(ctx, o.saved, facts); err != nil {
			return nil, err
		}
	}
	o.Decision = resume.Decide(o.saved, facts)
	if err := f.dispose(o, withCounts); err != nil {
		return nil, diskError{err}
	}
	o.history = f.History().Successor(disk, &o.History)
	if err := f.migrate(o); err != nil {
		return nil, diskError{err}
	}
	return o, nil
}

// dispose removes a history that does not go on. Counts that do not are left to the next save, so that a full disk's
// history can be read.
func (f *Feed) dispose(o *opening, withCounts bool) error {
	disk := f.cfg.Store
	switch o.Verdict {
	case resume.SetAside:
		if err := disk.Write(nil); err != nil {
			return fmt.Errorf("%w; it cannot be set aside: %w", o.Reason, err)
		}
		if err := disk.SetAside(); err != nil {
			return err
		}
		f.cfg.Log.Warn("cannot resume from the counts and the history on disk: reading all counts again", "err", o.Reason)
		fallthrough
	case resume.Empty:
		o.saved = nil
		return disk.Clear([]byte{kv.StateKey}, []byte{kv.EndOfKeys})
	case resume.KeepHistory:
		if withCounts || !errors.Is(o.Reason, resume.ErrNoCounts) {
			f.cfg.Log.Warn("cannot resume from the counts on disk: keeping the history, and reading all counts again",
				"err", o.Reason)
		}
	}
	if f.cfg.HistoryBytes == 0 {
		return disk.Clear([]byte{kv.HistoryKey}, []byte{kv.HistoryKey + 1})
	}
	return nil
}

// migrate adds the rows that an old store lacks.
func (f *Feed) migrate(o *opening) error {
	if o.saved != nil && o.saved.Format == 1 {
		f.cfg.Log.Info("adding hours, days and the all-time ranking to the counts on disk")
		o.saved.AllTime = counts.Top{More: true}
		if err := o.history.SumOldRows(); err != nil {
			return err
		}
	}
	return o.history.SumSite()
}
