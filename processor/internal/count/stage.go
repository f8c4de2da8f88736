// Package count is the stage COUNT. It folds the sums of a repartition partition into panes, publishes
// running and final counts, and keeps the store and the changelog alike. A standby follows both.
//
// The metadata of the group's offset says how far the running counts have come, and gateways judge freshness by it. If
// a task has read up to offset 900, but a video from offset 700 still waits for its turn, it says 700.
//
// In a backlog, several panes are due at once, and a video's running counts are published only with the last of them
// that has its likes. Nothing is stored for this, because after a crash the replay finds those likes again. Leaving out
// all running counts would save more, but once a pane is published, nothing remembers which of its videos still need
// one.
//
// An unlike whose pane has closed counts in the first open pane, as a late like does, but is not reported as late. Sums
// of imported pairs count in no window. They still belong to a pane, and are published with it, so replays and restores
// treat them like any other like.
package count

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/schedule"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
)

const (
	// PartRecords is the approximate limit on the records in one transaction of a
	// publication, unless Options.PartRecords sets a lower limit.
	PartRecords = 25_000
	// keepSums is how long the repartition topic keeps a record, at least, unless
	// Options.KeepSums is set. It is longer than task.UnusedStoreAfter, the time after which a running
	// processor deletes an unused store. So if a task begins with a store that is not yet deleted,
	// the topic still has all records that the task needs to replay.
	keepSums = time.Hour
	// maxDuePanes is the number of due panes at which COUNT stops folding until it has
	// published some of them. So a backlog of hours waits in Kafka, not in memory.
	//
	// The limit also matters at a takeover. A partition's new leader publishes nothing until it has
	// folded everything that its predecessor may have folded. Otherwise the new leader's running
	// counts could be lower than those of its predecessor. Once maxDuePanes
	// panes are due, the new leader has folded enough and may publish: its predecessor obeyed the
	// same limit, and so cannot have folded beyond that point.
	maxDuePanes = 3
)

// Options are the settings of pipeline.Config that only COUNT needs.
type Options struct {
	PartRecords int
	KeepSums    time.Duration
	Videos      int // bytes for the videos of all tasks; 0 means no limit
	Restore     int // bytes that a restore applies at once
	DataDir     string
	SetAside    func(partition int) (folder string, err error)
	Stores      state.Stores
	Health      health.Reporter
}

// stage is what the tasks of COUNT share.
type stage struct {
	task.Info
	*task.Env
	Options

	origin     origin   // of the changelog
	marks      sync.Map // by health.TopicPartition, the mark that an output partition had at first
	hidden     atomic.Pointer[health.HoldUp]
	stores     task.StoreUse
	counting   atomic.Int32 // number of repartition partitions that this process leads
	videoBytes atomic.Int64 // bytes that the videos of all tasks take
	rewrites   atomic.Int32 // number of tasks that may be about to rewrite the changelog
	logged     health.LastValues

	// scrubTurn is a lock for scrubs (background checks of the changelog). A scrub holds the lock while reading,
	// and during the pause that limits its rate. No other scrub can read during that pause, so the rate limit
	// applies to all scrubs together.
	scrubTurn chan struct{}
}

// New returns the stage COUNT.
func New(e *task.Env, o Options) task.Stage {
	info := task.Info{
		Name: "count", ConsumerGroup: schema.CountGroup(e.Group), Topic: e.Topics.Repartition, Positions: e.Topics.Changelog,
	}
	return &stage{Info: info, Env: e, Options: o, scrubTurn: make(chan struct{}, 1)}
}

func (s *stage) Start() error {
	found, err := s.Stores.Partitions()
	if err != nil {
		return fmt.Errorf("look for stores: %w", err)
	}
	for _, p := range found {
		s.stores.Found(int32(p))
	}
	return nil
}

// Serves leaves out the partitions beyond RepartitionPartitions, which stay empty.
func (s *stage) Serves(partition int32) bool { return int(partition) < s.RepartitionPartitions }

func (s *stage) NewWork(t *task.Task) task.Work { return &countTask{Task: t, stage: s} }
func (s *stage) Kept() []int32                  { return s.stores.All() }
func (s *stage) Hidden() *health.HoldUp         { return s.hidden.Load() }

func (s *stage) Watch(ctx context.Context) {
	var marks sync.WaitGroup
	marks.Go(func() { s.watchMarks(ctx) })
	s.watchOutputs(ctx)
	marks.Wait()
}

func (s *stage) Tick(ctx context.Context, joined bool) {
	s.Metrics.Memory.WithLabelValues("videos").Set(float64(s.videoBytes.Load()))
	s.deleteUnused(ctx, joined)
}

// countTask is a task of COUNT.
type countTask struct {
	*task.Task
	stage *stage
	storeHistory
	scrub      *scrub // nil until the task has led
	resentTo   string // a resend has committed the running counts up to this video, so the next attempt goes on there
	started    bool
	videoBytes int // bytes of memory that the attempt uses for videos with unpublished likes
}

func (t *countTask) Inherit(previous task.Work) { t.storeHistory = previous.(*countTask).storeHistory }
func (t *countTask) Promoted()                  { t.stage.counting.Add(1) }

func (t *countTask) Started() {
	t.started = true
	t.stage.stores.Use(t.Partition, +1)
}

func (t *countTask) Ended() {
	if t.started {
		t.stage.stores.Use(t.Partition, -1)
	}
	if t.Leads() {
		t.stage.counting.Add(-1)
	}
}

// Attempt runs one attempt of a COUNT task: it restores the store, and then does the work
// of the active task. Transactions with a publication or with running counts are committed
// in the background, so the task goes on folding the repartition topic meanwhile.
func (t *countTask) Attempt(ctx context.Context) (err error) {
	defer t.useMemory(0)
	if err := t.checkOutputs(ctx, false); err != nil {
		return err
	}
	r, err := t.restore(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, r.close()); task.Damaged(err) {
			// Destroy the store now, because the next attempt might not notice the
			// damage when it opens the store.
			err = errors.Join(err, t.stage.Stores.Destroy(int(t.Partition)))
		}
	}()
	// Until the repartition topic has been replayed to its end, running counts would be lower
	// than those already published. So note the end offset now, and send no running counts until
	// the replay has reached that offset.
	replayTo, err := t.Offset(ctx, fetch.AtStable, t.Topics.Repartition)
	if err != nil {
		return err
	}
	from := t.takeCounter(ctx, r, replayTo)
	c := &countRun{
		env: t.Env, stage: t.stage, task: t, restored: r, producer: r.producer, store: r.store, repair: r.repair,
		counter:  from.counter,
		resentTo: t.resentTo,
		schedule: schedule.Schedule{Budget: t.Env.LiveBudget, BacklogBudget: t.Env.BacklogBudget},
		in:       input{folded: from.next, replayTo: replayTo, deleteTo: r.position.Replay, gaps: make(gaps)},
		fresh:    freshness{runningSentAt: time.Now()},
		traced:   task.TracedLikes{Tracer: t.Tracer},
	}
	t.Progress.Sent.Set(new(int64)) // nothing says which running counts the predecessor has sent
	c.noteFinal()
	t.Resume("counting", from.next)
	c.subscribe(kgo.NewOffset().At(from.next).WithEpoch(from.epoch))
	return c.lead(ctx)
}

// storeHistory is what a task of COUNT remembers about its store from one attempt to the next.
type storeHistory struct {
	// differs is the reason why the store does not match the changelog. The reason is kept until the mismatch is
	// repaired, because a later check could miss the mismatch: new records may take the offsets of the lost ones.
	differs error

	// restoreBegan is when this process last began to restore the store from nothing, by the wall clock. After an
	// interruption within [resumeWithin], the restore continues from the data that the store already has.
	restoreBegan time.Time
}

// stillOurs commits another barrier. A nil error means that the producer was not fenced, so no
// successor has written anything yet. A task that finds records missing calls stillOurs before it
// concludes that they are lost. If there is a successor, the records may not be lost at all: the
// successor may have published their likes, and then deleted the records.
func (t *countTask) stillOurs(ctx context.Context, p *commit.Producer, topic string) error {
	return p.Commit(ctx, []*kgo.Record{{Topic: topic, Partition: t.Partition, Key: task.BarrierKey}})
}

// readTo is like [task.Task.ReadToBarrier], but subscribes to the barrier's partition at the given offset.
func (t *countTask) readTo(
	ctx context.Context, barrier *kgo.Record, from kgo.Offset, see func(*kgo.Record) error,
) error {
	sub := t.Kafka.Reader.Subscribe(barrier.Topic, t.Partition, from)
	defer sub.Close()
	return t.ReadToBarrier(ctx, sub, barrier, see)
}

// useMemory notes how many bytes the task's videos take. It returns the total for all tasks, in bytes.
func (t *countTask) useMemory(bytes int) (all int) {
	all = int(t.stage.videoBytes.Add(int64(bytes - t.videoBytes)))
	t.videoBytes = bytes
	return all
}
