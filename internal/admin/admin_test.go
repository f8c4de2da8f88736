package admin_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/admin"
)

func get(t *testing.T, h http.Handler, path string) (int, string) {
	t.Helper()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, strings.TrimSpace(w.Body.String())
}

func TestHealth(t *testing.T) {
	for _, tc := range []struct {
		name   string
		change func(store, task *admin.Check)
		ready  int
		body   string // of /readyz
	}{
		{"new checks are not ready", func(_, _ *admin.Check) {}, 503,
			`{"ok":false,"checks":[{"name":"store","state":"not ready","reason":"starting"},{"name":"task","state":"not ready","reason":"starting"}]}`},
		{"all are ready", func(s, k *admin.Check) { s.Ready(); k.Ready() }, 200,
			`{"ok":true,"checks":[{"name":"store","state":"ready"},{"name":"task","state":"ready"}]}`},
		{"a check is no longer ready", func(s, k *admin.Check) { s.Ready(); k.Ready(); k.NotReady("no progress for 30s") }, 503,
			`{"ok":false,"checks":[{"name":"store","state":"ready"},{"name":"task","state":"not ready","reason":"no progress for 30s"}]}`},
		{"a check is ready again", func(s, k *admin.Check) { s.Ready(); k.NotReady("x"); k.Ready() }, 200,
			`{"ok":true,"checks":[{"name":"store","state":"ready"},{"name":"task","state":"ready"}]}`},
		{"a check has a note", func(s, k *admin.Check) { s.ReadyWith("in memory"); k.Ready() }, 200,
			`{"ok":true,"checks":[{"name":"store","state":"ready","note":"in memory"},{"name":"task","state":"ready"}]}`},
		{"a check is ready without its earlier note", func(s, k *admin.Check) { s.ReadyWith("in memory"); s.Ready(); k.Ready() }, 200,
			`{"ok":true,"checks":[{"name":"store","state":"ready"},{"name":"task","state":"ready"}]}`},
		{"a check was removed", func(s, k *admin.Check) { s.Ready(); k.Remove(); k.NotReady("late") }, 200,
			`{"ok":true,"checks":[{"name":"store","state":"ready"}]}`},
	} {
		var health admin.Health
		task := health.Check("task") // added first, although it comes last in the report, which is sorted by name
		tc.change(health.Check("store"), task)
		h := admin.Handler(&health, prometheus.NewRegistry())
		if code, _ := get(t, h, "/livez"); code != 200 {
			t.Errorf("%s: /livez %d, want 200", tc.name, code)
		}
		code, body := get(t, h, "/readyz")
		if code != tc.ready || body != tc.body {
			t.Errorf("%s: /readyz\n got %d %s\nwant %d %s", tc.name, code, body, tc.ready, tc.body)
		}
	}
}

func TestNoChecksIsReady(t *testing.T) {
	var health admin.Health
	if r := health.Report(); !r.Ready || len(r.Checks) != 0 {
		t.Errorf("Report without checks: %+v, want ready", r)
	}
	var none *admin.Check
	none.Ready()
	none.ReadyWith("ignored")
	none.NotReady("ignored")
	none.Remove()
}

// The parts of a process may change their checks while a report is being made. Run this test with the race detector.
func TestHealthIsSafeForConcurrentUse(t *testing.T) {
	var health admin.Health
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 100 {
				c := health.Check("part")
				c.Ready()
				c.NotReady("busy")
				health.Report()
				c.Remove()
			}
		})
	}
	wg.Wait()
	if r := health.Report(); len(r.Checks) != 0 {
		t.Errorf("checks after all were removed: %+v, want none", r.Checks)
	}
}

func TestMetricsAndOtherPaths(t *testing.T) {
	registry := admin.NewRegistry()
	likes := prometheus.NewCounter(prometheus.CounterOpts{Name: "parts_total", Help: "A metric of a part."})
	registry.MustRegister(likes)
	likes.Add(7)
	h := admin.Handler(&admin.Health{}, registry)
	code, body := get(t, h, "/metrics")
	for _, want := range []string{"parts_total 7", "go_goroutines ", "process_resident_memory_bytes "} {
		if code != 200 || !strings.Contains(body, want) {
			t.Errorf("/metrics: %d, does not have %q", code, want)
		}
	}
	if code, _ := get(t, h, "/debug/pprof/"); code != 200 {
		t.Errorf("/debug/pprof/: %d, want 200", code)
	}
	if code, _ := get(t, h, "/"); code != 404 {
		t.Errorf("/: %d, want 404", code)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/livez", nil))
	if w.Code != 405 {
		t.Errorf("POST /livez: %d, want 405", w.Code)
	}
}

// With port 0, Serve logs the port that was chosen. A canceled Serve returns nil
// and frees the port.
func TestServe(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := listener.Addr().String()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- admin.Serve(ctx, admin.Config{Listener: listener, Health: &admin.Health{},
			Gatherer: admin.NewRegistry()})
	}()
	resp, err := http.Get("http://" + addr + "/readyz")
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if diff := cmp.Diff("{\"ok\":true,\"checks\":[]}\n", string(body)); err != nil || resp.StatusCode != 200 || diff != "" {
		t.Errorf("/readyz: %d, error %v (-want +got):\n%s", resp.StatusCode, err, diff)
	}
	resp, err = http.Get("http://" + addr + "/debug/pprof/goroutine?debug=1")
	if err != nil {
		t.Fatal(err)
	}
	body, err = io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil || resp.StatusCode != 200 || !strings.Contains(string(body), "admin.Serve") {
		t.Errorf("/debug/pprof/goroutine: %d, error %v, want a stack of admin.Serve:\n%s", resp.StatusCode, err, body)
	}
	cancel()
	if err := <-done; err != nil {
		t.Errorf("Serve after cancel: %v, want nil", err)
	}
	again, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatalf("the port is not free after Serve: %v", err)
	}
	again.Close()
}

// Serve returns the error of a broken listener.
func TestServeReportsABrokenListener(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listener.Close()
	err = admin.Serve(t.Context(), admin.Config{Listener: listener, Health: &admin.Health{}, Gatherer: admin.NewRegistry()})
	if err == nil || !strings.Contains(err.Error(), "serve health and metrics") {
		t.Errorf("Serve on a closed listener: %v, want an error that names the failed operation", err)
	}
}
