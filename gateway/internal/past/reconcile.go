package past

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"math"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// refusal is the error of a file that contradicts the totals.
type refusal struct{ error }

// ledger has the sums by which a whole file is compared with the totals, before any of it is added.
type ledger struct {
	// These are of the videos that the file may add to.
	totals, unlikes   int64
	history, inPeriod int64 // the history's likes: all, and those between the file's first and last time
	file, known       int64 // the file's likes in closed windows: all, and those that yield to the history's

	// These are of all the file's videos that have a total, also if that seems to lack their likes.
	snapshots struct{ totals, sum, highest int64 }
}

// isCumulative reports whether the totals fit each video's highest count, and not the sum of its counts.
func (l *ledger) isCumulative() bool {
	s := l.snapshots
	return s.sum > s.highest && 2*s.totals >= s.highest && (2*s.sum >= 3*s.totals || s.totals == s.highest)
}

// doubles reports whether the history seems to have the file's likes already, at other times. Adding a part of the
// file leaves the answer as it is, so an interrupted backfill can go on.
func (l *ledger) doubles(afterBackfill bool) bool {
	given := l.totals + l.unlikes
	other := l.history - l.known
	excess := other + l.file - given
	// Only a backfill can have put the file's likes outside their period. The fleet's counts there are other likes,
	// such as spam that an operator has taken off the totals.
	overall := afterBackfill && 4*excess >= 3*given && 4*other >= given && 2*l.file >= other
	// A file of one year in ten hardly changes the overall sum.
	inPeriod := 2*excess >= l.file && 2*(l.inPeriod-l.known) >= l.file
	return l.file > l.known && (overall || inPeriod)
}

// reconcile goes through the file without adding anything. It returns a [refusal], or notes the balance.
func (p *pass) reconcile(ctx context.Context) error {
	l, err := p.survey(ctx)
	switch {
	case errors.Is(err, kv.ErrNoScan): // such a store has no rankings either
		return nil
	case err != nil:
		return err
	case p.header.MayBeCumulative && l.isCumulative():
		return refusal{fmt.Errorf("its counts add up to %s, but the totals of its videos are %s, so nothing was added. "+
			"If each count is the total so far, pass --cumulative. If each has only new likes, pass --cumulative=false",
			terminal.Count(l.snapshots.sum, "like[s]"), terminal.Count(l.snapshots.totals, "like[s]"))}
	case !p.header.IgnoreTotals && l.doubles(p.addedBefore || p.lastCopy() != ""):
		return refusal{fmt.Errorf("it would add %s to the %s that the history has of its videos, whose totals are only "+
			"%s, so nothing was added. If an earlier backfill has brought the same likes with other times, %s. "+
			"If these likes were never imported, import them first. "+
			"If the history should have more likes than the totals, add --ignore-totals",
			terminal.Count(l.file-l.known, "like[s]"),
			terminal.Count(l.history-l.unlikes, "like[s]"), terminal.Count(l.totals, "like[s]"), p.undo())}
	}
	p.balance = &backfill.Balance{Before: l.history - l.unlikes, Totals: l.totals}
	return nil
}

// lastCopy returns the path of the copy from before the last backfill, or "". This one's own copy does not count, or
// it would judge the file anew after an interruption.
func (p *pass) lastCopy() string {
	if p.Folder == nil {
		return ""
	}
	return p.Folder.LastCopy(p.file.ModTime())
}

// undo says how to replace an earlier backfill with this one.
func (p *pass) undo() string {
	if p.Folder == nil {
		return "restart standalone, which then has only this file's likes"
	}
	return "undo it, and run this one again. To undo the last backfill, copy " +
		cmp.Or(p.lastCopy(), "the history from before it") + " into the gateway's folder " +
		`as restore.history.gz, and restart the gateway; on one server, "sudo likes restore-history FILE" does that`
}

func (p *pass) survey(ctx context.Context) (l ledger, err error) {
	dry := *p
	dry.step = "comparing the file with the totals"
	defer func(before backfill.Outcome) { p.outcome = before }(p.outcome)
	seed := maphash.MakeSeed()
	videos := make(map[uint64]bool) // hashes need less memory than ids
	from, to := int64(math.MaxInt64), int64(0)
	var total, highest int64 // of the current video
	err = dry.eachWindow(ctx, func(w *window) error {
		if w.Video != dry.video {
			total, highest = 0, 0
			if err := p.Counts.View(w.Video, func(v counts.Video) { total = v.Live.Total }); err != nil {
				return err
			}
			l.snapshots.totals += total
		}
		if total > 0 {
			l.snapshots.sum += w.Likes()
			l.snapshots.highest += max(w.highest-highest, 0)
			highest = max(highest, w.highest)
		}
		if admitted, err := dry.admits(w); !admitted || err != nil {
			return err
		}
		if id := maphash.Comparable(seed, w.Video); !videos[id] {
			videos[id] = true
			l.totals += total
		}
		from, to = min(from, w.From), max(to, w.To)
		l.file += w.Likes()
		known, err := dry.history.Knows(&w.Past)
		if known {
			l.known += w.Likes()
		}
		return err
	})
	p.history = dry.history
	if err != nil || l.file == 0 {
		return l, err
	}
	// One scan, beside the goroutine that changes the history, costs much less than a lookup of each video's years.
	sum := func(from, to time.Time) (count, unlikes int64, err error) {
		restart := func() { count, unlikes = 0, 0 }
		period := history.Selection{From: from, To: to}
		_, err = p.history.SumEach(ctx, period, time.Now(), restart, func(f likes.Final) {
			if videos[maphash.Comparable(seed, f.Video)] {
				count += int64(f.Count)
				unlikes += int64(f.Unlikes)
			}
		})
		return count, unlikes, err
	}
	if l.history, l.unlikes, err = sum(time.UnixMilli(0), time.Now()); err != nil {
		return l, err
	}
	l.inPeriod, _, err = sum(time.UnixMilli(from), time.UnixMilli(to))
	return l, err
}
