package topics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/processor/internal/health"
)

// optionalSettings are the topic settings that some managed clusters do not allow, and that a processor can do
// without. If the cluster's own value guarantees less, [Set.checkSettings] reports that.
var optionalSettings = []string{
	"segment.bytes", "segment.ms", "min.cleanable.dirty.ratio", "min.compaction.lag.ms", "delete.retention.ms",
	"message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "max.message.bytes", "max.compaction.lag.ms",
	"min.insync.replicas", "unclean.leader.election.enable", schema.Flush,
}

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
		case errors.Is(err, kerr.InvalidReplicationFactor), refusesSettings(err):
			return false, nil
		case errors.Is(err, kerr.TopicAuthorizationFailed):
			return false, nil // creating the topic reports that, after the checks that may name a better remedy
		default:
			return false, fmt.Errorf("ask whether topic %s can have %d copies: %w", topic.Topic, copies, err)
		}
	}
	return false, nil
}

// createTopic creates a topic that is missing. If the brokers refuse the topic's settings, createTopic tries again
// without the optional settings that they refuse.
func (t *Set) createTopic(ctx context.Context, s schema.Topic) error {
	err := t.requestTopic(ctx, s)
	if !errors.Is(err, kerr.InvalidReplicationFactor) {
		t.fewSince = time.Time{}
	}
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists): // another processor has just created the topic
		return nil
	case errors.Is(err, kerr.InvalidReplicationFactor):
		return t.fewBrokers(err)
	case refusesSettings(err):
		return t.createWithFewerSettings(ctx, s, err)
	}
	return err
}

func refusesSettings(err error) bool {
	return errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.InvalidConfig)
}

// createWithFewerSettings creates a topic that the brokers have refused. Their answer does not reliably name the
// refused settings, so it has them validate each optional one. If they refuse the rest as well, it leaves out all.
func (t *Set) createWithFewerSettings(ctx context.Context, s schema.Topic, refusal error) error {
	all, required := s.Settings, maps.Clone(s.Settings)
	maps.DeleteFunc(required, func(key, _ string) bool { return slices.Contains(optionalSettings, key) })
	required, err := t.withAllowedRetention(ctx, s, required)
	if err != nil {
		return fmt.Errorf("%w; %w", refusal, err)
	}
	allowed := maps.Clone(required)
	for _, key := range optionalSettings {
		if all[key] == "" {
			continue
		}
		one := maps.Clone(required)
		one[key] = all[key]
		if ok, err := t.allows(ctx, s, one); err != nil {
			return fmt.Errorf("%w; %w", refusal, err)
		} else if ok {
			allowed[key] = all[key]
		}
	}
	for _, s.Settings = range []map[string]string{allowed, required} {
		switch err := t.requestTopic(ctx, s); {
		case err == nil:
			left := slices.DeleteFunc(slices.Sorted(maps.Keys(all)),
				func(key string) bool { return s.Settings[key] == all[key] })
			t.Log.Warn("a topic was created without its optional settings, since the brokers refuse at least one of them", "topic", s.Name, "left_out", left, "err", refusal)
			return nil
		case errors.Is(err, kerr.TopicAlreadyExists):
			return nil
		case !refusesSettings(err):
			return err
		}
	}
	return refusal // the first error names what is refused
}

// withAllowedRetention returns the settings with the best retention that the brokers allow for a topic. The topics of
// state need theirs. For any other, [Set.checkSettings] reports what a weaker one can lose.
func (t *Set) withAllowedRetention(
	ctx context.Context, s schema.Topic, settings map[string]string,
) (map[string]string, error) {
	if s.State {
		return settings, nil
	}
	ages := []string{settings[schema.ByAge], ""} // "" leaves the value to the brokers
	if s.Input {
		ages = slices.Insert(ages, 1, strconv.FormatInt(s.Keep.Milliseconds(), 10))
	}
	for _, age := range slices.Compact(ages) {
		for _, size := range slices.Compact([]string{settings[schema.BySize], ""}) {
			weaker := maps.Clone(settings)
			weaker[schema.ByAge], weaker[schema.BySize] = age, size
			maps.DeleteFunc(weaker, func(_, value string) bool { return value == "" })
			if ok, err := t.allows(ctx, s, weaker); ok || err != nil {
				return weaker, err
			}
		}
	}
	return settings, nil
}

// allows reports whether the brokers would take some settings for a new topic.
func (t *Set) allows(ctx context.Context, s schema.Topic, settings map[string]string) (bool, error) {
	answer, err := t.Admin.ValidateCreateTopics(ctx, int32(s.Partitions), int16(s.Copies), configOf(settings), s.Name)
	if err != nil {
		return false, fmt.Errorf("ask which settings are allowed: %w", err)
	}
	return !refusesSettings(answer.Error()), nil
}

func configOf(settings map[string]string) map[string]*string {
	config := make(map[string]*string, len(settings))
	for key, value := range settings {
		config[key] = &value
	}
	return config
}

// requestTopic creates a topic. Its error contains the broker's message.
func (t *Set) requestTopic(ctx context.Context, s schema.Topic) error {
	created, err := t.Admin.CreateTopic(ctx, int32(s.Partitions), int16(s.Copies), configOf(s.Settings), s.Name)
	if err != nil && created.ErrMessage != "" {
		err = fmt.Errorf("%w: %s", err, created.ErrMessage)
	}
	if err != nil {
		return fmt.Errorf("create topic %s: %w", s.Name, err)
	}
	return nil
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
