package main_test

import (
	"maps"
	"strings"
	"testing"
	"time"
)

// serverless-offline makes up the event's domain name, so a trial must go by the header.
func TestLambdaTrustsOnlyItsOwnMachine(t *testing.T) {
	kafka := broker(t)
	for _, mode := range []string{"dev", "prod"} {
		lambda := newRuntime(t)
		start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "MODE="+mode,
			"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
		for _, tc := range []struct {
			headers map[string]any
			local   bool
		}{
			{map[string]any{"Host": "localhost:3000"}, true},
			{map[string]any{"Host": "localhost:3000", "Origin": "https://other.example"}, false},
			{map[string]any{"Host": "localhost:3000", "X-Forwarded-For": "192.0.2.1"}, false},
			{map[string]any{"Host": "likes.example"}, false},
		} {
			answer := lambda.invoke("batch", event(t, "rest-api.json", func(e map[string]any) {
				batchEvent("/likes", `{"likes":[{"video":"a"}]}`)(e)
				e["headers"] = maps.Clone(tc.headers)
				delete(e, "multiValueHeaders")
				e["requestContext"].(map[string]any)["domainName"] = "offlineContext_domainName"
			}), time.Minute)
			if stored := strings.Contains(answer.Body, `"stored"`); stored != (tc.local && mode == "dev") {
				t.Errorf("MODE=%s, %v: %s", mode, tc.headers, answer.Body)
			}
		}
	}
}

// If a parameter were ignored, the like could count in another way than was meant.
func TestParametersOfAWrite(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s")...)
	stored := 0
	for query, want := range map[string]int{
		"idempotency_key=k1": 400, "Idempotency-Key=k1": 400, "idempotencyKey=k1": 400, "count=5": 400, "count[]=5": 400,
		"count=1": 400, "unlike": 400, "source=ios": 200, "key=for-a-proxy": 200, "_=1": 200,
	} {
		answer := lambda.invoke("like", event(t, "http-api.json", func(e map[string]any) { e["rawQueryString"] = query }), time.Minute)
		if answer.StatusCode != want {
			t.Errorf("%s: %d %s, want %d", query, answer.StatusCode, answer.Body, want)
		}
		if want == 200 {
			stored++
		}
	}
	if got := len(recordsIn(t, kafka)); got != stored {
		t.Errorf("Kafka has %d likes, want %d", got, stored)
	}
}

// This request would erase all likes of the viewer, and not the one that it names.
func TestErasureRefusesAVideo(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "MODE=dev", "COUNTER_ANONYMOUS=open")...)
	for _, query := range []string{"ids=cat", "id=cat", "video=cat", "video_id=cat"} {
		answer := lambda.invoke("erase", event(t, "http-api.json", func(e map[string]any) {
			withMethod("DELETE", "/viewers/eve")(e)
			e["routeKey"], e["rawQueryString"] = "$default", query
			delete(e, "pathParameters")
		}), time.Minute)
		if answer.StatusCode != 400 || !strings.Contains(answer.Body, "DELETE /viewers/{viewer}/likes/{video}") {
			t.Errorf("%s: %d %s, want 400", query, answer.StatusCode, answer.Body)
		}
	}
}
