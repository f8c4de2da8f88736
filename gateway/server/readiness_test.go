package server_test

import (
	"context"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/admin"
)

// kafkaConns holds the connections of a gateway to Kafka.
type kafkaConns struct {
	w *world

	mu   sync.Mutex // guards open
	open []net.Conn
}

func (k *kafkaConns) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := k.w.dial(ctx, network, addr)
	if err == nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.open = append(k.open, conn)
	}
	return conn, err
}

// lose closes all connections and refuses new ones.
func (k *kafkaConns) lose() {
	k.w.cut(true)
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, conn := range k.open {
		conn.Close()
	}
	k.open = nil
}

// A gateway with stale counts stays ready, with a note that states the reason.
func TestReadinessMentionsStaleCounts(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		health, kafka := new(admin.Health), &kafkaConns{w: w}
		g := w.gateway(func(cfg *server.Config) {
			cfg.Health = health.Check("gateway")
			cfg.Kafka = []kgo.Opt{kgo.Dialer(kafka.dial)}
		})
		defer g.stop()
		check := func(when, state, reason, note string) {
			t.Helper()
			got := health.Report().Checks[0]
			if got.State != state || got.Reason != reason || got.Note != note {
				t.Errorf("%s: got %+v, want state %q, reason %q, note %q", when, got, state, reason, note)
			}
		}
		time.Sleep(time.Minute)
		check("Kafka answers", "ready", "", "")
		kafka.lose()
		time.Sleep(time.Minute)
		check("Kafka is unreachable", "ready", "", "counts are stale: Kafka does not answer")
		w.cut(false)
		time.Sleep(time.Minute)
		check("Kafka is back", "ready", "", "")
		kafka.lose()
		g.stop()
		time.Sleep(time.Minute)
		check("the gateway has stopped", "not ready", "shutting down", "")
	})
}

// A gateway is not ready before it has read all counts, whatever the state of the feed.
func TestReadinessBeforeCountsAreKnown(t *testing.T) {
	inWorld(t, func(w *world) {
		w.cut(true)
		health := new(admin.Health)
		g := w.gateway(func(cfg *server.Config) { cfg.Health = health.Check("gateway") })
		defer g.stop()
		time.Sleep(time.Minute)
		if got := health.Report().Checks[0]; got.State != "not ready" || !strings.HasPrefix(got.Reason, "waiting for Kafka") {
			t.Errorf("without Kafka: got %+v, want not ready, waiting for Kafka", got)
		}
	})
}
