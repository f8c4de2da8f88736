package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// report sets the stage's health. The stage is ready if the process is in the group and no task is held up.
func (m *member) report() {
	m.mu.Lock()
	defer m.mu.Unlock()
	var unready error
	if !m.joined {
		unready = errors.New("joining the group")
		if m.refused != nil {
			unready = fmt.Errorf("joining the group: %w", m.refused)
		}
	}
	held := make(map[string]int, len(causes)) // tasks by cause
	if !m.joined {
		held[holdUpOf(m.refused).cause]++ // a stage outside its group has no tasks, but counts as one held-up task
	}
	m.warnIfOutside(unready)
	for _, t := range m.tasksOf() {
		if t.stall.settle() {
			t.log.Info("the task has recovered from repeated failures, and works again")
		}
		trouble := t.stall.problem()
		if trouble == nil {
			continue
		}
		h := m.holdUpOf(t)
		held[h.cause]++
		if h.text != "" {
			trouble = fmt.Errorf("%w: %s", trouble, h.text)
		}
		if unready == nil {
			unready = fmt.Errorf("partition %d %w", t.partition, trouble)
		}
		if t.stall.late() && !m.explained(t, h) && m.logged.due(h.cause) {
			t.log.Warn("counting is held up", "cause", h.cause, "err", trouble)
		}
	}
	if h := m.w.hidden.Load(); h != nil && m.stage.name == stageCount && unready == nil {
		held[h.cause]++
		unready = fmt.Errorf("readers get no new counts: %s", h.text)
	}
	m.w.metrics.setHeldUp(m.stage.name, held)
	if len(held) == 0 {
		m.logged = nil
	}
	if unready != nil {
		m.w.cfg.Health.Set(m.stage.name, unready)
		return
	}
	m.w.cfg.Health.Note(m.stage.name, m.duties())
}

// explained reports whether the log already shows why t is held up. A task logs the errors of its failed attempts.
// But these errors do not always show the cause, and a task that waits for the group logs nothing.
func (m *member) explained(t *task, h holdUp) bool {
	err := t.stall.failure()
	if err == nil {
		return false
	}
	recent := time.Since(time.UnixMilli(t.interruptedAt.Load())) < logAgain
	return m.w.away.Load() || recent && h.cause == m.w.cfg.throttle.causeOf(err).cause
}

// warnIfOutside logs once a minute that the member cannot join its group although a broker
// answers. That happens if the group's coordinator is down. The caller holds mu.
func (m *member) warnIfOutside(why error) {
	if m.joined || m.leaving || m.outsideAt.IsZero() {
		m.outsideAt = time.Now()
	}
	if time.Since(m.outsideAt) >= lateAfter && !m.w.away.Load() && !lasting(m.refused) && m.logged.due("group") {
		h := holdUpOf(m.refused)
		m.w.cfg.Log.Warn("counting is held up: this processor is not in its consumer group", "stage", m.stage.name, "cause", h.cause,
			"remedy", cmp.Or(h.text, remedyBrokers), "err", why)
	}
}

const remedyMemory = "raise COUNTER_MEMORY_MIB, or add processors"

// holdUpOf returns the reason why the task t is not ready.
func (m *member) holdUpOf(t *task) holdUp {
	if t.stall.keysFull() {
		return holdUp{causeKeys, "raise COUNTER_DEDUPE_MIB, or lower COUNTER_DEDUPE_WINDOW, and start again"}
	}
	if h, ok := m.w.holdUps.of(t.partition, m.stage.topic, m.stage.positions); ok {
		return h
	}
	if p, waits := t.stall.waitsFor(); waits {
		if h, ok := m.w.holdUps.of(p, m.w.cfg.Topics.Ingestion); ok {
			return h
		}
		return holdUp{causeUpstream, "run counter status to see which processor sums that partition, and what is wrong there"}
	}
	if err := t.stall.failure(); err != nil {
		return m.w.cfg.throttle.causeOf(err)
	}
	if t.stall.memoryFull() {
		return holdUp{causeMemory, "the videos of the open windows are counted in several parts: " + remedyMemory}
	}
	if h, ok := m.w.cfg.throttle.holdUp(); ok {
		return h
	}
	return holdUp{causeOther, ""}
}

// tasksOf returns the tasks that should lead, ordered by partition. The caller holds mu.
func (m *member) tasksOf() []*task {
	return m.tasksThat(func(r *runningTask) bool { return !r.revoked && !r.ended() && r.task.leads() })
}

func (m *member) tasksThat(match func(*runningTask) bool) []*task {
	tasks := make([]*task, 0, len(m.running))
	for _, r := range m.running {
		if match(r) {
			tasks = append(tasks, r.task)
		}
	}
	slices.SortFunc(tasks, func(a, b *task) int { return cmp.Compare(a.partition, b.partition) })
	return tasks
}

// watch passes the end offsets of the stage's topic to the tasks, and checks
// each task's progress against the last stable offset. It returns an error if a task has
// been stuck for longer than exitAfter.
func (m *member) watch(l *look) error {
	defer m.report()
	defer m.askForPartitions()
	m.checkSpace()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.watchStandbys(l)
	for _, t := range m.tasksOf() {
		if end, ok := offsetOf(l.ends, m.stage.topic, t.partition); ok {
			select {
			case t.endOffsets <- endOffset{l.clock, end}:
			default: // the task has not taken the previous end offset yet
			}
		}
		m.w.metrics.tasks.observe(m.stage.name, m.stage.topic, t, l)
		stuck := t.stall.observe(m.stage.topic,
			func(topic string) (int64, bool) { return offsetOf(l.stable, topic, t.partition) })
		if stuck > exitAfter {
			why := ""
			if trouble := t.stall.problem(); trouble != nil {
				why = fmt.Sprintf(" (it %v)", trouble)
			}
			return fmt.Errorf("stage %s, partition %d has not moved for %v%s: restart the process; if that does not help, look for the cause in the log of the broker that leads the partition", m.stage.name, t.partition, stuck.Round(time.Second), why)
		}
	}
	return nil
}

// OnGroupManageError is called by the client when it is not in the group and will
// try again. If a retry is unlikely to help, as with a missing permission or a wrong
// password, the error is logged as a warning. If the error repeats, it is logged at debug level.
// An unreachable broker causes no warning here, because other components log that problem.
func (m *member) OnGroupManageError(err error) {
	adopts := false // true if [worker.watchSession] will log this error and choose another session timeout
	if errors.Is(err, kerr.InvalidSessionTimeout) {
		err = withSessionRemedy(err)
		if adopts = m.w.cfg.SessionTimeout == 0; adopts {
			wake(m.w.sessionRefused)
		}
	}
	m.mu.Lock()
	logged := m.refused != nil && m.refused.Error() == err.Error()
	m.refused = err
	m.mu.Unlock()
	m.report()
	level := slog.LevelDebug
	if lasting(err) && !logged && !adopts {
		level = slog.LevelWarn
	}
	m.w.cfg.Log.Log(context.Background(), level, "cannot join the group, trying again",
		"group", m.stage.group, "err", err)
}

// lasting reports whether the group has refused a member for a reason that a retry will not change.
func lasting(err error) bool {
	refused, ok := errors.AsType[*kerr.Error](err)
	return ok && !refused.Retriable && !rejoins(refused)
}

// rejoins reports whether an error only makes the member join the group again.
func rejoins(err error) bool {
	return errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.IllegalGeneration) ||
		errors.Is(err, kerr.FencedInstanceID)
}
