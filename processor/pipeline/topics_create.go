package pipeline

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/schema"
)

// optionalSettings are the topic settings that a processor can do without. They make topics cheaper, make brokers
// refuse input that producers should not send, or allow larger dead letters. Some managed clusters do not allow these
// settings.
var optionalSettings = []string{
	"segment.bytes", "segment.ms", "min.cleanable.dirty.ratio", "min.compaction.lag.ms", "delete.retention.ms",
	"message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "max.message.bytes",
}

// brokersWithin is how long a processor waits for enough brokers to hold all copies of a topic. After that, the
// processor assumes that COUNTER_REPLICATION is too high.
const brokersWithin = time.Minute

// createTopic creates a topic that is missing. If the brokers refuse the topic's settings, createTopic tries again
// without the optional settings.
func (w *worker) createTopic(ctx context.Context, s schema.Topic) error {
	err := w.requestTopic(ctx, s)
	if !errors.Is(err, kerr.InvalidReplicationFactor) {
		w.fewSince = time.Time{}
	}
	switch {
	case errors.Is(err, kerr.TopicAlreadyExists): // another processor has just created the topic
		return nil
	case errors.Is(err, kerr.InvalidReplicationFactor):
		return w.fewBrokers(err)
	case errors.Is(err, kerr.PolicyViolation), errors.Is(err, kerr.InvalidConfig):
		all := s.Settings
		s.Settings = maps.Clone(all)
		maps.DeleteFunc(s.Settings, func(key, _ string) bool { return slices.Contains(optionalSettings, key) })
		if len(s.Settings) == len(all) || w.requestTopic(ctx, s) != nil {
			return err // the first error names what is refused
		}
		left := slices.DeleteFunc(slices.Sorted(maps.Keys(all)),
			func(key string) bool { _, kept := s.Settings[key]; return kept })
		w.cfg.Log.Warn("a topic was created without its optional settings, since the brokers refuse at least one of them", "topic", s.Name, "left_out", left, "err", err)
		return nil
	}
	return err
}

// requestTopic creates a topic. Its error contains the broker's message.
func (w *worker) requestTopic(ctx context.Context, s schema.Topic) error {
	config := make(map[string]*string, len(s.Settings))
	for k, v := range s.Settings {
		config[k] = kadm.StringPtr(v)
	}
	created, err := w.admin.CreateTopic(ctx, int32(s.Partitions), int16(w.cfg.Replication), config, s.Name)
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
func (w *worker) fewBrokers(err error) error {
	if w.fewSince.IsZero() {
		w.fewSince = time.Now()
	}
	if time.Since(w.fewSince) < brokersWithin {
		return fmt.Errorf("%w: waiting for more brokers", err)
	}
	return stopf("%v: for a minute there have been fewer brokers than COUNTER_REPLICATION=%d: start more brokers, or lower COUNTER_REPLICATION", err, w.cfg.Replication)
}
