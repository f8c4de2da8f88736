package audit

import (
	"context"
	"errors"
	"maps"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

const (
	// keyLimitHeader is on the positions of a processor that has no disk for keys.
	keyLimitHeader = "key-limit"
	// keySlices is the number of slices in COUNTER_DEDUPE_WINDOW.
	keySlices = 1024
)

// keyLimit repeats how a processor without a disk forgets keys. A key belongs to the slice of its latest
// record. While there are too many keys, the oldest slice is forgotten. The keys of videos that are not
// balanced take room too, so a keyLimit holds them all.
type keyLimit struct {
	most   int
	length int64 // of a slice, in ms
	span   int64 // the window reaches so many slices before the newest one

	first    int64 // the oldest slice that is remembered
	total    int
	slices   map[keyHash]int64 // by key; slices before first are stale
	perSlice map[int64]int
}

func newKeyLimit(most int, window int64) *keyLimit {
	length := max(1, window/keySlices)
	return &keyLimit{
		most: most, length: length, span: (window + length - 1) / length, first: record.Never,
		slices: make(map[keyHash]int64), perSlice: make(map[int64]int),
	}
}

// keeps reports whether a key with the given event time is remembered. l may be nil.
func (l *keyLimit) keeps(at int64) bool { return l == nil || record.Pane(at, l.length) >= l.first }

// add notes the key of a record. The argument newest is the greatest event time so far. l may be nil.
func (l *keyLimit) add(key keyHash, at, newest int64) {
	if l == nil {
		return
	}
	first := record.Pane(newest, l.length) - l.span
	for l.first < first && l.total > 0 {
		l.forgetFirst()
	}
	l.first = max(l.first, first)
	slice := record.Pane(at, l.length)
	before, known := l.slices[key]
	if slice < l.first || known && before >= slice {
		return
	}
	if known && before >= l.first {
		l.perSlice[before]--
		l.total--
	}
	l.slices[key] = slice
	l.perSlice[slice]++
	for l.total++; l.total > l.most; {
		l.forgetFirst()
	}
	if len(l.slices) > 2*l.total+keySlices {
		maps.DeleteFunc(l.slices, func(_ keyHash, slice int64) bool { return slice < l.first })
	}
}

func (l *keyLimit) forgetFirst() {
	l.total -= l.perSlice[l.first]
	delete(l.perSlice, l.first)
	l.first++
}

// keyLimits returns the limit on keys that the newest position of each ingestion partition states, if any.
func (a *auditor) keyLimits(ctx context.Context) (limits map[int]int, err error) {
	if a.cfg.Topics.Positions == "" {
		return nil, nil
	}
	limits = make(map[int]int)
	read := make(map[int]bool)
	err = books.RetryIfDeleted(func() error { return a.readKeyLimits(ctx, limits, read) })
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		return nil, nil // the counts can be audited without the topic
	}
	return limits, err
}

// readKeyLimits adds the limits of the partitions that are not read yet. Each partition deletes its old positions once
// a minute, which can outdate the listed offsets. That fails only this partition, because a wide fleet may never have
// a whole pass without a deletion.
func (a *auditor) readKeyLimits(ctx context.Context, limits map[int]int, read map[int]bool) error {
	ranges, err := a.source.RangesCutShort(ctx, a.cfg.Topics.Positions)
	if err != nil {
		return err
	}
	var outdated error
	for p, r := range ranges {
		if read[p] {
			continue
		}
		last, err := a.source.LastPosition(ctx, r, nil)
		if bad := (*reader.UnreadableError)(nil); err != nil && !errors.As(err, &bad) {
			if !errors.Is(err, kerr.OffsetOutOfRange) {
				return err
			}
			outdated = err
			continue
		}
		read[p] = true
		if last == nil {
			continue
		}
		for _, h := range last.Headers {
			if most, err := strconv.Atoi(string(h.Value)); h.Key == keyLimitHeader && err == nil && most > 0 {
				limits[p] = most
			}
		}
	}
	return outdated
}
