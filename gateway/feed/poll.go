package feed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Running counts are due at once, and final counts may wait. A window's end brings a final count for each of its
// videos, and each costs several rows of the history. So final counts wait in a backlog, and are taken in short turns
// between the reads of running counts. One goroutine does both, so a save always has all records before its offsets.
const (
	turn     = 10 * time.Millisecond // final counts get one after each read, even if running counts never pause
	turnStep = 64                    // how many final counts are taken between two looks at the clock
	// While the backlog has this many records, further final counts wait in Kafka.
	fullBacklog = 20_000
)

// backlog holds the final counts that have been fetched, and not yet taken.
type backlog struct {
	batches   [][]*kgo.Record // oldest first; each is from one partition
	records   int
	paused    bool      // the client fetches no final counts
	restUntil time.Time // after a turn, the CPU is left to others for as long as the turn has taken
}

func (b *backlog) add(records []*kgo.Record) {
	if len(records) > 0 {
		b.batches, b.records = append(b.batches, records), b.records+len(records)
	}
}

// next removes and returns the next few records.
func (b *backlog) next() []*kgo.Record {
	first := b.batches[0]
	n := min(len(first), turnStep)
	b.batches[0], b.records = first[n:], b.records-n
	if n == len(first) {
		b.batches[0], b.batches = nil, b.batches[1:]
	}
	return first[:n]
}

// poll reads records until ctx is done.
func (f *Feed) poll(ctx context.Context, client *kgo.Client, until map[partition]int64) error {
	var finals backlog
	for {
		fetches := f.pollOnce(ctx, client, &finals)
		if ctx.Err() != nil {
			return nil
		}
		if err := f.takeFetched(fetches, &finals); err != nil {
			return err
		}
		f.throttle(client, &finals)
		if err := f.refillAllTime(); err != nil {
			return err
		}
		f.saveIfDue()
		if err := f.updateProgress(until); err != nil {
			return err
		}
		var failed error
		fetches.EachError(func(topic string, n int32, err error) {
			lost := (*kgo.ErrDataLoss)(nil)
			if !errors.As(err, &lost) && !f.passOver(ctx, client, partition{topic, n}) {
				failed = fmt.Errorf("read %s/%d: %w", topic, n, err)
			}
		})
		if failed != nil {
			return failed
		}
	}
}

// pollOnce waits for records, but not beyond the next turn of the backlog. If the feed has a store, it waits only
// briefly, so that changes are saved.
func (f *Feed) pollOnce(ctx context.Context, client *kgo.Client, finals *backlog) kgo.Fetches {
	longest := f.pace().fetchWait()
	switch {
	case finals.records > 0 && !f.isDiskFull():
		longest = max(time.Until(finals.restUntil), time.Millisecond)
	case f.cfg.Store == nil:
		return client.PollFetches(ctx)
	case f.filling.Load():
		longest = pollEvery
	}
	short, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	fetches := client.PollFetches(short)
	if errors.Is(fetches.Err0(), context.DeadlineExceeded) {
		return nil
	}
	return fetches
}

// takeFetched takes the running counts, adds the final counts to the backlog, and gives that its turn if it is due.
func (f *Feed) takeFetched(fetches kgo.Fetches, finals *backlog) (err error) {
	// An error refers to the offset up to which the client has fetched, so the feed must get there first.
	hasErrors := fetches.Err() != nil
	if hasErrors {
		if err := f.takeFinals(finals, time.Time{}); err != nil {
			return err
		}
		fetches.EachError(f.rewindAfterLoss)
	}
	fetches.EachPartition(func(p kgo.FetchTopicPartition) {
		if p.Topic != f.cfg.Topics.Live {
			finals.add(p.Records)
		} else if err == nil {
			err = f.takeAll(p.Records)
		}
	})
	f.passOn()
	now := time.Now()
	switch {
	case err != nil:
		return err
	case hasErrors || !f.caughtUp:
		return f.takeFinals(finals, time.Time{})
	case finals.records == 0 || now.Before(finals.restUntil) || f.isDiskFull():
		return nil
	}
	err = f.takeFinals(finals, now.Add(turn))
	if finals.records > 0 {
		finals.restUntil = time.Now().Add(time.Since(now))
	}
	return err
}

// takeFinals takes final counts until the given instant, or until the history needs a save. If the instant is zero,
// it takes all.
func (f *Feed) takeFinals(finals *backlog, until time.Time) error {
	defer f.passOn()
	for finals.records > 0 && (until.IsZero() || time.Now().Before(until) && !f.history.IsFull()) {
		if err := f.takeAll(finals.next()); err != nil {
			return err
		}
	}
	return nil
}

// takeAll takes the next records of a partition. The offset moves past them when they are passed on.
func (f *Feed) takeAll(records []*kgo.Record) error {
	if len(records) == 0 {
		return nil
	}
	for _, r := range records {
		f.saving.newest = max(f.saving.newest, r.Timestamp.UnixMilli())
		if err := f.take(r); err != nil {
			return err
		}
	}
	first, last := records[0], records[len(records)-1]
	f.saving.rewound = f.saving.rewound || first.Offset < f.next[partition{first.Topic, first.Partition}]
	f.changes.reached = append(f.changes.reached, last)
	return nil
}

// isDiskFull reports whether the history has as many unsaved rows as it may, and the store refuses them. Final counts
// then wait in Kafka, while running counts go on.
func (f *Feed) isDiskFull() bool { return f.caughtUp && f.saving.failed && f.history.IsFull() }

// throttle keeps the backlog bounded. The client fetches again before it is empty, since a fetch takes time.
func (f *Feed) throttle(client *kgo.Client, finals *backlog) {
	full := finals.records >= fullBacklog
	if full == finals.paused {
		return
	}
	finals.paused = full
	if full {
		client.PauseFetchTopics(f.cfg.Topics.Aggregations[:]...)
	} else {
		client.ResumeFetchTopics(f.cfg.Topics.Aggregations[:]...)
	}
}
