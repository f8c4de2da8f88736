package sink

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
)

// BenchmarkPairs measures the first copy of viewer_likes, and then transactions of 90 likes and 10 unlikes. The CPU
// times include the database and the broker. Run it with -benchtime 1x, and with TMPDIR on a real disk.
func BenchmarkPairs(b *testing.B) {
	for _, size := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("pairs=", size), func(b *testing.B) {
			k := newViewers(b)
			for first := 0; first < size; first += 10_000 {
				k.write(kgo.TryCommit, rows(2, randomPairs(size, first, 10_000)...)...)
			}
			for _, name := range []string{"postgres", "sqlite", "duckdb"} {
				b.Run(name, func(b *testing.B) {
					for b.Loop() {
						k := *k
						k.TB = b
						m := newMeter(b, name)
						m.firstCopy(&k, size)
						m.updates(size)
					}
				})
			}
		})
	}
}

// randomPairs returns a part of an endless series. Its first 'size' pairs have ten for each viewer, far apart.
func randomPairs(size, first, count int) (all []pairs.Row) {
	uuid := func(kind, n int) string {
		rng := rand.NewPCG(uint64(kind), uint64(n))
		return fmt.Sprintf("%016x----%016x", rng.Uint64(), rng.Uint64())
	}
	const videos = 99_991 // a prime, so that no pair is repeated
	for n := first; n < first+count; n++ {
		all = append(all, pair(uuid(0, n%(size/10)), uuid(1, n%videos)))
	}
	return all
}

// meter measures the work on a new database.
type meter struct {
	*testing.B
	db     *database
	server *server // nil for a file
}

func newMeter(b *testing.B, name string) meter {
	if name != "postgres" {
		return meter{B: b, db: mustOpen(b, databases[name](b))}
	}
	s := newServer(b)
	return meter{B: b, db: mustOpen(b, s.url()), server: s}
}

func (m meter) firstCopy(k *kafka, size int) {
	ends, err := k.admin().ListEndOffsets(m.Context(), pairs.DefaultPairs)
	m.must(err)
	goal := make(map[int32]int64)
	for part, end := range ends[pairs.DefaultPairs] {
		goal[part] = end.Offset - 1 // a commit marker alone is not stored
	}
	s := k.pairSink(m.db)
	s.beat = time.Second
	s.log = slog.New(slog.NewTextHandler(m.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	table := s.mirrors[0]

	began := time.Now()
	cpu, written := m.used()
	stop := k.start(s)
	for p := (progress{}); !p.reached(goal) && !m.Failed(); {
		time.Sleep(s.beat)
		p, _ = table.storedProgress(m.Context(), m.db, unwatched()) // it fails until the table exists
	}
	m.ReportMetric(time.Since(began).Seconds(), "copy-s")
	stop()
	cpuAfter, writtenAfter := m.used()
	m.ReportMetric((cpuAfter - cpu).Seconds(), "copy-CPU-s")
	m.ReportMetric(float64(writtenAfter-written)/(1<<20), "copy-MiB")
	m.holds(size)
}

func (m meter) updates(size int) {
	const transactions, likes, unlikes = 20, 90, 10
	table := viewerLikes(pairs.DefaultPairs)
	p, err := table.storedProgress(m.Context(), m.db, unwatched())
	m.must(err)
	cpu, _ := m.used()
	for n := range transactions {
		old := randomPairs(size, n*unlikes, unlikes)
		for i := range old {
			old[i] = gone(old[i])
		}
		work, err := table.changes(rows(2, slices.Concat(old, randomPairs(size, size+n*likes, likes))...), &p)
		m.must(err)
		m.must(table.store(m.Context(), m.db, unwatched(), &p, work))
	}
	after, _ := m.used()
	m.ReportMetric((after-cpu).Seconds()*1000/transactions, "update-CPU-ms")
	m.holds(size + transactions*(likes-unlikes))
}

func (m meter) holds(want int) {
	if got := mustRun(m, m.db, "SELECT count(*) FROM viewer_likes;")[0][0]; got != strconv.Itoa(want) {
		m.Fatalf("got %s rows, want %d", got, want)
	}
}

func (m meter) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

// used returns the CPU time of this process, its ended children and the server, and the bytes that all but the server
// have written to a disk.
func (m meter) used() (cpu time.Duration, written int64) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var usage syscall.Rusage
		m.must(syscall.Getrusage(who, &usage))
		cpu += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		written += 512 * int64(usage.Oublock) //nolint:unconvert // it has 32 bits on some machines
	}
	if m.server == nil {
		return cpu, written
	}
	file, err := os.ReadFile(filepath.Join(m.server.dir, "data", "postmaster.pid"))
	m.must(err)
	return cpu + cpuOfFamily(strings.Fields(string(file))[0]), written
}

// cpuOfFamily returns the CPU time of a process and its children, running or ended.
func cpuOfFamily(pid string) (cpu time.Duration) {
	const parent, firstTime, tick = 1, 11, 10 * time.Millisecond // see proc_pid_stat(5)
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		stat, _ := os.ReadFile(file) // the process may have ended
		_, afterName, _ := strings.CutLast(string(stat), ")")
		fields := strings.Fields(afterName)
		if len(fields) == 0 || fields[parent] != pid && file != "/proc/"+pid+"/stat" {
			continue
		}
		for _, field := range fields[firstTime : firstTime+4] {
			ticks, _ := strconv.Atoi(field)
			cpu += time.Duration(ticks) * tick
		}
	}
	return cpu
}
