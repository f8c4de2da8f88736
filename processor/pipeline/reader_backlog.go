package pipeline

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The Kafka client allocates an object for each fetched record. The object is four times as large as a like. While
// a backlog is read, allocating these objects costs more than the counting itself. So a partition that is far
// behind is read with single requests instead: the processor sends its own fetch requests, and bypasses the
// client's consumer (see the type requests). The fetched batches stay encoded until the task takes them, and are
// then decoded into a few reused records. All special cases are left to the client: compression, aborted
// transactions, damaged batches, and all errors.

const (
	// backlogFrom is how many offsets a partition must be behind before it is read with single requests.
	backlogFrom = 50_000
	// backlogAtStart replaces backlogFrom for a new subscription. It is lower, because the client has not begun to
	// read the partition, and so need not be interrupted.
	backlogAtStart = 5_000
	// backlogAhead is how many responses may wait for the task.
	backlogAhead = 2
	// backlogPause is how long a partition is left to the Kafka client after a single request for it has failed.
	backlogPause = time.Minute
)

// subscribeBriefly is like subscribe, but the kgo.Record structs of a fetch may be reused once the
// task takes the next fetch. The bytes of the records' keys and values stay valid.
// The argument unread estimates how many offsets wait to be read; it is 0 if that is not known.
func (r *reader) subscribeBriefly(topic string, partition int32, from kgo.Offset, unread int64) *subscription {
	return r.open(topic, partition, from, true, unread)
}

// farBehind reports whether the client's last fetch shows that the partition is so far behind
// that single requests should take over. The polling goroutine calls it.
func (s *subscription) farBehind(p *kgo.FetchPartition) bool {
	return p.Err == nil && len(p.Records) > 0 &&
		p.LastStableOffset-p.Records[len(p.Records)-1].Offset >= backlogFrom && s.mayReadBacklog()
}

// mayReadBacklog reports whether [subscription.readBacklog] is allowed to read the partition.
func (s *subscription) mayReadBacklog() bool {
	left, found := s.r.leftToClient.Load(s.at)
	return s.brief && !s.r.inZone && (!found || time.Since(left.(time.Time)) >= backlogPause)
}

// leaveToClient turns off [subscription.readBacklog] for the partition until backlogPause has passed. This also applies
// to later subscriptions of the partition.
func (s *subscription) leaveToClient() { s.r.leftToClient.Store(s.at, time.Now()) }

// readBacklog reads a partition to its end with single requests, and then
// gives the partition back to the client.
func (s *subscription) readBacklog(ctx context.Context) {
	s.mu.Lock()
	next, epoch := s.next, s.epoch
	s.mu.Unlock()
	_, leader, err := s.requests().locate(ctx, next, epoch)
	for end := next + 1; err == nil && next < end; {
		ahead := backlogAhead
		if s.r.memory.full() {
			ahead = 1 // like the client, fetch only if no other response waits for the task
		}
		if !s.waitForTask(ctx, ahead) {
			return
		}
		var got plainBatches
		if got, end, err = s.fetchPlain(ctx, leader, next); err == nil {
			next = got.next
			s.r.memory.held.Add(int64(len(got.bytes)))
			s.push(fetched{batches: got, memory: int64(len(got.bytes))})
		}
	}
	if err != nil {
		s.leaveToClient()
	}
	s.readOn(next)
}

// fetchPlain fetches plain batches, starting at the given offset. It also
// returns the last stable offset.
func (s *subscription) fetchPlain(ctx context.Context, leader source, next int64) (plainBatches, int64, error) {
	got, err := s.requests().fetch(ctx, leader, next, s.r.fetch)
	if err != nil {
		return plainBatches{}, 0, err
	}
	batches := cutPlain(got.RecordBatches, next)
	if got.ErrorCode != 0 || len(got.AbortedTransactions) > 0 || batches.next <= next {
		return plainBatches{}, 0, errNotSimple
	}
	return batches, got.LastStableOffset, nil
}

// decode returns the next records of the batches that the task has taken. The caller holds mu.
func (s *subscription) decode() fetched {
	records, err := s.decoder.next(s.at)
	if err != nil {
		s.leaveToClient() // the error ends the task's attempt; the next attempt reads with the client
	}
	if s.decoder.more() || len(s.queue) > 0 {
		s.signal()
	}
	return fetched{records: records, err: err}
}
