package window_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A producer may invent timestamps. Whatever the timestamp is, the like is counted, its window
// can be encoded, and the watermark stays within the bounds of event times.
func TestInventedTimestamps(t *testing.T) {
	for _, tt := range []struct {
		at   int64
		pane likes.Pane // with panes of a second
	}{
		{math.MinInt64, -50_000_000_000},
		{math.MinInt64 + 1000, -50_000_000_000},
		{-50_000_000_000_001, -50_000_000_000},
		{-1, -1}, // Kafka's "no timestamp"
		{0, 0},
		{math.MaxInt64, 250_000_000_000},
	} {
		t.Run(fmt.Sprint(tt.at), func(t *testing.T) {
			pos := window.IngestionPosition{Pane: time.Second}
			s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, Grace: 5 * time.Second}, pos)
			if err := s.Add(0, tt.at, []byte("cat")); err != nil {
				t.Fatal(err)
			}
			b, err := window.ParseBatch(s.Flush(1).Batches[0][0])
			if err != nil {
				t.Fatal(err)
			}
			for d := range b.Deltas() {
				if d.Pane != tt.pane || d.Likes != 1 {
					t.Errorf("got %+v, want one like in pane %d", d, tt.pane)
				}
				if got, err := time.Parse(time.RFC3339, d.Pane.Start(time.Second).Format(time.RFC3339)); err != nil || !got.Equal(d.Pane.Start(time.Second)) {
					t.Errorf("pane %d starts at %v, but its text in RFC 3339 is parsed as %v, %v",
						d.Pane, d.Pane.Start(time.Second), got, err)
				}
			}
			if want := int64(tt.pane)*1000 - 5000; b.Watermark > want+999 || b.Watermark < want {
				t.Errorf("watermark %d, want %d to %d", b.Watermark, want, want+999)
			}
		})
	}
}

// ParseBatch refuses a batch that is malformed, that has more likes than its
// ingestion records can stand for, or that has impossible times.
func TestHostileBatches(t *testing.T) {
	const (
		topic   = "0123456789abcdef"
		origin  = topic + "\x00\x01"
		nothing = "\x02\x01" + topic + "\xe8\x07\x00\x01\x00\x02\x00" + origin // one ingestion partition, offsets 0 to 2, watermark 0, panes of 1 s
	)
	huge := "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"
	count := func(likes, late, unlikes uint64) string {
		return string(window.Count{Likes: likes, Late: late, Unlikes: unlikes}.Append(nil))
	}
	for _, tt := range []struct {
		name, value string
		ok          bool
	}{
		{"no deltas", nothing, true},
		{"a like", nothing + "\x00\x03cat\x04\x00", true},
		{"an unlike", nothing + "\x00\x03cat\x02\x01\x00", true},
		{"as many likes as two records can stand for",
			nothing + "\x00\x03cat" + count(1_999_999, 0, 0) + "\x03dog\x04\x00", true},
		{"one like too many", nothing + "\x00\x03cat" + count(1_999_999, 0, 0) + "\x03dog" + count(2, 0, 0) + "\x00", false},
		{"one unlike too many", nothing + "\x00\x03cat" + count(1_999_999, 0, 2) + "\x00", false},
		{"likes that overflow", nothing + "\x00\x03cat" + huge + "\x03dog" + huge + "\x00", false},
		{"unlikes that overflow", nothing + "\x00\x03cat\x02" + huge + "\x00", false},
		{"late likes", nothing + "\x00\x03cat" + count(1, 1, 0) + "\x00", false},
		{"pane number is the greatest int64",
			nothing + "\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01\x03cat\x04\x00", false},
		{"pane number is the least int64", nothing + huge + "\x03cat\x04\x00", false},
		{"count of zero", nothing + "\x00\x03cat\x00\x00", false},
		{"the flag for unlikes is set, but their number is 0", nothing + "\x00\x03cat\x06\x00\x00", false},
		{"pane without an end", nothing + "\x00\x03cat\x04", false},
		{"id that ends early", nothing + "\x00\x04cat", false},
		{"id too long", nothing + "\x00\x81\x01" + strings.Repeat("x", 129) + "\x04\x00", false},
		{"empty", "", false},
		{"another version", "\x01" + nothing[1:], false},
		{"watermark is the greatest int64", nothing[:24] + "\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01" + origin, false},
		{"watermark is the least int64", nothing[:24] + huge + origin, false},
		{"leader epoch -2", nothing[:len(nothing)-1] + "\x03", false},
		{"pane length 0", "\x02\x01" + topic + "\x00\x00\x01\x00\x02\x00" + origin, false},
		{"pane length that overflows", "\x02\x01" + topic + huge + "\x00\x01\x00\x02\x00" + origin, false},
		{"ingestion partition that does not exist", "\x02\x01" + topic + "\xe8\x07\x01\x01\x00\x02\x00" + origin, false},
		{"a million ingestion partitions", "\x02\x01" + topic + "\xe8\x07\x00\xc0\x84\x3d\x00\x02\x00" + origin, false},
		{"offsets that go back", "\x02\x01" + topic + "\xe8\x07\x00\x01\x02\x00\x00" + origin, false},
		{"the flag Last is neither 0 nor 1", "\x02\x02" + topic + "\xe8\x07\x00\x01\x00\x02\x00" + origin, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := window.ParseBatch([]byte(tt.value)); (err == nil) != tt.ok {
				t.Errorf("got error %v, want an error: %v", err, !tt.ok)
			}
		})
	}
}

// Likes that would raise a sum above its bound are refused, so that no sum wraps around.
func TestSumsDoNotWrap(t *testing.T) {
	const most = 1<<62 - 1
	batch := func(from, to uint64, likes uint64) []byte { // the batch has likes of one video in pane 0, and closes it
		b := binary.AppendUvarint([]byte("\x02\x010123456789abcdef\xe8\x07\x00\x01"), from)
		b = binary.AppendUvarint(b, to)
		b = binary.AppendVarint(b, 1000)
		b = append(b, "0123456789abcdef\x00\x01"...) // its origin
		return append(window.Count{Likes: likes}.Append(append(b, "\x00\x03cat"...)), 0)
	}
	begin := window.Position{Pane: time.Second, From: window.TopicID([]byte("0123456789abcdef")), Published: 0, At: window.Progress{Frontier: never}}

	c := window.NewCounter(begin)
	if _, err := c.Fold(0, batch(0, 1<<50, most-1_000_000)); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Fold(1, batch(1<<50, 1<<51, 1_000_001)); !errors.Is(err, window.ErrForeign) {
		t.Errorf("Fold of a batch that would overflow a sum: error %v, want %v", err, window.ErrForeign)
	}

	store := newShelf()
	var cat window.Video
	cat.Add(-1, window.Count{Likes: most - 1})
	store.videos["cat"] = cat
	for likes, ok := range map[uint64]bool{1: true, 2: false} {
		c := window.NewCounter(begin)
		if _, err := c.Fold(0, batch(0, 2, likes)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Plan(store, 10); (err == nil) != ok {
			t.Errorf("adding %d likes to a video that has %d likes: error %v, want an error: %v",
				likes, uint64(most-1), err, !ok)
		}
	}
}

// Arithmetic on pane numbers must not overflow, even for the earliest and the latest panes.
func TestVideoAtTheEndsOfTime(t *testing.T) {
	for _, first := range []likes.Pane{likes.Never + 10, -3, 0, math.MaxInt64 - 3} {
		var v window.Video
		v.Add(first, window.Count{Likes: 1})
		v.Add(first+3, window.Count{Likes: 2})
		got := [...]window.Count{v.At(first - 1), v.At(first), v.At(first + 1), v.At(first + 3), v.At(likes.Never), v.At(math.MaxInt64 - 4)}
		want := [...]window.Count{{}, {Likes: 1}, {}, {Likes: 2}, {}, {}}
		if got != want {
			t.Errorf("from pane %d: got %v, want %v", first, got, want)
		}
		if got := [...]int64{v.TotalAt(first), v.TotalAt(first + 2), v.TotalAt(first + 3)}; got != [...]int64{1, 1, 3} {
			t.Errorf("from pane %d: totals %v, want 1, 1, 3", first, got)
		}
		if back, err := window.ParseVideo(v.Append(nil)); err != nil || !reflect.DeepEqual(back, v) {
			t.Errorf("from pane %d: %+v comes back as %+v, %v", first, v, back, err)
		}
	}
}

// A plan makes progress even if its limit of records is too small for one video.
func TestPlanWithoutRoomMakesProgress(t *testing.T) {
	for _, limit := range []int{-1, 0, 1} {
		c := window.NewCounter(window.Position{Identity: modelIdentity, Published: 5, At: window.Progress{Frontier: 5}})
		fold(t, c, 5, "cat", "dog")
		fold(t, c, 9)
		chunk, err := c.Plan(newShelf(), limit)
		if err != nil || len(chunk.Panes) != 1 || len(chunk.Panes[0].Values) != 1 || chunk.Position.Cursor != "cat" {
			t.Errorf("limit %d: got %+v, %v, want a chunk with cat only", limit, chunk, err)
		}
	}
}

// A counter cannot go back to an earlier position: it has already dropped the counts that were published between the
// earlier position and its current one.
func TestFollowRefusesToGoBack(t *testing.T) {
	at := func(published likes.Pane, cursor string, replay int64) window.Position {
		return window.Position{Identity: modelIdentity, Published: published, Cursor: cursor, Replay: replay}
	}
	for _, tt := range []struct {
		name  string
		to    window.Position
		panic bool
	}{
		{"the current position", at(5, "cat", 7), false},
		{"a later video in the same pane", at(5, "dog", 7), false},
		{"the next pane", at(6, "", 9), false},
		{"an earlier pane", at(4, "zebra", 9), true},
		{"an earlier video", at(5, "ant", 9), true},
		{"an earlier offset", at(6, "", 6), true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			defer func() {
				if r := recover(); (r != nil) != tt.panic {
					t.Errorf("got panic %v, want a panic: %v", r, tt.panic)
				}
			}()
			window.NewCounter(at(5, "cat", 7)).Follow(tt.to)
		})
	}
}

// fold folds one record of ingestion partition 0. The record has one like for each of
// the given videos at the start of the given pane, and moves the frontier to that pane.
func fold(t *testing.T, c *window.Counter, pane int64, ids ...string) {
	t.Helper()
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity, Next: next(c), Known: next(c) > 0})
	for _, id := range ids {
		if err := s.Add(s.Next(), pane*modelPane.Milliseconds(), []byte(id)); err != nil {
			t.Fatal(err)
		}
	}
	s.AdvanceWatermark(pane * modelPane.Milliseconds())
	for _, b := range s.Flush(1).Batches[0] {
		if _, err := c.Fold(c.Next(), b); err != nil {
			t.Fatal(err)
		}
	}
}

// next returns the offset at which ingestion partition 0 continues. It
// parses the offset from the output of c.String.
func next(c *window.Counter) (offset int64) {
	for line := range strings.Lines(c.String()) {
		var watermark int64
		if n, _ := fmt.Sscanf(line, "ingestion 0 watermark %d next %d", &watermark, &offset); n == 2 {
			return offset
		}
	}
	return 0
}
