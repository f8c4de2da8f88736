package socketio_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/testing/sockettest"

	"github.com/gorilla/websocket"
)

// world is a server on an in-memory network. It runs in a synctest bubble, so its time is fake.
// One value of type app handles the namespaces "/" and "/custom".
type world struct {
	*testing.T
	network *sockettest.Network
	server  *socketio.Server
	main    *socketio.Namespace
	app     *app
}

// app records the calls of its methods. By default it answers "message" with
// "message-back", acknowledges "message-with-ack", and refuses clients with the token
// "wrong".
type app struct {
	mu      sync.Mutex // guards what follows
	notes   []string
	sockets []*socketio.Socket
	entered int // the sockets that were accepted, and have not left

	connect func(*socketio.Socket, json.RawMessage) error // if not nil, replaces the default behavior
	event   func(*socketio.Socket, socketio.Event)        // if not nil, replaces the default behavior
}

func (a *app) note(format string, args ...any) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.notes = append(a.notes, fmt.Sprintf(format, args...))
}

func (a *app) Connect(s *socketio.Socket, auth json.RawMessage) (err error) {
	defer func() {
		if err == nil {
			a.count(1)
		}
	}()
	a.note("connect %s %s", s.Namespace(), string(auth))
	a.mu.Lock()
	a.sockets = append(a.sockets, s)
	a.mu.Unlock()
	if a.connect != nil {
		return a.connect(s, auth)
	}
	if string(auth) == `{"token":"wrong"}` {
		return errors.New("not authorized")
	}
	return nil
}

func (a *app) Event(s *socketio.Socket, e socketio.Event) {
	a.note("event %s %s", s.Namespace(), e.Name)
	if a.event != nil {
		a.event(s, e)
		return
	}
	switch e.Name {
	case "message":
		s.EmitPayload("message-back", e.Payload)
	case "message-with-ack":
		e.AckPayload(e.Payload)
	}
}

func (a *app) Disconnect(s *socketio.Socket, reason engineio.Reason) {
	a.note("disconnect %s %s", s.Namespace(), reason)
	a.count(-1)
}

func (a *app) count(sockets int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.entered += sockets
}

// inWorld runs f with a new world, in a synctest bubble.
func inWorld(t *testing.T, cfg engineio.Config, f func(w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, network: sockettest.Listen(), app: new(app)}
		if cfg.PingInterval == 0 {
			cfg.PingInterval = time.Hour
		}
		server := socketio.New(socketio.Config{
			Engine:     cfg,
			Namespaces: map[string]socketio.Handler{"/": w.app, "/custom": w.app},
		})
		w.server, w.main = server, server.Namespace("/")
		serving := &http.Server{Handler: server}
		go serving.Serve(w.network)
		ctx, stop := context.WithCancel(context.Background())
		stopped := make(chan error)
		go func() { stopped <- server.Run(ctx) }()
		defer func() {
			stop()
			if err := <-stopped; err != nil {
				t.Errorf("run: got %v, want nil after it was canceled", err)
			}
			serving.Close()
			if got := w.app.entered; got != 0 {
				t.Errorf("after the end: %d sockets have not left, want none", got)
			}
		}()
		f(w)
	})
}

// options returns options with which a client connects to this world.
func (w *world) options() sockettest.Options {
	return sockettest.Options{URL: "ws://server/socket.io/", Dial: w.network.DialContext}
}

// open opens a connection that has entered no namespace.
func (w *world) open() *sockettest.Client {
	w.Helper()
	c, err := sockettest.Open(w.Context(), w.options())
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(func() { c.Close() })
	return c
}

// enter opens a connection and enters the main namespace.
func (w *world) enter() *sockettest.Client {
	w.Helper()
	c, err := sockettest.Connect(w.Context(), w.options())
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(func() { c.Close() })
	return c
}

// socket returns the socket that was passed to the i-th call of app.Connect.
func (w *world) socket(i int) *socketio.Socket {
	synctest.Wait()
	w.app.mu.Lock()
	defer w.app.mu.Unlock()
	return w.app.sockets[i]
}

func (w *world) send(c *sockettest.Client, packets ...string) {
	w.Helper()
	for _, p := range packets {
		if err := c.SendText(p); err != nil {
			w.Fatalf("send %q: %v", p, err)
		}
	}
}

// read checks that these packets arrive next.
func (w *world) read(c *sockettest.Client, want ...string) {
	w.Helper()
	for _, packet := range want {
		if got, err := c.ReadText(); err != nil || got != packet {
			w.Errorf("got %q and error %v, want %q", got, err, packet)
		}
	}
}

// quiet checks that nothing arrives for a second of fake time. Afterwards, the client c cannot be used.
func (w *world) quiet(c *sockettest.Client) {
	w.Helper()
	c.Conn.SetReadDeadline(time.Now().Add(time.Second))
	if got, err := c.ReadText(); err == nil {
		w.Errorf("got %q, want nothing", got)
	}
}

// closed checks that the server closes the connection with the given code, and sends no packet before that.
func (w *world) closed(c *sockettest.Client, code int) {
	w.Helper()
	got, err := c.ReadText()
	if !websocket.IsCloseError(err, code) {
		w.Errorf("got %q and error %v, want close code %d", got, err, code)
	}
}

// noted checks which calls the application has received since the last check.
func (w *world) noted(want ...string) {
	w.Helper()
	synctest.Wait()
	w.app.mu.Lock()
	defer w.app.mu.Unlock()
	if got := w.app.notes; fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		w.Errorf("the application received %q, want %q", got, want)
	}
	w.app.notes = nil
}
