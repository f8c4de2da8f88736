package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/program"
)

const (
	lookEvery = 20 * time.Millisecond // how often the last stable offsets are read
	quiet     = 2 * time.Second       // after this time without a change, the output is taken to be complete
	giveUp    = 10 * time.Minute      // the longest time that a run may take
)

// instant holds a point in time, and the CPU time that had been used up to that point.
type instant struct {
	at             time.Time
	cpu, brokerCPU time.Duration // of the contestant, and of the broker
}

func now(o options, pid int) instant {
	return instant{time.Now(), program.CPU(pid), o.BrokerCPU()}
}

func cpuOf(pid int) func() time.Duration {
	return func() time.Duration { return program.CPU(pid) }
}

// output holds the expected output of a run, and a way to read the CPU time of those who have to produce it.
type output struct {
	topics []string // of final counts
	want   answer
	cpu    func() time.Duration
}

// await waits for the final counts, and returns the instant at which the last one became
// visible to a reader of committed records. It reads the counts only after the topics have
// stopped growing, since reading millions of rows would take CPU from the measured process.
// This is fair to other stream processors: their output, too, is read only at the end of a run.
func (n output) await(ctx context.Context, o options) (instant, error) {
	ctx, cancel := context.WithTimeout(ctx, giveUp)
	defer cancel()
	cl, err := o.NewClient(
		kgo.ConsumeTopics(n.topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.MetadataMaxAge(time.Second))
	if err != nil {
		return instant{}, err
	}
	defer cl.Close()
	cl.PauseFetchTopics(n.topics...)
	got := rows{starts: make(map[string]time.Time)}
	last, end := instant{}, int64(0)
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return last, fmt.Errorf(
				"wait for %d rows of final counts: %d were read, and the topics' end offsets add up to %d: %w",
				n.want.rows, got.rows, end, ctx.Err())
		case <-tick.C:
		}
		ends, err := kadm.NewClient(cl).ListCommittedOffsets(ctx, n.topics...)
		if kerr.IsRetriable(err) { // a new topic may not have a leader yet
			continue
		}
		if err != nil {
			return last, fmt.Errorf("list the outputs' end offsets: %w", err)
		}
		sum := int64(0) // a topic that is not there yet adds nothing
		ends.Each(func(l kadm.ListedOffset) { sum += max(0, l.Offset) })
		if sum != end {
			last, end = instant{time.Now(), n.cpu(), o.BrokerCPU()}, sum
		}
		// Transaction markers take offsets, too, so the sum is only an upper bound of the number of rows.
		if uint64(sum) < n.want.rows || time.Since(last.at) < quiet {
			continue
		}
		if err := got.read(ctx, cl, n.topics); err != nil {
			return last, err
		}
		if got.rows >= n.want.rows {
			if got.answer != n.want {
				return last, fmt.Errorf("the final counts are not exact: got %+v, expected %+v", got.answer, n.want)
			}
			return last, nil
		}
	}
}

// read resumes fetching, reads the rows that are there, and pauses fetching
// again.
func (r *rows) read(ctx context.Context, cl *kgo.Client, topics []string) error {
	cl.ResumeFetchTopics(topics...)
	defer cl.PauseFetchTopics(topics...)
	for {
		poll, cancel := context.WithTimeout(ctx, time.Second)
		fetches := cl.PollFetches(poll)
		cancel()
		if fetches.NumRecords() == 0 && poll.Err() != nil {
			return ctx.Err()
		}
		for it := fetches.RecordIter(); !it.Done(); {
			if err := r.add(it.Next().Value); err != nil {
				return err
			}
		}
	}
}
