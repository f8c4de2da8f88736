package pipeline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// count runs one attempt of a COUNT task: it restores the store, and then does the work
// of the active task. Transactions with a publication or with running counts are committed
// in the background, so the task goes on folding the repartition topic meanwhile.
func (w *worker) count(ctx context.Context, base *task) (err error) {
	t := &countTask{task: base, storeHistory: &base.history}
	defer t.useMemory(0)
	if err := t.checkOutputs(ctx, false); err != nil {
		return err
	}
	r, err := t.restore(ctx)
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, r.close()); damaged(err) {
			// Destroy the store now, because the next attempt might not notice the
			// damage when it opens the store.
			err = errors.Join(err, w.cfg.Stores.Destroy(int(t.partition)))
		}
	}()
	// Until the repartition topic has been replayed to its end, running counts would be lower
	// than those already published. So note the end offset now, and send no running counts until
	// the replay has reached that offset.
	runningFrom, err := t.offset(ctx, atStable, w.cfg.Topics.Repartition)
	if err != nil {
		return err
	}
	from := t.takeCounter(ctx, r, runningFrom)
	c := &countRun{
		countTask: t, leadership: r, gaps: make(gaps), senders: make(busySenders),
		counter: from.counter, folded: from.next,
		runningFrom: runningFrom, runningSentAt: time.Now(), deleteTo: r.position.Replay,
		allowance: allowance{perSecond: w.cfg.LiveBudget}, traced: tracedLikes{tracer: w.cfg.Tracer},
	}
	t.resume("counting", from.next)
	c.subscribe(kgo.NewOffset().At(from.next).WithEpoch(from.epoch))
	return c.lead(ctx)
}

// countRun is a COUNT task that leads.
type countRun struct {
	*countTask
	*leadership
	counter *window.Counter
	batches *subscription

	folded        int64     // all batches before this offset are folded
	rest          fetched   // what remains of the last fetch, not yet folded
	fetchedAt     time.Time // when records were last folded, or [subscription.suspect] was last called
	runningFrom   int64     // running counts are sent only once everything before this offset is folded
	inParts       bool      // the counter is partial, or was partial and has not caught up yet
	takenAt       time.Time // when running counts were last taken from the counter
	runningSentAt time.Time // when running counts were last sent, or when none were waiting to be sent
	caughtUpAt    endOffset // the end offset that folding has to reach before caughtUpTo advances
	caughtUpTo    time.Time // everything that was in the partition at this instant is folded
	sentRunning   bool      // running counts were sent more recently than a chunk, so a chunk has the next turn
	allUpTo       string    // id of the last video that [countRun.resendRunning] has sent
	allowance     allowance
	turn          turnSize
	turnBegan     time.Time // when the task began to prepare its last transaction
	senders       busySenders
	traced        tracedLikes

	txnDone  chan error    // result of the transaction under way; nil if there is none
	chunk    *window.Chunk // the chunk that the transaction under way publishes, or nil
	last     *kgo.Record   // the chunk's position record
	txnBegan time.Time     // when the transaction began
	batch    state.WriteBatch
	value    []byte // reused buffer for the value of a record

	gaps      gaps
	deleteTo  int64     // the replay offset at the last deletion; the next deletion stops there at the latest
	deletedAt time.Time // the time of the last deletion
}

func (c *countRun) lead(ctx context.Context) error {
	c.limitVideos()
	defer func() { c.batches.close() }() // in a closure, because nextPart may replace c.batches
	c.fetchedAt = time.Now()
	tick := time.NewTicker(c.w.cfg.LiveInterval)
	defer tick.Stop()
	due := time.NewTimer(0) // fires when running counts are due
	defer due.Stop()
	replaced, stopScrub := c.startScrub(ctx)
	defer stopScrub()
	for {
		if c.txnDone == nil {
			if c.counter.Full() {
				c.nextPart()
			}
			if err := c.write(ctx); err != nil {
				return err
			}
			if wait := c.untilRunning(); wait > 0 && c.counter.HasRunning() {
				due.Reset(wait)
			}
		}
		ready := c.batches.ready
		if c.full() || c.counter.Full() {
			ready = nil // folding pauses until a pane is published or the transaction under way has ended
		}
		select {
		case <-ctx.Done():
			return c.finish(ctx)
		case <-c.w.reader.done:
			return c.finish(ctx)
		case <-ready:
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
		case <-tick.C:
			c.limitVideos()
			c.askForGaps(ctx)
		case e := <-c.endOffsets:
			if c.caughtUpAt.clock.IsZero() {
				c.caughtUpAt = e
			}
			if max(c.folded, c.position.Replay) < e.offset && !c.full() && time.Since(c.fetchedAt) >= suspectAfter {
				c.fetchedAt = time.Now()
				c.batches.suspect()
			}
			c.judge()
		}
	}
}

// full reports whether so many panes are due that folding has to wait for a publication.
func (c *countRun) full() bool { return c.counter.DuePanes() >= maxDuePanes }

// fold folds what remains of the last fetch of the repartition topic or, if nothing
// remains, the next fetch. It stops early if maxDuePanes panes are due or the counter is full.
func (c *countRun) fold() error {
	c.fetchedAt = time.Now()
	topic := c.w.cfg.Topics.Repartition
	f := c.rest
	if len(f.records) > 0 {
		c.rest = fetched{}
		c.batches.signal() // there may be another fetch
	} else {
		f = c.batches.take()
	}
	var sum window.FoldResult
	partitions := c.counter.IngestionPartitions()
	for i, rec := range f.records {
		if c.full() || c.counter.Full() {
			c.rest, f = f, fetched{records: f.records[:i]}
			c.rest.records = c.rest.records[i:] // at least one
			c.batches.signal()
			break
		}
		c.folded = rec.Offset + 1
		if rec.Attrs.IsControl() {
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
			if err := c.passRecord(rec, err); err != nil {
				return err
			}
			continue
		}
		c.closeGap(rec)
		c.senders.folded(folded.From, folded.Likes+folded.Unlikes > 0, c.fetchedAt)
		c.traced.readBatch(rec)
		sum.Likes += folded.Likes
		sum.Late += folded.Late
		sum.Unlikes += folded.Unlikes
	}
	if n := c.counter.IngestionPartitions(); n < partitions {
		c.log.Warn("the ingestion topic was created again with fewer partitions: windows no longer wait for the partitions that are gone", "topic", c.w.cfg.Topics.Ingestion, "partitions", n, "before", partitions)
	}
	if len(f.records) > 0 {
		c.w.metrics.counted.Add(float64(sum.Likes))
		c.w.metrics.late.Add(float64(sum.Late))
		c.w.metrics.unlikes.Add(float64(sum.Unlikes))
		c.advance(f.records[0].Offset)
	}
	if len(c.rest.records) == 0 {
		c.batches.processed()
	}
	if f.unreadable != nil {
		if err := c.passBatch(topic, f.unreadable); err != nil {
			return err
		}
		// Count the skipped batch as progress. Otherwise the task would seem stuck until another batch
		// arrives, which may take a while.
		c.folded = f.unreadable.next
		c.advance(f.unreadable.first)
	}
	return c.batches.failed(f)
}

// judge notes the instant up to which the task has done all work that was due. That work is
// to fold batches, to publish windows after their end, and to send running counts.
func (c *countRun) judge() {
	now := time.Now()
	if c.folded >= c.caughtUpAt.offset && !c.caughtUpAt.clock.IsZero() {
		c.caughtUpTo, c.caughtUpAt = c.caughtUpAt.clock, endOffset{}
	}
	if !c.inParts && (c.folded < c.runningFrom || !c.counter.HasRunning()) {
		c.runningSentAt = now
	}
	done := c.caughtUpTo
	var waits *upstream
	if due := c.runningSentAt.Add(c.w.cfg.LiveInterval); due.Before(done) {
		done = due
	}
	if p := c.counter.Position().Published; p != likes.Never {
		end := c.w.clock.toOurs((p + 1).Start(c.w.cfg.Pane))
		if due := end.Add(c.w.cfg.Grace + c.w.cfg.IdleAfter); due.Before(done) {
			done = due
			if !c.counter.Due() {
				slowest, watermark := c.counter.Slowest()
				waits = &upstream{int32(slowest), watermark}
			}
		}
	}
	if !done.IsZero() {
		c.stall.upTo(done, waits)
	}
	if f := c.counter.Frontier(); f != likes.Never {
		c.stall.reached(c.w.clock.toOurs(f.Start(c.w.cfg.Pane)))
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
	if err := c.stillOurs(ctx, c.producer, c.w.cfg.Topics.Changelog); err != nil {
		return fmt.Errorf("the repartition topic no longer has offset %d: %w", c.counter.Next(), err)
	}
	return fmt.Errorf("%s/%d no longer has offset %d, although the likes from that offset on are not published yet",
		c.w.cfg.Topics.Repartition, c.partition, c.counter.Next())
}

// write begins a transaction if there is something to write. If both running
// counts and a chunk of a publication are due, they take turns: the kind that the
// previous transaction wrote has to wait. So neither kind waits for more than one
// transaction of the other kind.
func (c *countRun) write(ctx context.Context) error {
	c.turnBegan = time.Now()
	if err := c.hold(); err != nil {
		return err
	}
	if err := c.mend(ctx); err != nil || c.txnDone != nil {
		return err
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
	running, err := c.counter.TakeRunning(c.store, min(c.allowance.now(), c.room()))
	if err != nil {
		return fmt.Errorf("take running counts: %w", err)
	}
	if len(running) > 0 {
		c.allowance.spend(len(running))
		c.sentRunning = true
		c.addRunning(c.producer.begin(), running)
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
	chunk, err := c.counter.Plan(c.store, min(cmp.Or(c.w.cfg.PartRecords, partRecords), c.room()))
	if err != nil || chunk == nil {
		return err
	}
	c.chunk, c.sentRunning = chunk, false
	c.last = c.addChunk(c.producer.begin(), chunk)
	c.commit(ctx)
	return nil
}

// commit commits the producer's records in the background.
func (c *countRun) commit(ctx context.Context) {
	c.txnBegan = time.Now()
	txnDone := make(chan error, 1)
	c.txnDone = txnDone
	go func() { txnDone <- c.producer.end(ctx) }()
}

// finishTxn handles the result of a transaction. It applies the published counts to the store.
// This happens only after the commit is certain, so the store is never ahead of Kafka.
func (c *countRun) finishTxn(ctx context.Context, err error) error {
	c.txnDone = nil
	chunk := c.chunk
	c.size.done(c.producer.records.Len(), c.producer.records.Size(), time.Since(c.txnBegan), err != nil)
	c.chunk = nil
	if err != nil {
		return err
	}
	defer c.endTurn(time.Now())
	c.committed(time.Since(c.txnBegan))
	c.traced.committed()
	if mended := c.repair.mended; mended != nil {
		c.repair.mended = nil
		c.producer.locate(mended[len(mended)-1])
		return c.checkChangelog(ctx, mended[len(mended)-1], len(mended))
	}
	if !c.inParts && (chunk == nil || len(chunk.Running) > 0) {
		c.runningSentAt = time.Now()
	}
	if chunk == nil {
		return nil
	}
	c.producer.locate(c.last)
	c.batch.Reset()
	finals, values := 0, 0
	for i := range chunk.Panes {
		p := &chunk.Panes[i]
		for j := range p.Values {
			c.batch.Publish(p.Values[j].ID, &p.Values[j].Video, p.Pane)
		}
		if len(p.Finals) > 0 {
			c.w.metrics.finalDelay.Observe(time.Since((p.Pane + 1).Start(c.w.cfg.Pane)).Seconds())
		}
		finals += len(p.Finals)
		values += len(p.Values)
	}
	c.batch.SetHead(state.Head{Position: chunk.Position, HasPosition: true, Changelog: c.last.Offset + 1,
		Epoch: c.last.LeaderEpoch})
	if err := c.store.Apply(&c.batch); err != nil {
		return fmt.Errorf("apply publication: %w", err)
	}
	c.counter.Apply(chunk)
	c.stall.result()
	c.w.metrics.published.Add(float64(finals))
	c.tidy(ctx)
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
