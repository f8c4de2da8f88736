package show

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/likes"
)

// Source describes where counts are read.
type Source = follow.Source

// Event is a record of a public topic. Exactly one of Live, Final and Err is set.
type Event = follow.Event

// Recent returns a partition's end offset minus n; see [follow.Recent].
func Recent(n int64) kgo.Offset { return follow.Recent(n) }

// Since returns the offset of the first record written at t or later.
func Since(t time.Time) kgo.Offset { return kgo.NewOffset().AfterMilli(t.UnixMilli()) }

// Follow passes each committed record to the function handle until ctx ends; see [follow.Follow].
func Follow(ctx context.Context, from Source, topics likes.Topics, handle func(Event)) error {
	return follow.Follow(ctx, from, topics, handle)
}

// Line formats an event as a human-readable line; see [follow.Line].
func Line(e Event) string { return follow.Line(e) }
