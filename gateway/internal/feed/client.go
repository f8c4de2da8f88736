package feed

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

const (
	firstBackoff   = 100 * time.Millisecond // the first wait between attempts while Kafka is away
	lastBackoff    = 2 * time.Second
	requestTimeout = 5 * time.Second // for connecting to a broker, and for the answer to a request

	fetchBytes          = 8 << 20  // the limit for one response of a broker
	fetchPartitionBytes = 1 << 20  // the limit for one partition in one response
	batchBytes          = 64 << 20 // the limit for a decompressed batch of records; a processor's have at most 500 KiB
)

// fetchWait returns how long a broker may wait for records. The client may find the start offset of a partition
// while a fetch for other partitions is already running, and cannot read that partition until this fetch has ended.
func (c *Config) fetchWait() time.Duration {
	return min(max(2*c.CommitInterval, 250*time.Millisecond), 2*time.Second)
}

func (c *Config) options() []kgo.Opt {
	return append([]kgo.Opt{
		kgo.SeedBrokers(c.Brokers...),
		kgo.ClientID("distributed-counter-gateway"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		// The last record of a partition is often the control record that ends a transaction. Without that
		// record, the feed would not find out that it has read everything.
		kgo.KeepControlRecords(),
		// The client resets the offset only if retention or a loss of data has
		// removed the next record. Reading some records twice does no harm.
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{}),
		kgo.FetchMaxWait(c.fetchWait()),
		kgo.FetchMaxBytes(compressedFetchBytes),
		kgo.WithHooks(new(fetchSizer)),
		kclient.ReuseRecords(),
		kgo.FetchMaxPartitionBytes(fetchPartitionBytes),
		kgo.MaxDecompressBatchBytes(batchBytes),
		kgo.MetadataMinAge(250 * time.Millisecond),
		kgo.MetadataMaxAge(10 * time.Second),
		kgo.DialTimeout(requestTimeout),
		kgo.RequestTimeoutOverhead(requestTimeout),
		kgo.RetryBackoffFn(func(tries int) time.Duration {
			return min(firstBackoff<<min(max(tries-1, 0), 10), lastBackoff)
		}),
	}, c.Kafka...)
}

// consume makes a client read from some offsets. With the leader epoch of the record before one, Kafka can detect that
// the partition has lost that record, even if it has grown again since (KIP-320).
func consume(client *kgo.Client, from kclient.Offsets, epochs map[kclient.Partition]int32) {
	all := make(map[string]map[int32]kgo.Offset)
	for at, next := range from {
		offset := kgo.NewOffset().At(next)
		if epoch, is := epochs[at]; is {
			offset = offset.WithEpoch(epoch)
		}
		if all[at.Topic] == nil {
			all[at.Topic] = make(map[int32]kgo.Offset)
		}
		all[at.Topic][at.N] = offset
	}
	client.AddConsumePartitions(all)
}

func stopConsuming(client *kgo.Client, at kclient.Partition) {
	client.RemoveConsumePartitions(map[string][]int32{at.Topic: {at.N}})
}
