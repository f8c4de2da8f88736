package simulation_test

import (
	"errors"
	"testing"
	"time"
)

// heldUp returns the story of two processors that something holds up for a
// while.
func heldUp(name string) story {
	p := quiet()
	p.hosts, p.videos, p.latency = 2, 1, time.Millisecond
	return story{
		plan: p,
		script: func(w *world) {
			w.start(2)
			w.crowd.post("cat")
			w.holdUp(name)
			w.crowd.post("cat")
		},
	}
}

// A processor names the quota that holds it up, and continues to count once the quota is raised.
func TestQuotaOnlyDelays(t *testing.T) {
	t.Parallel()
	heldUp("quota").run(t)
}

// A stranger's open transaction hides running counts from all readers. The processors can
// still write them, and report the hold-up all the same.
func TestHiddenCountsAreAHoldUp(t *testing.T) {
	t.Parallel()
	heldUp("open-running-counts").run(t)
}

// Without a permission, each attempt of a task fails at once. The judge checks that the
// task does not begin again more often than once in two seconds.
func TestTasksBeginAgainSlowly(t *testing.T) {
	t.Parallel()
	s := heldUp("no-permission")
	script := s.script
	s.script = func(w *world) {
		w.background.Go(func() {
			time.Sleep(6 * time.Second) // the hold-up has begun
			w.crowd.post("cat")
		})
		script(w)
	}
	s.check = func(t *testing.T, w *world) {
		if n := w.counters.n["tasks that began again"]; n < 10 {
			t.Errorf("tasks began again %d times, want at least 10: the story proves nothing", n)
		}
	}
	s.run(t)
}

// The mistake: a processor that is held up reports that it is ready.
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

// The mistake: a processor still reports trouble that has ended.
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

// The mistake: a processor uses its own clock in place of the broker's clock, which is a minute ahead.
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
