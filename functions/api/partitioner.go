package api

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// partitioner sends all records with the same idempotency key to one partition, since
// processors find duplicates within a partition only. Records without a key go to the partition
// with the fewest waiting records. If a partition has no leader, its waiting records pile up,
// so new likes without a key go to the other partitions.
type partitioner struct{}

// ForTopic implements [kgo.Partitioner].
func (partitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return topicPartitioner{kgo.LeastBackupPartitioner().ForTopic(topic).(backupPartitioner)}
}

// backupPartitioner combines the interfaces that kgo's LeastBackupPartitioner implements. In kgo, the
// backup of a partition is the number of records that are waiting to be sent to it.
type backupPartitioner interface {
	kgo.TopicBackupPartitioner
	kgo.TopicPartitionerOnNewBatch
}

type topicPartitioner struct{ backupPartitioner }

// RequiresConsistency implements [kgo.TopicPartitioner]. A record with an idempotency key waits for its
// partition, even if the partition has no leader.
func (topicPartitioner) RequiresConsistency(r *kgo.Record) bool { return keyOf(r) != nil }

// PartitionByBackup implements [kgo.TopicBackupPartitioner].
func (p topicPartitioner) PartitionByBackup(r *kgo.Record, n int, backup kgo.TopicBackupIter) int {
	if key := keyOf(r); key != nil {
		return likes.Partition(key, n)
	}
	return p.backupPartitioner.PartitionByBackup(r, n, backup)
}

// keyOf returns what ties a record to a partition, or nil: the idempotency key of a like, which is always the
// first header (see newRecord), or the viewer of an intent.
func keyOf(r *kgo.Record) []byte {
	if len(r.Headers) > 0 && r.Headers[0].Key == likes.KeyHeader {
		return r.Headers[0].Value
	}
	return r.Key
}

// newRecord returns a record for the given number of likes of a video; a negative count takes likes
// back. The key may be nil. The record shares memory with the slices video and key.
func (p *producer) newRecord(video, key []byte, count int64) *kgo.Record {
	r := &kgo.Record{Topic: p.cfg.Topic, Value: video}
	if key != nil {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: likes.KeyHeader, Value: key})
	}
	if count != 1 {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: likes.CountHeader,
			Value: strconv.AppendInt(nil, count, 10)})
	}
	return r
}
