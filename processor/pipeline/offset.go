package pipeline

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/window"
)

// whichOffset selects an offset of a partition, in the terms of a ListOffsets request.
type whichOffset struct {
	timestamp int64
	isolation int8
}

var (
	atStart  = whichOffset{timestamp: -2}
	atEnd    = whichOffset{timestamp: -1}
	atStable = whichOffset{timestamp: -1, isolation: 1} // the last stable offset
)

// atTime selects the first record whose timestamp is at least ms, in Unix milliseconds. If there is no such record, it
// selects the end offset.
func atTime(ms int64) whichOffset {
	if ms < 0 { // Kafka does not look up offsets for a time before 1970
		return atStart
	}
	return whichOffset{timestamp: ms}
}

// offset returns an offset of the task's partition of a topic.
func (t *task) offset(ctx context.Context, which whichOffset, topic string) (int64, error) {
	return t.offsetSince(ctx, which, topic, window.NoEpoch)
}

// offsetSince is like offset, for a task that has read a record of the given leader epoch.
func (t *task) offsetSince(ctx context.Context, which whichOffset, topic string, epoch int32) (int64, error) {
	at := topicPartition{topic, t.partition}
	return listOffset(ctx, t.w.client, which, at, max(epoch, t.w.leaderEpoch(at)))
}

// leaderEpoch returns the epoch of the leader from which the processor reads a partition, or [window.NoEpoch]. The
// client's consumer ignores a few answers with an older epoch, which its other requests do not.
func (w *worker) leaderEpoch(at topicPartition) int32 {
	r := w.reader
	if at.topic == w.cfg.Topics.Ingestion {
		r = w.likesReader
	}
	_, epoch, _ := r.cl.PartitionLeader(at.topic, at.partition) // the epoch stays valid while there is no leader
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

// listOffset returns an offset of one partition. It refuses an end offset from a leader before the given epoch. It
// does not use kadm, which asks for all partitions of the topic and fails if any of them has no leader.
func listOffset(
	ctx context.Context, cl kmsg.Requestor, which whichOffset, at topicPartition, epoch int32,
) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	partition := kmsg.NewListOffsetsRequestTopicPartition()
	partition.Partition, partition.Timestamp = at.partition, which.timestamp
	req := kmsg.NewPtrListOffsetsRequest()
	req.IsolationLevel, req.TimeoutMillis = which.isolation, int32(requestTimeout.Milliseconds())
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: at.topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{partition}},
	}
	resp, err := req.RequestWith(ctx, cl)
	if err == nil && (len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1) {
		err = kerr.UnknownTopicOrPartition
	}
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	if err == nil && which.timestamp == atEnd.timestamp { // other answers state the epoch of a record, not the leader's
		err = checkLeader(resp.Topics[0].Partitions[0].LeaderEpoch, epoch)
	}
	if err != nil {
		return 0, fmt.Errorf("list offsets of %s/%d: %w", at.topic, at.partition, err)
	}
	offset := resp.Topics[0].Partitions[0].Offset
	if offset < 0 && which.timestamp >= 0 {
		return listOffset(ctx, cl, atEnd, at, epoch)
	}
	return offset, nil
}

// epochEnd returns the offset at which a leader epoch ends in the task's partition. It
// returns 0 if the partition has no record of that epoch any more, and -1 if the broker
// does not know.
func (t *task) epochEnd(ctx context.Context, topic string, epoch int32) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var ask kadm.OffsetForLeaderEpochRequest
	ask.Add(topic, t.partition, epoch)
	answer, err := t.w.admin.OffsetForLeaderEpoch(ctx, ask)
	if err != nil {
		return 0, fmt.Errorf("ask for the end of epoch %d of %s/%d: %w", epoch, topic, t.partition, err)
	}
	end, ok := answer[topic][t.partition]
	if !ok {
		return 0, fmt.Errorf("ask for the end of epoch %d of %s/%d: no answer", epoch, topic, t.partition)
	}
	// If there are no records of the epoch, the broker returns an earlier epoch and its end. That end
	// offset cannot be trusted: after two unclean elections, it may lie beyond records that are lost.
	if end.Err == nil && end.EndOffset >= 0 && end.LeaderEpoch != epoch {
		return 0, nil
	}
	return end.EndOffset, end.Err
}
