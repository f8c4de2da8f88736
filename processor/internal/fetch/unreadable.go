package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/wait"
)

// UnreadableBatch is a batch of records that no attempt can read: the batch is damaged, is too large once it is
// decompressed, or has an unknown codec or unknown attributes.
type UnreadableBatch struct {
	First, Next int64     // offset of its first record, and the offset after its last record
	Timestamp   time.Time // the timestamp of its newest record, according to the batch's header
	Epoch       int32     // its leader epoch; window.NoEpoch if the header cannot be trusted
	Bytes       []byte    // the batch as it is stored in Kafka
	Intact      bool      // the checksum proves that these are the bytes that were written
	Reason      error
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
// (such as readAround) in a new goroutine. The polling goroutine calls startAround
// between two polls, or after a poll that returned this partition.
func (r *Reader) startAround(ctx context.Context, s *Subscription, read func(context.Context)) {
	if s.around {
		return
	}
	s.around = true
	r.stopConsuming(s)
	r.around.Go(func() { read(ctx) })
}

// suspectAfter is how long a task waits for records that are known to
// exist. After that time, the partition is read with single requests.
const suspectAfter = 5 * time.Second

// Expect is the watchdog of a subscription. The task calls it regularly while it knows of records that it has not got.
// The argument says since when it knows of them, and may be zero.
func (s *Subscription) Expect(since time.Time) {
	if min(time.Since(since), time.Since(s.activeAt)) >= suspectAfter {
		s.fetchDirectly()
	}
}

// fetchDirectly makes the reader read a partition with single requests for a while. It is called when no records arrive
// although the partition has unread records. That is rare: the client can forget a partition that is added while
// another partition is being removed.
func (s *Subscription) fetchDirectly() {
	s.activeAt = time.Now()
	s.r.mu.Lock()
	defer s.r.mu.Unlock()
	s.r.queue = append(s.r.queue, func(ctx context.Context) {
		s.r.mu.Lock()
		current := s.r.subs[s.At] == s
		s.r.mu.Unlock()
		if current {
			s.r.startAround(ctx, s, s.readAround)
		}
	})
	s.r.wake()
}

// readAround reads a partition with single requests, since the client never gets past a
// batch that it cannot read. readAround delivers such a batch as an UnreadableBatch. It gives the
// partition back to the client at the partition's end, or as soon as a request for
// maxStretch bytes has returned no unreadable batch.
func (s *Subscription) readAround(ctx context.Context) {
	isLargest := func(_ *Fetched, size int32) bool { return size == maxStretch }
	if err := s.readStretches(ctx, maxStretch, isLargest); err != nil {
		s.push(Fetched{Err: err})
		return
	}
	s.returnToClient()
}

// readStretches reads a partition with requests that grow to the given size, and pushes their results. It ends at the
// partition's end, when the partition is no longer read, or when enough reports true of a stretch that was read whole.
func (s *Subscription) readStretches(ctx context.Context, most int32, enough func(f *Fetched, size int32) bool) error {
	s.mu.Lock()
	next, epoch := s.next, s.epoch
	s.mu.Unlock()
	next, leader, err := s.requests().Locate(ctx, next, epoch)
	if err != nil {
		return err
	}
	memory := s.r.Memory.share() // so that it claims nothing of the fetch that the client is decoding
	least := min(minStretch, most)
	for size, refused := least, false; s.waitForTask(ctx, maxFetches); {
		if refused && memory.exhausted() {
			wait.Sleep(ctx, memoryPause)
			continue
		}
		f, after, err := s.requests().ReadStretch(ctx, leader, next, size, memory)
		f.memory = memory.claim()
		s.push(f)
		refused = errors.Is(err, ErrNoMemory)
		switch {
		case refused:
		case err != nil:
			return err
		case f.Unreadable != nil:
			size = least
		case after == next || enough(&f, size):
			return nil
		default:
			size = min(2*size, most)
		}
		next = after
	}
	return nil
}

// returnToClient gives the partition back to the client, unless the subscription has ended.
func (s *Subscription) returnToClient() {
	s.mu.Lock()
	from := kgo.NewOffset().At(s.next).WithEpoch(s.epoch)
	s.mu.Unlock()
	s.resumeClient(from)
}

func (s *Subscription) resumeClient(from kgo.Offset) {
	s.r.between(func(context.Context) {
		s.r.mu.Lock()
		current := s.r.subs[s.At] == s
		s.r.mu.Unlock()
		if current {
			s.around = false
			s.r.consume(s.At, from)
		}
	})
}

// waitForTask waits until the task's queue holds fewer than n fetches. While memory is full, the queue must be empty,
// as for the client. It returns false if the partition is no longer read.
func (s *Subscription) waitForTask(ctx context.Context, n int) bool {
	for {
		s.mu.Lock()
		closed, room := s.closed, len(s.queue) == 0 || len(s.queue) < n && !s.r.Memory.full()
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

// ReadStretch reads a partition with one request. The parameter size is the approximate limit in bytes. ReadStretch
// stops early at the first batch that cannot be read. It returns the offset to continue at.
func (r Requests) ReadStretch(
	ctx context.Context, from Source, next int64, size int32, memory *Memory,
) (Fetched, int64, error) {
	got, err := r.Fetch(ctx, from, next, size)
	if err != nil {
		return Fetched{}, next, err
	}
	got.RecordBatches = recordbatch.TrimSkipped(got.RecordBatches, next)
	if at, reason := r.firstRefused(got.RecordBatches); at == 0 {
		b := firstBatch(got, next, from, reason)
		return Fetched{Unreadable: b, next: b.Next, epoch: b.Epoch}, b.Next, nil
	} else if at > 0 {
		got.RecordBatches = got.RecordBatches[:at]
	}
	opts := kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true, Offset: next, IsolationLevel: kgo.ReadCommitted(),
		Topic: r.At.Topic, Partition: r.At.Partition,
	}
	decompressor := &refusalWatch{memory: memory}
	read, after := kgo.ProcessFetchPartition(opts, got, decompressor, memory.addUncompressed)
	f := Fetched{Records: read.Records, stable: got.LastStableOffset}
	if after > next {
		f.next, f.epoch = after, recordbatch.EpochBefore(got.RecordBatches, after)
	}
	stuck := after == next && len(got.RecordBatches) > 0
	switch {
	case decompressor.refused:
		return f, after, ErrNoMemory
	case after == next && unreadable(read.Err), read.Err == nil && stuck:
		b := firstBatch(got, next, from, reasonOf(read.Err))
		f.Unreadable, f.next, f.epoch, after = b, b.Next, b.Epoch, b.Next
	case !unreadable(read.Err):
		return f, after, read.Err
	}
	return f, after, nil
}

// firstRefused returns the position of the first batch of a response that the client must not decode, and the reason.
// The position is -1 if there is none.
func (r Requests) firstRefused(response []byte) (at int, reason error) {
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
	errBatchTooLarge = fmt.Errorf("the record batch has more than %d MiB once decompressed, or its records take more than %d MiB of memory",
		maxBatchInflated>>20, maxBatchMemory>>20)
	errBatchBehind   = errors.New("the record batch ends before the offset that was requested")
	errBatchFormat   = errors.New("the record batch has an unknown format")
	errBatchReserved = errors.New("the record batch has unknown attributes")
)

func reasonOf(err error) error {
	switch {
	case err == nil:
		return errBatchBehind
	case errors.Is(err, kgo.ErrMaxDecompress):
		return errBatchTooLarge
	}
	return cmp.Or(errors.Unwrap(err), err) // without the client's advice to call SetOffsets
}

// firstBatch describes the first batch of a response to a fetch at the offset next, which cannot be read.
func firstBatch(got *kmsg.FetchResponseTopicPartition, next int64, from Source, reason error) *UnreadableBatch {
	u := recordbatch.Describe(got.RecordBatches, next, got.HighWatermark, from.epoch)
	return &UnreadableBatch{
		First: u.First, Next: u.End, Timestamp: u.Timestamp, Epoch: u.Epoch, Bytes: u.Bytes, Intact: u.Intact,
		Reason: reason,
	}
}
