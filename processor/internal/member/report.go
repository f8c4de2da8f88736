package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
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
	held := make(map[string]int, len(health.Causes)) // tasks by cause
	// A stage that misses a broker, or is outside its group, counts as one held-up task.
	if health.CutOff(m.groups.Links) != nil {
		held[health.CauseLink]++
	} else if !m.joined {
		held[health.HoldUpOf(m.refused).Cause]++
	}
	m.warnIfOutside(unready)
	for _, t := range m.tasksOf() {
		if t.Progress.Recovered() {
			t.Log.Info("the task has recovered from repeated failures, and works again")
		}
		trouble := t.Progress.Problem()
		if trouble == nil {
			continue
		}
		h := m.holdUpOf(t)
		held[h.Cause]++
		if h.Text != "" {
			trouble = fmt.Errorf("%w: %s", trouble, h.Text)
		}
		if unready == nil {
			unready = fmt.Errorf("partition %d %w", t.Partition, trouble)
		}
		if t.Progress.Late() && !m.explained(t, h) && m.logged.Due(h.Cause) {
			t.Log.Warn("counting is held up", "cause", h.Cause, "err", trouble)
		}
	}
	if h := m.stage.Hidden(); h != nil && unready == nil {
		held[h.Cause]++
		unready = fmt.Errorf("readers get no new counts: %s", h.Text)
	}
	if err := m.groups.blind.Load(); err != nil && unready == nil && !m.groups.isAway() {
		h := health.HoldUpOf(*err)
		held[h.Cause]++
		unready = fmt.Errorf("%w: %s", *err, cmp.Or(h.Text, health.RemedyBrokers))
		if m.logged.Due("offsets") {
			m.env.Log.Warn("cannot see where the topics end, so windows may not close",
				"stage", m.info.Name, "err", unready)
		}
	}
	m.env.Metrics.SetHeldUp(m.info.Name, held)
	if len(held) == 0 {
		m.logged.Over()
	}
	if unready != nil {
		m.groups.Health.Set(m.info.Name, unready)
		return
	}
	m.groups.Health.Note(m.info.Name, m.duties())
}

// explained reports whether the log already shows why t is held up. A task logs the errors of its failed attempts.
// But these errors do not always show the cause, and a task that waits for the group logs nothing.
func (m *member) explained(t *task.Task, h health.HoldUp) bool {
	err := t.Progress.Failure()
	if err == nil || h.Cause == health.CauseLink {
		return h.Cause == health.CauseLink
	}
	recent := time.Since(time.UnixMilli(t.InterruptedAt.Load())) < health.LogAgain
	return m.groups.isAway() || recent && h.Cause == m.env.Throttle.CauseOf(err).Cause
}

// warnIfOutside logs once a minute that the member cannot join its group although a broker
// answers. That happens if the group's coordinator is down. The caller holds mu.
func (m *member) warnIfOutside(why error) {
	if m.joined || m.leaving || m.outsideAt.IsZero() {
		m.outsideAt = time.Now()
	}
	cut := health.CutOff(m.groups.Links) != nil
	if time.Since(m.outsideAt) >= health.LateAfter && !m.groups.isAway() && !cut && !lasting(m.refused) &&
		m.logged.Due("group") {
		h := health.HoldUpOf(m.refused)
		m.env.Log.Warn("counting is held up: this processor is not in its consumer group", "stage", m.info.Name, "cause", h.Cause,
			"remedy", cmp.Or(h.Text, health.RemedyBrokers), "err", why)
	}
}

// holdUpOf returns the reason why the task t is not ready.
func (m *member) holdUpOf(t *task.Task) health.HoldUp {
	if err := health.CutOff(m.groups.Links); err != nil {
		return health.HoldUp{Cause: health.CauseLink, Text: err.Error()}
	}
	if h, ok := m.groups.holdUps.Of(t.Partition, m.info.Topic, m.info.Positions); ok {
		return h
	}
	if p, waits := t.Progress.WaitsFor(); waits {
		if h, ok := m.groups.holdUps.Of(p, m.env.Topics.Ingestion); ok {
			return h
		}
		return health.HoldUp{Cause: health.CauseUpstream, Text: "run counter status to see which processor sums that partition, and what is wrong there"}
	}
	if err := t.Progress.Failure(); err != nil {
		return m.env.Throttle.CauseOf(err)
	}
	if t.Progress.MemoryFull.Get() {
		return health.HoldUp{Cause: health.CauseMemory, Text: "the videos of the open windows are counted in several parts: " + health.RemedyMemory}
	}
	if h, ok := m.env.Throttle.HoldUp(); ok {
		return h
	}
	return health.HoldUp{Cause: health.CauseOther, Text: ""}
}

// tasksOf returns the tasks that should lead, ordered by partition. The caller holds mu.
func (m *member) tasksOf() []*task.Task {
	return m.tasksThat(func(r *runningTask) bool { return !r.revoked && !r.ended() && r.task.Leads() })
}

func (m *member) tasksThat(match func(*runningTask) bool) []*task.Task {
	tasks := make([]*task.Task, 0, len(m.running))
	for _, r := range m.running {
		if match(r) {
			tasks = append(tasks, r.task)
		}
	}
	slices.SortFunc(tasks, func(a, b *task.Task) int { return cmp.Compare(a.Partition, b.Partition) })
	return tasks
}

// watch passes the end offsets of the stage's topic to the tasks, and checks
// each task's progress against the last stable offset. It returns an error if a task has
// been stuck for longer than health.ExitAfter.
func (m *member) watch(l *health.OffsetSnapshot) error {
	defer m.report()
	defer m.askForPartitions()
	m.checkSpace()
	m.checkStanding()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.watchStandbys(l)
	for _, t := range m.tasksOf() {
		if end, ok := health.OffsetOf(l.Ends, m.info.Topic, t.Partition); ok {
			select {
			case t.EndOffsets <- health.EndOffset{Time: l.Time, Offset: end}:
			default: // the task has not taken the previous end offset yet
			}
		}
		m.env.Metrics.Tasks.Observe(m.info.Name, m.info.Topic, t.Partition, &t.Progress, l)
		stuck := t.Progress.Observe(m.info.Topic,
			func(topic string) (int64, bool) { return health.OffsetOf(l.Stable, topic, t.Partition) })
		if stuck > health.ExitAfter && !m.info.Optional {
			why := ""
			if trouble := t.Progress.Problem(); trouble != nil {
				why = fmt.Sprintf(" (it %v)", trouble)
			}
			return fmt.Errorf("stage %s, partition %d has not moved for %v%s: restart the process; if that does not help, look for the cause in the log of the broker that leads the partition", m.info.Name, t.Partition, stuck.Round(time.Second), why)
		}
	}
	return nil
}

// OnGroupManageError is called by the client when it is not in the group and will
// try again. If a retry is unlikely to help, as with a missing permission or a wrong
// password, the error is logged as a warning. If the error repeats, it is logged at debug level.
// An unreachable broker causes no warning here, because other components log that problem.
func (m *member) OnGroupManageError(err error) {
	adopts := false // true if [Groups.watchSession] will log this error and choose another session timeout
	if errors.Is(err, kerr.InvalidSessionTimeout) {
		err = withSessionRemedy(err)
		if adopts = m.groups.SessionTimeout == 0; adopts {
			select {
			case m.groups.sessionRefused <- struct{}{}:
			default: // a refusal is waiting already
			}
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
	m.env.Log.Log(context.Background(), level, "cannot join the group, trying again",
		"group", m.info.ConsumerGroup, "err", err)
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

// checkSpace tells the group whether the stage's disk is full, so that other processors take the partitions over.
func (m *member) checkSpace() {
	if full := m.stage.DiskFull(); m.group.SetUnable(full) && full {
		m.env.Log.Info("the disk is full: processors with space take over the counts; if there is none, counting waits")
	}
}
