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
	// These cover the videos that the file may add to.
	totals, unlikes   int64 // their totals, and the unlikes that the history has of them
	history, inPeriod int64 // the history's likes: all, and those between the file's first and last time
	file, known       int64 // the file's likes in closed windows: all, and those where the history has a count

	// These cover all videos of the file that have a total, even one that seems too low, since snapshots that are added
	// up make every total seem too low. They are the sums of the videos' totals, of all their counts, and of each
	// video's highest count.
	snapshots struct{ totals, sum, highest int64 }
}

// isCumulative reports whether the counts seem to be snapshots of the totals. A total is then close to its video's
// highest count, and well below the sum of its counts. For example, the counts 100 and 101 are snapshots if the total
// is 101, and new likes if it is 201.
func (l *ledger) isCumulative() bool {
	s := l.snapshots
	return s.sum > s.highest && 2*s.totals >= s.highest && (2*s.sum >= 3*s.totals || s.totals == s.highest)
}

// doubles reports whether the history seems to have the file's likes already, but at other times, as after a backfill
// with the wrong time zone. Such likes are not recognized window by window, and would count twice.
//
// Adding a part of the file raises l.history and l.known alike. So the answer stays the same, and an interrupted
// backfill can go on.
func (l *ledger) doubles(afterBackfill bool) bool {
	given := l.totals + l.unlikes    // all likes that the videos ever got
	other := l.history - l.known     // the history's likes, without those that the file repeats
	excess := other + l.file - given // by how much the history would exceed the given likes
	// The first sign is that the whole history would have nearly twice the given likes, or more, and that both the
	// history and the file have a good share in that. It holds only after an earlier backfill. Without one, the
	// history's likes are the fleet's own counts, and an excess has other causes, such as spam that an operator has
	// taken off the totals.
	overall := afterBackfill && 4*excess >= 3*given && 4*other >= given && 2*l.file >= other
	// The second sign is that the excess, and the other likes within the file's period, each amount to half of the file
	// or more. This finds a repeated file of one year in ten, which hardly changes the whole sum.
	inPeriod := 2*excess >= l.file && 2*(l.inPeriod-l.known) >= l.file
	return l.file > l.known && (overall || inPeriod)
}

// reconcile compares the file with the totals, and adds nothing. It returns a [refusal] if the two contradict each
// other. Otherwise it notes the balance for the report.
func (p *pass) reconcile(ctx context.Context) error {
	l, err := p.survey(ctx)
	switch {
	// A store that cannot list its rows cannot sum the history, so the file is added without a comparison.
	case errors.Is(err, kv.ErrNoScan):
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

// lastCopy returns the path of the copy that an earlier backfill has made, or "". It ignores the copy for the present
// file. Otherwise a backfill that resumes would take itself for an earlier one, and could be refused halfway.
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

// survey fills a ledger. It goes through the file as if to add it, but with a copy of the pass, and it puts the outcome
// back afterwards, so that the real run starts from zero.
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
	// Sum the history of the file's videos in one scan of all videos. That costs much less than looking up the years of
	// each video, and needs no turn, since it only reads.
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
