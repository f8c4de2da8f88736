package pipeline

import (
	"context"
	"errors"
	"fmt"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A store that was filled from another topic than the present changelog may be the last copy of the
// totals, or it may come from another cluster, another environment or a backup. Its position cannot be
// compared with the changelog's. So such a store is never deleted, and it never rewrites a changelog
// that has counts. It may only fill an empty changelog, and only one of its own cluster and name.

// ofOtherChangelog reports whether a position was written to another topic than the present changelog.
func (w *worker) ofOtherChangelog(pos *window.Position) bool {
	return !pos.Incomplete() && pos.To != w.ids[w.cfg.Topics.Changelog]
}

// hasCounts reports whether a changelog whose last position is pos is the record of a fleet that has
// begun to count. The position that writeFirstPosition writes does not make it one.
func hasCounts(pos *window.Position) bool {
	return !pos.Incomplete() && (pos.Published != likes.Never || len(pos.At.Ingestion) > 0)
}

// yieldTo handles a store of another changelog, given the last position of the present one, if it has
// any. It reports whether the store was replaced by an empty one. If not, the store may fill the changelog.
func (t *countTask) yieldTo(
	ctx context.Context, r *leadership, store, last *window.Position, found bool,
) (replaced bool, err error) {
	if found && !last.Incomplete() {
		if err := t.w.checkChangelogPosition(ctx, t.partition, last); err != nil {
			return false, err
		}
	}
	if !found || !hasCounts(last) {
		o, err := t.w.cfg.originOf(store.To)
		if err == nil && o != nil && !o.same(t.w.origin) {
			err = t.w.otherOrigin(*o)
		}
		return false, err
	}
	if err := r.store.Close(); err != nil {
		return false, fmt.Errorf("close store: %w", err)
	}
	t.differs = nil
	if err := t.w.setAside(t.partition, store); err != nil {
		return false, err
	}
	empty, _, err := t.openStore(ctx)
	if err != nil {
		return false, err
	}
	r.store = empty
	return true, nil
}

// checkChangelogPosition returns an error that ends the process if a position in the changelog belongs
// to another group, another pane length, another changelog, or another ingestion topic.
func (w *worker) checkChangelogPosition(ctx context.Context, partition int32, pos *window.Position) error {
	at := fmt.Sprintf("the position in %s/%d", w.cfg.Topics.Changelog, partition)
	if err := checkIdentity(pos.Identity, window.Identity{Group: w.cfg.Group, Pane: w.cfg.Pane}, at); err != nil {
		return err
	}
	if err := w.checkCopy(ctx, pos); err != nil {
		return err
	}
	return w.checkIngestion(ctx, pos)
}

// setAside moves the closed store of another changelog out of the way. pos is the store's position.
func (w *worker) setAside(partition int32, pos *window.Position) error {
	if w.cfg.SetAside == nil {
		w.cfg.Log.Warn("rebuilding the store from the changelog: the old store was filled from another changelog",
			"partition", partition)
		return w.cfg.Stores.Destroy(int(partition))
	}
	from := fmt.Sprintf("the topic with id %s of group %q", kafkaID(pos.To), pos.Group)
	if o, _ := w.cfg.originOf(pos.To); o != nil { // the store is moved whatever its origin is
		from = o.String()
	}
	folder, err := w.cfg.SetAside(int(partition))
	if err != nil {
		return err
	}
	w.cfg.Log.Warn("a store was set aside, because it was filled from another changelog, and the present one has "+
		"counts of its own: delete its folder once you have seen that the totals are right",
		"partition", partition, "folder", folder, "store_origin", from, "present_origin", w.origin.String())
	return nil
}

// discard deletes a closed store that no task needs, or sets it aside if it is of another changelog.
func (w *worker) discard(partition int32) error {
	store, err := w.cfg.Stores.Open(int(partition))
	if err == nil {
		head, _, headErr := store.Head()
		if err = errors.Join(headErr, store.Close()); err == nil && head.HasPosition && w.ofOtherChangelog(&head.Position) {
			return w.setAside(partition, &head.Position)
		}
	}
	if err == nil || damaged(err) {
		err = w.cfg.Stores.Destroy(int(partition))
	}
	if err == nil {
		w.cfg.Log.Info("deleted unused store", "partition", partition)
	}
	return err
}

// saveTotals returns the first step of every remedy that deletes a copy of the totals.
func (c *Config) saveTotals() string {
	return fmt.Sprintf("save the topic %s, which has every total, to a file (kcat -C -e -b %s -t %[1]s)",
		c.Topics.Live, c.Brokers[0])
}
