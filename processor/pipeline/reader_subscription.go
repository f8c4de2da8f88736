package pipeline

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// subscription holds the records of one partition, for one task.
type subscription struct {
	r     *reader
	at    topicPartition
	brief bool // see subscribeBriefly
	// ready is signaled whenever [subscription.take] may have records or an error to return.
	ready chan struct{}
	// room is signaled when the task has taken a fetch, or has closed the subscription.
	room chan struct{}
	// around is true while the partition is read with single requests instead of by the client. Only the polling
	// goroutine uses this field.
	around bool

	mu      sync.Mutex // guards the fields below; never held together with the reader's mu
	queue   []fetched
	decoder decoder // holds the undecoded rest of the batches that the task has taken
	next    int64   // the offset after what was pushed last
	epoch   int32   // leader epoch of the batch before that offset, or window.NoEpoch
	taken   int64   // memory of the fetch that the task is processing, in bytes
	paused  bool
	closed  bool
}

// failed returns the fetch's error, prefixed with the topic and the partition.
func (s *subscription) failed(f fetched) error {
	if f.err == nil {
		return nil
	}
	return fmt.Errorf("read %s/%d: %w", s.at.topic, s.at.partition, f.err)
}

// A fetched value holds what one poll returned for one partition: records, a batch that
// cannot be read, or an error. If it holds several of these, the task must handle them in that order.
type fetched struct {
	records    []*kgo.Record
	batches    plainBatches // encoded records from readBacklog, which the method take decodes
	unreadable *unreadableBatch
	err        error
	memory     int64 // how much to release once the task has processed the fetch
	// After a single request, next is the offset to continue at, and epoch is the leader epoch of the batch before it,
	// which may be later than that of the last record. If next is 0, neither is set.
	next  int64
	epoch int32
}

func (f *fetched) empty() bool {
	return len(f.records) == 0 && len(f.batches.bytes) == 0 && f.unreadable == nil && f.err == nil
}

func (s *subscription) push(f fetched) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch n := len(f.records); {
	case f.next > 0:
		s.next, s.epoch = f.next, f.epoch
	case len(f.batches.bytes) > 0:
		s.next, s.epoch = f.batches.next, f.batches.epoch
	case n > 0:
		s.next, s.epoch = f.records[n-1].Offset+1, f.records[n-1].LeaderEpoch
	}
	if s.closed || f.empty() {
		s.r.memory.release(f.memory)
		return
	}
	s.queue = append(s.queue, f)
	if (len(s.queue) >= maxFetches || s.r.memory.full()) && !s.paused {
		s.paused = true
		s.r.cl.PauseFetchPartitions(s.partitions())
	}
	s.signal()
}

func (s *subscription) signal() { wake(s.ready) }

// wake sends on a channel, unless the channel is full.
func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take returns the oldest fetch in the queue, or an empty fetch if the queue is empty.
// It also releases the memory of the previous fetch, as [subscription.processed] does.
func (s *subscription) take() fetched {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.decoder.more() {
		return s.decode()
	}
	s.release()
	if len(s.queue) == 0 {
		return fetched{}
	}
	f := s.queue[0]
	s.taken = f.memory
	s.queue = append(s.queue[:0], s.queue[1:]...)
	if len(s.queue) > 0 {
		s.signal()
	}
	if s.paused && (len(s.queue) == 0 || len(s.queue) < maxFetches/2 && !s.r.memory.full()) {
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

// processed is called when the task no longer needs the records that it took
// last. If the whole fetch has been decoded, processed releases the fetch's memory.
func (s *subscription) processed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.decoder.more() {
		s.release()
	}
}

// release releases the memory of the last fetch. The caller holds mu.
func (s *subscription) release() {
	s.r.memory.release(s.taken)
	s.taken = 0
}

// wait waits for a fetch and returns it. It must be called only if the partition has more records to read.
func (s *subscription) wait(ctx context.Context) (fetched, error) {
	for {
		if f := s.take(); !f.empty() {
			return f, nil
		}
		select {
		case <-s.ready:
		case <-time.After(suspectAfter):
			s.suspect()
		case <-ctx.Done():
			return fetched{}, ctx.Err()
		case <-s.r.done:
			return fetched{}, context.Canceled
		}
	}
}

// close stops reading the partition. It may be called twice.
func (s *subscription) close() {
	s.mu.Lock()
	closed := s.closed
	s.release()
	for _, f := range s.queue {
		s.r.memory.release(f.memory)
	}
	s.closed, s.queue, s.decoder = true, nil, decoder{}
	wake(s.room)
	s.mu.Unlock()
	if closed {
		return
	}
	s.r.between(func(context.Context) {
		s.r.mu.Lock()
		delete(s.r.subs, s.at)
		s.r.mu.Unlock()
		s.r.cl.RemoveConsumePartitions(s.partitions())
		s.r.cl.ResumeFetchPartitions(s.partitions())
	})
}

func (s *subscription) partitions() map[string][]int32 {
	return map[string][]int32{s.at.topic: {s.at.partition}}
}
