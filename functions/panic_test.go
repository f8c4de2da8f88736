package main_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/program"
	"distributed-counter/internal/testing/race"
)

// A panic fails the invocation and ends the process. Lambda then starts a new process,
// which answers the next event. No event is known to cause a panic, so this test adds
// a panic to the program.
func TestLambdaThatPanics(t *testing.T) {
	race.SkipShort(t)
	bootstrap := panicking(t)
	kafka, lambda := broker(t), newRuntime(t)
	environ := lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")
	good := event(t, "rest-api.json", nil)
	bad := event(t, "rest-api.json", func(e map[string]any) { e["body"] = "panic, please" })

	p := startAs(t, []string{bootstrap}, environ...)
	if a := lambda.invoke("before", good, time.Minute); a.StatusCode != 200 {
		t.Errorf("before: %d %s, error %q; want 200", a.StatusCode, a.Body, a.failed)
	}
	if a := lambda.invoke("panic", bad, time.Minute); !strings.Contains(a.failed, "as asked for") || a.StatusCode != 0 {
		t.Errorf("the panic: %d %s, error %q; want an error and no status", a.StatusCode, a.Body, a.failed)
	}
	if code := p.exit(0); code == 0 {
		t.Errorf("exit code %d after a panic, want a nonzero code", code)
	}
	startAs(t, []string{bootstrap}, environ...)
	if a := lambda.invoke("after", good, time.Minute); a.StatusCode != 200 {
		t.Errorf("after: %d %s, error %q; want 200", a.StatusCode, a.Body, a.failed)
	}
	if diff := cmp.Diff(map[string]int{cat: 2}, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}

// panicking builds the bootstrap with a panic for events that contain a certain text.
func panicking(t *testing.T) string {
	t.Helper()
	const where = "(ctx context.Context, payload []byte) ([]byte, error) {\n"
	overlay := program.Overlay(t, program.Edit{File: "functions/lambda.go", From: where,
		To: where + `if strings.Contains(string(payload), "panic, please") { panic("as asked for") }` + "\n"})
	return filepath.Join(program.Build(t, "-tags", "lambda.norpc", overlay, "./functions"), "functions")
}
