package engineio

// queue puts m into the session's queue, and reports whether there was room. The caller holds mu.
func (s *Session) queue(m *Message) bool { return s.out.Put(s.server.roster, m, m.key, m.size) }

// discard empties the queue. The caller holds mu.
func (s *Session) discard() { s.out.Discard(s.server.roster) }

// sent notes that a batch of messages no longer counts as queued. Call it for each batch that was
// taken from a queue, after the write has succeeded or failed.
func (s *Server) sent(batch []*Message) {
	size := 0
	for _, m := range batch {
		size += m.size
	}
	s.roster.Queued.Add(-int64(size))
}
