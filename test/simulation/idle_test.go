package simulation

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// An idle fleet writes once a pane. Its counts stay fresh, the next like shows at once, and its death is noticed.
func TestIdleFleet(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.videos, p.ingestionPartitions, p.repartitionPartitions, p.pane = 1, 2, 2, time.Minute
	const video, minutes, tasks, groups = "video-00", 5, 4, 2
	story{plan: p, script: func(w *world) {
		w.startGateways(1)
		w.start(1)
		w.crowd.post(video)
		w.until(90 * time.Second)
		var commits, offsets atomic.Int64
		for key, n := range map[kmsg.Key]*atomic.Int64{kmsg.EndTxn: &commits, kmsg.OffsetCommit: &offsets} {
			w.cluster.ControlKey(key.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
				n.Add(1)
				return nil, nil, false
			})
		}
		g := w.gateways[0]
		for second := range minutes * 60 {
			if time.Sleep(time.Second); g.likes(t, video).Stale || len(w.troubles()) > 0 {
				w.addViolation("after %d idle seconds, counts are stale, or processors report %q", second, w.troubles())
				return
			}
		}
		if commits.Load() > minutes*tasks || offsets.Load() > minutes*(groups+1) {
			t.Errorf("%d transactions and %d commits of offsets in %d idle minutes", commits.Load(), offsets.Load(), minutes)
		}
		w.crowd.post(video)
		time.Sleep(200 * time.Millisecond)
		if got := g.likes(t, video).Total; got != 2 {
			t.Errorf("the total is %d soon after the second like", got)
		}
		time.Sleep(5 * time.Second)
		w.hosts[0].kill(restart{})
		if time.Sleep(15 * time.Second); !g.likes(t, video).Stale {
			t.Error("counts are fresh long after the session of the only processor has timed out")
		}
		w.start(1)
	}}.run(t)
}
