package ledger

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
)

// Each step of a [pairs.Erasure] is an intent of its own, which one transaction handles whole. So the marks on the sums
// and the replay need to know nothing of steps, as long as a step takes the same likes whenever it is applied.

// Continues reports whether an entry is the next step of an erasure. It need not yield to later intents, since the
// erasure knows which likes are new. The answer holds until another Erase of that viewer is applied.
func (l *Ledger) Continues(e *Entry) bool {
	if e.Op != pairs.Erase || e.Sent == 0 {
		return false
	}
	begun := l.pos.Erasing.Of(e.Viewer)
	return begun != nil && begun.Sent == e.Sent
}

// Stepping reports whether the changes ask for another step of an erasure.
func (l *Ledger) Stepping() bool {
	return slices.ContainsFunc(l.changes.Forwards, func(in pairs.Intent) bool { return l.owns(in.Viewer) })
}

// RepeatSteps asks again for the next step of each erasure, because Kafka has lost those intents.
func (l *Ledger) RepeatSteps() {
	for _, e := range l.pos.Erasing {
		l.askForStep(e)
	}
}

func (l *Ledger) askForStep(e pairs.Erasure) {
	l.changes.Forwards = append(l.changes.Forwards, pairs.Intent{Op: pairs.Erase, Viewer: e.Viewer, Sent: e.Sent})
	l.dirty = true
}

// erase takes a step of an erasure, which is usually the first and the last.
func (l *Ledger) erase(tally int32, e *Entry) error {
	first := !l.Continues(e)
	erasure := pairs.Erasure{
		Viewer: e.Viewer, Sent: cmp.Or(e.Sent, e.At), Until: math.MaxInt64, Liked: len(e.spared) > 0,
	}
	if !first {
		erasure = *l.pos.Erasing.Of(e.Viewer)
		if since := e.At - erasure.Stepped; since >= 0 && since < l.cfg.Pause.Milliseconds() { // a clock may step back
			if !l.silent {
				l.askForStep(erasure)
			}
			return nil
		}
	}
	erasure.Stepped = e.At
	taken, more, err := l.planStep(tally, &erasure, e.spared, first)
	if err == nil && (more || len(e.spared) > 0) {
		err = l.keepTally(tally)
	}
	if err != nil {
		return err
	}
	places, err := l.rows.loadPairs(taken)
	if err != nil {
		return err
	}
	for _, row := range places {
		l.takeBack(row, e.At)
	}
	if t := l.rows.rows[tally]; first && t.Exists && len(e.spared) == 0 {
		forgotten := pairs.Row{Viewer: t.Viewer}
		if more {
			forgotten.Exists, forgotten.Pairs = true, t.Pairs
		}
		*l.rows.change(tally) = forgotten
	}
	if first {
		l.count(Erased)
	}
	l.pos.Erasing = slices.DeleteFunc(l.pos.Erasing, func(old pairs.Erasure) bool { return old.Viewer == e.Viewer })
	if !more {
		return nil
	}
	if !l.silent {
		l.askForStep(erasure)
	}
	if len(l.pos.Erasing) >= pairs.MaxErasing {
		return nil // the next step begins anew, as a forwarded erasure
	}
	l.pos.Erasing = append(l.pos.Erasing, erasure)
	return l.spare(&erasure, e.spared)
}

// planStep returns the likes that the next step takes and whether more are left, and advances the erasure. Likes of
// closed videos go too, but decide nothing, since the purge may have removed them already.
func (l *Ledger) planStep(
	tally int32, e *pairs.Erasure, spared map[string]bool, first bool,
) (taken []pairs.Row, more bool, err error) {
	var closed []pairs.Row
	newest := int64(math.MinInt64)
	err = l.rows.likesOf(tally, e.After, func(r pairs.Row, held bool) bool {
		switch {
		case spared[r.Video]:
		case l.closed[r.Video]:
			closed = append(closed, r)
		case e.Takes(r.At):
			newest = max(newest, r.At)
			if held || len(taken) <= l.cfg.Step {
				taken = append(taken, r)
			}
		}
		return first || len(taken) <= l.cfg.Step
	})
	if first {
		e.Until = newest // not the time of the intent: a clock may have stepped back, or an import's was ahead
	}
	if more = len(taken) > l.cfg.Step; more {
		slices.SortFunc(taken, func(a, b pairs.Row) int { return pairs.CompareVideos(a.Video, b.Video) })
		taken = taken[:l.cfg.Step]
		e.After = taken[len(taken)-1].Video
	}
	return append(taken, closed...), more, err
}

// spare gives likes a time that keeps them out of an erasure's further steps.
func (l *Ledger) spare(e *pairs.Erasure, videos map[string]bool) error {
	var rows []pairs.Row
	for _, video := range slices.Sorted(maps.Keys(videos)) {
		rows = append(rows, pairs.Row{Viewer: e.Viewer, Video: video})
	}
	places, err := l.rows.loadPairs(rows)
	for _, row := range places {
		if r := l.rows.rows[row]; err == nil && r.Exists && e.Takes(r.At) {
			l.rows.change(row).At = e.Until + 1
		}
	}
	return err
}

// eraseAhead takes a like back if it waits for a step of an erasure, so that another intent does not find it.
func (l *Ledger) eraseAhead(row int32, at int64) {
	if r := &l.rows.rows[row]; r.Exists && l.pos.Erasing.Of(r.Viewer).Takes(r.At) {
		l.takeBack(row, at)
	}
}

func (l *Ledger) takeBack(row int32, at int64) {
	l.remove(row)
	if video := l.rows.rows[row].Video; !l.closed[video] {
		l.sum(video, at, -1, likes.Clicked)
	}
}
