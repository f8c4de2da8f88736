package store_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

const sections = 100

// fill gives each video a like on each day of a year. It copies the rows of one video, from the given level up,
// since adding so many counts would take hours.
func (y *year) fill(videos int, prefix string, shortest byte) {
	const model = "model"
	for day := range quietDays {
		y.add(model, day*windowsADay, likesOfRegular(0, day))
	}
	y.save()
	ids := make([]string, videos)
	for i := range ids {
		ids[i] = fmt.Sprint(prefix, i%sections, "/", newcomer(0, i))
	}
	slices.Sort(ids)
	days := []byte{kv.HistoryKey, levelOfDays}
	must(y.t, y.folder.Scan([]byte{kv.HistoryKey, shortest}, kv.EndOfPrefix(days), func(key, row []byte) {
		period := bytes.TrimSuffix(key, []byte(model))
		for chunk := range slices.Chunk(ids, 5000) {
			rows := []kv.Row{{Key: key}} // deletes the model
			for _, id := range chunk {
				rows = append(rows, kv.Row{Key: append(slices.Clip(period), id...), Value: row})
			}
			must(y.t, y.folder.Write(rows))
		}
	}))
	must(y.t, y.folder.Close())
	y.start()
}

// scan sums the year's last days for the given number of videos, and returns how long that took.
func (y *year) scan(days int, prefix string, videos int, halfway func()) time.Duration {
	s := history.Selection{From: dayAt(quietDays - days), To: dayAt(quietDays), Prefix: prefix, Widen: true}
	began := time.Now()
	seen := 0
	_, err := y.history.SumEach(y.t.Context(), s, dayAt(allDays), func() {}, func(likes.Final) {
		seen++
		if seen == videos/2 {
			halfway()
		}
	})
	if err != nil || seen != videos {
		y.t.Fatalf("%+v: got %d videos, %v, want %d", s, seen, err, videos)
	}
	return time.Since(began)
}

// BenchmarkRankings measures the scans behind rankings, in a fuller history than test/bench/videos can send through Kafka.
func BenchmarkRankings(b *testing.B) {
	for _, videos := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("videos=", videos), func(b *testing.B) {
			y := newYear(b)
			y.fill(videos, "", levelOfDays)
			var heap uint64
			y.scan(quietDays, "", videos, func() { heap = liveHeap() })
			var month, whole, section time.Duration
			for b.Loop() {
				month += y.scan(30, "", videos, func() {})
				whole += y.scan(quietDays, "", videos, func() {})
				section += y.scan(quietDays, "7/", videos/sections, func() {})
			}
			b.ReportMetric(whole.Seconds()/float64(b.N), "year-s")
			b.ReportMetric(whole.Seconds()/month.Seconds(), "year/30d")
			b.ReportMetric(section.Seconds()/whole.Seconds(), "section/year")
			b.ReportMetric(float64(heap)/bytesPerMiB, "heap-MiB")
		})
	}
}

// BenchmarkSections compares a year's sum and charts of a section with its ranking. The history still has all hours.
func BenchmarkSections(b *testing.B) {
	const videos, prefix = 100_000, "all/"
	y := newYear(b)
	y.fill(videos, prefix, levelOfDays-1)
	from, to, now := dayAt(0), dayAt(quietDays), dayAt(allDays)
	var want uint64
	for day := range quietDays {
		want += videos * likesOfRegular(0, day)
	}
	measure := func(count func(*history.History) uint64) float64 {
		h := y.history.Successor(y.folder, &y.saved) // has kept nothing of earlier scans
		began := time.Now()
		if got := count(h); got != want {
			b.Fatalf("got %d likes, want %d", got, want)
		}
		return time.Since(began).Seconds()
	}
	chartIn := func(zone *time.Location) float64 {
		return measure(func(h *history.History) (all uint64) {
			s, err := h.SectionChart(b.Context(), history.Section{Prefix: prefix}, history.Chart{From: from, To: to, Unit: calendar.Day, Zone: zone}, now)
			must(b, err)
			for _, c := range s.Counts {
				all += c.Count
			}
			return all
		})
	}
	y.scan(quietDays, prefix, videos, func() {})
	var ranking, sum, chart, local float64
	for b.Loop() {
		ranking += y.scan(quietDays, prefix, videos, func() {}).Seconds()
		sum += measure(func(h *history.History) uint64 {
			s, err := h.SectionSum(b.Context(), history.Selection{From: from, To: to, Prefix: prefix}, now)
			must(b, err)
			return s.Likes
		})
		chart += chartIn(time.UTC)
		local += chartIn(time.FixedZone("", 3600))
	}
	b.ReportMetric(ranking/float64(b.N), "ranking-s")
	b.ReportMetric(sum/ranking, "sum/ranking")
	b.ReportMetric(chart/ranking, "chart/ranking")
	b.ReportMetric(local/ranking, "local-chart/ranking")
}
