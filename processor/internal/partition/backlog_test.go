package partition

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// toyViewer is a fleet in a backlog, as plain lists. A record of the ingestion topic is the time of its click.
type toyViewer struct {
	rng       *rand.Rand
	now       time.Time
	intents   [][]time.Time
	handled   []int
	committed []intentsAt
	ingestion []time.Time
}

// work lets some time pass, in which viewers click, and VIEWER handles intents and commits offsets.
func (v *toyViewer) work() {
	v.now = v.now.Add(time.Duration(v.rng.IntN(200)) * time.Millisecond)
	p := v.rng.IntN(len(v.intents))
	switch v.rng.IntN(8) {
	case 0:
		v.intents[p] = append(v.intents[p], v.now)
	case 1, 2:
		v.committed[p] = intentsAt{next: int64(v.handled[p])}
		if n := v.handled[p]; n > 0 && v.rng.IntN(4) > 0 {
			v.committed[p].reached = v.intents[p][n-1]
		}
	default:
		to := min(v.handled[p]+v.rng.IntN(8), len(v.intents[p]))
		v.ingestion, v.handled[p] = append(v.ingestion, v.intents[p][v.handled[p]:to]...), to
	}
}

// look asks in the order of the task, while the fleet works.
func (v *toyViewer) look() look {
	l := look{at: v.now}
	for _, intents := range v.intents {
		l.ends = append(l.ends, int64(len(intents)))
	}
	v.work()
	l.handled = slices.Clone(v.committed)
	v.work()
	l.ownEnd = int64(len(v.ingestion))
	return l
}

// unread returns the clicks that a task has not read if its next offset is the given one.
func (v *toyViewer) unread(next int) []time.Time {
	all := slices.Clone(v.ingestion[next:])
	for p, intents := range v.intents {
		all = append(all, intents[v.handled[p]:]...)
	}
	return all
}

// The watermark passes no click that the task has yet to read, and is released once all of the outage is read.
func TestWatermarkFollowsViewer(t *testing.T) {
	const outage = 72 * time.Hour
	rises := 0
	for seed := range uint64(300) {
		rng, start := rand.New(rand.NewPCG(seed, 0)), time.Unix(1_800_000_000, 0)
		n := 1 + rng.IntN(4)
		v := &toyViewer{rng: rng, now: start, intents: make([][]time.Time, n), handled: make([]int, n), committed: make([]intentsAt, n)}
		for p := range v.intents {
			for range rng.IntN(200) {
				v.intents[p] = append(v.intents[p], start.Add(-time.Duration(1+rng.Int64N(int64(outage)))))
			}
			slices.SortFunc(v.intents[p], time.Time.Compare)
		}
		last, next := start.Add(-outage).UnixMilli(), 0
		b := newBacklog(start, last, outage, 0)
		for last != released {
			if v.work(); rng.IntN(3) == 0 {
				l := v.look()
				b.see(v.now, l)
			}
			next = min(next+rng.IntN(6), len(v.ingestion))
			watermark := b.advance(v.now, int64(next))
			promised := watermark
			if watermark == released {
				promised = start.UnixMilli()
			}
			for _, click := range v.unread(next) {
				if click.UnixMilli() < promised {
					t.Fatalf("seed %d: the watermark is %d, but a click of %d is not read", seed, watermark, click.UnixMilli())
				}
			}
			if watermark < last || b.timedOut(v.now) {
				t.Fatalf("seed %d: the watermark goes from %d to %d, or the hold times out", seed, last, watermark)
			}
			if watermark > last && watermark != released {
				rises++
			}
			last = watermark
		}
	}
	if rises == 0 {
		t.Error("no watermark rose before its release, so all panes of an outage stay open at once")
	}
}

func TestHoldEnds(t *testing.T) {
	start := time.Unix(1_800_000_000, 0)
	for name, tc := range map[string]struct {
		overdue time.Duration
		// viewer returns the ends and offsets of two partitions after so many seconds.
		viewer func(s int64) (ends, next [2]int64)
		want   time.Duration
	}{
		"one partition stands still": {time.Hour, func(s int64) (_, _ [2]int64) { return [2]int64{9, s}, [2]int64{0, s} }, holdPatience},
		"after a short outage":       {time.Minute, func(int64) (_, _ [2]int64) { return [2]int64{9, 9}, [2]int64{} }, time.Minute},
		"a long import waits":        {time.Hour, func(s int64) (_, _ [2]int64) { return [2]int64{1e9, 0}, [2]int64{s, 0} }, time.Hour},
		"an import keeps VIEWER ten seconds behind": {
			time.Hour, func(s int64) (_, _ [2]int64) { return [2]int64{s + 10, 0}, [2]int64{s, 0} }, 20 * time.Second},
	} {
		b := newBacklog(start, 0, tc.overdue, 0)
		for s := int64(0); ; s++ {
			now := start.Add(time.Duration(s) * time.Second)
			ends, next := tc.viewer(s)
			b.see(now, look{at: now, ends: ends[:], handled: []intentsAt{{next: next[0]}, {next: next[1]}}, ownEnd: s})
			if b.advance(now, s) == released || b.timedOut(now) {
				if got := now.Sub(start); got != tc.want {
					t.Errorf("%s: the hold ends after %v, want %v", name, got, tc.want)
				}
				break
			}
		}
	}
}
