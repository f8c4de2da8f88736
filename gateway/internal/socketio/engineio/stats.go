package engineio

// Stats holds the current state of a server, and counters since its start.
type Stats struct {
	Sessions int   // sessions that have not ended
	Pending  int   // sessions that are not established
	Streams  int   // sessions that receive server-sent events
	Queued   int64 // bytes queued for clients

	Opened    uint64            // sessions
	Closed    map[string]uint64 // sessions, by [Reason]
	Refused   map[string]uint64 // refused requests, by error message
	Coalesced uint64            // messages replaced in a queue by a newer one with the same key

	PacketsIn, PacketsOut uint64
	BytesIn, BytesOut     uint64 // for WebSockets, all bytes on the network; for other requests, only the bodies
}

// Stats returns the counters. The caller owns the maps.
func (s *Server) Stats() Stats {
	r := s.roster
	stats := Stats{
		Opened:     r.Opened.Load(),
		Queued:     r.Queued.Load(),
		Streams:    int(r.Streams.Load()),
		Coalesced:  r.Coalesced.Load(),
		PacketsIn:  r.PacketsIn.Load(),
		PacketsOut: r.PacketsOut.Load(),
		BytesIn:    r.BytesIn.Load(),
		BytesOut:   r.BytesOut.Load(),
	}
	stats.Sessions, stats.Pending = r.Clients()
	stats.Closed, stats.Refused = r.Counts()
	return stats
}
