package count

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// countRun is a COUNT task that leads.
type countRun struct {
	*countTask
	*restored
	counter *window.Counter
	batches *fetch.Subscription

	folded        int64            // all batches before this offset are folded
	rest          fetch.Fetched    // what remains of the last fetch, not yet folded
	runningFrom   int64            // running counts are sent only once everything before this offset is folded
	taken         int64            // running counts of all batches before this offset are committed, or under way
	inParts       bool             // the counter is partial, or was partial and has not caught up yet
	takenAt       time.Time        // when running counts were last taken from the counter
	runningSentAt time.Time        // when running counts were last sent, or when none were waiting to be sent
	caughtUpAt    health.EndOffset // the end offset that folding has to reach before caughtUpTo advances
	caughtUpTo    time.Time        // everything that was in the partition at this instant is folded
	sentRunning   bool             // running counts were sent more recently than a chunk, so a chunk has the next turn
	allUpTo       string           // id of the last video that [countRun.resendRunning] has sent
	allowance     allowance
	unsent        unsent
	turn          turnSize
	turnBegan     time.Time // when the task began to prepare its last transaction
	senders       busySenders
	traced        task.TracedLikes

	txnDone  chan error    // result of the transaction under way; nil if there is none
	chunk    *window.Chunk // the chunk that the transaction under way publishes, or nil
	last     *kgo.Record   // the chunk's position record
	txnBegan time.Time     // when the transaction began
	rested   time.Time     // when the rest after the previous transaction ends
	batch    state.WriteBatch
	value    []byte // reused buffer for the value of a record

	parcel *window.Parcel     // imported totals that are not all applied yet, or nil
	step   *window.ImportStep // what the transaction under way applies of them, or nil

	gaps      gaps
	deleteTo  int64     // the replay offset at the last deletion; the next deletion stops there at the latest
	deletedAt time.Time // the time of the last deletion
}

func (c *countRun) lead(ctx context.Context) error {
	c.limitVideos()
	defer func() { c.batches.Close() }() // in a closure, because nextPart may replace c.batches
	defer c.Progress.NoteWaiting(time.Time{})
	tick := time.NewTicker(c.stage.LiveInterval)
	defer tick.Stop()
	due := time.NewTimer(0) // fires when running counts are due
	defer due.Stop()
	replaced, stopScrub := c.startScrub(ctx)
	defer stopScrub()
	foldedAt := time.Now()
	for {
		if c.txnDone == nil {
			if c.counter.Full() {
				c.nextPart()
			}
			if err := c.write(ctx); err != nil {
				return err
			}
			c.noteTaken()
			if wait := c.untilRunning(); wait > 0 && c.counter.HasRunning() {
				due.Reset(wait)
			}
		}
		ready := c.batches.Ready
		if c.paused() {
			ready = nil // folding pauses until a pane is published or the transaction under way has ended
		}
		ticks := tick.C
		if min(time.Since(c.txnBegan), time.Since(foldedAt)) > health.EndsInterval && len(c.gaps) == 0 {
			ticks = nil // the end offsets wake an idle task often enough
		}
		select {
		case <-ctx.Done():
			return c.finish(ctx)
		case <-c.Kafka.Reader.Done:
			return c.finish(ctx)
		case <-ready:
			foldedAt = time.Now()
			if err := c.fold(); errors.Is(err, kerr.OffsetOutOfRange) {
				return c.deletedUnread(ctx)
			} else if err != nil {
				return errors.Join(err, c.finish(ctx))
			}
		case err := <-c.txnDone:
			if err := c.finishTxn(ctx, err); err != nil {
				return err
			}
		case videos := <-replaced:
			c.repair.addAll(videos)
		case <-due.C:
		case <-ticks:
			c.limitVideos()
			c.askForGaps(ctx)
		case e := <-c.EndOffsets:
			c.limitVideos()
			if c.caughtUpAt.Time.IsZero() {
				c.caughtUpAt = e
			}
			if max(c.folded, c.position.Replay) < e.Offset && !c.full() {
				c.batches.Expect(time.Time{})
			}
			c.reportProgress()
		}
	}
}

// full reports whether so many panes are due that folding has to wait for a publication.
func (c *countRun) full() bool { return c.counter.DuePanes() >= maxDuePanes }

// paused reports whether folding has to wait for a transaction.
func (c *countRun) paused() bool { return c.full() || c.counter.Full() || c.parcel != nil }

// fold folds what remains of the last fetch of the repartition topic or, if nothing
// remains, the next fetch. It stops early if folding has to pause.
func (c *countRun) fold() error {
	topic, now := c.Topics.Repartition, time.Now()
	f := c.rest
	if len(f.Records) > 0 {
		c.rest = fetch.Fetched{}
		c.batches.Signal() // there may be another fetch
	} else {
		f = c.batches.Take()
	}
	var sum window.FoldResult
	partitions := c.counter.IngestionPartitions()
	for i, rec := range f.Records {
		if c.paused() {
			c.rest, f = f, fetch.Fetched{Records: f.Records[:i]}
			c.rest.Records = c.rest.Records[i:] // at least one
			c.batches.Signal()
			break
		}
		c.folded = rec.Offset + 1
		if rec.Attrs.IsControl() {
			continue
		}
		if string(rec.Key) == window.ParcelKey {
			c.takeParcel(rec)
			continue
		}
		folded, err := c.counter.Fold(rec.Offset, rec.Value)
		if errors.Is(err, window.ErrGap) {
			c.passGap(rec, err)
			continue
		}
		if err != nil {
			// Skip the record. If it was a batch from PARTITION after all, the next batch
			// will not continue the chain, so the task will notice the gap.
			if err := c.PassRecord(rec, err); err != nil {
				return err
			}
			continue
		}
		c.closeGap(rec)
		c.senders.folded(folded.From, folded.Likes+folded.Unlikes > 0, now)
		c.traced.ReadBatch(rec)
		sum.Likes += folded.Likes
		sum.Late += folded.Late
		sum.Unlikes += folded.Unlikes
	}
	if n := c.counter.IngestionPartitions(); n < partitions {
		c.Log.Warn("the ingestion topic was created again with fewer partitions: windows no longer wait for the partitions that are gone", "topic", c.Topics.Ingestion, "partitions", n, "before", partitions)
	}
	if len(f.Records) > 0 {
		c.Metrics.Counted.Add(float64(sum.Likes))
		c.Metrics.Late.Add(float64(sum.Late))
		c.Metrics.Unlikes.Add(float64(sum.Unlikes))
		c.advance(f.Records[0].Offset)
	}
	if len(c.rest.Records) == 0 {
		c.batches.Processed()
	}
	if f.Unreadable != nil {
		if err := c.PassBatch(topic, f.Unreadable); err != nil {
			return err
		}
		// Count the skipped batch as progress. Otherwise the task would seem stuck until another batch
		// arrives, which may take a while.
		c.folded = f.Unreadable.Next
		c.advance(f.Unreadable.First)
	}
	return c.batches.Failed(f)
}

// reportProgress notes the instant up to which the task has done all work that was due. That work is
// to fold batches, to publish windows after their end, and to send running counts.
func (c *countRun) reportProgress() {
	now := time.Now()
	if c.folded >= c.caughtUpAt.Offset && !c.caughtUpAt.Time.IsZero() {
		c.caughtUpTo, c.caughtUpAt = c.caughtUpAt.Time, health.EndOffset{}
	}
	if !c.inParts && (c.folded < c.runningFrom || !c.counter.HasRunning()) {
		c.runningSentAt = now
	}
	done := c.caughtUpTo
	var waits *health.Upstream
	if due := c.runningSentAt.Add(c.stage.LiveInterval); due.Before(done) {
		done = due
	}
	if p := c.counter.Position().Published; p != likes.Never {
		end := c.Clock.ToOurs((p + 1).Start(c.Pane))
		if due := end.Add(c.Grace + c.IdleAfter); due.Before(done) {
			done = due
			if !c.counter.Due() {
				slowest, watermark := c.counter.Slowest()
				waits = &health.Upstream{Partition: int32(slowest), Watermark: watermark}
			}
		}
	}
	if !done.IsZero() {
		c.Progress.DoneUpTo(done, waits)
	}
	if f := c.counter.Frontier(); f != likes.Never {
		c.Progress.Reached(c.Clock.ToOurs(f.Start(c.Pane)))
	}
}

// deletedUnread handles a repartition topic that no longer has the next record.
// A successor that has fenced this task may have published the likes of that record,
// and then deleted the record. In that case nothing is wrong. If this task is still the
// active one, its next attempt asks the PARTITION tasks for the missing sums.
func (c *countRun) deletedUnread(ctx context.Context) error {
	if err := c.finish(ctx); err != nil {
		return err
	}
	if err := c.stillOurs(ctx, c.producer, c.Topics.Changelog); err != nil {
		return fmt.Errorf("the repartition topic no longer has offset %d: %w", c.counter.Next(), err)
	}
	return fmt.Errorf("%s/%d no longer has offset %d, although the likes from that offset on are not published yet",
		c.Topics.Repartition, c.Partition, c.counter.Next())
}

// write begins a transaction if there is something to write. If both running
// counts and a chunk of a publication are due, they take turns: the kind that the
// previous transaction wrote has to wait. So neither kind waits for more than one
// transaction of the other kind.
func (c *countRun) write(ctx context.Context) error {
	c.turnBegan = time.Now()
	if err := c.CheckHold(); err != nil {
		return err
	}
	if err := c.repairChangelog(ctx); err != nil || c.txnDone != nil {
		return err
	}
	if c.parcel != nil {
		return c.importParcel(ctx)
	}
	first, second := c.sendRunning, c.publish
	if c.sentRunning {
		first, second = second, first
	}
	if err := first(ctx); err != nil || c.txnDone != nil {
		return err
	}
	if err := second(ctx); err != nil || c.txnDone != nil {
		return err
	}
	return c.resendRunning(ctx)
}

// sendRunning begins a transaction with running counts if it is time for them.
func (c *countRun) sendRunning(ctx context.Context) error {
	if c.untilRunning() > 0 || c.folded < c.runningFrom || !c.counter.HasRunning() {
		return nil
	}
	c.takenAt = time.Now()
	c.unsent.add(c.counter.Next(), c.takenAt)
	c.allowance.perSecond = c.budget()
	running, err := c.counter.TakeRunning(c.store, min(c.allowance.now(), c.room()))
	if err != nil {
		return fmt.Errorf("take running counts: %w", err)
	}
	if len(running) > 0 {
		c.allowance.spend(len(running))
		c.sentRunning = true
		c.addRunning(c.producer.Begin(), running)
		c.commit(ctx)
	}
	return nil
}

// publish begins a transaction with the next chunk of a publication if a pane is
// due.
func (c *countRun) publish(ctx context.Context) error {
	if c.folded < c.runningFrom && !c.full() {
		return nil // a publication includes running counts, which are too low until the replay has ended
	}
	chunk, err := c.counter.Plan(c.store, min(cmp.Or(c.stage.PartRecords, PartRecords), c.room()))
	if err != nil || chunk == nil {
		return err
	}
	c.chunk, c.sentRunning = chunk, false
	c.last = c.addChunk(c.producer.Begin(), chunk)
	c.commit(ctx)
	return nil
}

// commit commits the producer's records in the background.
func (c *countRun) commit(ctx context.Context) {
	c.txnBegan = time.Now()
	txnDone := make(chan error, 1)
	c.txnDone = txnDone
	go func() { txnDone <- c.producer.End(ctx) }()
}

// finishTxn handles the result of a transaction. It applies the published counts to the store.
// This happens only after the commit is certain, so the store is never ahead of Kafka.
func (c *countRun) finishTxn(ctx context.Context, err error) error {
	c.txnDone = nil
	chunk := c.chunk
	c.Size.Done(c.producer.Records.Len(), c.producer.Records.Size(), time.Since(c.txnBegan), err != nil)
	c.chunk = nil
	if err != nil {
		return err
	}
	defer c.endTurn(time.Now())
	c.Committed(time.Since(c.txnBegan))
	c.rested = time.Now().Add(c.Tempo.Rest(time.Since(c.txnBegan)))
	c.traced.Committed()
	c.Progress.NoteSent(c.taken)
	if mended := c.repair.mended; mended != nil {
		c.repair.mended = nil
		c.producer.Locate(mended[len(mended)-1])
		return c.checkChangelog(ctx, mended[len(mended)-1], len(mended))
	}
	if c.step != nil {
		return c.finishImport(ctx)
	}
	if !c.inParts && (chunk == nil || len(chunk.Running) > 0) {
		c.runningSentAt = time.Now()
	}
	if chunk == nil {
		return nil
	}
	c.producer.Locate(c.last)
	c.batch.Reset()
	finals, values := 0, 0
	for i := range chunk.Panes {
		p := &chunk.Panes[i]
		for j := range p.Values {
			c.batch.Publish(p.Values[j].ID, &p.Values[j].Video, p.Pane)
		}
		if len(p.Finals) > 0 {
			c.Metrics.FinalDelay.Observe(time.Since((p.Pane + 1).Start(c.Pane)).Seconds())
		}
		finals += len(p.Finals)
		values += len(p.Values)
	}
	// The epoch is the one that the producer knows: reading the position back would cost a request per publication.
	c.batch.SetHead(state.Head{Position: chunk.Position, HasPosition: true, Changelog: c.last.Offset + 1,
		Epoch: c.last.LeaderEpoch})
	if err := c.store.Apply(&c.batch); err != nil {
		return fmt.Errorf("apply publication: %w", err)
	}
	c.counter.Apply(chunk)
	c.Progress.NoteResult()
	c.Metrics.Published.Add(float64(finals))
	c.deleteOldSums(ctx)
	return c.checkChangelog(ctx, c.last, values+1)
}

// finish waits for the transaction under way, so that after a clean stop the
// store holds everything that was published.
func (c *countRun) finish(ctx context.Context) error {
	if c.txnDone == nil {
		return nil
	}
	return c.finishTxn(ctx, <-c.txnDone)
}
