package task

import (
	"log/slog"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
)

// TracedLikes are the likes of a task for which traces are recorded. A
// transaction adds a span to the trace of each such like. To limit that
// cost, the number of traced likes is bounded. All other likes cost nothing.
//
// A batch of the repartition topic has two headers for each traced like: the like's trace
// context, and then its video. The header with the video is needed because the batch has sums of many videos.
// A record with running counts is about one video, so it needs only the trace context.
type TracedLikes struct {
	Tracer  *trace.Tracer // nil if no traces are recorded
	waiting []tracedLike  // the likes that have been read, but are not in a transaction yet
	writing []tracedLike  // the likes in the current transaction
}

// tracedLike is a like together with the span that this task adds to its trace.
type tracedLike struct {
	video string
	span  *trace.Span
}

const (
	// maxTraced bounds the number of traced likes that wait for a transaction.
	// If more traced likes arrive, the task drops some of the traces.
	maxTraced = 16
	// maxTraceHeaders is an upper bound on the size of the headers of maxTraced likes, in bytes.
	maxTraceHeaders = maxTraced * (likes.MaxVideoID + 128)
	// videoHeader is the header with the video of a like. It comes directly after the header that holds the like's
	// trace context.
	videoHeader = "video"
)

// read starts a span for a like that was read from a topic, and adds the like to the waiting likes. It does nothing if
// the given trace context shows that the trace is not recorded.
func (t *TracedLikes) read(topic string, context, video []byte) {
	parent, recorded := t.Tracer.Continue(context)
	if !recorded {
		return
	}
	if len(t.waiting) == maxTraced { // drop the oldest trace, which might otherwise wait forever
		t.waiting = slices.Delete(t.waiting, 0, 1)
	}
	span := t.Tracer.Start(parent, trace.Consumer, "process "+topic, slog.String("messaging.system", "kafka"),
		slog.String("messaging.destination.name", topic), slog.String("video", string(video)))
	t.waiting = append(t.waiting, tracedLike{string(video), span})
}

// ReadLike passes a counted record of the ingestion topic to the method read, if the record has a trace header. Once
// maxTraced likes are waiting, ReadLike does nothing, so that it stays cheap even if all likes are traced.
func (t *TracedLikes) ReadLike(r *kgo.Record) {
	if t.Tracer == nil || len(t.waiting) == maxTraced {
		return
	}
	for _, h := range r.Headers {
		if h.Key == trace.Header {
			t.read(r.Topic, h.Value, r.Value)
		}
	}
}

// ReadBatch passes each traced like in a record of the repartition topic to the method read.
func (t *TracedLikes) ReadBatch(r *kgo.Record) {
	if t.Tracer == nil {
		return
	}
	for i, h := range r.Headers {
		if h.Key == videoHeader && i > 0 && r.Headers[i-1].Key == trace.Header {
			t.read(r.Topic, r.Headers[i-1].Value, h.Value)
		}
	}
}

// WriteBatches adds the headers of each traced like to a batch of the transaction. It chooses the last batch that goes
// to the video's repartition partition and has room for the headers. If there is no such batch, the trace ends here.
// The last argument is the size of the largest batch that the topic accepts, in bytes.
func (t *TracedLikes) WriteBatches(batches []*kgo.Record, partitions, largest int) {
	t.write(func(l *tracedLike) bool {
		to := int32(likes.Partition([]byte(l.video), partitions))
		for _, r := range slices.Backward(batches) {
			if r.Partition == to && len(r.Value)+maxTraceHeaders+commit.RecordOverhead <= largest {
				video := kgo.RecordHeader{Key: videoHeader, Value: []byte(l.video)}
				r.Headers = append(r.Headers, traceHeader(l), video)
				return true
			}
		}
		return false
	})
	t.waiting = nil
}

// WriteRunning returns the headers for the running counts of a video, or nil
// if none of its likes is traced.
func (t *TracedLikes) WriteRunning(video string) (headers []kgo.RecordHeader) {
	if len(t.waiting) == 0 {
		return nil
	}
	t.write(func(l *tracedLike) bool {
		if l.video == video {
			headers = append(headers, traceHeader(l))
		}
		return l.video == video
	})
	return headers
}

func traceHeader(l *tracedLike) kgo.RecordHeader {
	return kgo.RecordHeader{Key: trace.Header, Value: []byte(l.span.Context().String())}
}

// write calls the given function for each waiting like. If the function returns true, the
// like stops waiting, and belongs to the transaction that is about to begin.
func (t *TracedLikes) write(add func(*tracedLike) bool) {
	t.waiting = slices.DeleteFunc(t.waiting, func(l tracedLike) bool {
		written := add(&l)
		if written {
			t.writing = append(t.writing, l)
		}
		return written
	})
}

// Committed ends the spans of the likes in the transaction that has committed.
func (t *TracedLikes) Committed() {
	for _, l := range t.writing {
		l.span.End()
	}
	t.writing = nil
}
