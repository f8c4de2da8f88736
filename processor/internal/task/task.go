package task

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// AgainInterval is the least time between two restarts of a task after interruptions. Each attempt fences
// and restores, which costs the brokers work.
const AgainInterval = 2 * time.Second

// Task is the work on one partition in one stage, for as long as the group assigns that
// partition to this process. While the task runs, other goroutines use only the atomic fields,
// the fields that never change, and the fields named Progress, Losses, EndOffsets, Standby and Lead.
type Task struct {
	*Env
	stage      string // the name of the stage
	info       *Info
	work       Work
	Partition  int32
	Log        *slog.Logger
	Progress   health.Progress
	EndOffsets chan health.EndOffset // gets end offsets from the member, which drops them if the channel is full
	report     func()                // updates the health of the stage
	Size       commit.Sizer
	Lead       chan struct{} // closed when the task has to lead; until then, the task is a standby
	Standby    Standby
	Losses     Losses
	trimmer    trimmer
	// CommitOffsets commits offsets of the stage's group, with their notes. The member sets it.
	CommitOffsets func(context.Context, map[int32]int64) error

	Working atomic.Bool // the task has fenced its predecessor, and does the work now
	Yields  atomic.Bool // another process is taking over, so the task will end at its next interruption
	// HeldBefore is what [Recall] has found of a hold that the predecessor has not ended.
	HeldBefore atomic.Pointer[time.Duration]
	Relieved   atomic.Bool // the task has ended because another process took over

	InterruptedAt   atomic.Int64 // when the last attempt failed, in Unix milliseconds
	failedDeletions atomic.Int64 // in a row

	fencing, Fenced time.Time // when [Task.Fence] began and finished committing its last barrier
	explained       int64     // the offset after that barrier, or after what [Task.awaitRequest] has found since
}

// Standby records how far a standby task has read the topic that holds the stage's
// positions. In COUNT that is the changelog, and in PARTITION it is the topic of positions.
type Standby struct {
	Next    atomic.Int64 // offset after the last record that was read
	Current atomic.Bool  // the task has the state of the active task, except for the most recent changes
	// EndOffsets receives the topic's end offset from the member.
	EndOffsets chan health.EndOffset
}

// NewTask returns a standby task. The function report updates the health of its stage.
func (e *Env) NewTask(s Stage, partition int32, report func()) *Task {
	name := s.Describe().Name
	t := &Task{
		Env: e, stage: name, Partition: partition, Log: e.Log.With("stage", name, "partition", partition),
		Size:       commit.Sizer{Size: commit.Size{Most: e.MaxTransaction, TooMany: e.TooManyTransactions}},
		EndOffsets: make(chan health.EndOffset, 1), report: report, info: s.Describe(),
		Lead: make(chan struct{}), Standby: Standby{EndOffsets: make(chan health.EndOffset, 1)},
	}
	t.Progress.Assigned()
	t.work = s.NewWork(t)
	t.trimmer.planner.Likes = t.info.Topic == e.Topics.Ingestion
	return t
}

// Inherit takes over what an earlier task of the same stage and partition has learned. That task must have ended.
func (t *Task) Inherit(before *Task) {
	t.Size = before.Size
	t.work.Inherit(before.work)
}

// End is called once the task has ended, whether it has run or not.
func (t *Task) End() { t.work.Ended() }

// Leads reports whether the task has been made the leader of its partition.
func (t *Task) Leads() bool {
	select {
	case <-t.Lead:
		return true
	default:
		return false
	}
}

// TakeOver makes the task lead. It is called once at most.
func (t *Task) TakeOver() {
	t.Progress.Assigned()
	t.Metrics.Tasks.Forget(t.stage, t.Partition)
	t.work.Promoted()
	close(t.Lead)
}

// Run works until ctx is done or another process has taken over; in both cases it returns nil. If an attempt fails and
// trying again would change nothing, run returns the error. After any other failure (an interruption), the work starts
// over from the state in Kafka: no cached offset is trusted. After the first interruption, the task begins again almost
// immediately. After further interruptions, it begins again at most once per AgainInterval. A command's request, such
// as an erasure, also makes it begin again, but is no interruption.
func (t *Task) Run(ctx context.Context, ask func(context.Context) error) error {
	t.work.Started()
	if t.info.Trims {
		var trimming sync.WaitGroup
		defer trimming.Wait()
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		trimming.Go(func() { t.trimInput(ctx) })
	}
	var logged time.Time
	var last string     // the previous error
	var again time.Time // when the task last began again
	for {
		began := time.Now()
		err := t.CheckHold()
		if err == nil {
			err = t.work.Attempt(ctx)
		}
		t.Working.Store(false)
		requested := t.awaitRequest(ctx, err)
		if ctx.Err() != nil {
			return nil
		}
		if t.Yields.Load() {
			t.Relieved.Store(true)
			t.Log.Debug("the task ends: another process has taken over its partition", "err", err)
			return nil
		}
		if stop := (*health.StopError)(nil); errors.As(err, &stop) {
			return fmt.Errorf("stage %s, partition %d: %w", t.stage, t.Partition, err)
		}
		if requested {
			t.Progress.BeginAgain()
			t.Log.Info("the task begins again to read what a command or the eraser has written")
			if !t.confirm(ctx, ask) {
				return nil
			}
			continue
		}
		t.InterruptedAt.Store(time.Now().UnixMilli())
		t.Metrics.Interrupted.WithLabelValues(t.stage).Inc()
		// An outage is logged once, and then once a minute: the attempts that
		// follow fail in the same way. A refusal of one topic is the same outage, even if others were written since.
		level := slog.LevelDebug
		refusedAgain := errors.Is(err, kerr.TopicAuthorizationFailed) && err.Error() == last
		if last = fmt.Sprint(err); t.Progress.Interrupted(err) && !refusedAgain {
			logged = time.Time{}
		}
		if time.Since(logged) >= health.LogAgain {
			level, logged = slog.LevelWarn, time.Now()
		}
		if errors.Is(err, state.ErrNoSpace) {
			// state.Guard already logs that the disk is full.
			level, logged = slog.LevelDebug, time.Time{}
		}
		wait := max(time.Until(again.Add(AgainInterval)), health.MinBackoff)
		if held := (*health.HoldError)(nil); errors.As(err, &held) {
			wait = holdPause // an operator or another processor has to act first
		}
		log := t.Log
		if remedy := t.Throttle.CauseOf(err).Text; remedy != "" {
			log = log.With("remedy", remedy)
		}
		log.Log(ctx, level, "task interrupted, beginning again", "after", time.Since(began).Round(time.Millisecond),
			"err", err)
		led := t.Leads()
		if !t.pause(ctx, wait) || !t.confirm(ctx, ask) {
			return nil
		}
		if t.Leads() == led { // a standby's promotion during the pause does not count as beginning again
			again = time.Now()
			t.Log.Debug("task begins again")
		}
	}
}

// confirm calls the function ask until the group confirms that this process is still a member. It returns false if ctx
// ends first, which happens if the partition is revoked.
func (t *Task) confirm(ctx context.Context, ask func(context.Context) error) bool {
	for backoff := health.MinBackoff; ; backoff = min(4*backoff, health.MaxBackoff) {
		err := ask(ctx)
		if err == nil {
			return true
		}
		t.Log.Debug("the group has not confirmed that this process is still a member: asking again", "err", err)
		if !t.pause(ctx, backoff) {
			return false
		}
	}
}

// pause waits for d, or until a standby has to lead. It returns false if ctx is done first.
func (t *Task) pause(ctx context.Context, d time.Duration) bool {
	var lead chan struct{} // nil if the task leads already
	if !t.Leads() {
		lead = t.Lead
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-lead:
	case <-ctx.Done():
		return false
	}
	return true
}

// Resume notes that the task has been restored, and logs that fact. The first argument is the log message, and the
// second is the offset at which the task begins its work.
func (t *Task) Resume(what string, from int64) {
	level := slog.LevelInfo
	if t.Progress.Resume(from) {
		level = slog.LevelDebug // the last attempt failed; a task that keeps failing must not flood the log
	}
	t.Working.Store(true)
	t.report()
	t.Log.Log(context.Background(), level, what, "from", from) //nolint:sloglint // each caller passes a constant
}

// CheckHold returns the reason why the task must not write now, or nil if it may write.
func (t *Task) CheckHold() error {
	if t.Hold == nil {
		return nil
	}
	return t.Hold()
}

// Committed reports a committed transaction to the pacer and the metrics.
func (t *Task) Committed(txn pace.Transaction) {
	t.Pacer.Observe(time.Now(), txn)
	t.Metrics.Committed(t.stage, txn.Took)
}

// Offset returns an offset of the task's partition of a topic.
func (t *Task) Offset(ctx context.Context, which fetch.WhichOffset, topic string) (int64, error) {
	return t.OffsetSince(ctx, which, topic, window.NoEpoch)
}

// OffsetSince is like [Task.Offset], for a task that has read a record of the given leader epoch.
func (t *Task) OffsetSince(ctx context.Context, which fetch.WhichOffset, topic string, epoch int32) (int64, error) {
	return t.Kafka.Offset(ctx, which, health.TopicPartition{Topic: topic, Partition: t.Partition}, epoch)
}

// EpochEnd returns the offset at which a leader epoch ends in the task's partition. It
// returns 0 if the partition has no record of that epoch any more, and -1 if the broker
// does not know, or cannot be asked.
func (t *Task) EpochEnd(ctx context.Context, topic string, epoch int32) (int64, error) {
	at := health.TopicPartition{Topic: topic, Partition: t.Partition}
	end, err := t.Kafka.Reader.Requests(at).EpochEnd(ctx, epoch)
	// If there are no records of the epoch, the broker returns an earlier epoch and its end. That end
	// offset cannot be trusted: after two unclean elections, it may lie beyond records that are lost.
	if err != nil || end.Offset >= 0 && end.Epoch != epoch {
		return 0, err
	}
	return end.Offset, nil
}
