package health

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/processor/internal/every"

	"github.com/twmb/franz-go/pkg/kerr"
)

// A stuck task ends the process only if a restart can help: the task has records
// to read, and it has either no error, or an error that a restart may fix.
func TestExitOnlyWhereARestartHelps(t *testing.T) {
	const topic = "likes"
	for _, tc := range []struct {
		name   string
		before func(d *Progress) // what the task did before it came to a halt
		end    int64             // the offset up to which the task can read; -1 if no broker reports it
		exits  bool
	}{
		{"the task does not read the waiting records", func(d *Progress) { d.Resume(5) }, 9, true},
		{"nothing to read", func(d *Progress) { d.Resume(9) }, 9, false},
		{"no leader", func(d *Progress) { d.Resume(5) }, -1, false},
		{"each attempt is refused", func(d *Progress) { d.Resume(5); d.Interrupted(kerr.TopicAuthorizationFailed) }, 9, false},
		{"the topic was created again", func(d *Progress) {
			d.Resume(5)
			d.Interrupted(fmt.Errorf("read: %w", kerr.UnknownTopicID))
			d.Resume(5)
		}, 9, true},
		{"a pass for some of the videos has reached the end offset",
			func(d *Progress) { d.Resume(5); d.NoteRestore(topic, 5, 9, 9) }, 9, false},
		{"a pass for some of the videos stops halfway",
			func(d *Progress) { d.Resume(5); d.NoteRestore(topic, 5, 7, 9) }, 9, true},
		{"the task is still opening its store", func(*Progress) {}, 9, false},
		{"a restore stands still", func(d *Progress) { d.NoteRestore(topic, 1, 5, 9) }, 9, true},
		{"a restore waits for a transaction", func(d *Progress) { d.NoteRestore(topic, 1, 5, 9) }, 5, false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := Progress{done: time.Now()}
				tc.before(&d)
				var stuck time.Duration
				for range 2 * ExitAfter / every.EndOffsets {
					time.Sleep(every.EndOffsets)
					stuck = d.Observe(topic, func(name string) (int64, bool) { return tc.end, name == topic && tc.end >= 0 })
				}
				if exits := stuck > ExitAfter; exits != tc.exits {
					t.Errorf("the task is stuck for %v; the process exits: %v, want %v", stuck, exits, tc.exits)
				}
				if d.Problem() == nil {
					t.Error("the task reports no problem although it has come to a halt")
				}
			})
		})
	}
}

// A result is a successful commit. A single failure between two results is not reported. Two failures in a row are
// reported until the task has a result.
func TestFailuresInARow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := Progress{done: time.Now()}
		d.Resume(0)
		d.NoteResult()
		reason := errors.New("no")
		if fresh := d.Interrupted(reason); !fresh || d.Problem() != nil {
			t.Errorf("after one failure: fresh %v, problem %v; want true, and no problem", fresh, d.Problem())
		}
		d.Resume(0)
		if fresh := d.Interrupted(reason); fresh || !errors.Is(d.Problem(), reason) {
			t.Errorf("after two failures: fresh %v, problem %v; want false, and the problem %q", fresh, d.Problem(), reason)
		}
		d.Resume(0)
		if d.Recovered() || d.Problem() == nil {
			t.Error("the task is ready after a new attempt, want it to be ready only after a result")
		}
		d.NoteResult()
		if !d.Recovered() || d.Recovered() || d.Problem() != nil {
			t.Errorf("after a result, the problem is %v; want no problem, and true from exactly one call of settle",
				d.Problem())
		}
	})
}

// A task that is being restored is not ready, and reports its progress.
func TestRestoreShowsItsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := Progress{done: time.Now()}
		d.NoteRestore("changelog", 1000, 1010, 2000)
		time.Sleep(10 * time.Second)
		d.NoteRestore("changelog", 1010, 1250, 2000)
		if got, want := fmt.Sprint(d.Problem()), "is being restored: 25 % of changelog, about 30s to go"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
		if records, rest := d.remaining(); records != 750 || rest != 30*time.Second {
			t.Errorf("%d records and %v to go, want 750 and 30s", records, rest)
		}
		d.NoteRestore("changelog", 0, 500, 2000) // as for the next part of the videos
		if got := fmt.Sprint(d.Problem()); !strings.Contains(got, ": 25 % of changelog") {
			t.Errorf("after a new beginning: %q, want 25 %%", got)
		}
	})
}

// A task publishes final counts, but lacks the permission to write running counts. So it commits some work before each
// failure. Once the task is late, its problem must name the failure.
func TestLateTaskNamesItsLastFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := Progress{done: time.Now()}
		for range 2 {
			d.Resume(5)
			d.NoteResult()
			time.Sleep(LateAfter)
			d.Interrupted(kerr.TopicAuthorizationFailed)
		}
		for _, when := range []string{"before", "after"} {
			if got := fmt.Sprint(d.Problem()); !strings.Contains(got, "TOPIC_AUTHORIZATION_FAILED") {
				t.Errorf("%s the restore, the problem is %q, want it to name the failure", when, got)
			}
			d.Resume(5)
		}
	})
}

// After a pause of the whole fleet, a task finds work that is long overdue. It is not ready, but has time to catch up.
func TestWorkFromBeforeTheStartIsNotLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d Progress
		d.Assigned()
		d.Resume(0)
		d.DoneUpTo(time.Now().Add(-5*time.Minute), &Upstream{})
		if d.Late() || d.Problem() == nil {
			t.Errorf("at the start: late %v, problem %v; want a problem, but not late", d.Late(), d.Problem())
		}
		time.Sleep(LateAfter + time.Second)
		if !d.Late() {
			t.Error("a task that does not catch up is not late")
		}
	})
}
