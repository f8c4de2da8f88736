package server

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/limits"
	"distributed-counter/gateway/internal/owners"
	"distributed-counter/gateway/internal/page"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/replicas"
	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/sse"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/openfiles"
)

// shutdownTimeout is how long a stopping gateway waits for running requests to end.
const shutdownTimeout = 5 * time.Second

// gateway holds the parts of a gateway.
type gateway struct {
	cfg      Config
	feed     *feed.Feed
	io       *socketio.Server
	streams  *sse.Server
	hub      *followers.Hub
	rooms    *rooms
	trends   *trends
	ranker   *ranker.Ranker
	replicas *replicas.Replicas
	owners   *owners.Client // nil if viewers are off
	conns    *limits.Connections
	metrics  *metrics
	page     *page.Files
	cors     cors
	verifier *auth.Verifier
	ready    *readiness

	// customRanker serves the rankings with dates or a section. With a budget of its own, it cannot delay the others.
	customRanker *ranker.Ranker
	// sectionRanker serves the sums and charts of sections, which can take much longer than a ranking.
	sectionRanker *ranker.Ranker
	lanes         *ranker.Lanes   // for the lists of callers with a key
	stopping      <-chan struct{} // closed when the gateway stops
}

// Run serves until ctx is done. Then it refuses new clients, closes all sessions, finishes the requests
// that have begun, and returns nil. Run does not need Kafka to start, and goes on while Kafka is unreachable. It
// fails only if cfg is invalid, the listener fails, or the sessions do not end in time.
func Run(ctx context.Context, cfg Config) error {
	// If the options for Kafka are invalid, the parts that use them say so.
	links, err := reach.WatchFor("distributed-counter-gateway", cfg.Brokers, cfg.Kafka)
	if err == nil {
		defer links.Close()
		cfg.Kafka = slices.Concat(cfg.Kafka, links.Options())
	}
	g, err := newGateway(cfg)
	if err != nil {
		_ = cfg.Listener.Close()
		return err
	}
	if links != nil {
		links.Need(g.cfg.needs())
	}
	parts, ctx := errgroup.WithContext(ctx)
	g.stopping = ctx.Done()
	g.rooms.stopping = ctx.Done()
	parts.Go(func() error {
		g.feed.Run(ctx)
		return nil
	})
	parts.Go(func() error { return g.trends.run(ctx) })
	parts.Go(func() error { return g.hub.Run(ctx) })
	parts.Go(func() error { return g.streams.Run(ctx) })
	parts.Go(func() error { g.ranker.Run(ctx); return nil })
	parts.Go(func() error { g.customRanker.Run(ctx); return nil })
	parts.Go(func() error { g.sectionRanker.Run(ctx); return nil })
	parts.Go(func() error { return g.io.Run(ctx) })
	parts.Go(func() error { return g.replicas.Run(ctx) })
	// Reads that have begun may need a lookup, so the owners are tracked until the last request has ended.
	serving, served := context.WithCancel(context.WithoutCancel(ctx))
	if g.owners != nil {
		parts.Go(func() error { return g.owners.Run(serving) })
	}
	parts.Go(func() error { defer served(); return g.serve(ctx) })
	return parts.Wait()
}

// needs names the topics and the groups that a gateway reads or observes.
func (c *Config) needs() reach.Needs {
	needs := reach.Needs{Topics: append([]string{c.Topics.Live}, c.Topics.Aggregations[:]...)}
	if c.Group != "" {
		needs.Topics = append(needs.Topics, c.Topics.Ingestion, c.Topics.Repartition)
		needs.Groups = []string{c.Group, schema.CountGroup(c.Group)}
	}
	if c.Viewers.On {
		needs.Topics = append(needs.Topics, c.Viewers.Intents)
		needs.Groups = append(needs.Groups, c.Viewers.Group)
	}
	return needs
}

func newGateway(cfg Config) (*gateway, error) {
	if cfg.LocalGuests == nil {
		cfg.LocalGuests = func(*http.Request) *auth.Verifier { return nil }
	}
	files := cfg.fitInto(openfiles.Limit())
	g := &gateway{cfg: cfg, cors: cors{remote.NewOrigins(cfg.Origins)}}
	var err error
	if g.verifier, err = auth.New(cfg.Auth); err != nil {
		return nil, err
	}
	if g.page, err = page.New(cfg.Page, cfg.Generator); err != nil {
		return nil, err
	}
	g.replicas = replicas.New(replicas.Config{Peers: cfg.Peers, MaxForwards: cfg.MaxClients, Log: cfg.Log})
	if cfg.Viewers.On {
		g.owners = owners.New(owners.Config{
			Viewers: cfg.Viewers, Brokers: cfg.Brokers, Kafka: cfg.Kafka, Dial: cfg.DialProcessor, Log: cfg.Log,
			CommitInterval: cfg.CommitInterval,
		})
	}
	g.hub = followers.NewHub(cfg.EventNames)
	g.rooms = &rooms{maxRooms: cfg.MaxRooms, verifier: g.verifier, hub: g.hub, metrics: newRoomMetrics(cfg.Metrics)}
	g.trends = newTrends(g.hub, g.trending)
	engine := cfg.engine()
	engine.Replica, engine.Foreign = g.replicas.Name(), g.replicas.Forward
	g.io = socketio.New(socketio.Config{
		Engine:     engine,
		Namespaces: map[string]socketio.Handler{"/": g.rooms},
	})
	g.io.Roster().Refused = logRefusals(cfg.Log)
	g.streams = sse.NewServer(g.io.Roster(), pingInterval)
	g.conns = limits.NewConnections(cfg.connections(files), g.io.Roster(), g.replicas.IsPeer, cfg.Metrics)
	g.ready = &readiness{health: cfg.Health, state: func() status.State { return g.feed.State() }}
	g.feed, err = feed.New(feed.Config{
		Brokers: cfg.Brokers, Topics: cfg.Topics, Pane: cfg.Pane, Audience: g.hub,
		Group: cfg.Group, Changed: g.stateChanged, Log: cfg.Log, Metrics: cfg.Metrics, Kafka: cfg.Kafka,
		HistoryBytes: cfg.HistoryBytes, Store: cfg.Store, Tracer: cfg.Tracer, Viewers: cfg.Viewers,
		CommitInterval: cfg.CommitInterval, BackfillDir: cfg.BackfillDir, Health: g.ready,
	})
	if err != nil {
		return nil, err
	}
	g.hub.Source, g.rooms.all = g.feed, g.io.Namespace("/")
	rankings := ranker.Config{Data: g.feed, Pane: cfg.Pane, Now: func() (time.Time, status.Status) {
		s := g.feed.Status()
		_, now := historyOf(s)
		return now, s
	}}
	g.ranker = ranker.New(rankings)
	rankings.Bounded = true
	g.customRanker = ranker.New(rankings)
	g.sectionRanker = ranker.New(rankings)
	g.lanes = ranker.NewLanes(max(runtime.GOMAXPROCS(0)/4, 1), rankingPatience) // its four lanes may fill the cores
	g.metrics = newMetrics(cfg.Metrics, g)
	return g, nil
}

// stateChanged reports a change of the feed's state to the clients and to the health check.
func (g *gateway) stateChanged() {
	g.hub.StateChanged()
	g.ready.stateChanged()
}

// serve answers requests until ctx is done, and then finishes those that have begun.
func (g *gateway) serve(ctx context.Context) error {
	server := &http.Server{
		Handler:           g,
		ReadHeaderTimeout: 5 * time.Second, // no ReadTimeout: it would cut off long polls; see limits.Body
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    maxRequest(g.cfg.longestList()),
		ErrorLog:          slog.NewLogLogger(g.cfg.Log.Handler(), slog.LevelDebug),
		ConnContext:       g.conns.Accept,
		ConnState:         g.conns.Change,
	}
	g.cfg.Log.Info("gateway is listening", "addr", g.cfg.Listener.Addr().String())
	serving, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	defer context.AfterFunc(ctx, func() {
		g.ready.NotReady("shutting down")
		stop()
	})()
	if err := respond.Serve(serving, server, g.cfg.Listener, shutdownTimeout); err != nil {
		return fmt.Errorf("serve the gateway: %w", err)
	}
	return nil
}
