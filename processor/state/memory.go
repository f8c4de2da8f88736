package state

import (
	"fmt"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// memoryStore is a [Store] without files. It is used in simulations and in programs
// without RocksDB. It applies write batches in the same encoding that RocksDB
// reads. The cost of a change grows with the logarithm of the store's size.
// A video takes about 110 bytes, and so does each row that Put adds.
type memoryStore struct {
	disk   *Disk
	oldest likes.Pane // the store has no rows in panes before this one
	key    []byte
}

// use locks the store's disk and calls f with that disk. It fails if the store is closed.
func (m *memoryStore) use(f func(d *Disk) error) error {
	d := m.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open != m {
		return ErrClosed
	}
	return f(d)
}

// Head implements [Store].
func (m *memoryStore) Head() (h Head, ok bool, err error) {
	err = m.use(func(d *Disk) (err error) {
		h, ok, err = ReadHead(d.content.find)
		return err
	})
	if err != nil {
		return Head{}, false, fmt.Errorf("read the store's metadata: %w", err)
	}
	return h, ok, nil
}

// Apply implements [Store].
func (m *memoryStore) Apply(b *WriteBatch) error {
	rep, oldest := b.Seal(m.oldest)
	changes, err := parseBatch(rep)
	if err == nil {
		err = m.use(func(d *Disk) error {
			d.remember()
			d.content.apply(changes)
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("apply write batch: %w", err)
	}
	m.oldest = oldest
	return nil
}

// Wipe implements [Store].
func (m *memoryStore) Wipe() error {
	err := m.use(func(d *Disk) error {
		d.content, d.unflushed, d.damaged = newContent(), nil, false
		return nil
	})
	if err != nil {
		return fmt.Errorf("wipe store: %w", err)
	}
	m.oldest = noRows
	return nil
}

// Close implements [Store].
func (m *memoryStore) Close() error {
	err := m.use(func(d *Disk) error {
		d.open, d.unflushed = nil, nil
		return nil
	})
	if err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	return nil
}

// Videos implements [window.Table].
func (m *memoryStore) Videos(ids []string, videos []window.Video) error {
	err := m.use(func(d *Disk) (err error) {
		for i := 0; i < len(ids) && err == nil; i++ {
			m.key = AppendVideoKey(m.key[:0], ids[i])
			videos[i], err = ParseVideo(ids[i], d.content.get(m.key))
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("read videos: %w", err)
	}
	return nil
}

// List implements [Store].
func (m *memoryStore) List(after string, limit int) ([]window.Value, error) {
	var list []window.Value
	err := m.use(func(d *Disk) (err error) {
		d.content.tree.Ascend(atKey(append(AppendVideoKey(nil, after), 0)), func(e entry) bool {
			if len(list) == limit || e.key()[0] != TagVideo {
				return false
			}
			list, err = AppendListed(list, e.key(), e.value())
			return err == nil
		})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list videos: %w", err)
	}
	return list, nil
}

// Discard implements [Store]. It drops nothing.
func (m *memoryStore) Discard() {}
