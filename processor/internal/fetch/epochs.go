package fetch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// epochs knows whether the brokers answer OffsetForLeaderEpoch, without which no leader epoch can be checked.
type epochs struct {
	lacking  atomic.Bool // they do not offer the request
	refusals features.Refusals
	log      *slog.Logger // may be nil
}

// findEpochs finds out whether the brokers can say where a leader epoch ends. Nothing waits for the answer: if they
// cannot, a task that asks them too early fails once, and begins again.
func (c *Cluster) findEpochs(ctx context.Context) {
	for {
		asked, cancel := context.WithTimeout(ctx, health.RequestTimeout)
		offered, err := features.Ask(asked, c.Client)
		cancel()
		if err == nil {
			c.Reader.epochs.lacking.Store(!offered.Has(kmsg.OffsetForLeaderEpoch))
			return
		}
		if !wait.Sleep(ctx, health.MaxBackoff) {
			return
		}
	}
}

// EpochEnd returns where a leader epoch ends, or where an earlier one does if the partition has no record of that
// epoch. The offset is -1 if the broker does not know, or lacks or refuses the request.
func (r Requests) EpochEnd(ctx context.Context, epoch int32) (kgo.EpochOffset, error) {
	unknown := kgo.EpochOffset{Epoch: window.NoEpoch, Offset: -1}
	if r.epochs.lacking.Load() {
		return unknown, nil
	}
	end, err := r.askEpochEnd(ctx, epoch)
	if errors.Is(err, features.ErrRefused) {
		return unknown, nil
	}
	return end, err
}

func (r Requests) askEpochEnd(ctx context.Context, epoch int32) (kgo.EpochOffset, error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	end, err := r.epochs.refusals.EpochEnd(ctx, r.cl, r.At.Topic, r.At.Partition, epoch)
	if errors.Is(err, features.ErrRefused) && r.epochs.log != nil {
		r.epochs.refusals.Warn(r.epochs.log, kmsg.OffsetForLeaderEpoch, err)
	}
	if err != nil {
		err = fmt.Errorf("ask for the end of epoch %d of %s/%d: %w", epoch, r.At.Topic, r.At.Partition, err)
	}
	return end, err
}

// skipRefusedCheck handles an error of the client that may be a refusal. The client does not say which request has
// failed, and would try forever to check an epoch. If the brokers refuse that check, the client reads on without it.
// Otherwise the task gets the error.
func (s *Subscription) skipRefusedCheck(ctx context.Context, failure error) {
	s.mu.Lock()
	next, epoch := s.next, s.epoch
	s.mu.Unlock()
	if epoch != window.NoEpoch {
		if _, err := s.requests().askEpochEnd(ctx, epoch); errors.Is(err, features.ErrRefused) {
			s.resumeClient(kgo.NewOffset().At(next))
			return
		}
	}
	s.push(Fetched{Err: failure})
}
