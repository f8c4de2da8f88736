package state

import (
	"errors"
	"fmt"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Follower brings a store up to date with a changelog. It applies many records per write batch.
//
// The store keeps its old position until the Follower applies its last batch. The old position shows which rows the
// store is sure to have, and which rows may be missing. A video's record holds the counts of the video's recent panes.
// The Follower writes all missing rows from that record, not only the newest row, because compaction may have removed
// the video's earlier records. If a Follower is interrupted, the next Follower finds the position unchanged, and so
// knows which rows may still be missing.
//
// End applies the last batch. A standby task calls End only when it takes over. Until then it calls [Follower.Read],
// [Follower.Ends] and [Follower.Settle]. Once the standby has caught up, Settle gives the store
// a new position after each publication, just as the active task does with its own store.
type Follower struct {
	store   Store
	had     Head // head of the store at the beginning, or after Settle last applied records
	head    Head // head after the records so far
	since   likes.Pane
	size    BatchSize
	batch   WriteBatch
	pending int  // records in the batch
	whole   bool // the last record in the batch is a position
	rewrote bool // the batch changes a block of the store
	applied int

	// rows is the offset after the last record that is not a position; rowsEpoch is that record's leader epoch. A batch
	// that keeps the store's old position writes this offset into the head. Such a batch must not write the offset
	// after a newer position record. Otherwise a starting task would compare that record with the store's old position,
	// find that they differ, and conclude that the store belongs to another changelog.
	rows      int64
	rowsEpoch int32

	next     int64     // the offset after the last record that was read
	missing  time.Time // when Read last found a gap in the offsets
	end      int64     // the changelog's end offset, requested after the last gap was found; -1 if unknown
	unbroken bool      // Read has found no gap since the store last had all of the changelog
}

// BatchSize is the size of a Follower's write batches. A batch is full once it has reached both bounds.
// The first batch of an empty store need not reach Bytes. That batch cannot be ingested, so it should be small.
type BatchSize struct {
	Records int // at least 1
	Bytes   int
}

// Follow returns a Follower that continues from a store's head. The Follower leaves out the rows of
// panes that are older than the argument since. If since is [likes.Never], it writes the rows of all panes.
func Follow(s Store, head Head, since likes.Pane, size BatchSize) *Follower {
	return &Follower{store: s, had: head, head: head, since: since, size: size,
		rows: head.Changelog, rowsEpoch: head.Epoch, next: head.Changelog, end: -1}
}

// Video adds a video's record. The argument next is the offset after the record, and epoch is the
// leader epoch of the record.
func (f *Follower) Video(id []byte, v *window.Video, next int64, epoch int32) error {
	if err := f.room(); err != nil {
		return err
	}
	since := f.since
	if f.had.HasPosition {
		since = max(since, f.had.Position.Unpublished(id))
	}
	f.batch.Put(string(id), v, since)
	f.head.Changelog, f.head.Epoch, f.whole = next, epoch, false
	f.rows, f.rowsEpoch = next, epoch
	return nil
}

// Erase adds a tombstone, which erases the video's likes before the given pane.
func (f *Follower) Erase(id []byte, before likes.Pane, next int64, epoch int32) error {
	if f.rewrote { // the next block may be the same, and is read from the store
		if err := f.flush(); err != nil {
			return err
		}
	}
	if err := f.room(); err != nil {
		return err
	}
	rests, err := f.blocksWithout(string(id), before)
	if err != nil {
		return fmt.Errorf("erase a video: %w", err)
	}
	f.batch.erase(string(id), before, rests)
	f.rewrote = len(rests) > 0
	f.head.Changelog, f.head.Epoch, f.whole = next, epoch, false
	f.rows, f.rowsEpoch = next, epoch
	return nil
}

// blocksWithout returns what is left of the stored blocks that a video shares with others.
func (f *Follower) blocksWithout(id string, before likes.Pane) (rests []blockWriter, err error) {
	var stored [1]window.Video
	if err := f.store.Videos([]string{id}, stored[:]); err != nil || !stored[0].Liked() {
		return nil, err
	}
	for p := before - likes.LongestWindow; p < before; p++ {
		if stored[0].At(p) == (window.Count{}) {
			continue
		}
		var rest blockWriter
		key, value, err := f.store.Block(p, id)
		if err == nil && key != nil {
			rest, err = without(p, key, value, id)
		}
		if err != nil {
			return nil, err
		}
		if len(rest.key) > 0 {
			rests = append(rests, rest)
		}
	}
	return rests, nil
}

// ErrMissedErasure means that a store may have videos whose tombstones compaction has removed. Nothing says which
// videos those are, so the store must be restored from nothing.
var ErrMissedErasure = errors.New("the store may have missed an erasure")

// Resumes notes that the store's last record was read again, and is a position. A store ends with one only if it had
// all of the changelog up to there. Resumes returns [ErrMissedErasure] if the store is [Head.Unchecked].
func (f *Follower) Resumes() error {
	f.unbroken = true
	return f.checkErasures(&f.head.Position)
}

// Position adds a changelog record that holds a position, or returns [ErrMissedErasure].
func (f *Follower) Position(pos window.Position, next int64, epoch int32) error {
	if err := f.checkErasures(&pos); err != nil {
		return err
	}
	if err := f.room(); err != nil {
		return err
	}
	f.head, f.whole = Head{Position: pos, HasPosition: true, Changelog: next, Epoch: epoch}, true
	return nil
}

// checkErasures checks that the store has got all tombstones before a position. Every erasure raises Imports.Steps in
// the transaction of its tombstones, and the newest position outlasts them. No tombstone can be missing in a store
// that has read every offset since it last had all of the changelog. Nor can one in a store without a position, which
// began empty a short while ago: the task deletes an older one.
func (f *Follower) checkErasures(pos *window.Position) error {
	mayLackTombstones := f.had.HasPosition && !f.unbroken
	if f.had.Unchecked || mayLackTombstones && pos.Imports.Steps != f.head.Position.Imports.Steps {
		return ErrMissedErasure
	}
	return nil
}

// Read notes that the changelog was read up to and including an offset. The Follower needs to
// know of every gap in these offsets. So a task must call Read for every record,
// including control records, and must do so before it adds the record.
func (f *Follower) Read(offset int64, now time.Time) {
	if offset != f.next {
		// A gap means that compaction has removed records, because newer records have the same keys. The store is
		// incomplete until these newer records are read. They may be far ahead, but they exist already, so any end
		// offset that is requested from now on lies after them.
		f.missing, f.end, f.unbroken = now, -1, false
	}
	f.next = offset + 1
}

// Ends notes the changelog's end offset. The parameter asked is the instant at which the
// brokers were asked for the offset. That instant must be after the call of [Follow].
func (f *Follower) Ends(end int64, asked time.Time) {
	if f.end < 0 && asked.After(f.missing) {
		f.end = end
	}
}

// Settle reports whether the store is current. The store is current once the Follower has read up to
// the end offset from [Follower.Ends]. Each gap that Read finds makes that end offset invalid, and
// the caller must then ask the brokers for a new one. If the store is current and
// the last record is a position, Settle applies all pending records. Settle also returns the head from which a later
// Follower would continue.
func (f *Follower) Settle() (head Head, current bool, err error) {
	if f.end < 0 || f.next < f.end {
		return f.had, false, nil
	}
	f.unbroken = true
	if f.whole && f.pending > 0 && !f.head.Position.Incomplete() {
		if f.had, _, err = f.End(); err != nil {
			return Head{}, false, err
		}
		f.applied = 0
	}
	return f.had, true, nil
}

// End applies the remaining records. It returns the store's head, and how many
// records were applied in total.
func (f *Follower) End() (Head, int, error) {
	if f.pending > 0 {
		f.batch.SetHead(f.head)
		if err := f.apply(); err != nil {
			return Head{}, 0, err
		}
		f.rows, f.rowsEpoch = f.head.Changelog, f.head.Epoch
	}
	return f.head, f.applied, nil
}

// room applies the batch if it is full, and counts the next record as pending. room is
// called before a record is added, so that at least one record is left for the last
// batch, which sets the position.
func (f *Follower) room() error {
	first := f.had.Changelog == 0 && f.applied == 0
	if f.pending >= f.size.Records && (first || f.batch.Size() >= f.size.Bytes) {
		if err := f.flush(); err != nil {
			return err
		}
	}
	f.pending++
	return nil
}

// flush applies the batch, and leaves the store its position.
func (f *Follower) flush() error {
	f.batch.SetChangelog(f.rows, f.rowsEpoch)
	return f.apply()
}

func (f *Follower) apply() error {
	if err := f.store.Apply(&f.batch); err != nil {
		return fmt.Errorf("follow changelog: %w", err)
	}
	f.batch.Reset()
	f.applied += f.pending
	f.pending, f.rewrote = 0, false
	return nil
}
