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
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/keepalive"
	"distributed-counter/internal/wait"
)

// Config configures a [Broker]. Dir, Watch, Space and Log must be set.
type Config struct {
	// Dir is the folder that holds the data. Only one broker at a time may use it.
	Dir string
	// Watch gets a file of Dir. Once it reports that a folder is gone, the broker refuses all requests.
	Watch *FolderWatch
	// Space returns an error while the disk is full. As long as Space returns an error, the
	// broker refuses new records.
	Space func() error
	Log   *slog.Logger
	// SegmentBytes is the size at which a partition begins a new segment file; 0 means 8
	// MiB. A topic can override this size. The broker cleans its data only after the data has
	// grown by at least eight times SegmentBytes, or once a day by a quarter of it.
	SegmentBytes int64
	// MemoryBytes, if not 0, makes the broker keep all data in memory instead of in Dir. Such a
	// broker never cleans its data. [Broker.Run] fails when the broker has accepted MemoryBytes
	// bytes of records.
	MemoryBytes int64

	fsync func(*os.File) error // takes the place of [os.File.Sync] in tests
}

// Broker is a single Kafka broker. Its methods must not be called concurrently.
type Broker struct {
	cfg      Config
	id       string // the cluster id
	listener *listener
	root     *os.Root // Dir as it was opened, so that no repair or cleaning reaches a folder that has replaced it
	decision *decision
	cleaner  *cleaner
	disk     *syncer
	term     term
	written  map[string][]string // the folders to which each transactional id has written
	running  *instance           // nil after a restart has failed
	memory   *memory             // nil if the data is on disk
}

const (
	defaultSegmentBytes = 8 << 20
	// noCleaner turns off kfake's cleaner: it is a delay between cleanings that no process
	// outlives. That cleaner can lose data in two ways. It deletes the old value of a key even if
	// the newer value is not committed yet. It also deletes old files before it writes new ones.
	noCleaner = 100 * 365 * 24 * time.Hour
)

// Open starts a broker on a listener. If Open fails, it closes the listener. Otherwise
// the listener stays open until [Broker.Close] is called.
func Open(l net.Listener, cfg Config) (*Broker, error) {
	cfg.SegmentBytes = cmp.Or(cfg.SegmentBytes, defaultSegmentBytes)
	b := &Broker{cfg: cfg, id: sharedID, listener: listen(l)}
	if err := b.open(); err != nil {
		b.Close()
		return nil, fmt.Errorf("start the embedded broker on %s: %w: "+
			"move that folder away (only the totals in RocksDB will remain) and delete the files changelog-*-origin beside it, "+
			"or set COUNTER_DATA_DIR to another folder to start from nothing", cfg.Dir, err)
	}
	return b, nil
}

func (b *Broker) open() (err error) {
	if b.cfg.MemoryBytes > 0 {
		b.memory = newMemory(b.cfg.MemoryBytes)
		if err = b.serve(); err == nil {
			close(b.running.listener.open)
		}
		return err
	}
	if err := os.MkdirAll(b.cfg.Dir, 0o755); err != nil {
		return err
	}
	_ = os.Chmod(b.cfg.Dir, 0o700) // topics have viewers' ids; some file systems know no modes
	if b.root, err = os.OpenRoot(b.cfg.Dir); err != nil {
		return err
	}
	b.cleaner = newCleaner(b.root, b.cfg.SegmentBytes)
	if b.id, err = clusterID(b.root); err != nil {
		return err
	}
	if b.cfg.fsync == nil {
		b.cfg.fsync = (*os.File).Sync
	}
	b.disk, b.written = newSyncer(b.cfg.Dir, b.cfg.fsync), make(map[string][]string)
	if b.decision, err = openDecision(b.root, b.disk); err != nil {
		return err
	}
	if err := b.cfg.Watch.Add(filepath.Join(b.cfg.Dir, decisionFile)); err != nil {
		return err
	}
	histories, err := recoverData(b.root, b.decision)
	if err != nil {
		return err
	}
	b.term = newTerm(histories, time.Now())
	return b.start()
}

// Addr returns the address at which clients reach the broker.
func (b *Broker) Addr() string { return b.listener.addr.String() }

// Close stops the broker and writes all data to disk. Transactions that are still open
// are aborted at the next start. If the folder is gone, Close writes nothing, and the process should end soon.
func (b *Broker) Close() {
	b.listener.close()
	if b.running != nil {
		b.stop()
	}
	if b.decision != nil {
		b.decision.file.Close()
	}
	if b.root != nil {
		_ = b.root.Close() // a handle on the folder buffers nothing
	}
}

// checkFolder returns an error if the folder has been removed, moved or replaced. The broker must then write
// nothing: kfake would create the folder again with a part of its state, which looks like a loss of records.
func (b *Broker) checkFolder() error {
	if !b.cfg.Watch.Gone() {
		return nil
	}
	return fmt.Errorf("the embedded broker's folder %s is gone, because it was removed, moved or replaced: "+
		"start the program again", b.cfg.Dir)
}

// Run keeps the size of the data bounded until ctx ends. Once per interval, it cleans
// the data if a cleaning is due. It returns an error only if the broker has stopped
// serving, if its disk has failed or its folder is gone, or if the broker has reached the limit [Config.MemoryBytes].
func (b *Broker) Run(ctx context.Context, interval time.Duration) error {
	if b.memory != nil {
		return b.memory.wait(ctx)
	}
	for wait.Sleep(ctx, interval) {
		if err := b.checkFolder(); err != nil {
			return err
		}
		if err := b.disk.failure(); err != nil {
			return fmt.Errorf("sync the embedded broker's data in %s: %w: check the disk, and start the program again",
				b.cfg.Dir, err)
		}
		switch err := b.clean(ctx, time.Now()); {
		case b.running == nil:
			return fmt.Errorf("restart the embedded broker on %s: %w: start the program again", b.cfg.Dir, err)
		case err != nil && ctx.Err() == nil:
			b.cfg.Log.Warn("cannot clean the embedded broker's data: the data grows until a later attempt succeeds",
				"err", err)
		}
	}
	return b.checkFolder()
}

// clean does one cleaning, if one is due.
func (b *Broker) clean(ctx context.Context, now time.Time) error {
	parts, err := readPartitions(b.root)
	if err != nil || !b.cleaner.due(parts, now) {
		return err
	}
	for _, p := range parts {
		if info := b.running.cluster.PartitionInfo(p.topic.Name, p.number); info != nil {
			p.start = info.LogStartOffset
		}
	}
	defer b.cleaner.discard()
	ready, err := b.cleaner.prepare(ctx, parts, now, b.deleteRecords)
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
	return b.cleaner.done(now)
}

func (b *Broker) deleteRecords(topic string, partition int32, below int64) error {
	if err := b.checkFolder(); err != nil { // kfake deletes segments by their paths
		return err
	}
	return b.running.cluster.DeleteRecords(topic, partition, below)
}

// restart stops kfake, puts the new files in place, and starts kfake again. Consumer
// groups and open transactions survive the restart. If a step fails, the data is
// recovered as after a crash.
func (b *Broker) restart(ready []*replacement) error {
	saved := b.stop()
	if err := b.checkFolder(); err != nil {
		return err
	}
	err := errors.New("kfake could not save its state")
	if saved {
		err = b.cleaner.replace(ready)
	}
	if err != nil {
		if _, failed := recoverData(b.root, b.decision); failed != nil {
			return errors.Join(err, failed)
		}
	}
	return errors.Join(err, b.start())
}

// instance is one run of kfake, from its start to its stop.
type instance struct {
	cluster  *kfake.Cluster
	members  *keepalive.Keeper
	log      *brokerLog
	listener *instanceListener
	stopping atomic.Bool
}

// start starts kfake on the folder, and lets clients in.
func (b *Broker) start() error {
	current, err := b.load()
	if err == nil && !current { // a stop renews the snapshots that kfake has ignored
		b.stop()
		if current, err = b.load(); err == nil && !current {
			b.stop()
			err = errors.New("kfake could not save the leader epoch")
		}
	}
	if err == nil {
		close(b.running.listener.open)
	}
	return err
}

// load starts kfake on the folder, and reports whether it has taken the term's epoch for each partition.
func (b *Broker) load() (current bool, err error) {
	if err := restartTimeouts(b.root); err != nil {
		// restartTimeouts could not rewrite the file in which kfake saves open transactions, perhaps because
		// the disk is full. Recover as after a crash: recoverData removes that file and ends all open
		// transactions.
		if _, failed := recoverData(b.root, b.decision); failed != nil {
			return false, errors.Join(err, failed)
		}
	}
	parts, err := b.term.partitions(b.root)
	for _, p := range parts {
		err = cmp.Or(err, setEpoch(p, b.term.epoch))
	}
	if err := errors.Join(err, b.disk.expectAll(b.root), b.checkFolder()); err != nil { // kfake goes by paths
		return false, err
	}
	if err := b.serve(kfake.DataDir(b.cfg.Dir)); err != nil {
		return false, err
	}
	b.running.listener.flush = b.flush(b.running)
	return !slices.ContainsFunc(parts, func(p *partition) bool {
		info := b.running.cluster.PartitionInfo(p.topic.Name, p.number)
		return info != nil && info.Epoch != b.term.epoch
	}), nil
}

// flush returns a function that waits for the disk, and logs a failure.
func (b *Broker) flush(in *instance) func() error {
	return func() error {
		err := b.disk.flush()
		if err != nil {
			in.log.Logf(kfake.LogLevelError, "cannot sync the data, so requests get no answer: %v", err)
		}
		return err
	}
}

// serve starts an instance of kfake. It gets no client until the caller opens its listener, so that
// [Broker.inspect] sees every request.
func (b *Broker) serve(opts ...kfake.Opt) (err error) {
	in := &instance{log: &brokerLog{log: b.cfg.Log.With("from", "embedded broker")}, listener: b.listener.forInstance()}
	in.cluster, err = kfake.NewCluster(append(opts,
		kfake.NumBrokers(1),
		kfake.ClusterID(b.id),
		kfake.ListenFn(func(string, string) (net.Listener, error) { return in.listener, nil }),
		kfake.BrokerConfigs(map[string]string{
			"log.cleaner.backoff.ms": fmt.Sprint(noCleaner.Milliseconds()),
			"log.segment.bytes":      fmt.Sprint(b.cfg.SegmentBytes),
		}),
		kfake.WithLogger(in.log),
	)...)
	if err != nil {
		return err
	}
	if in.members, err = keepalive.New(in.cluster, b.listener.dial); err != nil {
		in.cluster.Close()
		return err
	}
	in.cluster.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		in.cluster.KeepControl()
		resp, err := b.inspect(in, req)
		return resp, err, resp != nil || err != nil
	})
	b.running = in
	return nil
}

// stop stops kfake, and reports whether kfake saved its state.
//
// kfake passes each request to a control function, here [Broker.inspect]. If kfake is closed while
// that function runs, kfake may save its state first and carry out the request afterward. The saved
// state would then lack the request's effect. To prevent this, stop makes the control function refuse
// all requests, and then sends a request of its own. kfake handles one request at a time, so all
// earlier requests have finished once this request is refused.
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
	in.members.Close()
	if b.cfg.Watch.Gone() {
		return false // kfake cannot be closed without saving, so it is left behind, refusing all requests
	}
	before := in.log.errors.Load()
	in.cluster.Close()
	if b.disk != nil {
		if err := errors.Join(b.disk.expectAll(b.root), b.disk.flush()); err != nil {
			in.log.Logf(kfake.LogLevelError, "cannot sync the data: %v", err)
		}
	}
	return in.log.errors.Load() == before
}
