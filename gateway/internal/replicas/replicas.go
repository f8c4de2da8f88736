package replicas

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Limits that are not settings.
const (
	nameLength      = 8                      // characters
	lookupPause     = 500 * time.Millisecond // between two lookups
	lookupTimeout   = time.Second            // for an answer of DNS, or of a peer
	maxPeers        = 256                    // addresses
	findTimeout     = 3 * time.Second        // how long a request waits for a lookup of its replica
	dialTimeout     = 2 * time.Second
	writeTimeout    = 10 * time.Second // for a write to the client or the replica
	idleTimeout     = time.Minute      // for connections to peers; below the HTTP server's idle timeout
	idlePerPeer     = 64               // idle connections to keep per replica
	tunnelBuffer    = 4 << 10          // bytes for each direction of a WebSocket
	responseTimeout = 2 * time.Minute  // until a response begins; a poll can wait for 85 s
)

// passedOn is a header that marks a forwarded request. Such a request is not forwarded again.
const passedOn = "Gateway-Passed-On"

// Config configures Replicas.
type Config struct {
	// Peers lists the addresses of the gateways, host:port each. It may contain this gateway. If a
	// host name has several addresses, there is a gateway at each of them. At most 256 addresses
	// are used.
	Peers []string
	// MaxForwards bounds the requests that are forwarded at the same time, including WebSockets.
	// Further requests get a 503.
	MaxForwards int
	Log         *slog.Logger
}

// Replicas forwards requests to other gateways. Its methods may be called at any time and from any
// goroutine.
type Replicas struct {
	cfg       Config
	name      string
	transport *http.Transport
	stopping  context.Context //nolint:containedctx // done when Run ends, which ends all requests
	stop      context.CancelFunc
	wanted    chan struct{} // requests a lookup

	lookUpHost func(ctx context.Context, host string) ([]string, error) // asks DNS; replaced in tests
	resolved   map[string][]string                                      // last DNS answer per peer; only Run uses it

	forwards atomic.Int64   // requests that are being forwarded
	total    atomic.Uint64  // forwarded requests since the start
	running  sync.WaitGroup // tunnels

	mu    sync.Mutex        // guards the fields below
	known map[string]string // addresses of replicas, by name
	hosts map[string]bool   // hosts of the peers at the last lookup
	next  chan struct{}     // closed at the end of the next lookup that begins
}

// New returns a Replicas with a new name. It finds the other gateways only while Run runs.
func New(cfg Config) *Replicas {
	var random [nameLength * 6 / 8]byte
	rand.Read(random[:])
	dialer := &net.Dialer{Timeout: dialTimeout}
	r := &Replicas{
		cfg:  cfg,
		name: base64.RawURLEncoding.EncodeToString(random[:]),
		transport: &http.Transport{
			DialContext: dialer.DialContext, DisableCompression: true,
			MaxIdleConnsPerHost: idlePerPeer, IdleConnTimeout: idleTimeout, ResponseHeaderTimeout: responseTimeout,
		},
		lookUpHost: net.DefaultResolver.LookupHost,
		resolved:   make(map[string][]string),
		wanted:     make(chan struct{}, 1),
		known:      make(map[string]string),
		next:       make(chan struct{}),
	}
	r.stopping, r.stop = context.WithCancel(context.Background())
	if len(cfg.Peers) > 0 {
		r.want() // look up the peers at the start, so that IsPeer knows their hosts
	}
	return r
}

// Name returns the name of this gateway. The gateway's session ids must begin with it. The name
// consists of eight letters, digits, dashes or underscores, and is chosen at random at each start.
func (r *Replicas) Name() string { return r.name }

// Forwards returns the number of requests that are being forwarded now, and the total since the
// start.
func (r *Replicas) Forwards() (now int64, total uint64) { return r.forwards.Load(), r.total.Load() }

// ServeHTTP answers with the name of this gateway.
func (r *Replicas) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte(r.name)) // after an error, the other gateway repeats the request
}

// Forward forwards a request for the session sid to the replica that has it. It reports whether the
// request was answered. A result of false means that no other reachable replica has the session.
func (r *Replicas) Forward(w http.ResponseWriter, req *http.Request, sid string) bool {
	if len(sid) <= nameLength || strings.HasPrefix(sid, r.name) || req.Header.Get(passedOn) != "" {
		return false
	}
	name := sid[:nameLength]
	addr := r.find(req.Context(), name)
	if addr == "" {
		return false
	}
	defer r.forwards.Add(-1)
	if r.forwards.Add(1) > int64(r.cfg.MaxForwards) {
		w.Header().Set("Retry-After", "5")
		http.Error(w, "this gateway is forwarding too many requests to other gateways", http.StatusServiceUnavailable)
		return true
	}
	r.total.Add(1)
	err := r.pass(w, req, addr)
	if err != nil {
		r.cfg.Log.Debug("cannot forward a request to another replica", "addr", addr, "err", err)
		if dial := (*net.OpError)(nil); errors.As(err, &dial) && dial.Op == "dial" && req.Context().Err() == nil {
			r.forget(name) // only if the dial failed: other errors may come from a client that left or is slow
		}
	}
	return err == nil
}

// IsPeer reports whether the given host belongs to a peer. The connections of a peer carry
// the requests of many clients, so the limit for a single client should not apply to them.
func (r *Replicas) IsPeer(host string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hosts[host]
}

// Notice triggers a lookup if req was forwarded by a host that is not a known
// peer. That host may be a gateway that has just started.
func (r *Replicas) Notice(req *http.Request) {
	if req.Header.Get(passedOn) == "" || len(r.cfg.Peers) == 0 {
		return
	}
	if host, _, err := net.SplitHostPort(req.RemoteAddr); err == nil && !r.IsPeer(host) {
		r.want()
	}
}
