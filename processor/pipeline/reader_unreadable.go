package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
)

// unreadableBatch is a batch of records that no attempt can read: the batch is damaged, is too large once it is
// decompressed, or has an unknown codec or unknown attributes.
type unreadableBatch struct {
	first, next int64     // offset of its first record, and the offset after its last record
	timestamp   time.Time // the timestamp of its newest record, according to the batch's header
	epoch       int32     // its leader epoch; window.NoEpoch if the header cannot be trusted
	bytes       []byte    // the batch as it is stored in Kafka
	intact      bool      // the checksum proves that these are the bytes that were written
	reason      error
}

// unreadable reports whether a fetch failed because of the bytes that it received, not
// because of the broker or the connection to it.
func unreadable(err error) bool {
	var answer *kerr.Error
	var loss *kgo.ErrDataLoss
	return err != nil && !errors.As(err, &answer) && !errors.As(err, &loss) &&
		!errors.Is(err, kgo.ErrClientClosed) && !errors.Is(err, context.Canceled)
}

// minStretch and maxStretch bound the bytes that a single request asks for. The
// response has at least one whole batch, however large it is.
const (
	minStretch = 64 << 10
	maxStretch = 1 << 20
)

// startAround stops the client from reading a partition, and runs the given function
// (readAround or readBacklog) in a new goroutine. The polling goroutine calls startAround
// between two polls, or after a poll that returned this partition.
func (r *reader) startAround(ctx context.Context, s *subscription, read func(context.Context)) {
	if s.around {
		return
	}
	s.around = true
	r.cl.RemoveConsumePartitions(s.partitions())
	r.around.Go(func() { read(ctx) })
}

// suspectAfter is how long a task waits for records that are known to
// exist. After that time, the partition is read with single requests.
const suspectAfter = 5 * time.Second

// suspect makes the reader read a partition with single requests for a while. It is called when no records arrive
// although the partition has unread records. That happens if a batch has fewer records than its header states: the
// client requests the batch again forever, without an error. There is a second, rare cause: the client can forget a
// partition that is added while another partition is being removed.
func (s *subscription) suspect() {
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	s.r.queue = append(s.r.queue, func(ctx context.Context) {
		s.r.mu.Lock()
		current := s.r.subs[s.at] == s
		s.r.mu.Unlock()
		if current {
			s.r.startAround(ctx, s, s.readAround)
		}
	})
	s.r.wake()
}

// readAround reads a partition with single requests, since the client never gets past a
// batch that it cannot read. readAround delivers such a batch as an unreadableBatch. It gives the
// partition back to the client at the partition's end, or as soon as a request for
// maxStretch bytes has returned no unreadable batch.
func (s *subscription) readAround(ctx context.Context) {
	s.mu.Lock()
	next, epoch := s.next, s.epoch
	s.mu.Unlock()
	next, leader, err := s.requests().locate(ctx, next, epoch)
	for size := int32(minStretch); err == nil; {
		if !s.waitForTask(ctx, maxFetches) {
			return
		}
		var f fetched
		from := next
		f, next, err = s.requests().readStretch(ctx, leader, next, size, s.r.memory)
		f.memory = s.r.memory.claim() // do not leave this to the next poll, which may not return for a long time
		switch {
		case errors.Is(err, errNoMemory):
			err = nil
			s.push(f) // next may have advanced past batches without records
			sleep(ctx, memoryPause)
			continue
		case err != nil:
		case f.unreadable != nil:
			size = minStretch
		case next == from || size == maxStretch:
			s.push(f)
			s.readOn(next)
			return
		default:
			size = min(2*size, maxStretch)
		}
		s.push(f)
	}
	s.push(fetched{err: err})
}

// readOn gives the partition back to the client.
func (s *subscription) readOn(next int64) {
	s.mu.Lock()
	from := kgo.NewOffset().At(next).WithEpoch(s.epoch)
	s.mu.Unlock()
	s.r.between(func(context.Context) {
		s.r.mu.Lock()
		current := s.r.subs[s.at] == s
		s.r.mu.Unlock()
		if current {
			s.around = false
			s.r.cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{s.at.topic: {s.at.partition: from}})
		}
	})
}

// waitForTask waits until the task's queue holds fewer than n fetches. It returns false
// if the partition is no longer read.
func (s *subscription) waitForTask(ctx context.Context, n int) bool {
	for {
		s.mu.Lock()
		closed, room := s.closed, len(s.queue) < n
		s.mu.Unlock()
		if closed || ctx.Err() != nil {
			return false
		}
		if room {
			return true
		}
		select {
		case <-s.room:
		case <-ctx.Done():
		}
	}
}

// readStretch reads a partition with one request. The parameter size is the approximate limit in bytes. readStretch
// stops early at the first batch that cannot be read. It returns the offset to continue at.
func (r requests) readStretch(
	ctx context.Context, from source, next int64, size int32, memory *readerMemory,
) (fetched, int64, error) {
	got, err := r.fetch(ctx, from, next, size)
	if err != nil {
		return fetched{}, next, err
	}
	got.RecordBatches = recordbatch.TrimSkipped(got.RecordBatches, next)
	if at, reason := r.firstRefused(got.RecordBatches); at == 0 {
		b := firstBatch(got, next, from, reason)
		return fetched{unreadable: b, next: b.next, epoch: b.epoch}, b.next, nil
	} else if at > 0 {
		got.RecordBatches = got.RecordBatches[:at]
	}
	opts := kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true, Offset: next, IsolationLevel: kgo.ReadCommitted(),
		Topic: r.at.topic, Partition: r.at.partition,
	}
	read, after := kgo.ProcessFetchPartition(opts, got, memory, nil)
	f := fetched{records: read.Records}
	if after > next {
		f.next, f.epoch = after, recordbatch.EpochBefore(got.RecordBatches, after)
	}
	stuck := after == next && len(got.RecordBatches) > 0 // fewer records than the header states
	switch {
	case errors.Is(read.Err, errNoMemory):
		return f, after, errNoMemory
	case after == next && unreadable(read.Err), read.Err == nil && stuck:
		b := firstBatch(got, next, from, reasonOf(read.Err))
		f.unreadable, f.next, f.epoch, after = b, b.next, b.epoch, b.next
	case !unreadable(read.Err):
		return f, after, read.Err
	}
	return f, after, nil
}

// firstRefused returns the position of the first batch of a response that the client must not decode, and the reason.
// The position is -1 if there is none.
func (r requests) firstRefused(response []byte) (at int, reason error) {
	for raw, rest := recordbatch.Cut(response); raw != nil; raw, rest = recordbatch.Cut(rest) {
		switch {
		case recordbatch.UnknownFormat(raw):
			return at, errBatchFormat
		case r.strict && recordbatch.Reserved(raw):
			return at, errBatchReserved
		}
		at += len(raw)
	}
	return -1, nil
}

var (
	errBatchTooLarge = fmt.Errorf("the batch has more than %d MiB once decompressed, or its records take more than %d MiB of memory",
		maxBatchInflated>>20, maxBatchMemory>>20)
	errBatchCut      = errors.New("the batch has fewer records than its header states")
	errBatchFormat   = errors.New("the batch has an unknown format")
	errBatchReserved = errors.New("the batch has unknown attributes")
)

func reasonOf(err error) error {
	switch {
	case err == nil:
		return errBatchCut
	case errors.Is(err, kgo.ErrMaxDecompress):
		return errBatchTooLarge
	}
	return err
}

// firstBatch describes the first batch of a response to a fetch at the offset next, which cannot be read.
func firstBatch(got *kmsg.FetchResponseTopicPartition, next int64, from source, reason error) *unreadableBatch {
	u := recordbatch.Describe(got.RecordBatches, next, got.HighWatermark, from.epoch)
	return &unreadableBatch{
		first: u.First, next: u.End, timestamp: u.Timestamp, epoch: u.Epoch, bytes: u.Bytes, intact: u.Intact,
		reason: reason,
	}
}
