package pipeline

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/schema"
)

// checkPartitions returns an error that ends the process if an existing
// topic has the wrong number of partitions.
func (w *worker) checkPartitions(listed kadm.TopicDetails) error {
	count := func(topic string) int { return len(listed[topic].Partitions) }
	if err := w.cfg.schema().CheckPartitions(count, w.cfg.Brokers); err != nil {
		return &stopError{err.Error()}
	}
	if have := count(w.cfg.Topics.Ingestion); have > w.cfg.IngestionPartitions &&
		w.news("ingestion partitions", strconv.Itoa(have)) {
		w.cfg.Log.Warn("the ingestion topic has more partitions than configured, "+
			"so the processor may take more memory than COUNTER_MEMORY_MIB: "+
			"set VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS to the topic's number of partitions",
			"topic", w.cfg.Topics.Ingestion, "partitions", have, "setting", w.cfg.IngestionPartitions)
	}
	for _, topic := range []string{w.cfg.Topics.Repartition, w.cfg.Topics.Changelog} {
		if have := count(topic); have > w.cfg.RepartitionPartitions && w.news(topic+" partitions", strconv.Itoa(have)) {
			w.cfg.Log.Warn("a topic has more partitions than are used for counts: the extra partitions stay empty",
				"topic", topic, "partitions", have, "used", w.cfg.RepartitionPartitions)
		}
	}
	return nil
}

// checkSettings compares the settings of existing topics with those that a processor would give to new topics. If
// counts could be lost because of a setting, the returned error names the setting and the remedy. Any other
// setting that is weaker than expected is logged once, as a warning.
func (w *worker) checkSettings(specs []schema.Topic, configs kadm.ResourceConfigs) error {
	var dangerous []error
	for i := range specs {
		found, err := specs[i].Differences(configs)
		if err != nil {
			return err
		}
		for _, d := range found {
			if d.Dangerous {
				dangerous = append(dangerous, stopf("topic %s has %s=%s, expected %s, without which counts would be lost: run %s, or set %s_NAME to another topic", d.Topic.Name, d.Key, d.Have, d.Want, d.Mend(w.cfg.Brokers), d.Topic.Setting))
				continue
			}
			if _, few := w.fewCopies.Load(d.Topic.Name); few && d.Key == "min.insync.replicas" {
				// Do not advise raising min.insync.replicas. This topic has too few copies, so the
				// expected value could stop all writes to it.
				continue
			}
			if !w.news(d.Topic.Name+" "+d.Key, d.Have) {
				continue
			}
			attrs := []any{"topic", d.Topic.Name, "setting", d.Key, "value", d.Have, "expected", d.Want, "mend",
				d.Mend(w.cfg.Brokers)}
			if ignored := d.Ignored(w.cfg.schema()); ignored != "" {
				attrs = append(attrs, "ignored", ignored)
			}
			w.cfg.Log.Warn("a setting of an existing topic is weaker than ours (the value for new topics); "+
				"the processor does not change the setting", attrs...)
		}
	}
	return errors.Join(dangerous...)
}

// checkExisting calls checkSettings for the topics that exist already. It returns nil if Kafka does
// not describe them.
func (w *worker) checkExisting(ctx context.Context, specs []schema.Topic, listed kadm.TopicDetails) error {
	specs = slices.DeleteFunc(slices.Clone(specs), func(s schema.Topic) bool { return listed[s.Name].Err != nil })
	if configs, err := w.describeTopics(ctx, specs); err == nil {
		return w.checkSettings(specs, configs)
	}
	return nil
}

// news notes the value for a key, and reports whether that value is new. It is new if this is the first call with the
// key, or if the previous call with the key had a different value.
func (w *worker) news(key, value string) bool {
	before, known := w.logged.Swap(key, value)
	return !known || before != value
}

// watchTopics runs until ctx is done, and checks once a minute whether the settings of topics have changed. If a
// setting is dangerous, the processor reports that it is not ready. The processor keeps working, since stopping
// would not change the setting.
func (w *worker) watchTopics(ctx context.Context) {
	specs := w.cfg.schema().All()
	for sleep(ctx, topicsInterval) {
		asked, cancel := context.WithTimeout(ctx, requestTimeout)
		configs, err := w.describeTopics(asked, specs)
		listed, _ := w.admin.ListTopics(asked, namesOf(specs)...) // on error, the configured copies are assumed
		cancel()
		if err != nil {
			continue // the tasks report what is wrong with Kafka
		}
		for i, s := range specs {
			specs[i].Copies = max(w.cfg.Replication, listed[s.Name].Partitions.NumReplicas())
		}
		err = w.checkSettings(specs, configs)
		if stop := (*stopError)(nil); err != nil && !errors.As(err, &stop) {
			continue
		}
		text := ""
		if err != nil {
			text = err.Error()
		}
		if w.news("", text) {
			if err != nil {
				w.cfg.Log.Error("a setting of a topic was changed: counts could be lost", "err", err)
			}
			w.cfg.Health.Set("topics", err)
		}
	}
}

// warnOfFewCopies logs a warning for existing topics with fewer replicas than COUNTER_REPLICATION
// requires. Such a topic loses its records after fewer broker failures than the operator expects.
func (w *worker) warnOfFewCopies(listed kadm.TopicDetails) {
	for _, detail := range listed.Sorted() {
		if have := detail.Partitions.NumReplicas(); have >= w.cfg.Replication {
			w.fewCopies.Delete(detail.Topic)
		} else if _, known := w.fewCopies.Swap(detail.Topic, true); !known {
			w.cfg.Log.Warn("a topic has fewer copies than COUNTER_REPLICATION: assign its partitions to more brokers with kafka-reassign-partitions.sh", "topic", detail.Topic, "copies", have, "expected", w.cfg.Replication)
		}
	}
}

// logIgnored logs each setting of the processor that an existing topic exceeds: the topic keeps likes longer, or has
// more copies, than the setting asks for. The setting then has no effect, which does no harm. The opposite cases are
// handled elsewhere: checkSettings warns of a retention that is too short, and warnOfFewCopies warns of too few copies.
func (w *worker) logIgnored(listed kadm.TopicDetails, configs kadm.ResourceConfigs) {
	topic := w.cfg.Topics.Ingestion
	ignored := func(setting, topic string, value any) {
		w.cfg.Log.Info("a setting has no effect on a topic that exists", "setting", setting, "topic", topic,
			"topic_has", value)
	}
	described, _ := configs.On(topic, nil) // cannot fail, because checkSettings has already found the topic
	for _, c := range described.Configs {
		ms, err := strconv.ParseInt(c.MaybeValue(), 10, 64)
		if c.Key == "retention.ms" && err == nil && (ms < 0 || ms > w.cfg.IngestionRetention.Milliseconds()) {
			ignored("COUNTER_INGESTION_RETENTION", topic, "retention.ms="+c.MaybeValue())
		}
	}
	for _, detail := range listed.Sorted() {
		if have := detail.Partitions.NumReplicas(); have > w.cfg.Replication {
			ignored("COUNTER_REPLICATION", detail.Topic, have)
		}
	}
}

// warnOfOldTransactions logs a warning if the brokers lack the transactions of KIP-890. On
// such brokers, a request to commit that was delayed, and sent again meanwhile, can commit a
// part of the producer's next transaction.
func (w *worker) warnOfOldTransactions(ctx context.Context) {
	resp, err := kmsg.NewPtrApiVersionsRequest().RequestWith(ctx, w.client)
	if err != nil {
		return
	}
	for _, f := range resp.FinalizedFeatures {
		if f.Name == "transaction.version" && f.MaxVersionLevel >= 2 {
			return
		}
	}
	w.cfg.Log.Warn("the brokers lack transaction.version 2 (KIP-890), so in rare cases they may commit only a part "+
		"of a transaction: upgrade them to Kafka 4 if they are older, then run the command in the field mend",
		"mend", "kafka-features.sh --bootstrap-server "+w.cfg.Brokers[0]+" upgrade --feature transaction.version=2")
}
