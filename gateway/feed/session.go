package feed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/kafka/base"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/unreadable"
	"distributed-counter/internal/wait"
)

const (
	layoutEvery = 5 * time.Second // how often the feed checks whether the topics have changed

	fetchBytes          = 8 << 20  // the limit for one response of a broker
	fetchPartitionBytes = 1 << 20  // the limit for one partition in one response
	batchBytes          = 64 << 20 // the limit for a decompressed batch of records; a processor's have at most 256 KiB
)

// session reads with one Kafka client, until ctx is done, the topics change, the store
// fails, or the client has an error from which it does not recover.
func (f *Feed) session(ctx context.Context) error {
	client, err := base.NewClient(f.options()...)
	if err != nil {
		return fmt.Errorf("make Kafka client: %w", err)
	}
	defer client.Close()
	kafka := kadm.NewClient(client)
	p, err := f.plan(ctx, kafka)
	if err != nil {
		return err
	}
	if err := f.planResume(ctx, kafka, &p); err != nil {
		return err
	}
	f.mu.Lock()
	f.receipts = receipts{} // the counts may be read anew
	f.mu.Unlock()
	if err := f.adopt(p); err != nil {
		return err
	}
	if err := f.updateProgress(p.until); err != nil {
		return err
	}
	f.dropUncheckableEpochs(ctx, client)
	client.AddConsumePartitions(f.startOffsets())
	err = f.readPlanned(ctx, client, &p)
	if features.MayRefuse(err) && f.dropRefusedEpochs(ctx, client) {
		return errBeginAgain
	}
	return err
}

// readPlanned runs the goroutines of a session, until one of them fails.
func (f *Feed) readPlanned(ctx context.Context, client *kgo.Client, p *plan) error {
	kafka := kadm.NewClient(client)
	parts, ctx := errgroup.WithContext(ctx)
	parts.Go(func() error { return f.poll(ctx, client, p.until) })
	parts.Go(func() error { return f.watchTopics(ctx, kafka, p.layout) })
	parts.Go(func() error { f.observe(ctx, kafka); return nil })
	parts.Go(func() error { f.fillHistory(ctx); return nil })
	parts.Go(func() error { f.watchExpiry(ctx, kafka); return nil })
	return parts.Wait()
}

// dropUncheckableEpochs forgets the leader epochs if the brokers cannot check them: the client would try forever.
func (f *Feed) dropUncheckableEpochs(ctx context.Context, client *kgo.Client) {
	if len(f.epochs) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	offered, err := features.Ask(ctx, client)
	if err != nil {
		return // if the request is missing, this session fails, and the next one asks again
	}
	if err := offered.Require(kmsg.OffsetForLeaderEpoch); err != nil {
		f.cfg.Log.Warn("cannot check whether Kafka has lost counts that this gateway has read", "err", err)
		clear(f.epochs)
	}
}

// dropRefusedEpochs forgets the leader epochs that the brokers refuse to check, and reports whether there are any. It
// has to ask, since the client's error does not say which request has failed.
func (f *Feed) dropRefusedEpochs(ctx context.Context, client *kgo.Client) (dropped bool) {
	ctx, cancel := context.WithTimeout(ctx, features.Patience+requestTimeout)
	defer cancel()
	partitions := slices.Collect(maps.Keys(f.epochs))
	errs := make([]error, len(partitions))
	var refusals features.Refusals
	var asking sync.WaitGroup
	for i, at := range partitions {
		asking.Go(func() { _, errs[i] = refusals.EpochEnd(ctx, client, at.topic, at.n, f.epochs[at]) })
	}
	asking.Wait()
	for i, err := range errs {
		if errors.Is(err, features.ErrRefused) {
			refusals.Warn(f.cfg.Log, kmsg.OffsetForLeaderEpoch, err)
			delete(f.epochs, partitions[i])
			dropped = true
		}
	}
	return dropped
}

func (f *Feed) options() []kgo.Opt {
	return append([]kgo.Opt{
		kgo.SeedBrokers(f.cfg.Brokers...),
		kgo.ClientID("distributed-counter-gateway"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		// The last record of a partition is often the control record that ends a transaction. Without that
		// record, the feed would not find out that it has read everything.
		kgo.KeepControlRecords(),
		// The client resets the offset only if retention or a loss of data has
		// removed the next record. Reading some records twice does no harm.
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{}),
		kgo.FetchMaxWait(f.pace().fetchWait()),
		kgo.FetchMaxBytes(compressedFetchBytes),
		kgo.WithHooks(new(fetchSizer)),
		kgo.FetchMaxPartitionBytes(fetchPartitionBytes),
		kgo.MaxDecompressBatchBytes(batchBytes),
		kgo.MetadataMinAge(250 * time.Millisecond),
		kgo.MetadataMaxAge(10 * time.Second),
		kgo.DialTimeout(requestTimeout),
		kgo.RequestTimeoutOverhead(requestTimeout),
		kgo.RetryBackoffFn(func(tries int) time.Duration {
			return min(firstBackoff<<min(max(tries-1, 0), 10), lastBackoff)
		}),
	}, f.cfg.Kafka...)
}

// rewindAfterLoss handles kgo.ErrDataLoss, which means that Kafka has lost the last records of a partition. The
// Kafka client has already gone back to the first lost offset, and the feed does the same. Other errors are
// ignored.
func (f *Feed) rewindAfterLoss(topic string, n int32, err error) {
	lost, ok := errors.AsType[*kgo.ErrDataLoss](err)
	if !ok {
		return
	}
	f.cfg.Log.Warn("Kafka has lost counts at the end of a partition: reading again from the first lost offset",
		"err", err)
	at := partition{topic, n}
	f.mu.Lock()
	f.next[at] = lost.ResetTo
	f.mu.Unlock()
	f.epochs[at], f.saving.rewound = lost.ResetToEpoch, true
}

// passOver skips a partition's next batch of records if that batch cannot be read. It reports whether it skipped a
// batch. Processors never write an unreadable batch, but another program might. Without passOver, the client
// would stop at such a batch forever.
func (f *Feed) passOver(ctx context.Context, client *kgo.Client, at partition) bool {
	f.mu.Lock()
	next, known := f.next[at]
	f.mu.Unlock()
	if !known {
		return false
	}
	batch, err := unreadable.Find(ctx, client, at.topic, at.n, next)
	if err != nil || batch == nil {
		return false
	}
	f.metrics.foreign.Inc()
	f.cfg.Log.Warn("skipped a record batch that cannot be read", "topic", at.topic, "partition", at.n,
		"from", next, "to", batch.End)
	f.mu.Lock()
	f.next[at] = batch.End
	f.mu.Unlock()
	f.epochs[at], f.saving.newest = batch.Epoch, max(f.saving.newest, time.Now().UnixMilli())
	client.RemoveConsumePartitions(map[string][]int32{at.topic: {at.n}})
	client.AddConsumePartitions(map[string]map[int32]kgo.Offset{
		at.topic: {at.n: kgo.NewOffset().At(batch.End).WithEpoch(batch.Epoch)},
	})
	return true
}

// watchTopics returns errBeginAgain once the topics differ from the given layout. The
// client does not notice by itself that a topic was deleted and created again.
func (f *Feed) watchTopics(ctx context.Context, kafka *kadm.Client, current layout) error {
	for wait.Sleep(ctx, layoutEvery) {
		now, err := f.listTopics(ctx, kafka)
		if ctx.Err() != nil {
			return nil
		}
		if err == nil && !maps.Equal(now, current) {
			return errBeginAgain
		}
	}
	return nil
}
