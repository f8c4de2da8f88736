package stack_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/state"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// attempt holds the data folder and the additional settings with which a test starts a stack.
type attempt struct {
	*testing.T
	dir      string
	settings []string
	kept     int64 // the number of likes that remain in the stores' totals after the broker's data is lost
}

func (a *attempt) set(setting string) { a.settings = append(a.settings, setting) }

func (a *attempt) check(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

// In each case, the stack fails to start, and the error names a remedy. Once the test has applied
// that remedy, the stack starts and counts likes. If the remedy keeps the data, the like that was
// sent before the failure is still counted.
func TestRemediesAtTheStart(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	var all sync.WaitGroup // the cases mostly wait, so all run at once
	elsewhere := func(a *attempt) func() { return func() { a.dir = a.TempDir() } }
	for _, tc := range []struct {
		remedy string
		likes  uint64 // the expected sum of the final counts; one like is sent before the remedy, one after
		begin  func(*attempt) (follow func())
	}{
		{"end the program that listens there", 2, func(a *attempt) func() { l := a.takePort(); return func() { a.check(l.Close()) } }},
		{"set COUNTER_API_ADDR to another address", 2, func(a *attempt) func() {
			a.takePort()
			return func() { a.set("COUNTER_API_ADDR=127.0.0.1:0") }
		}},
		{"end that process", 2, func(a *attempt) func() { return a.lock(a.dir) }},
		{"end that process, or set COUNTER_DATA_DIR to another folder", 1, func(a *attempt) func() { a.lock(a.dir); return elsewhere(a) }},
		{"are in use by other processes: set COUNTER_DATA_DIR to another folder", 1, func(a *attempt) func() {
			for i := range 100 {
				a.lock(filepath.Join(a.dir, fmt.Sprint(i+1)))
			}
			a.dir = filepath.Join(a.dir, "*")
			return elsewhere(a)
		}},
		{"set COUNTER_DATA_DIR to a folder that this user may write to", 2, func(a *attempt) func() {
			right := a.dir
			a.dir = filepath.Join(a.dir, "member") // a file
			return func() { a.dir = right }
		}},
		{"move that folder away (only the totals in RocksDB will remain)", 1, func(a *attempt) func() {
			folder := a.damageBroker()
			if _, err := os.Stat(filepath.Join(a.dir, "count-0")); err == nil { // a build without RocksDB has no such folder
				a.kept = 1
			}
			return func() {
				a.check(os.Rename(folder, filepath.Join(a.TempDir(), "away")))
				origins, _ := filepath.Glob(filepath.Join(a.dir, "changelog-*-origin"))
				for _, file := range origins {
					a.check(os.Remove(file))
				}
			}
		}},
		{"set COUNTER_DATA_DIR to another folder to start from nothing", 1, func(a *attempt) func() { a.damageBroker(); return elsewhere(a) }},
	} {
		all.Go(func() {
			t.Run(tc.remedy, func(t *testing.T) {
				a := &attempt{T: t, dir: t.TempDir()}
				a.counts(1)
				follow := tc.begin(a)
				a.refuses(tc.remedy)
				follow()
				a.counts(tc.likes)
			})
		})
	}
	all.Wait()
}

// The method "counts" starts a stack, sends a like, and checks that the final counts add up to n.
func (a *attempt) counts(n uint64) {
	a.Helper()
	place, stop := start(a.T, small(a.T, a.dir, a.settings...))
	defer stop()
	like(a.T, place, "cat")
	c := read(a.T, place, func(c *counts) bool { return c.sums["1min cat"] >= n })
	if sum, total := c.sums["1min cat"], c.totals["cat"]; sum != n || total != int64(n)+a.kept {
		a.Errorf("final counts add up to %d, and the total is %d; want %d and %d", sum, total, n, int64(n)+a.kept)
	}
}

// refuses checks that the stack fails to start, with an error that contains the given remedy.
// It returns the text of that error.
func (a *attempt) refuses(remedy string) string {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.Context(), time.Minute)
	defer cancel()
	err := stacktest.Run(ctx, small(a.T, a.dir, a.settings...), slog.New(slog.DiscardHandler), stack.Config{})
	if err == nil || !strings.Contains(err.Error(), remedy) {
		a.Fatalf("the start ended with %v, want an error with %q", err, remedy)
	}
	return err.Error()
}

// takePort occupies a port and configures the API to use that port, so that the API cannot listen.
func (a *attempt) takePort() net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	a.check(err)
	a.Cleanup(func() { l.Close() })
	a.set("COUNTER_API_ADDR=" + l.Addr().String())
	return l
}

// lock locks a folder as another process would. The returned function releases the lock.
func (a *attempt) lock(folder string) (end func()) {
	dir, err := state.OpenDir(folder, state.Config{Kind: state.InMemory})
	a.check(err)
	end = sync.OnceFunc(func() { a.check(dir.Close()) })
	a.Cleanup(end)
	return end
}

// damageBroker damages the data of the embedded broker, and tries to start the stack. It returns
// the folder that is named in the resulting error.
func (a *attempt) damageBroker() (folder string) {
	a.check(os.WriteFile(filepath.Join(a.dir, "kafka", "meta.json"), []byte("{"), 0o644))
	_, folder, _ = strings.Cut(a.refuses("start the embedded broker on "), " on ")
	folder, _, _ = strings.Cut(folder, ": ")
	return folder
}

// The disk fails for a moment while the broker restarts after a cleaning, and the stack ends.
// After the next start, the stack still has the likes that it counted before the failure.
func TestRemedyForAFailedRestart(t *testing.T) {
	race.SkipSlow(t)
	t.Parallel()
	a := &attempt{T: t, dir: t.TempDir()}
	a.counts(1)
	meta, saved := filepath.Join(a.dir, "kafka", "meta.json"), filepath.Join(t.TempDir(), "meta.json")
	ended := make(chan error, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	s := small(t, a.dir)
	go func() {
		ended <- stacktest.Run(ctx, s, fleettest.Warnings(t), stack.Config{SegmentBytes: 1024, Show: func(context.Context, stack.Place) error {
			// By now the broker has read meta.json. No cleaning has run yet, because cleanings begin only
			// when the stack is ready. Replace the file with a folder, so that reading and writing it fail.
			return errors.Join(os.Rename(meta, saved), os.Mkdir(meta, 0o755))
		}})
	}()
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "start the program again") {
		t.Fatalf("the stack ended with %v, want an error with the remedy", err)
	}
	a.check(os.Remove(meta))
	a.check(os.Rename(saved, meta))
	a.counts(2)
}
