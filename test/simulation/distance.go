package simulation

import (
	"bytes"
	"io"
	"net"
	"time"
)

// nearLatency separates two ways in which a wire delays frames. Up to this latency, a wire
// delays one frame at a time, so the delays of a connection's frames add up. With a latency
// of a second, that method would let only about one frame a second through. So above
// nearLatency, a wire has many frames under way at the same time, as a long cable does.
const nearLatency = 200 * time.Millisecond

// distance raises the latency in some worlds whose network is already slow, so that messages take up to a second.
// It also makes faults rarer there, so that tasks have time to restart. Worlds in which an administrator interferes
// are left as they are, since the administrator's commands would time out with such a latency.
func (p *plan) distance(r random) {
	if p.latency >= 50*time.Millisecond && len(p.interferences) == 0 && r.oneIn(2) {
		p.latency, p.chaos, p.faultEvery = time.Second, 4*time.Minute, 20*time.Second
		p.likeEvery = max(p.likeEvery, 500*time.Millisecond)
	}
}

// start returns how long a start may wait for the network. The first start of a processor waits for some 130
// responses, one after the other.
func (p *plan) start() time.Duration { return 180 * p.latency }

// farStart returns how much longer a start may take if the broker is far away.
func (p *plan) farStart() time.Duration {
	if p.latency <= nearLatency {
		return 0
	}
	return p.start()
}

// farProbes returns how much longer a publication may take if the broker is far away. Each transaction has a long
// overhead there, which COUNT measures with up to two probes between the chunks. Running counts follow each probe, so
// that makes four more transactions, as many as [plan.slack] allows for.
func (p *plan) farProbes() time.Duration {
	if p.latency <= nearLatency {
		return 0
	}
	return p.slack()
}

// farRestore returns how much longer the restart of a task may take if the broker is far away.
func (p *plan) farRestore() time.Duration {
	d := p.farStart() / 4
	if d > 0 && p.hostileEvery > 0 { // each unreadable batch costs a request, also when keys are read again
		d += time.Duration(int(p.chaos/p.hostileEvery)) * p.latency
	}
	return d
}

// cable is a connection whose incoming bytes are delayed. They stay in order.
type cable struct {
	net.Conn
	arrived *io.PipeReader
}

func (c cable) Read(b []byte) (int, error) { return c.arrived.Read(b) }

func (c cable) Close() error {
	c.arrived.Close()
	return c.Conn.Close()
}

// overCable wraps conn so that incoming bytes are delayed by the time that w.distance returns.
func (w *wire) overCable(conn net.Conn) net.Conn {
	if w.distance == nil {
		return conn
	}
	type packet struct {
		bytes   []byte
		arrives time.Time
	}
	underWay := make(chan packet, 256)
	arrived, deliver := io.Pipe()
	w.pumping.Go(func() {
		defer close(underWay)
		for b := make([]byte, 64<<10); ; {
			n, err := conn.Read(b)
			if err != nil {
				return
			}
			underWay <- packet{bytes.Clone(b[:n]), time.Now().Add(w.distance())}
		}
	})
	w.pumping.Go(func() {
		defer deliver.Close()
		for p := range underWay {
			time.Sleep(time.Until(p.arrives))
			_, _ = deliver.Write(p.bytes) // fails once the cable is closed
		}
	})
	return cable{conn, arrived}
}
