// Package viewer is the stage VIEWER. It turns the intents of one partition into rows in the topic of pairs, which
// is its changelog, and into sums in the ingestion topic. Package ledger makes the decisions. A standby follows the
// changelog, and the leader answers reads from its store.
//
// No error of this stage ends the process: a task that cannot go on holds, and the other stages keep counting.
//
// If the changelog has lost all positions, the last sum in the ingestion topic tells whether the fleet records the
// viewers' shares: it does if the sum names its kind. Say cat had five pairs, and the remaining intents bring back two.
// Its share is still 5, so the audit can report three lost pairs. An unfinished upgrade from totals without shares can
// make this guess wrong.
//
// A task commits halfway between two commits of PARTITION, so that its open transaction does not delay them.
//
// # Rejected designs
//
// PARTITION cannot keep the pairs. A rebuild reads likes again, and each would look like a repeat. More ingestion
// partitions would move viewers away from their pairs, and a long restore would stop every window.
//
// One compacted topic for intents and pairs could replace a pair that was counted with an intent that was not.
//
// An index of a viewer's likes by time would double the rows of every like, so a page scans the viewer's likes.
//
// A resize forwards waiting intents, because it could wait for an empty topic only if the API were stopped.
package viewer

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
)

// Options are the settings of pipeline.Config that only VIEWER needs.
type Options struct {
	Viewers     pairs.Config
	Stores      pairstore.Stores
	DataDir     string // empty if the stores are in memory
	Service     *Service
	Transaction int   // bytes of one task's transaction
	Fetches     int64 // bytes of all fetched records that wait for their tasks
}

// stage is what the tasks of VIEWER share.
type stage struct {
	task.Info
	*task.Env
	Options
	inUse task.StoreUse
}

// New returns the stage VIEWER.
func New(e *task.Env, o Options) task.Stage {
	v := o.Viewers
	for _, topic := range []string{v.Intents, v.Pairs} {
		e.Metrics.PassedOver.WithLabelValues(topic) // from 0, so that an alert sees the first increase
	}
	info := task.Info{
		Name: "viewer", ConsumerGroup: v.Group, Topic: v.Intents, Positions: v.Pairs, Optional: true, Reads: true,
		Trims: true,
		Same: []offsetmeta.Setting{
			offsetmeta.Same("COUNTER_VIEWERS_SECRET", offsetmeta.Fingerprint(v.Secret)),
			offsetmeta.Same("COUNTER_VIEWER_LIKES_PER_HOUR", v.PerHour),
			offsetmeta.Same(retention.Setting, e.TopicSet.IngestionRetention),
		},
	}
	return &stage{Info: info, Env: e, Options: o}
}

// Start creates readers with memory of their own, so that a slow restore cannot take that of the other stages.
func (s *stage) Start() (err error) {
	found, err := s.Stores.Partitions()
	if err != nil {
		return fmt.Errorf("look for stores of pairs: %w", err)
	}
	for _, p := range found {
		s.inUse.Found(p)
	}
	cfg := s.Kafka.Config
	cfg.Ingestion, cfg.Internal, cfg.OffBeat = s.Viewers.Intents, []string{s.Viewers.Pairs}, true
	cfg.Sizes.Fetches, cfg.OnUnreadable = s.Fetches, s.passBatch
	// Each partition holds up to three fetches, and the client's records take several times their size.
	cfg.Sizes.Fetch = int32(min(int64(cfg.Sizes.Fetch), max(s.Fetches/int64(4*max(s.Viewers.Partitions, 1)), 32<<10)))
	s.Readers, err = fetch.NewCluster(s.Kafka.Client, cfg)
	return err
}

func (s *stage) Kept() []int32 { return s.inUse.All() }

// Tick deletes the stores that have long had no task, unless they may be the last copy of their pairs.
func (s *stage) Tick(ctx context.Context, joined bool) {
	expired := s.inUse.Expired(joined)
	if len(expired) == 0 {
		return
	}
	s.Background(func() {
		for p := range expired {
			last, err := s.lastStable(ctx, p)
			if err != nil || last == nil {
				continue
			}
			if err := s.inUse.Delete(p, func(p int32) error { return s.discard(p, last.Value) }); err != nil {
				s.Log.Warn("cannot delete unused store", "stage", s.Name, "partition", p, "err", err)
			}
		}
	})
}

// discard destroys a store, unless it may have pairs that the changelog lacks, whose last position is given.
func (s *stage) discard(partition int32, last []byte) error {
	store, err := s.Stores.Open(partition)
	if err == nil {
		h := store.Head()
		stored, usable := complete(h.Position)
		kafka, whole := complete(last)
		foreign := h.Next > 0 && h.Topic != s.TopicID(s.Viewers.Pairs) && (!usable || stored.Pairs > 0)
		if err = store.Close(); foreign || !whole || s.further(&stored, &kafka) {
			return errors.New("it may have pairs that Kafka lacks: delete its folder once you have seen that the pairs are right")
		}
	}
	if err != nil && !task.Damaged(err) {
		return err
	}
	return s.Stores.Destroy(partition)
}

func (s *stage) NewWork(t *task.Task) task.Work {
	t.Size.Most = s.Transaction
	return &viewerTask{Task: t, stage: s, intents: s.Viewers.Intents, pairs: s.Viewers.Pairs}
}

// viewerTask is a task of VIEWER.
type viewerTask struct {
	*task.Task
	stage          *stage
	intents, pairs string // the topics
	started        bool
	// store stays open from one attempt to the next, so that reads are answered while commits fail. It may be nil.
	store pairstore.Store
	epoch int32 // the leader epoch of the store's last record, as [viewerTask.lostEnd] has found it
}

func (*viewerTask) Inherit(task.Work) {}
func (*viewerTask) Promoted()         {}

func (t *viewerTask) Started() {
	t.started = true
	t.stage.inUse.Use(t.Partition, +1)
}

func (t *viewerTask) Ended() {
	if !t.started {
		return
	}
	if err := t.closeStore(); err != nil {
		t.Log.Warn("cannot close the store", "err", err)
	}
	t.stage.Service.forget(t.Partition)
	t.stage.inUse.Use(t.Partition, -1)
}

// Roll writes a parcel without pairs, so that the id of an erased viewer leaves the disks of a quiet site too.
func (t *viewerTask) Roll(ctx context.Context, end int64) error {
	cl, err := kclient.New(append(t.Producers.ClientOptions("roll"), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.DisableIdempotentWrite())...)
	if err != nil {
		return err
	}
	defer cl.Close()
	nothing := pairs.Intent{Op: pairs.Add, Parcel: &pairs.Parcel{Seen: end, KeepTotals: true}}
	record := &kgo.Record{Topic: t.intents, Partition: t.Partition, Value: nothing.AppendValue(nil)}
	return cl.ProduceSync(ctx, record).FirstErr()
}

// Attempt follows the changelog until the task has to lead, and then leads.
func (t *viewerTask) Attempt(ctx context.Context) error {
	err := t.standBy(ctx)
	if err == nil {
		err = t.lead(ctx)
	}
	switch {
	case task.Damaged(err):
		return errors.Join(err, t.destroyStore())
	case errors.Is(err, state.ErrNoSpace):
		return errors.Join(err, t.closeStore())
	}
	return err
}

func (t *viewerTask) openStore() error {
	if t.store != nil {
		return nil
	}
	store, err := t.stage.Stores.Open(t.Partition)
	if err == nil {
		t.store = timedStore{store, t.Metrics.LookUps(t.stage.Name)}
	}
	return err
}

func (t *viewerTask) closeStore() error {
	store := t.store
	if t.store = nil; store == nil {
		return nil
	}
	return store.Close() // reads of a closed store fail, and are answered with 503
}

func (t *viewerTask) destroyStore() error {
	_ = t.closeStore() // what it fails to save is not wanted
	return t.stage.Stores.Destroy(t.Partition)
}
