package broker

import (
	"errors"
	"maps"
	"slices"
	"time"

	"distributed-counter/internal/kafka/recordbatch"
)

// compact writes a new segment with the newest committed record of each key. As in Kafka's
// cleaner, offsets do not change, and a transaction keeps its marker as long as any of its
// records is kept. compact reports whether there was anything to compact.
//
// Compaction may stop only at a boundary between two batches, and only if no transaction was open there.
// The final such boundary may be the partition's last stable offset. Readers need the record or marker
// just before that offset to see that they have reached the end. To keep this record or marker,
// compaction stops one boundary earlier.
func compact(r *replacement, now time.Time) (worth bool, err error) {
	tombstones := r.partition.topic.millis("delete.retention.ms", defaultTombstones)
	s := survey{
		oldTombstones: now.UnixMilli() - tombstones, newest: make(map[string]int64), open: make(map[int64]*outcome),
	}
	old, last := r.old, *r
	for i, segment := range old {
		end, err := segment.scan(0, func(b *batch, at int64) error {
			if s.settle() {
				*r = last
				last.old, last.rest, last.abortedBelow = old[:i+1], at, b.FirstOffset
			}
			s.add(b)
			return nil
		})
		if err != nil {
			return false, err
		}
		if end < segment.size && i < len(old)-1 { // only the last segment may end in a half-written batch
			return false, segment.damaged(end)
		}
	}
	if r.rest < 0 || r.rest == 0 && len(r.old) == 1 {
		return false, nil
	}
	kept := append(slices.Collect(maps.Values(s.newest)), s.unreadable...)
	slices.Sort(kept)
	return true, appendSegment(r.partition.root, r.path, func(write func(*batch) error) error {
		f := filter{kept: kept, unmarked: make(map[int64]bool), write: write}
		for i, segment := range r.old {
			if i == len(r.old)-1 {
				segment.size = r.rest
			}
			end, err := segment.scan(0, func(b *batch, _ int64) error { return f.add(b) })
			if err == nil && end < segment.size {
				err = segment.damaged(end)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// survey finds the records that compaction keeps.
type survey struct {
	oldTombstones int64 // tombstones with a timestamp before this time are dropped
	newest        map[string]int64
	unreadable    []int64 // offsets of unreadable batches, which are kept so that readers can report them
	open          map[int64]*outcome
	pending       []candidate // records read since the last point with no open transaction
}

// outcome is how a transaction has ended.
type outcome struct {
	epoch   int16 // the epoch of the transaction's producer
	aborted bool
}

type candidate struct {
	key        string
	offset     int64
	drop       bool // whether the record is a tombstone that is old enough to be dropped
	unreadable bool
	outcome    *outcome // nil outside of transactions
}

func (s *survey) add(b *batch) {
	if b.IsControl() {
		if o := s.open[b.ProducerID]; o != nil {
			o.aborted = !b.commits()
			delete(s.open, b.ProducerID)
		}
		return
	}
	var o *outcome
	if b.inTransaction() {
		if o = s.open[b.ProducerID]; o != nil && o.epoch != b.ProducerEpoch {
			// The producer has a new epoch, but its earlier transaction has no marker. This means
			// that kfake aborted that transaction at startup, without writing a marker.
			o.aborted, o = true, nil
		}
		if o == nil {
			o = &outcome{epoch: b.ProducerEpoch}
			s.open[b.ProducerID] = o
		}
	}
	before := len(s.pending)
	err := b.each(func(r record) {
		drop := r.tombstone && r.timestamp < s.oldTombstones
		s.pending = append(s.pending, candidate{key: string(r.key), offset: r.offset, drop: drop, outcome: o})
	})
	if err != nil {
		s.pending = append(s.pending[:before], candidate{offset: b.FirstOffset, unreadable: true, outcome: o})
	}
}

// settle makes each committed record in s.pending the newest record of its key, and returns true.
// While a transaction is open, settle does nothing and returns false. The reason is that read_committed
// consumers cannot see some pending records yet, so these records must not replace older ones.
func (s *survey) settle() bool {
	if len(s.open) > 0 {
		return false
	}
	for _, c := range s.pending {
		switch {
		case c.outcome != nil && c.outcome.aborted:
		case c.unreadable:
			s.unreadable = append(s.unreadable, c.offset)
		case c.drop:
			delete(s.newest, c.key)
		default:
			s.newest[c.key] = c.offset
		}
	}
	s.pending = s.pending[:0]
	return true
}

// filter writes the records that are kept, and the markers of their transactions.
type filter struct {
	kept     []int64        // offsets of the records that are still to be written, in order
	unmarked map[int64]bool // producers whose records were written, and whose marker must still follow
	write    func(*batch) error
	begun    bool
}

func (f *filter) add(b *batch) error {
	first := !f.begun
	f.begun = true
	n, _ := slices.BinarySearch(f.kept, b.End())
	kept := f.kept[:n]
	f.kept = f.kept[n:]
	switch {
	case b.IsControl() && f.unmarked[b.ProducerID]:
		delete(f.unmarked, b.ProducerID)
		return f.write(b)
	case n == 0 && first:
		// Write an empty batch in place of the first one. After a kill, kfake takes the offset
		// of the first batch as the log start offset. If that offset moved forward, readers
		// would believe that records were deleted.
		empty := plainBatch(b.FirstOffset, b.PartitionLeaderEpoch)
		return f.write(&empty)
	case n == 0:
		return nil
	}
	if b.inTransaction() {
		f.unmarked[b.ProducerID] = true
	}
	rest := *b
	rest.Attributes, rest.NumRecords, rest.Records = b.Attributes&^recordbatch.CodecBits, 0, nil
	err := b.each(func(r record) {
		if _, found := slices.BinarySearch(kept, r.offset); found {
			rest.add(r)
		}
	})
	if errors.Is(err, errUnreadable) || rest.NumRecords == b.NumRecords {
		return f.write(b)
	}
	return f.write(&rest)
}
