package proxy

import (
	"context"
	"strings"
)

// Direction is the direction in which data flows on a connection.
type Direction int

// The two directions.
const (
	Requests Direction = iota // from the client to the broker
	Answers                   // from the broker to the client
)

// cut is a network fault that blocks one direction.
type cut struct {
	client    string
	direction Direction
	mended    chan struct{}
}

// Cut blocks direction d for all clients whose id contains the given string, until mend is called.
// Connections stay open, and data that was sent meanwhile arrives afterwards, as with TCP.
func (p *Proxy) Cut(client string, d Direction) (mend func()) {
	c := &cut{client, d, make(chan struct{})}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cuts[c] = true
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.cuts, c)
		close(c.mended)
	}
}

// pass waits as long as direction d is blocked for a client. It reports false if ctx ends first.
func (p *Proxy) pass(ctx context.Context, client string, d Direction) bool {
	for c := p.cutOf(client, d); c != nil; c = p.cutOf(client, d) {
		select {
		case <-c.mended:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

func (p *Proxy) cutOf(client string, d Direction) *cut {
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.cuts {
		if c.direction == d && strings.Contains(client, c.client) {
			return c
		}
	}
	return nil
}
