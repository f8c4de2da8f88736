package pipeline

import (
	"context"
	"fmt"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
)

// standBy applies each new record of the changelog to the store, until the task
// has to lead. Once the store is current, standBy also folds the repartition topic. It reads only
// committed records, and writes nothing to Kafka. So it cannot disturb the active task, and the
// store is never ahead of the changelog.
func (t *countTask) standBy(
	ctx context.Context, r *leadership, sub *subscription, head *state.Head, f *state.Follower,
) (err error) {
	began := time.Now()
	readAt := began // when something was last read, or sub.suspect was last called
	t.log.Info("following the changelog as a standby", "from", head.Changelog)
	defer t.standby.current.Store(false)
	folder := standbyFolder{countTask: t, headStart: &r.headStart, notBefore: likes.Never}
	defer func() {
		if folder.close(); err != nil {
			folder.drop()
		}
	}()
	for {
		if err := t.hold(); err != nil {
			return err // the caller closes the store, which stays closed until the disk has space
		}
		select {
		case <-t.lead:
			t.log.Info("a standby takes over", "current", t.standby.current.Load())
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-t.w.reader.done:
			return context.Canceled
		case e := <-t.standby.endOffsets:
			if e.clock.After(began) {
				f.Ends(e.offset, e.clock)
			}
			if t.standby.next.Load() < e.offset && time.Since(readAt) >= suspectAfter {
				readAt = time.Now()
				sub.suspect()
			}
			folder.checkRoom()
		case <-folder.ready():
			folder.fold()
		case <-sub.ready:
			readAt = time.Now()
			if err := t.applyChanges(r, sub, head, f); err != nil {
				return err
			}
		}
		settled, current, err := f.Settle()
		if err != nil {
			return err
		}
		if *head = settled; current && !t.standby.current.Swap(true) {
			t.log.Info("the standby is current: it can lead at once")
		}
		if current {
			folder.follow(head)
		}
	}
}

// applyChanges applies the next fetch of the changelog.
func (t *countTask) applyChanges(r *leadership, sub *subscription, head *state.Head, f *state.Follower) error {
	defer sub.processed()
	fetch := sub.take()
	now := time.Now()
	for _, rec := range fetch.records {
		f.Read(rec.Offset, now)
		t.standby.next.Store(rec.Offset + 1)
		if rec.Attrs.IsControl() || string(rec.Key) == string(barrierKey) {
			continue
		}
		if err := t.see(r, rec, head, f); err != nil {
			return fmt.Errorf("follow %s/%d: %w", rec.Topic, rec.Partition, err)
		}
	}
	if fetch.unreadable != nil {
		if err := t.passBatch(sub.at.topic, fetch.unreadable); err != nil {
			return err
		}
		f.Read(fetch.unreadable.next-1, now)
		t.standby.next.Store(fetch.unreadable.next)
	}
	return sub.failed(fetch)
}
