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
	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

var likedVideos = flag.Int("liked", 100_000, "the videos that are liked in each minute of BenchmarkAgedHistory")

var oldLikes = flag.Int("old-likes", 100_000, "the likes in the ten years of BenchmarkErasure")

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

// defaultFolder opens a folder with the default settings.
func defaultFolder(b *testing.B) *year {
	dir := b.TempDir()
	y := &year{t: b, cfg: folder.Config{
		Dir: dir, Log: slog.New(slog.DiscardHandler), Capacity: kv.Capacity{KeepsDays: true, DiskBytes: 100 << 30},
		Open: func() (folder.Store, error) { return store.Open(store.Config{Dir: dir, MemoryBytes: 43 << 20}) },
	}}
	y.start()
	return y
}

// BenchmarkAgedHistory fills a period of 32 minutes in a folder with the default settings. A video's row grows with
// each minute, so a final count is cheapest in the first.
func BenchmarkAgedHistory(b *testing.B) {
	const minutes = 32
	ids := inOrderOfPublication(*likedVideos)
	for b.Loop() {
		y := defaultFolder(b)
		began := cpuTime(b)
		counts := 0
		for minute := 1; minute <= minutes; minute++ {
			counts += y.publish(ids, minute)
			must(b, y.folder.Flush()) // as the store does once a minute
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

// backfillTenYears spreads likes evenly over the ten years before firstDay. Each tenth is for the video "popular",
// and the others are for videos with a hundred likes each.
func (y *year) backfillTenYears(all int) {
	const years = 10 * 365 * oneDay
	at := func(n int) time.Time { return firstDay.Add(-years + years/time.Duration(all)*time.Duration(n)) }
	footprint := make(history.Footprint)
	for n := range all {
		footprint.Add(at(n).UnixMilli(), time.Minute)
	}
	y.history.MakeRoom(footprint)
	for n := range all {
		start := at(n).Truncate(longestWindow).UnixMilli()
		p := history.Past{Video: newcomer(1, n%(all/100)), Start: start, From: start, To: start + longestWindow.Milliseconds()}
		if n%10 == 0 {
			p.Video = "popular"
		}
		p.Panes[at(n).Minute()%likes.LongestWindow] = 1
		_, err := y.history.AddPast(&p)
		must(y.t, err)
		if y.history.IsFull() {
			y.save()
		}
	}
}

// BenchmarkErasure erases 200 videos with one recent like each from ten years of history, and then a video that was
// liked throughout. Running counts wait for one tombstone at a time.
func BenchmarkErasure(b *testing.B) {
	const spam = 200
	for b.Loop() {
		y := defaultFolder(b)
		y.history = history.New(64<<20, time.Minute, y.folder, y.cfg.Log)
		y.backfillTenYears(*oldLikes)
		for n := range spam {
			y.add(newcomer(0, n), 0, 1)
		}
		y.save()
		must(b, y.folder.Flush())
		y.history = y.history.Successor(y.folder, &y.saved) // as after a restart

		var longest time.Duration
		erase := func(id likes.VideoID) {
			for range likes.Windows { // each topic of final counts has a tombstone
				began := cpuTime(b)
				must(b, y.history.Erase(id, dayAt(1)))
				longest = max(longest, cpuTime(b)-began)
			}
		}
		began := cpuTime(b)
		for n := range spam {
			erase(newcomer(0, n))
		}
		b.ReportMetric((cpuTime(b)-began).Seconds()*1000/spam, "cpu-ms/video")
		b.ReportMetric(longest.Seconds()*1000, "cpu-ms/longest-tombstone")
		began = cpuTime(b)
		erase("popular")
		b.ReportMetric((cpuTime(b)-began).Seconds()*1000, "cpu-ms/popular-video")
		b.ReportMetric(float64(len(y.saved.Periods)), "periods")

		y.checkSums(history.Site, oneDay, []uint64{0})
		if left, err := y.history.Sum("popular", time.Unix(0, 0), dayAt(1), dayAt(2)); left.Likes != 0 || err != nil {
			b.Fatalf("an erased video has %+v, %v", left, err)
		}
		must(b, y.folder.Close())
	}
}
