package topics

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// checkPartitions returns an error that ends the process if an existing
// topic has the wrong number of partitions.
func (t *Set) checkPartitions(listed kadm.TopicDetails) error {
	count := func(topic string) int { return len(listed[topic].Partitions) }
	if err := t.CheckPartitions(count, t.Brokers); err != nil {
		return &health.StopError{Text: err.Error()}
	}
	if have := count(t.Topics.Ingestion); have > t.IngestionPartitions &&
		t.logged.Changed("ingestion partitions", strconv.Itoa(have)) {
		t.Log.Warn("the ingestion topic has more partitions than configured, "+
			"so the processor may take more memory than COUNTER_MEMORY_MIB: "+
			"set VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS to the topic's number of partitions",
			"topic", t.Topics.Ingestion, "partitions", have, "setting", t.IngestionPartitions)
	}
	if have := t.viewerPartitions(listed); t.Viewers.On && have > 0 && have != t.Viewers.Partitions &&
		t.logged.Changed("viewer partitions", strconv.Itoa(have)) {
		t.Log.Warn("the topics of viewers keep their number of partitions: set VIEWER_INTENTS_TOPIC_PARTITIONS to it, since memory is divided by that setting, or raise it with counter resize --viewers",
			"topic", t.Viewers.Intents, "pairs_topic", t.Viewers.Pairs,
			"partitions", have, "setting", t.Viewers.Partitions)
	}
	for _, topic := range []string{t.Topics.Repartition, t.Topics.Changelog} {
		if have := count(topic); have > t.RepartitionPartitions &&
			t.logged.Changed(topic+" partitions", strconv.Itoa(have)) {
			t.Log.Warn("a topic has more partitions than are used for counts: the extra partitions stay empty",
				"topic", topic, "partitions", have, "used", t.RepartitionPartitions)
		}
	}
	return nil
}

// checkSettings compares the settings of existing topics with those that a processor would give to new topics. If
// counts could be lost because of a setting, the returned error names the setting and the remedy. Any other
// setting that is weaker than expected is logged once, as a warning.
func (t *Set) checkSettings(specs []schema.Topic, configs kadm.ResourceConfigs) error {
	var dangerous []error
	for i := range specs {
		found, err := specs[i].Differences(configs)
		if err != nil {
			return err
		}
		t.unsafe.Delete(specs[i].Name)
		for _, d := range found {
			if d.Dangerous && d.Topic.Viewers {
				held := health.Holdf("topic %s has %s=%s, expected %s, without which viewers' likes would be lost: run %s", d.Topic.Name, d.Key, d.Have, d.Want, d.Mend(t.Brokers))
				if t.unsafe.Store(d.Topic.Name, held); t.logged.Changed(d.Topic.Name+" "+d.Key, d.Have) {
					t.Log.Error("a topic of viewers has a dangerous setting", "err", held)
				}
				continue
			}
			if d.Dangerous {
				dangerous = append(dangerous, health.Stopf("topic %s has %s=%s, expected %s, without which counts would be lost: run %s, or set %s_NAME to another topic", d.Topic.Name, d.Key, d.Have, d.Want, d.Mend(t.Brokers), d.Topic.Setting))
				continue
			}
			if d.Topic.Input && d.Key == schema.ByAge || d.Key == schema.BySize {
				continue // see [Set.logAdvice]
			}
			if _, few := t.fewCopies.Load(d.Topic.Name); few && d.Key == "min.insync.replicas" {
				// Do not advise raising min.insync.replicas. This topic has too few copies, so the
				// expected value could stop all writes to it.
				continue
			}
			if !t.logged.Changed(d.Topic.Name+" "+d.Key, d.Have) {
				continue
			}
			attrs := []any{"topic", d.Topic.Name, "setting", d.Key, "value", d.Have, "expected", d.Want}
			if ignored := d.Ignored(&t.Config); ignored != "" {
				attrs = append(attrs, "ignored", ignored)
			}
			attrs = append(attrs, "remedy", d.Mend(t.Brokers))
			t.Log.Warn("a setting of an existing topic is weaker than ours (the value for new topics); "+
				"the processor does not change the setting", attrs...)
		}
	}
	t.configs.Store(configs)
	for i := range specs {
		if specs[i].Input || specs[i].Final {
			t.logAdvice(&specs[i])
		}
	}
	return errors.Join(dangerous...)
}

// Configs returns the settings that the topics of an open set had at the last check.
func (t *Set) Configs() kadm.ResourceConfigs { return t.configs.Load().(kadm.ResourceConfigs) }

// Unsafe returns a [health.HoldError] if one of VIEWER's topics had a dangerous setting at the last check.
func (t *Set) Unsafe(topics ...string) error {
	for _, topic := range topics {
		if err, found := t.unsafe.Load(topic); found {
			return err.(error)
		}
	}
	return nil
}

// checkExisting calls checkSettings for the topics that exist already. It returns nil if Kafka does
// not describe them.
func (t *Set) checkExisting(ctx context.Context, specs []schema.Topic, listed kadm.TopicDetails) error {
	specs = slices.DeleteFunc(slices.Clone(specs), func(s schema.Topic) bool { return listed[s.Name].Err != nil })
	if configs, err := t.describeTopics(ctx, specs); err == nil {
		return t.checkSettings(specs, configs)
	}
	return nil
}

// WatchSettings runs until ctx is done, and checks once a minute whether the settings of topics have changed. If a
// setting is dangerous, the processor reports that it is not ready. The processor keeps working, since stopping
// would not change the setting.
func (t *Set) WatchSettings(ctx context.Context) {
	specs := t.All()
	for wait.Sleep(ctx, every.SettingsCheck) {
		asked, cancel := context.WithTimeout(ctx, health.RequestTimeout)
		configs, err := t.describeTopics(asked, specs)
		listed, _ := t.Admin.ListTopics(asked, NamesOf(specs)...) // on error, the configured copies are assumed
		if err == nil {
			t.protect(asked, specs, listed, configs) // the permissions may arrive after the processor
		}
		cancel()
		if err != nil {
			continue // the tasks report what is wrong with Kafka
		}
		t.countCopies(specs, listed)
		err = t.checkSettings(specs, configs)
		if stop := (*health.StopError)(nil); err != nil && !errors.As(err, &stop) {
			continue
		}
		text := ""
		if err != nil {
			text = err.Error()
		}
		if t.logged.Changed("", text) {
			if err != nil {
				t.Log.Error("a setting of a topic was changed: counts could be lost", "err", err)
			}
			t.Health.Set("topics", err)
		}
	}
}

// countCopies raises the copies of the specs to those that the topics have.
func (t *Set) countCopies(specs []schema.Topic, listed kadm.TopicDetails) {
	for i, s := range specs {
		specs[i].Copies = max(t.Replication, listed[s.Name].Partitions.NumReplicas())
	}
}

// warnOfFewCopies logs a warning for existing topics with fewer replicas than COUNTER_REPLICATION
// requires. Such a topic loses its records after fewer broker failures than the operator expects.
func (t *Set) warnOfFewCopies(listed kadm.TopicDetails) {
	for _, detail := range listed.Sorted() {
		if have := detail.Partitions.NumReplicas(); have >= t.Replication {
			t.fewCopies.Delete(detail.Topic)
		} else if _, known := t.fewCopies.Swap(detail.Topic, true); !known {
			t.Log.Warn("a topic has fewer copies than COUNTER_REPLICATION: assign its partitions to more brokers with kafka-reassign-partitions.sh", "topic", detail.Topic, "copies", have, "expected", t.Replication)
		}
	}
}

// logIgnored logs each setting of the processor that an existing topic exceeds: the topic keeps more likes, or has
// more copies, than the setting asks for. The setting then has no effect, which does no harm. The opposite cases are
// handled elsewhere: checkSettings warns of a retention that is too short, and warnOfFewCopies warns of too few copies.
func (t *Set) logIgnored(listed kadm.TopicDetails, configs kadm.ResourceConfigs) {
	topic := t.Topics.Ingestion
	ignored := func(setting, topic string, value any) {
		t.Log.Info("a setting has no effect on a topic that exists", "setting", setting, "topic", topic,
			"topic_has", value)
	}
	have := retention.Of(configs, topic)
	_, expires := retention.Expires(have)
	if keep, _ := t.Keeps(topic); !expires && have != "" && keep != t.IngestionRetention {
		ignored(retention.Setting, topic, "retention.ms="+have)
	}
	for _, detail := range listed.Sorted() {
		if have := detail.Partitions.NumReplicas(); have > t.Replication && !t.autoCopies {
			ignored("COUNTER_REPLICATION", detail.Topic, have)
		}
	}
}

// checkBrokers returns an error that ends the process if the brokers lack an essential request. It logs whatever else
// they lack, once.
func (t *Set) checkBrokers(ctx context.Context) error {
	offered, err := features.Ask(ctx, t.Client)
	if err != nil {
		return err
	}
	if err := offered.Require(offered.Essential()...); err != nil {
		return health.Stopf("a processor cannot work on this cluster: %v", err)
	}
	for _, w := range offered.Weaknesses(t.Brokers[0]) {
		if t.logged.Changed(w.What, w.Remedy) {
			t.Log.Warn("the brokers lack something that the counter uses", "what", w.What, "remedy", w.Remedy)
		}
	}
	return nil
}

const (
	// missingFor is how long a topic has to be missing before processors create it. The delay gives an administrator
	// time to create the topic first.
	missingFor = 10 * time.Second
)

// WatchIdentity runs until ctx is done, and checks whether topics were deleted or "counter resize" has begun. In either
// case, it sends an error on the channel fatal and returns.
func (t *Set) WatchIdentity(ctx context.Context, fatal chan<- error) {
	specs := t.All()
	missing := make(map[string]time.Time) // for each missing topic, when its absence was first noticed
	for wait.Sleep(ctx, every.IdentityCheck) {
		asked, cancel := context.WithTimeout(ctx, health.RequestTimeout)
		listed, err := t.listTopics(asked, specs)
		resize := t.checkResize(asked)
		cancel()
		if stop := (*health.StopError)(nil); errors.As(resize, &stop) {
			health.Fail(fatal, resize) // this process was suspended or cut off when the resize began
			return
		}
		if err != nil {
			continue // other goroutines report what is wrong with Kafka
		}
		var replaced []string
		for _, s := range specs {
			topic := listed[s.Name]
			gone := errors.Is(topic.Err, kerr.UnknownTopicOrPartition)
			if !gone {
				delete(missing, s.Name)
			} else if missing[s.Name].IsZero() {
				missing[s.Name] = time.Now()
			}
			if gone && time.Since(missing[s.Name]) >= missingFor ||
				topic.Err == nil && topic.ID != (window.TopicID{}) && topic.ID != t.IDs[s.Name] {
				replaced = append(replaced, s.Name)
			}
		}
		if len(replaced) > 0 {
			health.Fail(fatal, &fetch.ReplacedError{Topics: replaced})
			return
		}
	}
}

// CheckCopy checks that a position was written for the changelog in which it was found. If
// the position names another changelog, then all topics were copied from elsewhere, for
// example by mirroring a cluster. The offsets in positions are valid only for the original
// topics. In that case CheckCopy returns an error that ends the process.
func (t *Set) CheckCopy(ctx context.Context, pos *window.Position) error {
	topic := t.Topics.Changelog
	if pos.To == t.IDs[topic] {
		return nil
	}
	if err := t.CheckReplaced(ctx, topic); err != nil {
		return err
	}
	return health.Stopf("topic %s was copied from another topic, so the offsets that its records name are not valid here: stop the copying and all processors, and run counter adopt before you start the processors again", topic)
}

// CheckReplaced returns a fetch.ReplacedError error if a topic has been deleted and created again since the topics were
// opened. A starting task calls CheckReplaced before writing a position. Without this check, the position could have
// the id of the deleted changelog, and CheckCopy would later mistake the new changelog for a copy of the deleted one.
func (t *Set) CheckReplaced(ctx context.Context, topic string) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	listed, err := t.Admin.ListTopics(ctx, topic)
	if err != nil {
		return fmt.Errorf("list topic %s: %w", topic, err)
	}
	if listed[topic].ID != t.IDs[topic] {
		return &fetch.ReplacedError{Topics: []string{topic}}
	}
	return nil
}

// checkResize checks whether "counter resize" is changing the number of partitions, or was interrupted while it did so.
// In either case, checkResize returns an error that ends the process. Without this check, a processor would create the
// topics that the resize has deleted, and begin all counts at zero.
func (t *Set) checkResize(ctx context.Context) error {
	topic := t.Topics.Resize
	listed, err := t.Admin.ListTopics(ctx, topic)
	if err == nil {
		err = listed[topic].Err
	}
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		return nil
	case err != nil:
		return fmt.Errorf("list topic %s: %w", topic, err)
	}
	return health.Stopf("topic %s exists: the counts are being moved to another number of partitions, or such a move was interrupted: start this processor when \"counter resize --partitions N\" has finished; to undo the move, run that command with the previous N", topic)
}
