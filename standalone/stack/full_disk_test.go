package stack_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/state"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// try sends a like and returns the status.
func try(t *testing.T, at stack.Place, id string) int {
	t.Helper()
	resp, _ := request(t, "POST", at.API+"/videos/"+id+"/likes", "", "Content-Type: application/json")
	return resp.StatusCode
}

// readyz waits until the answer of /readyz contains the wanted text.
func readyz(t *testing.T, at stack.Place, want string) {
	t.Helper()
	program.Await(t, "http://"+at.Admin+"/readyz", want)
}

// surviveFullDisk runs a stack and fills and frees its disk, twice. While the disk
// is full, the stack must log the cause in a few lines and refuse likes. Once there
// is space, the stack must resume by itself and count every like that it has accepted.
func surviveFullDisk(t *testing.T, s settings.Settings, free func(string) (uint64, error), setFull func(bool)) {
	log := new(fleettest.Log)
	handler := slog.NewTextHandler(io.MultiWriter(log, t.Output()), &slog.HandlerOptions{Level: slog.LevelWarn})
	cfg := stack.Config{Free: free}
	place, stop := stacktest.Start(t, s, slog.New(handler), cfg)
	var accepted uint64
	for range 2 {
		for range 5 {
			like(t, place, "cat")
			accepted++
		}
		setFull(true)
		readyz(t, place, `"reason":"the disk of `)
		for refused, fills := 0, 1; refused < 300; {
			switch status := try(t, place, "cat"); {
			case status == http.StatusServiceUnavailable:
				refused++
			case status == http.StatusOK && fills < 5:
				// When the disk became full, the processor closed its stores. That freed enough space
				// for the like to be accepted, so the test fills the disk again.
				accepted++
				fills++
				setFull(true)
				readyz(t, place, `"reason":"the disk of `)
			default:
				t.Fatalf("after the disk was filled %d times, a like got the status %d, want 503", fills, status)
			}
		}
		setFull(false)
		readyz(t, place, `"ok":true`)
		for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
			if try(t, place, "cat") == http.StatusOK {
				accepted++
				break
			} else if time.Now().After(end) {
				t.Fatal("likes are refused although there is space")
			}
		}
		read(t, place, all("cat", accepted))
	}
	if c := read(t, place, all("cat", accepted)); c.totals["cat"] != int64(accepted) {
		t.Errorf("counted %d likes, want the %d that were accepted", c.totals["cat"], accepted)
	}
	if n := strings.Count(log.All(), "counting waits for disk space"); n < 2 || n > 10 {
		t.Errorf("%d lines about the full disk, want 2 to 10:\n%s", n, log.All())
	}
	if n := strings.Count(log.All(), "\n"); n > 20 {
		t.Errorf("%d lines in all, want at most 20:\n%s", n, log.All())
	}
	stop()
	setFull(true)
	err := stacktest.Run(context.Background(), s, slog.New(handler), cfg)
	if !errors.Is(err, state.ErrNoSpace) || strings.Contains(err.Error(), "\n") {
		t.Errorf("starting on a full disk returned %v, want state.ErrNoSpace with a message of one line", err)
	}
	setFull(false)
	place, _ = stacktest.Start(t, s, slog.New(handler), cfg)
	like(t, place, "cat")
	if c := read(t, place, all("cat", accepted+1)); c.totals["cat"] != int64(accepted+1) {
		t.Errorf("counted %d likes after a start, want %d", c.totals["cat"], accepted+1)
	}
}

func TestFullDisk(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	var full atomic.Bool
	free := func(string) (uint64, error) {
		if full.Load() {
			return 1 << 20, nil
		}
		return 1 << 40, nil
	}
	surviveFullDisk(t, small(t, t.TempDir()), free, full.Store)
}
