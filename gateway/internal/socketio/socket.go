package socketio

import (
	"crypto/rand"
	"encoding/base64"
	"sync"
	"sync/atomic"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// maxHeld is the maximum number of messages that are held for a socket until Handler.Connect returns.
const maxHeld = 1_024

// The states of a socket.
const (
	socketConnecting int32 = iota // Connect has not returned; messages are held
	socketConnected
	socketLeft
)

// Socket is one client in one namespace. Its methods may be called at any time and from
// any goroutine, and never wait for the client. After the client has left the
// namespace, the methods do nothing.
type Socket struct {
	// Value is for the application. This package does not use it.
	Value any

	namespace  *Namespace
	session    *engineio.Session // a copy of connection.session, which saves a cache miss in each Send
	connection *connection
	id         string
	state      atomic.Int32 // written with mu held

	mu   sync.Mutex // guards the field held; Session.Send and Session.Close may be called while mu is locked
	held []*engineio.Message
}

func newSocket(n *Namespace, c *connection) *Socket {
	var random [15]byte
	rand.Read(random[:])
	return &Socket{namespace: n, session: c.session, connection: c, id: base64.RawURLEncoding.EncodeToString(random[:])}
}

// Send queues a message. It panics if the message belongs to another namespace.
func (s *Socket) Send(m Message) {
	if m.namespace != s.namespace {
		panic("socketio: cannot send a message to a socket of a different namespace")
	}
	s.send(m.engine)
}

// Emit encodes an event and queues it for this socket alone. It fails only if an argument
// cannot be encoded.
func (s *Socket) Emit(event string, args ...any) error {
	parts, err := encode(s.namespace.name, event, args)
	if err != nil {
		return err
	}
	s.send(engineio.NewMessage("", parts...))
	return nil
}

// EmitPayload is like Emit, for arguments that are encoded already.
func (s *Socket) EmitPayload(event string, payload Payload) error {
	p, err := eventPacket(s.namespace.name, event, payload)
	if err != nil {
		return err
	}
	s.send(p.message(payload.Attachments))
	return nil
}

// send queues m, or holds it until Connect has returned.
func (s *Socket) send(m *engineio.Message) {
	switch s.state.Load() {
	case socketConnected:
		s.session.Send(m)
		return
	case socketLeft:
		return
	}
	s.mu.Lock()
	switch {
	case s.state.Load() == socketConnected:
		s.session.Send(m)
	case s.state.Load() == socketConnecting && len(s.held) < maxHeld:
		s.held = append(s.held, m)
	case s.state.Load() == socketConnecting:
		s.session.Close(engineio.SlowClient)
	}
	s.mu.Unlock()
}

// enter answers the client's CONNECT packet, and then sends the messages that were held while Handler.Connect ran.
func (s *Socket) enter() {
	data, err := marshal(map[string]string{"sid": s.id})
	if err != nil {
		panic("socketio: cannot encode the answer to CONNECT as JSON: " + err.Error())
	}
	p := packet{Type: typeConnect, Namespace: s.namespace.name, Data: data}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.session.Send(p.message(nil))
	for _, m := range s.held {
		s.session.Send(m)
	}
	s.held = nil
	s.state.Store(socketConnected)
}

// Go calls f on a new goroutine, at a time when no method of the Handler runs for this
// client. It does not call f if the socket has left the namespace.
func (s *Socket) Go(f func()) {
	s.session.Go(func() {
		if !s.left() {
			f()
		}
	})
}

func (s *Socket) left() bool { return s.state.Load() == socketLeft }

// drop ends the socket without calling Handler.Disconnect.
func (s *Socket) drop() {
	s.mu.Lock()
	s.state.Store(socketLeft)
	s.held = nil
	s.mu.Unlock()
}

// leave ends the socket, unless it has already ended. The caller must ensure that no method of the
// Handler runs for this client during the call.
func (s *Socket) leave(reason engineio.Reason) {
	if s.left() {
		return
	}
	s.drop()
	if s.connection.idle() {
		s.session.Establish(false)
	}
	s.namespace.handler.Disconnect(s, reason)
}

// event passes an event to the Handler.
func (s *Socket) event(p *packet, attachments [][]byte) error {
	name, args, err := p.event()
	if err != nil || s.left() {
		return err
	}
	e := Event{Name: name, Payload: Payload{args, attachments}}
	if p.HasID {
		e.reply = &reply{socket: s, id: p.ID}
	}
	s.namespace.handler.Event(s, e)
	return nil
}
