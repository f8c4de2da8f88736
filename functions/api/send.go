package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// failure is the error of one of several records.
type failure struct {
	index int
	err   error
}

// send produces records and returns those that are not known to be durable, in the
// order of their indexes. Kafka may have stored such a record nevertheless, because Kafka's confirmation may
// have been lost.
//
// Canceling an HTTP request does not cancel its records. If a record were canceled, the Kafka client would fail
// the whole record batch, which also holds the likes of other viewers. However, when the deadline of one like
// expires, the Kafka client does fail the likes that are queued behind it in its partition. So in an outage a
// like may be refused before its own deadline.
func (p *producer) send(ctx context.Context, records []*kgo.Record) []failure {
	start := time.Now()
	leave, err := p.admit()
	if err != nil {
		p.observe(ctx, err, len(records))
		return unanswered(nil, make([]bool, len(records)), err)
	}
	defer leave()
	life, stop, client, err := p.begin(ctx, start)
	if err != nil {
		return unanswered(nil, make([]bool, len(records)), err)
	}
	defer stop()
	if p.cfg.Patience < p.cfg.Deadline {
		// Many callers leave before a long deadline. Their likes go on waiting, so they must keep their places, end in
		// a silence, and count for the circuit breaker.
		ctx = context.WithoutCancel(ctx)
		stopWatching := p.watchSilence(client, start)
		defer stopWatching()
	}
	done := make(chan failure, len(records)) // buffered: send may return before all records are answered
	for i, r := range records {
		r.Partition = noPartition
		client.TryProduce(life, r, func(r *kgo.Record, err error) { done <- failure{i, explain(r, err)} })
	}
	failed := await(ctx, life, done, len(records))
	if len(failed) > 0 && errors.Is(ctx.Err(), context.Canceled) {
		return failed // the HTTP client went away, which is not a failure of Kafka
	}
	p.metrics.produce.Observe(time.Since(start).Seconds())
	if len(failed) < len(records) {
		p.observe(ctx, nil, 0)
	}
	if len(failed) > 0 {
		p.observe(ctx, failed[0].err, len(failed))
	}
	return failed
}

// noPartition is the partition of a record until the Kafka client has queued it for one.
const noPartition = -1

// explain names the cause of a record's error. It adds [errNoTopic] if the record was never sent for lack of a topic.
// Kafka's error alone does not prove that: a broker may store a record, lose the answer, and not know the topic at the
// next tries.
func explain(r *kgo.Record, err error) error {
	if errors.Is(err, context.Canceled) { // by [producer.giveUp], and not by the HTTP client
		return errDeadline
	}
	if r.Partition == noPartition && errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("%w: %w", errNoTopic, err)
	}
	return err
}

// await waits for the answers to n records, and returns the failures. As soon as either
// of the two contexts is done, every record that has no answer yet is treated as failed.
func await(ctx, life context.Context, done <-chan failure, n int) (failed []failure) {
	answered := make([]bool, n)
	for range n {
		f, err := next(ctx, life, done)
		if err != nil {
			failed = unanswered(failed, answered, err)
			break
		}
		answered[f.index] = true
		if f.err != nil {
			failed = append(failed, f)
		}
	}
	if len(failed) > 1 {
		slices.SortFunc(failed, func(a, b failure) int { return a.index - b.index })
	}
	return failed
}

// next returns the answer to a record, or an error if one of the two contexts is done first.
func next(ctx, life context.Context, done <-chan failure) (failure, error) {
	select {
	case f := <-done:
		return f, nil
	case <-life.Done():
		select {
		case f := <-done: // the record was confirmed just in time, or failed with a more specific error
			return f, nil
		default:
			return failure{}, errDeadline
		}
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.Canceled) {
			return failure{}, ctx.Err()
		}
		return failure{}, errDeadline
	}
}

// unanswered appends a failure for each record that has no answer.
func unanswered(failed []failure, answered []bool, err error) []failure {
	for i, ok := range answered {
		if !ok {
			failed = append(failed, failure{i, err})
		}
	}
	return failed
}
