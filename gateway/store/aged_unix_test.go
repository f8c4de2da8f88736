//go:build unix

package store_test

import (
	"flag"
	"log/slog"
	"slices"
	"syscall"
	"testing"
	"time"

	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/gateway/store"
	"distributed-counter/likes"
)

var likedVideos = flag.Int("liked", 100_000, "the videos that are liked in each minute of BenchmarkAgedHistory")

// cpuTime includes the store's flushes and compactions.
func cpuTime(b *testing.B) time.Duration {
	var used syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// inOrderOfPublication returns ids as three partitions publish them: each sorts its own, and they take turns.
func inOrderOfPublication(videos int) (ids []likes.VideoID) {
	const chunk = 5000
	var partitions [3][]likes.VideoID
	for n := range videos {
		partitions[n%3] = append(partitions[n%3], newcomer(0, n))
	}
	for _, own := range partitions {
		slices.Sort(own)
	}
	for from := 0; len(ids) < videos; from += chunk {
		for _, own := range partitions {
			ids = append(ids, own[min(from, len(own)):min(from+chunk, len(own))]...)
		}
	}
	return ids
}

// publish adds the windows that end with a minute in which each video was liked, and returns their number.
func (y *year) publish(ids []likes.VideoID, minute int) (counts int) {
	end := firstDay.Add(time.Duration(minute) * time.Minute)
	for i, w := range likes.Windows {
		if minute%w.Panes != 0 {
			continue
		}
		c := likes.Final{Type: w.Name, Start: end.Add(-time.Duration(w.Panes) * time.Minute), End: end}
		for n, id := range ids {
			perMinute := 1 + n%200
			c.Video = id
			c.Count = uint64(perMinute * w.Panes)
			c.Total = int64(n + perMinute*minute)
			if err := y.history.Add(i, &c); err != nil { // must would be a part of the cost
				y.t.Fatal(err)
			}
			if y.history.IsFull() {
				y.save()
			}
		}
		counts += len(ids)
	}
	y.save()
	return counts
}

// BenchmarkAgedHistory fills a period of 32 minutes in a folder with the default settings. A video's row grows with
// each minute, so a final count is cheapest in the first.
func BenchmarkAgedHistory(b *testing.B) {
	const minutes = 32
	ids := inOrderOfPublication(*likedVideos)
	for b.Loop() {
		dir := b.TempDir()
		var opened *store.Store
		y := &year{t: b, cfg: folder.Config{
			Dir: dir, Log: slog.New(slog.DiscardHandler), Capacity: kv.Capacity{KeepsDays: true, DiskBytes: 100 << 30},
			Open: func() (_ folder.Store, err error) {
				opened, err = store.Open(store.Config{Dir: dir, MemoryBytes: 43 << 20})
				return opened, err
			},
		}}
		y.start()
		began := cpuTime(b)
		counts := 0
		for minute := 1; minute <= minutes; minute++ {
			counts += y.publish(ids, minute)
			must(b, opened.Flush()) // as the store does once a minute
			if minute == 1 {
				b.ReportMetric(float64((cpuTime(b)-began).Microseconds())/float64(counts), "cpu-µs/first-count")
			}
		}
		used := cpuTime(b) - began
		b.ReportMetric(float64(used.Microseconds())/float64(counts), "cpu-µs/count")
		b.ReportMetric(used.Seconds()/minutes, "cpu-s/minute")

		var ofSite uint64
		for n := range ids {
			ofSite += uint64(1 + n%200)
		}
		y.checkSums(history.Site, time.Minute, slices.Repeat([]uint64{ofSite}, minutes))
		y.checkSums(ids[0], time.Minute, slices.Repeat([]uint64{1}, minutes))
		must(b, y.folder.Close())
	}
}
