package main_test

import (
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var pings = map[string]string{
	"a scheduled rule": `{"version":"0","id":"1","detail-type":"Scheduled Event","source":"aws.events","resources":[],"detail":{}}`,
	"the Scheduler":    `{"version":"0","id":"1","detail-type":"Scheduled Event","source":"aws.scheduler","detail":"{}"}`,
	"the plugin":       `{"source":"serverless-plugin-warmup"}`,
}

// A ping must not fire the alarm on Lambda's errors, not even while Kafka is down.
func TestPingsSucceed(t *testing.T) {
	lambda := newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1")...)
	for name, ping := range pings {
		if a := lambda.invoke(name, []byte(ping), time.Minute); a.failed != "" {
			t.Errorf("%s: error %q, want success", name, a.failed)
		}
	}
}

// A ping stores nothing, and a start is cold only if a client has waited for it.
func TestPingsCountAsNothing(t *testing.T) {
	ping, like := []byte(pings["the plugin"]), event(t, "rest-api.json", nil)
	list := event(t, "rest-api.json", withMethod("GET", "/videos/metadata"))
	for _, tc := range []struct {
		name   string
		before [][]byte
		cold   float64
	}{{"a ping first", [][]byte{ping, list}, 0}, {"a client first", [][]byte{list, ping}, 1}} {
		kafka, lambda := broker(t), newRuntime(t)
		p := start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "AWS_LAMBDA_INITIALIZATION_TYPE=on-demand",
			"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
		for _, e := range tc.before {
			lambda.invoke(tc.name, e, time.Minute)
		}
		if a := lambda.invoke("like", like, time.Minute); a.StatusCode != http.StatusOK {
			t.Errorf("%s: the like got %d %s, error %q; want 200", tc.name, a.StatusCode, a.Body, a.failed)
		}
		p.exit(syscall.SIGTERM)
		if got := metrics(t, p.Output())["DistributedCounter likes ColdStart"]; got != tc.cold {
			t.Errorf("%s: %v cold starts, want %v", tc.name, got, tc.cold)
		}
		if diff := cmp.Diff(map[string]int{cat: 1}, likesIn(t, kafka)); diff != "" {
			t.Errorf("%s: likes in Kafka (-want +got):\n%s", tc.name, diff)
		}
	}
}
