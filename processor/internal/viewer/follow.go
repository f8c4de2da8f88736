package viewer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

const (
	// oldestStore is how long a store can be out of date and still be used, at most.
	oldestStore = 3 * 24 * time.Hour
	// restoreRows is how many rows a restore applies at once.
	restoreRows = 8192
	// mostRows exceeds the rows of any transaction. So many rows without a position come from `counter resize`, or
	// from a compaction that has overtaken a standby.
	mostRows = 1 << 18
	// progressEvery is the time between two log lines about a restore.
	progressEvery = 10 * time.Second
)

// errWasAway ends the attempt of a standby that was suspended for days. The next one finds that the store is too old.
var errWasAway = errors.New("the standby has not followed the changelog for so long that it may have missed removals")

// follower is the only writer of a store: in a restore, in a standby and in the leader. It applies rows together with
// the position that ends their transaction. Compaction removes old positions, so rows before the changelog's last
// position may also be applied without one. Nobody reads such a store, and its head has no position.
type follower struct {
	*viewerTask
	head   pairstore.Head // what the store's head is after rows[:whole]
	rows   []pairs.Row
	whole  int   // how many of the rows a position has followed
	last   int64 // offset of the last position when the follower began
	logged time.Time
}

// follow returns a follower, and a subscription from which to feed it. The argument last is the record of the
// changelog's last position, or nil, and start is its first offset. The verdict must be CatchUp.
func (t *viewerTask) follow(last *kgo.Record, start int64) (*follower, *fetch.Subscription) {
	f := &follower{viewerTask: t, head: t.store.Head(), last: -1, logged: time.Now()}
	if last != nil {
		f.last = last.Offset
	}
	f.head.Epoch = t.epoch
	from := kgo.NewOffset().At(f.head.Next).WithEpoch(f.head.Epoch)
	if f.head.Next == 0 {
		f.head = pairstore.Head{Topic: t.TopicID(t.pairs), Epoch: window.NoEpoch, Current: time.Now().UnixMilli()}
	}
	if f.head.Next <= start {
		from = kgo.NewOffset().At(start)
	}
	return f, t.stage.Readers.Reader.Subscribe(t.pairs, t.Partition, from)
}

// see takes a committed record of the changelog.
func (f *follower) see(r *kgo.Record) error {
	if string(r.Key) == pairs.PositionKey {
		return f.seePosition(r)
	}
	row, err := pairs.ParseRow(r.Key, r.Value)
	if err != nil {
		f.PassOver(f.Log, r.Topic, r.Offset, len(r.Value), err) // not with the key, which may name a viewer
		return nil
	}
	f.rows = append(f.rows, row)
	if n := len(f.rows) - f.whole; n < restoreRows || r.Offset > f.last && n < mostRows {
		return nil
	}
	f.reach(r, nil)
	return f.flush()
}

func (f *follower) seePosition(r *kgo.Record) error {
	switch _, err := pairs.ParsePosition(r.Value); {
	case errors.Is(err, pairs.ErrNewer):
		return f.UnknownRecord(r, err)
	case err != nil:
		f.PassOver(f.Log, r.Topic, r.Offset, len(r.Value), errors.New("not a position"))
		return nil
	}
	if f.reach(r, bytes.Clone(r.Value)); f.whole < restoreRows {
		return nil
	}
	return f.flush()
}

// reach lets the next flush apply everything up to a record.
func (f *follower) reach(r *kgo.Record, position []byte) {
	f.whole, f.head.Next, f.head.Epoch, f.head.Position = len(f.rows), r.Offset+1, r.LeaderEpoch, position
}

func (f *follower) flush() error {
	if err := f.apply(f.rows[:f.whole]); err != nil {
		return err
	}
	f.rows, f.whole = append(f.rows[:0], f.rows[f.whole:]...), 0
	if f.head.Next < f.last && time.Since(f.logged) >= progressEvery {
		f.logged = time.Now()
		f.Log.Info("restoring pairs", "offset", f.head.Next, "of", f.last)
	}
	return nil
}

// apply writes rows and the head to the store, unless there is nothing new.
func (f *follower) apply(rows []pairs.Row) error {
	had := f.store.Head()
	same := f.head.Next == had.Next && f.head.Topic == had.Topic && f.head.Epoch == had.Epoch
	if f.head.Next == 0 || same && f.head.Current-had.Current < every.PairStoreTouch.Milliseconds() {
		return nil
	}
	if err := f.store.Apply(rows, f.head); err != nil {
		return fmt.Errorf("write to the store of pairs: %w", err)
	}
	return nil
}

// standBy follows the changelog until the task has to lead.
func (t *viewerTask) standBy(ctx context.Context) error {
	if t.Leads() {
		return nil
	}
	// Whatever a standby waits for may be the open transaction of the leader that it has to fence.
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-t.Lead:
			stop()
		case <-ctx.Done():
		}
	}()
	defer t.Standby.Current.Store(false)
	if err := t.followLeader(ctx); !t.Leads() || task.Damaged(err) {
		return err
	}
	t.Log.Info("a standby takes over", "current", t.Standby.Current.Load())
	return nil
}

func (t *viewerTask) followLeader(ctx context.Context) error {
	if err := t.openStore(); err != nil {
		return err
	}
	head, goal := t.store.Head(), health.EndOffset{Time: time.Now()}
	if head.Topic != t.TopicID(t.pairs) {
		head.Epoch = window.NoEpoch
	}
	var err error
	if goal.Offset, err = t.OffsetSince(ctx, fetch.AtEnd, t.pairs, head.Epoch); err != nil {
		return err
	}
	last, err := t.stage.lastPosition(ctx, t.Partition, goal.Offset)
	if err != nil {
		return err
	}
	s := restorer{viewerTask: t, last: last}
	if _, err := s.run(ctx); err != nil {
		return err
	}
	f, sub := t.follow(last, s.oldest)
	defer sub.Close()
	t.Log.Info("following the changelog as a standby", "topic", t.pairs, "from", f.head.Next)
	t.Standby.Next.Store(f.head.Next)
	return f.run(ctx, sub, goal)
}

// run applies what a subscription brings. The store is current once it has reached the goal, an end offset.
func (f *follower) run(ctx context.Context, sub *fetch.Subscription, goal health.EndOffset) error {
	for {
		reached := f.Standby.Next.Load() >= goal.Offset
		if reached {
			if goal.Time.Sub(time.UnixMilli(f.head.Current)) > oldestStore {
				return errWasAway
			}
			f.head.Current = max(f.head.Current, goal.Time.UnixMilli())
			if !f.Standby.Current.Swap(true) {
				f.Log.Info("the standby is current: it can lead at once")
			}
		}
		err := f.CheckHold()
		if err == nil {
			err = f.flush()
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-f.stage.Readers.Reader.Done:
			return context.Canceled
		case e := <-f.Standby.EndOffsets:
			if reached {
				goal = e
			} else {
				sub.Expect(time.Time{})
			}
		case <-sub.Ready:
			if err := f.take(sub); err != nil {
				return err
			}
		}
	}
}

func (f *follower) take(sub *fetch.Subscription) error {
	defer sub.Processed()
	got := sub.Take()
	for _, r := range got.Records {
		if !r.Attrs.IsControl() && !bytes.Equal(r.Key, task.BarrierKey) {
			if err := f.see(r); err != nil {
				return err
			}
		}
		f.Standby.Next.Store(r.Offset + 1)
	}
	if b := got.Unreadable; b != nil {
		if err := f.PassBatch(f.pairs, b); err != nil {
			return err
		}
		f.Standby.Next.Store(b.Next)
	}
	return sub.Failed(got)
}
