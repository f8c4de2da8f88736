// Package fetch reads committed records and offsets for tasks, in bounded memory. A task subscribes to a
// partition, or reads a range with single requests. A batch that cannot be read is delivered as such.
package fetch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// Sizes bounds what readers hold, in bytes.
type Sizes struct {
	Fetches int64 // all fetched records that wait for their tasks
	Fetch   int32 // the compressed records of one partition in one fetch
}

// Config configures a [Cluster].
type Config struct {
	Ingestion     string                    // the ingestion topic
	Internal      []string                  // the other topics to which tasks subscribe
	IDs           map[string]window.TopicID // by topic; complete before the first subscription
	Sizes         Sizes
	ClientOptions func(part string) []kgo.Opt
	Beat          func() time.Duration // returns the present commit interval
	Wait          time.Duration        // see fetchWait
	OffBeat       bool                 // the tasks commit halfway between two beats
	Wide          bool                 // the fleet has many partitions; see gatherFor
	Log           *slog.Logger         // may be nil
	// OnUnreadable decides whether [Cluster.ReadCommitted] may skip a batch.
	OnUnreadable func(health.TopicPartition, *UnreadableBatch) error
}

// Cluster reads offsets and records from the brokers. It is safe for concurrent use.
type Cluster struct {
	Config
	Client       *kgo.Client                           // for single requests
	Admin        *kadm.Client                          // wraps the same client
	Reader       *Reader                               // reads the topics that processors write
	LikesReader  *Reader                               // reads the ingestion topic, and pauses between commits
	LastSnapshot atomic.Pointer[health.OffsetSnapshot] // nil until the brokers have answered
}

// NewCluster creates two readers that share the memory for fetches. The caller calls either
// [Cluster.Run] or [Cluster.Close], and closes cl afterward.
func NewCluster(cl *kgo.Client, cfg Config) (*Cluster, error) {
	memory, err := newReaderMemory(cfg.Sizes.Fetches)
	if err != nil {
		return nil, err
	}
	c := &Cluster{Config: cfg, Client: cl, Admin: kadm.NewClient(cl)}
	if c.Reader, err = newReader(cl, memory, &cfg, cfg.Internal); err != nil {
		return nil, err
	}
	c.LikesReader, err = newReader(cl, memory.share(), &cfg, []string{cfg.Ingestion}, kclient.ReuseRecords())
	if err != nil {
		c.Reader.cl.Close()
		return nil, err
	}
	c.Reader.ingestion, c.LikesReader.ingestion = cfg.Ingestion, cfg.Ingestion
	c.Reader.ids, c.LikesReader.ids = cfg.IDs, cfg.IDs
	c.LikesReader.epochs = c.Reader.epochs
	c.LikesReader.beat, c.LikesReader.offBeat = cfg.Beat, cfg.OffBeat
	return c, nil
}

// Run polls for the subscriptions until ctx is done, and closes the readers.
func (c *Cluster) Run(ctx context.Context) {
	var beside sync.WaitGroup
	beside.Go(func() { c.findEpochs(ctx) })
	beside.Go(func() { c.LikesReader.run(ctx) })
	c.Reader.run(ctx)
	beside.Wait()
}

// Close closes readers that have not run.
func (c *Cluster) Close() {
	c.Reader.cl.Close()
	c.LikesReader.cl.Close()
}

// Held returns the bytes of fetched records that wait for their tasks.
func (c *Cluster) Held() int64 { return c.Reader.Memory.held.Load() }

// Offset returns an offset of a partition. The epoch is that of a record that the caller has read, or window.NoEpoch.
func (c *Cluster) Offset(ctx context.Context, which WhichOffset, at health.TopicPartition, epoch int32) (int64, error) {
	return ListOffset(ctx, c.Client, which, at, max(epoch, c.leaderEpoch(at)))
}

// Bounds returns the first offset of a partition, and its end offset.
func (c *Cluster) Bounds(ctx context.Context, topic string, partition int32) (start, end int64, err error) {
	at := health.TopicPartition{Topic: topic, Partition: partition}
	if start, err = c.Offset(ctx, AtStart, at, window.NoEpoch); err != nil {
		return 0, 0, err
	}
	end, err = c.Offset(ctx, AtEnd, at, window.NoEpoch)
	return start, end, err
}

// WhichOffset selects an offset of a partition, in the terms of a ListOffsets request.
type WhichOffset struct {
	timestamp int64
	isolation int8
}

var (
	AtStart  = WhichOffset{timestamp: -2}
	AtEnd    = WhichOffset{timestamp: -1}
	AtStable = WhichOffset{timestamp: -1, isolation: 1} // the last stable offset
)

// AtTime selects the first record whose timestamp is at least ms, in Unix milliseconds. If there is no such record, it
// selects the end offset. If the broker cannot read the batch at that time, it selects the first offset.
func AtTime(ms int64) WhichOffset {
	if ms < 0 { // Kafka does not look up offsets for a time before 1970
		return AtStart
	}
	return WhichOffset{timestamp: ms}
}

// leaderEpoch returns the epoch of the leader from which the processor reads a partition, or [window.NoEpoch]. The
// client's consumer ignores a few answers with an older epoch, which its other requests do not.
func (c *Cluster) leaderEpoch(at health.TopicPartition) int32 {
	r := c.Reader
	if at.Topic == r.ingestion {
		r = c.LikesReader
	}
	_, epoch, _ := r.cl.PartitionLeader(at.Topic, at.Partition) // the epoch stays valid while there is no leader
	return epoch
}

// checkLeader returns an error if an end offset comes from a leader of an epoch before the known one (KIP-320). A
// broker that is cut off from the controller goes on answering as the leader, and its end offset looks like a loss.
func checkLeader(answered, known int32) error {
	if answered == window.NoEpoch || answered >= known {
		return nil
	}
	return fmt.Errorf("%w: a broker answers as the leader of epoch %d, but epoch %d has begun: if this lasts, restart that broker",
		kerr.NotLeaderForPartition, answered, known)
}

// ListOffset returns an offset of one partition. It refuses an end offset from a leader before the given epoch. It
// does not use kadm, which asks for all partitions of the topic and fails if any of them has no leader.
func ListOffset(
	ctx context.Context, cl *kgo.Client, which WhichOffset, at health.TopicPartition, epoch int32,
) (int64, error) {
	asking, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	partition := kmsg.NewListOffsetsRequestTopicPartition()
	partition.Partition, partition.Timestamp = at.Partition, which.timestamp
	req := kmsg.NewPtrListOffsetsRequest()
	req.IsolationLevel, req.TimeoutMillis = which.isolation, int32(health.RequestTimeout.Milliseconds())
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: at.Topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{partition}},
	}
	resp, err := req.RequestWith(asking, cl)
	if err == nil && (len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1) {
		err = kerr.UnknownTopicOrPartition
	}
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	if errors.Is(err, kerr.CorruptMessage) && which.timestamp >= 0 {
		return ListOffset(ctx, cl, AtStart, at, epoch)
	}
	if err == nil && which.timestamp == AtEnd.timestamp { // other answers state the epoch of a record, not the leader's
		err = checkLeader(resp.Topics[0].Partitions[0].LeaderEpoch, epoch)
	}
	if err != nil {
		return 0, fmt.Errorf("list offsets of %s/%d: %w", at.Topic, at.Partition, err)
	}
	offset := resp.Topics[0].Partitions[0].Offset
	if offset >= 0 || which.timestamp < 0 {
		return offset, nil
	}
	end := kadm.ListedOffset{Topic: at.Topic, Partition: at.Partition}
	if end.Offset, err = ListOffset(ctx, cl, AtEnd, at, epoch); err != nil {
		return 0, err
	}
	first := kclient.CheckNoneSince(ctx, cl, which.timestamp, end, health.RequestTimeout)
	if errors.Is(first.Err, kerr.CorruptMessage) {
		return ListOffset(ctx, cl, AtStart, at, epoch)
	}
	return first.Offset, first.Err
}

// Unread estimates how many offsets of a partition can be read from the offset next on. It sends no
// request, but uses the last snapshot. It returns 0 if that snapshot does not have the partition.
func (c *Cluster) Unread(topic string, partition int32, next int64) int64 {
	if l := c.LastSnapshot.Load(); l != nil {
		if stable, ok := health.OffsetOf(l.Stable, topic, partition); ok {
			return max(stable-next, 0)
		}
	}
	return 0
}

// Snapshot requests the offsets of some topics. It returns an error if no broker answers.
func (c *Cluster) Snapshot(ctx context.Context, topics ...string) (health.OffsetSnapshot, error) {
	l := health.OffsetSnapshot{Time: time.Now()}
	var both sync.WaitGroup
	both.Go(func() { l.Stable, _ = c.Admin.ListCommittedOffsets(ctx, topics...) })
	var err error
	l.Ends, err = c.Admin.ListEndOffsets(ctx, topics...)
	both.Wait()
	if len(l.Ends) == 0 && err != nil {
		return l, fmt.Errorf("list offsets: %w", err)
	}
	c.refuseDeposed(l.Ends)
	c.refuseDeposed(l.Stable)
	return l, nil
}

// Refresh is like Snapshot, given the last one of the same topics. While nothing is written, and no transaction is
// open, it need not ask for the last stable offsets.
func (c *Cluster) Refresh(
	ctx context.Context, last health.OffsetSnapshot, topics ...string,
) (health.OffsetSnapshot, error) {
	if now := time.Now(); last.AtRest {
		ends, err := c.Admin.ListEndOffsets(ctx, topics...)
		if c.refuseDeposed(ends); err == nil && sameOffsets(ends, last.Ends) {
			last.Time = now
			return last, nil
		}
	}
	l, err := c.Snapshot(ctx, topics...)
	l.AtRest = err == nil && l.Ends.Error() == nil && sameOffsets(l.Ends, last.Ends) && sameOffsets(l.Ends, l.Stable)
	return l, err
}

func sameOffsets(a, b kadm.ListedOffsets) bool { return maps.EqualFunc(a, b, maps.Equal) }

// refuseDeposed marks the offsets that come from a deposed leader as failed. With such an end offset, a task would
// take a partition for idle although it has unread likes.
func (c *Cluster) refuseDeposed(l kadm.ListedOffsets) {
	l.Each(func(o kadm.ListedOffset) {
		if o.Err == nil {
			at := health.TopicPartition{Topic: o.Topic, Partition: o.Partition}
			o.Err = checkLeader(o.LeaderEpoch, c.leaderEpoch(at))
			l[o.Topic][o.Partition] = o
		}
	})
}
