package api_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// tally sums up the answers to the likes that world.crowd has sent.
type tally struct {
	mu      sync.Mutex
	sent    int
	stored  int
	waited  time.Duration
	refused time.Time // when a like was last refused
}

// crowd sends a like every 10 ms for the duration d, and returns once all these likes are answered.
func (w *world) crowd(d time.Duration) *tally {
	var all sync.WaitGroup
	got := new(tally)
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		all.Go(func() {
			answer, took := w.like("x")
			if took > deadline {
				w.t.Errorf("an answer took %s, want at most %s", took, deadline)
			}
			got.mu.Lock()
			defer got.mu.Unlock()
			got.sent++
			got.waited += took
			if answer.Code == 200 {
				got.stored++
			} else {
				got.refused = time.Now()
			}
		})
	}
	all.Wait()
	return got
}

// In an outage of any kind, nearly all likes are refused at once. At most two seconds after the outage has
// ended, all likes are accepted again. Exactly the likes that were answered 200 are stored.
func TestOutageIsCheapAndEnds(t *testing.T) {
	race.SkipShort(t)
	for _, tc := range []struct {
		name  string
		begin func(*world, *kfake.Cluster) (end func())
	}{
		{"brokers do not answer", func(w *world, _ *kfake.Cluster) func() {
			w.mute.Store(true)
			return func() { w.mute.Store(false) }
		}},
		{"brokers store nothing", func(_ *world, c *kfake.Cluster) func() {
			return c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.NotEnoughReplicas, Count: -1}).Remove
		}},
		{"brokers are slow, and store nothing", func(_ *world, c *kfake.Cluster) func() {
			var over atomic.Bool
			c.ControlKey(int16(kmsg.Metadata), func(kmsg.Request) (kmsg.Response, error, bool) {
				c.KeepControl()
				if !over.Load() {
					c.SleepControl(func() { time.Sleep(deadline / 5) })
				}
				return nil, nil, false
			})
			fault := c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.NotEnoughReplicas, Count: -1})
			return func() { over.Store(true); fault.Remove() }
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				registry := prometheus.NewRegistry()
				w := newWorld(t, func(c *api.Config) { c.Registerer = registry })
				kafka := w.start(topic)
				before := w.crowd(time.Second)
				if before.stored != before.sent {
					t.Errorf("with Kafka up, %d of %d likes were stored, want all", before.stored, before.sent)
				}

				end := tc.begin(w, kafka)
				first := w.crowd(deadline) // the API needs this long to notice the outage
				during := w.crowd(time.Minute)
				if average := during.waited / time.Duration(during.sent); average > deadline/20 {
					t.Errorf("a like waited %s on average, want at most a twentieth of the deadline %s",
						average, deadline)
				}
				if n := refusedBy(t, registry, "outage"); n < during.sent/2 || n > first.sent+during.sent {
					t.Errorf("likes_api_refused_total{cause=\"outage\"} is %d, want most of %d likes", n, first.sent+during.sent)
				}

				end()
				ended := time.Now()
				after := w.crowd(10 * time.Second)
				if after.refused.Sub(ended) > 2*time.Second {
					t.Errorf("a like was refused %s after the outage, want no refusal later than 2s",
						after.refused.Sub(ended))
				}
				time.Sleep(time.Minute)
				if got, want := stored(kafka), before.stored+first.stored+during.stored+after.stored; got != want {
					t.Errorf("%d likes are stored, want the %d that were answered 200", got, want)
				}
				if lines := strings.Join(w.lines(), ", "); lines != "likes are refused, "+
					"Kafka keeps failing: most likes are refused at once until Kafka stores a like again, "+
					"likes are accepted again" {
					t.Errorf("the log has the messages %s; want two about the outage's beginning and one about its end",
						lines)
				}
			})
		})
	}
}

// In an outage, the API sends only a few likes to Kafka, as probes. Only these likes wait until their
// deadline, even if the deadline is long.
func TestOutageWithALongDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long = 25 * time.Second
		w := newWorld(t, func(c *api.Config) { c.Deadline = long })
		kafka := w.start(topic)
		kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Err: kerr.NotEnoughReplicas, Count: -1})
		var all sync.WaitGroup
		var waited atomic.Int32
		for begin := time.Now(); time.Since(begin) < 5*long; time.Sleep(100 * time.Millisecond) {
			late := time.Since(begin) > 2*long
			all.Go(func() {
				if _, took := w.like("x"); late && took > time.Second {
					waited.Add(1)
				}
			})
		}
		all.Wait()
		if n := waited.Load(); n > 4*8 {
			t.Errorf("%d likes waited for Kafka within 3 times the deadline, want at most 32: "+
				"in an outage, only 8 probes may wait at a time", n)
		}
	})
}

func refusedBy(t *testing.T, registry *prometheus.Registry, cause string) int {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == "likes_api_refused_total" && m.GetLabel()[0].GetValue() == cause {
				return int(m.GetCounter().GetValue())
			}
		}
	}
	return 0
}

// While one partition cannot store likes, likes in other partitions are never refused.
func TestOutageOfOnePartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topic, Partitions: []int32{0}, Err: kerr.NotEnoughReplicas, Count: -1})
		var all sync.WaitGroup
		for i := range 300 {
			key := fmt.Sprintf("k%d", i)
			all.Go(func() {
				got := serve(w.api, request("POST", "/videos/a/likes", "", "Idempotency-Key", key))
				if dead := likes.Partition([]byte(key), 3) == 0; (got.Code == 503) != dead {
					t.Errorf("a like is answered %d %s (in the failing partition: %t); want 503 there, 200 elsewhere",
						got.Code, got.Body, dead)
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		all.Wait()
	})
}

// A process may be frozen during an outage, as a Lambda is. If the outage is over when
// the process runs again, no like is refused.
func TestFrozenInAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		kafka := w.start(topic)
		if got, _ := w.like("a"); got.Code != 200 {
			t.Fatalf("a like with Kafka up: %d %s, want 200", got.Code, got.Body)
		}
		w.mute.Store(true)
		for range 4 {
			w.like("lost")
		}
		w.mute.Store(false)
		w.frozen.Store(true)
		time.Sleep(time.Minute)
		if got, took := w.like("b"); got.Code != 200 {
			t.Errorf("the first like after a minute: %d %s after %s, want 200", got.Code, got.Body, took)
		}
		if n := stored(kafka); n != 2 {
			t.Errorf("%d likes, want 2", n)
		}
	})
}
