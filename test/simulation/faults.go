package simulation

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// injectFaults injects random faults for the duration d, and restarts hosts that are
// down. Each strike has its own random numbers, so leaving out one strike does not change the others.
func (w *world) injectFaults(d time.Duration) {
	rng := w.rand("faults", 0)
	end := time.Now().Add(d)
	next := time.Now()
	for time.Now().Before(end) {
		w.revive()
		if !time.Now().Before(next) {
			next = time.Now().Add(rng.around(w.plan.faultEvery))
			w.strike()
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// revive starts the processors that are down and due to start. If there are three hosts
// or more, it leaves out the last host, because the fault "join-or-leave" controls that host.
func (w *world) revive() {
	for i, h := range w.hosts {
		running, due := h.up()
		if !running && due && (i < len(w.hosts)-1 || i < 2) {
			h.start()
		}
	}
}

// faultKind is a kind of thing that goes wrong.
type faultKind struct {
	name   string
	weight int
	strike func(*world, random)
}

var faultKinds = []faultKind{
	{"kill-at-request", 24, (*world).killAtRequest},
	{"kill", 8, (*world).killNow},
	{"kill-at-store", 10, (*world).killAtStore},
	{"lose-answer", 12, (*world).loseAnswer},
	{"stop", 6, (*world).stopOne},
	{"hang", 8, (*world).hangOne},
	{"refuse", 12, (*world).refuse},
	{"intrude", 7, (*world).intrude},
	{"broker-away", 3, (*world).brokerAway},
	{"grow-ingestion", 2, (*world).growIngestion},
	{"slow-reader", 5, (*world).slowReader},
	{"join-or-leave", 4, (*world).joinOrLeave},
	{"lie", 4, (*world).lie},
	{"suspect", 8, (*world).suspect},
	{"stranger", 5, (*world).strangerWrites},
}

func faultNames() []string {
	names := make([]string, len(faultKinds))
	for i, f := range faultKinds {
		names[i] = f.name
	}
	return names
}

// strike chooses a random fault and injects it. It injects nothing if the plan skips this strike or this kind of fault.
func (w *world) strike() {
	number := w.strikes
	w.strikes++
	rng := w.rand("strike", number)
	sum := 0
	for _, f := range faultKinds {
		sum += f.weight
	}
	n := rng.IntN(sum)
	for _, f := range faultKinds {
		if n -= f.weight; n >= 0 {
			continue
		}
		if !slices.Contains(w.plan.skipFaults, f.name) && !slices.Contains(w.plan.skipStrikes, number) {
			w.note("strike %d: %s", number, f.name)
			f.strike(w, rng)
		}
		return
	}
}

// randomLife returns a random running processor, or nil if none is running.
func (w *world) randomLife(rng random) *life {
	running := w.running()
	if len(running) == 0 {
		return nil
	}
	return pick(rng, running)
}

func (w *world) restart(rng random) restart {
	return restart{
		after: rng.around(pick(rng, []time.Duration{200 * time.Millisecond, 3 * time.Second, 8 * time.Second})),
		store: pick(rng, []storeFault{keepStores, keepStores, loseWrites, loseWrites, emptyStores, damageStores}),
	}
}

// The type requests describes one kind of request that a certain part of a processor sends.
type requests struct {
	name string
	is   func(f *frame) bool
}

var (
	anyRequest       = requests{"any request", func(*frame) bool { return true }}
	countWrites      = requests{"a write of COUNT", func(f *frame) bool { return f.key == kmsg.Produce.Int16() && f.from("count") }}
	endsCountTxn     = requests{"an end of a transaction of COUNT", func(f *frame) bool { return f.key == kmsg.EndTxn.Int16() && f.from("count") }}
	partitionWrites  = requests{"a write of PARTITION", func(f *frame) bool { return f.key == kmsg.Produce.Int16() && f.from("partition") }}
	endsPartitionTxn = requests{"an end of a transaction of PARTITION", func(f *frame) bool { return f.key == kmsg.EndTxn.Int16() && f.from("partition") }}
	fences           = requests{"a fence", func(f *frame) bool { return f.key == kmsg.InitProducerID.Int16() && !f.from("api") }}
	deletions        = requests{"a deletion of old records", func(f *frame) bool { return f.key == kmsg.DeleteRecords.Int16() }}
)

// nth returns a function that matches the n-th request of this kind from now on.
// The next request has the number 0.
func (r requests) nth(n int) func(f *frame) bool {
	return func(f *frame) bool {
		if !r.is(f) {
			return false
		}
		n--
		return n < 0
	}
}

// step returns a random kind of request, and how many such requests to let pass before the
// fault strikes. It prefers the kinds of request at which a kill is most dangerous.
func (w *world) step(rng random) (r requests, n int) {
	if w.aimsAtViewer(rng) {
		return pick(rng, []requests{viewerWrites, endsViewerTxn}), rng.IntN(4)
	}
	if rng.oneIn(3) {
		return anyRequest, rng.IntN(400)
	}
	r = pick(rng, []requests{countWrites, countWrites, endsCountTxn, endsCountTxn, partitionWrites, endsPartitionTxn, fences, deletions})
	return r, rng.IntN(12)
}

// killAtRequest kills a process at its n-th request of some kind. The kill comes either before
// the request is delivered, or between the broker's handling of the request and the arrival of
// the response.
func (w *world) killAtRequest(rng random) {
	l, how, after := w.randomLife(rng), w.restart(rng), rng.oneIn(2)
	kind, n := w.step(rng)
	if l == nil {
		return
	}
	w.note("%s will be killed at %s, once %d such requests have passed (the broker handles the request first: %v)", l.h.name, kind.name, n, after)
	l.wire.add(&trigger{match: kind.nth(n), after: after, fire: func() { l.h.kill(how) }})
}

// killAtStore kills a process after one of its transactions has committed. The kill comes just before or
// just after the store applies the committed changes.
func (w *world) killAtStore(rng random) {
	l, how, n := w.randomLife(rng), w.restart(rng), rng.IntN(8)
	if l == nil {
		return
	}
	w.note("%s will be killed when it applies a write batch to its store", l.h.name)
	l.killAtApply(n, func() {
		w.counters.add("kills between commit and store")
		l.h.kill(how)
	})
}

func (w *world) killNow(rng random) {
	l, how := w.randomLife(rng), w.restart(rng)
	if l != nil {
		l.h.kill(how)
	}
}

// loseAnswer cuts a connection just before or just after the broker handles a request.
// In both cases, the process does not know whether the request was handled.
func (w *world) loseAnswer(rng random) {
	l, after := w.randomLife(rng), !rng.oneIn(4)
	kind, n := w.step(rng)
	if l == nil {
		return
	}
	w.note("%s will lose its connection at %s, once %d such requests have passed (the broker handles the request first: %v)", l.h.name, kind.name, n, after)
	l.wire.add(&trigger{match: kind.nth(n), after: after, fire: func() { w.counters.add("lost responses") }})
}

func (w *world) stopOne(rng random) {
	l, d := w.randomLife(rng), rng.around(2*time.Second)
	if l == nil || len(w.running()) < 2 {
		return
	}
	w.counters.add("clean stops")
	l.h.mu.Lock()
	l.h.due = time.Now().Add(d) // otherwise revive would start it again at once
	l.h.mu.Unlock()
	w.background.Go(l.h.stop)
}

// hangOne makes the network of a process hang. The hang often lasts longer than the session
// timeout, so that other processes have taken over the partitions by the time it ends.
func (w *world) hangOne(rng random) {
	l, d := w.randomLife(rng), rng.around(pick(rng, []time.Duration{time.Second, 7 * time.Second, 9 * time.Second}))
	if l == nil {
		return
	}
	if w.aimsAtViewer(rng) {
		kind := pick(rng, []requests{viewerWrites, endsViewerTxn})
		l.wire.add(&trigger{match: kind.is, stays: true, fire: func() { w.hang(l, d) }})
		return
	}
	w.hang(l, d)
}

func (w *world) hang(l *life, d time.Duration) {
	w.note("%s hangs for %v", l.h.name, d)
	if d > 6*time.Second {
		w.counters.add("processes that outlived their session")
	}
	l.wire.hang()
	w.background.Go(func() {
		time.Sleep(d)
		w.note("%s no longer hangs", l.h.name)
		l.wire.resume()
	})
}
