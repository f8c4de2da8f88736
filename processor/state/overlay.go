package state

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"sort"
	"unsafe"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// overlay combines several publications in memory. It holds each video's newest state and rows, and the
// [Head] of the last publication. Once an overlay no longer changes, several goroutines may read it.
type overlay struct {
	videos    videoTable
	panes     map[likes.Pane][]block // the blocks of each pane, sorted by key; a block never changes
	rowBytes  int
	firstKept likes.Pane // the rows of older panes are treated as deleted, even if they are on disk
	applied   int        // total bytes of all applied videos, even those that were later replaced

	position  []byte // an encoded copy, because the caller may later change the slices in its Head
	changelog int64
	epoch     int32
}

// block is a block of rows.
type block struct{ key, value []byte }

func newOverlay() *overlay {
	return &overlay{videos: newVideoTable(), panes: make(map[likes.Pane][]block), firstKept: likes.Never}
}

// size returns the memory that the overlay takes, in bytes.
func (o *overlay) size() int { return o.videos.size() + o.rowBytes }

// apply adds a batch, which must be a publication.
func (o *overlay) apply(b *WriteBatch) {
	ids, values := make([]string, 0, prefetched), make([][]byte, 0, prefetched)
	putVideos := func() {
		o.videos.prefetch(ids)
		for i, id := range ids {
			o.videos.put(id, values[i])
			o.applied += len(id) + len(values[i])
		}
		ids, values = ids[:0], values[:0]
	}
	for key, value := range b.puts() {
		if key[0] != TagVideo {
			o.putBlock(block{bytes.Clone(key), bytes.Clone(value)})
			continue
		}
		id := unsafe.String(&key[0], len(key))[1:] // safe: the batch does not change while id is in use
		if ids, values = append(ids, id), append(values, value); len(ids) == prefetched {
			putVideos()
		}
	}
	putVideos()
	o.position, o.changelog, o.epoch = b.head.Position.Append(o.position[:0]), b.head.Changelog, b.head.Epoch
	o.firstKept = b.head.FirstKept()
	for p, blocks := range o.panes {
		if p < o.firstKept {
			for _, b := range blocks {
				o.rowBytes -= len(b.key) + len(b.value)
			}
			delete(o.panes, p)
		}
	}
}

func (o *overlay) putBlock(b block) {
	p := likes.Pane(binary.BigEndian.Uint64(b.key[1:]) ^ 1<<63)
	blocks := o.panes[p]
	i, found := slices.BinarySearchFunc(blocks, b, func(a, b block) int { return bytes.Compare(a.key, b.key) })
	if i < len(blocks) {
		blocks = slices.Clone(blocks) // readers of the pane may still use the old slice
	}
	if found {
		o.rowBytes -= len(blocks[i].key) + len(blocks[i].value)
		blocks = slices.Delete(blocks, i, i+1)
	}
	o.panes[p] = slices.Insert(blocks, i, b)
	o.rowBytes += len(b.key) + len(b.value)
}

func (o *overlay) head() (Head, error) {
	position, err := window.ParsePosition(o.position)
	return Head{Position: position, HasPosition: true, Changelog: o.changelog, Epoch: o.epoch}, err
}

// batch returns the overlay as one batch. The keys are in ascending order, which halves the time that RocksDB
// needs to insert them.
func (o *overlay) batch() (*WriteBatch, error) {
	b := &WriteBatch{rep: make([]byte, 0, o.size())}
	b.open()
	for _, p := range slices.Sorted(maps.Keys(o.panes)) {
		for _, block := range o.panes[p] {
			b.put(block.key, block.value)
		}
		b.has(p)
	}
	for id, value := range o.videos.ascending() {
		b.scratch = append(append(b.scratch[:0], TagVideo), id...)
		b.put(b.scratch, value)
		b.videos++
	}
	head, err := o.head()
	b.SetHead(head)
	return b, err
}

// blockRows are the rows of some blocks of a pane.
type blockRows struct {
	blocks []block // the blocks after the current one
	block  BlockReader
	err    error
}

func newBlockRows(blocks []block, after string) *blockRows {
	n := sort.Search(len(blocks), func(i int) bool { return string(blocks[i].key[rowPrefix:]) > after })
	r := &blockRows{blocks: blocks[n:]}
	if n > 0 {
		r.err = r.block.Skip(blocks[n-1].key, blocks[n-1].value, after)
	}
	return r
}

func (r *blockRows) next() bool {
	switch {
	case r.err != nil:
		return false
	case r.block.More():
		r.err = r.block.Next()
	case len(r.blocks) == 0:
		return false
	default:
		r.err = r.block.Begin(r.blocks[0].key, r.blocks[0].value)
		r.blocks = r.blocks[1:]
	}
	return r.err == nil
}

// mergedRows merges two sources of a pane's rows. The newer source is an overlay; the older source is the
// disk, perhaps merged with an earlier overlay. A row can be in both sources, because the overlay may
// already have been written to disk. Such a row is returned only once.
type mergedRows struct {
	older              window.Rows
	newer              *blockRows
	ids                loan.Book // of the newer rows
	hasOlder, hasNewer bool      // whether the fields older and newer each have a current row
	order              int       // negative if the current row of r.older comes first, 0 if the ids are equal
	closed             bool
}

func (r *mergedRows) Next() bool {
	r.ids.End()
	if r.closed {
		return false
	}
	if r.order <= 0 {
		r.hasOlder = r.older.Next()
	}
	if r.order >= 0 {
		r.hasNewer = r.newer.next()
	}
	switch {
	case !r.hasOlder:
		r.order = 1
	case !r.hasNewer:
		r.order = -1
	default:
		r.order = bytes.Compare(r.older.Row().ID, r.newer.block.row.ID)
	}
	return r.hasOlder || r.hasNewer
}

func (r *mergedRows) Row() window.Row {
	if r.order < 0 {
		return r.older.Row()
	}
	return r.newer.block.Row(&r.ids)
}

func (r *mergedRows) Close() error {
	r.ids.End()
	r.closed = true
	if err := r.older.Close(); err != nil {
		return err
	}
	return r.newer.err
}
