package fetch

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/health"
)

// polled returns the result of a poll in which each partition comes in a response of its own.
func polled(partitions ...kgo.FetchPartition) (fetches kgo.Fetches) {
	for _, p := range partitions {
		fetches = append(fetches, kgo.Fetch{Topics: []kgo.FetchTopic{{Topic: "t", Partitions: []kgo.FetchPartition{p}}}})
	}
	return fetches
}

func TestReaderRests(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(1_800_000_000_000 + int64(ms)) }
	atEnd := kgo.FetchPartition{LastStableOffset: 5, Records: []*kgo.Record{{Offset: 4}}}
	behind := kgo.FetchPartition{LastStableOffset: 6, Records: []*kgo.Record{{Offset: 4}}}
	for _, tc := range []struct {
		name                       string
		earlier, last              kgo.Fetches // the earlier poll ends at 0 ms
		began, now, interval, rest int
	}{
		{"a quick poll, early in the interval", nil, polled(atEnd), 4, 5, 100, 75},
		{"a quick poll, shortly before the beat", nil, polled(atEnd), 84, 85, 100, 0},
		{"a slow poll", nil, polled(atEnd), 5, 25, 100, 0},
		{"a long interval", nil, polled(atEnd), 4, 5, 5000, 100},
		{"a slow poll in a long interval", nil, polled(atEnd), 5, 105, 5000, 0},
		{"no records", nil, nil, 4, 5, 100, 0},
		{"a partition has more records", nil, polled(atEnd, behind), 4, 5, 100, 0},
		{"a partition has failed", nil, polled(atEnd, kgo.FetchPartition{Err: ErrNoMemory}), 4, 5, 100, 0},
		{"another partition was behind a moment ago", polled(behind), polled(atEnd), 4, 5, 100, 0},
		{"another partition was behind a second ago", polled(behind), polled(atEnd), 1004, 1005, 100, 75},
	} {
		var p pacer
		interval := time.Duration(tc.interval) * time.Millisecond
		p.rest(tc.earlier, at(0), at(0), interval)
		got, want := p.rest(tc.last, at(tc.began), at(tc.now), interval), time.Duration(tc.rest)*time.Millisecond
		if got != want {
			t.Errorf("%s: the reader rests for %v, want %v", tc.name, got, want)
		}
	}
}

// If a partition loses records between two polls, the client first returns the records that replace the lost ones, and
// only then the error. A task must get the error first, or its offsets would go back without a warning.
func TestLossIsDeliveredBeforeLaterRecords(t *testing.T) {
	memory, err := newReaderMemory(1 << 20)
	if err != nil {
		t.Fatal(err)
	}
	r := &Reader{Memory: memory}
	sub := &Subscription{r: r, At: health.TopicPartition{Topic: "t", Partition: 0}, next: 1000}
	r.subs = map[health.TopicPartition]*Subscription{sub.At: sub}
	lost := &kgo.ErrDataLoss{Topic: "t", ConsumedTo: 1000, ResetTo: 900}
	memory.add(100)
	r.deliver(t.Context(), polled(kgo.FetchPartition{Records: []*kgo.Record{{Offset: 900}}}, kgo.FetchPartition{Err: lost}))
	if f := sub.Take(); len(f.Records) > 0 || !errors.Is(f.Err, lost) {
		t.Errorf("the task got %d records and error %v, want no records and the loss", len(f.Records), f.Err)
	}
	if sub.Processed(); memory.held.Load() != 0 {
		t.Errorf("%d bytes are still held, want 0", memory.held.Load())
	}
}
