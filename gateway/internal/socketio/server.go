package socketio

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"distributed-counter/gateway/internal/clients"
	"distributed-counter/gateway/internal/socketio/engineio"
)

// closeTimeout is how long Run waits for the sessions to end.
const closeTimeout = 5 * time.Second

// Handler handles the clients of a namespace. For one client its methods are called one
// at a time and in order, and nothing more is read from the client while a method runs. For
// different clients the methods are called concurrently.
type Handler interface {
	// Connect decides whether a client may enter. The argument auth is a JSON object, or nil if the
	// client sent none. Messages that Connect sends to s arrive after the server's answer to CONNECT.
	// If Connect returns an error, the client is refused and receives the text of the error.
	Connect(s *Socket, auth json.RawMessage) error
	// Event handles an event from a client that has entered.
	Event(s *Socket, e Event)
	// Disconnect is called once for each client that had entered. The reason is an
	// engineio.Reason or ClientDisconnect.
	Disconnect(s *Socket, reason engineio.Reason)
}

// ClientDisconnect is the reason that is given when a client leaves a namespace but keeps its
// connection.
const ClientDisconnect engineio.Reason = "client namespace disconnect"

// Config configures a Server.
type Config struct {
	Engine engineio.Config // New overwrites Engine.Open
	// Namespaces maps the name of each namespace, such as "/", to its handler. A client
	// that tries to enter any other namespace is refused with "Invalid namespace".
	Namespaces map[string]Handler
}

// Namespace is a Socket.IO namespace. A client enters each namespace separately. The methods may be
// called at any time and from any goroutine.
type Namespace struct {
	name    string
	handler Handler
}

// Server serves Socket.IO under any path; clients expect /socket.io/. Create a Server with New.
type Server struct {
	engine     *engineio.Server
	namespaces map[string]*Namespace
	unfinished atomic.Int64 // bytes of packets that wait for attachments; at most Config.Engine.MaxReadBytes
}

// New returns a Server. It starts no goroutine before the first request.
func New(cfg Config) *Server {
	s := &Server{namespaces: make(map[string]*Namespace)}
	for name, handler := range cfg.Namespaces {
		s.namespaces[name] = &Namespace{name: name, handler: handler}
	}
	cfg.Engine.Open = func(session *engineio.Session) engineio.Receiver {
		return &connection{server: s, session: session}
	}
	s.engine = engineio.New(cfg.Engine)
	return s
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.engine.ServeHTTP(w, r) }

// Namespace returns the namespace with this name, or nil if Config has none.
func (s *Server) Namespace(name string) *Namespace { return s.namespaces[name] }

// Roster returns the limits and the counters of the server, for the gateway's streams to share.
func (s *Server) Roster() *clients.Roster { return s.engine.Roster() }

// Stats returns the counters of the server.
func (s *Server) Stats() engineio.Stats { return s.engine.Stats() }

// Run waits until ctx is done. Then it closes the server, which takes at most five
// seconds. The clients then reconnect to another gateway.
func (s *Server) Run(ctx context.Context) error {
	<-ctx.Done()
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if err := s.Close(closing); err != nil {
		return fmt.Errorf("close the Socket.IO server: %w", err)
	}
	return nil
}

// Close refuses new clients, ends all sessions, and waits until they have ended or ctx is
// done.
func (s *Server) Close(ctx context.Context) error { return s.engine.Close(ctx) }
