package simulation

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
)

// host is a machine on which processors run one after the other. Its disks outlive the processors.
type host struct {
	w          *world
	name       string
	full       atomic.Bool         // whether its disk is full
	clockWrong time.Duration       // how far its clock is ahead of the world's clock
	disks      map[int]*state.Disk // by repartition partition; disks are added only while no processor runs
	dir        string              // the data folder's files beside the stores; "" if the world needs none
	peerAddr   string              // where other processors connect to it, without faults; "" if they do not
	slip       misconfiguration    // nil if the settings are right; changed only while no processor runs

	mu    sync.Mutex          // guards the rest
	run   *life               // nil while no processor runs
	pairs pipeline.PairStores // the stores of VIEWER; nil until a processor starts on an empty disk
	due   time.Time           // when a processor may start again
	how   restart
}

// restart describes the restart after a kill: how long the host waits, and what happens to its stores.
type restart struct {
	after time.Duration
	store storeFault
}

// storeFault is what happens to the stores of a process that was killed.
type storeFault int

const (
	keepStores storeFault = iota
	loseWrites            // lose the newest writes that were not on disk yet
	emptyStores
	damageStores
)

// life is one run of a processor, from its start to its end.
type life struct {
	h      *host
	wire   *wire
	health *health
	heldUp *prometheus.Registry // has only the metric likes_held_up_tasks
	cancel context.CancelFunc
	done   chan struct{}
	reads  atomic.Pointer[http.Handler] // answers reads of pairs; nil until the processor serves them

	mu      sync.Mutex     // guards the rest
	dead    bool           // the processor has exited or was killed, so its stores fail
	stop    bool           // the processor has received the signal to stop
	open    map[int]*store // stores that the processor has open
	applies int
	atApply func(n int) // called with 2k before a store's Apply and with 2k+1 after it; k counts earlier Applies
}

// start starts a processor, unless one is already running on this host.
func (h *host) start() *life {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.run != nil {
		return h.run
	}
	ctx, cancel := context.WithCancel(context.Background())
	l := &life{h: h, cancel: cancel, done: make(chan struct{}), open: make(map[int]*store)}
	l.wire = h.w.newWire()
	l.health = &health{l: l, parts: make(map[string]unready)}
	if h.w.mutate != nil {
		l.wire.mutate = func(f *frame) { h.w.mutate(l, f) }
	}
	if !h.w.ownClock {
		l.wire.clock = skewed{h.w.plan.skew}
	}
	if h.w.plan.hostileEvery > 0 {
		l.wire.spoil = spoilBatches
	}
	cfg := h.w.cfg
	cfg.Member = h.name
	cfg.ClockWrong = h.clockWrong
	cfg.Client = []kgo.Opt{kgo.Dialer(l.wire.dial)}
	if h.peerAddr != "" {
		cfg.PeerNetwork, cfg.PeerAddr = &h.w.net, h.peerAddr
	}
	cfg.Stores, cfg.Space = stores{l}, stores{l}.Space
	if h.pairs == nil {
		h.pairs = pipeline.NewMemoryPairStores()
	}
	cfg.PairStores = h.pairs
	cfg.Serve = func(_ string, h http.Handler) { l.reads.Store(&h) }
	l.heldUp = prometheus.NewRegistry()
	metrics, memory := memoryMetric{prometheus.NewRegistry(), l.heldUp}, h.w.memory()
	cfg.Metrics, cfg.Memory = metrics, memory
	if h.w.unbounded {
		cfg.Memory.Videos = 0
	}
	cfg.Health = l.health
	cfg.Log = h.w.logger(h.name)
	if h.dir != "" {
		cfg.DataDir, cfg.Stores, cfg.SetAside = h.dir, listedStores{stores{l}}, l.setAside
	}
	if h.slip != nil {
		h.slip(&cfg, l.wire)
	}
	h.run = l
	h.w.note("%s starts", h.name)
	h.w.background.Go(func() {
		defer close(l.done)
		err := pipeline.Run(ctx, cfg)
		h.ended(l, err)
	})
	h.w.background.Go(func() { l.watchMemory(metrics, memory) })
	return l
}

// ended adds a violation if a processor has exited for an unexpected reason. It ignores killed processors.
func (h *host) ended(l *life, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	l.mu.Lock()
	dead, stop := l.dead, l.stop
	l.dead = true
	l.mu.Unlock()
	if dead {
		return
	}
	l.wire.cut()
	h.run = nil
	switch {
	case err != nil && h.slip != nil:
		h.w.note("%s refuses its settings: %v", h.name, err)
		h.w.counters.add("slips that were refused")
	case err != nil && h.w.rebuilt && strings.Contains(err.Error(), "has lost its position"):
		// After this exit, the group gives the partition to the processor that has the partition's store.
		h.w.note("%s leaves the partition to another processor: %v", h.name, err)
		h.w.counters.add("partitions left to the processor that has the store")
		h.due, h.how = time.Now().Add(time.Second), restart{}
	case err != nil && h.w.copied && refusesCopies(err):
		h.w.note("%s refuses to count: %v", h.name, err)
	case err != nil:
		h.w.addViolation("I9: %s stopped: %v", h.name, err)
	case !stop:
		h.w.addViolation("%s stopped, although it had received no signal", h.name)
	}
}

// stop sends the equivalent of SIGTERM, and waits until the processor has
// ended.
func (h *host) stop() {
	h.mu.Lock()
	l := h.run
	h.mu.Unlock()
	if l == nil {
		return
	}
	l.mu.Lock()
	l.stop = true
	l.mu.Unlock()
	h.w.note("%s is stopping", h.name)
	l.cancel()
	select {
	case <-l.done:
	case <-time.After(time.Minute):
		h.w.addViolation("%s did not stop within a minute", h.name)
		h.kill(restart{})
	}
}

// kill simulates kill -9: from this instant on, the processor reaches neither the network nor
// its disks.
func (h *host) kill(how restart) {
	h.mu.Lock()
	defer h.mu.Unlock()
	l := h.run
	if l == nil {
		return
	}
	h.run = nil
	l.mu.Lock()
	l.dead = true
	leads := len(l.open)
	lost := 0
	if how.store == loseWrites {
		lost = state.MaxUnflushed
	}
	for p := range l.open {
		h.disks[p].Kill(lost)
	}
	l.mu.Unlock()
	l.wire.cut()
	l.wire.resume()
	l.cancel()
	h.w.note("%s is killed while it has %d stores open", h.name, leads)
	h.w.counters.add("kills")
	if leads > 0 && h.w.liked(h.w.plan.pane) {
		h.w.counters.add("kills of a leader with open windows")
	}
	h.damage(how.store)
	if how.store == emptyStores || how.store == damageStores {
		h.pairs = nil
	}
	h.due, h.how = time.Now().Add(how.after), how
}

// damage applies a fault to the stores, which must be closed.
func (h *host) damage(f storeFault) {
	for _, d := range h.disks {
		switch f {
		case emptyStores:
			if err := d.Destroy(); err != nil {
				h.w.addViolation("empty a store of %s: %v", h.name, err)
			}
		case damageStores:
			d.Damage()
		}
	}
	if f != keepStores {
		h.w.counters.add([]string{loseWrites: "stores that lost writes", emptyStores: "emptied stores", damageStores: "damaged stores"}[f])
	}
}

// up reports whether a processor runs, and if not, whether it is due to start.
func (h *host) up() (running, due bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.run != nil, h.run == nil && !time.Now().Before(h.due)
}

// life returns the current life, or nil.
func (h *host) life() *life {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.run
}

// newHosts adds hosts with a disk for each repartition partition.
func (w *world) newHosts(n int) {
	for range n {
		h := &host{w: w, name: fmt.Sprintf("p%d", len(w.hosts)+1), disks: make(map[int]*state.Disk)}
		if most := w.plan.hostSkew; most > 0 {
			h.clockWrong = w.rand("host clock", len(w.hosts)).around(most) - most
		}
		for p := range w.plan.repartitionPartitions {
			h.disks[p] = new(state.Disk)
		}
		w.hosts = append(w.hosts, h)
	}
}

// running returns the running processors. A caller must use the returned values instead of
// calling [host.life] again: a processor may exit at any moment, and host.life then returns nil.
func (w *world) running() (lives []*life) {
	for _, h := range w.hosts {
		if l := h.life(); l != nil {
			lives = append(lives, l)
		}
	}
	return lives
}
