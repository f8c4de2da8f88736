package state_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the files in testdata")

// goldenBatch returns a batch with every kind of key, and every kind of record except
// the deletion of a single key.
func goldenBatch() *state.WriteBatch {
	var b state.WriteBatch
	var v window.Video
	v.Add(-2, window.Count{Likes: 300, Late: 299})
	v.Add(3, window.Count{Likes: 1, Unlikes: 200})
	b.Put("katze", &v, likes.Never)
	b.Publish("katze", &v, 3)
	b.Publish("kuh", &v, 3)
	b.Publish("ameise", &v, -2)
	b.SetHead(state.Head{
		HasPosition: true,
		Changelog:   1000,
		Epoch:       70,
		Position: window.Position{
			Identity:  window.Identity{Group: "g", Pane: time.Minute, From: window.TopicID{1}, To: window.TopicID{2}},
			Published: 9,
			Replay:    77,
			At:        window.Progress{Frontier: 10, Ingestion: []window.IngestionProgress{{Known: true, Watermark: 600_000, Next: 5}}},
		},
	})
	return &b
}

// Users have stores with this layout on their disks. So any change to the encoding needs a new layout version.
func TestGoldenBatch(t *testing.T) {
	withoutPosition := new(state.WriteBatch)
	withoutPosition.SetHead(state.Head{Changelog: 5, Epoch: window.NoEpoch})
	for name, b := range map[string]*state.WriteBatch{"batch": goldenBatch(), "batch-without-position": withoutPosition} {
		path := filepath.Join("testdata", name+".hex")
		got := hex.Dump(state.Seal(b, -5))
		if *rewrite {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("%s: got\n%swant\n%s", path, got, want)
		}
	}
}

// Invariants: the decoder does not panic on any input. If the changes that it returns
// are encoded and then decoded, the result equals the original changes.
func FuzzBatch(f *testing.F) {
	f.Add(state.Seal(goldenBatch(), -5))
	f.Add([]byte{})
	f.Add(make([]byte, 12))
	f.Add(append(make([]byte, 8), 0xff, 0xff, 0xff, 0xff, 1, 0xff, 0xff))
	f.Fuzz(func(t *testing.T, rep []byte) {
		changes, err := state.ParseBatch(rep)
		if err != nil {
			return
		}
		again := binary.LittleEndian.AppendUint32(bytes.Clone(rep[:8]), uint32(len(changes)))
		for _, c := range changes {
			again = state.AppendChange(again, c)
		}
		found, err := state.ParseBatch(again)
		if err != nil || !slices.Equal(found, changes) {
			t.Errorf("%x: got %v, %v, want %v", rep, found, err, changes)
		}
	})
}

// Invariants: the parsers do not panic, whatever a store contains; rejected content
// is reported as damaged; accepted content is consistent.
func FuzzContent(f *testing.F) {
	f.Add([]byte("r12345678cat"), []byte{15, 1, 1, 9})
	f.Add([]byte("r12345678cat"), []byte{4, 9, 1, 'd', 6, 1, 0})
	f.Add([]byte("r12345678cat"), []byte{4, 9, 1, 'a', 6, 1, 0})
	f.Add([]byte("r12345678"), []byte{})
	f.Add([]byte("c"), []byte{3, 200, 7})
	f.Add([]byte("c"), []byte{4, 200, 7, 140, 1})
	f.Add([]byte("c"), []byte{4, 200, 7, 3})
	f.Add([]byte("c"), []byte{1, 1})
	f.Add([]byte("c"), []byte{3, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1})
	f.Fuzz(func(t *testing.T, key, value []byte) {
		rows, row := state.ParseRows(key, value)
		for i, r := range rows {
			if len(r.ID) == 0 || r.Count == (window.Count{}) || r.Count.Late > r.Count.Likes ||
				i > 0 && bytes.Compare(rows[i-1].ID, r.ID) >= 0 {
				t.Errorf("row %d of %q %x: got %+v", i, key, value, r)
			}
		}
		_, video := state.ParseVideo(string(key), value)
		h, ok, head := state.ReadHead(func([]byte) ([]byte, error) { return value, nil })
		if head == nil && (!ok || h.Changelog < 0 || h.Epoch < window.NoEpoch) {
			t.Errorf("head %x: got %+v, %v", value, h, ok)
		}
		for _, err := range []error{row, video, head} {
			if err != nil && !errors.Is(err, state.ErrDamaged) {
				t.Errorf("%q %x: %v is not ErrDamaged", key, value, err)
			}
		}
	})
}

// A store of version 3 has no leader epoch in its head. The head can still be read.
func TestHeadWithoutEpoch(t *testing.T) {
	h, ok, err := state.ReadHead(func(key []byte) ([]byte, error) {
		if string(key) == "c" {
			return []byte{3, 200, 7}, nil
		}
		return nil, nil
	})
	if want := (state.Head{Changelog: 968, Epoch: window.NoEpoch}); err != nil || !ok || !reflect.DeepEqual(h, want) {
		t.Errorf("got %+v, %v, %v, want %+v", h, ok, err, want)
	}
}

func TestOtherLayoutVersion(t *testing.T) {
	_, _, err := state.ReadHead(func([]byte) ([]byte, error) { return []byte{1, 0}, nil })
	if !errors.Is(err, state.ErrDamaged) || !strings.Contains(err.Error(), "version 1") {
		t.Errorf("got error %v, want ErrDamaged with version 1", err)
	}
}

// The caller needs the position to decide whether the changelog can replace the store.
func TestOtherLayoutShowsItsPosition(t *testing.T) {
	pos := window.Position{Pane: time.Minute, Published: 7}
	_, _, err := state.ReadHead(func(key []byte) ([]byte, error) {
		if string(key) == "c" {
			return []byte{2, 9}, nil
		}
		return pos.Append(nil), nil
	})
	var other *state.LayoutError
	if !errors.As(err, &other) || other.Version != 2 || !reflect.DeepEqual(other.Position, &pos) {
		t.Errorf("got %#v, want a LayoutError with version 2 and the position", err)
	}
}

// Keys are ordered by pane, and by id within a pane.
func TestRowKeysKeepOrder(t *testing.T) {
	pane := rapid.Map(rapid.OneOf(rapid.Int64(), rapid.Int64Range(-3, 3), rapid.SampledFrom([]int64{math.MinInt64, math.MaxInt64})),
		func(p int64) likes.Pane { return likes.Pane(p) })
	id := rapid.StringN(1, -1, likes.MaxVideoID)
	rapid.Check(t, func(t *rapid.T) {
		p, q, a, b := pane.Draw(t, "p"), pane.Draw(t, "q"), id.Draw(t, "a"), id.Draw(t, "b")
		x, y := state.AppendRowKey(nil, p, a), state.AppendRowKey(nil, q, b)
		want := 0
		switch {
		case p < q || p == q && a < b:
			want = -1
		case p > q || a > b:
			want = 1
		}
		if got := bytes.Compare(x, y); got != want {
			t.Errorf("keys (%d, %q) and (%d, %q) compare as %d, want %d", p, a, q, b, got, want)
		}
		if got, want := bytes.Compare(y, state.AfterPane(nil, p)) < 0, q <= p; got != want {
			t.Errorf("key (%d, %q) < AfterPane(%d): got %v, want %v", q, b, p, got, want)
		}
		if got, want := bytes.Compare(y, state.AfterID(nil, p, a)) >= 0, want < 0; got != want {
			t.Errorf("key (%d, %q) >= AfterID(%d, %q): got %v, want %v", q, b, p, a, got, want)
		}
	})
}

// The rows of a block can be read back, either from the start or after a given id.
func TestBlock(t *testing.T) {
	id := rapid.Map(rapid.SliceOfN(rapid.Byte(), 1, 2), func(b []byte) string { return string(b) })
	rapid.Check(t, func(t *rapid.T) {
		ids := rapid.SliceOfNDistinct(id, 1, 20, rapid.ID).Draw(t, "ids")
		slices.Sort(ids)
		key, value := state.AppendRowKey(nil, 5, ids[0]), []byte(nil)
		var want []string
		for i, id := range ids {
			n := rapid.Uint64Max(1<<62-1).Draw(t, "likes")
			c := window.Count{Likes: n, Late: rapid.Uint64Max(n).Draw(t, "late"), Unlikes: rapid.Uint64Max(1<<62-2).Draw(t, "unlikes")}
			if n == 0 {
				c.Unlikes++
			}
			total := rapid.Int64().Draw(t, "total")
			if i == 0 {
				value = state.AppendRow(value, c, total)
			} else {
				value = state.AppendNextRow(value, id, c, total)
			}
			want = append(want, fmt.Sprintf("%q %v %d", id, c, total))
		}
		rows, err := state.ParseRows(key, value)
		var got []string
		for _, r := range rows {
			got = append(got, fmt.Sprintf("%q %v %d", r.ID, r.Count, r.Total))
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v, %v, want %v", got, err, want)
		}
		after := max(ids[0], id.Draw(t, "after"))
		rest, _ := slices.BinarySearch(ids, after+"\x00")
		if n, err := state.SkipRows(key, value, after); n != len(ids)-rest || err != nil {
			t.Errorf("rows of %q after %q: got %d, %v, want %d", ids, after, n, err, len(ids)-rest)
		}
	})
}

// A standby reuses one batch forever. The batch must not keep memory for each pane that it has held.
func TestReusedBatchStaysSmall(t *testing.T) {
	var b state.WriteBatch
	for p := range likes.Pane(20) {
		b.Reset()
		var v window.Video
		v.Add(p, window.Count{Likes: 1})
		for _, id := range statetest.VideoIDs(1000) {
			b.Put(id, &v, p)
		}
		b.SetHead(state.Head{})
		if size := len(state.Seal(&b, 0)); state.Capacity(&b) > 3*size {
			t.Fatalf("pane %d: a batch of %d bytes holds %d bytes of memory", p, size, state.Capacity(&b))
		}
	}
}
