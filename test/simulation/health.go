package simulation

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// health is what a processor reports about itself.
type health struct {
	l *life

	mu       sync.Mutex // guards the rest
	parts    map[string]unready
	reported bool // the processor has called Set at least once
}

// unready records why a part of a processor is not ready, and since when.
type unready struct {
	why   string
	since time.Time
}

// brief is how long a processor may be unready when nothing is wrong. A healthy
// processor is unready while it restores a partition that it has just been assigned.
const brief = 5 * time.Second

// Note implements health.Reporter.
func (h *health) Note(part, _ string) { h.Set(part, nil) }

// Set implements health.Reporter.
func (h *health) Set(part string, err error) {
	if mutate := h.l.h.w.mutateErr; mutate != nil {
		err = mutate(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reported = true
	was, bad := h.parts[part]
	if bad {
		h.check(part, was)
	}
	switch {
	case err == nil:
		delete(h.parts, part)
	case bad:
		h.parts[part] = unready{err.Error(), was.since}
	default:
		h.parts[part] = unready{err.Error(), time.Now()}
	}
}

// check adds a violation if a part has been unready for too long in calm times. The
// caller holds mu.
func (h *health) check(part string, u unready) {
	w := h.l.h.w
	brief := brief + 5*w.plan.slack() // on a slow network, a processor needs longer to catch up
	if calm := w.calmSince.Load(); calm != nil && time.Since(*calm) > brief && time.Since(u.since) > brief && !h.l.isStopping() {
		w.addViolation("I9: %s is not ready although nothing is wrong: %s: %s", h.l.h.name, part, u.why)
	}
}

// trouble returns the reasons why the processor is not ready, or "" if it is ready.
func (h *health) trouble() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.reported {
		return "has only just started"
	}
	var all []string
	for part, u := range h.parts {
		all = append(all, part+": "+u.why)
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

// isStopping reports whether the process has received the signal to stop, or has
// ended.
func (l *life) isStopping() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stop || l.dead
}

// troubles returns one line for each running processor that is not ready, with its name and its reasons.
func (w *world) troubles() (all []string) {
	for _, l := range w.running() {
		if why := l.health.trouble(); why != "" {
			all = append(all, l.h.name+" "+why)
		}
	}
	return all
}

// holdUp is something outside the processors that keeps likes from being
// counted for as long as it lasts.
type holdUp struct {
	name string
	sign string // text that must appear in a processor's reason for not being ready
	// begin starts the hold-up, and returns a function that ends it.
	begin func(w *world) (end func())
}

var holdUps = []holdUp{
	{"open-likes", "transaction open in", func(w *world) func() { return w.openTransaction(w.topics.Ingestion) }},
	{"open-sums", "transaction open in", func(w *world) func() { return w.openTransaction(w.topics.Repartition) }},
	{"open-running-counts", "transaction open in", func(w *world) func() { return w.openTransaction(w.topics.Live) }},
	{"no-leader-of-likes", "leader", func(w *world) func() { return w.leaderless(w.topics.Ingestion) }},
	{"no-leader-of-sums", "leader", func(w *world) func() { return w.leaderless(w.topics.Repartition) }},
	{"no-permission", "AUTHORIZATION_FAILED", func(w *world) func() {
		return w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Live, Err: kerr.TopicAuthorizationFailed, Count: -1}).Remove
	}},
	{"quota", "throttled", func(w *world) func() {
		return w.allWires(func(one *wire) { one.throttled.Store(true) }, func(one *wire) { one.throttled.Store(false) })
	}},
	{"broker-hangs", "kafka", func(w *world) func() { return w.allWires((*wire).hang, (*wire).resume) }},
	{"broker-gone", "kafka", func(w *world) func() { return w.allWires((*wire).cut, (*wire).mend) }},
}

func holdUpNames(all []holdUp) []string {
	names := make([]string, len(all))
	for i, h := range all {
		names[i] = h.name
	}
	return names
}

// openTransaction lets a stranger write into partition 0 of a topic, in a transaction
// that stays open until the returned function aborts it.
func (w *world) openTransaction(topic string) (abort func()) {
	s := w.newStranger("patient stranger", 5*time.Minute)
	if err := s.write(&kgo.Record{Topic: topic, Value: []byte(strangerValue)}); err != nil {
		w.addViolation("a stranger cannot write into %s: %v", topic, err)
	}
	return func() { s.end(false) }
}

// leaderless leaves partition 0 of a topic without a leader, and returns a function that
// restores the leader. Clients look for a new leader without a pause, but fake time moves only while
// all goroutines wait. So leaderless also delays each of the processors' messages by a millisecond.
func (w *world) leaderless(topic string) func() {
	restore := w.allWires(
		func(one *wire) { one.slow(func(*frame) time.Duration { return time.Millisecond }) },
		func(one *wire) { one.slow(nil) })
	partition := map[string][]int32{topic: {0}}
	w.observer.cl.PauseFetchPartitions(partition)
	fault := w.cluster.Fault(kfake.Fault{
		Keys:  []kmsg.Key{kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets},
		Topic: topic, Partitions: []int32{0}, Err: kerr.NotLeaderForPartition, Count: -1,
	})
	return func() {
		fault.Remove()
		w.observer.cl.ResumeFetchPartitions(partition)
		restore()
	}
}

// allWires applies its first argument to the wire of each running processor. It returns a
// function that applies the second argument to the same wires.
func (w *world) allWires(begin, end func(*wire)) func() {
	var wires []*wire
	for _, l := range w.running() {
		wires = append(wires, l.wire)
	}
	for _, one := range wires {
		begin(one)
	}
	return func() {
		for _, one := range wires {
			end(one)
		}
	}
}

const (
	// noticed is how long a hold-up may go unreported (I9).
	noticed = 30 * time.Second
	// observed is how long a hold-up continues after its first 30 seconds. During this time, the test checks
	// that the processors report the hold-up.
	observed = 10 * time.Second
	// resumed is how long processors may take to be ready again after a hold-up.
	resumed = 15 * time.Second
)

// holdUp holds up counting, and checks I9: within 30 seconds a processor reports
// that it is not ready, and why, and keeps reporting this until the hold-up
// ends. The log and a metric also show the hold-up. No processor exits. Afterwards, counting
// resumes and all processors become ready again by themselves.
func (w *world) holdUp(name string) {
	holdUps := slices.Concat(holdUps, viewerHoldUps)
	i := slices.IndexFunc(holdUps, func(h holdUp) bool { return h.name == name })
	if i < 0 {
		panic("simulation: no such hold-up: " + name)
	}
	w.note("hold-up: %s", name)
	w.counters.add("hold-ups")
	lives, began := w.running(), time.Now()
	end := holdUps[i].begin(w)
	time.Sleep(noticed)
	for range int(observed / time.Second) {
		if why := w.troubles(); !strings.Contains(fmt.Sprint(why), holdUps[i].sign) {
			w.addViolation("I9: %s has held up counting for %v, but the processors report %q, and do not mention %q", name, noticed, why, holdUps[i].sign)
			break
		}
		if w.heldUpTasks() == 0 {
			w.addViolation("I9: %s has held up counting for %v, but no metric shows it", name, noticed)
			break
		}
		time.Sleep(time.Second)
	}
	w.checkWarnings(holdUps[i], began)
	end()
	w.note("the hold-up has ended")
	var counting sync.WaitGroup
	defer counting.Wait()
	counting.Go(func() { w.checkCountingResumes(holdUps[i]) })
	// A processor that has lost its session gets its tasks back later, so a task may be restored twice.
	w.waitUntilReady(resumed+2*w.plan.farRestore(), "the end of the hold-up "+name)
	for _, l := range lives {
		if !l.isRunning() {
			w.addViolation("I9: %s has exited because of the hold-up %s", l.h.name, name)
		}
	}
}

// waitUntilReady waits until all processors are ready, and adds a violation if that takes
// longer than the limit. The last argument describes what happened just before the wait,
// and is included in the text of the violation.
func (w *world) waitUntilReady(limit time.Duration, event string) {
	end := time.Now().Add(limit)
	why := w.troubles()
	for ; len(why) > 0 && time.Now().Before(end); why = w.troubles() {
		time.Sleep(100 * time.Millisecond)
	}
	if len(why) > 0 {
		w.addViolation("I9: %v after %s, some processors are still not ready: %q", limit, event, why)
	}
}
