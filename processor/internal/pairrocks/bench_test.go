//go:build cgo && unix

package pairrocks

import (
	"bytes"
	"encoding/binary"
	"flag"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"
	"uuid"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
)

var (
	benchPairs = flag.Int("pairs", 1_000_000, "how many pairs BenchmarkLike begins with")
	benchBatch = flag.Int("batch", 1000, "likes in one batch of BenchmarkLike")
	benchTally = flag.Bool("tallies", false, "give every viewer of BenchmarkLike a tally")
	benchOpen  = flag.Int("stores", benchStores, "how many of the 12 stores BenchmarkLike runs, with their share of all else")
)

const (
	benchStores, benchVideos, pairsPerViewer = 12, 100_000, 10
	benchNow                                 = 1_800_000_000_000
)

// BenchmarkLike measures the CPU time of a new like, flushes and compactions included: look up its pair and its
// viewer's tally, review the viewer's pairs at one like in 32, and write the pair. With -tallies, every viewer has a
// tally, which is written in place of that listing. Viewers and videos are random UUIDs, and every viewer is as likely
// as any other, which is the worst case for the cache. Run it with a count, such as -benchtime 3000000x -pairs 10000000.
func BenchmarkLike(b *testing.B) {
	f := inFolder(b, pairstore.Config{Memory: pairstore.DefaultMemory / benchStores * *benchOpen})
	viewers := *benchPairs / pairsPerViewer / benchStores
	var stores []*rocksStore
	for p := range int32(*benchOpen) {
		s := open(b, f, p).(*rocksStore)
		defer s.Close()
		must(b, s.Apply(nil, pairstore.Head{}))
		// A store that has grown by itself has a tenth of its pairs above the last level.
		bulkLoad(b, s, viewers, pairsPerViewer-1)
		bulkLoad(b, s, viewers, 1)
		stores = append(stores, s)
	}
	total, rows := viewers*pairsPerViewer*len(stores), make([]pairs.Row, 2**benchBatch)
	turn, changed := 0, []pairs.Row(nil)
	like := func() {
		s := stores[turn%len(stores)]
		turn++
		must(b, s.Lookup(rows))
		changed = changed[:0]
		for i := 0; i < len(rows); i += 2 {
			if !rows[i+1].Exists {
				total++
			}
			if rows[i].Pairs++; *benchTally {
				changed = append(changed, rows[i])
			} else if rand.N(32) == 0 && s.MostPairs(rows[i].Viewer) >= 100 {
				must(b, s.Likes(rows[i].Viewer, "", func(pairs.Row) bool { return true }))
			}
			rows[i+1].Exists, rows[i+1].At = true, benchNow+int64(turn)
			changed = append(changed, rows[i+1])
		}
		must(b, s.Apply(changed, pairstore.Head{Next: int64(turn)}))
	}
	draw := func() {
		for i := 0; i < len(rows); i += 2 {
			viewer := benchViewer(rand.IntN(viewers), viewers)
			rows[i], rows[i+1] = pairs.Row{Viewer: viewer}, pairs.Row{Viewer: viewer, Video: benchVideo()}
		}
	}
	for range min(viewers, 125_000) * len(stores) / *benchBatch { // fills the cache, the write buffers and level 0
		draw()
		like()
	}
	settle(stores)
	began, n := cpuTime(b), 0
	for ; b.Loop(); n++ {
		if n%*benchBatch == 0 {
			draw()
			like()
		}
	}
	settle(stores)
	b.ReportMetric(float64(cpuTime(b)-began)/float64(n), "cpu-ns/like")
	size := int64(0)
	for p, s := range stores {
		must(b, s.Close())
		found, err := os.ReadDir(f.path(int32(p)))
		must(b, err)
		for _, e := range found {
			info, err := e.Info()
			must(b, err)
			size += info.Size()
		}
	}
	b.ReportMetric(float64(size)/float64(total), "B/pair")
	b.ReportMetric(float64(total), "pairs")
	b.ReportMetric(cpuTime(b).Seconds(), "cpu-s-in-all")
}

// benchViewer returns viewer i of n. Its id looks random, but grows with i.
func benchViewer(i, n int) string {
	step, r := math.MaxUint64/uint64(n), rand.NewPCG(uint64(i), 1)
	return uuidOf(uint64(i)*step+r.Uint64()%step, r.Uint64())
}

func benchVideo() string {
	r := rand.NewPCG(rand.Uint64N(benchVideos), 2)
	return uuidOf(r.Uint64(), r.Uint64())
}

func uuidOf(high, low uint64) string {
	return uuid.UUID(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, 16), high), low)).String()
}

// bulkLoad gives each viewer n pairs of the past year, in tables that it writes itself.
func bulkLoad(b *testing.B, s *rocksStore, viewers, n int) {
	env, ingest := grocksdb.NewDefaultEnvOptions(), grocksdb.NewDefaultIngestExternalFileOptions()
	defer env.Destroy()
	defer ingest.Destroy()
	path, perTable, videos := filepath.Join(b.TempDir(), "table"), fileBytes/32/(n+1), make([][]byte, n)
	var key, value []byte
	for first := 0; first < viewers; first += perTable {
		w := grocksdb.NewSSTFileWriter(env, s.options)
		must(b, w.Open(path))
		put := func(key []byte, r pairs.Row) {
			value = appendValue(value[:0], r)
			if err := w.Put(key, value); err != nil {
				b.Fatal(err)
			}
		}
		for i := first; i < min(first+perTable, viewers); i++ {
			key = appendID(key[:0], benchViewer(i, viewers))
			if *benchTally {
				put(key, pairs.Row{At: benchNow - rand.Int64N(365*24)*3_600_000, Pairs: pairsPerViewer, Used: 1})
			}
			for j := range videos {
				videos[j] = appendID(videos[j][:0], benchVideo())
			}
			slices.SortFunc(videos, bytes.Compare)
			for j, video := range videos {
				if j == 0 || !bytes.Equal(video, videos[j-1]) {
					key = append(key[:17], video...)
					put(key, pairs.Row{Video: "any", At: benchNow - rand.Int64N(365*24*3_600_000)})
				}
			}
		}
		must(b, w.Finish())
		w.Destroy()
		must(b, s.db.IngestExternalFile([]string{path}, ingest))
		must(b, os.Remove(path))
	}
}

// settle waits until no flush or compaction is due.
func settle(stores []*rocksStore) {
	for _, s := range stores {
		for _, work := range []string{"num-immutable-mem-table", "compaction-pending", "num-running-compactions"} {
			for s.db.GetProperty("rocksdb."+work) != "0" {
				time.Sleep(50 * time.Millisecond)
			}
		}
	}
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
