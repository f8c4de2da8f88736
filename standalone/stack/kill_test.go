package stack_test

import (
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
	"distributed-counter/likes"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest/stacktest"
)

var (
	kills  = flag.Int("kills", 3, "how many times TestKill kills the stack")
	victim = flag.String("victim", "", "the data `folder` of a stack that runs until TestKill kills it")
)

// With segments this small, the broker deletes and compacts old data ("cleans") about once a second.
const smallSegments = 8 << 10

// The process is killed again and again, while likes arrive and the broker cleans its
// data. Clients resend each like with the same idempotency key until the like is acknowledged. In the end,
// each like must be counted in exactly one window of each length. Two videos get their likes from viewers, who
// also repeat old likes, so a pair that is lost shows as a like too many.
func TestKill(t *testing.T) {
	if *victim != "" {
		runVictim(t)
		return
	}
	t.Parallel()
	dir := t.TempDir()
	const videos = 8
	var api atomic.Pointer[string]
	var sent [videos]uint64
	stop := make(chan struct{})
	var sending sync.WaitGroup
	for v := range videos {
		send := likeWithKey
		if v < 2 {
			send = func(api, id string, n uint64) bool { return likeAs(api, id, n) && likeAs(api, id, n/2) }
		}
		sending.Go(func() {
			for t.Context().Err() == nil {
				if addr := api.Load(); addr != nil && send(*addr, fmt.Sprint("video", v), sent[v]) {
					sent[v]++
					select {
					case <-stop:
						return
					default:
					}
				}
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	t.Cleanup(sending.Wait)
	pauses := rand.New(rand.NewPCG(uint64(*kills), 0))
	for range *kills {
		// The process is killed after the broker has cleaned its data. If the flag -kills is
		// above 3, the process is sometimes killed while it starts.
		child := startVictim(t, dir)
		if random := time.Duration(pauses.Int64N(int64(time.Second))); *kills > 3 && random < 100*time.Millisecond {
			time.Sleep(random)
		} else {
			const ready = "msg=ready api="
			_, addr, _ := strings.Cut(child.Line(t, ready), ready)
			api.Store(&addr)
			child.Line(t, ready, "cleaned the embedded")
			time.Sleep(random)
		}
		api.Store(nil)
		child.Kill(t)
	}
	if err := os.RemoveAll(filepath.Join(dir, "viewers")); err != nil { // pairs come back from the compacted topic
		t.Fatal(err)
	}
	place, _ := start(t, small(t, dir))
	api.Store(&place.API)
	close(stop)
	sending.Wait()

	c := read(t, place, func(c *counts) bool {
		for v, n := range sent {
			if id := fmt.Sprint("video", v); !all(id, n)(c) || c.live[likes.VideoID(id)] < int64(n) {
				return false
			}
		}
		return true
	})
	for v, n := range sent {
		id := likes.VideoID(fmt.Sprint("video", v))
		if c.totals[id] != int64(n) || c.live[id] != int64(n) {
			t.Errorf("total of %s: %d in final counts, %d in running counts, want %d", id, c.totals[id], c.live[id], n)
		}
		for _, w := range likes.Windows {
			if got := c.sums[w.Name+" "+string(id)]; got != n {
				t.Errorf("likes of %s in windows of %s: %d, want %d", id, w.Name, got, n)
			}
		}
	}
	t.Logf("%d kills; likes per video: %d", *kills, sent)
}

// likeWithKey sends a like, and reports whether it is acknowledged.
func likeWithKey(api, id string, key uint64) bool {
	req, _ := http.NewRequest("POST", "http://"+api+"/videos/"+id+"/likes", nil)
	req.Header.Set("Idempotency-Key", fmt.Sprintf(`"%d"`, key))
	return acknowledged(req)
}

// likeAs is like likeWithKey, for the like of a viewer.
func likeAs(api, id string, viewer uint64) bool {
	req, _ := http.NewRequest("PUT", fmt.Sprintf("http://%s/viewers/%d/likes/%s", api, viewer, id), nil)
	return acknowledged(req)
}

func acknowledged(req *http.Request) bool {
	resp, err := (&http.Client{Timeout: 10 * time.Second}).Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == 200 || resp.StatusCode == 202
}

// startVictim starts the test binary again, as a child process that only runs a stack.
func startVictim(t *testing.T, dir string) *program.Process {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.run", "^TestKill$", "-victim", dir)
	// The child process runs until this pipe is closed, so it cannot outlive the test's process.
	if _, err := cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	return program.Start(t, cmd)
}

func runVictim(t *testing.T) {
	log := slog.New(slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{Level: slog.LevelDebug}))
	place, _ := stacktest.Start(t, small(t, *victim), log, stack.Config{SegmentBytes: smallSegments})
	log.Info("ready", "api", place.API)
	os.Stdin.Read(make([]byte, 1))
}
