package api

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/internal/queuedial"
	"distributed-counter/internal/kafka/reach"
)

// kafka holds a Kafka client, and replaces it on request. In a Lambda, two producers share it.
type kafka struct {
	cfg     Config
	metrics *metrics
	dial    dialWatch
	hearing hearing
	dialer  *queuedial.Dialer // nil outside Lambda
	links   *reach.Links      // nil in Lambda, and unless likes wait for a failed broker
	retired sync.WaitGroup    // replaced clients that are still closing
	closing sync.Once

	mu      sync.Mutex // guards the rest; taken after a producer's mutex
	client  *kgo.Client
	created time.Time // when the client was created
	closed  bool
}

func newKafka(cfg Config, m *metrics) (*kafka, error) {
	k := &kafka{cfg: cfg, metrics: m, created: time.Now()}
	var err error
	switch {
	case cfg.Lambda:
		k.dialer, err = k.newDialer()
	case cfg.Patience < cfg.Deadline:
		// The client would lose seconds in dialing a vanished broker before it finds the new leader.
		k.links, err = reach.Watch(k.options(k.quarter())...)
	}
	if err != nil {
		return nil, err
	}
	if k.client, err = k.newClient(); err != nil {
		return nil, err
	}
	return k, nil
}

func (k *kafka) current() *kgo.Client {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.client
}

// age returns how long the current client has existed.
func (k *kafka) age() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	return time.Since(k.created)
}

// queuedWithin reports whether a connection has had to wait for its turn within the last d.
func (k *kafka) queuedWithin(d time.Duration) bool {
	return k.dialer != nil && time.Since(k.dialer.Queued()) < d
}

// replace replaces a client, unless that has happened already. If likes are still waiting in the old client, they
// fail and are answered 503.
func (k *kafka) replace(ctx context.Context, old *kgo.Client) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.closed || k.client != old {
		return
	}
	client, err := k.newClient()
	if err != nil { // unlikely, since the same options worked before
		k.cfg.Log.LogAttrs(ctx, slog.LevelError, "cannot replace Kafka client", slog.Any("err", err))
		return
	}
	k.client = client
	k.created = time.Now()
	k.metrics.replaced.Inc()
	k.retired.Go(old.Close)
}

// close waits until the likes in flight are confirmed or have failed, but no longer than Config.Deadline. Then it
// closes the client. Each caller waits for that.
func (k *kafka) close() { k.closing.Do(k.flushAndClose) }

func (k *kafka) flushAndClose() {
	k.mu.Lock()
	k.closed = true
	client := k.client
	k.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), k.cfg.Deadline)
	defer cancel()
	_ = client.Flush(ctx) // if Flush times out, the remaining likes have already been answered with 503
	client.Close()
	k.retired.Wait()
	if k.dialer != nil {
		k.dialer.Close()
	}
	if k.links != nil {
		k.links.Close()
	}
}
