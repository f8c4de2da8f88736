package state

import (
	"errors"
	"fmt"
	"sync"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// writeBack is a write-back buffer: a [Store] that keeps recent publications in memory, in front
// of a store on disk. Most videos are published again soon, and the rows of a pane are deleted after ten
// panes. Therefore, much of the published data never has to reach the disk.
// The rest is written in the background, in large sorted batches.
//
// Each write to disk is atomic, and combines all batches that were applied since the previous write. So a crash takes
// the store back to the state after one of the applied batches, just as it would without a writeBack.
//
// Larger write buffers in RocksDB would not make an insert cheaper, and keeping more videos with the open panes would
// save only look-ups.
type writeBack struct {
	disk  Store       // a background goroutine may call disk.Apply while the task reads from this store
	limit int         // size at which the recent publications are written to disk, in bytes
	turn  *sync.Mutex // lets only one store of the process write at a time, to save memory

	recent  *overlay   // nil if nothing was published since the last write began
	writing *overlay   // the overlay that is being written, or whose write failed; otherwise nil
	written chan error // result of the write under way; nil if there is none
	failed  error      // error of a failed write; once it is set, the store accepts no more batches
	bare    bool       // the disk has no videos, so Videos need not look there
	closed  bool

	missing []int // this field and the next two are buffers that Videos reuses
	ids     []string
	videos  []window.Video
}

// NewWriteBack returns a writeBack in front of a store. If it fails, it closes that store.
func NewWriteBack(disk Store, limit int, turn *sync.Mutex) (Store, error) {
	first, err := disk.List("", 1)
	if err != nil {
		return nil, errors.Join(err, disk.Close())
	}
	return &writeBack{disk: disk, limit: limit, turn: turn, bare: len(first) == 0}, nil
}

// Apply implements [Store]. It may also return the error from writing an earlier batch.
func (w *writeBack) Apply(b *WriteBatch) error {
	if w.closed || !b.isPublication() || w.hasDropped(b.head.FirstKept()) {
		if err := w.drain(); err != nil {
			return err
		}
		w.bare = w.bare && b.videos == 0
		return w.disk.Apply(b)
	}
	select {
	case err := <-w.written:
		w.finish(err)
	default:
	}
	if w.full() {
		w.wait() // the disk is slower than the task
		w.begin()
	}
	if w.failed != nil {
		return w.failed
	}
	if w.recent == nil {
		w.recent = newOverlay()
	}
	w.recent.apply(b)
	if w.full() {
		w.begin()
	}
	return nil
}

// full reports whether the recent publications have to be written to disk. That is the case if they take
// too much memory, or if too much of the changelog would have to be read again after a crash.
func (w *writeBack) full() bool {
	return w.recent != nil && (w.recent.size() >= w.limit || w.recent.applied >= 2*w.limit)
}

// begin starts writing the recent publications, but only if all earlier ones have been written.
func (w *writeBack) begin() {
	if w.recent == nil || w.writing != nil {
		return
	}
	o, written := w.recent, make(chan error, 1)
	w.recent, w.writing, w.written = nil, o, written
	w.bare = w.bare && o.videos.used == 0
	go func() {
		w.turn.Lock()
		defer w.turn.Unlock()
		b, err := o.batch()
		if err == nil {
			err = w.disk.Apply(b)
		}
		written <- err
	}()
}

// wait waits for the write under way, if there is one.
func (w *writeBack) wait() {
	if w.written != nil {
		w.finish(<-w.written)
	}
}

func (w *writeBack) finish(err error) {
	w.written = nil
	if w.failed = err; err == nil {
		w.writing = nil
	}
}

// drain writes everything to the disk.
func (w *writeBack) drain() error {
	w.wait()
	w.begin()
	w.wait()
	return w.failed
}

// overlays returns the two overlays that may not be on disk yet, the newer first. Either may be nil.
func (w *writeBack) overlays() [2]*overlay { return [2]*overlay{w.recent, w.writing} }

// hasDropped reports whether an overlay has deleted the rows of a pane. The disk may still have these rows.
func (w *writeBack) hasDropped(p likes.Pane) bool {
	return w.recent != nil && p < w.recent.firstKept || w.writing != nil && p < w.writing.firstKept
}

// Head implements [Store].
func (w *writeBack) Head() (Head, bool, error) {
	for _, o := range w.overlays() {
		if o != nil {
			head, err := o.head()
			return head, err == nil, err
		}
	}
	return w.disk.Head()
}

// Videos implements [window.Table].
func (w *writeBack) Videos(ids []string, videos []window.Video) (err error) {
	if w.closed {
		return fmt.Errorf("read videos: %w", ErrClosed)
	}
	w.missing, w.ids = w.missing[:0], w.ids[:0]
	for i, id := range ids {
		if i%prefetched == 0 && w.recent != nil {
			w.recent.videos.prefetch(ids[i:min(i+prefetched, len(ids))])
		}
		var value []byte
		for _, o := range w.overlays() {
			if o != nil && value == nil {
				value = o.videos.get(id)
			}
		}
		if value == nil && !w.bare {
			w.missing, w.ids = append(w.missing, i), append(w.ids, id)
		} else if videos[i], err = ParseVideo(id, value); err != nil {
			return err
		}
	}
	if len(w.ids) == 0 {
		return nil
	}
	w.videos = append(w.videos[:0], make([]window.Video, len(w.ids))...)
	err = w.disk.Videos(w.ids, w.videos)
	for i, at := range w.missing {
		videos[at] = w.videos[i]
	}
	clear(w.ids)
	return err
}

// Pane implements [window.Table].
func (w *writeBack) Pane(p likes.Pane, after string) window.Rows {
	if w.hasDropped(p) {
		return FailedRows{} // no rows, and no error
	}
	rows := w.disk.Pane(p, after)
	for _, o := range [...]*overlay{w.writing, w.recent} {
		if o != nil && len(o.panes[p]) > 0 {
			rows = &mergedRows{older: rows, newer: newBlockRows(o.panes[p], after)}
		}
	}
	return rows
}

// List implements [Store].
func (w *writeBack) List(after string, limit int) ([]window.Value, error) {
	if err := w.drain(); err != nil {
		return nil, err
	}
	return w.disk.List(after, limit)
}

// Block implements [Store].
func (w *writeBack) Block(p likes.Pane, id string) (key, value []byte, err error) {
	if err := w.drain(); err != nil {
		return nil, nil, err
	}
	return w.disk.Block(p, id)
}

// Wipe implements [Store].
func (w *writeBack) Wipe() error {
	w.wait()
	w.recent, w.writing, w.failed, w.bare = nil, nil, nil, true
	err := w.disk.Wipe()
	w.closed = err != nil
	return err
}

// Discard implements [Store].
func (w *writeBack) Discard() { w.recent = nil }

// Close implements [Store].
func (w *writeBack) Close() error {
	err := w.drain()
	w.recent, w.writing, w.failed, w.closed = nil, nil, nil, true
	return errors.Join(err, w.disk.Close())
}
