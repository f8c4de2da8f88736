// Command testserver is the server that the official test suites of Engine.IO and Socket.IO expect:
//
//	go run ./gateway/internal/socketio/testserver -addr localhost:3000
//
// On /engine.io/ it sends each message back. On /socket.io/, in the namespaces "/" and "/custom", it
// answers a CONNECT with an event "auth" that contains the payload of the CONNECT. It answers an event
// "message" with "message-back". It acknowledges "message-with-ack" with the arguments of the event.
// Its timeouts are those that the suites expect.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
)

// authDelay delays the "auth" event, so that the event and the answer to CONNECT are in different TCP segments.
// The test suite's WebSocket client delivers all frames of a segment at once. But the suite starts to wait for the
// second frame only after it has handled the first. Without the delay, the suite would therefore miss the event.
const authDelay = 5 * time.Millisecond

func main() {
	addr := flag.String("addr", "localhost:3000", "the address to listen on; the suites use the default")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *addr); err != nil {
		fmt.Fprintln(os.Stderr, "testserver:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, addr string) error {
	cfg := engineio.Config{
		PingInterval:   300 * time.Millisecond,
		PingTimeout:    200 * time.Millisecond,
		MaxPayload:     1_000_000,
		ConnectTimeout: time.Second,
	}
	io := socketio.New(socketio.Config{
		Engine:     cfg,
		Namespaces: map[string]socketio.Handler{"/": suite{}, "/custom": suite{}},
	})
	cfg.Open = func(s *engineio.Session) engineio.Receiver { s.Establish(true); return echo{s} }
	engine := engineio.New(cfg)
	mux := http.NewServeMux()
	mux.Handle("/engine.io/", engine)
	mux.Handle("/socket.io/", io)

	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() {
		<-ctx.Done()
		server.Close()
	}()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve: %w", err)
	}
	closing, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return errors.Join(io.Close(closing), engine.Close(closing))
}

// echo is a receiver that sends each message back.
type echo struct{ session *engineio.Session }

// Receive implements engineio.Receiver.
func (e echo) Receive(binary bool, data []byte) error {
	e.session.Send(engineio.NewMessage("", engineio.Part{Binary: binary, Data: data}))
	return nil
}

// Closed implements engineio.Receiver.
func (echo) Closed(engineio.Reason) {}

// suite is the application that the suite of Socket.IO expects.
type suite struct{}

// Connect implements socketio.Handler.
func (suite) Connect(s *socketio.Socket, auth json.RawMessage) error {
	if auth == nil {
		auth = json.RawMessage("{}")
	}
	time.AfterFunc(authDelay, func() { _ = s.Emit("auth", auth) })
	return nil
}

// Event implements socketio.Handler.
func (suite) Event(s *socketio.Socket, e socketio.Event) {
	switch e.Name {
	case "message":
		_ = s.EmitPayload("message-back", e.Payload)
	case "message-with-ack":
		e.AckPayload(e.Payload)
	}
}

// Disconnect implements socketio.Handler.
func (suite) Disconnect(*socketio.Socket, engineio.Reason) {}
