package simulation

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// story is a world with a scripted course of events. The judge checks all
// invariants. The field 'check', if set, is a function that tests what is specific to the story.
type story struct {
	plan   plan
	script func(w *world)
	check  func(t *testing.T, w *world)
}

// quiet returns the plan of a small world without faults. The clock of such a world starts
// exactly at the beginning of a pane.
func quiet() plan {
	return plan{seed: 1, hosts: 1, ingestionPartitions: 1, repartitionPartitions: 1, pane: 10 * time.Second, grace: time.Second, idle: 500 * time.Millisecond}
}

func (s story) run(t *testing.T) {
	t.Helper()
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(s.plan)
		if verdict := s.judge(w); len(verdict) > 0 {
			t.Errorf("%s\n\nwhat happened:\n%s", strings.Join(verdict, "\n"), strings.Join(w.notes[max(0, len(w.notes)-60):], "\n"))
		}
		if s.check != nil {
			s.check(t, w)
		}
	})
}

func (s story) judge(w *world) []string {
	defer w.close()
	s.script(w)
	w.crowd.busy.Wait()
	return w.verdict()
}

// start starts the first n processors and waits until they work.
func (w *world) start(n int) {
	for _, h := range w.hosts[:n] {
		h.start()
	}
	time.Sleep(5 * time.Second)
}

// until waits until the time d has passed since the world began.
func (w *world) until(d time.Duration) { time.Sleep(time.Until(w.began.Add(d))) }

// leader returns the host whose processor leads the only repartition partition.
func (w *world) leader() *host {
	for _, l := range w.running() {
		if l.leads() {
			return l.h
		}
	}
	w.addViolation("no processor leads")
	return w.hosts[0]
}

// leaders returns how many processors have the partition's store open.
func (w *world) leaders() (n int) {
	for _, l := range w.running() {
		if l.leads() {
			n++
		}
	}
	return n
}

func (l *life) leads() bool { return l.hasOpen(0) }

// hasOpen reports whether the processor has the store of a partition open.
func (l *life) hasOpen(partition int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open[partition] != nil
}

// want fails the test unless the final count of the window s equals c.
func (w *world) want(t *testing.T, s span, c count) {
	t.Helper()
	if got := w.finals[s]; got != c {
		t.Errorf("final count of %+v: got %+v, want %+v", s, got, c)
	}
}

// publishes reports whether a frame writes final counts.
func (w *world) publishes(f *frame) bool {
	if f.key != kmsg.Produce.Int16() || !f.from("count") {
		return false
	}
	for _, t := range f.request().(*kmsg.ProduceRequest).Topics {
		if w.topicName(t) == w.topics.Aggregations[0] {
			return true
		}
	}
	return false
}

// endsPublication returns a function that recognizes the EndTxn request of the next
// transaction in which COUNT writes final counts.
func (w *world) endsPublication() func(f *frame) bool {
	wrote := false
	return func(f *frame) bool {
		if w.publishes(f) {
			wrote = true
		}
		return wrote && f.key == kmsg.EndTxn.Int16() && f.from("count")
	}
}

func (w *world) topicName(t kmsg.ProduceRequestTopic) string {
	if t.Topic != "" {
		return t.Topic
	}
	if info := w.cluster.TopicIDInfo(t.TopicID); info != nil {
		return info.Topic
	}
	return ""
}

// records returns how many records a new reader finds in a topic now.
func (w *world) records(topic string) (n int) {
	second := observe([]kgo.Opt{kgo.Dialer(w.net.DialContext)}, w.cluster.ListenAddrs(), []string{topic})
	time.Sleep(2 * time.Second)
	second.close()
	return second.came
}
