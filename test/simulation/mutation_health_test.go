package simulation

import (
	"errors"
	"testing"
	"time"
)

// heldUp returns a story with two processors, in which the named hold-up stops
// the counting for a while.
func heldUp(name string) story {
	p := quiet()
	p.hosts, p.videos, p.latency = 2, 1, time.Millisecond
	return story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			w.crowd.post("cat")
			w.background.Go(func() {
				time.Sleep(time.Second) // an idle task would meet the hold-up only at the end of the pane
				w.crowd.post("cat")
			})
			w.holdUp(name)
			w.crowd.post("cat")
		},
	}
}

// While a broker's quota holds up a processor, the processor reports that it is throttled. It resumes
// counting once the quota is raised.
func TestQuotaOnlyDelays(t *testing.T) {
	t.Parallel()
	heldUp("quota").run(t)
}

// A stranger's open transaction hides running counts from all readers. The processors can
// still write running counts, but they must report the hold-up nevertheless.
func TestHiddenCountsAreAHoldUp(t *testing.T) {
	t.Parallel()
	heldUp("open-running-counts").run(t)
}

// If a task lacks the permission to write, each of its attempts fails at once. The judge checks
// that the task restarts at most once in two seconds.
func TestTasksBeginAgainSlowly(t *testing.T) {
	t.Parallel()
	s := heldUp("no-permission")
	s.check = func(t *testing.T, w *world) {
		if n := w.counters.n["tasks that began again"]; n < 10 {
			t.Errorf("tasks restarted %d times, want at least 10: the story proves nothing", n)
		}
	}
	s.run(t)
}

// In this mutant, a processor that is held up reports that it is ready.
func TestMutationReadyWhileHeldUp(t *testing.T) {
	t.Parallel()
	mutant{
		story: heldUp("open-sums"),
		sign:  "I9: open-sums has held up counting",
		mutate: func(w *world) func(*life, *frame) {
			w.mutateErr = func(error) error { return nil }
			return nil
		},
	}.run(t)
}

// In this mutant, a processor keeps reporting a hold-up after the hold-up has ended.
func TestMutationNeverReadyAgain(t *testing.T) {
	t.Parallel()
	mutant{
		story: heldUp("no-leader-of-sums"),
		sign:  "I9: 15s after the end of the hold-up",
		mutate: func(w *world) func(*life, *frame) {
			w.mutateErr = func(err error) error {
				if err == nil {
					return errors.New("no leader")
				}
				return err
			}
			return nil
		},
	}.run(t)
}

// In this mutant, a processor uses its own clock instead of the broker's. The broker's clock is a minute ahead.
func TestMutationOwnClock(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.skew = time.Minute
	mutant{
		story: story{
			plan: p,
			script: func(w *world) {
				w.start(1)
				w.calm = time.Now()
				for range 30 {
					w.crowd.post("cat")
					time.Sleep(time.Second)
				}
			},
		},
		sign: "I5",
		mutate: func(w *world) func(*life, *frame) {
			w.ownClock = true
			return nil
		},
	}.run(t)
}
