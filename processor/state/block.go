package state

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// blockBytes is the length, in bytes, at which a block is full. A block has a few
// hundred rows and costs RocksDB about as much as one key.
const blockBytes = 8 << 10

// appendRow appends a row without its id.
func appendRow(dst []byte, c window.Count, total int64) []byte {
	return binary.AppendVarint(c.Append(dst), total)
}

// appendNextRow appends a row that is not the first of its block.
func appendNextRow(dst []byte, id string, c window.Count, total int64) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(id)))
	dst = append(dst, id...)
	return appendRow(dst, c, total)
}

// blockWriter packs rows of one pane, in ascending order of their ids.
type blockWriter struct {
	pane  likes.Pane
	last  string // id of the last row
	key   []byte // key of the current block; empty if no block has been started
	value []byte
}

// add adds a row. Its id must be greater than that of the last row.
func (w *blockWriter) add(p likes.Pane, id string, c window.Count, total int64) {
	if len(w.key) == 0 {
		w.pane = p
		w.key = AppendRowKey(w.key, p, id)
		w.value = appendRow(w.value, c, total)
	} else {
		w.value = appendNextRow(w.value, id, c, total)
	}
	w.last = id
}

// takes reports whether a row of this pane may be added.
func (w *blockWriter) takes(p likes.Pane) bool {
	return len(w.key) > 0 && w.pane == p && len(w.value) < blockBytes
}

func (w *blockWriter) reset() { w.key, w.value = w.key[:0], w.value[:0] }

// BlockReader reads the rows of a block. Their ids point into its key and
// value.
type BlockReader struct {
	row  window.Row
	rest []byte // what follows the row
}

// Row returns the present row. Its id is valid until the book ends its loans.
func (r *BlockReader) Row(ids *loan.Book) window.Row {
	row := r.row
	row.ID = ids.Bytes(row.ID)
	return row
}

// Begin reads the first row of a block.
func (r *BlockReader) Begin(key, value []byte) error {
	if len(key) <= rowPrefix || key[0] != tagRow {
		return fmt.Errorf("parse block of rows %q: %w", key, ErrDamaged)
	}
	return r.parse(key[rowPrefix:], value)
}

// More reports whether there is another row.
func (r *BlockReader) More() bool { return len(r.rest) > 0 }

// Next reads the next row. The caller has checked that there is one.
func (r *BlockReader) Next() error {
	id, rest, ok := cutBytes(r.rest)
	if !ok || bytes.Compare(id, r.row.ID) <= 0 {
		return fmt.Errorf("parse the stored row that follows video %q: %w", r.row.ID, ErrDamaged)
	}
	return r.parse(id, rest)
}

// Skip reads a block from its start, and skips all rows with ids up to and including the given id. The block's first
// row must be among the skipped rows. A call of the method next then reads the first row with a greater id.
func (r *BlockReader) Skip(key, value []byte, after string) error {
	if err := r.Begin(key, value); err != nil {
		return err
	}
	for r.More() {
		here := *r
		if err := r.Next(); err != nil {
			return err
		}
		if string(r.row.ID) > after {
			*r = here
			return nil
		}
	}
	return nil
}

func (r *BlockReader) parse(id, b []byte) error {
	r.row.ID = id
	count, b, ok := window.CutCount(b)
	total, n := binary.Varint(b)
	if !ok || n <= 0 {
		return fmt.Errorf("parse the stored row of video %q: %w", id, ErrDamaged)
	}
	r.row.Count, r.row.Total, r.rest = count, total, b[n:]
	return nil
}

// without returns a block of a pane without a video's row. The result has no key if the block needs no change: either
// it lacks the row, or it has no other, so that deleting the row's key is enough.
func without(p likes.Pane, key, value []byte, id string) (blockWriter, error) {
	var rest blockWriter
	var r BlockReader
	found := false
	for err := r.Begin(key, value); ; err = r.Next() {
		switch {
		case err != nil:
			return blockWriter{}, err
		case string(r.row.ID) == id:
			found = true
		default:
			rest.add(p, string(r.row.ID), r.row.Count, r.row.Total)
		}
		if !r.More() {
			break
		}
	}
	if !found {
		return blockWriter{}, nil
	}
	return rest, nil
}
