package judge

import (
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Watch is a view of a growing [Ledger] that is safe for concurrent use.
type Watch struct {
	mu     sync.Mutex // guards the fields below
	seen   [][]Sighting
	open   []int
	chunks []int
}

// Sighting holds the time at which a final or running count was written, and the time
// at which a read_committed reader saw that count.
type Sighting struct {
	Written time.Time // by its producer's clock
	Seen    time.Time
}

func (w *Watch) saw(partition int, written, seen time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.seen[partition] = append(w.seen[partition], Sighting{written, seen})
}

func (w *Watch) opened(partition, n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open[partition] += n
}

// Open returns how many cells of a repartition partition have likes, but no final
// record yet. A cell is a video in a pane.
func (w *Watch) Open(partition int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.open[partition]
}

// Chunks returns how many chunks a repartition partition has committed. The
// last chunk of each publication is not counted.
func (w *Watch) Chunks(partition int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.chunks[partition]
}

func (w *Watch) chunk(partition int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.chunks[partition]++
}

// After returns the first count of a repartition partition that was written
// after t. The second result is false if there is no such count yet.
func (w *Watch) After(partition int, t time.Time) (Sighting, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.seen[partition]
	for i := len(all); i > 0; i-- {
		if !all[i-1].Written.After(t) {
			if i == len(all) {
				return Sighting{}, false
			}
			return all[i], true
		}
	}
	if len(all) == 0 {
		return Sighting{}, false
	}
	return all[0], true
}

// topicPartition is a partition of a topic.
type topicPartition struct {
	topic     string
	partition int32
}

// lastWriter is the most recent producer of a partition. It is kept for the partitions
// to which only one task writes.
type lastWriter struct {
	id    int64 // producer
	epoch int16
	past  map[int64]bool // earlier producers
}

// checkWriter checks that a record does not come from a former owner of its partition. Once
// a new producer, or a new epoch of a producer, has committed to the partition, no record of
// an earlier producer or epoch may follow.
func (l *Ledger) checkWriter(r *kgo.Record) {
	at := topicPartition{r.Topic, r.Partition}
	now, known := l.writers[at]
	switch {
	case !known:
		now = lastWriter{r.ProducerID, r.ProducerEpoch, make(map[int64]bool)}
	case r.ProducerID == now.id && r.ProducerEpoch < now.epoch, now.past[r.ProducerID]:
		l.faults.add(ownerLine, "%s/%d offset %d: producer %d epoch %d wrote after producer %d epoch %d",
			r.Topic, r.Partition, r.Offset, r.ProducerID, r.ProducerEpoch, now.id, now.epoch)
		return
	case r.ProducerID != now.id:
		now.past[now.id] = true
		now.id = r.ProducerID
	}
	now.epoch = r.ProducerEpoch
	l.writers[at] = now
}

// These are the report's lines for the invariants "owner" and "pairs". Lines 1 to 6 are those of I1 to I6.
const ownerLine, pairsLine = 7, 8

// maxDetails is the largest number of violations of one invariant that the report describes in full.
const maxDetails = 12

// faults holds the violations that were found, by line of the report.
type faults struct {
	count   [pairsLine + 1]int
	details [pairsLine + 1][]string
}

func (f *faults) add(line int, format string, args ...any) {
	f.count[line]++
	if f.count[line] <= maxDetails {
		f.details[line] = append(f.details[line], fmt.Sprintf(format, args...))
	}
}
