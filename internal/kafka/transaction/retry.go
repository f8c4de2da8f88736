package transaction

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/wait"
)

const (
	// The pause between two tries doubles from leastPause to mostPause. The first pause
	// is short: a coordinator needs only milliseconds to finish the previous transaction.
	leastPause = 5 * time.Millisecond
	mostPause  = 250 * time.Millisecond
	// unknownFor is how long the error "unknown topic" is retried. Brokers learn of a new topic
	// within that time, so a topic that stays unknown for longer is assumed to be deleted.
	unknownFor = 2 * time.Second
	// askAny waits askAnotherAfter for an answer before it asks another broker. It sends at most mostAsked requests.
	askAnotherAfter = 250 * time.Millisecond
	mostAsked       = 3
)

// progress wraps the error of a try that failed after doing some of the work.
type progress struct{ error }

func (p progress) Unwrap() error { return p.error }

// retry calls the function try until a call succeeds or fails for good, or until ctx is done. If ctx is done, the
// result wraps both ctx's error and the error that caused the last retry. But if the interrupted try had made progress,
// retry returns only the error of that try.
func retry(ctx context.Context, try func() error) error {
	var before error
	var unknownSince time.Time
	for pause := leastPause; ; pause = min(2*pause, mostPause) {
		err := try()
		if _, further := errors.AsType[progress](err); further {
			before, pause = nil, leastPause
		}
		if !unknown(before) {
			unknownSince = time.Now()
		}
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil && before != nil:
			return fmt.Errorf("%w: %w", ctx.Err(), before)
		case ctx.Err() != nil, !retriable(err), unknown(err) && time.Since(unknownSince) >= unknownFor:
			return err
		}
		before = err
		if !wait.Sleep(ctx, pause) {
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
	}
}

// retriable reports whether another try may succeed. Every connection failure is retriable.
func retriable(err error) bool {
	if errors.Is(err, markers.ErrOpen) {
		return false
	}
	if answer, ok := errors.AsType[*kerr.Error](err); ok {
		return answer == kerr.ConcurrentTransactions ||
			answer.Retriable && answer != kerr.CorruptMessage && !errors.Is(err, errReplaced)
	}
	return !errors.Is(err, kgo.ErrClientClosed) && !errors.Is(err, ErrLostEnd)
}

// Fenced reports whether a transaction may have failed because another producer had
// taken over its transactional id.
func Fenced(err error) bool {
	for _, e := range []error{
		kerr.ProducerFenced, kerr.InvalidProducerEpoch, kerr.InvalidTxnState, kerr.InvalidProducerIDMapping,
		kerr.ConcurrentTransactions, kerr.TransactionAbortable, kerr.UnknownProducerID,
		kerr.UnknownServerError, // Kafka's answer to a commit that arrives while it is fencing the producer
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

func unknown(err error) bool {
	return errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.UnknownTopicID)
}

// askAny sends a request that any broker can answer. The client picks the brokers in turn, and
// one of them may hang. So askAny sends another request if there is no
// answer within askAnotherAfter, and returns the first answer that arrives.
func askAny[R any](ctx context.Context, ask func(context.Context) (R, error)) (resp R, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		resp R
		err  error
	}
	answers := make(chan answer, mostAsked)
	for asked := 0; ; asked++ {
		if asked < mostAsked {
			go func() {
				resp, err := ask(ctx)
				answers <- answer{resp, err}
			}()
		}
		select {
		case a := <-answers:
			return a.resp, a.err
		case <-time.After(askAnotherAfter):
		}
	}
}
