package feed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kafka/base"
	"distributed-counter/internal/kafka/unreadable"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// fillPause is the time between two attempts to fill the history.
const fillPause = 5 * time.Second

// past describes the older final counts. The feed's main reader, which passes changes on, begins at offsets
// after these counts, so it never reads them. These counts are called "the past". A second reader adds the past
// to the history in the background, after the feed has caught up.
type past struct {
	begin time.Time           // the feed's main reader gets the counts of all windows that end after this time
	from  offsets             // the offsets at which the main reader begins; the past ends there
	left  map[partition]*span // what has not been read yet; nil before the first attempt
	// Once the past is read, the history has every window that begins after the time in since for its length.
	since [len(likes.Windows)]time.Time
	done  bool

	decoder likes.Decoder
}

// span is a range of offsets.
type span struct {
	window    int // an index of likes.Windows
	next, end int64
	started   bool
	whole     bool // the span begins with the first record that the partition ever had
}

// fillHistory reads the past until it is complete or ctx is done.
func (f *Feed) fillHistory(ctx context.Context) {
	select {
	case <-f.ready: // wait, so that the main reader has the CPUs to itself while it catches up
	case <-ctx.Done():
		return
	}
	f.filling.Store(true)
	defer f.filling.Store(false)
	for f.cfg.HistoryBytes > 0 && !f.past.done {
		err := f.readPast(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		f.cfg.Log.Debug("cannot read the final counts of past windows; trying again", "err", err)
		if !wait.Sleep(ctx, fillPause) {
			return
		}
	}
}

// readPast reads what is left of the past with a separate Kafka client, since one
// client cannot read a partition at two offsets at once.
func (f *Feed) readPast(ctx context.Context) error {
	client, err := base.NewClient(f.options()...)
	if err != nil {
		return fmt.Errorf("make Kafka client: %w", err)
	}
	defer client.Close()
	p := &f.past
	if p.left == nil {
		if err := f.planPast(ctx, kadm.NewClient(client)); err != nil {
			return err
		}
	}
	begin := make(map[string]map[int32]kgo.Offset)
	for at, s := range p.left {
		if begin[at.topic] == nil {
			begin[at.topic] = make(map[int32]kgo.Offset)
		}
		begin[at.topic][at.n] = kgo.NewOffset().At(s.next)
	}
	client.AddConsumePartitions(begin)
	for len(p.left) > 0 {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		began := time.Now()
		var failed error
		fetches.EachPartition(func(fetched kgo.FetchTopicPartition) {
			at := partition{fetched.Topic, fetched.Partition}
			s := p.left[at]
			if s == nil || failed != nil {
				return
			}
			if failed = f.takePast(s, fetched.Records); failed == nil && s.next >= s.end {
				delete(p.left, at)
				client.RemoveConsumePartitions(map[string][]int32{at.topic: {at.n}})
			}
		})
		fetches.EachError(func(topic string, n int32, err error) {
			lost := (*kgo.ErrDataLoss)(nil) // after this error, the client has reset the offset by itself
			if s := p.left[partition{topic, n}]; s != nil && !errors.As(err, &lost) {
				failed = fmt.Errorf("read %s/%d: %w", topic, n, err)
				if batch, _ := unreadable.Find(ctx, client, topic, n, s.next); batch != nil {
					s.next = batch.End // the next attempt skips the unreadable record batch
				}
			}
		})
		if failed != nil {
			return failed
		}
		wait.Sleep(ctx, time.Since(began)) // so that reading the past takes at most half of a CPU
		for f.history.IsFull() && wait.Sleep(ctx, pollEvery) {
		}
	}
	f.finishPast()
	return nil
}

func (f *Feed) finishPast() {
	f.past.done = true
	f.history.SetFilled(f.past.since, true)
	f.cfg.Log.Info("read the final counts of past windows",
		"complete_since", slices.MaxFunc(f.past.since[:], time.Time.Compare).UTC())
}

// planPast decides which records to read: about as many as fit into the history.
func (f *Feed) planPast(ctx context.Context, kafka *kadm.Client) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	starts, err := list(ctx, kafka.ListStartOffsets, f.cfg.Topics.Aggregations[:]...)
	if err != nil {
		return err
	}
	partitions := make(map[string]int64)
	for at := range starts {
		partitions[at.topic]++
	}
	left := make(map[partition]*span)
	for i, topic := range f.cfg.Topics.Aggregations {
		most := f.history.MostCounts(i) / partitions[topic]
		for at, start := range starts {
			end, is := f.past.from[at]
			if at.topic != topic || !is {
				continue // a partition that was added later has no past
			}
			s := &span{window: i, next: max(start, end-most), end: end}
			s.whole = s.next == 0
			if s.next < end {
				left[at] = s
			} else if start > 0 {
				f.past.since[i] = f.past.begin
			}
		}
	}
	f.past.left = left
	return nil
}

// takePast adds records of a partition to the history. It returns any error from the
// store. After an error, it is safe to call takePast again with the same records.
func (f *Feed) takePast(s *span, records []*kgo.Record) error {
	for _, r := range records {
		if !s.started && !s.whole && r.Timestamp.After(f.past.since[s.window]) {
			f.past.since[s.window] = r.Timestamp // older records are not read
		}
		s.started = true
		if r.Offset < s.end && !r.Attrs.IsControl() {
			i, final, err := f.parseFinal(&f.past.decoder, r)
			switch {
			case err != nil:
				_, _, _, err = f.eraseHistory(r)
			case !f.erased(&final):
				err = f.history.Add(i, &final)
			}
			if err != nil {
				return err
			}
		}
		s.next = r.Offset + 1
	}
	return nil
}

// resetPast resets f.past. It is called when the main reader is about to begin at the offsets
// f.next. From there on, the topics have the counts of all windows that end after the time
// 'begin'. The argument 'saved' describes the history in the store, or is nil if there is
// none. If that history already contains the whole past, the past is not read again.
func (f *Feed) resetPast(begin time.Time, saved *history.State) {
	f.past = past{begin: begin, since: forAll(time.Unix(0, 0)), from: maps.Clone(f.next)}
	if f.history.Clear(); saved != nil {
		f.history.Resume(saved)
	}
	if f.past.done = saved != nil && saved.Done; !f.past.done {
		f.history.SetFilled(forAll(begin), false)
	}
}

func forAll(t time.Time) (all [len(likes.Windows)]time.Time) {
	for i := range all {
		all[i] = t
	}
	return all
}
