package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/group"
	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

// Run runs a processor until ctx is done: it creates missing topics, joins the groups, and
// works on the partitions that the groups assign to it. When ctx is done, Run commits the
// work that it has begun, closes its stores, leaves the groups, and returns nil. If the
// processor cannot continue, Run returns an error that explains the cause and the remedy.
func Run(ctx context.Context, cfg Config) error {
	if err := cfg.validate(); err != nil {
		return err
	}
	m, err := newMetrics(cfg.Metrics)
	if err != nil {
		return err
	}
	clock := &brokerClock{wrong: cfg.ClockWrong}
	cfg.adopted = new(adoptedTimeouts)
	for {
		err := run(ctx, cfg, m, clock)
		if errors.Is(err, errSessionChanged) {
			continue // if ctx is done, run returns nil at once
		}
		replaced := (*topicsReplaced)(nil)
		if !errors.As(err, &replaced) {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
		cfg.Log.Error("topics were deleted while in use: creating the missing topics, and continuing with the data in the remaining ones", "topics", replaced.topics)
	}
}

// run does the work of Run, but also returns if topics are deleted while they are in use,
// or if the session timeout changes.
func run(ctx context.Context, cfg Config, m *metrics, clock *brokerClock) error {
	clients, abandon := context.WithCancel(context.WithoutCancel(ctx))
	defer abandon()
	cfg.lifetime = kgo.WithContext(clients)
	w, err := newWorker(cfg, m, clock)
	if err != nil {
		return err
	}
	defer w.admin.Close()
	w.cfg.Health.Set("kafka", errors.New("connecting"))
	for _, part := range []string{stagePartition, stageCount} {
		w.cfg.Health.Set(part, errors.New("joining the group"))
	}
	if err := w.openTopics(ctx); err != nil || ctx.Err() != nil {
		// The readers have not been started, so they will not close their own clients.
		w.reader.cl.Close()
		w.likesReader.cl.Close()
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	w.cfg.Health.Set("kafka", nil)
	return w.work(ctx, abandon)
}

// worker is what the tasks of a processor share.
type worker struct {
	cfg                 *Config
	metrics             *metrics
	client              *kgo.Client // the client that the field admin wraps
	admin               *kadm.Client
	reader              *reader // reads the topics that processors write
	likesReader         *reader // reads the ingestion topic; a separate reader, since it pauses between commits
	tempo               tempo
	ids                 map[string]window.TopicID // by topic
	origin              origin                    // of the changelog
	marks               sync.Map                  // by topicPartition, the mark that an output partition had at first
	ingestionPartitions atomic.Int32              // number of ingestion partitions that are summed
	limits              batchLimits
	holdUps             holdUps
	lastLook            atomic.Pointer[look]   // nil until the brokers have answered
	hidden              atomic.Pointer[holdUp] // the reason why consumers cannot read newly published counts, or nil
	away                atomic.Bool            // true while no broker answers; [worker.watch] logs the outage
	jobs                backgroundJobs
	deleteRefused       sync.Map // names of topics for which the missing permission Delete has been logged
	stores              storeUse
	counting            atomic.Int32 // number of repartition partitions that this process leads
	videoBytes          atomic.Int64 // bytes that the videos of all COUNT tasks take
	rewrites            atomic.Int32 // number of tasks that may be about to rewrite the changelog
	progress            sharedProgress
	clock               *brokerClock
	compressor          kgo.Compressor
	foreign             foreignData
	fewCopies           sync.Map  // topics, by name, with fewer copies than COUNTER_REPLICATION
	logged              sync.Map  // for each key, the last value that was passed to [worker.news]
	fewSince            time.Time // the time when a shortage of brokers began; zero while there are enough
	peers               *group.Peers
	host                group.Host // the host at which other processors reach this machine

	// scrubTurn is a lock for scrubs (background checks of the changelog). A scrub holds the lock while reading,
	// and during the pause that limits its rate. No other scrub can read during that pause, so the rate limit
	// applies to all scrubs together.
	scrubTurn chan struct{}

	sessionRefused chan struct{} // gets a value when a group refuses the default session timeout
}

func newWorker(cfg Config, m *metrics, clock *brokerClock) (*worker, error) {
	cfg.throttle = &throttle{seconds: m.throttled}
	cfg.Memory = cfg.Memory.withDefaults()
	compressor, err := transaction.NewZstd()
	if err != nil {
		return nil, fmt.Errorf("create compressor: %w", err)
	}
	w := &worker{cfg: &cfg, metrics: m, ids: make(map[string]window.TopicID), clock: clock, compressor: compressor}
	w.scrubTurn, w.sessionRefused = make(chan struct{}, 1), make(chan struct{}, 1)
	t := &cfg.Topics
	for _, topic := range []string{t.Ingestion, t.Positions, t.Repartition, t.Changelog} {
		m.passedOver.WithLabelValues(topic) // creates the series at 0, so that an alert sees the first increase
	}
	cl, err := kgo.NewClient(append(cfg.clientOptions("admin"), kgo.WithHooks(&w.host))...)
	if err != nil {
		return nil, fmt.Errorf("create admin client: %w", err)
	}
	w.client, w.admin = cl, kadm.NewClient(cl)
	w.tempo.short = cfg.ShortInterval
	if err := w.newReaders(); err != nil {
		w.admin.Close()
		return nil, err
	}
	return w, nil
}

// newReaders creates the two readers. They share the memory for fetches.
func (w *worker) newReaders() error {
	cfg, topics := w.cfg, &w.cfg.Topics
	memory, err := newReaderMemory(cfg.Memory.Fetches)
	if err != nil {
		return err
	}
	internal := []string{topics.Positions, topics.Repartition, topics.Changelog}
	if w.reader, err = newReader(w.client, memory, cfg.Memory, internal, cfg.clientOptions("reader")); err != nil {
		return err
	}
	w.likesReader, err = newReader(w.client, memory.share(), cfg.Memory, []string{topics.Ingestion},
		cfg.clientOptions("reader"))
	if err != nil {
		w.reader.cl.Close()
		return err
	}
	w.reader.ingestion, w.likesReader.ingestion = topics.Ingestion, topics.Ingestion
	w.reader.ids, w.likesReader.ids = w.ids, w.ids
	w.likesReader.beat = w.commitInterval
	return nil
}

// work joins the groups, runs the tasks until ctx is done or a fatal error occurs, and leaves the groups. If stopping
// takes longer than abandonAfter, work calls the function abandon, which cancels all requests.
func (w *worker) work(ctx context.Context, abandon func()) error {
	var running sync.WaitGroup
	live, stopReading := context.WithCancel(context.WithoutCancel(ctx))
	defer running.Wait()
	defer stopReading()
	running.Go(func() { w.reader.run(live) })
	running.Go(func() { w.likesReader.run(live) })

	found, err := w.cfg.Stores.Partitions()
	if err != nil {
		return fmt.Errorf("look for stores: %w", err)
	}
	w.stores.find(found)
	tasks, stopTasks := context.WithCancel(live)
	defer stopTasks()
	fatal := make(chan error, 1)
	var watching sync.WaitGroup
	w.peers = group.Listen(group.Config{
		Addr: w.cfg.PeerAddr, Host: w.host.String(), Network: w.cfg.PeerNetwork,
		Log: w.cfg.Log, Metrics: w.metrics.peers,
	})
	members, err := w.joinAll(tasks, fatal)
	for _, m := range members {
		running.Go(func() { m.run(tasks) })
	}
	watched, stopWatching := context.WithCancel(tasks)
	defer stopWatching()
	if err == nil {
		watching.Go(func() { w.watch(watched, members, fatal) })
		watching.Go(func() { w.watchOutputs(watched) })
		watching.Go(func() { w.watchMarks(watched) })
		watching.Go(func() { w.watchTopics(watched) })
		watching.Go(func() { w.watchIdentity(watched, fatal) })
		watching.Go(func() { w.watchSession(watched, members, fatal) })
		select {
		case <-ctx.Done():
		case err = <-fatal:
		}
	}
	time.AfterFunc(abandonAfter, func() {
		stopReading() // abandon disables the readers' clients; polling such a client would be a busy loop
		abandon()
	})
	stopWatching()
	watching.Wait()
	if err != nil {
		stopTasks() // stop all tasks at once, since the cause of the error may affect them all
	}
	w.cfg.Health.Set("kafka", errors.New("stopping"))
	var leaving sync.WaitGroup
	for _, m := range members {
		leaving.Go(m.leave)
	}
	leaving.Wait()
	w.peers.Close()
	w.jobs.Wait()
	return err
}

func (w *worker) joinAll(ctx context.Context, fatal chan<- error) ([]*member, error) {
	var members []*member
	for _, s := range []*stage{
		{name: stagePartition, group: w.cfg.Group, topic: w.cfg.Topics.Ingestion, positions: w.cfg.Topics.Positions,
			attempt: w.partition},
		{name: stageCount, group: w.cfg.Group + "-count", topic: w.cfg.Topics.Repartition, positions: w.cfg.Topics.Changelog, attempt: w.count},
	} {
		m, err := w.join(ctx, s, fatal)
		if err != nil {
			return members, err
		}
		members = append(members, m)
	}
	return members, nil
}

const (
	stagePartition = "partition"
	stageCount     = "count"
)

// maxJobs bounds the number of background jobs that run at the same time.
// Further jobs are skipped. That is harmless, because a later job of the same kind does their work.
const maxJobs = 8

// backgroundJobs are short jobs. No task waits for them, but the process waits for them before it exits.
type backgroundJobs struct {
	sync.WaitGroup
	running atomic.Int32
}

func (w *worker) background(f func()) {
	if w.jobs.running.Add(1) > maxJobs {
		w.jobs.running.Add(-1)
		return
	}
	w.jobs.Go(func() {
		defer w.jobs.running.Add(-1)
		f()
	})
}
