// Package sse writes server-sent events. It does not interpret them.
//
// A stream takes its connection over from net/http, once that has written the headers. An event then costs one system
// call on the sender's goroutine, if the kernel takes its bytes, and a client costs one small goroutine, which notices
// when it leaves. What the kernel does not take is queued, and written by a goroutine that lasts as long as the
// queue. A client is dropped if its queue overflows, or if a write takes ten seconds. A connection that cannot be
// taken over, as with HTTP/2, is always written to in that second way.
//
// An event loop would save each client's goroutine, but would need code for each operating system. Streams are not
// ended after a while: a quick reader would still use up a browser's six connections, and every crowd would have to
// reconnect all the time.
//
// Behind Apache httpd, the gateway must limit the streams itself. Apache's own limit applies to each process, and those
// of its prefork module have one worker each.
package sse

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"distributed-counter/gateway/internal/clients"
)

const (
	writeTimeout = 10 * time.Second
	endTimeout   = time.Second     // for the last bytes of a stream
	closeTimeout = 5 * time.Second // for all streams to end
	batchBytes   = 64 << 10        // of one write; a larger event is written alone
)

// Server holds the open streams.
type Server struct {
	roster    *clients.Roster
	heartbeat time.Duration
	running   sync.WaitGroup // streams that have not finished

	mu      sync.Mutex // guards what follows; only the roster's lock is taken while it is held
	closing bool
	streams map[*Stream]struct{}
}

// NewServer returns a Server whose streams count toward the limits of a roster. Each gets a heartbeat at the given
// interval.
func NewServer(roster *clients.Roster, heartbeat time.Duration) *Server {
	return &Server{roster: roster, heartbeat: heartbeat, streams: make(map[*Stream]struct{})}
}

// Admit returns a stream for a client, or else clients.ErrFull or clients.ErrAddress. The stream queues its events
// until [Stream.Serve], which the caller must call.
func (s *Server) Admit(address string) (*Stream, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := clients.ErrFull
	if !s.closing {
		err = s.roster.Admit(address)
	}
	if err != nil {
		s.roster.CountRefused(err.Error())
		return nil, err
	}
	s.roster.CountPending(-1)
	s.roster.Opened.Add(1)
	s.roster.Streams.Add(1)
	s.running.Add(1)
	stream := &Stream{server: s, address: address, fd: clients.NoDescriptor, writing: true, heartbeat: comment}
	s.streams[stream] = struct{}{}
	return stream, nil
}

// release makes room for another client.
func (s *Server) release(stream *Stream, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.streams, stream)
	s.roster.Streams.Add(-1)
	s.roster.Release(stream.address, false)
	s.roster.CountClosed(reason)
}

// Run waits until ctx is done. Then it refuses new clients, ends each stream as a complete response, and waits for
// that.
func (s *Server) Run(ctx context.Context) error {
	<-ctx.Done()
	s.mu.Lock()
	s.closing = true
	streams := slices.Collect(maps.Keys(s.streams))
	s.mu.Unlock()
	for _, stream := range streams {
		stream.end(clients.ServerShutdown)
	}
	finished := make(chan struct{})
	go func() {
		s.running.Wait()
		close(finished)
	}()
	select {
	case <-finished:
		return nil
	case <-time.After(closeTimeout):
		return errors.New("the streams of events have not ended in time")
	}
}
