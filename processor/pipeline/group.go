package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/group"
)

// member is this process's membership in the group of a stage. Its client joins
// the group and fetches nothing: the group only assigns tasks.
type member struct {
	w     *worker
	stage *stage
	cl    *kgo.Client
	group *group.Membership
	fatal chan<- error

	mu      sync.Mutex // guards the fields below, except tasks; also guards [runningTask.revoked]
	joined  bool       // the group has made an assignment to us, possibly an empty one
	leaving bool       // no further task may start
	logged  reminders  // when a warning about held-up tasks is due
	refused error      // why the last attempt to join failed; nil once the group let us in
	asked   time.Time  // when this member last rejoined the group to get partitions, see askForPartitions
	running map[int32]*runningTask
	tasks   sync.WaitGroup

	outsideAt time.Time // since when the member has been outside its group; guarded by mu
}

type runningTask struct {
	task    *task
	stop    context.CancelFunc
	done    chan struct{}
	revoked bool // another member may own the partition by now
}

// handOver lets a working task go on until its successor fences it, for at most
// handOverTimeout, so that counting does not stand still meanwhile. A standby, or a
// task that is still being restored, is stopped at once.
func (r *runningTask) handOver() {
	r.task.yields.Store(true)
	if r.task.working.Load() {
		time.AfterFunc(handOverTimeout, r.stop)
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
func (r *runningTask) isStandby() bool { return !r.revoked && !r.ended() && !r.task.leads() }

// join joins the group of a stage. Tasks start as partitions are assigned, and
// run until ctx is done or their partition is revoked. An error that no retry
// would fix is sent to the channel fatal, which must be buffered.
func (w *worker) join(ctx context.Context, s *stage, fatal chan<- error) (*member, error) {
	m := &member{w: w, stage: s, group: w.peers.Join(s.group), fatal: fatal, running: make(map[int32]*runningTask)}
	if w.cfg.Standbys > 0 {
		m.group.Follow(w.cfg.Standbys, m.copies)
	}
	m.checkSpace()
	m.mu.Lock() // callbacks wait until m.cl is set
	defer m.mu.Unlock()
	session := w.sessionTimeout()
	cl, err := kgo.NewClient(append(w.cfg.clientOptions(s.name),
		kgo.ConsumerGroup(s.group),
		kgo.ConsumeTopics(s.topic),
		kgo.Balancers(m.group.Balancers()...),
		kgo.SessionTimeout(session),
		kgo.HeartbeatInterval(min(heartbeatInterval, session/3)),
		kgo.RebalanceTimeout(rebalanceTimeout),
		kgo.DisableAutoCommit(),
		kgo.WithHooks(m),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, got map[string][]int32) {
			m.assigned(ctx, got[s.topic])
		}),
		kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
			m.revoked(lost[s.topic])
		}),
		kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { m.lost(lost[s.topic]) }),
	)...)
	if err != nil {
		return nil, fmt.Errorf("join group %s: %w", s.group, err)
	}
	cl.PauseFetchTopics(s.topic)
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
		if !m.serves(p) {
			continue
		}
		if r := m.running[p]; r != nil && r.isStandby() {
			r.task.takeOver()
		} else {
			m.start(ctx, p, (*task).takeOver)
		}
	}
	m.follow(ctx, followed)
}

// serves reports whether a partition needs a task. If the repartition topic has more partitions than
// Config.RepartitionPartitions, the extra partitions stay empty, so they need no task.
func (m *member) serves(p int32) bool {
	return m.stage.name != stageCount || int(p) < m.w.cfg.RepartitionPartitions
}

// start starts a task. The task is a standby at first; the callback named begin may make it active.
// The caller holds mu.
func (m *member) start(ctx context.Context, p int32, begin func(*task)) {
	before := m.running[p]
	ctx, stop := context.WithCancel(ctx)
	r := &runningTask{
		task: &task{
			w: m.w, stage: m.stage, partition: p,
			log:        m.w.cfg.Log.With("stage", m.stage.name, "partition", p),
			stall:      stallDetector{done: time.Now()},
			endOffsets: make(chan endOffset, 1), report: m.report,
			size: transactionSize{most: m.w.cfg.Memory.Transaction},
			lead: make(chan struct{}), standby: standby{endOffsets: make(chan endOffset, 1)},
		},
		stop: stop, done: make(chan struct{}),
	}
	m.running[p] = r
	begin(r.task)
	m.tasks.Go(func() {
		defer close(r.done)
		defer r.task.ended()
		defer stop()
		if before != nil {
			select {
			case <-before.done:
			case <-r.task.lead:
				before.stop() // this process leads the partition itself, so no hand-over is needed
				<-before.done
			}
			r.task.size, r.task.history = before.task.size, before.task.history
		}
		if ctx.Err() != nil {
			return // the partition was revoked in the meantime, or the process is ending
		}
		if m.stage.name == stageCount {
			m.w.stores.use(p, +1)
			defer m.w.stores.use(p, -1)
		}
		if err := r.task.run(ctx, m.ask); err != nil {
			select {
			case m.fatal <- err:
			default: // the process is already ending
			}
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
			m.w.metrics.tasks.forget(m.stage.name, p)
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
func (m *member) ask(ctx context.Context) error {
	id, generation := m.cl.GroupMetadata()
	if id == "" || generation < 0 {
		return errors.New("this processor is not a member of its consumer group at the moment")
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req := kmsg.NewPtrHeartbeatRequest()
	req.Group, req.MemberID, req.Generation = m.stage.group, id, generation
	resp, err := req.RequestWith(ctx, m.cl)
	if err != nil {
		return fmt.Errorf("check that this processor is still a member of group %s: %w", m.stage.group, err)
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

// leave leaves the group and ends the tasks. If this process is connected to other
// members, the tasks keep working while those members take the partitions over.
func (m *member) leave() {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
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
		m.w.metrics.tasks.forget(m.stage.name, p)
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
			m.w.cfg.Log.Warn("tasks did not stop in time", "stage", m.stage.name)
		}
	}
	if alone {
		m.leaveGroup(ctx)
	}
	m.cl.Close()
}

func (m *member) commitLast(ctx context.Context, id string, generation int32) {
	if err := m.commitAs(ctx, id, generation, m.offsets()); err != nil {
		m.w.cfg.Log.Debug("cannot commit offsets", "group", m.stage.group, "err", err)
	}
}

func (m *member) leaveGroup(ctx context.Context) {
	if err := m.group.Leave(ctx); err != nil {
		m.w.cfg.Log.Debug("cannot leave the group", "group", m.stage.group, "err", err)
	}
}
