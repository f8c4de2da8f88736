package judge

import (
	"fmt"
	"io"
	"maps"
	"time"

	"distributed-counter/internal/format/record"
)

// Answers holds, per video, how many answers of each kind the API gave to the load generator.
type Answers struct {
	Acknowledged, Unknown map[string]uint64
	Bad                   int      // bad records that were acknowledged
	Intents               []string // those that were acknowledged, each as receipt/viewer/value
}

// Quiet reports whether all records that the judge needs for its verdict have arrived. If the
// counter under test makes a mistake, some of these records may never arrive.
func (l *Ledger) Quiet() bool {
	want := 0
	for _, f := range l.folds {
		for s, covered := range f.covered {
			if covered < l.read[s] {
				return false
			}
		}
		// Even an idle counter writes positions, and one may arrive before the watermarks that it follows.
		if !f.finished() || l.positions[f.partition].Published > f.frontier {
			return false
		}
		want += len(f.windows)
	}
	return len(l.finals) >= want && len(l.dead) >= len(l.bad) && l.viewers.quiet()
}

// Judge prints one line per invariant, followed by its violations, and reports whether all invariants
// hold. The argument calm is the time from which all tasks ran undisturbed, or the zero time if there
// is no such time. Windows that end after that time must become final within the time limit.
func (l *Ledger) Judge(out io.Writer, answers Answers, calm time.Time) bool {
	lines := []struct {
		name  string
		line  int
		check func() string
	}{
		{"I1", 1, func() string { return l.acknowledged(answers) }},
		{"I2", 2, l.sums},
		{"I3", 3, func() string { return fmt.Sprintf("%d final records, each once", len(l.finals)) }},
		{"I4", 4, func() string { return l.times(calm) }},
		{"I5", 5, l.recounts},
		{"I6", 6, func() string { return l.deadLetters(answers) }},
		{"owner", ownerLine, func() string {
			return fmt.Sprintf("%d partitions had one writer at a time", len(l.writers))
		}},
		{"pairs", pairsLine, func() string { return l.pairs(answers) }},
	}
	if !l.cfg.hasViewers() {
		lines = lines[:len(lines)-1]
	}
	hold := true
	for _, c := range lines {
		summary := c.check()
		if n := l.faults.count[c.line]; n > 0 {
			hold = false
			fmt.Fprintf(out, "%s VIOLATED, %d times; summary if these violations are ignored: %s\n", c.name, n, summary)
			for _, d := range l.faults.details[c.line] {
				fmt.Fprintf(out, "    %s\n", d)
			}
			continue
		}
		fmt.Fprintf(out, "%s holds: %s\n", c.name, summary)
	}
	return hold
}

// acknowledged checks I1. All windows should have closed by now, so that the final
// counts hold all likes.
func (l *Ledger) acknowledged(a Answers) string {
	published := make(map[string]uint64)
	for k, f := range l.finals {
		if k.window == 0 {
			published[k.video] += f.Count
		}
	}
	sure := make(map[string]uint64) // acknowledged likes, and those that intents call for
	maps.Copy(sure, a.Acknowledged)
	for c, n := range l.viewers.wanted {
		sure[c.video] += n.Likes
	}
	videos := make(map[string]bool)
	for _, m := range []map[string]uint64{published, sure, a.Unknown} {
		for v := range m {
			videos[v] = true
		}
	}
	var acknowledged, unknown, counted uint64
	for v := range videos {
		low, high, got := sure[v], sure[v]+a.Unknown[v], published[v]
		if got < low || got > high {
			l.faults.add(1, "%s: %d likes counted, want the %d acknowledged ones and at most %d unknown ones", v, got, low, a.Unknown[v])
		}
		acknowledged, unknown, counted = acknowledged+low, unknown+a.Unknown[v], counted+got
	}
	if counted == 0 {
		l.faults.add(1, "no like was counted at all")
	}
	return fmt.Sprintf("%d likes of %d videos acknowledged, %d unknown, %d counted", acknowledged, len(videos), unknown,
		counted)
}

// sums checks I2.
func (l *Ledger) sums() string {
	type ten struct {
		video string
		first int64
	}
	sums := make(map[ten][len(windows)]record.Count)
	for k, f := range l.finals {
		t := ten{k.video, record.First(k.first, longest)}
		s := sums[t]
		s[k.window].Add(record.Count{Likes: f.Count, Unlikes: f.Unlikes})
		sums[t] = s
	}
	for t, s := range sums {
		if s[0] != s[1] || s[1] != s[2] {
			l.faults.add(2, "%s, ten panes from %s: the one-minute counts are %+v, the five-minute counts %+v, the ten-minute count %+v",
				t.video, l.cfg.start(t.first).Format("15:04:05"), s[0], s[1], s[2])
		}
	}
	return fmt.Sprintf("%d counts of ten-pane windows agree with the counts of the shorter windows", len(sums))
}

// times checks I4. In these tests, event time never runs ahead of the clock, so no window
// may become final before the clock has passed the window's end plus the grace. Nor may
// a final record be written before the repartition record that moved the frontier past
// the window's end.
func (l *Ledger) times(calm time.Time) string {
	inTime, slowest := 0, time.Duration(0)
	bound := l.cfg.Grace + l.cfg.Idle + l.cfg.Slack
	for k, f := range l.finals {
		if f.at.Before(f.End.Add(l.cfg.Grace)) {
			l.faults.add(4, "%s: written %v after the window's end, before the grace was over",
				l.name(k), f.at.Sub(f.End))
		}
		due, passed := l.folds[l.cfg.owner(k.video)].due(k.first + windows[k.window].panes - 1)
		switch {
		case !passed:
			l.faults.add(4, "%s: written at %v, but was never due", l.name(k), f.at)
		case f.at.Before(due):
			l.faults.add(4, "%s: written at %v, before it was due at %v", l.name(k), f.at, due)
		}
		if !calm.IsZero() && f.End.After(calm) {
			after := f.seen.Sub(f.End)
			inTime, slowest = inTime+1, max(slowest, after)
			if after > bound {
				l.faults.add(4, "%s: the final count came %v after the window's end, want at most %v",
					l.name(k), after, bound)
			}
		}
	}
	if calm.IsZero() {
		return "no final count came early; lateness is not judged: it is unknown when all tasks ran undisturbed"
	}
	if inTime == 0 {
		l.faults.add(4, "no window ended after %v, the time from which all tasks ran undisturbed", calm)
	}
	return fmt.Sprintf("no final count came early; of the %d windows that ended while all tasks ran, "+
		"the slowest became final %v after its end", inTime, slowest.Round(time.Millisecond))
}

// deadLetters checks I6.
func (l *Ledger) deadLetters(a Answers) string {
	for from, want := range l.bad {
		switch got := l.dead[from]; {
		case len(got) != 1:
			l.faults.add(6, "the bad record at %d/%d has %d dead letters", from.partition, from.offset, len(got))
		case got[0] != want:
			l.faults.add(6, "the dead letter of %d/%d differs from the bad record", from.partition, from.offset)
		}
	}
	for from := range l.dead {
		if _, bad := l.bad[from]; !bad {
			l.faults.add(6, "the record at %d/%d is not bad, but has a dead letter", from.partition, from.offset)
		}
	}
	if len(l.bad) < a.Bad {
		l.faults.add(6, "%d bad records were acknowledged, but the ingestion topic has only %d", a.Bad, len(l.bad))
	}
	summary := fmt.Sprintf("each of %d bad records has one dead letter with the same bytes", len(l.bad))
	if n := len(l.passed); n > 0 {
		summary += fmt.Sprintf("; %d unreadable batches were skipped", n)
	}
	return summary
}
