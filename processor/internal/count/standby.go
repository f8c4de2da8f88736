package count

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// standBy applies each new record of the changelog to the store, until the task
// has to lead. Once the store is current, standBy also folds the repartition topic. It reads only
// committed records, and writes nothing to Kafka. So it cannot disturb the active task, and the
// store is never ahead of the changelog.
func (t *countTask) standBy(
	ctx context.Context, r *restored, sub *fetch.Subscription, head *state.Head, f *state.Follower,
) (err error) {
	began := time.Now()
	t.Log.Info("following the changelog as a standby", "topic", t.Topics.Changelog, "from", head.Changelog)
	defer t.Standby.Current.Store(false)
	folder := standbyFolder{countTask: t, headStart: &r.headStart, notBefore: likes.Never}
	defer func() {
		if folder.close(); err != nil {
			folder.drop()
		}
	}()
	for {
		if err := t.CheckHold(); err != nil {
			return err // the caller closes the store, which stays closed until the disk has space
		}
		select {
		case <-t.Lead:
			t.Log.Info("a standby takes over", "current", t.Standby.Current.Load())
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-t.Kafka.Reader.Done:
			return context.Canceled
		case e := <-t.Standby.EndOffsets:
			if e.Time.After(began) {
				f.Ends(e.Offset, e.Time)
			}
			if t.Standby.Next.Load() < e.Offset {
				sub.Expect(began)
			}
			folder.checkRoom()
		case <-folder.ready():
			folder.fold()
		case <-sub.Ready:
			if err := t.applyChanges(r, sub, head, f); err != nil {
				return err
			}
		}
		settled, current, err := f.Settle()
		if err != nil {
			return err
		}
		if *head = settled; current && !t.Standby.Current.Swap(true) {
			t.Log.Info("the standby is current: it can lead at once")
		}
		if current {
			folder.follow(head)
		}
	}
}

// applyChanges applies the next fetch of the changelog.
func (t *countTask) applyChanges(r *restored, sub *fetch.Subscription, head *state.Head, f *state.Follower) error {
	defer sub.Processed()
	fetch := sub.Take()
	now := time.Now()
	for _, rec := range fetch.Records {
		t.Standby.Next.Store(rec.Offset + 1)
		if err := t.apply(r, rec, head, f, now); err != nil {
			return fmt.Errorf("follow %s/%d: %w", rec.Topic, rec.Partition, err)
		}
	}
	if fetch.Unreadable != nil {
		if err := t.PassBatch(sub.At.Topic, fetch.Unreadable); err != nil {
			return err
		}
		f.Read(fetch.Unreadable.Next-1, now)
		t.Standby.Next.Store(fetch.Unreadable.Next)
	}
	return sub.Failed(fetch)
}

// A standby of COUNT folds the repartition topic into a counter, as the active task does. Then the standby need not
// replay the unpublished likes when it takes over. This head start only saves time; no count depends on it. So the
// standby simply drops its counter whenever something unusual happens. If it takes over without a counter, it
// replays the likes.

// headStart is what a standby has folded.
type headStart struct {
	counter *window.Counter // nil if the standby has no counter
	next    int64           // the offset after the last record that was read
	epoch   int32           // leader epoch of that record
}

// standbyFolder keeps a standby's counter up to date.
type standbyFolder struct {
	*countTask
	*headStart
	batches   *fetch.Subscription // nil if there is no counter
	changelog int64               // changelog offset of the last head that was passed to the method follow
	notBefore likes.Pane          // no new counter begins until all panes before this one are published
}

// ready returns a channel that is signaled when there is something to fold.
func (f *standbyFolder) ready() <-chan struct{} {
	if f.batches == nil {
		return nil
	}
	return f.batches.Ready
}

// follow moves the counter to the position of the store, which must be current. It begins a new counter
// if there is none, or if the position does not fit the existing counter.
func (f *standbyFolder) follow(head *state.Head) {
	if !head.HasPosition || head.Changelog == f.changelog {
		return
	}
	f.changelog = head.Changelog
	pos := head.Position
	if f.counter != nil && f.counter.Fits(&pos) {
		f.counter.Follow(pos)
		return
	}
	f.drop()
	backlog := pos.Published != likes.Never && f.InBacklog((pos.Published + 1).Start(pos.Pane))
	if backlog || pos.Cursor != "" || pos.Published < f.notBefore || pos.Identity != f.countIdentity() {
		return
	}
	*f.headStart = headStart{counter: window.NewCounter(pos), next: pos.Replay, epoch: window.NoEpoch}
	f.counter.Limit(f.stage.standbyMemory())
	f.batches = f.Kafka.Reader.Subscribe(f.Topics.Repartition, f.Partition, kgo.NewOffset().At(pos.Replay))
}

// fold folds the next fetch.
func (f *standbyFolder) fold() {
	fetch := f.batches.Take()
	ok := fetch.Err == nil && fetch.Unreadable == nil
	for i := 0; ok && i < len(fetch.Records); i++ {
		rec := fetch.Records[i]
		f.next, f.epoch = rec.Offset+1, rec.LeaderEpoch
		if !rec.Attrs.IsControl() {
			_, err := f.counter.Fold(rec.Offset, rec.Value)
			ok = err == nil && f.hasRoom()
		}
	}
	f.batches.Processed()
	if !ok {
		f.giveUp()
	}
}

// checkRoom gives up the counter if the active tasks of this process need its memory.
func (f *standbyFolder) checkRoom() {
	if f.counter != nil && !f.hasRoom() {
		f.giveUp()
	}
}

// hasRoom reports whether the counter may grow.
func (f *standbyFolder) hasRoom() bool {
	all, most := f.useMemory(f.counter.Memory()), f.stage.standbyMemory()
	return (most == 0 || all <= most) && f.counter.DuePanes() < maxDuePanes
}

// giveUp drops the counter. No new counter begins until the next pane is published, because an earlier
// attempt would fold the same records, and fail in the same way.
func (f *standbyFolder) giveUp() {
	f.notBefore = f.counter.Position().Published + 1
	f.Log.Debug("the standby stops adding up sums until the next pane is published", "offset", f.next)
	f.drop()
}

func (f *standbyFolder) drop() {
	f.close()
	*f.headStart = headStart{}
	f.useMemory(0)
}

// close stops reading, but keeps the counter.
func (f *standbyFolder) close() {
	if f.batches != nil {
		f.batches.Close()
		f.batches = nil
	}
}

// standbyMemory returns a limit in bytes. If the videos of all tasks take more memory than this, standbys drop their
// counters. The limit is below Options.Videos, so that the active tasks have room to grow. 0 means no limit.
func (s *stage) standbyMemory() int { return s.Videos / 4 * 3 }

// takeCounter returns the counter with which a task begins to lead. That is the standby's counter only if a replay
// would give the same result: the counter must fit the position, and Kafka must still have all folded records.
// The argument stable is the last stable offset of the repartition partition.
func (t *countTask) takeCounter(ctx context.Context, r *restored, stable int64) headStart {
	f := r.headStart
	r.headStart = headStart{}
	if f.counter != nil && f.epoch != window.NoEpoch && f.next <= stable && f.counter.Fits(&r.position) {
		if end, err := t.EpochEnd(ctx, t.Topics.Repartition, f.epoch); err == nil && f.next <= end {
			f.counter.Follow(r.position)
			return f
		}
	}
	return headStart{counter: window.NewCounter(r.position), next: r.position.Replay, epoch: window.NoEpoch}
}
