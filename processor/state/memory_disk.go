package state

import (
	"fmt"
	"slices"
	"sync"
)

// Disk is the content of a memory store: the counterpart of a directory. In
// simulations, it survives the process that has it open, and fails on demand.
// The zero Disk is empty. Several goroutines may use it, because a simulated
// process that was killed may still run.
type Disk struct {
	// lossless is set if the Disk belongs to a real process. When that process
	// ends, the whole Disk is gone, so no earlier content is kept for a crash to
	// fall back to.
	lossless bool

	mu      sync.Mutex // guards all below
	content content    // its tree is nil before the first Open
	// unflushed are the contents before each of the last write batches, oldest first.
	// A crash may fall back to one of them.
	unflushed []content
	open      *memoryStore // nil if it is not open
	damaged   bool
}

// MaxUnflushed is how many of the last write batches a crash of a [Disk] can lose.
const MaxUnflushed = 8

// Open opens the store. It fails with [ErrLocked] while the store is open, and with
// [ErrDamaged] after Damage.
func (d *Disk) Open() (*memoryStore, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open != nil {
		return nil, fmt.Errorf("open memory store: %w", ErrLocked)
	}
	if d.damaged {
		return nil, fmt.Errorf("open memory store: %w", ErrDamaged)
	}
	if d.content.tree == nil {
		d.content = newContent()
	}
	_, ok, err := readHead(d.content.find)
	if err != nil {
		return nil, fmt.Errorf("open memory store: %w", err)
	}
	d.open = &memoryStore{disk: d, oldest: oldestPane(ok)}
	return d.open, nil
}

// Kill simulates kill -9 of the process that has the store open: its handle
// fails from now on, and the last batches are lost. The argument lost is the
// number of batches to lose. At most [MaxUnflushed] batches are lost, and only
// batches that were applied since the store was opened or wiped. Kill returns the
// number of batches that were lost.
func (d *Disk) Kill(lost int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	lost = min(lost, len(d.unflushed))
	if lost > 0 {
		d.content = d.unflushed[len(d.unflushed)-lost]
	}
	d.open, d.unflushed = nil, nil
	return lost
}

// Damage makes Open fail with [ErrDamaged] until the store is destroyed or
// wiped. A store that is open keeps working, but what it writes is damaged too.
func (d *Disk) Damage() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.damaged = true
}

// Destroy deletes the store. It fails with [ErrLocked] while the store is open.
func (d *Disk) Destroy() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open != nil {
		return fmt.Errorf("destroy memory store: %w", ErrLocked)
	}
	d.content, d.unflushed, d.damaged = content{}, nil, false
	return nil
}

// remember keeps the current content for a crash to fall back to. The caller
// holds mu.
func (d *Disk) remember() {
	if d.lossless {
		return
	}
	if len(d.unflushed) == MaxUnflushed {
		d.unflushed = slices.Delete(d.unflushed, 0, 1)
	}
	d.unflushed = append(d.unflushed, d.content.snapshot())
}
