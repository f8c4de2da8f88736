package pairs_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
	"distributed-counter/likes"
)

// The processors' parser and the independent one follow the same rule.
func TestViewerTime(t *testing.T) {
	const stamp = 1_800_000_000_000
	for want, cases := range map[int64][][]string{
		0:         {{"0"}},
		stamp - 1: {{"1799999999999"}},
		stamp: {
			nil, {"1800000000000"}, {"1800000000001"}, {""}, {"-1"}, {"-0"}, {"+5"}, {"05"}, {"5 "}, {"5.0"}, {"1e3"},
			{"18446744073709551621"}, {"5", "5"}, {"x", "5"}, {"5", "x"}, {"5", "5", "5"},
		},
	} {
		for _, values := range cases {
			r := &kgo.Record{Value: []byte("cat"), Timestamp: time.UnixMilli(stamp)}
			var h likes.Headers
			for _, v := range values {
				r.Headers = append(r.Headers, kgo.RecordHeader{Key: pairs.TimeHeader, Value: []byte(v)})
				if err := h.Add(pairs.TimeHeader, []byte(v)); err != nil {
					t.Errorf("%q: %v", values, err)
				}
			}
			if record.Time(r) != want || h.Time(stamp) != want || record.Likes(r) != 1 {
				t.Errorf("%q: record says %d, likes %d, want %d", values, record.Time(r), h.Time(stamp), want)
			}
		}
	}
}

// Both parsers take the last kind that a record names, and an unknown one as that of other likes.
func TestKinds(t *testing.T) {
	windows := record.Count{Unlikes: 3}
	effects := map[likes.Kind]record.Effect{
		likes.Other: {Count: windows}, likes.Clicked: {Count: windows, Share: -3},
		likes.Imported: {Imported: -3, Share: -3}, likes.Moved: {Share: -3},
	}
	for want, cases := range map[likes.Kind][][]string{
		likes.Other:    {nil, {"other"}, {""}, {"Moved"}, {"moved", "x"}},
		likes.Clicked:  {{"clicked"}},
		likes.Imported: {{"imported"}},
		likes.Moved:    {{"moved"}, {"clicked", "moved"}},
	} {
		for _, values := range cases {
			r, h := new(kgo.Record), likes.Headers{}
			for _, v := range values {
				r.Headers = append(r.Headers, kgo.RecordHeader{Key: "viewer-share", Value: []byte(v)})
				if err := h.Add("viewer-share", []byte(v)); err != nil {
					t.Errorf("%q: %v", values, err)
				}
			}
			if got := record.EffectOf(r, -3); got != effects[want] || h.Kind != want {
				t.Errorf("%q: record says %+v, likes %v, want %v", values, got, h.Kind, want)
			}
		}
	}
}

func TestViewerRows(t *testing.T) {
	for _, row := range []pairs.Row{
		{Viewer: "ann", Video: "a cat", Exists: true, At: 5}, {Viewer: "ann", Video: "cat"},
		{Viewer: "é", Exists: true, At: 3_600_000, Pairs: 7, Used: 2}, {Viewer: "ann"},
		{Viewer: strings.Repeat("x", pairs.MaxViewer), Video: "cat", Exists: true, At: 5},
	} {
		want := record.ViewerRow{
			Viewer: row.Viewer, Video: row.Video, Deleted: !row.Exists,
			At: row.At, Pairs: int64(row.Pairs), Used: int64(row.Used),
		}
		key := row.AppendKey(nil)
		if got, err := record.ParseViewerRow(key, row.AppendValue(nil)); got != want || err != nil || !record.IsViewerRow(key) {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}
	for _, bad := range [][2]string{
		{"ann", "1"}, {"\tcat", "1"}, {"ann\tcat\t", "1"}, {"ann\tcat", ""}, {"ann\tcat", "1 2"}, {"ann\t", "1 2"},
		{"ann\t", "1 2 3 "}, {"ann\t", "1 -2 3"},
	} {
		if row, err := record.ParseViewerRow([]byte(bad[0]), []byte(bad[1])); err == nil {
			t.Errorf("%q is taken as %+v", bad, row)
		}
	}
}

func TestViewerPositionAndMark(t *testing.T) {
	mark := pairs.Mark{Topic: "0a", Partition: 2, Next: 30, Epoch: -1}
	want := record.Mark{Topic: "0a", Partition: 2, Next: 30, Epoch: -1}
	sum := &kgo.Record{Headers: []kgo.RecordHeader{{Key: pairs.MarkHeader, Value: []byte(mark.String())}}}
	if got, ok := record.MarkOf(sum); got != want || !ok {
		t.Errorf("got mark %+v, %v, want %+v", got, ok, want)
	}
	p, err := record.ParseViewerPosition(pairs.Position{
		Group: "g", Owners: 3, Ingestion: 1, Mark: mark, Pairs: 9,
		Closed: []pairs.Closed{{Video: "cat", Purged: true}}, Imports: []pairs.Imported{{ID: "ff", Parcels: 4, Done: true}},
	}.Encode())
	if err != nil || p.Mark != want || p.Owners != 3 || p.Ingestion != 1 || p.Pairs != 9 || !p.Closed[0].Purged ||
		!p.Imports[0].Done || !record.IsViewerPosition([]byte(pairs.PositionKey)) {
		t.Errorf("got %+v, %v", p, err)
	}
	if _, err := record.ParseViewerPosition([]byte(`{"version":3,"owners":1}`)); err == nil {
		t.Error("a position of a later version is accepted")
	}
}
