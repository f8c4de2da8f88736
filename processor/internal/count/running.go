package count

import (
	"context"
	"fmt"
	"time"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// sendRunning begins a transaction with up to limit running counts, unless none wait after all. During a resend, the
// videos with new likes get half of the limit, and the resend gets what they leave. Slow brokers give it no other turn.
func (c *countRun) sendRunning(ctx context.Context, limit int) error {
	c.fresh.unsent.add(c.counter.Next(), time.Now())
	liked := limit
	if c.resending() {
		liked -= limit / 2
	}
	running, err := c.counter.TakeRunning(c.store, liked)
	if err != nil {
		return fmt.Errorf("take running counts: %w", err)
	}
	liked = len(running)
	if c.resending() && len(running) < limit {
		again, err := c.resend(limit - len(running))
		if err != nil {
			return err
		}
		running = append(running, again...)
	}
	if len(running) == 0 {
		return nil
	}
	c.addRunning(c.producer.Begin(), running)
	apply := func(context.Context) error {
		c.noteRunningSent()
		return nil
	}
	c.commit(ctx, underWay{running: len(running), liked: liked, small: len(running) < limit, apply: apply})
	return nil
}

// sendAgain begins a transaction with up to limit running counts of a resend, unless that has ended.
func (c *countRun) sendAgain(ctx context.Context, limit int) error {
	running, err := c.resend(limit)
	if len(running) == 0 {
		return err
	}
	c.addRunning(c.producer.Begin(), running)
	c.commit(ctx, underWay{running: len(running), apply: func(context.Context) error { return nil }})
	return nil
}

// resending reports whether the task has to send running counts of all videos in the store, with new likes or not.
// An operator can ask for that. It also follows when the topic of running counts is created again, because gateways
// would otherwise show a total of 0 for a video until its next like.
func (c *countRun) resending() bool {
	return c.counter.Position().Running != c.env.TopicID(c.env.Topics.Live) && !c.counter.Partial()
}

// resend returns the running counts of the store's next videos. If none are left, it ends the resend.
func (c *countRun) resend(limit int) ([]window.RunningCounts, error) {
	page, err := c.store.List(c.resentTo, limit)
	if err != nil {
		return nil, fmt.Errorf("list the store's videos in order to send their running counts: %w", err)
	}
	if len(page) == 0 {
		c.counter.AllRunningSent(c.env.TopicID(c.env.Topics.Live))
		c.task.Log.Info("running counts of all videos were sent to their topic", "topic", c.env.Topics.Live)
		return nil, nil
	}
	c.resentTo = page[len(page)-1].ID
	return c.counter.RunningOf(page), nil
}

// addRunning adds running counts to a transaction.
func (c *countRun) addRunning(records *transaction.Records, running []window.RunningCounts) {
	to := c.env.ToPublic(records, c.env.Topics.Live, c.task.Partition)
	to.FillRequests()
	var e likes.Encoder
	out, pane := likes.RunningCounts{AsOf: time.Now()}, likes.Never
	for i := range running {
		r := &running[i]
		if r.Pane != pane {
			pane = r.Pane
			for j, w := range likes.Windows {
				first := w.First(pane)
				out.Windows[j].Start = first.Start(c.env.Pane)
				out.Windows[j].End = (first + likes.Pane(w.Panes)).Start(c.env.Pane)
			}
		}
		out.Video, out.Total = likes.VideoID(r.ID), r.Total
		for j, n := range r.Counts {
			w := &out.Windows[j]
			w.Count, w.Late, w.Unlikes = n.Likes, n.Late, n.Unlikes
		}
		c.value = e.RunningCounts(c.value[:0], &out)
		c.stage.addCount(to, c.env.Topics.Live, r.ID, c.value, c.traced.WriteRunning(r.ID))
	}
	c.env.Metrics.Running.Add(float64(len(running)))
}
