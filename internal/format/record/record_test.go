package record_test

import (
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

func TestParseBatch(t *testing.T) {
	value := []byte("\x02\x01" + // version, last
		"0123456789abcdef" + // repartition topic
		"\xd0\x0f" + "\x02\x03" + "\x05\xac\x02" + // 2000 ms, ingestion partition 2 of 3, places 5 to 300
		"\xa0\x1f" + // watermark 2000
		"0123456789abcdef" + "\x08\x01" + // ingestion topic, base 4, no leader epoch
		"\x02" + "\x03cat\x1c" + "\x03dog\x06\x09" + "\x00" + // pane 1
		"\x01" + "\x03cat\x08" + "\x00") // pane −1
	want := record.Batch{
		PaneMS: 2000, IngestionPartition: 2, IngestionPartitions: 3, From: 5, To: 300, Last: true, Watermark: 2000,
		IngestionTopic: record.TopicID([]byte("0123456789abcdef")), Base: 4,
		Deltas: []record.Delta{{Pane: 1, Video: "cat", Count: record.Count{Likes: 7}}, {Pane: 1, Video: "dog", Count: record.Count{Likes: 1, Unlikes: 9}}, {Pane: -1, Video: "cat", Count: record.Count{Likes: 2}}},
	}
	got, err := record.ParseBatch(value)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("batch (-want +got):\n%s", diff)
	}
	for i := range value {
		// A batch may end after its header (45 bytes) or after a pane (58 bytes), so
		// these two prefixes are valid.
		if _, err := record.ParseBatch(value[:i]); i != 45 && i != 58 && !errors.Is(err, record.ErrMalformed) {
			t.Errorf("the first %d bytes: error %v, want %v", i, err, record.ErrMalformed)
		}
	}
}

func TestParsePublished(t *testing.T) {
	got, err := record.ParsePublished([]byte("\x02\x32\x02\x08\x05\x00\x1c\x0f\x01\x02"))
	want := record.Published{Ever: record.Count{Likes: 12, Unlikes: 2}, Newest: 4, Last: 4}
	want.Counts[0], want.Counts[2] = record.Count{Likes: 7}, record.Count{Likes: 3, Late: 1, Unlikes: 2}
	if err != nil || got != want {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

func TestParsePosition(t *testing.T) {
	value := "\x02\x01g\xd0\x0f" + "0123456789abcdef" + "0123456789abcdef" + // group g, 2000 ms, two topics
		"\x08\x03cat\x05\x0a" + // published pane 4, cursor, replay offset 5, frontier 5
		// Two ingestion partitions: the first is not known; the second has watermark 2000, next 7 and base 2.
		"\x02\x00" + "\x01\xa0\x1f\x07" + "0123456789abcdef" + "\x04\x00" +
		"0123456789abcdef" // topic of running counts
	got, err := record.ParsePosition([]byte(value))
	want := record.Position{
		PaneMS: 2000, Published: 4, Cursor: "cat", Replay: 5, Frontier: 5,
		Ingestion: []record.IngestionProgress{{}, {Known: true, Watermark: 2000, Next: 7, Topic: record.TopicID([]byte("0123456789abcdef")), Base: 2}},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v (-want +got):\n%s", err, diff)
	}
	if _, err := record.ParsePosition([]byte(value[:len(value)-1])); !errors.Is(err, record.ErrMalformed) {
		t.Errorf("a position without its last byte: error %v, want %v", err, record.ErrMalformed)
	}
}

// This package's decoders are written independently of the processor's encoders, but
// must be able to parse the golden files of the processor's tests.
func TestParseWhatProcessorsWrite(t *testing.T) {
	for file, parse := range map[string]func([]byte) error{
		"batch":            func(b []byte) error { _, err := record.ParseBatch(b); return err },
		"video":            func(b []byte) error { _, err := record.ParsePublished(b); return err },
		"position":         func(b []byte) error { _, err := record.ParsePosition(b); return err },
		"position-first":   func(b []byte) error { _, err := record.ParsePosition(b); return err },
		"position-written": func(b []byte) error { _, err := record.ParsePosition(b); return err },
	} {
		if err := parse(golden(t, file)); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

// golden returns the bytes of a golden file of the processor's tests.
func golden(t *testing.T, file string) []byte {
	dump, err := os.ReadFile(filepath.Join("..", "..", "..", "processor", "window", "testdata", file+".hex"))
	if err != nil {
		t.Fatal(err)
	}
	var value []byte
	for line := range strings.Lines(string(dump)) {
		digits, _, _ := strings.Cut(line[len("00000000  "):], "|")
		b, err := hex.DecodeString(strings.Join(strings.Fields(digits), ""))
		if err != nil {
			t.Fatal(err)
		}
		value = append(value, b...)
	}
	return value
}

func TestParseVersion1(t *testing.T) {
	batch, errBatch := record.ParseBatch(golden(t, "e56359cd/batch"))
	video, errVideo := record.ParsePublished(golden(t, "e56359cd/video"))
	pos, errPos := record.ParsePosition(golden(t, "e56359cd/position"))
	want := []any{
		record.Batch{
			PaneMS: 60_000, IngestionPartition: 1, IngestionPartitions: 3, From: 1000, To: 1004, Last: true, Watermark: 55_001,
			Deltas: []record.Delta{{Pane: -1, Video: "é", Count: record.Count{Likes: 1}}, {Pane: 0, Video: "dog", Count: record.Count{Likes: 1}}, {Pane: 1, Video: "cat", Count: record.Count{Likes: 2}}},
		},
		record.Published{Ever: record.Count{Likes: 1303}, Newest: 4, Last: 4, Counts: [10]record.Count{{Likes: 2}, {}, {Likes: 301, Late: 6}}},
		record.Position{
			PaneMS: 60_000, Published: 29_879_884, Cursor: "cat", Replay: 1 << 40, Frontier: 29_879_883,
			Ingestion: []record.IngestionProgress{{Known: true, Watermark: 1_792_793_040_000, Next: 77}, {}, {Known: true, Watermark: -5000}},
		},
	}
	if diff, err := cmp.Diff(want, []any{batch, video, pos}), errors.Join(errBatch, errVideo, errPos); err != nil || diff != "" {
		t.Errorf("error %v (-want +got):\n%s", err, diff)
	}
}

// Each kind has twice the likes of the one before. The last two of "dog" lie in later panes.
func TestParseShares(t *testing.T) {
	batch, errBatch := record.ParseBatch(golden(t, "batch-kinds"))
	cat, errCat := record.ParsePublished(golden(t, "video-share"))
	dog, errDog := record.ParsePublished(golden(t, "video-share-quiet"))
	one, two, three := record.Count{Likes: 1}, record.Count{Likes: 2}, record.Count{Likes: 3}
	shared := record.Published{Ever: three, Counts: [10]record.Count{three}, HasImport: true, Imported: 4, Share: 14}
	quiet := shared
	quiet.ImportedSince, quiet.Last = 4, 2
	want := []any{[]record.Delta{
		{Video: "cat", Count: one}, {Video: "dog", Count: one},
		{Video: "cat", Count: two, Share: 2}, {Video: "dog", Count: two, Share: 2},
		{Video: "cat", Imported: 4, Share: 4}, {Video: "cat", Share: 8},
		{Pane: 1, Video: "dog", Imported: 4, Share: 4}, {Pane: 2, Video: "dog", Share: 8},
	}, shared, quiet}
	err := errors.Join(errBatch, errCat, errDog)
	if diff := cmp.Diff(want, []any{batch.Deltas, cat, dog}); err != nil || diff != "" {
		t.Errorf("error %v (-want +got):\n%s", err, diff)
	}
}

// A video id must always map to the same partition, because clients rely on that mapping.
func TestPartition(t *testing.T) {
	for id, want := range map[string]int{
		"93f98662-8907-4f43-bb4c-280501481046": 2,
		"69e7266c-753e-4ed3-b7fc-9035133a293f": 1,
		"00000000-0000-4000-8000-000000000001": 0,
	} {
		if got := record.Partition(id, 3); got != want {
			t.Errorf("partition of %s: got %d, want %d", id, got, want)
		}
	}
}

func TestIsLike(t *testing.T) {
	long := string(make([]rune, 0))
	for range 128 {
		long += "x"
	}
	for _, c := range []struct {
		value string
		want  bool
	}{
		{"cat", true}, {"é", true}, {long, true},
		{"", false}, {long + "x", false}, {"a\nb", false}, {"a\x7f", false}, {"a\u0085", false}, {"\xff", false},
	} {
		if got := record.IsLike([]byte(c.value)); got != c.want {
			t.Errorf("IsLike(%q): got %v, want %v", c.value, got, c.want)
		}
	}
}

func TestLikes(t *testing.T) {
	header := func(pairs ...string) (all []kgo.RecordHeader) {
		for i := 0; i < len(pairs); i += 2 {
			all = append(all, kgo.RecordHeader{Key: pairs[i], Value: []byte(pairs[i+1])})
		}
		return all
	}
	for _, c := range []struct {
		value   string
		headers []kgo.RecordHeader
		want    int64
	}{
		{"cat", nil, 1},
		{"cat", header("Count", "x"), 1},
		{"cat", header("idempotency-key", "k", "count", "-1000000"), -1_000_000},
		{"cat", header("count", "5"), 5},
		{"", header("count", "5"), 0},
		{"cat", header("count", "0"), 0},
		{"cat", header("count", "05"), 0},
		{"cat", header("count", "1000001"), 0},
		{"cat", header("count", "1", "count", "1"), 0},
		{"cat", header("idempotency-key", ""), 0},
		{"cat", header("idempotency-key", "a\n"), 0},
		{"cat", header("idempotency-key", "a", "idempotency-key", "a"), 0},
	} {
		if got := record.Likes(&kgo.Record{Value: []byte(c.value), Headers: c.headers}); got != c.want {
			t.Errorf("%q with %q: got %d, want %d", c.value, c.headers, got, c.want)
		}
	}
}

func TestParseFinal(t *testing.T) {
	const good = `{"type":"1min","video_uid":"cat","count":2,"window_start":"2026-01-01T00:00:00Z","window_end":"2026-01-01T00:01:00Z","late":1,"total":5}`
	f, err := record.ParseFinal([]byte(good))
	if err != nil || f.Count != 2 || f.Late != 1 || f.Total != 5 || f.End.Sub(f.Start).Minutes() != 1 {
		t.Errorf("got %+v, %v; want 2 likes, 1 late, the total 5 and a window of a minute", f, err)
	}
	for name, bad := range map[string]string{
		"another order": `{"video_uid":"cat","type":"1min","count":2,"window_start":"2026-01-01T00:00:00Z","window_end":"2026-01-01T00:01:00Z","late":1,"total":5}`,
		"count of 0":    `{"type":"1min","video_uid":"cat","count":0,"window_start":"2026-01-01T00:00:00Z","window_end":"2026-01-01T00:01:00Z","late":0,"total":5}`,
		"no window":     `{"type":"1min","video_uid":"cat","count":2,"late":1,"total":5}`,
		"not JSON":      `cat`,
	} {
		if _, err := record.ParseFinal([]byte(bad)); !errors.Is(err, record.ErrMalformed) {
			t.Errorf("%s: error %v, want %v", name, err, record.ErrMalformed)
		}
	}
}

func TestKeys(t *testing.T) {
	keys := record.Keys{Window: 10 * time.Second}
	for i, c := range []struct {
		at         int64 // in seconds
		video, key string
		want       bool
	}{
		{1, "cat", "a", false},
		{2, "cat", "a", true},
		{2, "dog", "a", false},
		{3, "cat", "", false},
		{3, "cat", "", false},
		{12, "cat", "b", false},
		{12, "cat", "a", true}, // the previous record is at 12 s, and this key was seen only 10 s before that
		{30, "dog", "a", true}, // expiry is measured from the previous record (12 s), not from this one
		{30, "cat", "a", false},
		{30, "a\nb", "a", false},
		{30, "a\nb", "a", false}, // this record is not a like, so it is not a repeat
	} {
		r := &kgo.Record{Value: []byte(c.video), Timestamp: time.Unix(c.at, 0)}
		if c.key != "" {
			r.Headers = []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(c.key)}}
		}
		if got := keys.Repeats(r); got != c.want {
			t.Errorf("record %d, %+v: got %v", i, c, got)
		}
	}
}
