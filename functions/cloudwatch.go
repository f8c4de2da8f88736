package main

import (
	"encoding/json"
	"io"
	"math"
	"os"
	"sync"
	"time"

	"distributed-counter/functions/api"
)

const (
	mostValues = 100              // the most values of one metric that CloudWatch reads from a line
	writeEvery = 10 * time.Second // time between two log lines, unless mostValues values are collected sooner
)

// cloudWatch writes metrics to the log in the embedded metric format, so that AWS can
// extract them from the log. It sums the likes of several requests, since a line per
// request would cost more than the request itself. The remaining sums are written during a later request, or
// when Lambda ends the instance. A line has the timestamp of the last request that it covers.
type cloudWatch struct {
	out      io.Writer
	function string

	mu      sync.Mutex // guards the rest
	cold    int        // 1 if a client waited for this instance to start; reset to 0 after the first line
	likes   int
	refused map[string]int // by cause
	millis  []float64      // Kafka's response time for each request whose likes were sent
	latest  time.Time      // when the last request was answered
	written time.Time
}

// newCloudWatch returns nil unless AWS runs the function: emulators have no use for
// metrics.
func newCloudWatch(out io.Writer) *cloudWatch {
	start := os.Getenv("AWS_LAMBDA_INITIALIZATION_TYPE")
	if start == "" || os.Getenv("AWS_SAM_LOCAL") == "true" {
		return nil
	}
	c := &cloudWatch{out: out, function: os.Getenv("AWS_LAMBDA_FUNCTION_NAME"), refused: map[string]int{}}
	if start == "on-demand" { // a provisioned instance starts in advance, so no client waits for it
		c.cold = 1
	}
	return c
}

// noClientWaited leaves the start of this instance out of the cold starts.
func (c *cloudWatch) noClientWaited() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cold = 0
}

// add counts the likes of a request.
func (c *cloudWatch) add(o api.Outcome) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.likes += o.Stored
	for _, cause := range o.Causes {
		c.refused[cause]++
	}
	if o.Took > 0 {
		c.millis = append(c.millis, math.Round(o.Took.Seconds()*1e5)/100)
	}
	c.latest = time.Now()
	if len(c.millis) >= mostValues || c.latest.Sub(c.written) >= writeEvery {
		c.write()
	}
}

// flush writes the metrics that have been collected since the last line.
func (c *cloudWatch) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.millis)+len(c.refused) > 0 {
		c.write()
	}
}

// write writes a line for the stored likes, and one for each cause of refused likes. The caller holds the
// mutex.
func (c *cloudWatch) write() {
	units := map[string]string{"Likes": "Count", "ColdStart": "Count"}
	members := map[string]any{"Likes": c.likes, "ColdStart": c.cold}
	if len(c.millis) > 0 {
		units["KafkaMilliseconds"], members["KafkaMilliseconds"] = "Milliseconds", c.millis
	}
	c.line([][]string{{"function_name"}}, units, members)
	for cause, n := range c.refused {
		c.line([][]string{{"function_name"}, {"function_name", "cause"}}, map[string]string{"Refused": "Count"},
			map[string]any{"Refused": n, "cause": cause})
	}
	clear(c.refused)
	c.cold, c.likes, c.millis, c.written = 0, 0, nil, c.latest
}

// line writes one line of JSON with the given members. The map 'units' has the unit of each member that is a
// metric.
func (c *cloudWatch) line(dimensions [][]string, units map[string]string, members map[string]any) {
	type metric struct{ Name, Unit string }
	type directive struct {
		Namespace  string
		Dimensions [][]string
		Metrics    []metric
	}
	d := directive{Namespace: "DistributedCounter", Dimensions: dimensions}
	for name, unit := range units {
		d.Metrics = append(d.Metrics, metric{name, unit})
	}
	members["function_name"] = c.function
	members["_aws"] = map[string]any{"Timestamp": c.latest.UnixMilli(), "CloudWatchMetrics": []directive{d}}
	text, err := json.Marshal(members)
	if err != nil { // cannot happen: JSON can hold every member
		return
	}
	_, _ = c.out.Write(append(text, '\n'))
}
