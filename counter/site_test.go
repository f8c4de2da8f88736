package main

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/counter/internal/inspect"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
)

// site is a Kafka cluster with processors, all under fake time. Tests use it to try the remedies
// that the commands, the API and the gateway print. The tests are in this package because they run
// commands such as "counter audit", and other packages cannot import package main.
type site struct {
	fleettest.Fleet
	net        kfake.VirtualNetwork
	routes     *kafkatest.Routes // if not nil, the programs reach net through it
	faulty     *outage.Network   // likewise
	topics     likes.Topics
	environ    []string            // the environment of the commands and the processors
	log        fleettest.Log       // the log of the processors and gateways
	away       atomic.Bool         // true while the broker cannot be reached
	stores     *fleettest.Disks    // the stores of the first processor
	pairStores pipeline.PairStores // of the processors with viewers; if nil, each gets new ones
	totals     string              // the running counts that a procedure has saved
	running    []func()            // functions that stop the processors

	hooks   []kgo.Hook           // hooks for the Kafka clients of the next command
	sends   func(request []byte) // sees the requests of the next command
	input   io.Reader            // the input of the next command; if nil, the command reads "yes"
	rots    bool                 // commands read through a [rottingConn]
	sent    int64                // likes of "cat" that must be counted
	partial bool                 // Kafka lacks likes that were counted, so an audit is expected to fail
}

// underFakeTime runs a test on one thread. A site mostly hands requests from goroutine to goroutine, and waking a
// second thread for each of them costs half as much again.
func underFakeTime(t *testing.T, test func(*testing.T)) {
	t.Setenv("GOMAXPROCS", "1") // refuses a parallel test, whose neighbors would lose their threads too
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, test)
}

// inSite runs a test in a site whose running processor has counted seven likes. Five of
// them are in a final count.
func inSite(t *testing.T, test func(*site), kafka ...kfake.Opt) {
	underFakeTime(t, func(t *testing.T) {
		s := newSite(t)
		s.startKafka(kafka...)
		defer s.close()
		s.start()
		s.like(5)
		time.Sleep(10 * time.Second)
		s.like(2)
		time.Sleep(2 * time.Second)
		test(s)
	})
}

// inEmptySite runs a test in a site without likes, whose running processor has the stage VIEWER.
func inEmptySite(t *testing.T, test func(*site)) {
	underFakeTime(t, func(t *testing.T) {
		s := newSite(t)
		s.set("COUNTER_PANE=1s")
		s.startKafka()
		defer s.close()
		pairSite{s}.launchWithViewers(time.Second)
		time.Sleep(5 * time.Second)
		test(s)
	})
}

func newSite(t *testing.T) *site {
	// A closed client does not wait for its last read or dial, which may be asleep. Fake time stops with the test.
	t.Cleanup(func() { time.Sleep(time.Minute) })
	return &site{T: t, topics: likes.DefaultTopics(), environ: []string{
		"KAFKA_BROKERS=localhost:9092", "COUNTER_PANE=10s", "COUNTER_ADMIN_ADDR=127.0.0.1:0",
		"COUNTER_KAFKA_SASL=plain", "COUNTER_KAFKA_USER=admin", "COUNTER_KAFKA_PASSWORD=admin",
	}}
}

func (s *site) close() {
	s.stop()
	s.Client.Close()
	if s.Failed() {
		s.Logf("the log:\n%s", s.log.All())
	}
}

// startKafka starts a Kafka without topics. Its user "guest" has no permissions.
func (s *site) startKafka(opts ...kfake.Opt) {
	s.Kafka = kafkatest.StartOn(s.T, &s.net, append(opts, kfake.ListenFn(s.listen), kfake.EnableSASL(),
		kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", "admin"), kfake.User("PLAIN", "guest", "guest"))...)
	s.Client = s.client(kgo.DisableIdempotentWrite())
	s.stores, s.sent = new(fleettest.Disks), 0
}

// kafka returns the options with which programs reach the broker.
func (s *site) kafka() []kgo.Opt {
	return []kgo.Opt{kgo.Dialer(s.dial), kgo.SASL(plain.Auth{User: "admin", Pass: "admin"}.AsMechanism())}
}

// client returns a client that writes each record to the partition that the record names.
func (s *site) client(more ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(slices.Concat(s.kafka(), more, []kgo.Opt{kgo.SeedBrokers("localhost:9092"), kgo.Dialer(s.net.DialContext),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(100 * time.Millisecond)})...)
	s.Must(err)
	return cl
}

func (s *site) listen(network, addr string) (net.Listener, error) {
	if s.routes != nil {
		return s.routes.Listen(network, addr)
	}
	l, err := s.net.Listen(network, addr)
	return localListener{l}, err
}

// localListener makes the broker report that its clients are on this machine. Otherwise
// "counter status" would not request the health of a processor whose admin address is a loopback address.
type localListener struct{ net.Listener }

func (l localListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return localConn{conn}, err
}

type localConn struct{ net.Conn }

func (localConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

func (s *site) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	if s.faulty != nil {
		return s.faulty.Dial(ctx, network, addr)
	}
	if s.routes != nil {
		conn, err := s.routes.Dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return &siteConn{conn, s}, nil
	}
	conn, err := s.net.DialContext(ctx, network, addr)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	if s.away.Load() {
		conn.Close()
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	return &siteConn{conn, s}, nil
}

func (s *site) dialAsCommand(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := s.dial(ctx, network, addr)
	if err == nil && s.rots {
		conn = rottingConn{conn}
	}
	return conn, err
}

// siteConn is a connection that breaks while [site.away] is true. Each read takes a millisecond.
// That delay keeps fake time moving: fake time advances only while all goroutines wait, but Kafka's
// client repeats some requests without a pause.
type siteConn struct {
	net.Conn
	s *site
}

func (c *siteConn) Read(b []byte) (int, error) {
	time.Sleep(time.Millisecond)
	return c.Conn.Read(b)
}

func (c *siteConn) Write(b []byte) (int, error) {
	if c.s.away.Load() {
		c.Close()
	}
	return c.Conn.Write(b)
}

// set changes settings. Each argument has the form NAME=value. Processors get the new values at
// their next start.
func (s *site) set(settings ...string) { s.environ = append(s.environ, settings...) }

// processor returns the configuration of a processor with the site's settings.
func (s *site) processor() pipeline.Config {
	v, _, err := settings.Load(s.environ)
	s.Must(err)
	stores := s.stores
	if len(s.running) > 0 {
		stores = new(fleettest.Disks)
	}
	return pipeline.Config{
		Shared: settings.Shared{
			Brokers: []string{"localhost:9092"}, Group: v.Group, Topics: v.Topics, Pane: v.Pane,
			CommitInterval: time.Second, // rare commits save CPU
		},
		IngestionPartitions: v.IngestionPartitions, RepartitionPartitions: v.RepartitionPartitions, OutputPartitions: v.OutputPartitions,
		Replication: 1, IngestionRetention: v.IngestionRetention, Grace: v.Grace, IdleAfter: v.IdleAfter, NewNames: v.NewNames,
		LiveInterval: time.Second, LiveBudget: v.LiveBudget, TransactionTimeout: v.TransactionTimeout,
		PeerAddr:     "off", // so fetches and heartbeats are as rare as commits
		Uncompressed: true, Client: s.kafka(),
		Keys: window.KeyConfig{Window: v.DedupeWindow, Most: 1 << 10}, Memory: fleettest.Memory,
		Stores: stores, Health: new(fleettest.Health), Metrics: prometheus.NewRegistry(), Log: s.logger(),
	}
}

func (s *site) logger() *slog.Logger { return slog.New(slog.NewTextHandler(&s.log, nil)) }

// start starts a processor, and gives it time to begin its work.
func (s *site) start() {
	s.launch(s.processor())
	time.Sleep(5 * time.Second)
}

func (s *site) launch(cfg pipeline.Config) { s.running = append(s.running, fleettest.Start(s.T, cfg)) }

// stop stops all processors.
func (s *site) stop() {
	for _, stop := range s.running {
		stop()
	}
	s.running = nil
}

func (s *site) restart() {
	s.stop()
	s.start()
}

// refuses runs a processor, and checks that it fails with an error that contains the given remedy.
// It returns the whole message.
func (s *site) refuses(remedy string) string {
	s.Helper()
	err := fleettest.RunFor(s.T, s.processor(), time.Minute)
	if err == nil || !strings.Contains(err.Error(), remedy) {
		s.Fatalf("a processor ended with %v, want an error with %q", err, remedy)
	}
	return err.Error()
}

func (s *site) like(n int) {
	s.Helper()
	for range n {
		s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat")})
		s.sent++
	}
}

// likeEach gives each of the videos a like.
func (s *site) likeEach(videos ...string) {
	s.Helper()
	for _, video := range videos {
		s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte(video)})
	}
}

// likeDog gives a second video a like, and waits until it is summed.
func (s *site) likeDog() {
	s.likeEach("dog")
	time.Sleep(2 * time.Second)
}

func (s *site) deleteTopic(topic string) {
	s.Helper()
	s.Must(s.Kafka.DeleteTopic(topic))
	s.Client.PurgeTopicsFromClient(topic)
}

// fault makes Kafka refuse requests about a topic until the returned function is called.
func (s *site) fault(key kmsg.Key, f kfake.Fault) (end func()) {
	f.Keys, f.Count = []kmsg.Key{key}, -1
	return s.Kafka.Fault(f).Remove
}

// execute runs a command line, and returns its exit status and all that it printed, with
// single spaces between the words. A command with --watch is stopped after five seconds.
func (s *site) execute(command string) (status int, printed string) {
	limit := 10 * time.Minute
	if strings.HasSuffix(command, "watch") {
		limit = 5 * time.Second
	}
	ctx, cancel := context.WithTimeout(s.Context(), limit)
	defer cancel()
	var out fleettest.Log
	sends := s.sends
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := s.dialAsCommand(ctx, network, addr)
		if err != nil || sends == nil {
			return conn, err
		}
		return watchedConn{conn, sends}, nil
	}
	c := &console{in: s.input, out: &out, err: &out, environ: s.environ, network: []kgo.Opt{kgo.Dialer(dial), kgo.WithHooks(s.hooks...)}}
	s.input, s.hooks, s.sends = nil, nil, nil
	if c.in == nil {
		c.in = strings.NewReader("yes\n")
	}
	status = runOnce(ctx, strings.Fields(command), c)
	return status, strings.Join(strings.Fields(out.All()), " ")
}

// runOnce is like run, and then lets go of the site. Cobra keeps each flag with a completion for good, and so the console.
func runOnce(ctx context.Context, args []string, c *console) int {
	status := run(ctx, args, c)
	c.network, c.kafka, c.opened = nil, nil, nil
	return status
}

// executeApart runs a command without an input, and returns its output and its error output as they were printed.
func (s *site) executeApart(args ...string) (status int, out, errOut string) {
	var stdout, stderr fleettest.Log
	c := &console{in: strings.NewReader(""), out: &stdout, err: &stderr, environ: s.environ, network: []kgo.Opt{kgo.Dialer(s.dialAsCommand)}}
	status = run(s.Context(), args, c)
	return status, stdout.All(), stderr.All()
}

// await repeats a command for up to five minutes, until the given function returns true.
// The result is what the command printed last.
func (s *site) await(command, want string, done func(status int, printed string) bool) string {
	s.Helper()
	for end := time.Now().Add(5 * time.Minute); ; time.Sleep(3 * time.Second) {
		status, printed := s.execute(command)
		if done(status, printed) {
			return printed
		}
		if time.Now().After(end) {
			s.Fatalf("counter %s: status %d, want %s: %s", command, status, want, printed)
		}
	}
}

// prints waits until a command prints a text, and returns all that it printed.
func (s *site) prints(command, text string) string {
	s.Helper()
	return s.await(command, "the text "+text, func(_ int, printed string) bool { return strings.Contains(printed, text) })
}

// works waits until a command succeeds, and returns what it printed.
func (s *site) works(command string) string {
	s.Helper()
	return s.await(command, "0", func(status int, _ string) bool { return status == exitGood })
}

// recount starts a processor if none runs, and sends another like. It checks that each like
// is counted once.
func (s *site) recount() {
	s.Helper()
	if len(s.running) == 0 {
		s.start()
	}
	s.like(1)
	time.Sleep(20 * time.Second)
	var got inspect.Inspection
	s.await("inspect cat -o json", "all likes in final counts", func(status int, printed string) bool {
		return status == exitGood && json.Unmarshal([]byte(printed), &got) == nil && got.Published >= s.sent
	})
	if got.Published != s.sent || got.Open != 0 {
		s.Errorf("%d likes are published and %d open, want %d and 0", got.Published, got.Open, s.sent)
	}
	if status, printed := s.execute("audit"); status != exitGood && !s.partial {
		s.Errorf("counter audit: status %d: %s", status, printed)
	}
}
