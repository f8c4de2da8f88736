package resize

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
)

// journal describes a resize. It is the first record of "the copy", the temporary topic that holds the
// data of the old topics during a resize. The records that follow the journal in its partition
// are called marks. A mark has no value; its key is writeKey, completeKey, replaceKey or doneKey.
type journal struct {
	Begun
	Topics map[string]topic `json:"topics"` // the topics that are replaced, by name
}

var (
	journalKey  = []byte("journal")
	writeKey    = []byte("write")    // a producer is about to write records for the resize
	completeKey = []byte("complete") // the copy has everything
	replaceKey  = []byte("replace")  // the old topics are being deleted
	doneKey     = []byte("done")     // the copy is being deleted: nothing depends on it
)

// journalPartition is the partition of the copy that has the journal. Every other partition
// of the copy holds the records of one partition of a copied topic; see [Resizer.at].
const journalPartition = 0

// at returns the partition of the copy that holds the records of a topic's partition. The
// first partitions are for the changelog, the next ones for the repartition topic, and
// the last ones for the running counts.
func (r *Resizer) at(j *journal, topic string, partition int) int32 {
	first := 1
	switch topic {
	case r.cfg.Topics.Repartition:
		first += j.From
	case r.cfg.Topics.Live:
		first += 2 * j.From
	}
	return int32(first + partition)
}

// size returns the number of partitions of the copy.
func (r *Resizer) size(j *journal) int {
	live := r.cfg.Topics.Live
	return int(r.at(j, live, j.Topics[live].Partitions))
}

// readJournal returns the journal of the copy, and whether the copy is complete. The
// journal is nil if it was not written, or if nothing depends on the copy any more.
// If the caller does not hold the lock (l is nil), the result may lack the newest records.
func (r *Resizer) readJournal(ctx context.Context, l *lock) (j *journal, complete bool, err error) {
	span, err := r.journalRange(ctx, l)
	if err != nil {
		return nil, false, err
	}
	err = reader.All(ctx, r.cfg.Kafka, r.cfg.Brokers, span, func(rec *kgo.Record) error {
		switch string(rec.Key) {
		case string(journalKey):
			j = new(journal)
			if err := json.Unmarshal(rec.Value, j); err != nil {
				return fmt.Errorf("read the journal in %s: %w", r.cfg.Topics.Resize, err)
			}
		case string(completeKey):
			complete = j != nil
		case string(doneKey):
			j, complete = nil, false
		}
		return nil
	})
	return j, complete, err
}

// journalRange returns the offsets of the journal. If the caller has the lock (l is not nil),
// journalRange waits until all transactions have ended, because Kafka confirms a transaction a moment
// before its records can be read. If the caller does not have the lock, such a wait might not end: another
// command may be writing, or an interrupted command may have left a transaction open. In that case,
// journalRange does not wait, and the range ends at the first open transaction.
func (r *Resizer) journalRange(ctx context.Context, l *lock) (reader.Range, error) {
	topic := r.cfg.Topics.Resize
	if l != nil {
		all, err := r.ranges(ctx, topic)
		if err != nil {
			return reader.Range{}, err
		}
		return all[journalPartition], nil
	}
	ends, err := r.list.Stable(ctx, topic)
	if err == nil {
		err = ends.Error()
	}
	if err != nil {
		return reader.Range{}, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	return reader.Range{Topic: topic, Partition: journalPartition, To: ends[topic][journalPartition].Offset}, nil
}
