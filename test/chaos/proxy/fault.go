package proxy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// What a fault does to the end of a transaction.
const (
	// LoseRequest drops the commit request, and every retry of it, until the
	// transactional id is fenced. The transaction is never committed, and its
	// owner cannot find that out.
	LoseRequest = iota
	// LoseAnswer forwards the commit, but drops the broker's answers to it. The
	// transaction is committed, and its owner cannot find that out.
	LoseAnswer
	// Hold delays the commit until Release is called.
	Hold
)

// Fault describes what happens to the next transaction that matches it. Pass it
// to [Proxy.Inflict].
type Fault struct {
	Kind   int
	ID     string // match only transactional ids that contain this string
	Client string // match only client ids that contain this string
	Finals bool   // match only transactions that carry final counts
	After  int    // the number of matching transactions to let pass before the fault strikes

	struck   chan struct{}
	released chan struct{}
	ended    chan struct{}
	id       string // the transactional id of the transaction that the fault struck
}

// Struck returns a channel that is closed when the fault strikes a transaction.
func (f *Fault) Struck() <-chan struct{} { return f.struck }

// Ended returns a channel that is closed when the fault ends. A fault of the kind Hold ends
// when the broker answers the held request. A fault of any other kind ends when the
// transactional id that it has struck is fenced.
func (f *Fault) Ended() <-chan struct{} { return f.ended }

// Hit waits until the fault has struck, and returns the transactional id.
func (f *Fault) Hit() string {
	<-f.struck
	return f.id
}

// Release lets the proxy forward the held request to the broker. Call Release only once.
func (f *Fault) Release() { close(f.released) }

// Inflict makes the fault strike the next transaction that matches. [Proxy.Remove] cancels the fault.
func (p *Proxy) Inflict(f Fault) *Fault {
	f.struck, f.released, f.ended = make(chan struct{}), make(chan struct{}), make(chan struct{})
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = append(p.faults, &f)
	return &f
}

// Remove cancels a fault. It does nothing if the fault has already struck.
func (p *Proxy) Remove(f *Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = slices.DeleteFunc(p.faults, func(g *Fault) bool { return f == g })
}

// owner is the current owner of a transactional id.
type owner struct {
	client string
	now    writer // the producer id and epoch that this owner got when it took over; later its epoch may be higher
	past   map[int64]bool
	since  time.Time
	fences int
	finals bool   // the open transaction carries final counts
	fault  *Fault // the fault that has struck this owner, until the fault ends
}

// Fence is the last fencing of a transactional id.
type Fence struct {
	Client string // the new owner
	At     time.Time
	Count  int // fencings so far
}

// Fence returns the last fencing of a transactional id, or a zero Fence if
// there was none. Fence treats any id of the form id/suffix as the
// same id. One test needs this rule: it runs a deliberately broken processor in which
// each owner appends a new suffix to the id, and so fences nobody.
func (p *Proxy) Fence(id string) Fence {
	p.mu.Lock()
	defer p.mu.Unlock()
	var f Fence
	for known, o := range p.owners {
		if known != id && !strings.HasPrefix(known, id+"/") {
			continue
		}
		f.Count += o.fences
		if o.since.After(f.At) {
			f.Client, f.At = o.client, o.since
		}
	}
	return f
}

// Late returns a summary of the requests that fenced owners have sent so far.
func (p *Proxy) Late() Late {
	p.mu.Lock()
	defer p.mu.Unlock()
	return Late{p.late.Sent, slices.Clone(p.late.Accepted)}
}

// request handles a request before it is forwarded. It returns false to drop
// the request and its connection. It blocks while a fault holds the request.
func (p *Proxy) request(ctx context.Context, r *request) bool {
	if r.id == "" || r.key == initID {
		return true
	}
	f := p.strike(r)
	if f == nil {
		return true
	}
	switch f.Kind {
	case LoseRequest:
		return false
	case LoseAnswer:
		r.fault = f
	case Hold:
		r.fault = f
		select {
		case <-f.released:
		case <-ctx.Done():
			return false
		}
		p.mu.Lock()
		r.late = p.isLate(r)
		p.mu.Unlock()
	}
	return true
}

// strike returns the fault that applies to the request, or nil.
func (p *Proxy) strike(r *request) *Fault {
	p.mu.Lock()
	defer p.mu.Unlock()
	o := p.owners[r.id]
	if o == nil {
		return nil // the id was initialized before the proxy started
	}
	r.late = p.isLate(r)
	if r.key == produce {
		o.finals = o.finals || r.final && !r.late
		return nil
	}
	finals := o.finals
	if !r.late {
		o.finals = false
	}
	if !r.commit || r.late {
		return nil
	}
	if o.fault != nil {
		return o.fault
	}
	for i, f := range p.faults {
		if strings.Contains(r.id, f.ID) && strings.Contains(r.client, f.Client) && (finals || !f.Finals) {
			if f.After > 0 {
				f.After--
				continue
			}
			p.faults = slices.Delete(p.faults, i, i+1)
			f.id = r.id
			if f.Kind != Hold {
				o.fault = f
			}
			close(f.struck)
			return f
		}
	}
	return nil
}

// isLate reports whether the writer of the request has been fenced by now. The
// caller holds p.mu.
func (p *Proxy) isLate(r *request) bool {
	o := p.owners[r.id]
	return o != nil && (o.past[r.writer.id] || r.writer.id == o.now.id && r.writer.epoch < o.now.epoch)
}

// answer handles an answer before it is forwarded. It returns false to drop the
// answer and its connection.
func (p *Proxy) answer(r *request, frame []byte) bool {
	msg := parseAnswer(r, frame)
	if msg == nil {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.late {
		p.late.Sent++
		if accepted(msg) {
			p.late.Accepted = append(p.late.Accepted, fmt.Sprintf("request %d by %s as %s, producer %d epoch %d",
				r.key, r.client, r.id, r.writer.id, r.writer.epoch))
		}
	}
	if m, ok := msg.(*kmsg.InitProducerIDResponse); ok && m.ErrorCode == 0 {
		p.fenced(r, writer{m.ProducerID, m.ProducerEpoch})
	}
	if r.fault != nil && r.fault.Kind == Hold {
		close(r.fault.ended)
	}
	return r.fault == nil || r.fault.Kind != LoseAnswer
}

// fenced notes a new owner. The caller holds p.mu.
func (p *Proxy) fenced(r *request, now writer) {
	o := p.owners[r.id]
	if o == nil {
		o = &owner{past: make(map[int64]bool)}
		p.owners[r.id] = o
	} else if o.now.id != now.id {
		o.past[o.now.id] = true
	}
	o.client, o.now, o.since, o.finals = r.client, now, time.Now(), false
	o.fences++
	if o.fault != nil {
		close(o.fault.ended)
		o.fault = nil
	}
}
