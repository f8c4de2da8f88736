package kclient

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// BrokerRestart is how long operators' commands wait for a broker that has gone away.
const BrokerRestart = time.Minute

// Lister lists topics and offsets, and asks again while a broker is away. An admin client gives up on a partition
// without a leader at once, and on metadata after four tries, whatever its options say.
type Lister struct {
	Client   *kgo.Client
	Patience func() time.Duration
	// Waiting gets the reason once a question has failed for ten seconds. It may be nil.
	Waiting func(error)
}

// ListerOf returns a Lister that is as patient as a client is with its other requests.
func ListerOf(cl *kgo.Client) Lister {
	limit := cl.OptValue(kgo.RetryTimeoutFn).(func(int16) time.Duration)
	return Lister{Client: cl, Patience: func() time.Duration { return limit(kmsg.Metadata.Int16()) }}
}

func (l Lister) admin() *kadm.Client { return kadm.NewClient(l.Client) }

// Topics describes topics.
func (l Lister) Topics(ctx context.Context, names ...string) (listed kadm.TopicDetails, err error) {
	l.Repeat(ctx, func() error {
		listed, err = l.admin().ListTopics(ctx, names...)
		return err
	})
	return listed, err
}

// Start lists the first offsets.
func (l Lister) Start(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	return l.list(ctx, func() (kadm.ListedOffsets, error) { return l.admin().ListStartOffsets(ctx, topics...) })
}

// Stable lists the last stable offsets.
func (l Lister) Stable(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	return l.list(ctx, func() (kadm.ListedOffsets, error) { return l.admin().ListCommittedOffsets(ctx, topics...) })
}

// End lists the offsets after the last records.
func (l Lister) End(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	return l.list(ctx, func() (kadm.ListedOffsets, error) { return l.admin().ListEndOffsets(ctx, topics...) })
}

// Newest lists the records with the latest timestamps.
func (l Lister) Newest(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	return l.list(ctx, func() (kadm.ListedOffsets, error) { return l.admin().ListMaxTimestampOffsets(ctx, topics...) })
}

// Since lists the first records at or after a time in Unix milliseconds, or the end offset where there is none.
func (l Lister) Since(ctx context.Context, at int64, topics ...string) (kadm.ListedOffsets, error) {
	return l.list(ctx, func() (kadm.ListedOffsets, error) { return ListSince(ctx, l.Client, at, topics...) })
}

func (l Lister) list(
	ctx context.Context, ask func() (kadm.ListedOffsets, error),
) (listed kadm.ListedOffsets, err error) {
	l.Repeat(ctx, func() error {
		listed, err = ask()
		return errors.Join(err, listed.Error())
	})
	return listed, err
}

// Repeat calls ask until it gets no error for which [IsAway] holds, or the patience or ctx has ended.
func (l Lister) Repeat(ctx context.Context, ask func() error) {
	const pause, quiet = 250 * time.Millisecond, 10 * time.Second
	began, tell := time.Now(), l.Waiting
	for {
		err := ask()
		if !IsAway(err) || time.Since(began) >= l.Patience() || !wait.Sleep(ctx, pause) {
			return
		}
		if tell != nil && time.Since(began) >= quiet {
			tell(err)
			tell = nil
		}
	}
}

// IsAway reports whether a request has failed because no broker is ready to serve it, as during a restart.
func IsAway(err error) bool {
	return kgo.IsRetryableBrokerErr(err) || slices.ContainsFunc([]error{
		kerr.LeaderNotAvailable, kerr.NotLeaderForPartition, kerr.OffsetNotAvailable, kerr.ListenerNotFound,
		kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.NotCoordinator,
	}, func(code error) bool { return errors.Is(err, code) })
}
