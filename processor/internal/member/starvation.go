package member

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/task"
)

// A processor that hardly gets any CPU still sends its heartbeats, but its tasks fall behind. It notices what share of
// its time it loses to late timers, and then treats itself like a processor with a cut link (probation.go). Work does
// not make a timer late, since Go runs the woken goroutine next.
const (
	// tolerated is a mean lateness, at which about 30 % of the time is lost. A container at its CPU quota stays below
	// it, since it runs again every 100 ms.
	tolerated = 80 * time.Millisecond
	// mostPerTimer keeps a single pause, however long, below doubtLevel.
	mostPerTimer = 600 * time.Millisecond

	// The levels at which the processor is in doubt, and starved. If all processors starve together, the gap lets
	// each be in doubt before the first one asks for a new assignment.
	doubtLevel   = 700 * time.Millisecond
	starvedLevel = 2 * time.Second
)

// starvation judges by the lateness of timers whether the process gets CPU. It has no clock. One goroutine may call
// observe, and any may call trouble.
type starvation struct {
	level   time.Duration // the time lost beyond the tolerated share, from 0 to starvedLevel
	verdict atomic.Int32
}

func (s *starvation) trouble() trouble { return trouble(s.verdict.Load()) }

// observe takes in how late a timer was. A verdict stands until the level is back at 0. A processor that restores a
// store stays in doubt, since a successor might have to begin anew.
func (s *starvation) observe(late time.Duration, restores bool) {
	s.level += min(late-tolerated, mostPerTimer)
	s.level = min(max(s.level, 0), starvedLevel)
	switch {
	case s.level == 0:
		s.verdict.Store(int32(untroubled))
	case s.level == starvedLevel && !restores:
		s.verdict.Store(int32(certain))
	case s.level >= doubtLevel:
		s.verdict.CompareAndSwap(int32(untroubled), int32(suspected))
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
	last := time.Now()
	for wait.Sleep(ctx, every.Pulse) {
		now := time.Now()
		late := now.Sub(last) - every.Pulse // with what was lost between two timers
		last = now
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
