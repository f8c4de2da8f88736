// Package tracetest has an OpenTelemetry collector for tests, which decodes the spans that are
// sent to it. Tests need not know OTLP.
package tracetest

import (
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// Span is a span that a collector has received.
type Span struct {
	Service, Name     string
	Trace, ID, Parent string // in hexadecimal digits, as in a traceparent header
	Start, End        time.Time
	Attributes        map[string]string
	Failed            bool
}

// Collector collects spans.
type Collector struct {
	URL string // for OTEL_EXPORTER_OTLP_ENDPOINT

	mu       sync.Mutex // guards the rest
	spans    []Span
	answer   int
	header   http.Header
	resource map[string]string
}

// New starts a collector, which stops when the test ends.
func New(t testing.TB) *Collector {
	c := &Collector{answer: http.StatusOK}
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	c.URL = server.URL
	return c
}

// Answer sets the status with which requests are answered. Spans are collected only while it is 200.
func (c *Collector) Answer(status int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.answer = status
}

// Spans returns the spans that have come so far, in their order.
func (c *Collector) Spans() []Span {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]Span(nil), c.spans...)
}

// Header returns the header of the last request.
func (c *Collector) Header() http.Header {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.header
}

// Resource returns the attributes of the process whose spans came last.
func (c *Collector) Resource() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.resource
}

// ServeHTTP takes the spans of one request.
func (c *Collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.header = r.Header
	if r.Method != http.MethodPost || r.URL.Path != "/v1/traces" ||
		r.Header.Get("Content-Type") != "application/x-protobuf" {
		http.Error(w, "not a request with spans", http.StatusNotFound)
		return
	}
	var data otlp.TracesData
	body, err := io.ReadAll(r.Body)
	if err == nil {
		err = proto.Unmarshal(body, &data)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if c.answer == http.StatusOK {
		c.take(&data)
	}
	w.WriteHeader(c.answer)
}

func (c *Collector) take(data *otlp.TracesData) {
	for _, resource := range data.ResourceSpans {
		c.resource = make(map[string]string)
		for _, a := range resource.Resource.Attributes {
			c.resource[a.Key] = a.Value.GetStringValue()
		}
		for _, scope := range resource.ScopeSpans {
			for _, s := range scope.Spans {
				c.spans = append(c.spans, decode(c.resource["service.name"], s))
			}
		}
	}
}

func decode(service string, s *otlp.Span) Span {
	d := Span{
		Service: service, Name: s.Name,
		Trace: hex.EncodeToString(s.TraceId), ID: hex.EncodeToString(s.SpanId),
		Parent: hex.EncodeToString(s.ParentSpanId),
		Start:  time.Unix(0, int64(s.StartTimeUnixNano)), End: time.Unix(0, int64(s.EndTimeUnixNano)),
		Attributes: make(map[string]string), Failed: s.Status.GetCode() == otlp.Status_STATUS_CODE_ERROR,
	}
	for _, a := range s.Attributes {
		d.Attributes[a.Key] = a.Value.GetStringValue()
		if n := a.Value.GetIntValue(); n != 0 {
			d.Attributes[a.Key] = strconv.FormatInt(n, 10)
		}
	}
	return d
}
