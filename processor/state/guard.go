package state

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
)

// GuardConfig configures a [Guard]. Every field is required unless its comment states
// otherwise.
type GuardConfig struct {
	Dir     string // must exist
	Reserve uint64 // bytes that must be free
	Metrics prometheus.Registerer
	Log     *slog.Logger
	// Check is the health check, which is ready while there is space. It may be nil.
	Check *admin.Check
	// Free returns how many bytes are free on the disk of a folder. If it is nil,
	// the function [FreeSpace] is used.
	Free func(dir string) (uint64, error)
}

const (
	// refusalHolds is how long a disk counts as full after a write has failed for lack of
	// space although the disk seemed to have space. That can happen on a disk with quotas.
	refusalHolds = 5 * time.Second
	// calm is the length of a trial period that begins when a full disk has space again. If the disk
	// fills up during that period, it counts as full for at least minHold, even if space is freed sooner.
	// This minimum time doubles, up to maxHold, for each further trial period in a row in which the disk fills
	// up. Without such a minimum time, stores could be opened and closed again and again: opening them
	// fills the disk, closing them frees the space, and each round costs a restore and two log lines.
	calm    = 2 * time.Minute
	minHold = 2 * time.Second
	maxHold = time.Minute
)

// Guard reports whether the disk of a folder has space. It is safe for concurrent use.
//
// RocksDB cannot be trusted with a full disk: in Debian's build, an assertion fails when a store is opened on one.
// That ends the process, and after a few such crashes, the store would count as damaged. So a Guard keeps a reserve of
// free space. While less is free, no store is opened and no write batch is applied: the process waits, and reports
// why. The reserve leaves room for open stores to flush what they have in memory. Nothing is lost, since what was not
// applied can still be read from Kafka. The scratch files of [KeyDisk] keep the same reserve.
type Guard struct {
	cfg  GuardConfig
	free prometheus.Gauge

	mu      sync.Mutex    // guards the rest
	full    error         // why writing has to wait; nil while there is space
	times   int           // how often the disk has become full
	since   time.Time     // when the disk last became full
	cleared time.Time     // when the disk last stopped being full
	hold    time.Duration // the minimum time for which the disk counts as full once it has become full
	refusal error         // error of the last write that failed for lack of space
	until   time.Time     // after such a failed write, the disk counts as full until this time
	blind   bool          // the warning that free space cannot be measured has been logged
}

// NewGuard returns a Guard. The health check in cfg.Check is not ready until [Guard.Err] has
// first measured the free space.
func NewGuard(cfg GuardConfig) *Guard {
	if cfg.Free == nil {
		cfg.Free = FreeSpace
	}
	return &Guard{cfg: cfg, free: promauto.With(cfg.Metrics).NewGauge(prometheus.GaugeOpts{
		Namespace: "likes", Name: "disk_free_bytes", Help: "Bytes that are free on the disk of the data directory.",
	})}
}

// Run keeps health and metrics up to date until ctx is done.
func (g *Guard) Run(ctx context.Context) {
	_ = g.Err()
	for wait.Sleep(ctx, every.DiskCheck) {
		_ = g.Err()
	}
}

// Err looks at the disk and returns nil if there is space to write. Otherwise the error
// wraps [ErrNoSpace] and states in one line what to do. A disk that has become full
// counts as full until the free space reaches 1.25 times GuardConfig.Reserve. Without this
// margin, opening a store could fill the disk again at once.
func (g *Guard) Err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	full := g.look()
	g.set(full)
	return full
}

// Peek is like Err, but does not update the health check, and logs only if free space
// cannot be measured. It is meant for a program that exits, instead of waiting, if the disk is full.
func (g *Guard) Peek() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.look()
}

// look measures the free space. The caller holds mu.
func (g *Guard) look() error {
	free, err := g.cfg.Free(g.cfg.Dir)
	if err != nil {
		if !g.blind {
			g.blind = true
			g.cfg.Log.Warn("cannot measure free disk space: a full disk is noticed only when a write fails", "dir", g.cfg.Dir, "err", err)
		}
		free = g.cfg.Reserve * 2
	} else {
		g.free.Set(float64(free))
	}
	if g.full != nil && time.Since(g.since) < g.hold {
		return g.full
	}
	need, enough := g.cfg.Reserve, g.cfg.Reserve+g.cfg.Reserve/4
	if g.full != nil {
		need = enough
	}
	switch {
	case free < need:
		return fullError(fmt.Sprintf("the disk of %s is full, %d MiB are free and %d MiB are needed: delete files, or lower COUNTER_DISK_RESERVE_MIB",
			g.cfg.Dir, free>>20, (enough+1<<20-1)>>20))
	case time.Now().Before(g.until):
		return fmt.Errorf("the disk of %s refused a write although %d MiB are free: look for a quota: %w", g.cfg.Dir, free>>20, g.refusal)
	}
	return nil
}

// fullError is an error text that wraps [ErrNoSpace].
type fullError string

func (e fullError) Error() string { return string(e) }
func (e fullError) Unwrap() error { return ErrNoSpace }

// set records whether the disk is full, and updates the health check. It logs only
// changes. The caller holds mu.
func (g *Guard) set(full error) {
	before := g.full
	g.full = full
	if full == nil {
		g.cfg.Check.Ready()
	} else {
		g.cfg.Check.NotReady(full.Error())
	}
	switch {
	case full == nil && before != nil:
		g.cleared = time.Now()
		g.cfg.Log.Info("disk has space again, counting goes on", "dir", g.cfg.Dir)
	case full != nil && before == nil:
		g.times++
		g.since = time.Now()
		if g.cleared.IsZero() || time.Since(g.cleared) >= calm {
			g.hold = 0
		} else {
			g.hold = min(max(2*g.hold, minHold), maxHold)
		}
		g.cfg.Log.Error("counting waits for disk space", "err", full)
	}
}

// note examines err, the result of a write to a store, and returns it unchanged. The
// second argument is how often the disk had become full before the store was opened. If the
// write failed for lack of space although the disk seems to have space, note makes the disk
// count as full for a while. But note does not do so if the disk has been full at any time since the
// store was opened, because the store may then just be repeating an old error.
func (g *Guard) note(err error, times int) error {
	if errors.Is(err, ErrNoSpace) && g.Err() == nil && g.timesFull() == times {
		g.mu.Lock()
		g.refusal, g.until = err, time.Now().Add(refusalHolds)
		g.mu.Unlock()
		_ = g.Err()
	}
	return err
}

// timesFull returns how often the disk has become full.
func (g *Guard) timesFull() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.times
}
