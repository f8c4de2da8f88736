package main

import (
	"context"
	"log/slog"
	"os"
	"strings"

	"github.com/aws/aws-lambda-go/lambdacontext"

	"distributed-counter/internal/settings"
)

// lambdaLogger returns the logger of a Lambda. It writes the time, the message and the request id
// of a line under the JSON names that Lambda, CloudWatch and Powertools expect. Its
// level is LOG_LEVEL or, if LOG_LEVEL is not set, the level that is set for the function
// in AWS.
func lambdaLogger(s settings.Settings) *slog.Logger {
	if os.Getenv("LOG_LEVEL") == "" {
		_ = s.LogLevel.UnmarshalText([]byte(os.Getenv("AWS_LAMBDA_LOG_LEVEL"))) // ignore the levels TRACE and FATAL
	}
	names := map[string]string{slog.TimeKey: "timestamp", slog.MessageKey: "message", "request_id": "requestId"}
	return slog.New(withRequest{s.Logger(os.Stderr, names).Handler()})
}

// withRequest adds the ids of the invocation and of its trace to each log record, so
// that a line can be matched with Lambda's own log lines and with X-Ray's traces.
type withRequest struct{ slog.Handler }

func (h withRequest) Handle(ctx context.Context, r slog.Record) error {
	if lc, ok := lambdacontext.FromContext(ctx); ok {
		r.AddAttrs(slog.String("request_id", lc.AwsRequestID))
	}
	if trace, ok := ctx.Value("x-amzn-trace-id").(string); ok { // Root=1-…;Parent=…;Sampled=1
		root, _, _ := strings.Cut(strings.TrimPrefix(trace, "Root="), ";")
		if root != "" {
			r.AddAttrs(slog.String("xray_trace_id", root))
		}
	}
	return h.Handler.Handle(ctx, r)
}

func (h withRequest) WithAttrs(attrs []slog.Attr) slog.Handler {
	return withRequest{h.Handler.WithAttrs(attrs)}
}

func (h withRequest) WithGroup(name string) slog.Handler {
	return withRequest{h.Handler.WithGroup(name)}
}
