package simulation

import (
	"encoding/json"
	"testing"
	"time"
)

// feedState is the gateway's report on how fresh its counts are.
type feedState struct {
	AsOf   *time.Time `json:"as_of"`
	Stale  bool       `json:"stale"`
	Reason string     `json:"reason"`
}

// state returns the last feed_state event of the viewer's latest visit, and the number of such events in that visit.
func (v *viewer) state(t *testing.T) (s feedState, n int) {
	t.Helper()
	v.mu.Lock()
	defer v.mu.Unlock()
	states := v.visits[len(v.visits)-1].states
	if len(states) == 0 {
		t.Fatal("the viewer got no feed_state")
	}
	if err := json.Unmarshal([]byte(states[len(states)-1].text), &s); err != nil {
		t.Fatal(err)
	}
	return s, len(states)
}

// likes returns the response of the read API for a video.
func (g *gatewayHost) likes(t *testing.T, video string) (answer struct {
	feedState
	Total   int
	Windows map[string]struct {
		Running struct {
			Count int
			End   time.Time
		}
	}
}) {
	t.Helper()
	resp, err := g.life().viewer.HTTP().Get("http://gateway/videos/" + video + "/likes")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		t.Fatal(err)
	}
	return answer
}

// If counts stop arriving for any reason, viewers and clients of the read API learn of it
// within five seconds. They also get the instant up to which the counts are complete. The
// counts of a healthy system are never reported as stale, whether the system is idle or busy.
func TestStaleWithinFiveSeconds(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.videos, p.ingestionPartitions, p.repartitionPartitions = 2, 2, 2
	const video = "video-00"
	story{
		plan: p,
		script: func(w *world) {
			w.startGateways(1)
			w.start(1)
			w.startViewers(1, false)
			time.Sleep(5 * time.Second)
			g, h, v := w.gateways[0], w.hosts[0], w.viewers[0]
			_, events := v.state(t)
			expect := func(what, reason string) {
				t.Helper()
				want := feedState{Stale: reason != "", Reason: reason}
				got, n := v.state(t)
				read := g.likes(t, video)
				if got.Stale != want.Stale || got.Reason != want.Reason || read.Stale != want.Stale {
					t.Errorf("%s: feed_state is %+v and the read API returns stale=%v, want %+v", what, got, read.Stale, want)
				}
				if read.AsOf == nil || read.AsOf.After(time.Now()) {
					t.Errorf("%s: as_of is %v, want an instant before now", what, read.AsOf)
				}
				if n-events > 2 { // an event with another reason may precede the expected event
					t.Errorf("%s: %d events, want at most 2", what, n-events)
				}
				events = n
			}
			quietly := func(what string, d time.Duration) {
				t.Helper()
				time.Sleep(d)
				if got, n := v.state(t); got.Stale || n != events {
					t.Errorf("%s: got %d new feed_state events, want none; the last state is %+v", what, n-events, got)
				}
			}
			expect("a system at rest", "")
			quietly("a minute without likes", time.Minute)
			for range 100 {
				w.crowd.post(video)
				time.Sleep(300 * time.Millisecond)
			}
			quietly("half a minute of likes", 0)

			w.crowd.post(video)
			time.Sleep(5 * time.Second) // wait until the middle of a pane
			before := g.likes(t, video)
			gone := time.Now()
			h.stop()
			time.Sleep(8 * time.Second) // the counts are true while no like waits
			expect("no processor, no likes", "processors")
			w.crowd.post(video)
			time.Sleep(time.Minute)
			after := g.likes(t, video)
			if got, want := after.Windows["1min"].Running, before.Windows["1min"].Running; got != want {
				t.Errorf("a minute later the running count is %+v, want %+v as before", got, want)
			}
			if after.AsOf.After(gone.Add(3 * time.Second)) {
				t.Errorf("as_of is %v, want at most three seconds after the processor stopped at %v", after.AsOf, gone)
			}
			h.start()
			time.Sleep(10 * time.Second)
			expect("the processor is back", "")

			h.kill(restart{})
			w.crowd.post(video)
			time.Sleep(5 * time.Second)
			expect("the processor was killed", "processors")
			h.start()
			time.Sleep(15 * time.Second)
			expect("the killed processor runs again", "")

			cutGateway(g, 5*time.Second/2) // cutGateway doubles the duration, to 5 s
			expect("Kafka is unreachable", "kafka")
			time.Sleep(10 * time.Second)
			expect("Kafka is back", "")

			hangGateway(g, 5*time.Second/3) // hangGateway triples the duration, to 5 s
			expect("Kafka hangs", "kafka")
			time.Sleep(10 * time.Second)
			expect("Kafka answers again", "")
		},
	}.run(t)
}
