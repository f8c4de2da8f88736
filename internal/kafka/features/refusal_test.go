package features_test

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/testing/kafkatest"
)

func TestOnlyALastingAnswerIsARefusal(t *testing.T) {
	const always = 1000
	synctest.Test(t, func(t *testing.T) {
		var refusals features.Refusals // shared, since an earlier refusal must not make one of an accident
		for _, tc := range []struct {
			err     error
			times   int
			refused bool
		}{
			{kerr.ClusterAuthorizationFailed, always, true},
			{kerr.UnsupportedVersion, always, true},
			{kerr.PolicyViolation, 1, false},
			{kerr.UnknownServerError, always, true},
			{kerr.UnknownServerError, 1, false},
			{kerr.UnknownServerError, 10, false},
			{kerr.NotLeaderForPartition, always, false},
			{kerr.LeaderNotAvailable, always, false},
			{kerr.BrokerNotAvailable, always, false},
			{kerr.FencedLeaderEpoch, always, false},
			{kerr.UnknownLeaderEpoch, always, false},
			{kerr.UnknownTopicOrPartition, always, false},
			{kerr.KafkaStorageError, always, false},
			{kerr.NotCoordinator, always, false},
			{kerr.CoordinatorNotAvailable, always, false},
			{kerr.CoordinatorLoadInProgress, always, false},
			{kerr.ConcurrentTransactions, always, false},
			{kerr.RequestTimedOut, always, false},
			{kerr.SaslAuthenticationFailed, always, false},
			{io.EOF, always, false},
		} {
			tries := 0
			err := refusals.Ask(t.Context(), kmsg.DescribeProducers, func() error {
				tries++
				if tries > tc.times {
					return nil
				}
				return tc.err
			})
			if errors.Is(err, features.ErrRefused) != tc.refused || errors.Is(err, tc.err) != (tc.times == always) {
				t.Errorf("%d times %v: got %v", tc.times, tc.err, err)
			}
		}
	})
}

// When the permission is back, the epoch must still be checked.
func TestAForbiddenTopicIsNoRefusalOfEpochs(t *testing.T) {
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, "t"))
	kafka.Fault(kfake.Fault{
		Keys: []kmsg.Key{kmsg.OffsetForLeaderEpoch, kmsg.ListOffsets}, Err: kerr.TopicAuthorizationFailed, Count: -1,
	})
	_, err := new(features.Refusals).EpochEnd(t.Context(), kafka.Client(), "t", 0, 0)
	if !errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, features.ErrRefused) {
		t.Errorf("got %v", err)
	}
}
