package main_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// The function answers each recorded event in the folder events/ with 200, both on AWS and under "sam local invoke".
func TestRecordedEvents(t *testing.T) {
	files, err := filepath.Glob("events/*.json")
	if err != nil || len(files) == 0 {
		t.Fatalf("files in events: %v, error %v", files, err)
	}
	kafka := broker(t)
	for _, emulated := range []string{"", "true"} {
		lambda := newRuntime(t)
		start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "AWS_SAM_LOCAL="+emulated,
			"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			a := lambda.invoke(filepath.Base(file), text, time.Minute)
			if a.failed != "" || a.StatusCode != http.StatusOK || a.Body != `{"new video":"`+cat+`"}` {
				t.Errorf("%s: %d %s, error %q; want 200", file, a.StatusCode, a.Body, a.failed)
			}
		}
	}
	if diff := cmp.Diff(map[string]int{cat: 2 * len(files)}, likesIn(t, kafka)); diff != "" {
		t.Errorf("likes in Kafka (-want +got):\n%s", diff)
	}
}

// Depending on its target group, a load balancer uses either one value or a list of values per header.
// The load balancer expects the same form in the answer, so the function answers in the form that the event
// uses.
// Pages that are served from the load balancer's host may use the API.
func TestLoadBalancer(t *testing.T) {
	lambda := newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
	list := func(e map[string]any) {
		e["httpMethod"], e["path"] = "GET", "/videos/metadata"
		e["headers"].(map[string]any)["origin"] = "https://likes-1234567890.eu-central-1.elb.amazonaws.com"
	}
	for _, tc := range []struct {
		name   string
		change func(map[string]any)
		lists  bool
	}{{"one value per header", list, false}, {"lists of values", withLists(list), true}} {
		a := lambda.invoke(tc.name, event(t, "load-balancer.json", tc.change), time.Minute)
		if a.StatusCode != http.StatusOK || a.StatusDescription != "200 OK" || a.header("Access-Control-Allow-Origin") == "" {
			t.Errorf("%s: %d %q, headers %v %v, error %q; want 200 OK with a CORS header",
				tc.name, a.StatusCode, a.StatusDescription, a.Headers, a.MultiValueHeaders, a.failed)
		}
		if (len(a.MultiValueHeaders) > 0) != tc.lists || (len(a.Headers) > 0) == tc.lists {
			t.Errorf("%s: Headers is %v and MultiValueHeaders is %v; want only the field that the event uses",
				tc.name, a.Headers, a.MultiValueHeaders)
		}
	}
}
