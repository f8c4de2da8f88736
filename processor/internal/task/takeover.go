package task

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
)

const (
	// requestBegins bounds the time from a command's fence to the first record of its transaction.
	requestBegins = time.Second
	// requestTail is how many of the last offsets are searched. Only a position and markers follow a request.
	requestTail = 16
)

// awaitRequest reports whether an attempt has ended because a command such as "counter erase" has fenced the task in
// order to write a request into the changelog. It waits while the command's transaction is open, which the task's own
// fence would abort. Only the committed request is proof: any other fence stays a fault.
func (t *Task) awaitRequest(ctx context.Context, cause error) bool {
	topic := t.Topics.Changelog
	if t.info.Positions != topic || !transaction.Fenced(cause) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, schema.RequestWithin)
	defer cancel()
	searched := int64(-1)
	for began := time.Now(); !t.Yields.Load(); {
		late := time.Since(began) >= requestBegins
		stable, err := t.Offset(ctx, fetch.AtStable, topic)
		if err != nil {
			return false
		}
		end, err := t.Offset(ctx, fetch.AtEnd, topic)
		if err != nil {
			return false
		}
		if stable == end && end != searched {
			searched = end
			if known, request := t.lastWriter(ctx, end); known {
				return request
			}
		}
		if stable == end && late || !wait.Sleep(ctx, health.MinBackoff) {
			return false
		}
	}
	return false
}

// lastWriter reports whether another owner of the transactional id has committed to the end of the changelog, and
// whether that was a request. Each request is reported once.
func (t *Task) lastWriter(ctx context.Context, end int64) (known, request bool) {
	read := t.Kafka.Ranges(ctx, t.Topics.Changelog, t.Partition)
	err := read(min(max(t.explained, end-requestTail), end), end, func(r *kgo.Record) error {
		if schema.IsRequest(r.Key) || string(r.Key) == string(BarrierKey) {
			known, request, t.explained = true, schema.IsRequest(r.Key), r.Offset+1
		}
		return nil
	})
	return known && err == nil, request
}
