package features

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// MayRefuse reports whether an error is a refusal if it lasts. That excludes broken connections, failed logins, and
// whatever a healthy cluster answers, also while leaders or coordinators move.
func MayRefuse(err error) bool {
	answer, ok := errors.AsType[*kerr.Error](err)
	if !ok {
		return false
	}
	switch answer {
	case kerr.ConcurrentTransactions, kerr.RebootstrapRequired,
		kerr.OffsetOutOfRange, kerr.TransactionalIDNotFound, kerr.GroupIDNotFound,
		kerr.SaslAuthenticationFailed, kerr.IllegalSaslState, kerr.UnsupportedSaslMechanism:
		return false
	}
	return !answer.Retriable
}

// ErrRefused marks the error of a request that the brokers refuse for good.
var ErrRefused = errors.New("refused for good")

const (
	// Patience is how long UNKNOWN_SERVER_ERROR must last to be a refusal, since any accident in a broker causes it.
	// It leaves time for other work within the ten seconds of a fence or a commit.
	Patience = 5 * time.Second
	// leastTries is how many tries in a row must fail, with any error.
	leastTries = 3
	// The pause between two tries doubles from leastPause to mostPause.
	leastPause = 10 * time.Millisecond
	mostPause  = 500 * time.Millisecond
)

// Refusals tells refusals of optional requests from accidents. It never skips a request, so a check is back as soon as
// the brokers allow it. The zero value is ready for concurrent use.
type Refusals struct {
	lasting sync.Map // the keys that got UNKNOWN_SERVER_ERROR for all of Patience, and no good answer since
	warned  sync.Map // the keys of which Warn has warned
}

// Ask calls try, which sends a request, and repeats it while its error may be a refusal. If it is one, the result
// wraps [ErrRefused].
func (r *Refusals) Ask(ctx context.Context, key kmsg.Key, try func() error) error {
	var since time.Time // of the first failure
	pause := leastPause
	for tries := 1; ; tries++ {
		err := try()
		if err == nil {
			r.lasting.Delete(key)
		}
		if !MayRefuse(err) {
			return err
		}
		since = cmp.Or(since, time.Now())
		if tries >= leastTries && r.confirm(key, err, since) {
			return fmt.Errorf("%w: %w", ErrRefused, err)
		}
		if !wait.Sleep(ctx, pause) {
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		}
		pause = min(2*pause, mostPause)
	}
}

// confirm reports whether a repeated error has lasted long enough.
func (r *Refusals) confirm(key kmsg.Key, err error, since time.Time) bool {
	if !errors.Is(err, kerr.UnknownServerError) {
		return true
	}
	if time.Since(since) >= Patience {
		r.lasting.Store(key, true)
		return true
	}
	_, known := r.lasting.Load(key)
	return known
}

// Warn logs a refusal, once for each kind of request.
func (r *Refusals) Warn(log *slog.Logger, key kmsg.Key, err error) {
	if _, before := r.warned.LoadOrStore(key, true); !before {
		w := refusal(key, err)
		log.Warn("the brokers refuse an optional request: going on without it", "what", w.What, "remedy", w.Remedy)
	}
}

// Allow is the remedy for a refusal.
const Allow = "allow this user that request, or ask the provider of the brokers to: see docs/reference/brokers.md"

func refusal(key kmsg.Key, err error) Weakness {
	why := err.Error()
	if answer, ok := errors.AsType[*kerr.Error](err); ok {
		why = answer.Message
	}
	what := fmt.Sprintf("the brokers refuse the request %s with %s, so %s", key.Name(), why, consequences[key])
	return Weakness{what, Allow}
}

// EpochEnd asks where a leader epoch ends in a partition. The error wraps [ErrRefused] only if the leader answers
// another request about that partition. Otherwise nothing can be read there anyway, and the check is still due when
// the partition is back.
func (r *Refusals) EpochEnd(
	ctx context.Context, cl *kgo.Client, topic string, partition, epoch int32,
) (kgo.EpochOffset, error) {
	var req kadm.OffsetForLeaderEpochRequest
	req.Add(topic, partition, epoch)
	var found kgo.EpochOffset
	try := func() error {
		ends, err := kadm.NewClient(cl).OffsetForLeaderEpoch(ctx, req)
		end, ok := ends[topic][partition]
		if err == nil && !ok {
			return errNoAnswer
		}
		found = kgo.EpochOffset{Epoch: end.LeaderEpoch, Offset: end.EndOffset}
		return cmp.Or(err, end.Err)
	}
	err := try()
	if !MayRefuse(err) {
		r.lasting.Delete(kmsg.OffsetForLeaderEpoch)
		return found, err
	}
	if _, err := StableOffset(ctx, cl, topic, partition); err != nil {
		return found, err
	}
	err = r.Ask(ctx, kmsg.OffsetForLeaderEpoch, try)
	return found, err
}

var errNoAnswer = errors.New("no answer")

// StableOffset returns the last stable offset of a partition, for which no optional request is needed. Unlike kadm,
// it does not wait for the topic's other partitions.
func StableOffset(ctx context.Context, cl kmsg.Requestor, topic string, partition int32) (int64, error) {
	const latest, readCommitted = -1, 1
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = partition, latest
	req := kmsg.NewPtrListOffsetsRequest()
	req.IsolationLevel = readCommitted
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return 0, err
	}
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return 0, errNoAnswer
	}
	answer := resp.Topics[0].Partitions[0]
	return answer.Offset, kerr.ErrorForCode(answer.ErrorCode)
}
