package simulation

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
)

// With the settings of one server, a like after a pause shows at once. Steady likes share their transactions, show
// within two seconds, and leave the counts fresh and as complete as they claim.
func TestPaceOfOneServer(t *testing.T) {
	t.Parallel()
	p := oneLiker()
	p.likers, p.pane, p.latency = 200, 10*time.Second, time.Millisecond
	story{plan: p, script: func(w *world) {
		w.cfg.CommitInterval, w.cfg.PeerAddr = time.Second, "off"
		w.startGateways(1)
		w.start(1)
		w.until(15 * time.Second)
		var sent []time.Time
		like := func() {
			w.crowd.send(0, pairs.Intent{Op: pairs.Like, Viewer: liker(len(sent)), Video: viral})
			sent = append(sent, time.Now())
		}
		before := func(at time.Time) int {
			n, _ := slices.BinarySearchFunc(sent, at, time.Time.Compare)
			return n
		}
		check := func(within time.Duration) {
			got := w.gateways[0].likes(t, viral)
			if got.Stale || got.Total < before(time.Now().Add(-within)) || got.Total < before(*got.AsOf) {
				t.Errorf("after %v and %d likes: the total is %d, %+v", time.Since(w.began), len(sent), got.Total, got.feedState)
			}
		}
		for range 50 { // at every phase of the beat and of the pane
			like()
			time.Sleep(80 * time.Millisecond)
			check(0)
			time.Sleep(1130 * time.Millisecond)
		}
		var commits atomic.Int64
		w.cluster.ControlKey(kmsg.EndTxn.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			commits.Add(1)
			return nil, nil, false
		})
		const seconds, stages = 30, 3
		for range 5 * seconds {
			like()
			time.Sleep(201 * time.Millisecond)
			check(1600 * time.Millisecond)
		}
		if n := commits.Load(); n > (seconds+3)*stages {
			t.Errorf("%d transactions in %d seconds, want about one a second in each stage", n, seconds)
		}
	}}.run(t)
}

// Publications of a backlog leave running counts out. The judge checks that every video ends with the right ones,
// whichever publication is the last before a kill.
func TestKilledInABacklog(t *testing.T) {
	t.Parallel()
	const panes, videos = 20, 20
	for last := int64(1); last <= 4; last++ {
		t.Run(fmt.Sprint(last), func(t *testing.T) {
			p := quiet()
			p.chunkRecords, p.liveBudget = 100, 1
			story{plan: p, script: func(w *world) {
				w.start(1)
				w.hosts[0].stop()
				for pane := range panes {
					for video := pane; video < videos; video++ { // each pane is the last of one video
						w.crowd.put(0, fmt.Sprint("cat-", video), time.Now())
					}
					time.Sleep(p.pane)
				}
				time.Sleep(2 * time.Minute)
				var publications atomic.Int64
				ends, died := w.endsPublication(), make(chan struct{})
				w.hosts[0].start().wire.add(&trigger{
					match: func(f *frame) bool { return ends(f) && publications.Add(1) == last }, after: true,
					fire: func() { w.hosts[0].kill(restart{store: loseWrites}); close(died) },
				})
				select {
				case <-died:
				case <-time.After(time.Minute):
					t.Errorf("the backlog took only %d transactions", publications.Load())
				}
				w.start(1)
				time.Sleep(10 * time.Second)
				if n := w.records(w.topics.Live); n < videos || n > 3*videos {
					t.Errorf("%d running counts for %d videos", n, videos)
				}
			}}.run(t)
		})
	}
}

// In a backlog, publications without running counts succeed between the refusals of their topic. That is one outage.
func TestRefusedRunningCountsAreLoggedOnce(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.chunkRecords = 10
	story{plan: p, script: func(w *world) {
		w.start(1)
		w.hosts[0].stop()
		for range 30 {
			for video := range 10 {
				w.crowd.put(0, fmt.Sprint("cat-", video), time.Now())
			}
			time.Sleep(p.pane)
		}
		refusal := w.cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Live, Err: kerr.TopicAuthorizationFailed, Count: -1,
		})
		began := time.Now()
		w.start(1)
		time.Sleep(45 * time.Second)
		w.checkWarnings(holdUp{name: "no-permission", sign: "permission"}, began)
		refusal.Remove()
	}}.run(t)
}
