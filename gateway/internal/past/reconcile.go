package past

import (
	"cmp"
	"context"
	"fmt"
	"hash/maphash"
	"math"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// greatestOffset is how far a time zone can be from UTC.
const greatestOffset = 14 * time.Hour

// refusal is the error of a file that contradicts the totals or the history.
type refusal struct{ error }

// reconcile compares the file with the totals, and adds nothing. It returns a [refusal] if the two contradict each
// other. Otherwise it notes the balance for the report.
func (p *pass) reconcile(ctx context.Context) error {
	l, err := p.survey(ctx)
	if err != nil {
		return err
	}
	// An earlier start may have accepted the file. The totals may have changed since, and must not undo that decision.
	if !p.accepted {
		if err := p.judge(&l); err != nil {
			return refusal{err}
		}
	}
	// If all likes are left out, as before the import, there was nothing to compare, and nothing is decided.
	p.accepted = p.accepted || l.file > 0
	p.balance = &backfill.Balance{Before: l.ever.likes - l.unlikes, Totals: l.totals}
	return nil
}

// judge returns why the file may be misread, or may count likes twice.
func (p *pass) judge(l *ledger) error {
	afterBackfill := p.addedBefore || p.lastCopy() != ""
	if !p.header.IgnoreTotals {
		if err := p.judgeByTotals(l, afterBackfill); err != nil {
			return err
		}
	}
	if other := l.overlap(afterBackfill); other > 0 && !p.header.Add {
		return fmt.Errorf("the history already has %s of its videos in or near its period, at other times, so nothing "+
			"was added. If an earlier backfill has brought the same likes, as with another --time-zone, %s. "+
			"If the fleet has counted them itself, pass --before. If the file has other likes, pass --add",
			terminal.Count(other, "like[s]"), p.undo())
	}
	return nil
}

func (p *pass) judgeByTotals(l *ledger, afterBackfill bool) error {
	totals := terminal.Count(l.counts.totals, "like[s]")
	for _, column := range p.header.Unread {
		if l.fitsBetter(column.Sum, p.outcome.Likes) {
			return fmt.Errorf("each row was read as one like, but the totals of its videos are %s, and the column %s adds "+
				"up to %s, so nothing was added. If it has each row's likes, pass --count-column %s. "+
				"If each row is one like, pass --count-column none",
				totals, terminal.Quote(column.Name), terminal.Thousands(column.Sum), terminal.Argument(column.Name))
		}
	}
	switch {
	case p.header.MayBeCumulative && l.isCumulative():
		return fmt.Errorf("its counts add up to %s, but the totals of its videos are %s, so nothing was added. "+
			"If each count is the total so far, pass --cumulative. If each has only new likes, pass --cumulative=false",
			terminal.Count(l.counts.sum, "like[s]"), totals)
	case l.doubles(afterBackfill):
		return fmt.Errorf("it would add %s to the %s that the history has of its videos, whose totals are only "+
			"%s, so nothing was added. If an earlier backfill has brought the same likes with other times, %s. "+
			"If each count is the total so far, pass --cumulative. If these likes were never imported, import them first. "+
			"If the history should have more likes than the totals, add --ignore-totals",
			terminal.Count(l.file-l.known, "like[s]"),
			terminal.Count(l.ever.likes-l.unlikes, "like[s]"), terminal.Count(l.totals, "like[s]"), p.undo())
	}
	return nil
}

// lastCopy returns the path of the copy that an earlier backfill has made, or "". It ignores the copy for the present
// file. Otherwise a backfill that resumes would take itself for an earlier one, and could be refused halfway.
func (p *pass) lastCopy() string { return p.Folder.LastCopy(p.file.ModTime()) }

// undo says how to replace an earlier backfill with this one.
func (p *pass) undo() string {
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
	inFile := make(map[uint64]int64) // the likes of each video; hashes need less memory than ids
	from, to := int64(math.MaxInt64), int64(0)
	var highest int64 // of the current video
	timed := false    // the rows have times of day, which a zone moves
	err = dry.eachWindow(ctx, func(w *window) error {
		first := w.Video != dry.video
		admitted, err := dry.admits(w)
		if err != nil {
			return err
		}
		total := dry.running.Total
		if first {
			highest = 0
			l.counts.totals += total
		}
		if total > 0 {
			l.counts.sum += w.Likes()
			l.counts.highest += max(w.highest-highest, 0)
			highest = max(highest, w.highest)
		}
		if !admitted {
			return nil
		}
		id := maphash.Comparable(seed, w.Video)
		if inFile[id] == 0 {
			l.totals += total
		}
		inFile[id] += w.Likes()
		from, to = min(from, w.From), max(to, w.To)
		timed = timed || w.From == w.Start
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
	likesInFile := func(id likes.VideoID) int64 { return inFile[maphash.Comparable(seed, id)] }
	ever, err := p.scan(ctx, time.UnixMilli(0), time.Now(), likesInFile)
	if err != nil {
		return l, err
	}
	l.ever, l.unlikes = ever.share, ever.unlikes
	period, err := p.scan(ctx, time.UnixMilli(from), time.UnixMilli(to), likesInFile)
	// Old likes are kept only by days. The first and the last day may also have the likes of a neighboring file, so
	// leave them out.
	if err == nil && period.widened {
		const day = 24 * time.Hour
		first := time.UnixMilli(from - 1).Truncate(day).Add(day)
		period, err = p.scan(ctx, first, time.UnixMilli(to).Truncate(day), likesInFile)
	}
	l.inPeriod = period.share
	if err != nil || !timed || !p.header.Local {
		return l, err
	}
	margin := greatestOffset.Milliseconds()
	nearby, err := p.scan(ctx, time.UnixMilli(from-margin), time.UnixMilli(to+margin), likesInFile)
	if !nearby.widened {
		l.nearby = nearby.share
	}
	return l, err
}

// scanned is what the history has of the file's videos in a period.
type scanned struct {
	share
	unlikes int64
	widened bool // the history could only sum a longer period
}

// scan sums the history of the file's videos in one scan of all videos. That costs much less than looking up the years
// of each video, and needs no turn, since it only reads.
func (p *pass) scan(ctx context.Context, from, to time.Time, inFile func(likes.VideoID) int64) (s scanned, err error) {
	if !from.Before(to) {
		return s, nil
	}
	restart := func() { s = scanned{} }
	period := history.Selection{From: from, To: to}
	covered, err := p.history.SumEach(ctx, period, time.Now(), restart, func(f likes.Final) {
		if n := inFile(f.Video); n > 0 {
			s.add(int64(f.Count), n)
			s.unlikes += int64(f.Unlikes)
		}
	})
	s.widened = covered.From.Before(from) || covered.To.After(to)
	return s, err
}
