// Package member keeps a processor in the consumer group of each stage. It starts and ends tasks as
// partitions are assigned, watches their progress, and reports their health.
package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

const (
	// sessionTimeout is the shortest session timeout that brokers accept by default.
	sessionTimeout = 6 * time.Second
	// rebalanceTimeout bounds how long a rebalance waits for a member that does
	// not join it. Nothing slow runs in a group callback, so a live member joins
	// at its next heartbeat. rebalanceTimeout also bounds how long a join that is
	// under way can delay the end of a process.
	rebalanceTimeout = sessionTimeout
	// abandonAfter is how long a clean stop waits for Kafka. Then all requests fail, so
	// that tasks have time to close their stores, even if brokers hang.
	abandonAfter = health.StopTimeout - health.HandOverTimeout
)

// Groups is a processor's membership in the groups of all stages. The options are those of pipeline.Config.
type Groups struct {
	Env            *task.Env
	Stages         []task.Stage
	Peers          group.Config
	Standbys       int
	AdminAddr      string
	DataDir        string
	SessionTimeout time.Duration
	Leisure        time.Duration // the least pause between two commits of offsets; heartbeats pause twice as long
	Adopted        *atomic.Int64 // the session timeout that replaces a refused default, in nanoseconds, or 0
	ClientOptions  func(part string) []kgo.Opt
	Health         health.Reporter
	Links          *reach.Links

	peers          *group.Peers
	probation      probation
	starvation     starvation
	holdUps        health.HoldUps
	blind          atomic.Pointer[error] // why no offsets have been listed for blindAfter, or nil
	logged         health.LastValues
	sessionRefused chan struct{} // gets a value when a group refuses the default session timeout
}

// Run joins the groups, runs the tasks until ctx is done or a fatal error occurs, and leaves the groups. If stopping
// takes longer than abandonAfter, or no broker answers, Run calls the function abandon, which cancels all requests.
func (g *Groups) Run(ctx context.Context, abandon func()) error {
	var running sync.WaitGroup
	live, stopReading := context.WithCancel(context.WithoutCancel(ctx))
	defer running.Wait()
	defer stopReading()
	running.Go(func() { g.Env.Kafka.Run(live) })

	for _, s := range g.Stages {
		if err := s.Start(); err != nil {
			return err
		}
		if own := s.Describe().Readers; own != nil {
			running.Go(func() { own.Run(live) })
		}
	}
	tasks, stopTasks := context.WithCancel(live)
	defer stopTasks()
	fatal := make(chan error, 1)
	var watching sync.WaitGroup
	g.peers, g.sessionRefused = group.Listen(g.Peers), make(chan struct{}, 1)
	members, err := g.joinAll(tasks, fatal)
	for _, m := range members {
		running.Go(func() { m.run(tasks) })
	}
	watched, stopWatching := context.WithCancel(tasks)
	defer stopWatching()
	if err == nil {
		watching.Go(func() { g.watch(watched, members, fatal) })
		watching.Go(func() { g.watchLinks(watched, members) })
		watching.Go(func() { g.watchTimers(watched, members) })
		for _, s := range g.Stages {
			watching.Go(func() { s.Watch(watched) })
		}
		watching.Go(func() { g.Env.TopicSet.WatchSettings(watched) })
		watching.Go(func() { g.Env.TopicSet.WatchIdentity(watched, fatal) })
		watching.Go(func() { g.watchSession(watched, members, fatal) })
		select {
		case <-ctx.Done():
		case err = <-fatal:
		}
	}
	patience := time.AfterFunc(abandonAfter, func() {
		stopReading() // abandon disables the readers' clients; polling such a client would be a busy loop
		abandon()
	})
	running.Go(func() {
		if g.Links.AwaitLoss(live) {
			patience.Reset(0)
		}
	})
	stopWatching()
	watching.Wait()
	if err != nil {
		stopTasks() // stop all tasks at once, since the cause of the error may affect them all
	}
	g.Health.Set("kafka", errors.New("stopping"))
	var leaving sync.WaitGroup
	for _, m := range members {
		leaving.Go(m.leave)
	}
	leaving.Wait()
	g.peers.Close()
	g.Env.AwaitJobs()
	return err
}

func (g *Groups) joinAll(ctx context.Context, fatal chan<- error) ([]*member, error) {
	var members []*member
	for _, s := range g.Stages {
		m, err := g.join(ctx, s, fatal)
		if err != nil {
			return members, err
		}
		members = append(members, m)
	}
	return members, nil
}

// lookTimeout is the base timeout of [Groups.snapshot]. That method extends the timeout for slow brokers. The base is
// short, since the watermarks of partitions without traffic advance only after the method has returned. With a long
// timeout, one unreachable broker would delay all these watermarks.
const lookTimeout = 3 * time.Second

// snapshot requests the offsets from the brokers. It returns an error if no broker answers. The
// last argument points to the average duration of successful calls, which this method updates.
// A high average extends the timeout, so that a broker that is far away does not seem absent.
func (g *Groups) snapshot(
	ctx context.Context, last health.OffsetSnapshot, usual *time.Duration,
) (health.OffsetSnapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, min(lookTimeout+*usual*2, health.RequestTimeout))
	defer cancel()
	var names []string
	for _, s := range g.Stages {
		names = append(names, s.Describe().Topic, s.Describe().Positions)
	}
	l, err := g.Env.Kafka.Refresh(ctx, last, names...)
	if err == nil && ctx.Err() == nil && l.Ends.Error() == nil {
		*usual += (time.Since(l.Time) - *usual) / 4
	}
	return l, err
}

// blindAfter is the time without any offsets after which the stages are not ready. It exceeds [reach.AwayAfter], so
// that an outage is known as such by then.
const blindAfter = 15 * time.Second

// watch requests the offsets from Kafka once a second, and uses them to check whether the tasks make progress.
func (g *Groups) watch(ctx context.Context, members []*member, fatal chan<- error) {
	var usual time.Duration
	var last health.OffsetSnapshot
	answered := time.Now()
	for {
		l, err := g.snapshot(ctx, last, &usual)
		if ctx.Err() != nil {
			return
		}
		last = l
		if err == nil {
			answered = time.Now()
			g.Env.Kafka.LastSnapshot.Store(&l)
			g.blind.Store(nil)
			g.Env.TopicSet.ServePartitions(ctx, &l)
			g.holdUps.Update(ctx, g.Env.Kafka.Admin, &l)
		} else if time.Since(answered) >= blindAfter {
			g.blind.Store(&err)
		}
		for _, m := range members {
			if err := m.watch(&l); err != nil {
				health.Fail(fatal, err)
			}
		}
		g.Env.Metrics.Memory.WithLabelValues("fetches").Set(float64(g.Env.Kafka.Held()))
		g.probation.idle.Store(!slices.ContainsFunc(members, (*member).leads))
		joined := !slices.ContainsFunc(members, (*member).outside)
		for _, m := range members {
			m.stage.Tick(ctx, joined)
		}
		if !wait.Sleep(ctx, every.EndOffsets) {
			return
		}
	}
}

// sessionSteps are tried in order if the brokers refuse the default session timeout, and their limit cannot be
// read. A timeout that the operator has set is never replaced.
var sessionSteps = []time.Duration{
	10 * time.Second, 15 * time.Second, 20 * time.Second, 30 * time.Second, 45 * time.Second,
	time.Minute, 2 * time.Minute, 5 * time.Minute, 5 * time.Second, 3 * time.Second, time.Second,
}

// sessionAgain is the time between two searches for a session timeout.
const sessionAgain = 10 * time.Second

// ErrSessionChanged makes the processor begin again, since a client cannot change its session timeout.
var ErrSessionChanged = errors.New("the session timeout has changed")

func (g *Groups) sessionTimeout() time.Duration {
	return cmp.Or(g.SessionTimeout, time.Duration(g.Adopted.Load()), sessionTimeout)
}

// watchSession waits until a group refuses the default session timeout. Then it looks for
// a timeout that all groups allow, and sends ErrSessionChanged on the channel fatal.
func (g *Groups) watchSession(ctx context.Context, members []*member, fatal chan<- error) {
	for {
		select {
		case <-g.sessionRefused:
		case <-ctx.Done():
			return
		}
		refused := g.sessionTimeout()
		allowed, err := g.findSession(ctx, members)
		if err == nil && allowed != refused {
			g.Adopted.Store(int64(allowed))
			commit.LogAdopted(g.Env.Log, "COUNTER_SESSION_TIMEOUT", refused, allowed)
			health.Fail(fatal, ErrSessionChanged)
			return
		}
		if errors.Is(err, kerr.InvalidSessionTimeout) && g.logged.Changed("session timeout", "refused") {
			g.Env.Log.Warn("cannot find a session timeout that the brokers allow", "err", withSessionRemedy(err))
		}
		wait.Sleep(ctx, sessionAgain)
	}
}

// findSession returns a session timeout that the groups of all members allow.
func (g *Groups) findSession(ctx context.Context, members []*member) (timeout time.Duration, err error) {
	bounds := commit.BrokerBounds(ctx, g.Env.Kafka.Admin)
	nearest := max(sessionTimeout, bounds["group.min.session.timeout.ms"])
	nearest = min(nearest, cmp.Or(bounds["group.max.session.timeout.ms"], nearest))
	for _, timeout = range append([]time.Duration{nearest}, sessionSteps...) {
		for _, m := range members {
			if err = g.trySession(ctx, m.info.ConsumerGroup, timeout); err != nil {
				break
			}
		}
		if !errors.Is(err, kerr.InvalidSessionTimeout) {
			break
		}
	}
	return timeout, err
}

// trySession returns nil if a group allows a session timeout. It asks to join under a member id that
// the group has never given out. The request therefore always fails, and the group does not change. Brokers check
// the timeout before they check the member id, so the kind of error shows whether they allow the timeout.
func (g *Groups) trySession(ctx context.Context, group string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.ProtocolType = group, "no-member", "consumer"
	req.SessionTimeoutMillis = int32(timeout.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "none"}}
	resp, err := req.RequestWith(ctx, g.Env.Kafka.Client)
	if err != nil {
		return err
	}
	err = kerr.ErrorForCode(resp.ErrorCode)
	if errors.Is(err, kerr.InvalidSessionTimeout) || kerr.IsRetriable(err) {
		return err
	}
	return nil
}

func withSessionRemedy(err error) error {
	return fmt.Errorf("%w: set COUNTER_SESSION_TIMEOUT to what the brokers allow, from group.min.session.timeout.ms to group.max.session.timeout.ms", err)
}
