package simulation

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
)

// watched returns the story of a small world with one gateway and two viewers:
// running counts change, windows close, and a processor is killed while it
// publishes running counts.
func watched() story {
	p := quiet()
	p.videos = 2
	return story{
		plan: p,
		script: func(w *world) {
			w.startGateways(1)
			w.startViewers(2, false)
			w.start(1)
			for i := range 8 {
				w.crowd.post(w.crowd.videos()[i%2])
				time.Sleep(3 * time.Second)
			}
			h := w.hosts[0]
			h.life().wire.add(&trigger{match: w.endsRunningCounts(), fire: func() { h.kill(restart{}) }})
			w.crowd.post("video-01")
			time.Sleep(2 * time.Second)
			if h.life() != nil {
				w.addViolation("the processor was not killed")
			}
			h.start()
			time.Sleep(3 * time.Second)
		},
	}
}

// endsRunningCounts returns a function that matches the end of the next transaction
// that writes running counts.
func (w *world) endsRunningCounts() func(f *frame) bool {
	wrote := false
	return func(f *frame) bool {
		if f.key == kmsg.Produce.Int16() && f.from("count") {
			for _, t := range f.request().(*kmsg.ProduceRequest).Topics {
				wrote = wrote || w.topicName(t) == w.topics.Live
			}
		}
		return wrote && f.key == kmsg.EndTxn.Int16() && f.from("count")
	}
}

// Viewers get the counts that are in the topics (invariant I7 in doc.go).
func TestViewersGetWhatTheTopicsHold(t *testing.T) {
	t.Parallel()
	s := watched()
	s.check = func(t *testing.T, w *world) {
		if n := w.counters.n["values that viewers got in time"]; n < 40 {
			t.Errorf("viewers got %d values in time, want at least 40", n)
		}
		for _, v := range w.viewers {
			v.mu.Lock()
			if len(v.visits) != 1 {
				t.Errorf("%s made %d visits, want 1", v.name, len(v.visits))
			}
			v.mu.Unlock()
		}
	}
	s.run(t)
}

// behind returns the story of a small world in which a gateway is cut off while
// windows close.
func behind() story {
	p := quiet()
	p.videos = 2
	return story{
		plan: p,
		script: func(w *world) {
			w.startGateways(1)
			w.startViewers(2, false)
			w.start(1)
			time.Sleep(8 * time.Second) // wait until the viewers are up to date
			var likes sync.WaitGroup
			likes.Go(func() {
				for i := range 24 {
					w.crowd.post(w.crowd.videos()[i%2])
					time.Sleep(2 * time.Second)
				}
			})
			cutGateway(w.gateways[0], 18*time.Second)
			likes.Wait()
		},
	}
}

// takenBack returns the story of a small world in which a like is taken back.
func takenBack() story {
	p := quiet()
	p.videos = 2
	return story{
		plan: p,
		script: func(w *world) {
			w.startGateways(1)
			w.startViewers(2, false)
			w.start(1)
			w.crowd.post("video-01")
			w.crowd.putLikes(0, "video-01", time.Now(), -1)
		},
	}
}

// Viewers also get the number of likes that were taken back.
func TestViewersGetUnlikes(t *testing.T) {
	t.Parallel()
	takenBack().run(t)
}

// After a gateway has fallen behind, its viewer gets the final count of every window, not only of the last window.
func TestViewersMissNoWindow(t *testing.T) {
	t.Parallel()
	s := behind()
	s.check = func(t *testing.T, w *world) {
		if n := w.counters.n["windows that viewers did not miss"]; n < 12 {
			t.Errorf("viewers got the final counts of %d windows, want at least 12", n)
		}
	}
	s.run(t)
}

// If a viewer's gateway stops, the viewer catches up at another one.
func TestViewersMoveToAnotherGateway(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.videos = 2
	story{
		plan: p,
		script: func(w *world) {
			w.startGateways(2)
			w.startViewers(4, false)
			w.start(1)
			for i := range 6 {
				w.crowd.post("video-00")
				time.Sleep(2 * time.Second)
				g := w.gateways[i%2]
				if i < 3 {
					g.kill()
				} else {
					g.stop()
				}
				time.Sleep(4 * time.Second)
				g.start()
				time.Sleep(time.Second)
			}
		},
		check: func(t *testing.T, w *world) {
			for _, v := range w.viewers {
				v.mu.Lock()
				if len(v.visits) < 2 {
					t.Errorf("%s made %d visits, want at least 2, because gateways stopped", v.name, len(v.visits))
				}
				v.mu.Unlock()
			}
		},
	}.run(t)
}

// Each case simulates a mistake in a gateway, by changing either the events that the first
// viewer gets or the requests that the gateway sends. The judge must find the mistake. Without
// the mistake, the same story passes.
func TestMutationsOfGateways(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	for _, tc := range []struct {
		name   string
		story  story
		damage func(w *world)
		sign   string // text that one of the violations must contain
	}{
		{"the gateway drops the last running count", watched(), changesEvents(func(running []string, event string) []string {
			if strings.Contains(event, `"total":5,`) { // the last running count of video-01
				return nil
			}
			return []string{event}
		}), "did not get live_counts"},
		{"the gateway sends an old count after a newer one", watched(), changesEvents(func(running []string, event string) []string {
			if len(running) == 4 {
				return []string{event, running[0]}
			}
			return []string{event}
		}), "after a newer value"},
		{"the gateway sends wrong counts", watched(), changesEvents(func(running []string, event string) []string {
			return []string{strings.Replace(event, `"total":3,`, `"total":4,`, 1)}
		}), "matches no committed record"},
		{"the gateway sends counts of a video that the viewer does not watch", watched(), changesEvents(func(running []string, event string) []string {
			return []string{event, strings.ReplaceAll(event, "video-00", "video-77")}
		}), "does not watch"},
		{"the gateway drops final counts", watched(), changesEvents(func(running []string, event string) []string {
			if strings.HasPrefix(event, `["live_aggregations_5"`) {
				return nil
			}
			return []string{event}
		}), "did not get live_aggregations_5"},
		{"the gateway leaves out unlikes", takenBack(), changesEvents(func(_ []string, event string) []string {
			if strings.HasPrefix(event, `["live_aggregations_`) {
				event = strings.Replace(event, `,"unlikes":1`, "", 1)
			}
			return []string{event}
		}), "matches no committed record"},
		{"a lagging gateway sends only the newest window", behind(), changesEvents(func(_ []string, event string) []string {
			// Drop the final counts of one window. The gateway is cut off when that window closes, and sends these
			// counts only when it catches up.
			if strings.Contains(event, `_1",`) && strings.Contains(event, `:20Z","window_end"`) {
				return nil
			}
			return []string{event}
		}), "never got live_aggregations_1"},
		{"the gateway reads uncommitted records", watched(), func(w *world) {
			w.mutateGateway = func(f *frame) {
				if f.key != kmsg.Fetch.Int16() {
					return
				}
				req := f.request().(*kmsg.FetchRequest)
				req.IsolationLevel = 0
				f.replace(req)
			}
		}, "matches no committed record"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(tc.story.plan)
				tc.damage(w)
				verdict := tc.story.judge(w)
				for _, v := range verdict {
					if strings.Contains(v, "I7") && strings.Contains(v, tc.sign) {
						t.Logf("caught: %s", v)
						return
					}
				}
				t.Errorf("the judge did not notice the mistake: the verdict is %q, want a violation with %q", verdict, tc.sign)
			})
		})
	}
}

// changesEvents returns a mutation that replaces each event of the first viewer by the
// result of the given function. That function's first argument lists the viewer's events so far, up to
// and including the current event. The list has only the events with running counts of video-01.
func changesEvents(change func(running []string, event string) []string) func(*world) {
	return func(w *world) {
		var running []string
		w.mutateEvent = func(v *viewer, event string) []string {
			if v != w.viewers[0] {
				return []string{event}
			}
			if strings.HasPrefix(event, `["live_counts"`) && strings.Contains(event, "video-01") {
				running = append(running, event)
			}
			return change(running, event)
		}
	}
}
