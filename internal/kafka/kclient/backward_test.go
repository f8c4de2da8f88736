package kclient

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestLast(t *testing.T) {
	const start, end = 5, 700_000
	for _, newest := range []int64{end - 1, end - NearEnd, end - NearEnd - 1, end / 2, start, start - 1} {
		var rec kgo.Record
		next := int64(end) // where the next stretch has to end
		read := func(from, to int64, see func(*kgo.Record) error) error {
			if to != next || from < start || to-from > longest || to <= newest {
				t.Fatalf("searching for %d: read from %d to %d, after a stretch from %d", newest, from, to, next)
			}
			next = from
			for rec.Offset = from; rec.Offset < to; rec.Offset++ {
				_ = see(&rec)
			}
			return nil
		}
		matched := int64(start - 1)
		found, err := LastRecord(read, start, end, NearEnd, func(r *kgo.Record) bool {
			if r.Offset <= newest {
				matched = r.Offset
			}
			return r.Offset <= newest
		})
		if err != nil || matched != newest || (found != nil) != (newest >= start) {
			t.Errorf("searching for %d: matched %d, found %t, %v", newest, matched, found != nil, err)
		}
	}
}

func TestLastStopsAtAnError(t *testing.T) {
	broken, reads := errors.New("broken"), 0
	_, err := LastRecord(func(_, _ int64, _ func(*kgo.Record) error) error {
		reads++
		return broken
	}, 0, 1000, NearEnd, nil)
	if !errors.Is(err, broken) || reads != 1 {
		t.Errorf("got %v after %d reads", err, reads)
	}
}
