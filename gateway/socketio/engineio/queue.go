package engineio

// leastShare is the number of bytes that may always be queued for a client, no matter how much is
// queued for other clients. The queue of a client that keeps reading stays below this size.
const leastShare = 4 << 10

// queue puts m into the session's queue. The caller holds mu.
func (s *Session) queue(m *Message) (replaced, ok bool) {
	before := s.out.size
	replaced, ok = s.out.put(m, s.server.queueBounds())
	s.server.queued.Add(int64(s.out.size - before))
	return replaced, ok
}

// queueBounds returns the current bounds of a client's queue. While all queues together hold
// more than Config.MaxQueuedBytes, each queue is bounded by an equal share of that limit. A client whose queue
// exceeds its share is then dropped when the next message is sent to it. Clients that keep reading are not
// affected.
func (s *Server) queueBounds() bounds {
	b := bounds{s.cfg.MaxQueue, s.cfg.MaxQueueBytes}
	if s.queued.Load() > s.cfg.MaxQueuedBytes {
		share := int(s.cfg.MaxQueuedBytes / int64(s.cfg.MaxSessions))
		b.bytes = min(b.bytes, max(leastShare, share))
	}
	return b
}

// discard empties the queue. The caller holds mu.
func (s *Session) discard() {
	s.server.queued.Add(-int64(s.out.size))
	s.out.clear()
}

// sent subtracts the size of a batch of messages from Server.queued. Call it for each batch that was
// taken from a queue, after the write has succeeded or failed.
func (s *Server) sent(batch []*Message) {
	size := 0
	for _, m := range batch {
		size += m.size
	}
	s.queued.Add(-int64(size))
}
