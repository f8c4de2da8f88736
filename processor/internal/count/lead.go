package count

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/schedule"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// countRun is a COUNT task that leads. The counter decides what is counted, and the schedule when it is sent.
// countRun does their I/O.
type countRun struct {
	env      *task.Env  // what all tasks of the process share
	stage    *stage     // what those of COUNT share
	task     *countTask // what outlasts this attempt
	restored *restored  // what this attempt began with, such as the next two
	producer *commit.Producer
	store    state.Store

	counter  *window.Counter
	schedule schedule.Schedule

	in     input
	txn    underWay
	fresh  freshness
	repair changelogRepair
	traced task.TracedLikes

	resentTo string           // the last video whose running counts were sent again
	batch    state.WriteBatch // reused
	value    []byte           // reused for the value of a record
}

func (c *countRun) lead(ctx context.Context) error {
	c.limitVideos()
	defer func() { c.in.batches.Close() }() // in a closure, because nextPart may replace the subscription
	defer c.task.Progress.Waiting.Set(time.Time{})
	tick := time.NewTicker(c.env.LiveInterval)
	defer tick.Stop()
	due := time.NewTimer(0) // fires when running counts are ready
	defer due.Stop()
	replaced, stopScrub := c.task.startScrub(ctx)
	defer stopScrub()
	foldedAt := time.Now()
	for {
		if c.txn.done == nil {
			wait, err := c.takeTurn(ctx)
			if err != nil {
				return err
			}
			c.noteTaken()
			if wait > 0 {
				due.Reset(wait)
			}
		}
		ready := c.in.batches.Ready
		if c.paused() {
			ready = nil // folding pauses until a pane is published or the transaction under way has ended
		}
		ticks := tick.C
		if min(time.Since(c.txn.began), time.Since(foldedAt)) > every.EndOffsets && len(c.in.gaps) == 0 {
			ticks = nil // the end offsets wake an idle task often enough
		}
		select {
		case <-ctx.Done():
			return c.finish(ctx)
		case <-c.env.Kafka.Reader.Done:
			return c.finish(ctx)
		case <-ready:
			foldedAt = time.Now()
			if err := c.fold(); errors.Is(err, kerr.OffsetOutOfRange) {
				return c.deletedUnread(ctx)
			} else if err != nil {
				return errors.Join(err, c.finish(ctx))
			}
		case err := <-c.txn.done:
			if err := c.finishTxn(ctx, err); err != nil {
				return err
			}
		case videos := <-replaced:
			c.repair.addAll(videos)
		case <-due.C:
		case <-ticks:
			c.limitVideos()
			c.askForGaps(ctx)
		case end := <-c.task.EndOffsets:
			c.limitVideos()
			if max(c.in.folded, c.restored.position.Replay) < end.Offset && !c.full() {
				c.in.batches.Expect(time.Time{})
			}
			c.reportProgress(end)
			c.task.Progress.Pace.Set(c.pace())
		}
	}
}

// takeTurn begins the transaction that the schedule asks for, if any. It returns how long running counts have to wait.
func (c *countRun) takeTurn(ctx context.Context) (wait time.Duration, err error) {
	if c.counter.Full() && !c.counter.Pack() {
		c.nextPart()
	}
	if err := c.task.CheckHold(); err != nil {
		return 0, err
	}
	for c.txn.done == nil && err == nil { // a turn may find nothing to send
		switch turn := c.schedule.Next(time.Now(), c.facts()); turn.Kind {
		case schedule.Nothing:
			return turn.Wait, nil
		case schedule.Running:
			err = c.sendRunning(ctx, turn.Records)
		case schedule.Resend:
			err = c.sendAgain(ctx, turn.Records)
		case schedule.Chunk:
			err = c.publish(ctx, turn.Records)
		case schedule.Import:
			err = c.importParcel(ctx, turn.Records)
		case schedule.Repair:
			err = c.repairChangelog(ctx, turn.Records)
		}
	}
	return 0, err
}

func (c *countRun) facts() schedule.Facts {
	most := c.task.Size.Plannable()
	return schedule.Facts{
		State: c.state(), Running: c.counter.HasRunning(), Resend: c.resending(), Pane: c.counter.Due(),
		Behind: c.inBacklog(), Crowded: c.crowded(), Interval: c.pace().Interval,
		Most: most, Record: c.task.Size.Record(),
	}
}

// pace returns the pace of running counts. A backlog lowers their budget instead of lengthening their interval.
func (c *countRun) pace() pace.Pace {
	return c.env.Pacer.Choose(time.Now(), c.env.LiveInterval, false)
}

func (c *countRun) state() schedule.State {
	switch {
	case c.repair.pending():
		return schedule.Repairing
	case c.in.parcel != nil:
		return schedule.Importing
	case !c.in.replaying():
		return schedule.Counting
	case c.full() && c.counter.Due():
		return schedule.Draining
	default:
		return schedule.Replaying
	}
}

// full reports whether so many panes are due that folding has to wait for a publication.
func (c *countRun) full() bool { return c.counter.DuePanes() >= maxDuePanes }

// paused reports whether folding has to wait for a transaction.
func (c *countRun) paused() bool { return c.full() || c.counter.Full() || c.in.parcel != nil }

// crowded reports whether transactions wait for each other, and those of COUNT are many enough to add to that.
func (c *countRun) crowded() bool {
	const few = 12
	return c.env.RepartitionPartitions > few && c.env.TooManyTransactions()
}

func (c *countRun) inBacklog() bool {
	p := c.counter.Position().Published
	return p != likes.Never && c.env.InBacklog((p + 1).Start(c.env.Pane))
}

// underWay is the last transaction that a task has begun.
type underWay struct {
	done    chan error // gets the result; nil once that is handled
	began   time.Time
	running int  // running counts that use up the budget
	liked   int  // those of them that show new likes, in a turn of running counts
	small   bool // it has only running counts, and fewer than it may have
	// apply updates the store and the counter. It is called only once the commit is certain, so the store is never
	// ahead of Kafka.
	apply func(context.Context) error
}

// commit commits the producer's records in the background.
func (c *countRun) commit(ctx context.Context, txn underWay) {
	txn.done, txn.began = make(chan error, 1), time.Now()
	c.txn = txn
	go func() { txn.done <- c.producer.End(ctx) }()
}

// finishTxn handles the result of the transaction under way.
func (c *countRun) finishTxn(ctx context.Context, err error) error {
	txn, took := c.txn, time.Since(c.txn.began)
	c.txn = underWay{began: txn.began}
	result := schedule.Result{
		Running: txn.running, Records: c.producer.Records.Len(), Bytes: c.producer.Records.Size(), Took: took,
	}
	ended := commit.Ended{Records: result.Records, Bytes: result.Bytes, Took: took, Failed: err != nil}
	if err != nil {
		c.task.Size.Adapt(ended, c.schedule.Overhead())
		return err
	}
	c.task.Committed(pace.Transaction{
		Took: took, Large: !txn.small, Counts: true, Partition: c.task.Partition, Running: txn.liked,
	})
	if txn.small {
		result.Rest = c.env.Pacer.Rest(took)
	}
	c.traced.Committed()
	c.task.Progress.Sent.Set(new(c.fresh.taken))
	err = txn.apply(ctx)
	c.task.resentTo = c.resentTo
	c.schedule.Done(time.Now(), result)
	c.task.Size.Adapt(ended, c.schedule.Overhead())
	return err
}

// finish waits for the transaction under way, so that after a clean stop the
// store holds everything that was published.
func (c *countRun) finish(ctx context.Context) error {
	if c.txn.done == nil {
		return nil
	}
	return c.finishTxn(ctx, <-c.txn.done)
}
