package fetch

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/loan"
	"distributed-counter/processor/internal/health"
)

// Subscription holds the records of one partition, for one task.
type Subscription struct {
	r     *Reader
	At    health.TopicPartition
	brief bool // see SubscribeBriefly
	// Ready is signaled whenever [Subscription.Take] may have records or an error to return.
	Ready chan struct{}
	// room is signaled when the task has taken a fetch, or has closed the subscription.
	room chan struct{}
	// around is true while the partition is read with single requests instead of by the client. Only the polling
	// goroutine uses this field.
	around bool
	// activeAt is when the task last took or processed records, or asked for single requests. Only the task uses it.
	activeAt time.Time
	lent     loan.Book     // the records that the task took last, if the subscription is brief
	spent    []*kgo.Record // their originals; only the task uses them

	mu      sync.Mutex // guards the fields below; never held together with the reader's mu
	queue   []Fetched
	decoder decoder // holds the undecoded rest of the batches that the task has taken
	next    int64   // the offset after what was pushed last
	epoch   int32   // leader epoch of the batch before that offset, or window.NoEpoch
	taken   int64   // memory of the fetch that the task is processing, in bytes
	paused  bool
	closed  bool
}

// Failed returns the fetch's error, prefixed with the topic and the partition.
func (s *Subscription) Failed(f Fetched) error {
	if f.Err == nil {
		return nil
	}
	return fmt.Errorf("read %s/%d: %w", s.At.Topic, s.At.Partition, f.Err)
}

// A Fetched value holds what one poll returned for one partition: records, a batch that
// cannot be read, or an error. If it holds several of these, the task must handle them in that order.
type Fetched struct {
	Records    []*kgo.Record
	batches    plainBatches // encoded records from readBacklog, which the method take decodes
	Unreadable *UnreadableBatch
	Err        error
	memory     int64 // how much to release once the task has processed the fetch
	// After a single request, next is the offset to continue at, and epoch is the leader epoch of the batch before it,
	// which may be later than that of the last record. If next is 0, neither is set.
	next  int64
	epoch int32
	// stable is the partition's last stable offset, after a single request.
	stable int64
}

func (f *Fetched) empty() bool {
	return len(f.Records) == 0 && len(f.batches.bytes) == 0 && f.Unreadable == nil && f.Err == nil
}

func (s *Subscription) push(f Fetched) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch n := len(f.Records); {
	case f.next > 0:
		s.next, s.epoch = f.next, f.epoch
	case len(f.batches.bytes) > 0:
		s.next, s.epoch = f.batches.next, f.batches.epoch
	case n > 0:
		s.next, s.epoch = f.Records[n-1].Offset+1, f.Records[n-1].LeaderEpoch
	}
	if s.closed || f.empty() {
		s.r.Memory.Release(f.memory)
		return
	}
	s.queue = append(s.queue, f)
	if (len(s.queue) >= maxFetches || s.r.Memory.full()) && !s.paused {
		s.paused = true
		s.r.cl.PauseFetchPartitions(s.partitions())
	}
	s.Signal()
}

func (s *Subscription) Signal() { wake(s.Ready) }

// wake sends on a channel, unless the channel is full.
func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Take returns the oldest fetch in the queue, or an empty fetch if the queue is empty.
// It also releases the memory of the previous fetch, as [Subscription.Processed] does.
func (s *Subscription) Take() Fetched {
	s.lent.End()
	for _, r := range s.spent {
		r.Recycle() // does nothing unless the reader reuses records
	}
	f := s.take()
	if s.brief {
		s.spent = f.Records
		f.Records = loan.Structs(&s.lent, f.Records)
	}
	return f
}

func (s *Subscription) take() Fetched {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decoder.more() {
		return s.decode()
	}
	s.release()
	if len(s.queue) == 0 {
		return Fetched{}
	}
	f := s.queue[0]
	s.taken, s.activeAt = f.memory, time.Now()
	s.queue = append(s.queue[:0], s.queue[1:]...)
	if len(s.queue) > 0 {
		s.Signal()
	}
	if s.paused && (len(s.queue) == 0 || len(s.queue) < maxFetches/2 && !s.r.Memory.full()) {
		s.paused = false
		s.r.cl.ResumeFetchPartitions(s.partitions())
	}
	wake(s.room)
	if len(f.batches.bytes) > 0 {
		s.decoder.batches = f.batches
		return s.decode()
	}
	return f
}

// Processed is called when the task no longer needs the records that it took
// last. If the whole fetch has been decoded, processed releases the fetch's memory.
func (s *Subscription) Processed() {
	s.activeAt = time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.decoder.more() {
		s.release()
	}
}

// release releases the memory of the last fetch. The caller holds mu.
func (s *Subscription) release() {
	s.r.Memory.Release(s.taken)
	s.taken = 0
}

// Wait waits for a fetch and returns it. It must be called only if the partition has more records to read.
func (s *Subscription) Wait(ctx context.Context) (Fetched, error) {
	for {
		if f := s.Take(); !f.empty() {
			return f, nil
		}
		select {
		case <-s.Ready:
		case <-time.After(suspectAfter):
			s.fetchDirectly()
		case <-ctx.Done():
			return Fetched{}, ctx.Err()
		case <-s.r.Done:
			return Fetched{}, context.Canceled
		}
	}
}

// Close stops reading the partition. It may be called twice.
func (s *Subscription) Close() {
	s.mu.Lock()
	closed := s.closed
	s.release()
	for _, f := range s.queue {
		s.r.Memory.Release(f.memory)
	}
	s.closed, s.queue, s.decoder = true, nil, decoder{}
	wake(s.room)
	s.mu.Unlock()
	if closed {
		return
	}
	s.r.between(func(context.Context) {
		s.r.mu.Lock()
		delete(s.r.subs, s.At)
		s.r.mu.Unlock()
		s.r.stopConsuming(s)
		s.r.cl.ResumeFetchPartitions(s.partitions())
	})
}

func (s *Subscription) partitions() map[string][]int32 {
	return map[string][]int32{s.At.Topic: {s.At.Partition}}
}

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

// SubscribeBriefly is like subscribe, but the kgo.Record structs of a fetch may be reused once the
// task takes the next fetch. The bytes of the records' keys and values stay valid.
// The argument unread estimates how many offsets wait to be read; it is 0 if that is not known.
func (r *Reader) SubscribeBriefly(topic string, partition int32, from kgo.Offset, unread int64) *Subscription {
	return r.open(topic, partition, from, true, unread)
}

// farBehind reports whether the client's last fetch shows that the partition is so far behind
// that single requests should take over. The polling goroutine calls it.
func (s *Subscription) farBehind(p *kgo.FetchPartition) bool {
	return p.Err == nil && len(p.Records) > 0 &&
		p.LastStableOffset-p.Records[len(p.Records)-1].Offset >= backlogFrom && s.mayReadBacklog()
}

// mayReadBacklog reports whether [Subscription.readBacklog] is allowed to read the partition.
func (s *Subscription) mayReadBacklog() bool {
	left, found := s.r.leftToClient.Load(s.At)
	return s.brief && !s.r.inZone && (!found || time.Since(left.(time.Time)) >= backlogPause)
}

// leaveToClient turns off [Subscription.readBacklog] for the partition until backlogPause has passed. This also applies
// to later subscriptions of the partition.
func (s *Subscription) leaveToClient() { s.r.leftToClient.Store(s.At, time.Now()) }

// readBacklog reads a partition to its end with single requests, and then
// gives the partition back to the client.
func (s *Subscription) readBacklog(ctx context.Context) {
	s.mu.Lock()
	next, epoch := s.next, s.epoch
	s.mu.Unlock()
	_, leader, err := s.requests().Locate(ctx, next, epoch)
	for end := next + 1; err == nil && next < end; {
		if !s.waitForTask(ctx, backlogAhead) {
			return
		}
		var got plainBatches
		if got, end, err = s.fetchPlain(ctx, leader, next); err == nil {
			next = got.next
			s.r.Memory.held.Add(int64(len(got.bytes)))
			s.push(Fetched{batches: got, memory: int64(len(got.bytes))})
		}
	}
	if err != nil {
		s.leaveToClient()
	}
	s.returnToClient()
}

// readWithinMemory reads a partition to its end with single requests, each of which waits for memory. The client
// cannot wait for that: it would fetch the refused batch again after a backoff that grows to seconds.
func (s *Subscription) readWithinMemory(ctx context.Context) {
	// After an error, the client finds the new leader, or reports the error itself.
	_ = s.readStretches(ctx, s.r.fetch, func(f *Fetched, _ int32) bool { return f.next >= f.stable })
	s.returnToClient()
}

// fetchPlain fetches plain batches, starting at the given offset. It also
// returns the last stable offset.
func (s *Subscription) fetchPlain(ctx context.Context, leader Source, next int64) (plainBatches, int64, error) {
	got, err := s.requests().Fetch(ctx, leader, next, s.r.fetch)
	if err != nil {
		return plainBatches{}, 0, err
	}
	batches := cutPlain(got.RecordBatches, next, got.AbortedTransactions...)
	if got.ErrorCode != 0 || batches.next <= next {
		return plainBatches{}, 0, ErrNotSimple
	}
	return batches, got.LastStableOffset, nil
}

// decode returns the next records of the batches that the task has taken. The caller holds mu.
func (s *Subscription) decode() Fetched {
	records, err := s.decoder.next(s.At)
	if err != nil {
		s.leaveToClient() // the error ends the task's attempt; the next attempt reads with the client
	}
	if s.decoder.more() || len(s.queue) > 0 {
		s.Signal()
	}
	return Fetched{Records: records, Err: err}
}
