package member

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/task"
)

// A processor that hardly gets any CPU still sends its heartbeats, but its tasks fall behind. It notices that its own
// timers are late, and then treats itself like a processor with a cut link (probation.go). Work does not make a timer
// late, since Go runs the woken goroutine next. Nor does one long pause count for much, since it delays only one timer.
const (
	// pulse is the length of each timer. Half a second or a second could be in step with a throttle, and never be late.
	pulse = 600 * time.Millisecond
	// lateAfter is far beyond the pauses of a container at its CPU quota, whose period is 100 ms.
	lateAfter = 300 * time.Millisecond

	// The levels at which the processor is in doubt, and starved. If all processors starve together, the gap lets
	// each be in doubt before the first one asks for a new assignment.
	doubtLevel   = 3
	starvedLevel = 8
)

// starvation judges by the lateness of timers whether the process gets CPU. It has no clock. One goroutine may call
// observe, and any may call trouble.
type starvation struct {
	level   int // late timers minus punctual ones, from 0 to starvedLevel
	verdict atomic.Int32
}

func (s *starvation) trouble() trouble { return trouble(s.verdict.Load()) }

// observe takes in how late a timer was. A verdict stands until the level is back at 0. A processor that restores a
// store stays in doubt, since a successor might have to begin anew.
func (s *starvation) observe(late time.Duration, restores bool) {
	if late >= lateAfter {
		s.level = min(s.level+1, starvedLevel)
	} else {
		s.level = max(s.level-1, 0)
	}
	switch s.level {
	case 0:
		s.verdict.Store(int32(untroubled))
	case doubtLevel:
		s.verdict.CompareAndSwap(int32(untroubled), int32(suspected))
	case starvedLevel:
		if !restores {
			s.verdict.Store(int32(certain))
		}
	}
}

// restores reports whether the member leads a task that is in its first restore.
func (m *member) restores() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.tasksOf(), func(t *task.Task) bool { return t.Progress.InFirstRestore() })
}

// watchTimers measures how late timers are. [Groups.watchLinks] passes the verdict on to the groups.
func (g *Groups) watchTimers(ctx context.Context, members []*member) {
	for began := time.Now(); wait.Sleep(ctx, pulse); began = time.Now() {
		late := time.Since(began) - pulse
		was := g.starvation.trouble()
		g.starvation.observe(late, slices.ContainsFunc(members, (*member).restores))
		is := g.starvation.trouble()
		switch {
		case is == certain && was != certain:
			g.Env.Log.Warn("the processor is starved of CPU: healthy processors take over, if there are any",
				"timers_late_by", late.Round(time.Millisecond),
				"remedy", "check the load and the swapping of its machine")
		case is != certain && was == certain:
			g.Env.Log.Info("the processor gets CPU again: it takes its share once that has lasted")
		}
	}
}
