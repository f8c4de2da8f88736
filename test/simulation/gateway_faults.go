package simulation

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// trouble records that the gateway has a fault, which begins now and lasts for d.
func (l *gatewayLife) trouble(d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.troubles = append(l.troubles, trouble{time.Now(), time.Now().Add(d + recovery)})
}

// transferTime returns how long a frame of the gateway takes on its link. After a fault, a narrow link may need longer
// for the missed counts than [recovery] allows. So their time on the wire counts as a trouble.
func (l *gatewayLife) transferTime(f *frame) time.Duration {
	d := l.g.w.transferTime(f)
	if d <= upToDate/2 {
		return d
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if slices.ContainsFunc(l.troubles, func(t trouble) bool { return now.Before(t.to.Add(upToDate)) }) {
		l.troubles = append(l.troubles, trouble{now, now.Add(d)})
	}
	return d
}

// injectGatewayFaults injects random faults into gateways for the duration d. It has its own random
// numbers, so the faults of processors and of the broker do not affect its choices.
func (w *world) injectGatewayFaults(d time.Duration) {
	if len(w.gateways) == 0 {
		return
	}
	rng := w.rand("gates", 0)
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(rng.around(6 * time.Second))
		g, down := pick(rng, w.gateways), rng.around(3*time.Second)
		pick(rng, []func(*gatewayHost, time.Duration){restartGateway, killGateway, cutGateway, hangGateway, slowGateway, w.refuseGatewayFetches})(g, down)
	}
	for _, g := range w.gateways {
		g.start()
	}
}

func restartGateway(g *gatewayHost, down time.Duration) {
	g.w.counters.add("gateways that were stopped")
	g.stop()
	time.Sleep(down)
	g.start()
}

func killGateway(g *gatewayHost, down time.Duration) {
	g.w.counters.add("gateways that were killed")
	g.kill()
	time.Sleep(down)
	g.start()
}

// cutGateway cuts a gateway off from the broker for 2*d. The gateway's viewers stay connected.
func cutGateway(g *gatewayHost, d time.Duration) {
	g.during("is cut off", 2*d, (*wire).cut, (*wire).mend)
}

func hangGateway(g *gatewayHost, d time.Duration) {
	g.during("hangs", 3*d, (*wire).hang, (*wire).resume)
}

func slowGateway(g *gatewayHost, d time.Duration) {
	g.during("reads slowly", 2*d,
		func(w *wire) { w.slow(func(*frame) time.Duration { return 200 * time.Millisecond }) },
		func(w *wire) { w.slow(nil) })
}

func (g *gatewayHost) during(what string, d time.Duration, begin, end func(*wire)) {
	l := g.life()
	if l == nil {
		return
	}
	g.w.note("%s %s for %v", g.name, what, d)
	g.w.counters.add("faults of gateways")
	l.trouble(d)
	begin(l.wire)
	time.Sleep(d)
	if g.life() == l {
		end(l.wire)
	}
}

// refuseGatewayFetches makes the broker answer fetches of counts with errors.
func (w *world) refuseGatewayFetches(_ *gatewayHost, d time.Duration) {
	topic := w.topics.Live
	if d > 3*time.Second {
		topic = w.topics.Aggregations[0]
	}
	w.note("the broker refuses fetches of %s for %v", topic, d)
	w.counters.add("faults of gateways")
	for _, g := range w.gateways {
		if l := g.life(); l != nil {
			l.trouble(d)
		}
	}
	handle := w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Err: kerr.NotLeaderForPartition, Count: 20})
	time.Sleep(d)
	handle.Remove()
}
