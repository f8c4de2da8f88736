// Package task runs the work on one partition, whatever its stage: it repeats attempts, fences the
// predecessor, reads up to the barrier, and passes over foreign data. A stage implements [Stage] and [Work].
package task

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/topics"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Stage is a kind of work that a consumer group spreads over the processors, one task for each partition.
// A stage embeds [Info] and [Env], which have a default for every method but NewWork. Several goroutines call them.
type Stage interface {
	Describe() *Info
	// CheckCluster may forbid creating the missing topics. It gets the topics as the brokers list them.
	CheckCluster(context.Context, kadm.TopicDetails) error
	// Start is called once the topics are open, before the group is joined.
	Start() error
	// Serves reports whether a partition needs a task.
	Serves(partition int32) bool
	// NewWork returns the work of a new task. It must not wait.
	NewWork(*Task) Work
	// Kept returns the partitions whose state is on this processor's disk. It must not wait.
	Kept() []int32
	// DiskFull reports whether the tasks wait for space, so that other processors should take them over.
	DiskFull() bool
	// Hidden returns why readers cannot see what the tasks write, or nil.
	Hidden() *health.HoldUp
	// Watch does the stage's background work. It returns at the latest when ctx is done.
	Watch(ctx context.Context)
	// Tick is called once a second; joined reports whether the processor is in all its groups.
	Tick(ctx context.Context, joined bool)
}

// Work is what a stage does in one task, and what it remembers from one attempt to the next.
type Work interface {
	// Inherit gets the work of the partition's previous task in this process, which has ended.
	Inherit(previous Work)
	// Started is called before the first attempt.
	Started()
	// Promoted is called, by another goroutine, when the task has to lead. It must not wait.
	Promoted()
	// Attempt follows the partition as a standby until the task has to lead, and then leads. It returns the
	// error that ended the attempt. Once ctx is done, that error is ignored.
	Attempt(ctx context.Context) error
	// Ended is called last, even if Started was not.
	Ended()
}

// A Roller is a [Work] whose trimmed input must leave the brokers' disks in a known time. Kafka keeps the last segment
// of a partition, with its deleted records, until a later record has begun a new one.
type Roller interface {
	// Roll is called, by another goroutine, when a trim has emptied the partition, which ends at the given offset. It
	// writes a record that changes nothing.
	Roll(ctx context.Context, end int64) error
}

// Info names a stage, its group and its topics. Its methods are the defaults of a [Stage].
type Info struct {
	Name          string // in logs and metrics
	ConsumerGroup string
	Topic         string // the topic whose partitions the group assigns
	Positions     string // the topic that has the positions of the tasks
	Optional      bool   // the other stages count without this one, so a stuck task does not end the process
	Reads         bool   // the admin server answers reads, so the group's offsets name its address
	Trims         bool   // the topic is written by clients, and leading tasks delete its old records
	// Same has the settings that all processors must have alike, for "counter status".
	Same []offsetmeta.Setting
	// Readers is nil, unless Start creates readers of the stage's own. They run for as long as Env.Kafka does.
	Readers *fetch.Cluster
}

func (i *Info) Describe() *Info                                     { return i }
func (*Info) CheckCluster(context.Context, kadm.TopicDetails) error { return nil }
func (*Info) Start() error                                          { return nil }
func (*Info) Serves(int32) bool                                     { return true }
func (*Info) Kept() []int32                                         { return nil }
func (*Info) Hidden() *health.HoldUp                                { return nil }
func (*Info) Watch(context.Context)                                 {}
func (*Info) Tick(context.Context, bool)                            {}

// Env holds the options and services that the tasks of all stages need. The options are those of pipeline.Config.
type Env struct {
	settings.Shared
	settings.Processor

	MaxTransaction int          // bytes
	Hold           func() error // may be nil
	Space          func() error // fails while the disk of the stores is full; may be nil

	Kafka      *fetch.Cluster
	Producers  *commit.Producers
	TopicSet   *topics.Set
	Clock      *commit.Clock
	Pacer      *pace.Pacer
	Compressor kgo.Compressor // for the internal topics; nil if they are not compressed
	Throttle   *health.Throttle
	Log        *slog.Logger
	Metrics    *health.Metrics
	Tracer     *trace.Tracer // may be nil

	PublicCompressor kgo.Compressor // see [Env.ToPublic]; nil if the public topics are not compressed

	jobs       backgroundJobs
	foreign    foreignData
	skewLogged health.LastValues
}

// DiskFull reports whether the stores have no space.
func (e *Env) DiskFull() bool { return e.Space != nil && errors.Is(e.Space(), state.ErrNoSpace) }

// TopicID returns the id that a topic had when the work began.
func (e *Env) TopicID(topic string) window.TopicID { return e.TopicSet.IDs[topic] }

// LearnClock compares the clocks by the timestamp of a record that was written
// between two instants of our clock. It ignores the record if its topic keeps the
// producers' timestamps.
func (e *Env) LearnClock(log *slog.Logger, rec *kgo.Record, before, after time.Time) {
	if rec.Attrs.TimestampType() != commit.AppendTime {
		return
	}
	skew := e.Clock.Learn(rec.Timestamp, before, after, e.MaxJump())
	e.Metrics.Skew.Set(skew.Seconds())
	if skew.Abs() > commit.MaxSkew && e.skewLogged.Changed("clock", time.Now().Truncate(time.Hour).String()) {
		log.Warn("the clock of this machine differs from the broker's clock, which gives likes their timestamps: synchronize them",
			"ahead", skew.Round(time.Millisecond))
	}
}

// MaxJump returns how far a timestamp may be ahead of the brokers' clock before it
// counts as a jump.
func (e *Env) MaxJump() time.Duration { return max(e.Grace, commit.MinJump) }

// A task is in a backlog when it lags by more than Grace + IdleAfter + behindAfter. Such a
// task needs all CPU time to catch up, so it does not compress the internal topics.
const behindAfter = time.Minute

// InBacklog reports whether a task that has reached the given event time is in a backlog.
func (e *Env) InBacklog(reached time.Time) bool {
	return time.Since(e.Clock.ToOurs(reached)) > e.Grace+e.IdleAfter+behindAfter
}

// TooManyTransactions reports whether transactions are slow because of their number.
func (e *Env) TooManyTransactions() bool { return e.Pacer.TooMany(time.Now()) }

// Compress compresses what a task writes to a partition of an internal topic, unless the task is
// behind. The caller passes the event time that the task has reached.
func (e *Env) Compress(p *transaction.Partition, reached time.Time) {
	if e.Compressor != nil && !e.InBacklog(reached) {
		p.Compress(e.Compressor)
	}
}

// ToPublic is like [transaction.Records.To], for final counts, running counts and the likes of viewers. They are
// compressed only if the operator asks for it, since some clients in other languages lack the codecs. They are
// then compressed in a backlog too, which is when the brokers have the most to write.
func (e *Env) ToPublic(records *transaction.Records, topic string, partition int32) *transaction.Partition {
	p := records.To(topic, partition)
	p.Compress(e.PublicCompressor)
	return p
}

// maxJobs bounds the number of background jobs that run at the same time.
// Further jobs are skipped. That is harmless, because a later job of the same kind does their work.
const maxJobs = 8

// backgroundJobs are short jobs. No task waits for them, but the process waits for them before it exits.
type backgroundJobs struct {
	sync.WaitGroup
	running atomic.Int32

	once     sync.Once
	cleaning chan struct{} // a semaphore; see [Env.CleanUp]
}

// Background runs a short job, unless maxJobs are running.
func (e *Env) Background(f func()) {
	if e.jobs.running.Add(1) > maxJobs {
		e.jobs.running.Add(-1)
		return
	}
	e.jobs.Go(func() {
		defer e.jobs.running.Add(-1)
		f()
	})
}

// Jobs that delete old records run mostCleaning at a time, since each keeps a thread of a broker waiting for its disk.
// One that has waited for cleanWithin is skipped, because its task's next one is due.
const (
	mostCleaning = 2
	cleanWithin  = time.Minute
)

// CleanUp runs a job in the background when it is its turn. All tasks clean up at the same moment, so [Env.Background]
// would skip most of them each time.
func (e *Env) CleanUp(ctx context.Context, f func()) {
	e.jobs.Go(func() { e.inTurn(ctx, f) })
}

// inTurn runs a job that cleans up when it is its turn, or skips it.
func (e *Env) inTurn(ctx context.Context, f func()) {
	e.jobs.once.Do(func() { e.jobs.cleaning = make(chan struct{}, mostCleaning) })
	select {
	case e.jobs.cleaning <- struct{}{}:
		f()
		<-e.jobs.cleaning
	case <-time.After(cleanWithin):
	case <-ctx.Done():
	}
}

// AwaitJobs waits for the background jobs.
func (e *Env) AwaitJobs() { e.jobs.Wait() }
