package main_test

import (
	"encoding/json"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/testing/race"
)

// metrics reads the metrics in a log. Like CloudWatch, it computes one sum for each
// metric and set of dimensions. For a metric in milliseconds, it returns the number of values.
func metrics(t *testing.T, log string) map[string]float64 {
	t.Helper()
	sums := map[string]float64{}
	for line := range strings.Lines(log) {
		var found struct {
			AWS *struct {
				Timestamp         int64
				CloudWatchMetrics []struct {
					Namespace  string
					Dimensions [][]string
					Metrics    []struct{ Name, Unit string }
				}
			} `json:"_aws"`
		}
		var members map[string]any
		if json.Unmarshal([]byte(line), &found) != nil || json.Unmarshal([]byte(line), &members) != nil || found.AWS == nil {
			continue
		}
		if age := time.Since(time.UnixMilli(found.AWS.Timestamp)); age < -time.Second || age > time.Hour {
			t.Errorf("the metrics have a timestamp of %s ago, want a recent one: %s", age, line)
		}
		for _, d := range found.AWS.CloudWatchMetrics {
			for _, dimensions := range d.Dimensions {
				name := d.Namespace
				for _, each := range dimensions {
					name += " " + members[each].(string)
				}
				for _, m := range d.Metrics {
					values, list := members[m.Name].([]any)
					if !list {
						values = []any{members[m.Name]}
					}
					for _, v := range values {
						sum := v.(float64)
						if m.Unit != "Count" {
							sum = 1 // durations depend on the machine, so they are only counted
						}
						sums[name+" "+m.Name] += sum
					}
				}
			}
		}
	}
	return sums
}

// In AWS the function writes metrics to its log. It writes the metrics of the first like at once, and
// collects those of later requests. In this test, the collected metrics are written when Lambda ends the instance.
func TestLambdaMetrics(t *testing.T) {
	kafka, lambda := broker(t), newRuntime(t)
	p := start(t, lambda.environ("KAFKA_BROKERS="+kafka.ListenAddrs()[0], "AWS_LAMBDA_INITIALIZATION_TYPE=on-demand",
		"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	first := event(t, "rest-api.json", nil)
	lambda.invoke("first", first, time.Minute)
	p.Line(t, `"_aws"`)
	lambda.invoke("second", first, time.Minute)
	batch := event(t, "rest-api.json", batchEvent("/likes", `{"likes":[{"video":"a"},{"video":"b"}]}`))
	lambda.invoke("batch", batch, time.Minute)
	lambda.invoke("list", event(t, "rest-api.json", withMethod("GET", "/videos/metadata")), time.Minute)
	p.exit(syscall.SIGTERM)
	want := map[string]float64{
		"DistributedCounter likes Likes":             4,
		"DistributedCounter likes KafkaMilliseconds": 3,
		"DistributedCounter likes ColdStart":         1,
	}
	if diff := cmp.Diff(want, metrics(t, p.Output())); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
	if n := strings.Count(p.Output(), `"_aws"`); n != 2 {
		t.Errorf("%d lines with metrics, want 2", n)
	}
}

// Refused likes are counted both in total and by cause. Likes that are not sent to Kafka add
// no value to KafkaMilliseconds. A provisioned instance has no cold start.
func TestLambdaMetricsWithoutKafka(t *testing.T) {
	race.SkipShort(t)
	lambda := newRuntime(t)
	p := start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "AWS_LAMBDA_INITIALIZATION_TYPE=provisioned-concurrency",
		"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	for range 4 { // the last request is refused without being sent to Kafka
		lambda.invoke("refused", event(t, "rest-api.json", batchEvent("/likes", `{"likes":[{"video":"a"},{"video":"b"}]}`)), time.Second)
	}
	p.exit(syscall.SIGTERM)
	want := map[string]float64{
		"DistributedCounter likes Likes":               0,
		"DistributedCounter likes KafkaMilliseconds":   3,
		"DistributedCounter likes ColdStart":           0,
		"DistributedCounter likes Refused":             8,
		"DistributedCounter likes unconfirmed Refused": 6,
		"DistributedCounter likes outage Refused":      2,
	}
	if diff := cmp.Diff(want, metrics(t, p.Output())); diff != "" {
		t.Errorf("metrics (-want +got):\n%s", diff)
	}
}

// Log lines have their time, message and request id under the names that Lambda and CloudWatch
// expect. The logger uses the log level that is set for the function in AWS.
func TestLambdaLog(t *testing.T) {
	lambda := newRuntime(t)
	p := start(t, lambda.environ("KAFKA_BROKERS=127.0.0.1:1", "AWS_LAMBDA_LOG_LEVEL=WARN", "COUNTER_ANONYMOUS=single", "AGGREGATION_TABLE_NAME_1_MIN=ignored",
		"COUNTER_API_DEADLINE=25s", "COUNTER_GRACE=40s",
		"COUNTER_ANONYMOUS=open")...)
	lambda.invoke("the-invocation", event(t, "rest-api.json", nil), time.Second)
	line := p.Line(t, `"message":"likes are refused"`)
	for name, want := range map[string]string{
		"level": "WARN", "message": "likes are refused", "requestId": "the-invocation", "xray_trace_id": "1-6b02bba0-0123456789abcdef01234567",
	} {
		if got := field(t, line, name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if _, err := time.Parse(time.RFC3339, field(t, line, "timestamp")); err != nil {
		t.Errorf("the timestamp is not as in RFC 3339: %v", err)
	}
	if strings.Contains(p.Output(), "INFO") {
		t.Errorf("the log has lines below the function's level:\n%s", p.Output())
	}
}
