package process

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/settings"
)

// begin starts a process on a free port and runs the given function in that process. Calling stop has
// the same effect as SIGTERM. The returned channel receives the result of Run.
func begin(t *testing.T, drain time.Duration, work func(context.Context) error) (url string, stop func(), ended <-chan error) {
	t.Helper()
	s, _, err := settings.Load([]string{"COUNTER_ADMIN_ADDR=127.0.0.1:0", "COUNTER_DRAIN=" + drain.String()})
	if err != nil {
		t.Fatal(err)
	}
	p, err := Start(s, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if p.Health.Report().Ready {
		t.Error("the process is ready before its parts are open")
	}
	p.Opened()
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx, work) }()
	return "http://" + p.AdminAddr(), cancel, done
}

func get(t *testing.T, url string) (int, string) {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatalf("the admin server does not answer, although the work has not stopped yet: %v", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(body)
}

// eventually waits until /readyz answers with the given status, and returns the body of that answer.
func eventually(t *testing.T, url string, status int) string {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		if got, body := get(t, url+"/readyz"); got == status {
			return body
		} else if time.Now().After(end) {
			t.Fatalf("/readyz stays %d, want %d: %s", got, status, body)
		}
	}
}

// First the process becomes not ready, but takes requests until COUNTER_DRAIN has passed.
// Then the work stops. Health and metrics are served until the work has stopped.
func TestStopInOrder(t *testing.T) {
	stopping, finish := make(chan time.Time, 1), make(chan struct{})
	const drain = 300 * time.Millisecond
	url, stop, ended := begin(t, drain, func(ctx context.Context) error {
		<-ctx.Done()
		stopping <- time.Now()
		<-finish
		return nil
	})
	eventually(t, url, http.StatusOK)
	stopped := time.Now()
	stop()
	if body := eventually(t, url, http.StatusServiceUnavailable); !strings.Contains(body, "shutting down") {
		t.Errorf("/readyz answers %s, want the reason \"shutting down\"", body)
	}
	if at := <-stopping; at.Sub(stopped) < drain {
		t.Errorf("the work was stopped after %v, want at least the drain time of %v", at.Sub(stopped), drain)
	}
	if status, _ := get(t, url+"/livez"); status != http.StatusOK {
		t.Errorf("/livez answers %d while the work is stopping, want 200", status)
	}
	if status, body := get(t, url+"/metrics"); status != http.StatusOK || !strings.Contains(body, "likes_build_info{") {
		t.Errorf("/metrics answers %d while the work is stopping, want 200 and likes_build_info:\n%s", status, body)
	}
	close(finish)
	if err := <-ended; err != nil {
		t.Errorf("Run: %v, want nil", err)
	}
	if _, err := http.Get(url + "/livez"); err == nil {
		t.Error("the admin server still answers after Run")
	}
}

// If the function work fails, the process ends, and Run returns that function's error.
func TestErrorOfWorkEndsTheProcess(t *testing.T) {
	broken := errors.New("broken")
	_, _, ended := begin(t, 10*time.Minute, func(context.Context) error { return broken })
	if err := <-ended; !errors.Is(err, broken) {
		t.Errorf("Run: %v, want %v", err, broken)
	}
}

// Draining ends early if the function work returns.
func TestDrainEndsWithTheWork(t *testing.T) {
	finish := make(chan struct{})
	url, stop, ended := begin(t, 10*time.Minute, func(context.Context) error { <-finish; return nil })
	eventually(t, url, http.StatusOK)
	stop()
	eventually(t, url, http.StatusServiceUnavailable)
	close(finish)
	if err := <-ended; err != nil {
		t.Errorf("Run: %v, want nil", err)
	}
}

// Help and version are printed without starting the program; an unknown argument
// is an error.
func TestArguments(t *testing.T) {
	for _, tc := range []struct {
		args        []string
		out, failed string
	}{
		{[]string{"-h"}, "COUNTER_DRAIN", ""},
		{[]string{"--help"}, "COUNTER_DRAIN", ""},
		{[]string{"--version"}, "counter ", ""},
		{[]string{"--port", "80"}, "", `unknown argument "--port"`},
	} {
		var out bytes.Buffer
		started := false
		err := run(t.Context(), Program{Name: "counter", Run: func(context.Context, *Process) error { started = true; return nil }},
			tc.args, []string{"COUNTER_ADMIN_ADDR=127.0.0.1:0"}, &out)
		if started || !strings.Contains(out.String(), tc.out) {
			t.Errorf("%v: started %v, printed %q, want %q", tc.args, started, out.String(), tc.out)
		}
		if (err == nil) != (tc.failed == "") || err != nil && !strings.Contains(err.Error(), tc.failed) {
			t.Errorf("%v: error %v, want %q", tc.args, err, tc.failed)
		}
	}
}

// A health check succeeds only if the program at COUNTER_ADMIN_ADDR is ready. If the
// program is not ready, the check prints the reason.
func TestHealthcheck(t *testing.T) {
	check := func(addr string) (string, error) {
		var out bytes.Buffer
		err := run(t.Context(), Program{Name: "counter", Run: func(context.Context, *Process) error { t.Error("started"); return nil }},
			[]string{"healthcheck"}, []string{"COUNTER_ADMIN_ADDR=" + addr}, &out)
		return out.String(), err
	}
	finish := make(chan struct{})
	url, stop, ended := begin(t, 0, func(context.Context) error { <-finish; return nil })
	eventually(t, url, http.StatusOK)
	port := url[strings.LastIndex(url, ":"):]
	for _, host := range []string{"127.0.0.1", "", "0.0.0.0", "localhost"} {
		if out, err := check(host + port); err != nil {
			t.Errorf("the program at %s is ready, but the check fails: %v %s", url, err, out)
		}
	}
	stop()
	eventually(t, url, http.StatusServiceUnavailable)
	if out, err := check(port); err == nil || !strings.Contains(out, "shutting down") ||
		!strings.Contains(err.Error(), ": shutting down") {
		t.Errorf("the program is not ready: the check returns %v and prints %q, want an error and the reason", err, out)
	}
	close(finish)
	if err := <-ended; err != nil {
		t.Errorf("Run: %v, want nil", err)
	}
	if _, err := check(port); err == nil {
		t.Error("the program has ended, but the check succeeds")
	}
	if _, err := check("localhost:0"); err == nil || !strings.Contains(err.Error(), "COUNTER_ADMIN_ADDR") {
		t.Errorf("unknown port: %v, want an error that names the setting", err)
	}
}

// The program does not start with wrong settings, or if it cannot listen at its
// admin address.
func TestStartIsRefused(t *testing.T) {
	for env, want := range map[string]string{
		"COUNTER_DRAIN=never":                  "COUNTER_DRAIN",
		"COUNTER_ADMIN_ADDR=192.0.2.1:80":      "COUNTER_ADMIN_ADDR",
		"COUNTER_KAFKA_TLS_CA=/nowhere/ca.pem": "COUNTER_KAFKA_TLS",
		"COUNTER_ADMIN_ADR=127.0.0.1:0":        "COUNTER_ADMIN_ADDR?",
	} {
		err := run(t.Context(), Program{Name: "counter", Run: func(context.Context, *Process) error { t.Error("started"); return nil }},
			nil, []string{env}, io.Discard)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error with %q", env, err, want)
		}
	}
}
