package replicas_test

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"distributed-counter/gateway/internal/replicas"
	"distributed-counter/internal/testing/sockettest"
)

// world is a network in memory with a DNS, in a synctest bubble with fake time.
type world struct {
	*testing.T

	mu        sync.Mutex // guards the fields below
	listeners map[string]*sockettest.Network
	hosts     map[string][]string // the hosts that DNS returns for each name
}

func inWorld(t *testing.T, f func(w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f(&world{T: t, listeners: make(map[string]*sockettest.Network), hosts: make(map[string][]string)})
	})
}

// serve serves at host:80. The returned function stops the server.
func (w *world) serve(host string, handler http.HandlerFunc) (stop func()) {
	l, server := sockettest.Listen(), &http.Server{Handler: handler}
	go server.Serve(l)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.listeners[host+":80"] = l
	stop = sync.OnceFunc(func() {
		w.mu.Lock()
		delete(w.listeners, host+":80")
		w.mu.Unlock()
		server.Close()
	})
	w.Cleanup(stop)
	return stop
}

func (w *world) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	w.mu.Lock()
	l := w.listeners[addr]
	w.mu.Unlock()
	if l == nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: errors.New("connection refused")}
	}
	return l.DialContext(ctx, network, addr)
}

// name sets the hosts that DNS returns for a name. If no hosts are given, DNS returns an error for the name.
func (w *world) name(name string, hosts ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.hosts[name] = hosts
}

func (w *world) lookUpHost(_ context.Context, name string) ([]string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.hosts[name]) == 0 {
		return nil, errors.New("no answer from DNS")
	}
	return w.hosts[name], nil
}

// gateway is a replica that answers requests for its own sessions with its name.
type gateway struct {
	*replicas.Replicas
	w    *world
	stop func()
	mute bool          // whether the gateway refuses requests for its name
	hold chan struct{} // if not nil, answers wait until this channel is closed
	held chan struct{} // receives a value for each answer that waits
}

// start starts a gateway at host:80.
func (w *world) start(host string, cfg replicas.Config) *gateway {
	w.Helper()
	if cfg.MaxForwards == 0 {
		cfg.MaxForwards = 10
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	r := replicas.New(cfg)
	r.SetNetwork(w.dial, w.lookUpHost)
	g := &gateway{Replicas: r, w: w, held: make(chan struct{}, 10)}
	g.stop = w.serve(host, g.serve)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- g.Run(ctx) }()
	w.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			w.Errorf("Run: %v, want nil", err)
		}
	})
	return g
}

func (g *gateway) serve(w http.ResponseWriter, r *http.Request) {
	sid := r.URL.Query().Get("sid")
	switch {
	case r.URL.Path == "/replica" && g.mute:
		http.Error(w, "busy", http.StatusServiceUnavailable)
	case r.URL.Path == "/replica":
		g.ServeHTTP(w, r)
	case strings.HasPrefix(sid, g.Name()):
		if g.hold != nil {
			g.held <- struct{}{}
			<-g.hold
		}
		body, _ := io.ReadAll(r.Body)
		io.WriteString(w, "at "+g.Name()+": "+string(body)+" for "+r.Host)
	case !g.Forward(w, r, sid):
		http.Error(w, "unknown session", http.StatusBadRequest)
	}
}

// ask sends a gateway a request for a session. Any further arguments are headers: name, value, name, ...
func (g *gateway) ask(ctx context.Context, sid string, headers ...string) (code int, body string) {
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, "http://public.example/socket.io/?sid="+sid, strings.NewReader("hello"))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	g.serve(w, r)
	return w.Code, w.Body.String()
}

// has checks that g answers a request for a session of another gateway.
func (g *gateway) has(other *gateway) {
	g.w.Helper()
	want := "at " + other.Name() + ": hello for public.example"
	if code, body := g.ask(g.w.Context(), other.Name()+"session"); code != http.StatusOK || body != want {
		g.w.Errorf("got %d %q, want 200 %q", code, body, want)
	}
}

// hasNot checks that g answers a request for a session with an error.
func (g *gateway) hasNot(what, sid string, headers ...string) {
	g.w.Helper()
	if code, body := g.ask(g.w.Context(), sid, headers...); code != http.StatusBadRequest {
		g.w.Errorf("%s: got %d %q, want 400", what, code, body)
	}
}
