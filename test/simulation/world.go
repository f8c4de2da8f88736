package simulation

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/keepalive"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

// world is one simulated system, which runs in a bubble of testing/synctest. It consists of the
// broker, the network, processors, gateways, the crowd that sends likes, and viewers.
type world struct {
	plan       plan
	began      time.Time
	strikes    int // the number of strikes so far
	net        kfake.VirtualNetwork
	cluster    *kfake.Cluster
	keeper     *keepalive.Keeper
	epochs     epochs
	cleaner    cleaner
	disk       string          // the broker's data folder, or "" if it has none
	cfg        pipeline.Config // the configuration that all processors share; each adds its own fields
	topics     likes.Topics
	observer   *observer
	hosts      []*host
	background sync.WaitGroup
	counters   counters
	mutate     func(*life, *frame) // changes requests in flight; for mutation tests
	mutateErr  func(error) error   // changes what processors report about their health; for mutation tests
	ownClock   bool                // processors use their own clock, not the broker's; for mutation tests
	unbounded  bool                // processors keep any number of videos in memory; for mutation tests
	verbose    func(string)
	calm       time.Time      // windows that end after this time must be final promptly; zero turns the check off
	finals     map[span]count // the final counts; set by the judge

	rebuilt  bool  // an administrator has made processors rebuild a topic; see interference.rebuilds
	lostSums bool  // the repartition topic was deleted, or has lost its newest records
	forgot   bool  // records with idempotency keys may be deleted or lost
	copied   bool  // the topics have been replaced by copies, which processors must refuse to use
	logStart int64 // the log start offset of repartition partition 0 when the world ends

	imported []pair     // the pairs of the last import that has finished
	repaired bool       // a repair has finished, and no share has drifted since
	restored []restored // what backups have become in other worlds

	booksRead []*booksRead // before an administrator interferes
	lastBooks *booksRead   // nil in a story

	crowd     crowd
	healed    atomic.Bool               // whether the injected faults, such as a slow disk, have ended
	calmSince atomic.Pointer[time.Time] // all processors must be ready from this time on; nil turns the check off

	gateways      []*gatewayHost
	viewers       []*viewer
	stopViewers   context.CancelFunc // stops all viewers
	viewersDone   sync.WaitGroup
	mutateGateway func(*frame)                           // changes requests of gateways; for mutation tests
	mutateEvent   func(v *viewer, event string) []string // replaces an event of a viewer; for mutation tests

	mu         sync.Mutex // guards the rest
	wires      []*wire
	notes      []string
	warnings   []warning
	readings   []reading
	violations []string
}

// newWorld starts a broker, the observer and the crowd, but no processor.
func newWorld(p plan) *world {
	time.Sleep(p.begin)
	w := &world{plan: p, topics: likes.DefaultTopics(), began: time.Now()}
	w.startCluster()
	w.populate()
	return w
}

// populate adds everything else to a world that has a broker.
func (w *world) populate() {
	p := w.plan
	w.cfg = pipeline.Config{
		Brokers: w.cluster.ListenAddrs(), Group: "simulation", Topics: w.topics,
		Pane: p.pane, CommitInterval: 100 * time.Millisecond,
		IngestionPartitions: p.ingestionPartitions, RepartitionPartitions: p.repartitionPartitions, OutputPartitions: [...]int{1, 1, 2},
		Replication: 1, IngestionRetention: cmp.Or(p.retention, 24*time.Hour), Grace: p.grace, IdleAfter: p.idle,
		LiveInterval: 100 * time.Millisecond, LiveBudget: cmp.Or(p.liveBudget, liveBudget),
		Standbys: p.standbys, ShortInterval: p.shortInterval,
		Uncompressed: true, PartRecords: p.chunkRecords,
		Keys: window.KeyConfig{Window: time.Hour, Most: 1 << 20},
	}
	w.cfg.Viewers = w.viewersConfig()
	if !w.losesChangelog() {
		// Processors keep published sums only for the length of one pane, and then delete them from the
		// repartition topic. This tests that a task can start after the older records of that topic are gone.
		w.cfg.KeepSums = p.pane
	}
	if p.skew != 0 || p.hostSkew != 0 {
		w.counters.add("worlds with a wrong clock")
	}
	if p.latency > nearLatency {
		w.counters.add("worlds with a far broker")
	}
	w.observer = observe(append(p.clockOptions(), kgo.Dialer(w.net.DialContext)), w.cluster.ListenAddrs(), slices.Concat(w.topics.Aggregations[:],
		[]string{w.topics.Ingestion, w.topics.Repartition, w.topics.Live, w.topics.Dead, w.topics.Changelog}, w.viewerTopics()))
	w.newHosts(p.hosts)
	w.crowd.begin(w)
}

// close stops all parts of the world and waits for them, because no goroutine may outlive the synctest bubble.
func (w *world) close() {
	if w.stopViewers != nil {
		w.stopViewers()
	}
	w.viewersDone.Wait()
	for _, g := range w.gateways {
		g.stop()
	}
	for _, h := range w.hosts {
		h.kill(restart{})
	}
	w.crowd.close()
	w.mu.Lock()
	wires := w.wires
	w.mu.Unlock()
	for _, wire := range wires {
		wire.cut()
		wire.resume()
	}
	w.background.Wait()
	w.observer.close()
	for _, wire := range wires {
		wire.pumping.Wait()
	}
	w.stopCluster()
	if err := os.RemoveAll(w.disk); err != nil {
		panic(err)
	}
}

func (w *world) newWire() *wire { return w.newWireWith(w.plan.latency) }

// newWireWith returns a wire that delays each message by a random time, up to the given latency.
func (w *world) newWireWith(latency time.Duration) *wire {
	wire := &wire{net: &w.net, transfer: w.transferTime, compact: w.hideRemoved,
		links: make(map[*link]bool), silenced: make(map[string]chan struct{})}
	w.mu.Lock()
	defer w.mu.Unlock()
	if latency > 0 {
		rng := w.rand("latency", len(w.wires))
		var mu sync.Mutex
		delay := func() time.Duration {
			mu.Lock()
			defer mu.Unlock()
			return rng.N(latency)
		}
		if latency > nearLatency {
			wire.distance = delay
		} else {
			wire.delay = func(*frame) time.Duration { return delay() }
			wire.usual = wire.delay
		}
	}
	w.wires = append(w.wires, wire)
	return wire
}

// rand returns the source of random numbers with this name and number. Each part of the
// world has its own source, so that its choices do not affect the other parts.
func (w *world) rand(name string, n int) random {
	h := uint64(n)
	for _, c := range name {
		h = h*31 + uint64(c)
	}
	return random{rand.New(rand.NewPCG(w.plan.seed, h))}
}

type random struct{ *rand.Rand }

func (c random) N(d time.Duration) time.Duration { return time.Duration(c.Int64N(int64(d) + 1)) }
func (c random) oneIn(n int) bool                { return c.IntN(n) == 0 }

// around returns a random duration between 0 and 2*d, so the average is d.
func (c random) around(d time.Duration) time.Duration { return c.N(2 * d) }

func pick[T any](c random, of []T) T { return of[c.IntN(len(of))] }

// note adds a line to the story, which is the log of everything that happens in the world.
func (w *world) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	line := fmt.Sprintf("%9.3f ", time.Since(w.began).Seconds()) + fmt.Sprintf(format, args...)
	w.notes = append(w.notes, line)
	if w.verbose != nil {
		w.verbose(line)
	}
}

// addViolation records an error that was found while the world runs.
func (w *world) addViolation(format string, args ...any) {
	w.note("VIOLATION: "+format, args...)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.violations = append(w.violations, fmt.Sprintf(format, args...))
}

// client returns a Kafka client whose network has no faults.
func (w *world) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(w.cluster.ListenAddrs()...), kgo.Dialer(w.net.DialContext)}, opts...)...)
	if err != nil {
		panic(err)
	}
	return cl
}

// counters holds the number of events of each kind in a world, so that a test can check that
// every kind occurred.
type counters struct {
	mu sync.Mutex // guards n
	n  map[string]int
}

func (t *counters) add(what string) { t.addN(what, 1) }

func (t *counters) addN(what string, n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.n == nil {
		t.n = make(map[string]int)
	}
	t.n[what] += n
}

// logger returns a logger that adds the log lines of a process to the story, and counts the lines.
// The logger also counts certain events that the lines report, such as a takeover by a standby.
func (w *world) logger(name string) *slog.Logger { return slog.New(&logs{w: w, name: name}) }

type logs struct {
	w     *world
	name  string
	attrs []slog.Attr
	again time.Time // when the logger's task last restarted; only that task uses this field
}

func (l *logs) Enabled(context.Context, slog.Level) bool { return true }

func (l *logs) Handle(_ context.Context, r slog.Record) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s", l.name, r.Message)
	add := func(a slog.Attr) bool { fmt.Fprintf(&b, " %s=%v", a.Key, a.Value); return true }
	for _, a := range l.attrs {
		add(a)
	}
	source := b.String()
	r.Attrs(func(a slog.Attr) bool {
		// Each unreadable batch may get a line, but other warnings must not repeat with a new offset.
		if a.Key == "cause" || a.Key == "stage" || a.Key == "offset" && strings.HasPrefix(r.Message, "passed over") {
			source += " " + a.Value.String()
		}
		return add(a)
	})
	line := b.String()
	if r.Level >= slog.LevelWarn && strings.HasPrefix(l.name, "p") { // invariant I9 checks only processors' warnings
		l.w.addWarning(source, line)
	}
	if r.Message == "task begins again" {
		l.beginsAgain(line)
	}
	l.w.counters.add("log lines")
	for _, sign := range []struct{ text, what string }{
		{"rebuilding the store from the changelog", "restores from nothing"},
		{"PRODUCER_FENCED", "tasks that were fenced"},
		{"INVALID_PRODUCER_EPOCH", "tasks that were fenced"},
		{"counting them in several parts", "counts in several parts"},
		{"task begins again", "tasks that began again"},
		{"a standby takes over stage=viewer", "standbys that took over pairs"},
		{"a standby takes over stage=count", "standbys that took over"},
		{"a standby takes over stage=partition", "standbys that took over an ingestion partition"},
	} {
		if strings.Contains(line, sign.text) {
			l.w.counters.add(sign.what)
		}
	}
	if strings.Contains(line, "a restore would fail") {
		l.w.addViolation("the scrub reports damage, but there is none: %s", line)
	}
	l.w.note("%s", line)
	return nil
}

func (l *logs) WithAttrs(a []slog.Attr) slog.Handler {
	return &logs{w: l.w, name: l.name, attrs: slices.Concat(l.attrs, a)}
}
func (l *logs) WithGroup(string) slog.Handler { return l }
