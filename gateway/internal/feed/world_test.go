package feed_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

const pane = time.Minute

// world is a Kafka in memory, in a synctest bubble with fake time. It serves as the
// Audience and the Health of the feeds that it starts.
type world struct {
	*testing.T
	net     kfake.VirtualNetwork
	cluster *kafkatest.Cluster
	topics  likes.Topics
	client  *kgo.Client // writes records as a processor would
	start   time.Time
	guarded bool // the broker requires a login
	history int  // Config.HistoryBytes
	store   kv.Store
	viewers pairs.Config
	metrics prometheus.Registerer

	mu     sync.Mutex // guards the fields below
	away   bool
	conns  []net.Conn
	notes  []string // the calls to the audience since the last check
	logged []string // log lines
	ready  string
}

// inWorld calls f in a world. Any further arguments are additional options for the world's Kafka.
func inWorld(t *testing.T, f func(w *world), opts ...kfake.Opt) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, topics: likes.DefaultTopics(), start: time.Now(), ready: "starting", guarded: len(opts) > 0}
		w.startKafka(opts...)
		w.client = w.newClient()
		f(w)
	})
}

func (w *world) startKafka(opts ...kfake.Opt) {
	w.Helper()
	w.cluster = kafkatest.StartOn(w.T, &w.net, opts...)
}

func (w *world) newClient(opts ...kgo.Opt) *kgo.Client {
	w.Helper()
	return w.cluster.Client(append(opts, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), w.login("admin"))...)
}

// login returns the option to log in as a user. The password is the same as the user's name.
func (w *world) login(user string) kgo.Opt {
	if !w.guarded {
		return kgo.SASL()
	}
	return kgo.SASL(plain.Auth{User: user, Pass: user}.AsMechanism())
}

// reconnect replaces w.client, because the old client still has the ids of topics
// that were deleted.
func (w *world) reconnect() {
	w.client.Close()
	w.client = w.newClient()
}

// create creates the topics, with three partitions for running counts and one
// partition for each topic of final counts.
func (w *world) create() {
	w.Helper()
	admin := kadm.NewClient(w.client)
	for name, n := range map[string]int32{w.topics.Live: 3, w.topics.Aggregations[0]: 1, w.topics.Aggregations[1]: 1, w.topics.Aggregations[2]: 1} {
		if _, err := admin.CreateTopic(context.Background(), n, 1, nil, name); err != nil {
			w.Fatal(err)
		}
	}
}

// feed starts a feed. The returned function stops it and checks that Run returns nil.
func (w *world) feed() (*feed.Feed, func()) {
	w.Helper()
	return w.feedOf("")
}

// feedOf is like feed, but the feed also observes the processors of the given group.
func (w *world) feedOf(group string) (*feed.Feed, func()) {
	w.Helper()
	f, err := feed.New(feed.Config{
		Brokers: w.cluster.ListenAddrs(), Topics: w.topics, Group: group, Pane: pane, Audience: w, Health: w,
		HistoryBytes: w.history, Store: w.store, Viewers: w.viewers, Log: slog.New(slog.NewTextHandler(w, nil)),
		Kafka: []kgo.Opt{kgo.Dialer(w.dial), w.login("gateway")}, Metrics: w.metrics,
	})
	if err != nil {
		w.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		f.Run(ctx)
		close(done)
	}()
	return f, func() {
		cancel()
		<-done
	}
}

// video returns the counts of a video. The stores of these tests do not fail.
func video(f *feed.Feed, id likes.VideoID) counts.Video {
	v, err := f.Counts().Video(id)
	if err != nil {
		panic(err)
	}
	return v
}

// history returns the history of a video. The stores of these tests do not fail.
func historyOf(f *feed.Feed, window int, id likes.VideoID, from, to time.Time) history.Series {
	h, err := f.History().Chart(id, history.Chart{Window: window, From: from, To: to}, time.Now())
	if err != nil {
		panic(err)
	}
	return h
}

// dial connects the feed to Kafka, unless the network is cut.
func (w *world) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.away {
		return nil, fmt.Errorf("no route to %s", addr)
	}
	c, err := w.net.DialContext(ctx, network, addr)
	w.conns = append(w.conns, c)
	return c, err
}

func (w *world) cut(away bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.away = away
	if away {
		for _, c := range w.conns {
			if c != nil {
				c.Close()
			}
		}
		w.conns = nil
	}
}

func (w *world) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.notes = append(w.notes, fmt.Sprintf(format, args...))
}

// Running, Final and CaughtUp implement feed.Audience.
func (w *world) Running(l likes.RunningCounts) int {
	w.note("running %s %d of %d", l.Video, l.Windows[0].Count, l.Total)
	return 1
}
func (w *world) Final(i int, f likes.Final) {
	w.note("final %s %s %d of %d", likes.Windows[i].Name, f.Video, f.Count, f.Total)
}
func (w *world) CaughtUp() { w.note("caught up") }

// Ready and NotReady implement feed.Health.
func (w *world) Ready()                 { w.setReady("") }
func (w *world) NotReady(reason string) { w.setReady(reason) }
func (w *world) setReady(reason string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ready = reason
}
func (w *world) unready() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ready
}

// Write receives log lines.
func (w *world) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logged = append(w.logged, string(line))
	return len(line), nil
}

// lines returns the number of log lines that contain a text.
func (w *world) lines(text string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := 0
	for _, l := range w.logged {
		if strings.Contains(l, text) {
			n++
		}
	}
	return n
}

// received checks the calls that the audience has received since the last check.
func (w *world) received(want ...string) {
	w.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if fmt.Sprintf("%q", w.notes) != fmt.Sprintf("%q", want) {
		w.Errorf("the audience received %q, want %q", w.notes, want)
	}
	w.notes = nil
}

// running publishes running counts of the current windows, with the same count in each.
func (w *world) running(id likes.VideoID, count, total uint64) {
	w.Helper()
	w.produce(w.liveRecord(id, count, total))
}

func (w *world) liveRecord(id likes.VideoID, count, total uint64) *kgo.Record {
	now := time.Now()
	l := likes.RunningCounts{Video: id, Total: int64(total), AsOf: now.UTC()}
	for i, window := range likes.Windows {
		first := window.First(likes.PaneOf(now.UnixMilli(), pane))
		l.Windows[i] = likes.WindowCount{Start: first.Start(pane), End: (first + likes.Pane(window.Panes)).Start(pane), Count: count}
	}
	return &kgo.Record{Topic: w.topics.Live, Partition: int32(likes.Partition([]byte(id), 3)), Key: []byte(id), Value: l.Append(nil)}
}

// final publishes a final count of the window that ends where the current pane begins.
func (w *world) final(i int, id likes.VideoID, count, total uint64) {
	w.Helper()
	end := likes.PaneOf(time.Now().UnixMilli(), pane)
	f := likes.Final{Type: likes.Windows[i].Name, Video: id, Count: count, Total: int64(total),
		Start: (end - likes.Pane(likes.Windows[i].Panes)).Start(pane), End: end.Start(pane)}
	w.produce(&kgo.Record{Topic: w.topics.Aggregations[i], Key: []byte(id), Value: f.Append(nil)})
}

func (w *world) produce(r *kgo.Record) {
	w.Helper()
	if err := w.client.ProduceSync(context.Background(), r).FirstErr(); err != nil {
		w.Fatal(err)
	}
}
