package task

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/procedure"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
)

// logForeign is the least time between two log lines about data that was passed over, since there
// may be a lot of such data. The metric likes_passed_over_total still counts every occurrence.
const logForeign = time.Second

// foreignData limits the log lines about data that was passed over.
type foreignData struct {
	mu     sync.Mutex // guards logged
	logged time.Time  // when the last line was logged
}

// holdPause is the time between two attempts of a task after a [health.HoldError]. It is short
// enough that counting goes on within ten seconds after the cause has ended.
const holdPause = 5 * time.Second

// maxVersion is the highest version that an encoding of this project will ever have. Each
// encoded value begins with its version, a byte from 1 to maxVersion. Neither text nor the usual
// binary formats begin with such a byte, so the first byte identifies most records of other programs.
const maxVersion = 7

// IsOurValue reports whether a value that cannot be parsed may still have been
// written by a processor, for example by a later version of the program.
func IsOurValue(value []byte) bool { return len(value) > 0 && value[0] > 0 && value[0] <= maxVersion }

// PassRecord skips a record that cannot be parsed, in a topic that only processors should write to.
// But if a processor may have written the record, PassRecord returns a
// [health.HoldError]: without the record, counts would be missing.
func (t *Task) PassRecord(rec *kgo.Record, reason error) error {
	if IsOurValue(rec.Value) {
		return t.UnknownRecord(rec, reason)
	}
	t.PassOver(t.Log, rec.Topic, rec.Offset, len(rec.Value), fmt.Errorf("no processor wrote this record: %w", reason))
	return nil
}

// UnknownRecord returns the [health.HoldError] for a record that cannot be parsed, but that a
// processor may have written.
func (t *Task) UnknownRecord(rec *kgo.Record, reason error) error {
	return health.Holdf("%s/%d holds a record at offset %d that this processor cannot read (%v): start the version that wrote it; if no version of the processor wrote the record, %s", rec.Topic, rec.Partition, rec.Offset, reason, t.rebuildRemedy(rec.Topic))
}

// DamagedAt returns the [health.HoldError] for a batch whose bytes have changed since it was written.
func (e *Env) DamagedAt(topic string, partition int32, offset int64, reason error) error {
	return health.Holdf("%s/%d is damaged at offset %d (%v): let another replica lead the partition; if there is no other replica, %s", topic, partition, offset, reason, e.rebuildRemedy(topic))
}

// rebuildRemedy returns what an operator should do if an internal topic cannot be read.
func (e *Env) rebuildRemedy(topic string) string {
	if topic == e.TopicSet.Viewers.Pairs {
		return e.RestorePairs()
	}
	return procedure.RebuildTopics.With(e.Deleting(topic))
}

// RestorePairs returns what an operator should do if the topic of viewers' likes cannot be used.
func (e *Env) RestorePairs() string {
	values := procedure.Values{Broker: e.Brokers[0], Topics: []string{e.TopicSet.Viewers.Pairs}}
	return procedure.RewritePairs.With(values)
}

// PassKey passes over a record whose key no processor uses.
func (t *Task) PassKey(rec *kgo.Record) {
	t.PassOver(t.Log, rec.Topic, rec.Offset, len(rec.Value),
		fmt.Errorf("no processor writes the record key %.20q", rec.Key))
}

// PassBatch is like [Task.PassRecord], but for a record batch that cannot be read. A batch is intact
// if its bytes have not changed since it was written. A processor's intact batches are always readable: they stay
// far below the limits for decompression, and their headers state the right number of records.
// So an intact batch that cannot be read must come from another program, and PassBatch skips it.
func (t *Task) PassBatch(topic string, b *fetch.UnreadableBatch) error {
	if !b.Intact {
		return t.DamagedAt(topic, t.Partition, b.First, b.Reason)
	}
	t.PassOver(t.Log, topic, b.First, len(b.Bytes), fmt.Errorf("no processor wrote this record batch: %w", b.Reason))
	return nil
}

// PassOver notes, in a metric and in the log, that a task skips the data at an offset. A task
// skips data that cannot be read, or that no processor wrote.
func (e *Env) PassOver(log *slog.Logger, topic string, offset int64, size int, reason error) {
	e.Metrics.PassedOver.WithLabelValues(topic).Inc()
	e.foreign.mu.Lock()
	defer e.foreign.mu.Unlock()
	if time.Since(e.foreign.logged) < logForeign {
		return
	}
	e.foreign.logged = time.Now()
	log.Warn("passed over data that cannot be read or was not written by a processor", "topic", topic, "offset", offset, "bytes", size, "err", reason)
}

// PassCommitted decides about an unreadable batch that [fetch.Cluster.ReadCommitted] has found. It returns a
// [health.HoldError] for a damaged batch in an internal topic, since a processor may have written that batch.
func (e *Env) PassCommitted(at health.TopicPartition, b *fetch.UnreadableBatch) error {
	switch {
	case at.Topic == e.Topics.Ingestion: // the batch became a dead letter when it was first read
	case at.Topic == e.Topics.Live, slices.Contains(e.Topics.Aggregations[:], at.Topic):
		e.PassOver(e.Log.With("partition", at.Partition), at.Topic, b.First, len(b.Bytes), b.Reason)
	case !b.Intact:
		return e.DamagedAt(at.Topic, at.Partition, b.First, b.Reason)
	}
	return nil
}

// Deleting returns the values for a procedure that saves the totals, and then deletes topics.
func (e *Env) Deleting(topics ...string) procedure.Values {
	return procedure.Values{Broker: e.Brokers[0], Live: e.Topics.Live, Topics: topics}
}
