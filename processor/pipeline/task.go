package pipeline

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// stage is one of the two stages, PARTITION or COUNT.
type stage struct {
	name  string // the name of the stage in logs and metrics
	group string
	topic string // the topic whose partitions the group assigns
	// positions is the topic that has the positions of the tasks.
	positions string
	// attempt is one attempt at the work of a task: (*worker).partition or (*worker).count. It
	// returns the error that ended the attempt. Once ctx is done, the returned error is ignored.
	attempt func(ctx context.Context, t *task) error
}

// task is the work on one partition in one stage, for as long as the group assigns that
// partition to this process. While the task runs, other goroutines use only the atomic fields,
// the fields that never change, and the fields named stall, endOffsets, standby and lead.
type task struct {
	w          *worker
	stage      *stage
	partition  int32
	log        *slog.Logger
	stall      stallDetector
	endOffsets chan endOffset // gets end offsets from member.watch, which drops them if the channel is full
	report     func()         // updates the health of the stage
	size       transactionSize
	lead       chan struct{} // closed when the task has to lead; until then, the task is a standby
	standby    standby

	working  atomic.Bool // the task has fenced its predecessor, and does the work now
	yields   atomic.Bool // another process is taking over, so the task will end at its next interruption
	relieved atomic.Bool // the task has ended because another process took over

	interruptedAt atomic.Int64 // when the last attempt failed, in Unix milliseconds
	history       storeHistory // only in COUNT
	deadLogged    reminder     // only in PARTITION

	fencing, fenced time.Time // when [task.fence] began and finished committing its last barrier
}

// standby records how far a standby task has read the topic that holds the stage's
// positions. In COUNT that is the changelog, and in PARTITION it is the topic of positions.
type standby struct {
	next    atomic.Int64 // offset after the last record that was read
	current atomic.Bool  // the task has the state of the active task, except for the most recent changes
	// endOffsets receives the topic's end offset from [member.watch].
	endOffsets chan endOffset
	keys       knownKeys // in PARTITION; only the task's own goroutine uses this field
}

// leads reports whether the task has been made the leader of its partition.
func (t *task) leads() bool {
	select {
	case <-t.lead:
		return true
	default:
		return false
	}
}

// takeOver makes the task lead. It is called once at most.
func (t *task) takeOver() {
	t.stall.assigned()
	t.w.metrics.tasks.forget(t.stage.name, t.partition)
	if t.stage.name == stageCount {
		t.w.counting.Add(1)
	}
	close(t.lead)
}

// ended is called when the task has ended.
func (t *task) ended() {
	if t.stage.name == stageCount && t.leads() {
		t.w.counting.Add(-1)
	}
}

// stopError is an error that ends the process, because trying again would
// change nothing. Its text states what to do.
type stopError struct{ text string }

func (e *stopError) Error() string { return e.text }

func stopf(format string, args ...any) error { return &stopError{fmt.Sprintf(format, args...)} }

// run works until ctx is done or another process has taken over; in both cases it returns nil. If an attempt fails and
// trying again would change nothing, run returns the error. After any other failure (an interruption), the work starts
// over from the state in Kafka: no cached offset is trusted. After the first interruption, the task begins again almost
// immediately. After further interruptions, it begins again at most once per againInterval.
func (t *task) run(ctx context.Context, ask func(context.Context) error) error {
	var logged time.Time
	var again time.Time // when the task last began again
	for {
		began := time.Now()
		err := t.hold()
		if err == nil {
			err = t.stage.attempt(ctx, t)
		}
		t.working.Store(false)
		if ctx.Err() != nil {
			return nil
		}
		if t.yields.Load() {
			t.relieved.Store(true)
			t.log.Debug("the task ends: another process has taken over its partition", "err", err)
			return nil
		}
		if stop := (*stopError)(nil); errors.As(err, &stop) {
			return fmt.Errorf("stage %s, partition %d: %w", t.stage.name, t.partition, err)
		}
		t.interruptedAt.Store(time.Now().UnixMilli())
		t.w.metrics.interrupted.WithLabelValues(t.stage.name).Inc()
		// An outage is logged once, and then once a minute: the attempts that
		// follow fail in the same way.
		level := slog.LevelDebug
		if t.stall.interrupted(err) {
			logged = time.Time{}
		}
		if time.Since(logged) >= logAgain {
			level, logged = slog.LevelWarn, time.Now()
		}
		if errors.Is(err, state.ErrNoSpace) {
			// The guard in package disk already logs that the disk is full.
			level, logged = slog.LevelDebug, time.Time{}
		}
		wait := max(time.Until(again.Add(againInterval)), minBackoff)
		if held := (*holdError)(nil); errors.As(err, &held) {
			wait = holdPause // an operator or another processor has to act first
		}
		log := t.log
		if remedy := t.w.cfg.throttle.causeOf(err).text; remedy != "" {
			log = log.With("remedy", remedy)
		}
		log.Log(ctx, level, "task interrupted, beginning again", "after", time.Since(began).Round(time.Millisecond),
			"err", err)
		led := t.leads()
		if !t.pause(ctx, wait) || !t.confirm(ctx, ask) {
			return nil
		}
		if t.leads() == led { // a standby's promotion during the pause does not count as beginning again
			again = time.Now()
			t.log.Debug("task begins again")
		}
	}
}

// confirm calls the function ask until the group confirms that this process is still a member. It returns false if ctx
// ends first, which happens if the partition is revoked.
func (t *task) confirm(ctx context.Context, ask func(context.Context) error) bool {
	for backoff := minBackoff; ; backoff = min(4*backoff, maxBackoff) {
		err := ask(ctx)
		if err == nil {
			return true
		}
		t.log.Debug("the group has not confirmed that this process is still a member: asking again", "err", err)
		if !t.pause(ctx, backoff) {
			return false
		}
	}
}

// pause waits for d, or until a standby has to lead. It returns false if ctx is done first.
func (t *task) pause(ctx context.Context, d time.Duration) bool {
	var lead chan struct{} // nil if the task leads already
	if !t.leads() {
		lead = t.lead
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

// resume notes that the task has been restored, and logs that fact. The first argument is the log message, and the
// second is the offset at which the task begins its work.
func (t *task) resume(what string, from int64) {
	level := slog.LevelInfo
	if t.stall.resume(from) {
		level = slog.LevelDebug // the last attempt failed; a task that keeps failing must not flood the log
	}
	t.working.Store(true)
	t.report()
	t.log.Log(context.Background(), level, what, "from", from) //nolint:sloglint // each caller passes a constant
}

// sleep waits for d. It returns false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

var (
	positionKey = []byte(window.PositionKey)
	barrierKey  = []byte(window.BarrierKey)
)

// fence fences the task's transactional id, and commits a barrier to the partition that holds
// the task's position. Tasks of both stages call fence before they lead. Once that partition
// has been read up to the barrier, the task knows everything that earlier owners of the id
// have committed there, and those owners can commit nothing more. A barrier is used because a
// reader is sure to receive it. The partition's end offset is harder to recognize, since control
// records and compaction leave gaps in the offsets. The caller must close the returned producer.
func (t *task) fence(ctx context.Context, topic string) (*producer, *kgo.Record, error) {
	if t.w.limits.outdated() {
		t.w.learnLimits(ctx)
	}
	p, err := t.w.newProducer(ctx, t.stage.name, window.TransactionalID(topic, t.partition))
	if err != nil {
		return nil, nil, err
	}
	p.yields = t.yields.Load
	barrier := &kgo.Record{Topic: topic, Partition: t.partition, Key: barrierKey}
	t.fencing = time.Now()
	if err := p.commit(ctx, []*kgo.Record{barrier}); err != nil {
		p.close()
		return nil, nil, fmt.Errorf("commit barrier: %w", err)
	}
	t.fenced = time.Now()
	return p, barrier, nil
}

// readOn reads a subscription up to the barrier, and passes each record before the barrier to the given function.
// It skips control records and earlier barriers. It also sets the LeaderEpoch of the barrier.
func (t *task) readOn(
	ctx context.Context, sub *subscription, barrier *kgo.Record, see func(*kgo.Record) error,
) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("read %s/%d up to the barrier: %w", barrier.Topic, barrier.Partition, err)
		}
	}()
	for {
		f, err := sub.wait(ctx)
		if err != nil {
			return err
		}
		if n := len(f.records); n > 0 {
			t.stall.read(barrier.Topic, f.records[0].Offset, f.records[n-1].Offset+1, barrier.Offset)
		}
		for _, r := range f.records {
			switch {
			case r.Offset == barrier.Offset && !r.Attrs.IsControl():
				barrier.LeaderEpoch = r.LeaderEpoch
				if string(r.Key) == string(barrierKey) {
					t.w.learnClock(t.log, r, t.fencing, t.fenced)
				}
				return nil
			case r.Offset > barrier.Offset:
				return fmt.Errorf("reached offset %d, but the barrier record that this task wrote at offset %d "+
					"is missing: %w", r.Offset, barrier.Offset, errNotCommitted)
			case r.Attrs.IsControl(), string(r.Key) == string(barrierKey):
			default:
				if err := see(r); err != nil {
					return err
				}
			}
		}
		if f.unreadable != nil {
			if err := t.passBatch(barrier.Topic, f.unreadable); err != nil {
				return err
			}
		}
		if f.err != nil {
			return f.err
		}
	}
}

// checkIdentity checks that a position was written with this processor's group and pane length. If it was not,
// checkIdentity returns an error that ends the process. The ids of the topics may differ, since topics can be deleted
// and created again. The last argument describes where the position was found, and appears in the text of the error.
func checkIdentity(got, want window.Identity, at string) error {
	switch {
	case got.Group != want.Group:
		return stopf("%s was written by group %q, but this processor is in group %q: set KAFKA_GROUP_ID_FOR_WORKER to %q (leave out any COUNTER_PREFIX), or give this processor topics and a COUNTER_DATA_DIR of its own", at, got.Group, want.Group, got.Group)
	case got.Pane != want.Pane:
		return stopf("%s counts in panes of %v, but this processor is set to %v: set COUNTER_PANE=%v, or give this processor topics and a COUNTER_DATA_DIR of its own", at, got.Pane, want.Pane, got.Pane)
	}
	return nil
}

// positionIn names the task's position in a topic, for checkIdentity.
func (t *task) positionIn(topic string) string {
	return fmt.Sprintf("the position in %s/%d", topic, t.partition)
}

// deleteBefore deletes a partition's records below an offset, in the background. If that
// fails, a later call deletes them. A missing permission is logged as a warning, because the
// topic grows until the permission is granted. The warning appears once per topic.
func (t *task) deleteBefore(ctx context.Context, topic string, offset int64) {
	t.w.background(func() {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		var below kadm.Offsets
		below.AddOffset(topic, t.partition, offset, -1)
		deleted, err := t.w.admin.DeleteRecords(ctx, below)
		if err == nil {
			err = deleted.Error()
		}
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			if _, logged := t.w.deleteRefused.LoadOrStore(topic, true); !logged {
				t.log.Warn("this user may not delete old records of a topic, so the topic only grows: grant Delete on it", "topic", topic, "err", err)
			}
		} else if err != nil && ctx.Err() == nil {
			t.log.Debug("cannot delete old records", "topic", topic, "below", offset, "err", err)
		}
	})
}
