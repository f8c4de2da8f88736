package pipeline

import (
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// logForeign is the least time between two log lines about data that was passed over, since there
// may be a lot of such data. The metric likes_passed_over_total still counts every occurrence.
const logForeign = time.Second

// foreignData limits the log lines about data that was passed over.
type foreignData struct {
	mu     sync.Mutex // guards logged
	logged time.Time  // when the last line was logged
}

// holdError is an error that stops the work on one partition only. It means that some of a
// processor's data in that partition is missing, or that this processor cannot read the data. The task
// tries again every holdPause, since an operator or another processor may fix the
// cause. The text of the error states what to do.
type holdError struct{ text string }

func (e *holdError) Error() string { return e.text }

func holdf(format string, args ...any) error { return &holdError{fmt.Sprintf(format, args...)} }

// holdPause is the time between two attempts of a task after a [holdError]. It is short
// enough that counting goes on within ten seconds after the cause has ended.
const holdPause = 5 * time.Second

// maxVersion is the highest version that an encoding of this project will ever have. Each
// encoded value begins with its version, a byte from 1 to maxVersion. Neither text nor the usual
// binary formats begin with such a byte, so the first byte identifies most records of other programs.
const maxVersion = 7

// ours reports whether a value that cannot be parsed may still have been
// written by a processor, for example by a later version of the program.
func ours(value []byte) bool { return len(value) > 0 && value[0] > 0 && value[0] <= maxVersion }

// passRecord skips a record that cannot be parsed, in a topic that only processors should write to.
// But if a processor may have written the record, passRecord returns a
// [holdError]: without the record, counts would be missing.
func (t *task) passRecord(rec *kgo.Record, reason error) error {
	if ours(rec.Value) {
		return t.unknownRecord(rec, reason)
	}
	t.w.passOver(t.log, rec.Topic, rec.Offset, len(rec.Value), fmt.Errorf("no processor wrote this record: %w", reason))
	return nil
}

// unknownRecord returns the [holdError] for a record that cannot be parsed, but that a
// processor may have written.
func (t *task) unknownRecord(rec *kgo.Record, reason error) error {
	return holdf("%s/%d holds a record at offset %d that this processor cannot read (%v): start the version that wrote it; if no version of the processor wrote the record, %s", rec.Topic, rec.Partition, rec.Offset, reason, t.rebuildRemedy(rec.Topic))
}

// damagedAt returns the [holdError] for a batch whose bytes have changed since it was written.
func (t *task) damagedAt(topic string, offset int64, reason error) error {
	return holdf("%s/%d is damaged at offset %d (%v): let another replica lead the partition; if there is no other replica, %s", topic, t.partition, offset, reason, t.rebuildRemedy(topic))
}

// rebuildRemedy returns what an operator should do if an internal topic cannot be read.
func (t *task) rebuildRemedy(topic string) string {
	if topic == t.w.cfg.Topics.Changelog {
		return t.w.cfg.saveTotals() + ", make sure that every partition of the changelog has a store on some processor, and only then delete the topic " + topic + ": the processors rebuild it from their stores"
	}
	return "delete the topic: the processors rebuild it from the likes that are still in the ingestion topic"
}

// passKey passes over a record whose key no processor uses.
func (t *task) passKey(rec *kgo.Record) {
	t.w.passOver(t.log, rec.Topic, rec.Offset, len(rec.Value), fmt.Errorf("no processor writes the key %.20q", rec.Key))
}

// passBatch is like [task.passRecord], but for a record batch that cannot be read. A batch is intact
// if its bytes have not changed since it was written. A processor's intact batches are always readable: they stay
// far below the limits for decompression, and their headers state the right number of records.
// So an intact batch that cannot be read must come from another program, and passBatch skips it.
func (t *task) passBatch(topic string, b *unreadableBatch) error {
	if !b.intact {
		return t.damagedAt(topic, b.first, b.reason)
	}
	t.w.passOver(t.log, topic, b.first, len(b.bytes), fmt.Errorf("no processor wrote this record batch: %w", b.reason))
	return nil
}

// passOver notes, in a metric and in the log, that a task skips the data at an offset. A task
// skips data that cannot be read, or that no processor wrote.
func (w *worker) passOver(log *slog.Logger, topic string, offset int64, size int, reason error) {
	w.metrics.passedOver.WithLabelValues(topic).Inc()
	w.foreign.mu.Lock()
	defer w.foreign.mu.Unlock()
	if time.Since(w.foreign.logged) < logForeign {
		return
	}
	w.foreign.logged = time.Now()
	log.Warn("passed over data that cannot be read or was not written by a processor", "topic", topic, "offset", offset, "bytes", size, "err", reason)
}
