package broker

import (
	"math"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A term is the time from the opening of a folder to its closing. It has a leader epoch of its own, by which a
// reader finds out whether the folder still has the records that it has read (KIP-320).
type term struct {
	epoch  int32
	before map[string]history // of the partitions that existed when the term began, by folder
}

// history tells in which epochs the records of a partition were written.
type history struct {
	topicID string
	epochs  []epochStart // in order
	end     int64
}

type epochStart struct {
	epoch  int32
	offset int64
}

// add notes the partition's next batch.
func (h *history) add(b *batch) {
	if len(h.epochs) == 0 || b.PartitionLeaderEpoch > h.lastEpoch() {
		h.epochs = append(h.epochs, epochStart{b.PartitionLeaderEpoch, b.FirstOffset})
	}
	h.end = b.End()
}

func (h history) lastEpoch() int32 {
	if len(h.epochs) == 0 {
		return 0
	}
	return h.epochs[len(h.epochs)-1].epoch
}

// endOf returns the offset at which later epochs begin, and the last epoch before that offset. If no record
// lies before it, that is the given epoch.
func (h history) endOf(epoch int32) (last int32, end int64) {
	last = epoch
	for _, e := range h.epochs {
		if e.epoch > epoch {
			return last, e.offset
		}
		last = e.epoch
	}
	return last, h.end
}

// clockEpoch returns the seconds since the beginning of 2025. A wrong clock still leaves room for later epochs.
func clockEpoch(now time.Time) int32 {
	const origin, most = 1735689600, math.MaxInt32 - 1<<24
	return int32(min(max(now.Unix()-origin, 1), most))
}

// newTerm returns a term whose epoch is above those of all records. It comes from the clock, because a folder
// that was put back from a copy does not know which epochs were used after the copy was made.
func newTerm(before map[string]history, now time.Time) term {
	t := term{clockEpoch(now), before}
	for _, h := range before {
		t.epoch = max(t.epoch, h.lastEpoch()+1)
	}
	return t
}

// partitions returns the partitions that are older than the term. Younger ones stay at epoch 0 until the next term.
func (t term) partitions(root *os.Root) (older []*partition, err error) {
	parts, err := readPartitions(root)
	for _, p := range parts {
		if t.before[p.dir].topicID == p.topic.ID {
			older = append(older, p)
		}
	}
	return older, err
}

// epochEnds answers a request for the ends of epochs, as Kafka does. kfake does not know where an earlier epoch ends
// until the present one has a record, and readers ask right after the start.
func (t term) epochEnds(cluster *kfake.Cluster, req *kmsg.OffsetForLeaderEpochRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	for _, asked := range req.Topics {
		topic := kmsg.NewOffsetForLeaderEpochResponseTopic()
		topic.Topic = asked.Topic
		for _, p := range asked.Partitions {
			answer := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			answer.Partition, answer.LeaderEpoch, answer.EndOffset = p.Partition, -1, -1
			switch info := cluster.PartitionInfo(asked.Topic, p.Partition); {
			case info == nil:
				answer.ErrorCode = kerr.UnknownTopicOrPartition.Code
			case p.CurrentLeaderEpoch > info.Epoch:
				answer.ErrorCode = kerr.UnknownLeaderEpoch.Code
			case p.CurrentLeaderEpoch >= 0 && p.CurrentLeaderEpoch < info.Epoch:
				answer.ErrorCode = kerr.FencedLeaderEpoch.Code
			case p.LeaderEpoch == info.Epoch:
				answer.LeaderEpoch, answer.EndOffset = info.Epoch, info.HighWatermark
			case p.LeaderEpoch >= 0 && p.LeaderEpoch < info.Epoch:
				epoch, end := t.before[partitionDir("", asked.Topic, p.Partition)].endOf(p.LeaderEpoch)
				answer.LeaderEpoch, answer.EndOffset = epoch, max(end, info.LogStartOffset)
			}
			topic.Partitions = append(topic.Partitions, answer)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}
