package engineio

import (
	"maps"
	"sync"
	"sync/atomic"
)

// counters holds the counters of a server.
type counters struct {
	opened, coalesced     atomic.Uint64
	packetsIn, packetsOut atomic.Uint64
	bytesIn, bytesOut     atomic.Uint64
	streams               atomic.Int64

	mu        sync.Mutex // guards the maps
	byReason  map[Reason]uint64
	byRefusal map[string]uint64
}

func (c *counters) closed(r Reason) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byReason == nil {
		c.byReason = make(map[Reason]uint64)
	}
	c.byReason[r]++
}

func (c *counters) refused(message string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byRefusal == nil {
		c.byRefusal = make(map[string]uint64)
	}
	c.byRefusal[message]++
}

// Stats holds the current state of a server, and counters since its start.
type Stats struct {
	Sessions int   // sessions that have not ended
	Pending  int   // sessions that are not established
	Streams  int   // sessions that receive server-sent events
	Queued   int64 // bytes queued for clients

	Opened    uint64            // sessions
	Closed    map[Reason]uint64 // sessions, by reason
	Refused   map[string]uint64 // refused requests, by error message
	Coalesced uint64            // messages replaced in a queue by a newer one with the same key

	PacketsIn, PacketsOut uint64
	BytesIn, BytesOut     uint64 // for WebSockets, all bytes on the network; for other requests, only the bodies
}

// Stats returns the counters. The caller owns the maps.
func (s *Server) Stats() Stats {
	c := &s.counters
	stats := Stats{
		Opened:     c.opened.Load(),
		Queued:     s.queued.Load(),
		Streams:    int(c.streams.Load()),
		Coalesced:  c.coalesced.Load(),
		PacketsIn:  c.packetsIn.Load(),
		PacketsOut: c.packetsOut.Load(),
		BytesIn:    c.bytesIn.Load(),
		BytesOut:   c.bytesOut.Load(),
	}
	c.mu.Lock()
	stats.Closed, stats.Refused = maps.Clone(c.byReason), maps.Clone(c.byRefusal)
	c.mu.Unlock()
	s.mu.Lock()
	stats.Sessions, stats.Pending = s.live, s.pending
	s.mu.Unlock()
	return stats
}
