package broker

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// brokerLog passes kfake's messages on to a logger. kfake writes a message for each record
// that it cannot store, so a broken disk causes thousands of messages a second. brokerLog
// therefore logs each kind of warning or error at most once per topic within [repeatAfter].
type brokerLog struct {
	log    *slog.Logger
	errors atomic.Int64 // the number of errors, including those that were not logged

	mu    sync.Mutex // guards kinds
	kinds map[string]*repeated
}

// repeated is the state of one kind of message.
type repeated struct {
	last    time.Time // when it was logged last
	skipped int       // the number of messages that were skipped since then
}

const (
	repeatAfter = 30 * time.Second
	// maxRepeated bounds the number of kinds of message that brokerLog remembers. A bound is
	// needed because each topic adds its own kinds, and clients can create any number of topics.
	maxRepeated = 1000
)

// Logf implements [kfake.Logger].
func (b *brokerLog) Logf(level kfake.LogLevel, format string, args ...any) {
	// kfake warns about every transaction that takes more than 5 ms. Such warnings
	// are logged only at the debug level.
	to := slog.LevelDebug
	switch {
	case level == kfake.LogLevelError:
		to = slog.LevelError
		b.errors.Add(1)
	case level == kfake.LogLevelWarn && !strings.Contains(format, " slow"):
		to = slog.LevelWarn
	}
	ctx := context.Background()
	if !b.log.Enabled(ctx, to) {
		return
	}
	var attrs []slog.Attr
	if to > slog.LevelDebug {
		skipped, due := b.due(format, args)
		if !due {
			return
		}
		if skipped > 0 {
			attrs = append(attrs, slog.Int("skipped", skipped))
		}
	}
	b.log.LogAttrs(ctx, to, fmt.Sprintf(format, args...), attrs...) //nolint:sloglint // the broker's own message
}

// due reports whether a message should be logged. If so, it also returns how many messages of
// the same kind were skipped since the last one was logged. The kind of a message is its format,
// plus its first argument if that argument is a string. Such a string names a topic or a file.
func (b *brokerLog) due(format string, args []any) (skipped int, due bool) {
	kind := format
	if len(args) > 0 {
		if first, ok := args[0].(string); ok {
			kind += first
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.kinds == nil || len(b.kinds) >= maxRepeated {
		b.kinds = make(map[string]*repeated)
	}
	r := b.kinds[kind]
	if r == nil {
		r = new(repeated)
		b.kinds[kind] = r
	}
	if !r.last.IsZero() && time.Since(r.last) < repeatAfter {
		r.skipped++
		return 0, false
	}
	skipped = r.skipped
	r.last, r.skipped = time.Now(), 0
	return skipped, true
}
