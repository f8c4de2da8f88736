package trace

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// temporaryError is the error of a request that may succeed later.
type temporaryError struct{ error }

func (e *temporaryError) Unwrap() error { return e.error }

// send sends spans to the collector in one request.
func (t *Tracer) send(ctx context.Context, spans []*Span) error {
	body, err := encode(t.cfg.resource(), spans)
	if err != nil {
		return fmt.Errorf("encode spans: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, t.cfg.URL, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("send spans: %w", err)
	}
	for name, value := range t.cfg.Headers {
		request.Header.Set(name, value)
	}
	request.Header.Set("Content-Type", "application/x-protobuf")
	response, err := t.client.Do(request)
	if err != nil {
		return &temporaryError{err} // err already names the URL
	}
	defer response.Body.Close()
	const longest = 200 // at most this many bytes of the answer are read
	text, _ := io.ReadAll(io.LimitReader(response.Body, longest))
	err = fmt.Errorf("the collector answers %s: %q", response.Status, text)
	switch response.StatusCode {
	case http.StatusOK, http.StatusAccepted, http.StatusNoContent:
		return nil
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return &temporaryError{err}
	}
	return err
}

// resource returns the attributes that describe the process.
func (c *Config) resource() []slog.Attr {
	list := []slog.Attr{slog.String("service.name", c.Service)}
	for key, value := range c.Resource {
		if key != "service.name" {
			list = append(list, slog.String(key, value))
		}
	}
	return list
}

// encode returns spans as an ExportTraceServiceRequest. It marshals a TracesData instead,
// because the two messages have the same encoding, and the package of TracesData does not import gRPC.
// Spans are sent as uncompressed Protobuf, since some collectors refuse JSON.
func encode(process []slog.Attr, spans []*Span) ([]byte, error) {
	encoded := make([]*otlp.Span, len(spans))
	for i, s := range spans {
		encoded[i] = s.encode()
	}
	scope := &common.InstrumentationScope{Name: "distributed-counter"}
	return proto.Marshal(&otlp.TracesData{ResourceSpans: []*otlp.ResourceSpans{{
		Resource:   &resource.Resource{Attributes: attributes(process)},
		ScopeSpans: []*otlp.ScopeSpans{{Scope: scope, Spans: encoded}},
	}}})
}

func (s *Span) encode() *otlp.Span {
	e := &otlp.Span{
		TraceId: s.context.trace[:], SpanId: s.context.span[:], Flags: sampledFlag,
		Name: s.name, Kind: otlp.Span_SpanKind(s.kind),
		StartTimeUnixNano: uint64(s.start.UnixNano()), EndTimeUnixNano: uint64(s.end.UnixNano()),
		Attributes: attributes(s.attributes),
	}
	if s.parent != [8]byte{} {
		e.ParentSpanId = s.parent[:]
	}
	if s.failure != "" {
		e.Status = &otlp.Status{Code: otlp.Status_STATUS_CODE_ERROR, Message: strings.ToValidUTF8(s.failure, "")}
	}
	return e
}

func attributes(list []slog.Attr) []*common.KeyValue {
	encoded := make([]*common.KeyValue, len(list))
	for i, a := range list {
		value := new(common.AnyValue)
		if a.Value.Kind() == slog.KindInt64 {
			value.Value = &common.AnyValue_IntValue{IntValue: a.Value.Int64()}
		} else {
			value.Value = &common.AnyValue_StringValue{StringValue: strings.ToValidUTF8(a.Value.String(), "")}
		}
		encoded[i] = &common.KeyValue{Key: a.Key, Value: value}
	}
	return encoded
}
