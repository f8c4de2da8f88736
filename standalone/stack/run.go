package stack

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/functions/api"
	"distributed-counter/gateway/server"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/rocksdb"
	"distributed-counter/processor/state"
	"distributed-counter/standalone/internal/broker"
	"distributed-counter/web"
)

// Config configures [Run]. Process must be set.
type Config struct {
	Process *process.Process
	// Show, if not nil, shows the counts, or does anything else that needs a
	// running stack. It is called when the parts start, before they are ready, and runs
	// until its context ends. If it returns an error, the stack stops.
	Show func(context.Context, Place) error
	// Free returns the free bytes on the disk of the data directory. If Free is nil, the
	// operating system is asked.
	Free func(dir string) (uint64, error)
	// SegmentBytes is passed to [broker.Config]. The smaller it is, the more often the broker
	// cleans, that is, deletes and compacts old data.
	SegmentBytes int64
	// MemoryBytes is passed to [broker.Config]. If it is not 0, each Run counts from zero.
	MemoryBytes int64
}

// shownVideos is how many videos a [Place] has at most.
const shownVideos = 10_000

// Place holds the addresses of a running stack.
type Place struct {
	API    string          // the API's address; all addresses have the form host:port
	Page   string          // the address of the gateway, which serves the page
	Kafka  []string        // the address of the embedded broker
	Admin  string          // the address for health checks and metrics
	Videos []api.Video     // the first videos that the API lists
	Ready  <-chan struct{} // closed once the stack counts likes
}

// Run counts likes until ctx ends. Then it answers all requests that have begun,
// finishes open transactions, writes all data to disk and returns nil. The next Run
// on the same data directory continues where this one stopped. If Run fails, its error
// message is a single line that states what the user should do.
//
// If the data folder is removed, moved or replaced, Run fails at once, and leaves the parts as they are. The program
// must then exit.
func Run(ctx context.Context, cfg Config) error {
	p := cfg.Process
	s := &p.Settings
	// The gateway and the processor are in this process, so nobody else needs to know their secret.
	s.Viewers.Standalone, s.Viewers.Secret = true, cmp.Or(s.Viewers.Secret, rand.Text())
	if cfg.MemoryBytes > 0 {
		// Files would keep their counts after the broker has lost its topics.
		s.Store, s.GatewayDir = "memory", "off"
	}
	dir, err := state.OpenDir(s.DataDir, pipeline.StoreConfig(*s, rocksdb.Engine()))
	if err != nil {
		return err
	}
	k := new(keeper)
	defer k.watch.Close()
	s.DataDir, err = filepath.Abs(dir.Path())
	if err == nil && cfg.MemoryBytes == 0 {
		err = k.watch.Add(filepath.Join(s.DataDir, "lock"))
	}
	if err != nil {
		return errors.Join(err, dir.Close())
	}
	return k.run(ctx, s.DataDir, func(ctx context.Context) error {
		return errors.Join(cfg.runBroker(ctx, k, dir), dir.Close())
	})
}

// runBroker opens the ports and the broker, and runs the other parts on them.
func (c *Config) runBroker(ctx context.Context, k *keeper, dir *state.Dir) error {
	p := c.Process
	s := &p.Settings
	defer context.AfterFunc(ctx, dir.Interrupt)()
	guard := pipeline.DiskGuard(p, k.hold(c.Free))
	// The broker cannot start on a full disk, and all other parts need the broker.
	if err := guard.Peek(); err != nil {
		return err
	}
	on, err := listen(s)
	if err != nil {
		return err
	}
	defer on.close()
	topics := filepath.Join(s.DataDir, "kafka")
	if files, _ := os.ReadDir(topics); len(files) == 0 && c.MemoryBytes == 0 {
		p.Log.Info("the data folder is new or empty, so all counts start from zero: "+
			"to continue with earlier counts, set COUNTER_DATA_DIR to their folder", "data", s.DataDir)
	}
	kafka, err := broker.Open(on.kafka, broker.Config{
		Dir: topics, Space: guard.Err, Log: p.Log, Watch: &k.watch,
		SegmentBytes: c.SegmentBytes, MemoryBytes: c.MemoryBytes,
	})
	if err != nil {
		return err
	}
	defer kafka.Close()
	useEmbedded(p, kafka)
	return c.run(ctx, k, on, kafka, dir, guard)
}

// useEmbedded makes all parts use the embedded broker, which is a single broker
// without TLS or SASL.
func useEmbedded(p *process.Process, b *broker.Broker) {
	s := &p.Settings
	if !s.BrokersAreEmbedded() {
		p.Log.Warn("KAFKA_BROKERS is ignored, because this program always uses its embedded Kafka broker",
			"name", "KAFKA_BROKERS", "brokers", s.Brokers)
	}
	s.Brokers, s.Replication = []string{b.Addr()}, 1
	// Turn off the short commit interval. More transactions would write more records, and each of their
	// batches costs memory in the embedded broker.
	s.ShortInterval = 0
	// The broker closes all connections during a cleaning. Without AlwaysRetryEOF, a client whose
	// new connection is closed would assume that SASL is missing, and give up.
	p.Kafka = append(slices.Clone(p.Observe), kgo.AlwaysRetryEOF())
}

// run runs the parts and returns when all have stopped. The broker is closed after
// run returns, so that the parts can finish open transactions.
func (c *Config) run(
	ctx context.Context, k *keeper, on *ports, kafka *broker.Broker, dir *state.Dir, guard *state.Guard,
) error {
	p := c.Process
	apiConfig, err := api.ConfigFrom(p.Settings, p.Log)
	if err != nil {
		return err
	}
	apiConfig.Kafka, apiConfig.Registerer, apiConfig.Tracer = p.Kafka, p.Registry, p.Tracer
	if apiConfig.LocalGuests, err = localGuests(p.Settings); err != nil {
		return err
	}
	counter := pipeline.ConfigFrom(p, dir, guard, rocksdb.Engine())
	// Counting must wait while the disk is full, even with stores in memory, because the embedded broker
	// writes to that disk.
	counter.Hold = guard.Err
	gateway := server.ConfigFrom(p)
	gateway.Listener, gateway.Page = on.gateway, web.Page()
	if k.watch.Gone() { // the broker may have loaded for long
		return nil // the keeper reports it
	}
	closeFolder, err := server.UseFolder(p, &gateway)
	if err != nil {
		return err
	}
	defer closeFolder()
	if err := handOverBackfill(p); err != nil {
		return err
	}
	gateway.LocalGuests = apiConfig.LocalGuests
	if rest, found := strings.CutPrefix(gateway.APIURL, ":0/"); found { // port 0: fill in the port that the system chose
		_, port, _ := net.SplitHostPort(on.api.Addr().String())
		gateway.APIURL = ":" + port + "/" + rest
	}
	likes, err := api.New(apiConfig)
	if err != nil {
		return err
	}
	apiConfig.Auth.WarnIfClosed(apiConfig.Viewers)
	ready := make(chan struct{})
	place := Place{
		API: on.api.Addr().String(), Page: on.gateway.Addr().String(), Kafka: p.Settings.Brokers,
		Admin: p.AdminAddr(), Videos: apiConfig.Videos.First(shownVideos), Ready: ready,
	}

	erasing := p.Health.Check("eraser")
	p.Opened()
	// The group keeps the first error. Its context only tells the keeper of it, who decides whether the others stop.
	parts, failed := errgroup.WithContext(context.Background())
	context.AfterFunc(failed, k.stop)
	parts.Go(func() error { guard.Run(ctx); return nil })
	parts.Go(func() error {
		// The broker begins to clean its data only once the stack is ready. A cleaning closes all
		// connections, so an earlier cleaning could make the parts fail to start.
		select {
		case <-ready:
			return kafka.Run(ctx, p.Settings.Pane)
		case <-ctx.Done():
			return nil
		}
	})
	parts.Go(func() error { return pipeline.Run(ctx, counter) })
	parts.Go(func() error {
		defer likes.Close()
		return likes.Serve(ctx, on.api)
	})
	parts.Go(func() error { return server.Run(ctx, gateway) })
	parts.Go(func() error { return warm(ctx, likes, p.Health, ready) })
	parts.Go(func() error { recordShares(ctx, p, ready); return nil })
	parts.Go(func() error { return runEraser(ctx, p, erasing) })
	if c.Show != nil {
		parts.Go(func() error { return k.show(ctx, func(ctx context.Context) error { return c.Show(ctx, place) }) })
	}
	return parts.Wait()
}

// warm waits until the processor has its partitions. Then it opens the API's connections to
// Kafka, and closes the channel ready.
func warm(ctx context.Context, likes *api.API, health *admin.Health, ready chan<- struct{}) error {
	const often = 20 * time.Millisecond
	for began := time.Now(); !counting(health.Report(), time.Since(began) < viewerPatience); {
		if !wait.Sleep(ctx, often) {
			return nil
		}
	}
	// On a busy machine, the broker may miss a short COUNTER_API_DEADLINE.
	const patience = 10 * time.Second
	err := likes.Warm(ctx)
	for began := time.Now(); err != nil && time.Since(began) < patience; err = likes.Warm(ctx) {
		time.Sleep(often)
	}
	if err != nil {
		return err
	}
	if ctx.Err() == nil {
		health.Check("api").Ready()
		close(ready)
	}
	return nil
}

// viewerPatience is how long the start waits for VIEWER and the eraser, without which anonymous likes are counted.
const viewerPatience = 10 * time.Second

// counting reports whether COUNT has registered its check, and all checks are ready. The checks of VIEWER and the
// eraser matter only if withAll is set.
func counting(r admin.Report, withAll bool) bool {
	waits := func(c admin.CheckReport) bool {
		return c.State != "ready" && (withAll || c.Name != "viewer" && c.Name != "eraser")
	}
	return !slices.ContainsFunc(r.Checks, waits) &&
		slices.ContainsFunc(r.Checks, func(c admin.CheckReport) bool { return c.Name == "count" })
}

// ports holds the listeners. They are opened before any part starts. So if an address
// is in use, the start fails at once, with an error of one line.
type ports struct{ kafka, api, gateway net.Listener }

func listen(s *settings.Settings) (*ports, error) {
	p := new(ports)
	apiAddr, gatewayAddr := s.ListenAddrs()
	for _, l := range []struct {
		on         *net.Listener
		name, addr string
	}{
		{&p.kafka, "COUNTER_KAFKA_ADDR", s.KafkaAddr},
		{&p.api, "COUNTER_API_ADDR", apiAddr},
		{&p.gateway, "COUNTER_GATEWAY_ADDR", gatewayAddr},
	} {
		var err error
		if *l.on, err = settings.Listen(l.name, l.addr); err != nil {
			p.close()
			return nil, err
		}
	}
	return p, nil
}

// close closes all listeners. A part may already have closed its own listener.
func (p *ports) close() {
	for _, l := range []net.Listener{p.kafka, p.api, p.gateway} {
		if l != nil {
			_ = l.Close()
		}
	}
}
