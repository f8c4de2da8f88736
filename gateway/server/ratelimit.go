package server

import (
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/internal/http/auth"
)

// Each event from a client has a cost, which is a duration: about a hundred times the time that the gateway needs
// to handle the event. A client's costs add up to a debt, which shrinks as time passes. Once the debt is larger
// than the constant named credit, each further event delays the client by the cost of that event.
const (
	costOfRoom = int64(5 * time.Millisecond)
	costOfByte = int64(2 * time.Microsecond)
	credit     = 5 * time.Second
)

// rateLimit slows down a client that causes much work. A client that registers 200 rooms now and then is never
// slowed down.
//
// There are two bounds. If the client sends too many bytes, the gateway stops reading from
// it for a while. If the client registers too many rooms, the gateway goes on reading, but
// applies the newest list of rooms only after a delay, and discards older lists that still
// wait. The gateway goes on reading so that it notices at once when the client leaves: the
// client's close packet can be read only after all of its events.
type rateLimit struct {
	read, sent debt          // read: cost of the bytes from the client; sent: cost of the counts sent to it
	waiting    *registration // nil if no registration is waiting
	timer      *time.Timer   // applies the waiting registration when it fires
}

// registration is a list of rooms from a register_room event.
type registration struct {
	event socketio.Event
	list  []auth.Admitted
}

// debt is a sum of costs that shrinks as time passes.
type debt struct {
	paid time.Time // when the debt so far is paid off
}

// add adds a cost in nanoseconds.
func (d *debt) add(nanoseconds int64) {
	if now := time.Now(); d.paid.Before(now) {
		d.paid = now
	}
	d.paid = d.paid.Add(time.Duration(nanoseconds))
}

// wait returns how long it takes until the debt has shrunk to the constant named credit.
func (d *debt) wait() time.Duration { return time.Until(d.paid.Add(-credit)) }

// take charges the client for the bytes that it has sent. It then waits until the client may send more, or until
// the gateway stops.
func (p *rateLimit) take(bytes int, stopping <-chan struct{}) {
	p.read.add(costOfByte * int64(bytes))
	wait := p.read.wait()
	if wait <= 0 {
		return
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-stopping:
	}
}

// request applies a registration at once, or as soon as the rate limit of the client allows it. If an older
// registration is still waiting, the new registration takes its place, and the older one is acknowledged as
// replaced.
func (r *rooms) request(s *socketio.Socket, asked registration) {
	p := clientOf(s)
	if old := p.waiting; old != nil {
		p.waiting = &asked
		reply(old.event, map[string]any{"rooms": len(old.list), "replaced": true})
		return
	}
	wait := p.sent.wait()
	if wait <= 0 {
		r.apply(s, asked)
		return
	}
	p.waiting = &asked
	p.timer = time.AfterFunc(wait, func() {
		s.Go(func() {
			if asked := p.waiting; asked != nil {
				p.waiting = nil
				r.apply(s, *asked)
			}
		})
	})
}

// apply applies a registration and acknowledges it.
func (r *rooms) apply(s *socketio.Socket, asked registration) {
	clientOf(s).sent.add(costOfRoom * int64(len(asked.list)))
	clientOf(s).FollowCounts(asked.list)
	reply(asked.event, map[string]any{"rooms": len(asked.list)})
}

// forget drops the waiting registration, if there is one.
func (p *rateLimit) forget() {
	p.waiting = nil
	if p.timer != nil {
		p.timer.Stop()
	}
}
