// This file joins the consumer group of a stage with franz-go (see Groups.join), and starts and stops a task for each
// partition that the group assigns or revokes. The group only divides the work, and its client fetches nothing. A task
// resumes from the position that it has committed together with its output, and not from the group's offsets.

package member

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

// member is this process's membership in the group of a stage. Its client joins
// the group and fetches nothing: the group only assigns tasks.
type member struct {
	groups *Groups
	env    *task.Env
	stage  task.Stage
	info   *task.Info
	cl     *kgo.Client
	group  *group.Membership
	fatal  chan<- error

	declared atomic.Pointer[standing] // with which the member last joined; nil before its first join

	mu      sync.Mutex       // guards the fields below, except tasks; also guards [runningTask.revoked]
	joined  bool             // the group has made an assignment to us, possibly an empty one
	leaving bool             // no further task may start
	logged  health.Reminders // when a warning about held-up tasks is due
	refused error            // why the last attempt to join failed; nil once the group let us in
	asked   time.Time        // when this member last rejoined the group to get partitions, see askForPartitions
	running map[int32]*runningTask
	tasks   sync.WaitGroup

	outsideAt time.Time // since when the member has been outside its group; guarded by mu
}

type runningTask struct {
	task    *task.Task
	stop    context.CancelFunc
	done    chan struct{}
	revoked bool // another member may own the partition by now
}

// handOver lets a working task go on until its successor fences it, for at most
// health.HandOverTimeout, so that counting does not stand still meanwhile. A standby, or a
// task that is still being restored, is stopped at once.
//
// The successor could tell the task to stop, but that would save only one request, and would need a new protocol.
//
// All tasks also stop at once if their processor has no peer, or has failed.
func (r *runningTask) handOver() {
	r.task.Yields.Store(true)
	if r.task.Working.Load() {
		time.AfterFunc(health.HandOverTimeout, r.stop)
	} else {
		r.stop() // a task that kept running could finish its restore, and fence its successor
	}
}

func (r *runningTask) ended() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// isStandby reports whether the task follows a partition whose active task runs in
// another process.
func (r *runningTask) isStandby() bool { return !r.revoked && !r.ended() && !r.task.Leads() }

// join joins the group of a stage. Tasks start as partitions are assigned, and
// run until ctx is done or their partition is revoked. An error that no retry
// would fix is sent to the channel fatal, which must be buffered.
func (g *Groups) join(ctx context.Context, of task.Stage, fatal chan<- error) (*member, error) {
	s := of.Describe()
	m := &member{
		groups: g, env: g.Env, stage: of, info: s, group: g.peers.Join(s.ConsumerGroup), fatal: fatal,
		running: make(map[int32]*runningTask),
	}
	if g.Standbys > 0 {
		m.group.Follow(g.Standbys, m.copies)
	}
	m.group.Declare(m.declare)
	m.checkSpace()
	m.mu.Lock() // callbacks wait until m.cl is set
	defer m.mu.Unlock()
	session := g.sessionTimeout()
	cl, err := kclient.New(append(g.ClientOptions(s.Name),
		kgo.ConsumerGroup(s.ConsumerGroup),
		kgo.ConsumeTopics(s.Topic),
		kgo.Balancers(m.group.Balancer()),
		kgo.SessionTimeout(session),
		kgo.HeartbeatInterval(min(max(every.GroupHeartbeat, 2*g.Leisure), session/3)),
		kgo.RebalanceTimeout(rebalanceTimeout),
		// While a follower is down, a heartbeat fails only after five seconds. The next one has a second to arrive.
		kgo.RetryBackoffFn(func(tries int) time.Duration {
			return min(time.Duration(tries*tries)*health.MinBackoff, health.MaxBackoff)
		}),
		kgo.DisableAutoCommit(),
		kgo.WithHooks(m),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, got map[string][]int32) {
			m.assigned(ctx, got[s.Topic])
		}),
		kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
			m.revoked(lost[s.Topic])
		}),
		kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { m.lost(lost[s.Topic]) }),
	)...)
	if err != nil {
		return nil, fmt.Errorf("join group %s: %w", s.ConsumerGroup, err)
	}
	cl.PauseFetchTopics(s.Topic)
	m.cl = cl
	m.group.Use(cl)
	return m, nil
}

// assigned starts a task for each assigned partition, or makes the partition's standby
// active. It is a group callback and does nothing slow. If an earlier task for the partition
// is still running in this process, the new task's goroutine waits until the earlier task has ended.
func (m *member) assigned(ctx context.Context, partitions []int32) {
	defer m.report()
	followed := m.group.Followed()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.leaving {
		return
	}
	m.joined, m.refused = true, nil
	for _, p := range partitions {
		if !m.stage.Serves(p) {
			continue
		}
		if r := m.running[p]; r != nil && r.isStandby() {
			r.task.TakeOver()
		} else {
			m.start(ctx, p, (*task.Task).TakeOver)
		}
	}
	m.follow(ctx, followed)
}

// start starts a task. The task is a standby at first; the callback named begin may make it active.
// The caller holds mu.
func (m *member) start(ctx context.Context, p int32, begin func(*task.Task)) {
	before := m.running[p]
	ctx, stop := context.WithCancel(ctx)
	r := &runningTask{
		task: m.env.NewTask(m.stage, p, m.report), stop: stop, done: make(chan struct{}),
	}
	r.task.CommitOffsets = m.commitOffsets
	m.running[p] = r
	begin(r.task)
	m.tasks.Go(func() {
		defer close(r.done)
		defer r.task.End()
		defer stop()
		if before != nil {
			select {
			case <-before.done:
			case <-r.task.Lead:
				before.stop() // this process leads the partition itself, so no hand-over is needed
				<-before.done
			}
			r.task.Inherit(before.task)
		}
		if ctx.Err() != nil {
			return // the partition was revoked in the meantime, or the process is ending
		}
		if err := r.task.Run(ctx, m.ask); err != nil {
			health.Fail(m.fatal, err)
		}
	})
}

// revoked hands partitions over to the members that the group gives them to next.
// Once the successor of a task has fenced it, Kafka refuses what the task still writes.
func (m *member) revoked(partitions []int32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.leaving {
		return // member.leave takes care of the tasks
	}
	for _, p := range partitions {
		if r := m.running[p]; r != nil {
			r.revoked = true
			r.handOver()
			m.env.Metrics.Tasks.Forget(m.info.Name, p)
		}
	}
}

// lost handles partitions that were lost because the group has removed this
// member. Another member may own them already.
func (m *member) lost(partitions []int32) {
	m.mu.Lock()
	m.joined = false
	m.mu.Unlock()
	m.revoked(partitions)
	m.report()
}

// outside reports whether the member is not in its group.
func (m *member) outside() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.joined
}

// ask checks by a heartbeat that this process is still a member of the group,
// in its current generation. A nil error means that it is.
//
// Committing a group offset would answer the same question, but a task may not know its offset yet. A made-up offset
// would overwrite one that a user has set as the place where a new fleet begins to count.
func (m *member) ask(ctx context.Context) error {
	id, generation := m.cl.GroupMetadata()
	if id == "" || generation < 0 {
		return errors.New("this processor is not a member of its consumer group at the moment")
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	req := kmsg.NewPtrHeartbeatRequest()
	req.Group, req.MemberID, req.Generation = m.info.ConsumerGroup, id, generation
	resp, err := req.RequestWith(ctx, m.cl)
	if err != nil {
		return fmt.Errorf("check that this processor is still a member of group %s: %w", m.info.ConsumerGroup, err)
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

// leave leaves the group and ends the tasks. If this process is connected to other
// members, the tasks keep working while those members take the partitions over.
func (m *member) leave() {
	ctx, cancel := context.WithTimeout(context.Background(), health.StopTimeout)
	defer cancel()
	alone := m.group.Alone()
	m.mu.Lock()
	m.leaving = true
	for p, r := range m.running {
		if alone {
			r.stop()
		} else {
			r.handOver()
		}
		m.env.Metrics.Tasks.Forget(m.info.Name, p)
	}
	m.mu.Unlock()
	ended := make(chan struct{})
	go func() { m.tasks.Wait(); close(ended) }()
	id, generation := m.cl.GroupMetadata()
	if !alone {
		m.commitLast(ctx, id, generation)
		m.leaveGroup(ctx)
		// From now on, commit offsets as a client outside the group. Kafka accepts them if no member is left.
		id, generation = "", -1
	}
	select {
	case <-ended:
		m.commitLast(ctx, id, generation)
	case <-ctx.Done():
		select {
		case <-ended: // the tasks stopped in time; it was the requests to the group that used up the timeout
		default:
			m.env.Log.Warn("tasks did not stop in time", "stage", m.info.Name)
		}
	}
	if alone {
		m.leaveGroup(ctx)
	}
	m.cl.Close()
}

func (m *member) commitLast(ctx context.Context, id string, generation int32) {
	if err := m.commitAs(ctx, id, generation, m.offsets()); err != nil {
		m.env.Log.Debug("cannot commit offsets", "group", m.info.ConsumerGroup, "err", err)
	}
}

func (m *member) leaveGroup(ctx context.Context) {
	if err := m.group.Leave(ctx); err != nil {
		m.env.Log.Debug("cannot leave the group", "group", m.info.ConsumerGroup, "err", err)
	}
}
