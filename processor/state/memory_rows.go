package state

import (
	"bytes"
	"fmt"

	"github.com/tidwall/btree"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// memoryRows are the rows of a pane in a snapshot.
type memoryRows struct {
	block BlockReader
	it    btree.IterG[entry] // points to the next block, unless the field done is true
	done  bool
	end   []byte // the least key after the pane
	ids   loan.Book
	err   error
}

// Pane implements [window.Table].
func (m *memoryStore) Pane(p likes.Pane, after string) window.Rows {
	var c content
	err := m.use(func(d *Disk) error {
		c = d.content.snapshot()
		return nil
	})
	if err != nil {
		return FailedRows{Err: fmt.Errorf("read pane %d: %w", p, err)}
	}
	r := &memoryRows{it: c.tree.Iter(), end: AfterPane(nil, p)}
	if after != "" {
		r.skipTo(c, p, after)
	}
	r.at(r.it.Seek(atKey(afterID(nil, p, after))))
	return r
}

// Block implements [Store].
func (m *memoryStore) Block(p likes.Pane, id string) (key, value []byte, err error) {
	err = m.use(func(d *Disk) error {
		if e, ok := d.content.block(p, id); ok {
			key, value = e.key(), e.value()
		}
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("read pane %d: %w", p, err)
	}
	return key, value, nil
}

// block returns the last block of a pane that begins at or before an id.
func (c content) block(p likes.Pane, id string) (entry, bool) {
	e, ok := c.lastUpTo(AppendRowKey(nil, p, id))
	return e, ok && bytes.HasPrefix(e.key(), AppendRowKey(nil, p, ""))
}

// skipTo skips the rows up to and including the given id. The first row to
// return may be in the middle of a block that begins at or before that id.
func (r *memoryRows) skipTo(c content, p likes.Pane, after string) {
	if e, ok := c.block(p, after); ok {
		r.err = r.block.Skip(e.key(), e.value(), after)
	}
}

// at sets the field done if the iterator no longer points to an entry of this pane.
func (r *memoryRows) at(found bool) {
	r.done = !found || bytes.Compare(r.it.Item().key(), r.end) >= 0
}

func (r *memoryRows) Next() bool {
	r.ids.End()
	switch {
	case r.err != nil:
		return false
	case r.block.More():
		r.err = r.block.Next()
	case r.done:
		return false
	default:
		r.err = r.block.Begin(r.it.Item().key(), r.it.Item().value())
		r.at(r.it.Next())
	}
	return r.err == nil
}

func (r *memoryRows) Row() window.Row { return r.block.Row(&r.ids) }

func (r *memoryRows) Close() error {
	r.ids.End()
	r.it.Release()
	r.done, r.block = true, BlockReader{}
	return r.err
}
