package engineio

import (
	"encoding/json"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"distributed-counter/gateway/internal/clients"
)

// Session is one client, on any transport. Its methods may be called at any time and from any
// goroutine, even within a method of the Receiver.
//
// The fields that [Session.direct] needs come first, on one cache line. The comment on [wire] explains why.
type Session struct {
	mu      sync.Mutex // guards s.link through s.out, and s.probe through s.connect; never held while waiting
	server  *Server
	link    *link // the WebSocket; nil while polling
	writing bool  // a goroutine writes to the link
	closed  bool
	out     clients.Outbox[*Message]

	id       string
	address  string
	receiver Receiver
	packets  *rate.Limiter // of the client

	receiving turn // held during calls of the Receiver; taken before mu, never after it

	probe       *link         // a WebSocket during an upgrade
	probing     bool          // an upgrade has begun
	probed      bool          // the upgrade's ping has been answered; a GET now waits at most noopDelay
	poll        chan struct{} // wakes the pending GET; nil if there is none
	posting     bool          // a POST is being read
	reason      Reason
	last        string // the answer to the first GET after the session has ended
	established bool
	awaiting    bool        // a ping has not been answered
	due         time.Time   // when the next ping, or the pong, is due
	beat        *time.Timer // fires at the time s.due
	connect     *time.Timer // fires after ConnectTimeout; is stopped once the session is established
}

// turn is a mutex made of a channel. A sync.Mutex would not work, because the lock may be held while
// the application sleeps. Under testing/synctest, a goroutine that waits for a sync.Mutex stops the
// fake clock, so the sleep would never end. Waiting for a channel does not stop the clock.
type turn chan struct{}

func newTurn() turn  { return make(turn, 1) }
func (t turn) take() { t <- struct{}{} }
func (t turn) give() { <-t }

// start starts the session on the WebSocket l, or without a WebSocket if l is nil. Even if the session ends
// while Config.Open runs, Receiver.Closed is called only after that has returned.
func (s *Session) start(l *link) {
	cfg := &s.server.cfg
	s.receiving.take()
	defer s.receiving.give()
	s.packets = rate.NewLimiter(rate.Limit(cfg.PacketRate), cfg.PacketBurst)
	s.mu.Lock()
	s.link = l
	s.due = time.Now().Add(cfg.PingInterval)
	s.beat = time.AfterFunc(cfg.PingInterval, s.heartbeat)
	s.connect = time.AfterFunc(cfg.ConnectTimeout, s.connectLate)
	s.mu.Unlock()
	s.receiver = cfg.Open(s)
	s.server.roster.Opened.Add(1)
	if !s.server.register(s) {
		s.Close(ServerShutdown)
	}
}

// connectLate ends the session unless it is established.
func (s *Session) connectLate() {
	s.mu.Lock()
	established := s.established
	s.mu.Unlock()
	if !established {
		s.Close(ConnectTimeout)
	}
}

// handshake returns the open packet.
func (s *Session) handshake(upgrades ...string) *Message {
	cfg := &s.server.cfg
	data, err := json.Marshal(map[string]any{
		"sid":          s.id,
		"upgrades":     append([]string{}, upgrades...),
		"pingInterval": cfg.PingInterval.Milliseconds(),
		"pingTimeout":  cfg.PingTimeout.Milliseconds(),
		"maxPayload":   cfg.MaxPayload,
	})
	if err != nil {
		panic("engineio: cannot encode the handshake as JSON: " + err.Error())
	}
	return control(typeOpen, string(data))
}

// MaxPayload returns Config.MaxPayload, in bytes.
func (s *Session) MaxPayload() int { return s.server.cfg.MaxPayload }

// MaxReadBytes returns Config.MaxReadBytes.
func (s *Session) MaxReadBytes() int64 { return s.server.cfg.MaxReadBytes }

// Send queues m. It never waits, and does nothing once the session has ended. If the queue is full,
// Send ends the session with SlowClient.
func (s *Session) Send(m *Message) {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	if s.direct(m) {
		s.mu.Unlock()
		return
	}
	ok := s.queue(m)
	if ok {
		s.deliver()
	}
	s.mu.Unlock()
	if !ok {
		s.Close(SlowClient)
	}
}

// deliver starts a writer or wakes the pending GET. The writer or the GET then writes the queued
// messages, or notices that the session has ended. The caller holds mu.
func (s *Session) deliver() {
	switch {
	case s.link != nil && !s.writing:
		s.writing = true
		s.server.running.Add(1)
		go s.write(s.link)
	case s.link == nil:
		s.wake()
	}
}

// Establish sets whether the application has accepted the client. A session that is not
// established ends after Config.ConnectTimeout and counts against Config.MaxPending.
func (s *Session) Establish(yes bool) {
	s.mu.Lock()
	if s.closed || s.established == yes {
		s.mu.Unlock()
		return
	}
	s.established = yes
	if yes {
		s.connect.Stop()
	} else {
		s.connect.Reset(s.server.cfg.ConnectTimeout)
	}
	s.mu.Unlock()
	if yes {
		s.server.roster.CountPending(-1)
	} else {
		s.server.roster.CountPending(1)
	}
}

// Go calls f on a new goroutine, at a time when no method of the Receiver runs. Server.Close
// waits for f. After the end of the session, Go does nothing.
func (s *Session) Go(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.server.running.Go(func() {
		s.receiving.take()
		defer s.receiving.give()
		f()
	})
}

// Close ends the session, unless it has already ended. It does not wait: Receiver.Closed is called on
// another goroutine.
func (s *Session) Close(reason Reason) {
	how := reason.ending()
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	s.closed, s.reason, s.last = true, reason, how.last
	pending := !s.established
	s.beat.Stop()
	s.connect.Stop()
	if !how.flush || s.link == nil { // a polling client gets only the packet s.last, not the queued messages
		s.discard()
	}
	if s.probe != nil {
		s.probe.wire.cut()
	}
	if s.link != nil {
		s.link.end(how.abort)
	}
	s.deliver()
	lingers := s.link == nil && s.last != ""
	s.mu.Unlock()

	if !lingers {
		s.server.forget(s)
	} else {
		time.AfterFunc(linger, func() { s.server.forget(s) })
	}
	s.server.roster.Release(s.address, pending)
	s.server.roster.CountClosed(string(reason))
	go func() {
		defer s.server.running.Done()
		s.receiving.take()
		defer s.receiving.give()
		s.receiver.Closed(reason)
	}()
}
