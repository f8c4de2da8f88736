package state

import (
	"fmt"
	"slices"
	"sync"
)

// Disk holds the content of a memory store, as a directory does for a RocksDB store. In
// simulations, a Disk survives the process that has opened it, and fails on demand.
// The zero Disk is empty. Several goroutines may use it, because a simulated
// process that was killed may still run.
type Disk struct {
	// lossless is set if the Disk belongs to a real process. When that process
	// ends, the whole Disk is gone. So such a Disk never has to return to an earlier
	// content, and keeps no snapshots in the field unflushed.
	lossless bool

	mu      sync.Mutex // guards the fields below
	content content    // its tree is nil before the first Open
	// unflushed holds snapshots of the content, oldest first. One was taken before each of
	// the last write batches. A simulated crash may reset the content to one of these snapshots.
	unflushed []content
	open      *memoryStore // nil if the store is not open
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
	_, ok, err := ReadHead(d.content.find)
	if err != nil {
		return nil, fmt.Errorf("open memory store: %w", err)
	}
	d.open = &memoryStore{disk: d, oldest: OldestPane(ok)}
	return d.open, nil
}

// Kill simulates kill -9 of the process that has the store open. All further calls
// on that process's Store fail, and the last batches are lost. The argument lost is the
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
// wiped. A store that is open keeps working, but cannot be reopened once it is closed.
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

// remember takes a snapshot of the current content, which Kill can restore. The caller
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
