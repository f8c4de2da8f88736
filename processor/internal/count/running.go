package count

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

// turnSize bounds the size of a COUNT task's transactions while the task is not in a backlog. Running counts
// wait for the transaction under way, so that transaction must be short even on a narrow link. A smaller
// transaction does not make the round trips to the broker shorter, so turnSize subtracts the time of
// these round trips from the measured duration of a transaction.
//
// On a link of 1 MB a second, a running count waits at most 0.2 s, and 2.2 s without turnSize. The last final count
// comes 0.1 s later for it (TestBothKindsOfCountsComeInTime, under fake time).
//
// A small fixed size would starve the final counts if the broker is far away.
type turnSize struct {
	bytes     int           // the limit; 0 means firstTurn
	roundTrip time.Duration // average duration of a small request
}

const (
	// firstTurn is the limit, in bytes, until a transaction has shown how fast the link is.
	firstTurn = 64 << 10
	// turnTime is the target time for making and sending a transaction, if round trips to the broker are short.
	turnTime = 50 * time.Millisecond
	// turnGrowth is the largest factor by which the size may grow from one transaction to the next.
	turnGrowth = 8
	// smallTurn is the size, in bytes, below which the task's own work does not make transactions smaller.
	smallTurn = 256 << 10
)

func (s *turnSize) limit() int { return cmp.Or(s.bytes, firstTurn) }

// done notes a committed transaction: its size, its duration, and the duration of its last request. The
// argument own is the time that the task needed to prepare the transaction, and to update its store afterwards.
func (s *turnSize) done(bytes int, took, own, roundTrip time.Duration) {
	s.roundTrip += (roundTrip - s.roundTrip) / 4
	if bytes < s.limit()/2 {
		return // a small transaction does not show how fast the link is
	}
	// Even the smallest transaction takes two round trips. If round trips are long, small
	// transactions would hardly shorten the wait of running counts, and would slow the publication down.
	// So the goal for a transaction's duration grows with the round trips.
	fixed := 2 * s.roundTrip
	goal := turnTime + fixed
	// Running counts also wait for the task's own work. But that work may not shrink with the transaction, for example
	// on a slow disk. So it counts for no more than the sending, and not at all if the transaction is small already.
	spent := took - fixed
	if bytes >= smallTurn {
		spent += min(own, spent)
	}
	next := int64(bytes) * int64(goal) / int64(max(spent, goal/turnGrowth))
	s.bytes = int(min(max(next, commit.LeastTransaction), commit.MostTransaction))
}

// endTurn is called when the task has finished with a transaction that was committed at the given time.
func (c *countRun) endTurn(committed time.Time) {
	took := committed.Sub(c.txnBegan)
	c.turn.done(c.producer.Records.Size(), took, time.Since(c.turnBegan)-took, c.producer.Txn.RoundTrip())
}

func (c *countRun) inBacklog() bool {
	p := c.counter.Position().Published
	return p != likes.Never && c.InBacklog((p + 1).Start(c.Pane))
}

// budget returns how many running counts may be sent in a second. In a backlog they are old, and delay its end.
func (c *countRun) budget() int {
	if c.stage.BacklogBudget > 0 && c.inBacklog() {
		return min(c.stage.LiveBudget, c.stage.BacklogBudget)
	}
	return c.stage.LiveBudget
}

// room returns how many records the next transaction may have. In a backlog, the limit of turnSize does
// not apply: running counts are old anyway, and the task catches up sooner with large transactions. Nor does it apply
// while transactions are slow because of their number, since smaller ones would be even more.
func (c *countRun) room() int {
	records := c.Size.Records()
	if c.Tempo.Stretched() || c.inBacklog() {
		return records
	}
	return min(records, max(c.turn.limit()/c.Size.Record, 1))
}

// untilRunning returns how long running counts have to wait. They wait for the next interval to
// begin, and then for the sums that are on their way. After a time without likes, running
// counts do not wait at all.
func (c *countRun) untilRunning() time.Duration {
	now, interval := time.Now(), c.Tempo.Interval(c.stage.LiveInterval)
	if wait := max(commit.NextBeat(c.takenAt, interval).Sub(now), c.rested.Sub(now)); wait > 0 {
		return wait
	}
	return c.senders.wait(now, interval)
}

// busySenders maps each ingestion partition whose last batch had likes to the time when a COUNT
// task folded that batch.
type busySenders map[int]time.Time

// folded is called when COUNT has folded a batch from the given ingestion partition.
func (b busySenders) folded(partition int, hadLikes bool, now time.Time) {
	if hadLikes {
		b[partition] = now
	} else {
		delete(b, partition)
	}
}

// wait returns how long running counts should wait for more sums. A partition that sent likes in
// the previous interval is expected to send more in the first half of the current interval.
func (b busySenders) wait(now time.Time, interval time.Duration) time.Duration {
	beat := commit.BeatOf(now, interval)
	for _, at := range b {
		if ago := beat.Sub(at); ago > 0 && ago <= interval {
			return max(beat.Add(interval/2).Sub(now), 0)
		}
	}
	return 0
}

// allowance is how many running counts may be sent now. Each second, this number grows by the
// value of the field perSecond, which is also its maximum. If transactions get slower, more allowance
// builds up between them. So each transaction carries more running counts, and the rate stays the same.
//
// It is a bound, which protects brokers and gateways: with a budget of 100, a burst for 3,000 videos causes 570 running
// counts in the first second, and 3,000 without it (TestRunningCountsKeepToTheBudget, under fake time).
type allowance struct {
	perSecond int
	left      float64
	at        time.Time // when left was computed
}

// now returns how many running counts may be sent now.
func (a *allowance) now() int {
	now := time.Now()
	a.left = min(a.left+now.Sub(a.at).Seconds()*float64(a.perSecond), float64(a.perSecond))
	a.at = now
	return int(a.left)
}

// spend notes that n running counts are sent.
func (a *allowance) spend(n int) { a.left -= float64(n) }

// resendRunning sends running counts of all videos in the store, whether they have new likes or
// not. It does so at an operator's request. It also does so after the topic of running counts
// was created again, because gateways would otherwise show a total of 0 for a video until its
// next like. Each call begins at most one transaction, with some of the videos. resendRunning
// uses at most half of the [allowance] for running counts, and leaves the rest to videos that are being liked.
func (c *countRun) resendRunning(ctx context.Context) error {
	topic := c.TopicID(c.Topics.Live)
	if c.counter.Position().Running == topic || c.folded < c.runningFrom || c.counter.Partial() {
		return nil
	}
	limit := min(c.allowance.now()/2, c.room())
	if limit == 0 {
		return nil
	}
	page, err := c.store.List(c.allUpTo, limit)
	if err != nil {
		return fmt.Errorf("list the store's videos in order to send their running counts: %w", err)
	}
	if len(page) == 0 {
		c.counter.AllRunningSent(topic)
		c.Log.Info("running counts of all videos were sent to their topic", "topic", c.Topics.Live)
		return nil
	}
	c.allUpTo = page[len(page)-1].ID
	c.allowance.spend(len(page))
	c.addRunning(c.producer.Begin(), c.counter.RunningOf(page))
	c.commit(ctx)
	return nil
}

// addChunk adds the records of a chunk to a transaction: first the final counts, then the changelog
// records, the running counts, and the position. It returns the position's record.
func (c *countRun) addChunk(records *transaction.Records, chunk *window.Chunk) *kgo.Record {
	topics := &c.Topics
	for i := range chunk.Panes {
		c.addFinals(records, &chunk.Panes[i])
	}
	changelog := records.To(topics.Changelog, c.Partition)
	for i := range chunk.Panes {
		c.Compress(changelog, (chunk.Panes[i].Pane + 1).Start(c.Pane))
		for j := range chunk.Panes[i].Values {
			v := &chunk.Panes[i].Values[j]
			c.value = v.Video.Append(c.value[:0])
			changelog.Add(v.ID, c.value)
		}
	}
	c.addRunning(records, chunk.Running)
	position := &kgo.Record{Topic: topics.Changelog, Partition: c.Partition, Key: task.PositionKey,
		Value: chunk.Position.Append(nil)}
	changelog.AddRecord(position)
	return position
}

// addFinals adds the final counts of a pane to a transaction.
func (c *countRun) addFinals(records *transaction.Records, p *window.ChunkPane) {
	var e likes.Encoder
	var spans [len(likes.Windows)]likes.Final // what the final counts of all videos have in common
	var to [len(likes.Windows)][]*transaction.Partition
	for i, w := range likes.Windows {
		spans[i] = likes.Final{Type: w.Name, Start: w.First(p.Pane).Start(c.Pane), End: (p.Pane + 1).Start(c.Pane)}
		for n := range max(c.stage.OutputPartitions[i], 1) {
			to[i] = append(to[i], c.ToPublic(records, c.Topics.Aggregations[i], int32(n)))
		}
	}
	for i := range p.Finals {
		f := &p.Finals[i]
		out := &spans[f.Window]
		out.Video, out.Total = likes.VideoID(f.ID), f.Total
		out.Count, out.Late, out.Unlikes = f.Count.Likes, f.Count.Late, f.Count.Unlikes
		partition := 0
		if n := len(to[f.Window]); n > 1 {
			partition = likes.Partition([]byte(f.ID), n)
		}
		c.value = e.Final(c.value[:0], out)
		c.stage.addCount(to[f.Window][partition], c.Topics.Aggregations[f.Window], f.ID, c.value, nil)
	}
}

// addRunning adds running counts to a transaction.
func (c *countRun) addRunning(records *transaction.Records, running []window.RunningCounts) {
	to := c.ToPublic(records, c.Topics.Live, c.Partition)
	var e likes.Encoder
	out, pane := likes.RunningCounts{AsOf: time.Now()}, likes.Never
	for i := range running {
		r := &running[i]
		if r.Pane != pane {
			pane = r.Pane
			for j, w := range likes.Windows {
				first := w.First(pane)
				out.Windows[j].Start = first.Start(c.Pane)
				out.Windows[j].End = (first + likes.Pane(w.Panes)).Start(c.Pane)
			}
		}
		out.Video, out.Total = likes.VideoID(r.ID), r.Total
		for j, n := range r.Counts {
			w := &out.Windows[j]
			w.Count, w.Late, w.Unlikes = n.Likes, n.Late, n.Unlikes
		}
		c.value = e.RunningCounts(c.value[:0], &out)
		c.stage.addCount(to, c.Topics.Live, r.ID, c.value, c.traced.WriteRunning(r.ID))
	}
	c.Metrics.Running.Add(float64(len(running)))
}
