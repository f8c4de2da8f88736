package statetest

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// fataler is a *testing.T or a *rapid.T.
type fataler interface {
	Helper()
	Fatalf(format string, args ...any)
}

func open(t *testing.T, d Disk) state.Store {
	t.Helper()
	s, err := d.Open()
	if err != nil {
		t.Fatalf("open: %v", err)
	}
	t.Cleanup(func() { _ = s.Close() }) // Close fails harmlessly if the test has already closed the store
	return s
}

func apply(t fataler, s state.Store, b *state.WriteBatch) {
	t.Helper()
	if err := s.Apply(b); err != nil {
		t.Fatalf("apply: %v", err)
	}
}

// count is the number of likes in one pane. None of these likes is late.
type count struct {
	pane  likes.Pane
	likes uint64
}

// video returns a video with these counts, which are ordered by pane.
func video(counts ...count) *window.Video {
	v := new(window.Video)
	for _, c := range counts {
		v.Add(c.pane, window.Count{Likes: c.likes})
	}
	return v
}

// published returns a head whose position shows all panes before p as published.
func published(p likes.Pane, changelog int64) state.Head {
	return state.Head{
		HasPosition: true,
		Changelog:   changelog,
		Position: window.Position{
			Identity:  window.Identity{Group: "counter", Pane: time.Minute, From: window.TopicID{1}, To: window.TopicID{15: 2}},
			Published: p,
			Cursor:    "cat",
			Replay:    1234,
			At: window.Progress{
				Frontier: p + 1,
				Ingestion: []window.IngestionProgress{
					{Known: true, Watermark: -1, Next: 9}, {}, {Known: true, Watermark: 1 << 40},
				},
			},
		},
	}
}

// row is a copy of a window.Row. The copy stays valid after the next row is read.
type row struct {
	ID    string
	Count window.Count
	Total int64
}

func readRows(t fataler, s window.Table, p likes.Pane, after string) []row {
	t.Helper()
	rows := s.Pane(p, after)
	got := []row{}
	for rows.Next() {
		r := rows.Row()
		got = append(got, row{string(r.ID), r.Count, r.Total})
	}
	if rows.Next() {
		t.Fatalf("rows of pane %d after %q: Next returned true after it had returned false", p, after)
	}
	if err := rows.Close(); err != nil {
		t.Fatalf("rows of pane %d after %q: %v", p, after, err)
	}
	return got
}

func wantRows(t fataler, s window.Table, p likes.Pane, after string, want ...row) {
	t.Helper()
	if want == nil {
		want = []row{}
	}
	if diff := cmp.Diff(want, readRows(t, s, p, after)); diff != "" {
		t.Fatalf("rows of pane %d after %q (-want +got):\n%s", p, after, diff)
	}
}

// wantVideos checks that the store returns want[i] for ids[i]. A nil element
// stands for a video that was never published.
func wantVideos(t fataler, s window.Table, ids []string, want []*window.Video) {
	t.Helper()
	got := make([]window.Video, len(ids))
	for i := range got {
		got[i].Add(99, window.Count{Likes: 99}) // to be overwritten
	}
	if err := s.Videos(ids, got); err != nil {
		t.Fatalf("videos: %v", err)
	}
	for i, id := range ids {
		if want[i] == nil {
			want[i] = new(window.Video)
		}
		if !reflect.DeepEqual(&got[i], want[i]) {
			t.Fatalf("video %q: got %+v, want %+v", id, got[i], *want[i])
		}
	}
}

func wantHead(t fataler, s state.Store, want state.Head) {
	t.Helper()
	got, ok, err := s.Head()
	if err != nil || !ok {
		t.Fatalf("head: got %v, %v, want a head and no error", ok, err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("head (-want +got):\n%s", diff)
	}
}

func wantNoHead(t fataler, s state.Store) {
	t.Helper()
	if h, ok, err := s.Head(); ok || err != nil {
		t.Fatalf("head of an empty store: got %+v, %v, %v, want none", h, ok, err)
	}
}

// wantList checks that the store lists its videos in pages of any size.
func wantList(t fataler, s state.Store, ids ...string) {
	t.Helper()
	for limit := 1; limit <= len(ids)+1; limit++ {
		var got []string
		for after, more := "", true; more; {
			page, err := s.List(after, limit)
			if err != nil {
				t.Fatalf("list after %q: %v", after, err)
			}
			for _, v := range page {
				if !v.Video.Published() {
					t.Fatalf("%q is listed without likes", v.ID)
				}
				got, after = append(got, v.ID), v.ID
			}
			more = len(page) == limit
		}
		if !slices.Equal(got, ids) {
			t.Fatalf("pages of %d videos: got %q, want %q", limit, got, ids)
		}
	}
}
