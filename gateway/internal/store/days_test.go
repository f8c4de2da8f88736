package store_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

var videosADay = flag.Int("videos", 2000, "the new videos on each day of the busy week in TestBusyWeekKeepsAllDays")

var firstDay = time.Date(2024, 12, 1, 0, 0, 0, 0, time.UTC)

const (
	quietDays     = 365
	allDays       = quietDays + 7
	regulars      = 20  // the videos that are liked on each day
	windowsADay   = 144 // of ten minutes
	levelOfDays   = byte(len(likes.Windows) + 1)
	bytesPerMiB   = 1 << 20
	oneDay        = 24 * time.Hour
	longestWindow = likes.LongestWindow * time.Minute
)

// year keeps a history in a folder as the feed does, and knows what the history must answer.
type year struct {
	t       testing.TB
	cfg     folder.Config
	folder  *folder.Folder
	history *history.History
	saved   history.State

	siteHours [allDays * 24]uint64
	peakHeap  uint64
}

// newYear opens a folder as a gateway does by default. With a million videos a day, the bound is about the default,
// and the disk has 16 GB. Both shrink with the videos, so that shorter windows are always dropped.
func newYear(t testing.TB) *year { return newYearIn(t, t.TempDir()) }

func newYearIn(t testing.TB, dir string) *year {
	y := &year{t: t, cfg: folder.Config{
		Dir: dir, Log: slog.New(slog.DiscardHandler),
		Capacity: kv.Capacity{KeepsDays: true, DiskBytes: 16_000 * uint64(*videosADay), CacheBytes: 16 << 20},
		Open:     func() (folder.Store, error) { return store.Open(store.Config{Dir: dir, MemoryBytes: 48 << 20}) },
	}}
	y.start()
	t.Cleanup(func() { must(t, y.folder.Close()) })
	return y
}

// start opens the folder, and resumes its history if it has one.
func (y *year) start() {
	y.folder = folder.New(y.cfg)
	must(y.t, y.folder.Open())
	y.history = history.New(64**videosADay, time.Minute, y.folder, y.cfg.Log)
	y.saved = history.State{}
	state, err := y.folder.Get([]byte{kv.StateKey})
	must(y.t, err)
	if state != nil {
		must(y.t, json.Unmarshal(state, &y.saved))
		y.history = y.history.Successor(y.folder, &y.saved)
	}
}

func (y *year) save() {
	rows, now := y.history.Changed()
	state, err := json.Marshal(now)
	must(y.t, err)
	must(y.t, y.folder.Write(append(rows, kv.Row{Key: []byte{kv.StateKey}, Value: state})))
	y.history.Saved()
	must(y.t, y.history.ClearDropped(&y.saved, &now))
	y.saved = now
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	y.peakHeap = max(y.peakHeap, m.HeapAlloc)
}

// add gives a video likes in the first minute of a ten-minute window, counted from firstDay.
func (y *year) add(id likes.VideoID, window int, count uint64) {
	start := firstDay.Add(time.Duration(window) * longestWindow)
	for i, w := range likes.Windows {
		end := start.Add(time.Duration(w.Panes) * time.Minute)
		must(y.t, y.history.Add(i, &likes.Final{Type: w.Name, Video: id, Start: start, End: end, Count: count, Total: int64(count)}))
	}
	y.siteHours[window*24/windowsADay] += count
	if y.history.IsFull() {
		y.save()
	}
}

func regular(n int) likes.VideoID { return likes.VideoID(fmt.Sprint("regular-", n)) }

func likesOfRegular(n, day int) uint64 { return uint64(1 + n + day%11) }

// newcomer returns an id that is as long and as random as a UUID.
func newcomer(day, n int) likes.VideoID {
	rng := rand.NewPCG(uint64(day), uint64(n))
	return likes.VideoID(fmt.Sprintf("%016x----%016x", rng.Uint64(), rng.Uint64()))
}

// likesOfNewcomer follows from the id, so that the test needs no memory for each video.
func likesOfNewcomer(id likes.VideoID) uint64 { return 1 + uint64(id[5]%4) }

// addDay spreads the regulars and some new videos over a day.
func (y *year) addDay(day, newcomers int) {
	n := 0
	for window := range windowsADay {
		if window%7 == 0 && window/7 < regulars {
			y.add(regular(window/7), day*windowsADay+window, likesOfRegular(window/7, day))
		}
		for ; n < newcomers*(window+1)/windowsADay; n++ {
			id := newcomer(day, n)
			y.add(id, day*windowsADay+window, likesOfNewcomer(id))
		}
	}
	y.save()
}

// measure returns the bytes on disk of the days and of the shorter windows, and the heap without the store, whose
// memory has a bound of its own. The store is closed meanwhile, but the history stays.
func (y *year) measure() (days, shorter, heap uint64) {
	must(y.t, y.folder.Close())
	heap = liveHeap()
	db, err := pebble.Open(filepath.Join(y.cfg.Dir, "counts"), &pebble.Options{ReadOnly: true, Logger: quiet{pebble.DefaultLogger}})
	must(y.t, err)
	days, err = db.EstimateDiskUsage([]byte{kv.HistoryKey, levelOfDays}, []byte{kv.HistoryKey, levelOfDays + 1})
	must(y.t, err)
	shorter = uint64(db.Metrics().Total().TablesSize) - days
	must(y.t, db.Close())
	y.start()
	return days, shorter, heap
}

// quiet leaves out what Pebble logs whenever it opens a database.
type quiet struct{ pebble.Logger }

func (quiet) Infof(string, ...any) {}

func liveHeap() uint64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func dayAt(day int) time.Time { return firstDay.Add(time.Duration(day) * oneDay) }

// checkSums compares the sums of a video in consecutive steps from firstDay.
func (y *year) checkSums(id likes.VideoID, step time.Duration, want []uint64) {
	chart := history.Chart{
		From: firstDay, To: firstDay.Add(time.Duration(len(want)) * step), Unit: calendar.Day, Zone: time.UTC,
	}
	switch step {
	case time.Hour:
		chart.Unit = calendar.Hour
	case time.Minute:
		chart.Unit = 0
	}
	series, err := y.history.Chart(id, chart, dayAt(allDays+1))
	must(y.t, err)
	got := make([]uint64, len(want))
	for _, c := range series.Counts {
		got[c.Start.Sub(firstDay)/step] = c.Count
	}
	if !slices.Equal(got, want) || series.CompleteSince.After(firstDay) {
		y.t.Fatalf("video %q by %v: got %v, complete since %v, want %v", id, step, got, series.CompleteSince, want)
	}
}

// checkDays compares each day of the regulars, and each day and hour of the site.
func (y *year) checkDays() {
	for n := range regulars {
		var want []uint64
		for day := range allDays {
			want = append(want, likesOfRegular(n, day))
		}
		y.checkSums(regular(n), oneDay, want)
	}
	siteDays := make([]uint64, allDays)
	for hour, count := range y.siteHours {
		siteDays[hour/24] += count
	}
	y.checkSums(history.Site, oneDay, siteDays)
	y.checkSums(history.Site, time.Hour, y.siteHours[:])
}

// checkRanking compares the sum of each video in the busy week, from which the feed picks the highest. It returns the
// heap in the middle of that work.
func (y *year) checkRanking() (heap uint64) {
	ofRegulars := make(map[likes.VideoID]uint64)
	for day := quietDays; day < allDays; day++ {
		for n := range regulars {
			ofRegulars[regular(n)] += likesOfRegular(n, day)
		}
	}
	videos, wantVideos := 0, 7**videosADay+regulars
	var last likes.VideoID
	sum, err := y.history.SumEach(context.Background(), history.Selection{From: dayAt(quietDays), To: dayAt(allDays)}, dayAt(allDays+1), func() {}, func(c likes.Final) {
		want, isRegular := ofRegulars[c.Video]
		if !isRegular {
			want = likesOfNewcomer(c.Video)
		}
		if c.Count != want || c.Video <= last {
			y.t.Fatalf("after %s: %s has %d likes, want a later id with %d", last, c.Video, c.Count, want)
		}
		last = c.Video
		videos++
		if videos == wantVideos/2 {
			heap = liveHeap()
		}
	})
	must(y.t, err)
	if videos != wantVideos || sum.CompleteSince.After(dayAt(quietDays)) {
		y.t.Errorf("the week has %d videos, complete since %v, want all %d", videos, sum.CompleteSince, wantVideos)
	}
	return heap
}

// A week with very many videos takes nothing from the year before it, and leaves nothing in memory.
func TestBusyWeekKeepsAllDays(t *testing.T) {
	race.SkipSlow(t)
	y := newYear(t)
	for day := range quietDays {
		y.addDay(day, 0)
	}
	_, _, quietHeap := y.measure()
	for day := quietDays; day < allDays; day++ {
		y.peakHeap = 0
		y.addDay(day, *videosADay)
		days, shorter, heap := y.measure()
		t.Logf("day %d: on disk %.1f MiB of days and %.1f MiB of shorter windows; heap %.1f MiB, at most %.1f MiB",
			day-quietDays+1, float64(days)/bytesPerMiB, float64(shorter)/bytesPerMiB, float64(heap)/bytesPerMiB,
			float64(y.peakHeap)/bytesPerMiB)
		if heap > quietHeap+bytesPerMiB {
			t.Errorf("the heap has grown from %d to %d bytes", quietHeap, heap)
		}
	}
	for level, until := range y.saved.Dropped[:levelOfDays] {
		if until <= dayAt(quietDays).UnixMilli() {
			t.Errorf("level %d has dropped nothing of the busy week, want a history that is short of room", level)
		}
	}
	y.checkDays()
	t.Logf("heap while ranking: %.1f MiB", float64(y.checkRanking())/bytesPerMiB)

	must(t, y.folder.Close())
	y.start()
	y.checkDays()
	y.checkRanking()
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
