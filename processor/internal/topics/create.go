package topics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/internal/health"
)

// brokersWithin is how long a processor waits for enough brokers to hold all copies of a topic. After that, the
// processor assumes that COUNTER_REPLICATION is too high.
const brokersWithin = time.Minute

// chooseCopies returns the number of brokers, up to three.
func (t *Set) chooseCopies(ctx context.Context, listed kadm.TopicDetails) (int, error) {
	brokers, err := t.Admin.ListBrokers(ctx)
	if err != nil {
		return 0, fmt.Errorf("list brokers: %w", err)
	}
	// A broker that is restarting is not listed, but Kafka still gives it copies.
	for copies := schema.SafeCopies; copies > len(brokers); copies-- {
		can, err := t.canCreate(ctx, listed, copies)
		if err != nil {
			return 0, err
		}
		if can {
			return copies, nil
		}
	}
	return min(len(brokers), schema.SafeCopies), nil
}

// canCreate reports whether a topic is missing, and can have the given number of copies.
func (t *Set) canCreate(ctx context.Context, listed kadm.TopicDetails, copies int) (bool, error) {
	for _, topic := range listed.Sorted() {
		if !errors.Is(topic.Err, kerr.UnknownTopicOrPartition) {
			continue
		}
		answer, err := t.Admin.ValidateCreateTopics(ctx, 1, int16(copies), nil, topic.Topic)
		switch err = cmp.Or(err, answer.Error()); {
		case err == nil:
			return true, nil
		case errors.Is(err, kerr.TopicAlreadyExists): // it has just been created
		case errors.Is(err, kerr.InvalidReplicationFactor), schema.RefusesSettings(err):
			return false, nil
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			return false, nil // creating the topic reports that, after the checks that may name a better remedy
		default:
			return false, fmt.Errorf("ask whether topic %s can have %d copies: %w", topic.Topic, copies, err)
		}
	}
	return false, nil
}

// createTopic creates a topic that is missing. [Set.checkSettings] reports what a refused setting can lose.
func (t *Set) createTopic(ctx context.Context, s schema.Topic) error {
	_, err := s.Create(ctx, t.Admin, t.Log)
	if !errors.Is(err, kerr.InvalidReplicationFactor) {
		t.fewSince = time.Time{}
	}
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists): // another processor has just created the topic
		return nil
	case errors.Is(err, kerr.InvalidReplicationFactor):
		return t.fewBrokers(err)
	}
	return err
}

// fewBrokers returns the error to report when the cluster has too few brokers to hold all copies of a topic. Once
// brokers have been missing for the duration brokersWithin, the error ends the process.
func (t *Set) fewBrokers(err error) error {
	if t.fewSince.IsZero() {
		t.fewSince = time.Now()
	}
	if time.Since(t.fewSince) < brokersWithin {
		return fmt.Errorf("%w: waiting for more brokers", err)
	}
	return health.Stopf("%v: for a minute there have been fewer brokers than COUNTER_REPLICATION=%d: start more brokers, or lower COUNTER_REPLICATION", err, t.Replication)
}
