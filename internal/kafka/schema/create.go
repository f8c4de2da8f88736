package schema

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// optionalSettings are the topic settings that some managed clusters do not allow, and that a fleet can do without.
// If the cluster's own value guarantees less, [Topic.Differences] finds that.
var optionalSettings = []string{
	"segment.bytes", "segment.ms", "min.cleanable.dirty.ratio", "min.compaction.lag.ms", "delete.retention.ms",
	"message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "max.message.bytes", "max.compaction.lag.ms",
	"min.insync.replicas", "unclean.leader.election.enable", Flush,
}

// RefusesSettings reports whether an error is one with which brokers refuse a topic's setting.
func RefusesSettings(err error) bool {
	return errors.Is(err, kerr.PolicyViolation) || errors.Is(err, kerr.InvalidConfig) ||
		errors.Is(err, kerr.InvalidRequest)
}

// Create creates the topic, and returns its id. If the brokers refuse its settings, Create does without those that it
// can, and logs a warning. Its error has the broker's message, and is [kerr.TopicAlreadyExists] if the topic exists.
func (t *Topic) Create(ctx context.Context, admin *kadm.Client, log *slog.Logger) (kadm.TopicID, error) {
	id, refusal := t.request(ctx, admin, t.Settings)
	if !RefusesSettings(refusal) {
		return id, refusal
	}
	allowed, required, err := t.allowedSettings(ctx, admin)
	if err != nil {
		return id, fmt.Errorf("%w; %w", refusal, err)
	}
	for _, settings := range []map[string]string{allowed, required} {
		id, err := t.request(ctx, admin, settings)
		if err == nil {
			left := slices.DeleteFunc(slices.Sorted(maps.Keys(t.Settings)),
				func(key string) bool { return settings[key] == t.Settings[key] })
			log.Warn("a topic was created without its optional settings, since the brokers refuse at least one of them",
				"topic", t.Name, "left_out", left, "err", refusal)
		}
		if !RefusesSettings(err) {
			return id, err
		}
	}
	return id, refusal // the first error names what is refused
}

// allowedSettings returns the required settings with and without the optional ones that the brokers allow. A refusal
// does not reliably name its cause, so the brokers have to validate each setting.
func (t *Topic) allowedSettings(
	ctx context.Context, admin *kadm.Client,
) (allowed, required map[string]string, err error) {
	required = maps.Clone(t.Settings)
	maps.DeleteFunc(required, func(key, _ string) bool { return slices.Contains(optionalSettings, key) })
	if required, err = t.withAllowedRetention(ctx, admin, required); err != nil {
		return nil, nil, err
	}
	allowed = maps.Clone(required)
	for _, key := range optionalSettings {
		if t.Settings[key] == "" {
			continue
		}
		one := maps.Clone(required)
		one[key] = t.Settings[key]
		if ok, err := t.allows(ctx, admin, one); err != nil {
			return nil, nil, err
		} else if ok {
			allowed[key] = t.Settings[key]
		}
	}
	return allowed, required, nil
}

// withAllowedRetention returns the settings with the best retention that the brokers allow. The topics of state need
// theirs.
func (t *Topic) withAllowedRetention(
	ctx context.Context, admin *kadm.Client, settings map[string]string,
) (map[string]string, error) {
	if t.State {
		return settings, nil
	}
	ages := []string{settings[ByAge], ""} // "" leaves the value to the brokers
	if t.Keep > 0 {
		ages = slices.Insert(ages, 1, ms(t.Keep))
	}
	for _, age := range slices.Compact(ages) {
		for _, size := range slices.Compact([]string{settings[BySize], ""}) {
			weaker := maps.Clone(settings)
			weaker[ByAge], weaker[BySize] = age, size
			maps.DeleteFunc(weaker, func(_, value string) bool { return value == "" })
			if ok, err := t.allows(ctx, admin, weaker); ok || err != nil {
				return weaker, err
			}
		}
	}
	return settings, nil
}

// allows reports whether the brokers would take some settings for the topic.
func (t *Topic) allows(ctx context.Context, admin *kadm.Client, settings map[string]string) (bool, error) {
	answer, err := admin.ValidateCreateTopics(ctx, int32(t.Partitions), int16(t.Copies), configOf(settings), t.Name)
	if err != nil {
		return false, fmt.Errorf("ask which settings are allowed: %w", err)
	}
	return !RefusesSettings(answer.Error()), nil
}

func (t *Topic) request(ctx context.Context, admin *kadm.Client, settings map[string]string) (kadm.TopicID, error) {
	created, err := admin.CreateTopic(ctx, int32(t.Partitions), int16(t.Copies), configOf(settings), t.Name)
	if err != nil && created.ErrMessage != "" {
		err = fmt.Errorf("%w: %s", err, created.ErrMessage)
	}
	if err != nil {
		return kadm.TopicID{}, fmt.Errorf("create topic %s: %w", t.Name, err)
	}
	return created.ID, nil
}

func configOf(settings map[string]string) map[string]*string {
	config := make(map[string]*string, len(settings))
	for key, value := range settings {
		config[key] = &value
	}
	return config
}
