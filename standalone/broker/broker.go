package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Config configures a [Broker]. All fields but SegmentBytes must be set.
type Config struct {
	// Dir is the folder of the data. Only one broker at a time may use it.
	Dir string
	// Space returns an error while the disk is full. Then the broker refuses records.
	Space func() error
	Log   *slog.Logger
	// SegmentBytes is the size at which a partition begins a new file, unless its
	// topic has a setting for that; 0 means 8 MiB. A cleaning is due when the data has
	// grown by eight times as much.
	SegmentBytes int64
}

// Broker is a single Kafka broker. Its methods must not be called concurrently.
type Broker struct {
	cfg      Config
	listener *listener
	decision *decision
	cleaner  *cleaner
	running  *instance // nil after a restart has failed
}

const (
	defaultSegmentBytes = 8 << 20
	// noCleaner is the pause before kfake's cleaner runs, longer than any process
	// lives. That cleaner deletes a value that an open transaction replaces, and deletes
	// old files before it writes new ones.
	noCleaner = 100 * 365 * 24 * time.Hour
)

// Open starts a broker on a listener. It closes the listener if it fails, and so does
// [Broker.Close].
func Open(l net.Listener, cfg Config) (*Broker, error) {
	cfg.SegmentBytes = cmp.Or(cfg.SegmentBytes, defaultSegmentBytes)
	b := &Broker{cfg: cfg, listener: listen(l), cleaner: newCleaner(cfg.Dir, cfg.SegmentBytes)}
	if err := b.open(); err != nil {
		b.Close()
		return nil, fmt.Errorf("start the embedded broker on %s: %w: move that folder away to start from nothing, or set COUNTER_DATA_DIR to another", cfg.Dir, err)
	}
	return b, nil
}

func (b *Broker) open() (err error) {
	if err := os.MkdirAll(b.cfg.Dir, 0o755); err != nil {
		return err
	}
	if b.decision, err = openDecision(filepath.Join(b.cfg.Dir, decisionFile)); err != nil {
		return err
	}
	if err := recoverData(b.cfg.Dir, b.decision); err != nil {
		return err
	}
	return b.start()
}

// Addr returns the address at which clients reach the broker.
func (b *Broker) Addr() string { return b.listener.addr.String() }

// Close writes all data to disk. The next start aborts transactions that are still
// open.
func (b *Broker) Close() {
	b.listener.close()
	if b.running != nil {
		b.stop()
	}
	if b.decision != nil {
		b.decision.file.Close()
	}
}

// Run bounds the data until ctx ends: at each interval it cleans, if that is due. It
// returns an error only if the broker does not serve any more.
func (b *Broker) Run(ctx context.Context, interval time.Duration) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		switch err := b.clean(ctx, time.Now()); {
		case b.running == nil:
			return fmt.Errorf("restart the embedded broker on %s: %w: start the program again", b.cfg.Dir, err)
		case err != nil && ctx.Err() == nil:
			b.cfg.Log.Warn("cannot clean the embedded broker's data: it grows until a later attempt succeeds", "err", err)
		}
	}
}

// clean does one cleaning, if one is due.
func (b *Broker) clean(ctx context.Context, now time.Time) error {
	parts, err := readPartitions(b.cfg.Dir)
	if err != nil || !b.cleaner.due(parts) {
		return err
	}
	defer b.cleaner.discard()
	ready, err := b.cleaner.prepare(ctx, parts, now, b.running.cluster.DeleteRecords)
	if err != nil {
		return err
	}
	if len(ready) > 0 {
		began := time.Now()
		if err := b.restart(ready); err != nil {
			return err
		}
		b.cfg.Log.Debug("cleaned the embedded broker's data", "files", len(ready), "pause", time.Since(began))
	}
	return b.cleaner.done()
}

// restart stops kfake, puts the new files in place, and starts kfake again. Groups and
// open transactions go on. If a step fails, the data is recovered as after a crash.
func (b *Broker) restart(ready []*replacement) error {
	err := errors.New("kfake could not save its state")
	if b.stop() {
		err = b.cleaner.replace(ready)
	}
	if err != nil {
		if failed := recoverData(b.cfg.Dir, b.decision); failed != nil {
			return errors.Join(err, failed)
		}
	}
	return errors.Join(err, b.start())
}

// instance is kfake from one start to its stop.
type instance struct {
	cluster  *kfake.Cluster
	log      *brokerLog
	listener *instanceListener
	stopping atomic.Bool
}

func (b *Broker) start() (err error) {
	if err := restartTimeouts(b.cfg.Dir); err != nil {
		// The disk may be full. Without the file, no transaction goes on.
		if failed := recoverData(b.cfg.Dir, b.decision); failed != nil {
			return errors.Join(err, failed)
		}
	}
	in := &instance{log: &brokerLog{log: b.cfg.Log.With("from", "embedded broker")}, listener: b.listener.forInstance()}
	in.cluster, err = kfake.NewCluster(
		kfake.NumBrokers(1),
		kfake.ClusterID("embedded"),
		kfake.DataDir(b.cfg.Dir),
		kfake.ListenFn(func(string, string) (net.Listener, error) { return in.listener, nil }),
		kfake.BrokerConfigs(map[string]string{
			"log.cleaner.backoff.ms": fmt.Sprint(noCleaner.Milliseconds()),
			"log.segment.bytes":      fmt.Sprint(b.cfg.SegmentBytes),
		}),
		kfake.WithLogger(in.log),
	)
	if err != nil {
		return err
	}
	in.cluster.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		in.cluster.KeepControl()
		resp, err := b.inspect(in, req)
		return resp, err, resp != nil || err != nil
	})
	close(in.listener.open) // no request may come before the control
	b.running = in
	return nil
}

// stop stops kfake, and reports whether it has saved its state.
//
// kfake can save its state while it waits for a control function, and then still
// carries out the request. So all requests are refused first. kfake takes one request
// at a time: once it has refused one of ours, it has finished all that it let pass.
func (b *Broker) stop() (saved bool) {
	in := b.running
	b.running = nil
	_ = in.listener.Close()
	in.stopping.Store(true)
	request := kmsg.NewRequestFormatter().AppendRequest(nil, kmsg.NewPtrApiVersionsRequest(), 0)
	if _, err := in.listener.own.Write(request); err == nil {
		_, _ = io.Copy(io.Discard, in.listener.own) // until kfake closes the connection
	}
	in.listener.own.Close()
	before := in.log.errors.Load()
	in.cluster.Close()
	return in.log.errors.Load() == before
}
