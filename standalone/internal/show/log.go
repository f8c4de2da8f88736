package show

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"

	"distributed-counter/internal/terminal"
)

// logHandler is a slog.Handler that writes human-readable lines:
//
//	16:04:31  WARN   likes are refused  topic=video_clicks_ingestion
type logHandler struct {
	to         io.Writer
	attributes slog.Handler // writes a record's attributes to the field line

	// This handler shares the fields mu and line with the handlers that are derived from it.
	mu   *sync.Mutex // guards line
	line *bytes.Buffer
}

// NewLogHandler returns a slog.Handler that writes human-readable lines to the given writer. It
// leaves out records whose level is below the given level.
func NewLogHandler(to io.Writer, level slog.Leveler) slog.Handler {
	line := new(bytes.Buffer)
	attributes := slog.NewTextHandler(line, &slog.HandlerOptions{Level: level, ReplaceAttr: withoutBuiltin})
	return &logHandler{to: to, attributes: attributes, mu: new(sync.Mutex), line: line}
}

// withoutBuiltin drops the time, level and message, which Handle writes itself.
func withoutBuiltin(groups []string, a slog.Attr) slog.Attr {
	if len(groups) == 0 && (a.Key == slog.TimeKey || a.Key == slog.LevelKey || a.Key == slog.MessageKey) {
		return slog.Attr{}
	}
	return a
}

// Enabled implements [slog.Handler].
func (h *logHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.attributes.Enabled(ctx, level)
}

// Handle implements [slog.Handler].
func (h *logHandler) Handle(ctx context.Context, r slog.Record) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.line.Reset()
	if err := h.attributes.Handle(ctx, r); err != nil {
		return err
	}
	text := fmt.Sprintf("%s  %-5s  %s  %s", r.Time.Format(time.TimeOnly), r.Level, terminal.Plain(r.Message), strings.TrimSpace(h.line.String()))
	_, err := io.WriteString(h.to, strings.TrimSpace(text)+"\n")
	return err
}

// WithAttrs implements [slog.Handler].
func (h *logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &logHandler{h.to, h.attributes.WithAttrs(attrs), h.mu, h.line}
}

// WithGroup implements [slog.Handler].
func (h *logHandler) WithGroup(name string) slog.Handler {
	return &logHandler{h.to, h.attributes.WithGroup(name), h.mu, h.line}
}
