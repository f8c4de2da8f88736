package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/internal/kafka/kclient"
)

// A second reader for the final counts could use a second CPU, but a save would have to stop both readers to match
// its offsets, and an idle gateway would send twice as many requests.

// Running counts are due at once, and final counts may wait. A window's end brings a final count for each of its
// videos, and each costs several rows of the history. So final counts wait in a backlog, and are taken in short turns
// between the reads of running counts. The backfill gets what they leave of a turn.
const (
	turn = 10 * time.Millisecond // final counts get one after each read, even if running counts never pause
	// After a turn, the CPU is left to others for 1/restShare of its time.
	restShare = 4
	// While the backlog has this many records, further final counts wait in Kafka.
	fullBacklog = 20_000
)

// saverEvery is the time between two looks at what the saver does in the background.
const saverEvery = 2 * time.Millisecond

// poll reads records until ctx is done. While the saver writes, it takes only running counts. It returns only when no
// write is under way, so the rest of the feed never meets one.
func (s *session) poll(ctx context.Context) error {
	defer s.saver.await()
	for {
		if s.saver.writing == nil {
			s.backfill.fetch(ctx, s.cursor.phase == live && !s.saver.blocksHistory())
			s.saver.beginIfDue() // last, so that all else has had a turn even if one write follows another
		}
		fetches := s.pollOnce(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if s.cursor.phase != live || fetches.Err() != nil || s.saver.outrun() {
			s.saver.await()
		}
		s.saver.endIfDone()
		if err := s.takeFetched(fetches); err != nil {
			return err
		}
		s.throttle()
		if s.saver.writing != nil {
			continue
		}
		if err := s.betweenWrites(); err != nil {
			return err
		}
		for _, e := range fetches.Errors() {
			at := kclient.PartitionIn(e.Topic, e.Partition)
			if !isLoss(e.Err) && !s.passOver(ctx, at) {
				return fmt.Errorf("read %v: %w", at, e.Err)
			}
		}
	}
}

// betweenWrites does what may change the history or the disk.
func (s *session) betweenWrites() error {
	if err := s.takeNews(); err != nil {
		return err
	}
	if err := s.upkeep(); err != nil {
		return err
	}
	s.givePastATurn()
	return s.updateProgress()
}

// pollOnce waits for records, but only until other work may be due.
func (s *session) pollOnce(ctx context.Context) kgo.Fetches {
	longest := layoutEvery
	switch {
	case s.saver.writing != nil || s.saver.readsAhead:
		longest = saverEvery
	case s.hasBacklog():
		longest = max(time.Until(s.restUntil), time.Millisecond)
	case time.Since(s.pastTurn) < pastWithin:
		longest = time.Millisecond
	case s.backfill.client != nil:
		longest = backfillEvery
	case s.cfg.Store != nil:
		longest = s.cfg.fetchWait()
	}
	short, cancel := context.WithTimeout(ctx, longest)
	defer cancel()
	fetches := s.client.PollFetches(short)
	if errors.Is(fetches.Err0(), context.DeadlineExceeded) {
		return nil
	}
	return fetches
}

func (s *session) hasBacklog() bool { return s.finals.records+s.backfill.fetched.records > 0 }

// takeFetched takes the running counts, adds the final counts to the backlog, and gives that its turn if it is due.
func (s *session) takeFetched(fetches kgo.Fetches) (err error) {
	// An error refers to the offset up to which the client has fetched, so the feed must get there first.
	hasErrors := fetches.Err() != nil
	if hasErrors {
		if err := s.takeBacklog(); err != nil {
			return err
		}
		fetches.EachError(s.rewindAfterLoss)
	}
	fetches.EachPartition(func(p kgo.FetchTopicPartition) {
		if p.Topic != s.cfg.Topics.Live {
			s.finals.add(p)
		} else if err == nil && len(p.Records) > 0 {
			err = s.take(batchOf(p))
		}
	})
	s.passOn()
	switch {
	case err != nil:
		return err
	case hasErrors || s.cursor.phase != live:
		return s.takeBacklog()
	case s.hasBacklog() && s.saver.writing == nil && !time.Now().Before(s.restUntil):
		return s.takeTurn()
	}
	return nil
}

// takeBacklog takes all final counts that have been fetched.
func (s *session) takeBacklog() (err error) {
	defer s.passOn()
	for err == nil && s.finals.records > 0 {
		err = s.take(s.finals.next())
	}
	return err
}

// takeTurn takes final counts for a moment, or until the history needs a save.
func (s *session) takeTurn() (err error) {
	began := time.Now()
	for err == nil && time.Since(began) < turn {
		full := s.History().IsFull()
		if s.finals.records > 0 && (!full || s.saver.failing()) {
			err = s.take(s.finals.next())
		} else if s.backfill.fetched.records > 0 && !full {
			err = s.backfill.takeNext()
		} else {
			break
		}
	}
	s.passOn()
	if s.hasBacklog() {
		s.restUntil = time.Now().Add(time.Since(began) / restShare)
	}
	return err
}

// take takes the next records of a partition, which are not valid afterwards.
func (f *Feed) take(b batch) error {
	if f.cursor.phase == live && b.at.Topic != f.cfg.Topics.Live && b.showsAbsence(f.cursor.next[b.at], time.Now()) {
		return f.noteAbsence()
	}
	u := toCounts | toHistory
	if f.cursor.phase == live {
		u |= toAudience
		if b.at.Topic == f.cfg.Topics.Live {
			u |= sparesHistory // an erasure has tombstones among the final counts too, which wait for their turn
		}
	}
	if b.at.Topic != f.cfg.Topics.Live {
		if b.followsExpired(f.cursor.next[b.at]) {
			f.backfill.expired(b.at, b.records[0].Timestamp)
		}
		if f.saver.blocksHistory() {
			u &^= toHistory
			f.backfill.stop() // its spans are about to change
		}
	}
	f.intake.now = time.Now()
	for records := range slices.Chunk(b.records, counts.MostPrefetched) {
		f.intake.prefetch(records)
		for _, r := range records {
			if err := f.intake.take(r, f.cursor.usesOf(r, u)); err != nil {
				return err
			}
		}
	}
	f.cursor.advance(b, u&toHistory != 0)
	for _, r := range b.records {
		r.Recycle()
	}
	return nil
}

// passOn tells the audience what was taken. Only then does it count as read, so that AsOf never promises more than
// clients have been told.
func (f *Feed) passOn() {
	f.intake.passOn()
	f.cursor.publish()
}

// takeNews takes what the session's other goroutines have found.
func (s *session) takeNews() error {
	select {
	case o := <-s.opened:
		s.attach(o)
	case ends := <-s.emptied:
		if !s.hasBacklog() { // or else the records may be here
			return s.skipExpired(ends)
		}
	default:
	}
	return nil
}

// skipExpired stops waiting for the records before the ends of partitions that have none.
func (f *Feed) skipExpired(ends kclient.Offsets) error {
	if f.cursor.phase == live && !f.cursor.next.Cover(ends) {
		return f.noteAbsence()
	}
	kept, now := f.cursor.kept(), time.Now()
	for at, end := range ends {
		if next, is := kept[at]; !is || next >= end {
			continue
		}
		f.backfill.expired(at, now)
		f.cursor.fill(f.cursor.missed, at, end)
		if f.cursor.next[at] < end {
			f.cursor.skip(at, end, -1, now)
		}
	}
	f.cursor.publish()
	return nil
}

// throttle keeps the backlog bounded. The client fetches again before it is empty, since a fetch takes time.
func (s *session) throttle() {
	full := s.finals.records >= fullBacklog
	if full == s.paused {
		return
	}
	s.paused = full
	if full {
		s.client.PauseFetchTopics(s.cfg.Topics.Aggregations[:]...)
	} else {
		s.client.ResumeFetchTopics(s.cfg.Topics.Aggregations[:]...)
	}
}

// isLoss reports whether Kafka has lost the last records of a partition. The client has then gone back by itself.
func isLoss(err error) bool { return errors.As(err, new(*kgo.ErrDataLoss)) }

// rewindAfterLoss follows the client back to the first lost offset. It ignores other errors.
func (s *session) rewindAfterLoss(topic string, n int32, err error) {
	if lost, is := errors.AsType[*kgo.ErrDataLoss](err); is {
		s.cfg.Log.Warn("Kafka has lost counts at the end of a partition: reading again from the first lost offset",
			"err", err)
		s.cursor.rewind(kclient.PartitionIn(topic, n), lost.ResetTo, lost.ResetToEpoch)
	}
}

// passOver skips a partition's next batch of records if nobody can read it, and reports whether it did. Processors
// never write such a batch, but another program might, and the client would stop there forever.
func (s *session) passOver(ctx context.Context, at kclient.Partition) bool {
	next, known := s.cursor.next[at]
	if !known {
		return false
	}
	bad, err := kclient.FindUnreadable(ctx, s.client, at.Topic, at.N, next)
	if err != nil || bad == nil {
		return false
	}
	s.cfg.metrics.foreign.Inc()
	s.cfg.Log.Warn("skipped a record batch that cannot be read", "topic", at.Topic, "partition", at.N,
		"from", next, "to", bad.End)
	s.cursor.skip(at, bad.End, bad.Epoch, time.Now())
	s.cursor.publish()
	stopConsuming(s.client, at)
	consume(s.client, kclient.Offsets{at: bad.End}, s.cursor.epochs)
	return true
}
