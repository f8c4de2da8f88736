package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// look is a snapshot of the offsets that the brokers report for some topics. If a broker or a partition does not
// answer, only its offsets are missing.
type look struct {
	// clock is the time just before the brokers were asked. So all records that
	// a partition held at that instant are before the partition's end offset.
	clock time.Time
	// These two fields hold each partition's end offset and its last stable offset. An open transaction of any program
	// can keep the last stable offset from advancing.
	ends, stable kadm.ListedOffsets
}

// offsetOf returns a partition's offset, and whether the brokers have reported
// it.
func offsetOf(l kadm.ListedOffsets, topic string, partition int32) (int64, bool) {
	o, ok := l.Lookup(topic, partition)
	return o.Offset, ok && o.Err == nil
}

// unread estimates how many offsets of a partition can be read from the offset next on. It sends no
// request, but uses the last look. It returns 0 if that look does not have the partition.
func (w *worker) unread(topic string, partition int32, next int64) int64 {
	if l := w.lastLook.Load(); l != nil {
		if stable, ok := offsetOf(l.stable, topic, partition); ok {
			return max(stable-next, 0)
		}
	}
	return 0
}

// lookTimeout is the base timeout of [worker.look]. That method extends the timeout for slow brokers. The base is
// short, since the watermarks of partitions without traffic advance only after the method has returned. With a long
// timeout, one unreachable broker would delay all these watermarks.
const lookTimeout = 3 * time.Second

// look requests the offsets from the brokers. It returns an error if no broker answers. The
// last argument points to the average duration of successful calls, which this method updates.
// A high average extends the timeout, so that a broker that is far away does not seem absent.
func (w *worker) look(ctx context.Context, usual *time.Duration) (look, error) {
	ctx, cancel := context.WithTimeout(ctx, min(lookTimeout+*usual*2, requestTimeout))
	defer cancel()
	t := w.cfg.Topics
	l, err := w.lookAt(ctx, t.Ingestion, t.Positions, t.Repartition, t.Changelog)
	if err == nil && ctx.Err() == nil && l.ends.Error() == nil {
		*usual += (time.Since(l.clock) - *usual) / 4
	}
	return l, err
}

// lookAt requests the offsets of some topics. It returns an error if no broker answers.
func (w *worker) lookAt(ctx context.Context, topics ...string) (look, error) {
	l := look{clock: time.Now()}
	var both sync.WaitGroup
	both.Go(func() { l.stable, _ = w.admin.ListCommittedOffsets(ctx, topics...) })
	var err error
	l.ends, err = w.admin.ListEndOffsets(ctx, topics...)
	both.Wait()
	if len(l.ends) == 0 && err != nil {
		return l, fmt.Errorf("list offsets: %w", err)
	}
	w.refuseDeposed(l.ends)
	w.refuseDeposed(l.stable)
	return l, nil
}

// refuseDeposed marks the offsets that come from a deposed leader as failed. With such an end offset, a task would
// take a partition for idle although it has unread likes.
func (w *worker) refuseDeposed(l kadm.ListedOffsets) {
	l.Each(func(o kadm.ListedOffset) {
		if o.Err == nil {
			o.Err = checkLeader(o.LeaderEpoch, w.leaderEpoch(topicPartition{o.Topic, o.Partition}))
			l[o.Topic][o.Partition] = o
		}
	})
}

// awayAfter is the time without an answer from any broker after which "kafka" is
// reported as not ready.
const awayAfter = 10 * time.Second

// watch requests the offsets from Kafka once a second, and uses them to check whether the tasks make progress.
func (w *worker) watch(ctx context.Context, members []*member, fatal chan<- error) {
	var outage, growth reminder
	var usual time.Duration
	answered := time.Now()
	for {
		l, err := w.look(ctx, &usual)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			answered = time.Now()
			w.lastLook.Store(&l)
			w.cfg.Health.Set("kafka", nil)
			if outage.over() {
				w.cfg.Log.Info("Kafka answers again")
			}
			w.servePartitions(ctx, &l, &growth)
			w.holdUps.update(ctx, w.admin, &l)
		} else if time.Since(answered) >= awayAfter {
			w.cfg.Health.Set("kafka", err)
		}
		w.away.Store(err != nil && time.Since(answered) >= awayAfter)
		if w.away.Load() && outage.due() {
			w.cfg.Log.Warn("Kafka does not answer: look at the brokers, counting goes on once they are back", "brokers", w.cfg.Brokers, "err", err)
		}
		for _, m := range members {
			if err := m.watch(&l); err != nil {
				select {
				case fatal <- err:
				default:
				}
			}
		}
		w.measureMemory()
		w.deleteUnused(ctx, !slices.ContainsFunc(members, (*member).outside))
		if !sleep(ctx, endsInterval) {
			return
		}
	}
}

// servePartitions handles partitions that were added to the ingestion topic. Their likes are summed only after the
// topic of positions has grown to as many partitions as the ingestion topic. Until then, counting in the old partitions
// goes on without delay.
func (w *worker) servePartitions(ctx context.Context, l *look, growth *reminder) {
	want := partitions(l.ends, w.cfg.Topics.Ingestion)
	if want <= int(w.ingestionPartitions.Load()) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := w.growPositions(ctx, partitions(l.ends, w.cfg.Topics.Positions), want)
	if err == nil {
		w.ingestionPartitions.Store(int32(want))
		growth.over()
	} else if ctx.Err() == nil && growth.due() {
		log := w.cfg.Log
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			log = log.With("remedy", "grant this user Alter on that topic, or add partitions to it")
		}
		log.Warn("likes in new partitions of the ingestion topic are not counted yet, because the processor cannot add partitions to the topic of positions", "err", err)
	}
}

// partitions returns the number of a topic's partitions.
func partitions(l kadm.ListedOffsets, topic string) int {
	n := len(l[topic])
	if _, gone := l[topic][-1]; gone {
		n--
	}
	return n
}

// reminder decides when to log a lasting problem: immediately, and then once a minute.
type reminder struct{ logged time.Time }

func (r *reminder) due() bool {
	if time.Since(r.logged) < logAgain {
		return false
	}
	r.logged = time.Now()
	return true
}

// over notes that the problem has ended, and reports whether a problem had been logged.
func (r *reminder) over() bool {
	was := !r.logged.IsZero()
	r.logged = time.Time{}
	return was
}

// reminders has a reminder for each cause of trouble, so that a new cause is logged at once.
type reminders map[string]*reminder

func (r *reminders) due(cause string) bool {
	if *r == nil {
		*r = make(reminders)
	}
	if (*r)[cause] == nil {
		(*r)[cause] = new(reminder)
	}
	return (*r)[cause].due()
}
