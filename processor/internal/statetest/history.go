package statetest

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// A history is what an active task writes for ten videos, one pane per write
// batch. The whole content of the store after batch n can be computed from n, and
// the head holds n as its changelog offset. So even if a store has lost batches,
// its head shows what the store must contain.

const historyVideos = 10

func historyID(i int) string { return fmt.Sprintf("video-%02d", i) }

// historyLikes returns the likes of video i in pane n. Each video has no likes in one pane out of three.
func historyLikes(i, n int) uint64 { return uint64((i*7 + n) % 3 * (1 + n%50)) }

// historyVideo returns the state of video i after batch n. Batches are numbered from 1.
func historyVideo(i, n int) *window.Video {
	v := new(window.Video)
	for p := 1; p <= n; p++ {
		if c := historyLikes(i, p); c > 0 {
			v.Add(likes.Pane(p), window.Count{Likes: c})
		}
	}
	return v
}

// HistoryHead returns the head of batch n.
func HistoryHead(n int) state.Head {
	return state.Head{
		HasPosition: true,
		Changelog:   int64(n),
		Position: window.Position{
			Identity:  window.Identity{Group: "g", Pane: time.Minute},
			Published: likes.Pane(n + 1),
			Replay:    int64(n) * 3,
		},
	}
}

// WriteHistory applies the batches whose numbers are in the interval (from, to].
func WriteHistory(s state.Store, from, to int) error {
	var b state.WriteBatch
	videos := make([]*window.Video, historyVideos)
	for i := range videos {
		videos[i] = historyVideo(i, from)
	}
	for n := from + 1; n <= to; n++ {
		b.Reset()
		for i, v := range videos {
			if c := historyLikes(i, n); c > 0 {
				v.Add(likes.Pane(n), window.Count{Likes: c})
				b.Publish(historyID(i), v, likes.Pane(n))
			}
		}
		b.SetHead(HistoryHead(n))
		if err := s.Apply(&b); err != nil {
			return err
		}
	}
	return nil
}

// ReadHistory reads everything and returns how many batches the store has. It
// returns an error if the content is not exactly what that number of batches produces.
func ReadHistory(s state.Store) (int, error) {
	h, _, err := s.Head()
	if err != nil {
		return 0, err
	}
	n := int(h.Changelog)
	ids, videos := make([]string, historyVideos), make([]window.Video, historyVideos)
	for i := range ids {
		ids[i] = historyID(i)
	}
	if err := s.Videos(ids, videos); err != nil {
		return 0, err
	}
	for i := range ids {
		if want := *historyVideo(i, n); !reflect.DeepEqual(videos[i], want) {
			return 0, fmt.Errorf("video %d after batch %d: got %+v, want %+v", i, n, videos[i], want)
		}
	}
	for p := n - 30; p <= n+30; p++ {
		if err := readHistoryPane(s, p, n); err != nil {
			return 0, err
		}
	}
	return n, nil
}

func readHistoryPane(s state.Store, p, n int) (err error) {
	rows := s.Pane(likes.Pane(p), "")
	defer func() { err = errors.Join(err, rows.Close()) }()
	for i := range historyVideos {
		c := historyLikes(i, p)
		if p < 1 || p > n || p < n+1-likes.LongestWindow || c == 0 {
			continue
		}
		v := historyVideo(i, p)
		if !rows.Next() {
			return fmt.Errorf("pane %d after batch %d ends before video %d", p, n, i)
		}
		if r := rows.Row(); string(r.ID) != historyID(i) || r.Count.Likes != c || r.Total != v.Total() {
			return fmt.Errorf("pane %d after batch %d: got %+v for video %d", p, n, r, i)
		}
	}
	if rows.Next() {
		return fmt.Errorf("pane %d after batch %d has a row too many: %+v", p, n, rows.Row())
	}
	return nil
}

// VideoIDs returns n ids of the usual length in ascending order.
func VideoIDs(n int) []string {
	random := rand.New(rand.NewPCG(1, 2))
	ids := make([]string, n)
	for i := range ids {
		ids[i] = fmt.Sprintf("%08x-%04x-4000-8000-%012x", random.Uint32(), random.Uint32()&0xffff, random.Uint64()>>16)
	}
	slices.Sort(ids)
	return ids
}

// FillPane resets b and fills it with a publication of pane p. Each of the given videos
// has likes in that pane and in the three preceding panes.
func FillPane(b *state.WriteBatch, ids []string, p likes.Pane) {
	b.Reset()
	var v window.Video
	for q := p - 3; q <= p; q++ {
		v.Add(q, window.Count{Likes: 1000, Late: 1})
	}
	for _, id := range ids {
		b.Publish(id, &v, p)
	}
	b.SetHead(HistoryHead(int(p)))
}

// Heap returns the bytes of Go's heap that are in use.
func Heap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
