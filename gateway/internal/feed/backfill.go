package feed

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
)

const (
	backfillEvery = 50 * time.Millisecond // between two looks at what the backfill's client has fetched
	backfillAgain = 5 * time.Second       // the wait after an error
)

// backfill reads from Kafka the final counts that the history lacks, but that the feed has already passed or skipped.
// It first reads those that the history has missed, and then those from before its beginning. It has a client of its
// own, since one client cannot read a partition at two offsets.
//
// It has nothing to do with "counter backfill", whose files are handled in past.go.
type backfill struct {
	cfg    *env
	cursor *cursor
	intake *intake

	// since says, for each topic, from when on the history will be complete once it has the older counts; in ms.
	since [len(likes.Windows)]int64

	client  *kgo.Client // nil while nothing is read
	reading spans       // the cursor's field missed or older, whichever the client is reading
	fetched backlog
	failed  time.Time
	closing sync.WaitGroup
}

// plan returns the older records to read for a history that gets all records from the given offsets on. It goes back
// only about as far as the history has room, since anything older would be dropped at once.
func (b *backfill) plan(o *opening, from kclient.Offsets) spans {
	b.stop()
	b.since = [len(likes.Windows)]int64{}
	if o.History.Done || b.cfg.HistoryBytes == 0 {
		return nil
	}
	partitions := make(map[string]int64)
	for at := range from {
		partitions[at.Topic]++
	}
	older := make(spans)
	for at, end := range from {
		window := b.cfg.window(at)
		next := max(o.starts[at], end-o.history.MostCounts(window)/partitions[at.Topic])
		older.set(at, span{next: next, end: end, cut: next > 0})
		if next >= end && next > 0 {
			b.since[window] = o.History.FilledByTopic[window]
		}
	}
	return older
}

// fetch collects what the client has fetched, without waiting. It starts and stops the client as needed.
func (b *backfill) fetch(ctx context.Context, wanted bool) {
	if !wanted || len(b.reading) == 0 {
		b.stop()
	}
	if !wanted || b.fetched.records > 0 {
		return
	}
	var err error
	if b.client == nil {
		err = b.start()
	} else {
		err = b.collect(ctx)
	}
	if err != nil && ctx.Err() == nil {
		b.cfg.Log.Debug("cannot read the final counts of past windows; trying again", "err", err)
		b.stop()
		b.failed = time.Now()
	}
}

func (b *backfill) start() (err error) {
	b.finishOlder()
	lacking := b.cursor.missed
	if len(lacking) == 0 {
		lacking = b.cursor.older
	}
	if len(lacking) == 0 || time.Since(b.failed) < backfillAgain {
		return nil
	}
	if b.client, err = kclient.New(b.cfg.options()...); err != nil {
		return err
	}
	from := make(kclient.Offsets)
	for at, s := range lacking {
		from[at] = s.next
	}
	b.reading = lacking
	consume(b.client, from, nil)
	return nil
}

func (b *backfill) collect(ctx context.Context) error {
	fetches := b.client.PollFetches(nil) //nolint:staticcheck // without a context, the client does not wait
	fetches.EachPartition(b.fetched.add)
	for _, e := range fetches.Errors() {
		if isLoss(e.Err) {
			continue
		}
		// The error is about the offset after the fetched records. Take those first, so that the span begins there.
		for b.fetched.records > 0 {
			if err := b.takeNext(); err != nil {
				return err
			}
		}
		at := kclient.PartitionIn(e.Topic, e.Partition)
		if s, is := b.reading[at]; is {
			if bad, _ := kclient.FindUnreadable(ctx, b.client, at.Topic, at.N, s.next); bad != nil {
				b.cursor.fill(b.reading, at, bad.End)
			}
			return fmt.Errorf("read %v: %w", at, e.Err)
		}
	}
	return nil
}

// takeNext adds the next few records to the history.
func (b *backfill) takeNext() error {
	next := b.fetched.next()
	s, is := b.reading[next.at]
	if !is {
		return nil
	}
	// If records before this one were skipped or have expired, its timestamp says since when the history is complete.
	if first := next.records[0].Timestamp; s.cut {
		b.lacksBefore(next.at, first)
		b.cursor.date(b.reading, next.at)
	} else if next.followsExpired(s.next) {
		b.expired(next.at, first)
	}
	for _, r := range next.records {
		if r.Offset >= s.end {
			break
		}
		if err := b.intake.take(r, b.cursor.usesOf(r, toHistory)); err != nil {
			return err
		}
	}
	reached := next.records[len(next.records)-1].Offset + 1
	b.cursor.fill(b.reading, next.at, reached)
	if reached >= s.end {
		stopConsuming(b.client, next.at)
	}
	return nil
}

// expired notes that the history will never get some final counts that a partition had before an instant.
func (b *backfill) expired(at kclient.Partition, before time.Time) {
	if b.cfg.HistoryBytes > 0 {
		b.cfg.Log.Warn("Kafka has deleted final counts before the history could take them: earlier sums may be too low",
			"topic", at.Topic, "partition", at.N, "complete_since", before.UTC())
		b.lacksBefore(at, before)
		b.intake.history.Load().OpenSeam()
	}
}

func (b *backfill) lacksBefore(at kclient.Partition, before time.Time) {
	window := b.cfg.window(at)
	b.since[window] = max(b.since[window], before.UnixMilli())
	b.intake.history.Load().LacksBefore(window, before)
}

// finishOlder tells the history that it is complete from an earlier instant on, once the last older count is read.
func (b *backfill) finishOlder() {
	if b.cursor.finishOlder() {
		b.intake.history.Load().SetFilled(b.since)
		b.cfg.Log.Info("read the final counts of past windows",
			"complete_since", time.UnixMilli(slices.Max(b.since[:])).UTC())
	}
}

// stop closes the client in the background, because closing may wait for a broker, and the feed must go on.
func (b *backfill) stop() {
	if b.client != nil {
		b.closing.Go(b.client.Close)
		b.client, b.reading, b.fetched = nil, nil, backlog{}
	}
}

// close stops, and waits until all clients are closed.
func (b *backfill) close() {
	b.stop()
	b.closing.Wait()
}
