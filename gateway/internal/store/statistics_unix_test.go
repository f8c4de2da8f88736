//go:build unix

package store_test

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/likes"
)

var (
	postgresURL = flag.String("postgres", "", "a database on this machine, which BenchmarkStatistics fills and compares with")
	keptFolder  = flag.String("folder", "", "where BenchmarkStatistics keeps its gateway's folder for the next run")
)

// creator has the videos with the numbers [first, first+videos), and asks for the last so many days.
type creator struct {
	name                       string
	first, videos, likes, days int
}

// videoSite is a year of likes, both in a gateway's folder and as a plain list.
type videoSite struct {
	*year
	counts *counts.Counts
	likes  []click // oldest first
}

type click struct{ second, video int32 }

func (l click) at() time.Time { return firstDay.Add(time.Duration(l.second) * time.Second) }

func (s *videoSite) Counts() *counts.Counts    { return s.counts }
func (s *videoSite) History() *history.History { return s.history }

func uuidOf(video int) likes.VideoID {
	r := rand.NewPCG(1, uint64(video))
	a, b := r.Uint64(), r.Uint64()
	return likes.VideoID(fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", a>>32, a>>16&0xffff, a&0xffff, b>>48, b&(1<<48-1)))
}

// restart opens the folder anew, with empty caches.
func (s *videoSite) restart() {
	must(s.t, s.folder.Close())
	s.start()
	s.history = history.New(math.MaxInt/2, time.Minute, s.folder, s.cfg.Log).Successor(s.folder, &s.saved)
	s.counts = counts.New(time.Minute, s.folder)
	s.counts.Resume(counts.Summary{})
}

// draw adds the likes of a creator. Each video is uploaded at some time of the year, and gets one like. The others are
// shared out by Zipf's law. A video's rate of likes is inversely proportional to its age plus an hour.
func (s *videoSite) draw(c creator) {
	const hour, year = 3600, quietDays * 24 * 3600
	random := rand.New(rand.NewPCG(2, uint64(c.first)))
	uploads := make([]int, c.videos)
	for i := range uploads {
		uploads[i] = random.IntN(year - 1)
	}
	for n := range c.likes {
		video := n
		if n >= c.videos {
			video = int(math.Pow(float64(c.videos+1), random.Float64())) - 1
		}
		age := hour*math.Pow(1+float64(year-1-uploads[video])/hour, random.Float64()) - hour
		s.likes = append(s.likes, click{int32(uploads[video] + int(age)), int32(c.first + video)})
	}
}

// fill writes the likes in the order of time, as a gateway does. It keeps all hours, and no shorter windows.
func (s *videoSite) fill() {
	end := dayAt(quietDays).UnixMilli()
	s.history = s.history.Successor(s.folder, &history.State{Dropped: [...]int64{end, end, end, 0, 0}})
	save := func() {
		changed, err := s.counts.BeginSave()
		must(s.t, err)
		must(s.t, s.folder.Write(changed.Rows()))
		changed.Written()
		s.save()
	}
	totals := make(map[int32]int64)
	for rest := s.likes; len(rest) > 0; {
		start, window := rest[0].at().Truncate(longestWindow), make(map[int32]uint64)
		for ; len(rest) > 0 && rest[0].at().Sub(start) < longestWindow; rest = rest[1:] {
			window[rest[0].video]++
		}
		var finals []likes.Final
		for video, n := range window {
			totals[video] += int64(n)
			finals = append(finals, likes.Final{Video: uuidOf(int(video)), Start: start, End: start.Add(longestWindow),
				Count: n, Total: totals[video]})
		}
		slices.SortFunc(finals, func(a, b likes.Final) int { return cmp.Compare(a.Video, b.Video) })
		for _, f := range finals {
			must(s.t, s.history.Add(len(likes.Windows)-1, &f))
			s.counts.SetRunning(&likes.RunningCounts{Video: f.Video, Total: f.Total, AsOf: f.End})
		}
		if s.history.IsFull() {
			save()
		}
	}
	save()
}

// copyInto gives PostgreSQL a row for each like, and an index from which it can answer alone, unless it has the table.
func (s *videoSite) copyInto(db *pgx.Conn) {
	run := func(sql string) {
		_, err := db.Exec(s.t.Context(), sql)
		must(s.t, err)
	}
	run("SET work_mem = '256MB'; SET jit = off; SET max_parallel_workers_per_gather = 0") // so one process does all
	if _, err := db.Exec(s.t.Context(), "SELECT FROM likes LIMIT 0"); err == nil {
		return
	}
	run("CREATE UNLOGGED TABLE likes (video uuid NOT NULL, liked_at timestamptz NOT NULL)")
	_, err := db.CopyFrom(s.t.Context(), pgx.Identifier{"likes"}, []string{"video", "liked_at"},
		pgx.CopyFromSlice(len(s.likes), func(i int) ([]any, error) {
			return []any{string(uuidOf(int(s.likes[i].video))), s.likes[i].at()}, nil
		}))
	must(s.t, err)
	run("CREATE INDEX ON likes (video, liked_at)")
	run("VACUUM ANALYZE likes")
}

// figures are what the benchmark compares.
type figures struct {
	Total int64
	Days  []int64 // those with likes
	Best  []int64
}

const statisticsInSQL = `WITH sums AS (
  SELECT video, (liked_at AT TIME ZONE 'Europe/Berlin')::date AS day, count(*) AS n FROM likes
  WHERE video = ANY ($1) AND liked_at >= $2 AND liked_at < $3 GROUP BY 1, 2)
SELECT (SELECT count(*) FROM likes WHERE video = ANY ($1)),
  ARRAY (SELECT sum(n)::bigint FROM sums GROUP BY day ORDER BY day),
  ARRAY (SELECT sum(n)::bigint FROM sums GROUP BY video ORDER BY 1 DESC LIMIT 5)`

func (s *videoSite) statistics(ids []likes.VideoID, c history.Chart) figures {
	all, err := ranker.StatisticsOf(s.t.Context(), s, history.Listing(ids), c, dayAt(allDays))
	must(s.t, err)
	f := figures{Total: all.Total}
	for _, day := range all.Chart.Counts {
		f.Days = append(f.Days, int64(day.Count))
	}
	for _, v := range all.Best.Videos[:min(5, len(all.Best.Videos))] {
		f.Best = append(f.Best, int64(v.Count))
	}
	return f
}

func ownCPU() time.Duration {
	var used syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// cpuOf returns the CPU time of a process, on Linux.
func cpuOf(t testing.TB, pid uint32) (used time.Duration) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid))
	must(t, err)
	_, err = fmt.Sscan(string(text), &used)
	must(t, err)
	return used
}

// BenchmarkStatistics measures the CPU time of creators' statistics in Berlin's time, without HTTP. The ids are random,
// so a creator's rows are spread over the whole catalog.
func BenchmarkStatistics(b *testing.B) {
	creators := []creator{
		{"month-of-20", 0, 20, 2000, 30},
		{"year-of-5000", 20, 5000, 100_000, quietDays},
		{"ten-million-likes", 5020, 5000, 10_000_000, quietDays},
		{"the rest of the catalog", 10_020, 989_980, 5_000_000, 0},
	}
	s := &videoSite{year: newYearIn(b, cmp.Or(*keptFolder, b.TempDir()))}
	s.restart()
	for _, c := range creators {
		s.draw(c)
	}
	slices.SortFunc(s.likes, func(a, b click) int { return cmp.Compare(a.second, b.second) })
	if len(s.saved.Periods) == 0 {
		s.fill()
	}
	var db *pgx.Conn
	if *postgresURL != "" {
		var err error
		db, err = pgx.Connect(b.Context(), *postgresURL)
		must(b, err)
		defer db.Close(b.Context())
		s.copyInto(db)
	}
	s.likes = nil
	berlin, err := time.LoadLocation("Europe/Berlin")
	must(b, err)
	for _, c := range creators[:3] {
		var ids []likes.VideoID
		for i := range c.videos {
			ids = append(ids, uuidOf(c.first+i))
		}
		chart := history.Chart{From: dayAt(quietDays - c.days), To: dayAt(quietDays - 1), Unit: calendar.Day, Zone: berlin}.Whole(time.Minute)
		s.restart()
		runtime.GC()
		before := ownCPU()
		want := s.statistics(ids, chart)
		first := ownCPU() - before
		b.Run(c.name+"/gateway", func(b *testing.B) {
			before := ownCPU()
			for b.Loop() {
				s.statistics(ids, chart)
			}
			b.ReportMetric((ownCPU()-before).Seconds()*1000/float64(b.N), "cpu-ms")
			b.ReportMetric(first.Seconds()*1000, "first-cpu-ms")
		})
		if db == nil {
			continue
		}
		b.Run(c.name+"/postgres", func(b *testing.B) {
			before := cpuOf(b, db.PgConn().PID())
			for b.Loop() {
				var got figures
				must(b, db.QueryRow(b.Context(), statisticsInSQL, ids, chart.From, chart.To).Scan(&got.Total, &got.Days, &got.Best))
				if fmt.Sprint(got) != fmt.Sprint(want) {
					b.Fatalf("PostgreSQL has %v, and the gateway %v", got, want)
				}
			}
			b.ReportMetric((cpuOf(b, db.PgConn().PID())-before).Seconds()*1000/float64(b.N), "cpu-ms")
		})
	}
}
