package member

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

// joinAgain is the minimum time between two requests for partitions. When a member has become able to lead a partition,
// it requests the partition by joining the group again.
const joinAgain = 5 * time.Second

// follow starts and ends standbys, so that the member follows the partitions that
// the group wants it to follow. The caller holds mu.
func (m *member) follow(ctx context.Context, followed []group.Followed) {
	wanted := make(map[int32]bool, len(followed))
	for _, f := range followed {
		wanted[f.Partition] = m.stage.Serves(f.Partition)
	}
	for p, r := range m.running {
		if r.isStandby() && !wanted[p] {
			r.stop()
			r.revoked = true
			m.env.Metrics.Tasks.Forget(m.info.Name, p)
			r.task.Log.Info("the standby ends: this process no longer has to follow the partition")
		}
	}
	for p := range wanted {
		if r := m.running[p]; wanted[p] && (r == nil || r.revoked || r.ended()) {
			m.start(ctx, p, func(*task.Task) {})
		}
	}
}

// copies returns, by partition, how up to date this process's copy of the stage's state is.
// The result is sent to the member that assigns the partitions.
func (m *member) copies() map[int32]group.Copy {
	copies := make(map[int32]group.Copy)
	for _, p := range m.stage.Kept() {
		copies[p] = group.Kept
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, r := range m.running {
		if !r.isStandby() {
			continue
		}
		if copies[p] = group.Behind; r.task.Standby.Current.Load() {
			copies[p] = group.Current
		}
	}
	return copies
}

// standbys returns the standby tasks, ordered by partition. The caller holds mu.
func (m *member) standbys() []*task.Task {
	return m.tasksThat((*runningTask).isStandby)
}

// watchStandbys gives the standbys the end offsets of the topic that they follow:
// the changelog in COUNT, the topic of positions in PARTITION. The caller holds mu.
func (m *member) watchStandbys(l *health.OffsetSnapshot) {
	for _, t := range m.standbys() {
		end, ok := health.OffsetOf(l.Ends, m.info.Positions, t.Partition)
		if !ok {
			continue
		}
		select {
		case t.Standby.EndOffsets <- health.EndOffset{Time: l.Time, Offset: end}:
		default: // the task has not taken the previous end offset yet
		}
		m.env.Metrics.Tasks.SetStandbyLag(m.info.Name, t.Partition, end-t.Standby.Next.Load())
	}
}

// askForPartitions joins the group again if the group wants to move a partition to this process, and the process has
// become able to lead that partition.
func (m *member) askForPartitions() {
	next := m.group.Followed()
	m.mu.Lock()
	able := slices.ContainsFunc(next, func(f group.Followed) bool {
		r := m.running[f.Partition]
		return f.Next && r != nil && r.isStandby() && r.task.Standby.Current.Load()
	})
	ask := able && time.Since(m.asked) >= joinAgain
	if ask {
		m.asked = time.Now()
	}
	m.mu.Unlock()
	if ask {
		m.group.Rejoin()
	}
}

// duties lists the partitions that this process leads and follows, as a text for operators. The caller holds mu.
func (m *member) duties() string {
	var leads, follows []string
	for _, t := range m.tasksOf() {
		leads = append(leads, fmt.Sprint(t.Partition))
	}
	for _, t := range m.standbys() {
		state := ""
		if !t.Standby.Current.Load() {
			state = " (catching up)"
		}
		follows = append(follows, fmt.Sprint(t.Partition)+state)
	}
	text := "leads no partition"
	if len(leads) > 0 {
		text = "leads partition " + strings.Join(leads, ", ")
	}
	if len(follows) > 0 {
		text += "; follows partition " + strings.Join(follows, ", ")
	}
	return text
}
