package kclient

import "github.com/twmb/franz-go/pkg/kgo"

// NearEnd is the length of the first stretch, in offsets, for a record that is usually among the very last.
const NearEnd = 16

const (
	growth  = 8
	longest = 1 << 18 // bounds how many offsets a search reads in vain before the record that it finds
)

// ReadRange passes the records of a partition to see, in order: from one offset up to, but not including, another.
type ReadRange func(from, to int64, see func(*kgo.Record) error) error

// LastRecord returns the last record from start up to end that matches, or nil. Kafka reads only
// forward, so it reads ever longer stretches, each of which ends where the previous one began.
// The first stretch has the given length.
// Match sees no control record, and every other record of a stretch once, in order.
func LastRecord(
	read ReadRange, start, end, stretch int64, match func(*kgo.Record) bool,
) (found *kgo.Record, err error) {
	for ; end > start && found == nil && err == nil; end, stretch = end-stretch, min(growth*stretch, longest) {
		err = read(max(start, end-stretch), end, func(r *kgo.Record) error {
			if !r.Attrs.IsControl() && match(r) {
				found = r
			}
			return nil
		})
	}
	return found, err
}
