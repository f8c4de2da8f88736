package api_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/functions/api"
	"distributed-counter/internal/testing/kafkatest"
)

// world connects an API to Kafka over a virtual network. Tests can start and stop
// Kafka. A world is used with package synctest, so that no test waits for real time.
type world struct {
	t      *testing.T
	net    kfake.VirtualNetwork
	frozen atomic.Bool // existing connections discard what is written
	mute   atomic.Bool // all connections discard what is written
	api    *api.API
	log    bytes.Buffer
	made   atomic.Int32 // number of Kafka clients
}

const deadline = 4 * time.Second

func newWorld(t *testing.T, change func(*api.Config)) *world {
	w := &world{t: t}
	cfg := api.Config{
		Deadline: deadline,
		Brokers:  []string{"localhost:9092"},
		Log:      slog.New(slog.NewJSONHandler(&w.log, nil)),
		Kafka:    []kgo.Opt{kgo.Dialer(w.dial), kgo.WithHooks(w)},
	}
	if change != nil {
		change(&cfg)
	}
	w.api = newAPI(t, cfg)
	return w
}

// OnNewClient counts the Kafka clients.
func (w *world) OnNewClient(*kgo.Client) { w.made.Add(1) }

func (w *world) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := w.net.DialContext(ctx, network, address)
	if err != nil { // return the error that a real network would give
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	w.frozen.Store(false)
	return &freezable{Conn: conn, world: w}, nil
}

// freezable is a connection that can die unnoticed, as while a Lambda is frozen:
// writes succeed, but no answer arrives.
type freezable struct {
	net.Conn
	world *world
	dead  atomic.Bool
}

func (f *freezable) Write(b []byte) (int, error) {
	if f.world.frozen.Load() || f.world.mute.Load() || f.dead.Load() {
		f.dead.Store(true)
		return len(b), nil
	}
	return f.Conn.Write(b)
}

// start starts Kafka with the given topics.
func (w *world) start(topics ...string) *kfake.Cluster {
	w.t.Helper()
	return kafkatest.StartOn(w.t, &w.net, kfake.SeedTopics(3, topics...), kfake.SleepOutOfOrder()).Cluster
}

// hang delays each produce request by d, or until the test ends.
func (w *world) hang(c *kfake.Cluster, d time.Duration) {
	ended := make(chan struct{})
	// No request may sleep while kfake closes: it would keep a lock, and a wait for a lock stops the fake clock.
	w.t.Cleanup(func() {
		close(ended)
		synctest.Wait()
	})
	c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		select {
		case <-ended:
			return nil, nil, false
		default:
		}
		c.SleepControl(func() {
			select {
			case <-time.After(d):
			case <-ended:
			}
		})
		return nil, nil, false
	})
}

// lines returns the messages in the log.
func (w *world) lines() []string {
	w.t.Helper()
	var got []string
	for line := range strings.Lines(w.log.String()) {
		var record struct{ Msg string }
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			w.t.Fatalf("log line %q: %v", line, err)
		}
		got = append(got, record.Msg)
	}
	return got
}

// unavailable checks that the answer is a 503 with Retry-After and the given detail, and that it
// took no longer than the deadline.
func unavailable(t *testing.T, w *httptest.ResponseRecorder, took time.Duration, detail string) {
	t.Helper()
	if text := body(t, w); w.Code != 503 || w.Header().Get("Retry-After") == "" || !strings.Contains(text, detail) {
		t.Errorf("%d %s (Retry-After %q), want 503 with Retry-After and %q", w.Code, text, w.Header().Get("Retry-After"), detail)
	}
	if took > deadline {
		t.Errorf("the answer took %s, want at most %s", took, deadline)
	}
}

func (w *world) like(id string) (*httptest.ResponseRecorder, time.Duration) {
	start := time.Now()
	return like(w.api, id), time.Since(start)
}
