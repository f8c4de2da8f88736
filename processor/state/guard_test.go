package state_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/admin"
	"distributed-counter/processor/state"
)

const mib = 1 << 20

// world holds a Guard and a simulated disk, whose free space the test sets.
type world struct {
	guard   *state.Guard
	free    uint64
	mu      sync.Mutex // guards free while Guard.Run reads it
	blind   error
	health  admin.Health
	metrics *prometheus.Registry
	log     bytes.Buffer
}

func newWorld(t *testing.T, free uint64) *world {
	t.Helper()
	w := &world{free: free, metrics: prometheus.NewRegistry()}
	w.guard = state.NewGuard(state.GuardConfig{
		Dir: "data", Reserve: 100 * mib, Metrics: w.metrics, Check: w.health.Check("disk"),
		Log: slog.New(slog.NewTextHandler(&w.log, nil)),
		Free: func(string) (uint64, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			return w.free, w.blind
		},
	})
	return w
}

func (w *world) lines() (messages []string) {
	for line := range strings.Lines(w.log.String()) {
		_, message, _ := strings.Cut(line, `msg="`)
		message, _, _ = strings.Cut(message, `"`)
		messages = append(messages, message)
	}
	return messages
}

// want checks the guard's error, the health check and the metric. The argument full
// is the expected beginning of the error, or "" if the disk should have space.
func (w *world) want(t *testing.T, full string) {
	t.Helper()
	err := w.guard.Err()
	if got := fmt.Sprint(err); (err == nil) != (full == "") || !strings.HasPrefix(got, full) && full != "" {
		t.Errorf("with %d MiB free: got error %s, want %q", w.free/mib, got, full)
	}
	if err != nil && !errors.Is(err, state.ErrNoSpace) {
		t.Errorf("%v does not wrap state.ErrNoSpace", err)
	}
	check := w.health.Report().Checks[0]
	if ready := check.State == "ready"; ready != (full == "") || !strings.HasPrefix(check.Reason, full) {
		t.Errorf("with %d MiB free: got the health check %+v, want the reason %q", w.free/mib, check, full)
	}
	families, err := w.metrics.Gather()
	if err != nil || w.blind == nil && families[0].Metric[0].GetGauge().GetValue() != float64(w.free) {
		t.Errorf("metrics %v, %v, want likes_disk_free_bytes %d", families, err, w.free)
	}
}

// The guard logs one line when the disk becomes full, and one when it has space again.
// It does not log a line at every check.
func TestGuard(t *testing.T) { synctest.Test(t, testGuard) }

func testGuard(t *testing.T) {
	w := newWorld(t, 100*mib)
	for _, step := range []struct {
		free uint64
		full string
	}{
		{100 * mib, ""},
		{100*mib - 1, "the disk of data is full, 99 MiB are free and 125 MiB are needed: delete files, or lower COUNTER_DISK_RESERVE_MIB"},
		{0, "the disk of data is full, 0 MiB are free and 125 MiB are needed"},
		{100 * mib, "the disk of data is full, 100 MiB are free and 125 MiB are needed"}, // the next file would fill it again
		{125 * mib, ""},
		{100 * mib, ""},
		{99 * mib, "the disk of data is full"},
		{1 << 40, ""},
	} {
		w.free = step.free
		time.Sleep(3 * time.Minute)
		for range 3 {
			w.want(t, step.full)
		}
	}
	full, again := "counting waits for disk space", "disk has space again, counting goes on"
	if diff := cmp.Diff([]string{full, again, full, again}, w.lines()); diff != "" {
		t.Errorf("log (-want +got):\n%s", diff)
	}
}

// In this test, opening the stores fills the disk, and closing them frees the space again.
// On such a disk, the guard allows the stores to be opened less and less often, and in
// the end only once a minute.
func TestGuardDoesNotFlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1<<30)
		for range 3600 {
			if w.free = 200 * mib; w.guard.Err() == nil {
				w.free = 0
				w.want(t, "the disk of data is full")
			}
			time.Sleep(time.Second)
		}
		if n := len(w.lines()); n < 2 || n > 2*70 {
			t.Errorf("%d log lines in an hour, want 2 to 140", n)
		}
		w.free = 1 << 30
		time.Sleep(time.Minute)
		w.want(t, "")
	})
}

// A program that ends because its disk is full reports this itself, so Peek
// logs nothing.
func TestPeekReportsNothing(t *testing.T) {
	w := newWorld(t, 0)
	if err := w.guard.Peek(); !errors.Is(err, state.ErrNoSpace) || w.log.Len() > 0 {
		t.Errorf("Peek on a full disk: got %v and the log %q, want state.ErrNoSpace and no log", err, w.log.String())
	}
}

func TestUnknownSpaceIsNoHindrance(t *testing.T) {
	w := newWorld(t, 0)
	w.blind = errors.New("no such call")
	for range 3 {
		w.want(t, "")
	}
	if n := len(w.lines()); n != 1 {
		t.Errorf("%d log lines, want 1: %s", n, w.log.String())
	}
}

// fakeStores is a fake state.Stores. It counts the calls of Open and Apply, and fails if err is set.
type fakeStores struct {
	opened, applied int
	err             error
}

func (s *fakeStores) Open(int) (state.Store, error) { s.opened++; return &store{of: s}, s.err }
func (s *fakeStores) Destroy(int) error             { return nil }
func (s *fakeStores) Partitions() ([]int, error)    { return nil, nil }

type store struct {
	state.Store
	of *fakeStores
}

func (s *store) Apply(*state.WriteBatch) error { s.of.applied++; return s.of.err }
func (s *store) Discard()                      {}
func (s *store) Wipe() error                   { return s.of.err }
func (s *store) Close() error                  { return s.of.err }

// On a full disk, no store is opened or written, but an open store can be closed.
func TestStoresWaitForSpace(t *testing.T) {
	w := newWorld(t, 1<<30)
	inner := new(fakeStores)
	guarded := w.guard.Stores(inner)
	open, err := guarded.Open(0)
	if err != nil {
		t.Fatal(err)
	}
	w.free = 0
	if _, err := guarded.Open(1); !errors.Is(err, state.ErrNoSpace) || inner.opened != 1 {
		t.Errorf("open on a full disk: got %v and %d opened stores; want state.ErrNoSpace and only the first store",
			err, inner.opened)
	}
	if err := open.Apply(nil); !errors.Is(err, state.ErrNoSpace) || inner.applied != 0 {
		t.Errorf("apply on a full disk: got %v, %d batches applied; want state.ErrNoSpace, 0 batches", err, inner.applied)
	}
	if err := open.Close(); err != nil {
		t.Errorf("close on a full disk: got %v, want no error", err)
	}
	w.free = 1 << 30
	if err := open.Apply(nil); err != nil || inner.applied != 1 {
		t.Errorf("apply with space: got %v, %d batches applied; want no error, 1 batch", err, inner.applied)
	}
}

// A disk quota is noticed only when a write fails. After any such failure, the
// disk counts as full for a while.
func TestRefusedWriteHolds(t *testing.T) {
	for name, write := range map[string]func(state.Stores, state.Store) error{
		"open":  func(all state.Stores, _ state.Store) error { _, err := all.Open(1); return err },
		"apply": func(_ state.Stores, s state.Store) error { return s.Apply(nil) },
		"wipe":  func(_ state.Stores, s state.Store) error { return s.Wipe() },
		"close": func(_ state.Stores, s state.Store) error { return s.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 1<<30)
				inner := new(fakeStores)
				guarded := w.guard.Stores(inner)
				s, err := guarded.Open(0)
				if err != nil {
					t.Fatal(err)
				}
				inner.err = fmt.Errorf("write: %w", state.ErrNoSpace)
				if err := write(guarded, s); !errors.Is(err, state.ErrNoSpace) {
					t.Fatalf("got %v, want state.ErrNoSpace", err)
				}
				w.want(t, "the disk of data refused a write although 1024 MiB are free: look for a quota: write")
				time.Sleep(5 * time.Second)
				w.want(t, "")
			})
		})
	}
}

// Once a write has failed on a full disk, the store returns the same error until
// it is closed, even if there is space again. Such an old error does not make the
// disk count as full again.
func TestOldRefusalDoesNotHold(t *testing.T) {
	w := newWorld(t, 1<<30)
	inner := new(fakeStores)
	s, err := w.guard.Stores(inner).Open(0)
	if err != nil {
		t.Fatal(err)
	}
	w.free, inner.err = 0, state.ErrNoSpace
	w.want(t, "the disk of data is full")
	w.free = 1 << 30
	for name, write := range map[string]func() error{"apply": func() error { return s.Apply(nil) }, "close": s.Close} {
		if err := write(); !errors.Is(err, state.ErrNoSpace) {
			t.Errorf("%s: %v, want the store's error", name, err)
		}
		w.want(t, "")
	}
}

// The health check and the metric stay up to date even if nothing is written.
func TestRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		go w.guard.Run(t.Context())
		synctest.Wait()
		if w.health.Report().Ready {
			t.Error("the health check is ready although the disk is full")
		}
		w.mu.Lock()
		w.free = 1 << 30
		w.mu.Unlock()
		time.Sleep(1500 * time.Millisecond)
		if !w.health.Report().Ready {
			t.Error("the health check is not ready although there is space")
		}
	})
}

func TestFree(t *testing.T) {
	free, err := state.FreeSpace(t.TempDir())
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil || free == 0 || free > 1<<60 {
		t.Errorf("free space of a temporary folder: %d, %v", free, err)
	}
	if _, err := state.FreeSpace(t.TempDir() + "/missing"); err == nil {
		t.Error("Free returned no error for a missing folder")
	}
}
