package schedule

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// world is a task whose work, senders and brokers are random. It checks each answer of the schedule.
type world struct {
	t     *rapid.T
	s     Schedule
	now   time.Time
	facts Facts

	runningSince time.Time     // since when running counts wait, or their last turn has ended
	rest         time.Duration // after their last turn
	passedOver   int           // turns of running counts since a pane became due, or since its last chunk
	sent         int           // running counts
}

func (w *world) duration(most time.Duration, name string) time.Duration {
	return time.Duration(rapid.Int64Range(1, int64(most)).Draw(w.t, name))
}

// arrive folds sums, which may bring likes or end a pane.
func (w *world) arrive() {
	likes := rapid.Bool().Draw(w.t, "likes")
	w.s.Folded(w.now, rapid.IntRange(0, 30).Draw(w.t, "from"), likes)
	if likes && !w.facts.Running {
		w.facts.Running, w.runningSince = true, w.now
	}
	w.facts.Pane = w.facts.Pane || rapid.Bool().Draw(w.t, "pane")
	w.facts.Resend = rapid.Bool().Draw(w.t, "resend")
	w.facts.Behind = rapid.Bool().Draw(w.t, "behind")
	w.facts.Crowded = rapid.Bool().Draw(w.t, "crowded")
}

// patience is how long the schedule may keep running counts back: for their rest, for the allowance of one, or until
// the next beat, and then for late sums.
func (w *world) patience() time.Duration {
	one := time.Second/time.Duration(min(w.s.Budget, w.s.BacklogBudget)) + time.Microsecond
	return max(w.rest, one, w.facts.Interval) + w.facts.Interval/2
}

func (w *world) step() {
	turn := w.s.Next(w.now, w.facts)
	waited := w.now.Sub(w.runningSince)
	if w.facts.Running && turn.Kind != Running && waited+turn.Wait > w.patience() {
		w.t.Fatalf("running counts have waited for %v, and the next turn is %+v", waited, turn)
	}
	if turn.Kind == Nothing {
		if w.facts.Pane || (w.facts.Running || w.facts.Resend) && turn.Wait <= 0 {
			w.t.Fatalf("the task would sleep, although it has %+v", w.facts)
		}
		w.now = w.now.Add(w.duration(max(turn.Wait, time.Millisecond), "sleep"))
		return
	}
	if turn.Records < 1 || turn.Records > w.facts.Most {
		w.t.Fatalf("a turn of %d records, with %+v", turn.Records, w.facts)
	}
	w.commit(turn)
}

func (w *world) commit(turn Turn) {
	records := rapid.IntRange(1, turn.Records).Draw(w.t, "records")
	r := Result{
		Records: records, Bytes: records * w.facts.Record, Took: w.duration(2*w.facts.Interval, "took"),
		Rest: w.duration(2*time.Second, "rest"),
	}
	w.now = w.now.Add(r.Took)
	more := rapid.IntRange(0, 9).Draw(w.t, "more") > 0
	switch turn.Kind {
	case Resend:
		r.Running = records
		w.sent += records
	case Running:
		r.Running = records
		w.sent += records
		w.facts.Running, w.runningSince, w.rest = more, w.now, r.Rest
		if w.facts.Pane && !w.s.probing {
			w.passedOver++
		}
	default:
		w.facts.Pane, w.passedOver = more, 0
	}
	w.s.Done(w.now, r)
}

// Whatever else is due, running counts wait for a bounded time and then get the next transaction. A due pane gets one
// of the next two, apart from probes. The budget holds meanwhile.
func TestNothingStarves(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &world{t: t, now: start}
		w.s.Budget = rapid.IntRange(1, 50_000).Draw(t, "budget")
		w.s.BacklogBudget = rapid.IntRange(1, 5000).Draw(t, "backlog budget")
		w.facts.Interval = time.Duration(rapid.IntRange(10, 1000).Draw(t, "interval")) * time.Millisecond
		w.facts.Most = rapid.IntRange(1, 100_000).Draw(t, "most")
		w.facts.Record = rapid.IntRange(1, 100_000).Draw(t, "record")
		for range 100 {
			w.arrive()
			w.step()
			if w.passedOver > 1 {
				t.Fatalf("a due pane has waited for %d transactions", w.passedOver)
			}
			if seconds := w.now.Sub(start).Seconds(); float64(w.sent) > (seconds+1)*float64(w.s.Budget) {
				t.Fatalf("%d running counts in %.3f s, with a budget of %d", w.sent, seconds, w.s.Budget)
			}
		}
	})
}
