package stack_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// small returns settings with free ports and short panes.
var small = stacktest.Settings

// start starts a stack whose broker has files. The returned function stops the stack, and waits until it has ended.
func start(t *testing.T, s settings.Settings) (place stack.Place, stop func()) {
	t.Helper()
	return stacktest.Start(t, s, fleettest.Warnings(t), stack.Config{})
}

// startInMemory is like [start], for a test that neither restarts its stack nor looks at the data folder.
func startInMemory(t *testing.T, s settings.Settings) (place stack.Place, stop func()) {
	t.Helper()
	return stacktest.Start(t, s, fleettest.Warnings(t), stacktest.InMemory())
}

func like(t *testing.T, at stack.Place, id string) {
	t.Helper()
	if got, want := stacktest.Like(t, at.API+"/dev", id).Body, fmt.Sprintf(`{"new video":%q}`, id); got != want {
		t.Fatalf("like %s: got %s, want %s", id, got, want)
	}
}

// insistOn sends a write until its status is not 503. It sends no key, so a like may count more than once.
func insistOn(t *testing.T, method, url, body string) stacktest.Answer {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	a, err := stacktest.Insist(req)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// The struct "counts" summarizes the records of the public topics.
type counts struct {
	live   map[likes.VideoID]int64 // the newest total among running counts
	finals map[string]uint64       // each final count, by window and video
	sums   map[string]uint64       // sums of the final counts, by window type and video
	totals map[likes.VideoID]int64 // the greatest total among final counts
}

// read reads the public topics from their beginning until the callback "enough" returns true. A
// second final count of the same video and window is an error.
func read(t *testing.T, at stack.Place, enough func(*counts) bool) *counts {
	t.Helper()
	c := &counts{map[likes.VideoID]int64{}, map[string]uint64{}, map[string]uint64{}, map[likes.VideoID]int64{}}
	topics := likes.DefaultTopics()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	from := follow.Source{Brokers: at.Kafka, Topics: append([]string{topics.Live}, topics.Aggregations[:]...), From: kgo.NewOffset().AtStart()}
	err := follow.Follow(ctx, from, topics, func(e follow.Event) {
		switch {
		case e.Err != nil:
			t.Error(e.Err)
		case e.Live != nil:
			c.live[e.Live.Video] = e.Live.Total
		default:
			key := fmt.Sprint(e.Final.Type, e.Final.Start, e.Final.Video)
			if before, twice := c.finals[key]; twice {
				t.Errorf("a window has a second final count, %+v; its first count was %d", e.Final, before)
			}
			c.finals[key] = e.Final.Count
			c.sums[e.Final.Type+" "+string(e.Final.Video)] += e.Final.Count
			c.totals[e.Final.Video] = max(c.totals[e.Final.Video], e.Final.Total)
		}
		if enough(c) {
			cancel()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if !enough(c) {
		t.Fatalf("the topics lack the expected counts after two minutes: %+v", c)
	}
	return c
}

// The function "all" returns a condition for [read]. The condition holds once the video's final counts
// add up to at least n for each type of window.
func all(id string, n uint64) func(*counts) bool {
	return func(c *counts) bool {
		for _, w := range likes.Windows {
			if c.sums[w.Name+" "+id] < n {
				return false
			}
		}
		return true
	}
}

// Restarts lose no like and count none twice. At each stop, some likes are in open windows,
// and others may not have been read yet.
func TestStopAndStartAgain(t *testing.T) {
	t.Parallel()
	s := small(t, t.TempDir())
	const rounds, each = 3, 20
	var sent uint64
	for range rounds {
		place, stop := start(t, s)
		for range each {
			like(t, place, "cat")
			sent++
		}
		read(t, place, func(c *counts) bool { return c.live["cat"] >= int64(sent) })
		for range each {
			like(t, place, "cat")
			sent++
		}
		stop()
	}
	place, _ := start(t, s)
	c := read(t, place, all("cat", sent))
	for _, w := range likes.Windows {
		if got := c.sums[w.Name+" cat"]; got != sent {
			t.Errorf("likes in windows of %s: %d, want %d", w.Name, got, sent)
		}
	}
	if c.totals["cat"] != int64(sent) || c.live["cat"] != int64(sent) {
		t.Errorf("total: %d in final counts, %d in running counts, want %d", c.totals["cat"], c.live["cat"], sent)
	}
}

// If the stores are lost, they are rebuilt from Kafka, and no count changes.
func TestStoresCanBeLost(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir())
	place, stop := start(t, s)
	for range 5 {
		like(t, place, "cat")
	}
	read(t, place, all("cat", 5))
	stop()
	for p := range s.RepartitionPartitions {
		if err := os.RemoveAll(filepath.Join(s.DataDir, fmt.Sprint("count-", p))); err != nil {
			t.Fatal(err)
		}
	}
	place, _ = start(t, s)
	like(t, place, "cat")
	if c := read(t, place, all("cat", 6)); c.totals["cat"] != 6 || c.live["cat"] != 6 {
		t.Errorf("total: %d in final counts, %d in running counts, want 6", c.totals["cat"], c.live["cat"])
	}
}

// State in memory is rebuilt from Kafka at each start.
func TestStateInMemoryIsRebuilt(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), "COUNTER_STORE=memory")
	var sent uint64
	for range 3 {
		place, stop := start(t, s)
		like(t, place, "cat")
		sent++
		c := read(t, place, all("cat", sent))
		if c.totals["cat"] != int64(sent) || c.live["cat"] != int64(sent) {
			t.Errorf("total: %d in final counts, %d in running counts, want %d", c.totals["cat"], c.live["cat"], sent)
		}
		if got, want := readiness(t, place), "memory and rebuilt from Kafka"; !strings.Contains(got, want) {
			t.Errorf("/readyz: %s, want %q in it", got, want)
		}
		stop()
	}
	stores, err := filepath.Glob(filepath.Join(s.DataDir, "count-*"))
	if err != nil || len(stores) > 0 {
		t.Errorf("stores on disk: %q, %v, want none", stores, err)
	}
}

func readiness(t *testing.T, at stack.Place) string {
	t.Helper()
	status, body := ask(t, "GET", at.Admin+"/readyz")
	if status != http.StatusOK {
		t.Fatalf("/readyz: %d %s", status, body)
	}
	return body
}

// The error of a failed start is one line that states what to do.
func TestErrorsOfTheStart(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	addr := taken.Addr().String()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	broken := t.TempDir()
	if err := os.MkdirAll(filepath.Join(broken, "kafka"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(broken, "kafka", "meta.json"), []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	counted := small(t, t.TempDir())
	place, stop := start(t, counted)
	like(t, place, "cat")
	read(t, place, func(c *counts) bool { return c.live["cat"] == 1 })
	stop()
	running := small(t, t.TempDir())
	start(t, running)
	for _, tc := range []struct {
		name     string
		settings settings.Settings
		want     []string // parts of the error
	}{
		{"API's port in use", small(t, t.TempDir(), "COUNTER_API_ADDR="+addr), []string{addr + " is in use", "set COUNTER_API_ADDR"}},
		{"Kafka's port in use", small(t, t.TempDir(), "COUNTER_KAFKA_ADDR="+addr), []string{addr + " is in use", "set COUNTER_KAFKA_ADDR"}},
		{"data directory is a file", small(t, file), []string{file + " is not usable", "set COUNTER_DATA_DIR"}},
		{"data directory in use", running, []string{"is in use by process", "set COUNTER_DATA_DIR"}},
		{"broker's data is broken", small(t, broken), []string{filepath.Join(broken, "kafka"), "set COUNTER_DATA_DIR"}},
		{"another pane length", small(t, counted.DataDir, "COUNTER_PANE=400ms"), []string{"set COUNTER_PANE=300ms"}},
		{"no list of videos", small(t, t.TempDir(), "COUNTER_VIDEOS_FILE=/nowhere"), []string{"COUNTER_VIDEOS_FILE", "/nowhere"}},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		err := stacktest.Run(ctx, tc.settings, slog.New(slog.DiscardHandler), stack.Config{})
		cancel()
		for _, want := range tc.want {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("%s: got %v, want one line with %q", tc.name, err, want)
			}
		}
	}
}
