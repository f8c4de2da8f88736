package server

import (
	"context"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/limits"
	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/openfiles"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/trace"
	"distributed-counter/likes"
)

// Config configures a gateway. [ConfigFrom] makes it.
type Config struct {
	settings.Gateway

	Listener net.Listener // closed by Run
	// Brokers are the Kafka brokers to connect to first, host:port each.
	Brokers []string
	Topics  likes.Topics
	// Group is the consumer group of PARTITION. COUNT's group has the same name plus the suffix "-count". The
	// offsets of both groups show whether the counts are fresh. If Group is empty, counts are not marked as stale
	// when processors fall behind.
	Group string
	// CommitInterval is that of the processors. It may be 0 if they commit twice a second or more often.
	CommitInterval time.Duration
	// Pane is the length of the shortest window. It must equal the pane length of the processors.
	Pane time.Duration

	// Auth configures server keys, tokens and tickets. Counts are public, unless tickets guard them.
	Auth auth.Config
	// LocalGuests admits guests to a trial whose Auth is empty. It returns the verifier of their tokens, or nil for a
	// request from another machine. That verifier serves only /viewers/me, which is otherwise refused.
	LocalGuests func(*http.Request) *auth.Verifier
	// Listings says whether the page, the rankings and the site's history need a key. By default, none does.
	Listings auth.Listings
	// VideoIDs and ListedOnly repeat the API's rules, as Auth.Anonymous does, so that the page and the reference offer
	// only what the API accepts.
	VideoIDs   likes.IDRule
	ListedOnly bool
	// Viewers switches on the reads of viewers' likes. Unless Auth has keys or tokens, whoever Auth.Anonymous lets
	// write everything may name any viewer.
	Viewers pairs.Config
	// DialProcessor connects to a processor, for those reads. The default is TCP.
	DialProcessor func(ctx context.Context, network, address string) (net.Conn, error)
	// Page holds the files served at /, index.html among them. Files below assets/ must have names
	// that change with their content. If Page is nil, a short text is served instead. Run reads the files
	// once.
	Page fs.FS
	// Generator gives the page a like generator, at /generate.
	Generator bool
	// Demo says that processors add likes of their own, which the page then tells its visitors.
	Demo bool

	HistoryBytes int // the space for past final counts, in memory or in Store; 0 turns the history off
	// Store keeps the counts of videos that are not getting likes at the moment. If Store is nil, all counts stay
	// in memory.
	Store kv.Store
	// BackfillDir is where the gateway looks for the file of "counter backfill". It is the Store's folder, or empty.
	BackfillDir string
	// TrustedProxies has the addresses of further proxies, such as a CDN, whose entries in that header are skipped.
	TrustedProxies []netip.Prefix

	Health  Health // becomes ready once all counts have been read
	Log     *slog.Logger
	Metrics prometheus.Registerer // nil: not registered
	Tracer  *trace.Tracer         // nil: no traces are recorded
	Kafka   []kgo.Opt             // more options for the Kafka client
}

// fitInto lowers MaxClients to what a limit on open files allows, and returns how many connections fit.
func (c *Config) fitInto(limit uint64) (connections int) {
	files := openfiles.GatewayShare(limit)
	if files.Clients >= c.MaxClients {
		return files.Connections
	}
	level := slog.LevelInfo
	if files.Clients < c.MaxClients/2 {
		level = slog.LevelWarn
	}
	c.Log.Log(context.Background(), level,
		"the limit on open files admits fewer clients than COUNTER_GATEWAY_CLIENTS: for more, raise it with ulimit -n or LimitNOFILE",
		"open_files", limit, "clients", files.Clients, "configured", c.MaxClients)
	c.MaxClients = files.Clients
	return files.Connections
}

// connections returns the bounds of connections, of which so many fit into the limit on open files.
func (c *Config) connections(files int) limits.Bounds {
	b := limits.Bounds{Clients: c.MaxClients, PerAddress: c.MaxPerAddress, Files: files}
	if c.AddressHeader != "" {
		b.PerAddress = 0 // all connections come from a proxy, which itself must bound those of each client
	}
	return b
}

// engine returns the configuration of the Engine.IO server. A client can register for many rooms in one burst, and
// its queue is made large enough for the current counts of all these rooms. So such a burst cannot overflow the queue,
// and a client is dropped only if it does not read for a long time.
func (c *Config) engine() engineio.Config {
	const (
		spare      = 256 // messages without counts
		countBytes = 512 // the average size of a message with counts, if the video id has the maximum length
	)
	rooms := c.MaxRooms + int(int64(credit)/costOfRoom) // the largest burst that [rateLimit] lets through
	messages := rooms*(1+len(c.EventNames)) + spare
	return engineio.Config{
		PingInterval:  pingInterval,
		MaxPayload:    c.MaxPayload,
		MaxSessions:   c.MaxClients,
		MaxPerAddress: c.MaxPerAddress,
		MaxQueue:      messages,
		MaxQueueBytes: messages * countBytes,
		ClientAddress: c.address,
	}
}

// address returns the client's address. Clients with the same address count together toward MaxPerAddress.
func (c *Config) address(r *http.Request) string {
	return remote.Address(r, c.AddressHeader, c.TrustedProxies)
}

// longestList returns the most videos that a request may list.
func (c *Config) longestList() int {
	if c.Viewers.On {
		return max(c.MaxRooms, pairs.MaxCheck)
	}
	return c.MaxRooms
}
