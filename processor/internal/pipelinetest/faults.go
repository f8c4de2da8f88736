package pipelinetest

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/testing/kafkatest"
)

// DeleteTopic deletes a topic, as an administrator would.
func (s *Storage) DeleteTopic(topic string) {
	s.T.Helper()
	if _, err := kadm.NewClient(s.Client).DeleteTopic(context.Background(), topic); err != nil {
		s.T.Fatal(err)
	}
	s.Client.PurgeTopicsFromClient(topic)
}

// RecreateIngestion deletes the ingestion topic, and creates it again.
func (s *Storage) RecreateIngestion() {
	s.T.Helper()
	s.DeleteTopic(s.Cfg.Topics.Ingestion)
	s.CreateIngestion(3)
}

// ExpireLikes deletes all likes from ingestion partition 0, as its retention would.
func (s *Storage) ExpireLikes() {
	topic := s.Cfg.Topics.Ingestion
	if err := s.Kafka.DeleteRecords(topic, 0, s.Kafka.PartitionInfo(topic, 0).HighWatermark); err != nil {
		s.T.Fatal(err)
	}
}

// Truncate restarts Kafka after a crash in which a partition has lost its last batches of records. The last argument is
// the number of batches to keep. A negative value counts from the end, so -2 removes the last two batches. If the
// batches that are left would end within a transaction, the partition keeps the rest of the transaction, too. The
// partition gets a new leader epoch, as in Kafka.
func (s *Storage) Truncate(topic string, partition int32, batches int) {
	s.T.Helper()
	s.Kafka.Close()
	path := filepath.Join(s.Dir, "partitions", fmt.Sprintf("%s-%d", topic, partition), "0.dat")
	log, err := os.ReadFile(path)
	if err != nil {
		s.T.Fatal(err)
	}
	const attributesAt, transactional, control = 21, 1 << 4, 1 << 5
	ends, open := []int{0}, []bool{false} // after each batch: its end, and whether a transaction is open
	for at := 0; at < len(log); {
		attributes := binary.BigEndian.Uint16(log[at+attributesAt:])
		at += 12 + int(binary.BigEndian.Uint32(log[at+8:]))
		ends, open = append(ends, at), append(open, attributes&(transactional|control) == transactional)
	}
	if batches < 0 {
		batches += len(ends) - 1
	}
	for open[batches] {
		batches++
	}
	size := ends[batches]
	if size == len(log) {
		s.T.Fatalf("%s/%d has no more than %d batches", topic, partition, batches)
	}
	if err := os.Truncate(path, int64(size)); err != nil {
		s.T.Fatal(err)
	}
	s.Kafka.Reopen()
	end := s.Kafka.PartitionInfo(topic, partition).HighWatermark
	s.Kafka.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.Kafka.KeepControl()
		return s.epochEnds(r.(*kmsg.OffsetForLeaderEpochRequest), topic, partition, end), nil, true
	})
	if err := s.Kafka.MoveTopicPartition(topic, partition, 0); err != nil {
		s.T.Fatal(err)
	}
}

// epochEnds answers an OffsetForLeaderEpoch request as Kafka does: the first epoch of a
// truncated partition ends where the partition was cut. It is needed because kfake returns
// that offset only after the partition has received a record of the next epoch.
func (s *Storage) epochEnds(
	r *kmsg.OffsetForLeaderEpochRequest, topic string, partition int32, end int64,
) kmsg.Response {
	resp := r.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	for _, t := range r.Topics {
		rt := kmsg.NewOffsetForLeaderEpochResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rp := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			rp.Partition, rp.LeaderEpoch, rp.EndOffset = p.Partition, p.LeaderEpoch, math.MaxInt64
			switch truncated := t.Topic == topic && p.Partition == partition; {
			case truncated && s.Twice && p.LeaderEpoch == 1:
				rp.LeaderEpoch = 0
			case truncated && p.LeaderEpoch == 0:
				rp.EndOffset = end
			}
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp
}

// HideOffsets makes Kafka refuse all requests for offsets until Kafka restarts. The error is the one that Kafka returns
// for a partition without a leader.
func (s *Storage) HideOffsets() {
	s.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.Kafka.KeepControl()
		resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		for _, t := range r.(*kmsg.ListOffsetsRequest).Topics {
			rt := kmsg.NewListOffsetsResponseTopic()
			rt.Topic = t.Topic
			for _, p := range t.Partitions {
				rp := kmsg.NewListOffsetsResponseTopicPartition()
				rp.Partition, rp.ErrorCode = p.Partition, kerr.LeaderNotAvailable.Code
				rt.Partitions = append(rt.Partitions, rp)
			}
			resp.Topics = append(resp.Topics, rt)
		}
		return resp, nil, true
	})
}

// AppendTimes makes a cluster stamp records with its own time. kfake does this only for batches with the flag
// LogAppendTime, so AppendTimes sets that flag in each produce request. kfake does not update the batch's checksum for
// the new time, so AppendTimes writes that time in advance. Readers should still not verify checksums, since the
// fake clock may advance before kfake handles the request.
func AppendTimes(cluster *kafkatest.Cluster) {
	cluster.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		for _, topic := range r.(*kmsg.ProduceRequest).Topics {
			for _, p := range topic.Partitions {
				p.Records[22] |= 0x08
				binary.BigEndian.PutUint64(p.Records[27:], uint64(time.Now().UnixMilli())) // the first timestamp
				binary.BigEndian.PutUint64(p.Records[35:], uint64(time.Now().UnixMilli())) // the greatest one
				recordbatch.Seal(p.Records)
			}
		}
		return nil, nil, false
	})
}

// Poison is a malformed batch.
type Poison = kafkatest.Poison

// NoGzip and Bomb are batches that cannot be decompressed.
var NoGzip, Bomb = kafkatest.NoGzip, kafkatest.Bomb

// ExpireOffsets deletes the groups of a stopped fleet, as Kafka does after a week. The record of the fleet's names goes
// with them, so that only the guards of each stage are left.
func (s *Storage) ExpireOffsets() {
	s.T.Helper()
	time.Sleep(time.Minute) // until the members' sessions have ended
	admin := kadm.NewClient(s.Client)
	groups, err := admin.ListGroups(s.T.Context())
	if err != nil {
		s.T.Fatal(err)
	}
	if deleted, err := admin.DeleteGroups(s.T.Context(), groups.Groups()...); err != nil || deleted.Error() != nil {
		s.T.Fatal(deleted, err)
	}
}
