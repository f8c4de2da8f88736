package engineio

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/gorilla/websocket"

	"distributed-counter/gateway/internal/clients"
)

// Receiver receives the messages of one session. Its methods are called one at a time.
type Receiver interface {
	// Receive handles a message from the client, and may retain the slice data. A text message is valid UTF-8.
	// Nothing more is read from the client until Receive returns. An error means that the
	// message cannot be decoded; the server then ends the session with ParseError.
	Receive(binary bool, data []byte) error
	// Closed is called once, after all other calls, with the reason why the session ended.
	Closed(Reason)
}

// Server serves Engine.IO under any path. Create a Server with New.
type Server struct {
	cfg      Config
	upgrader websocket.Upgrader
	ping     *Message
	roster   *clients.Roster
	reading  atomic.Int64 // bytes of partly read messages, see Config.MaxReadBytes

	writeBuffers sync.Pool      // of *[]byte, see wire
	running      sync.WaitGroup // sessions and their goroutines

	mu       sync.Mutex // guards what follows; only the roster's lock is taken while it is held
	closing  bool
	sessions map[string]*Session // by sid; an ended session may stay here briefly, see Session.last
}

// New returns a Server. It starts no goroutine before the first request.
func New(cfg Config) *Server {
	s := &Server{
		cfg:      cfg.withDefaults(),
		ping:     control(typePing, ""),
		sessions: make(map[string]*Session),
	}
	s.roster = clients.NewRoster(clients.Limits{
		Clients: s.cfg.MaxSessions, Pending: s.cfg.MaxPending, PerAddress: s.cfg.MaxPerAddress,
		Queue: s.cfg.MaxQueue, QueueBytes: s.cfg.MaxQueueBytes, QueuedBytes: s.cfg.MaxQueuedBytes,
	})
	s.ping.share()
	s.writeBuffers.New = func() any { return new([]byte) }
	s.upgrader = websocket.Upgrader{
		HandshakeTimeout:  s.cfg.WriteTimeout,
		ReadBufferSize:    readBuffer,
		WriteBufferPool:   new(sync.Pool), // a connection holds a write buffer only while it builds a frame
		EnableCompression: true,
		CheckOrigin:       func(*http.Request) bool { return true }, // see Config
		Error: func(w http.ResponseWriter, _ *http.Request, _ int, _ error) {
			s.refuse(w, errBadRequest)
		},
	}
	return s
}

// Roster returns the limits and the counters of the server, for the gateway's streams to share.
func (s *Server) Roster() *clients.Roster { return s.roster }

// ServeHTTP serves polling requests and WebSockets. For a WebSocket, it returns at once.
// For a polling GET, it returns at the latest when the next ping is sent.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// This write deadline is for error responses. A polling GET may wait longer, so Session.respond sets a new one.
	s.limitAnswer(w)
	if sid := r.URL.Query().Get("sid"); s.foreign(sid) && s.cfg.Foreign(w, r, sid) {
		return // allowOrigin is skipped, because the server that owns the session sets the CORS headers
	}
	allowOrigin(w, r)
	if r.Method == http.MethodOptions {
		preflight(w, r)
		return
	}
	query := r.URL.Query()
	transport, sid := query.Get("transport"), query.Get("sid")
	upgrade := websocket.IsWebSocketUpgrade(r)
	switch {
	case transport != "polling" && transport != "websocket":
		s.refuse(w, errTransport)
	case query.Get("EIO") != "4":
		s.refuse(w, errProtocol)
	case transport == "polling" && query.Has("j"): // the parameter j requests JSONP
		s.refuse(w, errJSONP)
	case upgrade != (transport == "websocket"):
		s.refuse(w, errBadRequest)
	case query.Has("sid"):
		s.serveSession(w, r, sid)
	case r.Method != http.MethodGet:
		s.refuse(w, errMethod)
	case upgrade:
		s.openWebSocket(w, r)
	default:
		s.openPolling(w, r)
	}
}

// foreign reports whether a sid may belong to another server.
func (s *Server) foreign(sid string) bool {
	return sid != "" && s.cfg.Foreign != nil && !strings.HasPrefix(sid, s.cfg.Replica)
}

// serveSession serves a request that contains a sid.
func (s *Server) serveSession(w http.ResponseWriter, r *http.Request, sid string) {
	s.mu.Lock()
	session := s.sessions[sid]
	s.mu.Unlock()
	switch {
	case session == nil:
		s.refuse(w, errSession)
	case websocket.IsWebSocketUpgrade(r):
		s.upgradeSession(w, r, session)
	case r.Method == http.MethodGet:
		session.servePoll(w, r)
	case r.Method == http.MethodPost:
		session.servePost(w, r)
	default:
		s.refuse(w, errBadRequest)
	}
}

// admit returns a new session, or a refusal if there are too many sessions. The caller must start the
// session or release it.
func (s *Server) admit(r *http.Request) (*Session, *refusal) {
	var random [15]byte
	rand.Read(random[:])
	session := &Session{
		server:    s,
		id:        s.cfg.Replica + base64.RawURLEncoding.EncodeToString(random[:]),
		address:   s.cfg.ClientAddress(r),
		receiving: newTurn(),
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing {
		return nil, &errFull
	}
	switch err := s.roster.Admit(session.address); {
	case errors.Is(err, clients.ErrAddress):
		return nil, &errAddress
	case err != nil:
		return nil, &errFull
	}
	s.running.Add(1)
	return session, nil
}

// register adds the session to s.sessions, so that requests can find it by its sid.
// It reports false if the server is closing.
func (s *Server) register(session *Session) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing {
		return false
	}
	s.sessions[session.id] = session
	return true
}

// forget removes the session from s.sessions.
func (s *Server) forget(session *Session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sessions, session.id)
}

// Close refuses new sessions, ends the existing ones with ServerShutdown, and waits until their
// goroutines have ended. If ctx is done first, Close returns the error of ctx.
func (s *Server) Close(ctx context.Context) error {
	s.mu.Lock()
	s.closing = true
	sessions := slices.Collect(maps.Values(s.sessions))
	s.mu.Unlock()
	for _, session := range sessions {
		session.Close(ServerShutdown)
	}
	done := make(chan struct{})
	go func() {
		s.running.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
