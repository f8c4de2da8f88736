package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/count"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/member"
	"distributed-counter/processor/internal/partition"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/internal/topics"
	"distributed-counter/processor/internal/viewer"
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
	p := &processor{Config: cfg, metrics: health.NewMetrics(cfg.Metrics), clock: &commit.Clock{Wrong: cfg.ClockWrong}}
	if p.Viewers.On {
		p.serveViewers()
	}
	for {
		err := p.run(ctx)
		if errors.Is(err, member.ErrSessionChanged) {
			continue // if ctx is done, run returns nil at once
		}
		replaced, ok := errors.AsType[*fetch.ReplacedError](err)
		if !ok {
			return err
		}
		if ctx.Err() != nil {
			return nil
		}
		cfg.Log.Error("topics were deleted while in use: creating the missing topics, and continuing with the data in the remaining ones", "topics", replaced.Topics)
	}
}

// processor holds what outlasts a call of [processor.run].
type processor struct {
	Config
	metrics *health.Metrics
	clock   *commit.Clock
	viewers *viewer.Service // nil if viewers are off
	// These timeouts replace defaults that the brokers have refused, in nanoseconds.
	adoptedSession, adoptedTransaction atomic.Int64
}

// serveViewers prepares what VIEWER needs for as long as the process runs.
func (p *processor) serveViewers() {
	if p.PairStores == nil {
		p.PairStores = NewMemoryPairStores()
	}
	p.viewers = viewer.NewService(p.Viewers.Secret, p.Metrics)
	if p.Serve != nil {
		p.Serve("POST "+pairs.ReadPath, p.viewers)
	}
}

// stages returns the stages that a processor runs.
func (p *processor) stages(e *task.Env) []task.Stage {
	stages := []task.Stage{
		partition.New(e, partition.Options{
			Keys: p.Keys, Sums: p.Memory.Sums, KeyFetch: p.Memory.KeyFetch, ClientOptions: e.Producers.ClientOptions,
		}),
		count.New(e, count.Options{
			PartRecords: p.PartRecords, KeepSums: p.KeepSums, Videos: p.Memory.Videos, Restore: p.Memory.Restore,
			DataDir: p.DataDir, SetAside: p.SetAside, Stores: p.Stores, Health: p.Health,
		}),
	}
	if p.Viewers.On {
		stages = append(stages, viewer.New(e, viewer.Options{
			Viewers: p.Viewers, Stores: p.PairStores, Service: p.viewers,
			Transaction: p.Memory.ViewerTransaction, Fetches: p.Memory.ViewerFetches, DataDir: p.DataDir,
		}))
	}
	return stages
}

// run does the work of Run, but also returns if topics are deleted while they are in use,
// or if the session timeout changes.
func (p *processor) run(ctx context.Context) error {
	clients, abandon := context.WithCancel(context.WithoutCancel(ctx)) // abandon makes all requests fail at once
	defer abandon()
	quota := &health.Throttle{Seconds: p.metrics.Throttled}
	links, err := reach.Watch(p.clientOptions("links")...)
	if err != nil {
		return fmt.Errorf("create admin client: %w", err)
	}
	defer links.Close()
	options := func(part string) []kgo.Opt {
		return append(p.clientOptions(part, kgo.WithHooks(quota), kgo.WithContext(clients)), links.Options()...)
	}
	var host group.Host // the host at which other processors reach this machine
	cl, err := kclient.New(append(options("admin"), kgo.WithHooks(&host))...)
	if err != nil {
		return fmt.Errorf("create admin client: %w", err)
	}
	defer cl.Close()
	e, err := p.newEnv(cl, options, quota)
	if err != nil {
		return err
	}
	e.TopicSet.Links = links
	stages := p.stages(e)
	needs := p.needs(stages)
	links.Need(needs)

	if err := p.open(ctx, e.TopicSet, stages); err != nil || ctx.Err() != nil {
		e.Kafka.Close()
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	links.Need(needs) // the topics may be new
	g := &member.Groups{
		Env: e, Stages: stages, Standbys: p.Standbys, AdminAddr: p.AdminAddr, DataDir: p.DataDir,
		SessionTimeout: p.SessionTimeout, Adopted: &p.adoptedSession, ClientOptions: options, Health: p.Health,
		Leisure: p.leisure(), Links: links, Peers: group.Config{
			Addr: p.PeerAddr, Host: host.String(), Network: p.PeerNetwork, Log: p.Log, Metrics: p.metrics.Peers,
		},
	}
	return g.Run(ctx, abandon)
}

// needs returns what decides which brokers matter. All processors of a fleet name the same, whatever their tasks.
func (p *processor) needs(stages []task.Stage) reach.Needs {
	needs := reach.Needs{Topics: topics.NamesOf(p.schema().All()), TaskID: window.TransactionalID, Steady: true}
	for _, s := range stages {
		needs.Groups = append(needs.Groups, s.Describe().ConsumerGroup)
		needs.Positions = append(needs.Positions, s.Describe().Positions)
	}
	return needs
}

// leisure returns the least pause between two routine requests to Kafka, which are most of the cost of a quiet
// processor. Only a takeover needs them more often than commits, and a processor without peers has no quick takeover.
// The pause is bounded, because a starting task may have to wait for a fetch, which lasts twice as long.
func (c *Config) leisure() time.Duration {
	if c.PeerAddr != "off" {
		return 0
	}
	return min(c.CommitInterval, time.Second)
}

// newEnv creates the services that the stages share.
func (p *processor) newEnv(cl *kgo.Client, options func(string) []kgo.Opt, quota *health.Throttle) (*task.Env, error) {
	var err error
	admin, ids, t := kadm.NewClient(cl), make(map[string]window.TopicID), &p.Topics
	e := &task.Env{
		Shared: p.Shared, Processor: p.Processor, MaxTransaction: p.Memory.Transaction, Hold: p.Hold, Space: p.Space,
		Clock: p.clock, Pacer: p.pacer(), Throttle: quota,
		Log: p.Log, Metrics: p.metrics, Tracer: p.Tracer,
	}
	if !p.Uncompressed {
		if e.Compressor, err = transaction.NewZstd(); err != nil {
			return nil, fmt.Errorf("create compressor: %w", err)
		}
	}
	if p.PublicLZ4 {
		e.PublicCompressor = new(lz4Compressor)
	}
	e.Producers = &commit.Producers{
		Topics: p.Topics, AllTopics: topics.NamesOf(p.schema().All()), ClientOptions: options, Admin: admin,
		Clock: p.clock, Log: p.Log, Timeout: p.TransactionTimeout, Adopted: &p.adoptedTransaction,
		Guard: &markers.Guard{
			Client: cl, Options: options("guard"), Topics: markers.Witnesses(p.Topics, p.Viewers), Log: p.Log,
		},
	}
	if e.Pacer.Wide {
		e.Producers.Leaders = new(transaction.Leaders)
	}
	e.TopicSet = &topics.Set{
		Config: *p.schema(), Brokers: p.Brokers, Client: cl, Admin: admin, Log: p.Log, Health: p.Health,
		Fleet: offsetmeta.NewFleet(p.Group, p.Topics, p.Viewers), NewNames: p.NewNames,
		IDs: ids, OnConfigs: e.Producers.Limits.Learn,
	}
	internal := []string{t.Positions, t.Repartition, t.Changelog}
	for _, topic := range append(internal, t.Ingestion) {
		p.metrics.PassedOver.WithLabelValues(topic) // creates the series at 0, so that an alert sees the first increase
	}
	e.Kafka, err = fetch.NewCluster(cl, fetch.Config{
		Ingestion: t.Ingestion, Internal: internal, IDs: ids, ClientOptions: options, OnUnreadable: e.PassCommitted,
		Sizes: fetch.Sizes{Fetches: p.Memory.Fetches, Fetch: p.Memory.Fetch}, Wait: 2 * p.leisure(),
		Beat: func() time.Duration { return e.Pacer.Choose(time.Now(), p.CommitInterval, false).Interval },
		Wide: e.Pacer.Wide, Log: p.Log,
	})
	return e, err
}

// open opens the topics. Meanwhile, it reports the stages as held up.
func (p *processor) open(ctx context.Context, set *topics.Set, stages []task.Stage) error {
	p.Health.Set("kafka", errors.New("connecting"))
	for _, s := range stages {
		p.Health.Set(s.Describe().Name, errors.New("joining the group"))
	}
	set.OnWait = func(err error) {
		for _, s := range stages {
			p.metrics.SetHeldUp(s.Describe().Name, map[string]int{health.HoldUpOf(err).Cause: 1})
		}
	}
	set.BeforeCreate = func(ctx context.Context, listed kadm.TopicDetails) error {
		for _, s := range stages {
			if err := s.CheckCluster(ctx, listed); err != nil {
				return err
			}
		}
		return nil
	}
	err := set.Open(ctx)
	if err == nil && ctx.Err() == nil {
		p.Health.Set("kafka", nil)
	}
	return err
}

// metadataMaxAge bounds how long a new partition goes unnoticed.
const metadataMaxAge = 10 * time.Second

// clientOptions returns the options of every client of the processor.
func (c *Config) clientOptions(part string, shared ...kgo.Opt) []kgo.Opt {
	id := "distributed-counter"
	if c.Member != "" {
		id += "-" + c.Member
	}
	opts := []kgo.Opt{
		kgo.SeedBrokers(c.Brokers...),
		kgo.ClientID(id + "-" + part),
		kgo.MetadataMaxAge(metadataMaxAge),
		kgo.MetadataMinAge(250 * time.Millisecond),
		kgo.RetryTimeout(health.RequestTimeout),
		kgo.RequestTimeoutOverhead(health.RequestTimeout),
	}
	return slices.Concat(opts, shared, c.Client)
}
