//go:build cgo

package rocks_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/statetest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// stores maps the name of each kind of store to a function that opens such a store.
var stores = map[string]func(b *testing.B) state.Store{
	"memory": func(b *testing.B) state.Store {
		dir, err := state.OpenDir(b.TempDir(), state.Config{Kind: state.InMemory})
		if err != nil {
			b.Fatal(err)
		}
		s, err := dir.Open(0)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() {
			s.Close()
			dir.Close()
		})
		return s
	},
}

// each runs a benchmark for each kind of store.
func each(b *testing.B, f func(b *testing.B, open func(b *testing.B) state.Store)) {
	for _, name := range slices.Sorted(maps.Keys(stores)) {
		b.Run(name, func(b *testing.B) { f(b, stores[name]) })
	}
}

// applyAll publishes all given videos in pane p, in write batches of 100,000 videos.
func applyAll(b *testing.B, s state.Store, ids []string, p likes.Pane) {
	var batch state.WriteBatch
	for part := range slices.Chunk(ids, 100_000) {
		statetest.FillPane(&batch, part, p)
		if err := s.Apply(&batch); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkApply applies a pane with likes for 100,000 videos.
func BenchmarkApply(b *testing.B) {
	ids := statetest.VideoIDs(100_000)
	each(b, func(b *testing.B, open func(b *testing.B) state.Store) {
		s := open(b)
		var batch state.WriteBatch
		b.ReportAllocs()
		p := likes.Pane(0)
		for b.Loop() {
			p++
			statetest.FillPane(&batch, ids, p)
			if err := s.Apply(&batch); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(ids)), "ns/video")
	})
}

// BenchmarkPut builds a write batch, but does not apply it.
func BenchmarkPut(b *testing.B) {
	ids := statetest.VideoIDs(100_000)
	var batch state.WriteBatch
	b.ReportAllocs()
	for b.Loop() {
		statetest.FillPane(&batch, ids, 7)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(ids)), "ns/video")
}

// BenchmarkVideos looks up 10,000 videos of a million.
func BenchmarkVideos(b *testing.B) {
	all := statetest.VideoIDs(1_000_000)
	each(b, func(b *testing.B, open func(b *testing.B) state.Store) {
		s := open(b)
		applyAll(b, s, all, 5)
		for _, every := range []int{1, 5, 10, 100} {
			ids := make([]string, 0, 10_000)
			for i := 0; len(ids) < cap(ids); i += every {
				ids = append(ids, all[i])
			}
			videos := make([]window.Video, len(ids))
			b.Run(fmt.Sprintf("one in %d", every), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if err := s.Videos(ids, videos); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(ids)), "ns/video")
			})
		}
	})
}

// BenchmarkPane reads a pane of 100,000 rows.
func BenchmarkPane(b *testing.B) {
	ids := statetest.VideoIDs(100_000)
	each(b, func(b *testing.B, open func(b *testing.B) state.Store) {
		s := open(b)
		for p := likes.Pane(1); p <= 10; p++ {
			applyAll(b, s, ids, p)
		}
		b.ReportAllocs()
		for b.Loop() {
			n, rows := 0, s.Pane(5, "")
			for rows.Next() {
				n++
			}
			if err := rows.Close(); err != nil || n != len(ids) {
				b.Fatalf("%d rows, %v", n, err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(ids)), "ns/row")
	})
}

// BenchmarkRestore restores a million videos into an empty store. As in a changelog, the videos
// are not sorted by id. Their rows are too old to be kept.
func BenchmarkRestore(b *testing.B) {
	const videos = 1_000_000
	ids := statetest.VideoIDs(videos)
	rand.New(rand.NewPCG(3, 4)).Shuffle(videos, func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	var v window.Video
	for q := likes.Pane(1); q < 5; q++ {
		v.Add(q, window.Count{Likes: 1000, Late: 1})
	}
	each(b, func(b *testing.B, open func(b *testing.B) state.Store) {
		before := statetest.Heap()
		for b.Loop() {
			s := open(b)
			follower := state.Follow(s, state.Head{}, 100, state.BatchSize{Records: 10_000, Bytes: 5 << 20})
			for i, id := range ids {
				if err := follower.Video([]byte(id), &v, int64(i+1), 0); err != nil {
					b.Fatal(err)
				}
			}
			if _, n, err := follower.End(); n != videos || err != nil {
				b.Fatalf("restored %d videos, %v", n, err)
			}
			b.StopTimer()
			b.ReportMetric(float64(statetest.Heap()-before)/videos, "B/video")
			if err := s.Wipe(); err != nil {
				b.Fatal(err)
			}
			b.StartTimer()
		}
	})
}
