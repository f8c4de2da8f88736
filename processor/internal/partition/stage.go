// Package partition is the stage PARTITION. It sums the likes of an ingestion partition, and sends the
// sums to the repartition partitions that own the videos. A standby follows the idempotency keys.
package partition

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Options are the settings of pipeline.Config that only PARTITION needs.
type Options struct {
	Keys          window.KeyConfig
	Sums          int   // the most sums between two transactions
	KeyFetch      int32 // bytes to request at a time when keys are read back
	ClientOptions func(part string) []kgo.Opt
}

// stage is what the tasks of PARTITION share.
type stage struct {
	task.Info
	*task.Env
	Options
	progress sharedProgress
	noSpace  atomic.Bool // keys have found the disk full, and it has not had space since
}

// New returns the stage PARTITION.
func New(e *task.Env, o Options) task.Stage {
	info := task.Info{
		Name: "partition", ConsumerGroup: e.Group, Topic: e.Topics.Ingestion, Positions: e.Topics.Positions, Trims: true,
		Same: []offsetmeta.Setting{
			offsetmeta.Same("COUNTER_GRACE", e.Grace), offsetmeta.Same("COUNTER_DEDUPE_WINDOW", o.Keys.Window),
			offsetmeta.Same(retention.Setting, e.TopicSet.IngestionRetention), offsetmeta.Same("COUNTER_PANE", e.Pane),
			// These may differ between processors. They tell "counter" when something is late.
			offsetmeta.Same("COUNTER_IDLE_AFTER", e.IdleAfter),
			offsetmeta.Same("COUNTER_TRANSACTION_TIMEOUT", cmp.Or(e.Producers.Timeout, health.TransactionTimeout)),
		},
	}
	o.Keys.Forget = o.Keys.Disk == nil
	return &stage{Info: info, Env: e, Options: o}
}

// DiskFull reports whether keys wait for space. A full disk is no obstacle while all keys fit into memory.
func (s *stage) DiskFull() bool { return s.noSpace.Load() && !s.hasSpace() }

// Tick forgets a full disk once it has space again.
func (s *stage) Tick(context.Context, bool) {
	if s.noSpace.Load() && s.hasSpace() {
		s.noSpace.Store(false)
	}
}

func (s *stage) hasSpace() bool {
	return s.Keys.Disk == nil || s.Keys.Disk.Space() == nil
}

func (s *stage) NewWork(t *task.Task) task.Work {
	return &partitionTask{Task: t, stage: s}
}

// partitionTask is a task of PARTITION.
type partitionTask struct {
	*task.Task
	stage         *stage
	known         knownKeys
	shortAt       time.Time // when the window for keys was last seen to be shortened
	deadLogged    health.Reminder
	suspectLogged health.Reminders
}

func (*partitionTask) Inherit(task.Work) {}
func (*partitionTask) Started()          {}
func (*partitionTask) Promoted()         {}

func (t *partitionTask) Ended() {
	if t.known.in != nil {
		t.known.in.CloseKeys(nil)
	}
}

// Attempt runs one attempt of a PARTITION task. It finds the task's position, and reads likes from there. Likes are
// summed in memory. A transaction is open only for as long as it takes to write the sums and to commit them. The
// transaction has to be short, because COUNT cannot read past an open transaction in the repartition topic.
func (t *partitionTask) Attempt(ctx context.Context) error {
	err := t.attempt(ctx)
	if errors.Is(err, window.ErrKeysFull) && errors.Is(err, state.ErrNoSpace) {
		t.stage.noSpace.Store(true)
	}
	return err
}

func (t *partitionTask) attempt(ctx context.Context) error {
	if err := t.TopicSet.AwaitPartition(ctx, t.Partition); err != nil {
		return err
	}
	producer, begin, err := t.findPosition(ctx)
	if err != nil {
		return err
	}
	defer producer.Close()
	r := &partitionRun{
		partitionTask: t,
		producer:      producer,
		chores:        chores{clockAt: time.Now()}, // findPosition has compared the clocks
		traced:        task.TracedLikes{Tracer: t.Tracer},
		written:       newWritten(),
		combiner: window.NewCombiner(window.CombinerConfig{
			IngestionPartition: int(t.Partition), RepartitionPartitions: t.RepartitionPartitions,
			Grace: t.Grace,
			Keys:  t.stage.Keys, MaxSums: t.stage.Sums,
			MaxBatch: int(producer.MaxBatch(t.Topics.Repartition)) - commit.RecordOverhead,
			Resume:   begin.resume, Lags: begin.lags, LeaveOut: 1 + rand.Int64N(maxLeftOut),
		}, begin.pos),
	}
	ctx, stop := context.WithCancel(ctx)
	defer r.chores.looking.Wait()
	defer stop()
	r.combiner.Limit(t.Size.Records())
	if err := r.findKeys(ctx); err != nil {
		return err
	}
	// r.known may refer to the set of idempotency keys that the combiner now uses. The combiner is about to add
	// the keys of uncommitted likes to this set. Drop the reference, so that no later attempt reuses the set.
	r.known = knownKeys{}
	defer r.combiner.CloseKeys(nil)
	t.Resume("reading likes", begin.pos.Next)
	r.beginHold(ctx)
	defer r.leaveHold()
	if t.Env.Dev && t.Partition == 0 {
		creating, stop := context.WithCancel(ctx)
		done := make(chan struct{})
		go func() { defer close(done); t.createLikes(creating) }()
		defer func() { stop(); <-done }()
	}
	for {
		err := r.read(ctx)
		if lost := (*kgo.ErrDataLoss)(nil); errors.As(err, &lost) {
			r.truncated(ctx, lost)
		} else if !errors.Is(err, kerr.OffsetOutOfRange) {
			return err
		} else if err := r.outOfRange(ctx); err != nil {
			return err
		}
	}
}

// maxLeftOut bounds how many places in the chain a task skips in its first commit. (The chain is the sequence of
// batches made from one ingestion partition.) Each task skips a random number of places, so that COUNT can distinguish
// the batches of different tasks; see [window.IngestionPosition.Chain]. The bound is large enough that two tasks hardly
// ever choose the same number, and small enough that a chain has room for 2³¹ tasks.
const maxLeftOut = 1 << 32

// devVideos are the ids of the videos that get likes in development. The ids are taken from the program that this
// project replaces.
var devVideos = [...]string{
	"93f98662-8907-4f43-bb4c-280501481046",
	"69e7266c-753e-4ed3-b7fc-9035133a293f",
}

// createLikes creates one like for a random video every Options.DevInterval, until ctx is done. Only the task of
// ingestion partition 0 calls createLikes, so the rate of likes does not grow with the number of processors. These
// likes go through the ingestion topic, just as real likes do.
func (t *partitionTask) createLikes(ctx context.Context) {
	opts := append(t.stage.ClientOptions("dev"), kgo.ProducerBatchCompression(kgo.NoCompression()))
	cl, err := kclient.New(opts...)
	if err != nil {
		t.Log.Warn("cannot create likes for development", "err", err)
		return
	}
	defer cl.Close()
	for wait.Sleep(ctx, t.Env.DevInterval) {
		id := devVideos[rand.IntN(len(devVideos))]
		record := &kgo.Record{Topic: t.Topics.Ingestion, Value: []byte(id)}
		if err := cl.ProduceSync(ctx, record).FirstErr(); err != nil && ctx.Err() == nil {
			t.Log.Debug("cannot create a like", "err", err)
		}
	}
}
