package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/schema"
)

// schema describes the topics that this processor needs.
func (c *Config) schema() *schema.Config {
	return &schema.Config{
		Topics: c.Topics, IngestionPartitions: c.IngestionPartitions,
		RepartitionPartitions: c.RepartitionPartitions, OutputPartitions: c.OutputPartitions,
		Replication: c.Replication, IngestionRetention: c.IngestionRetention, CreateTime: c.CreateTime,
	}
}

const (
	// patience is how long a starting processor waits for Kafka before it logs a warning about the wait.
	patience = time.Second
	// listedWithin replaces patience while the brokers do not list the topics that were just created.
	listedWithin = 20 * time.Second
)

// openTopics waits for Kafka, creates the topics that are missing, and checks the existing ones.
func (w *worker) openTopics(ctx context.Context) error {
	began, logged := time.Now(), make(map[string]bool)
	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		err := w.tryTopics(ctx)
		if stop := (*stopError)(nil); err == nil || ctx.Err() != nil || errors.As(err, &stop) {
			return err
		}
		answer := ""
		if refused := (*kerr.Error)(nil); errors.As(err, &refused) {
			answer = refused.Message
		}
		quiet := patience
		if errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.LeaderNotAvailable) {
			quiet = listedWithin
		}
		if !logged[answer] && time.Since(began) > quiet {
			w.cfg.Log.Warn("waiting for Kafka", "brokers", w.cfg.Brokers, "err", err)
			logged[answer] = true
		}
		w.cfg.Health.Set("kafka", err)
		for _, stage := range []string{stagePartition, stageCount} {
			w.metrics.setHeldUp(stage, map[string]int{holdUpOf(err).cause: 1})
		}
		if !sleep(ctx, backoff) {
			return nil
		}
	}
}

func (w *worker) tryTopics(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if err := w.checkResize(ctx); err != nil {
		return err
	}
	specs := w.cfg.schema().All()
	listed, err := w.listTopics(ctx, specs)
	if err != nil {
		return err
	}
	if err := w.checkPartitions(listed); err != nil { // checked before any missing topic is created
		return errors.Join(err, w.checkExisting(ctx, specs, listed))
	}
	if err := w.checkCluster(ctx, listed); err != nil {
		return err
	}
	for _, s := range specs {
		if errors.Is(listed[s.Name].Err, kerr.UnknownTopicOrPartition) {
			if err := w.createTopic(ctx, s); err != nil {
				return err
			}
		}
	}
	if listed, err = w.listTopics(ctx, specs); err != nil {
		return err
	}
	for _, s := range specs {
		if err := listed[s.Name].Err; err != nil {
			return fmt.Errorf("topic %s: %w", s.Name, err)
		}
	}
	configs, err := w.describeTopics(ctx, specs)
	if err != nil {
		return err
	}
	w.warnOfFewCopies(listed)
	if err := errors.Join(w.checkPartitions(listed), w.checkSettings(specs, configs)); err != nil {
		return err
	}
	for _, s := range specs {
		w.ids[s.Name] = listed[s.Name].ID
	}
	w.logIgnored(listed, configs)
	w.limits.learn(configs)
	w.warnOfOldTransactions(ctx)
	have, want := len(listed[w.cfg.Topics.Positions].Partitions), len(listed[w.cfg.Topics.Ingestion].Partitions)
	if w.growPositions(ctx, have, want) == nil {
		have = want
	}
	w.ingestionPartitions.Store(int32(min(have, want))) // [worker.watch] adds any remaining partitions later
	return nil
}

func namesOf(specs []schema.Topic) []string {
	names := make([]string, len(specs))
	for i, s := range specs {
		names[i] = s.Name
	}
	return names
}

func (w *worker) listTopics(ctx context.Context, specs []schema.Topic) (kadm.TopicDetails, error) {
	names := namesOf(specs)
	listed, err := w.admin.ListTopics(ctx, names...)
	if err != nil {
		return nil, denied(ctx, "list", names, err, func(name string) error { _, err := w.admin.ListTopics(ctx, name); return err })
	}
	return listed, nil
}

func (w *worker) describeTopics(ctx context.Context, specs []schema.Topic) (kadm.ResourceConfigs, error) {
	names := namesOf(specs)
	configs, err := w.admin.DescribeTopicConfigs(ctx, names...)
	if err != nil {
		return nil, denied(ctx, "describe", names, err, func(name string) error { _, err := w.admin.DescribeTopicConfigs(ctx, name); return err })
	}
	return configs, nil
}

// denied returns the error to report when a request about all topics has failed. If a permission is missing, the
// response does not name the topic. To find that topic, this function repeats the request for each topic separately.
func denied(ctx context.Context, what string, names []string, err error, ask func(name string) error) error {
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		for _, name := range names {
			if err := ask(name); err != nil && ctx.Err() == nil {
				return fmt.Errorf("%s topic %s: %w", what, name, err)
			}
		}
	}
	return fmt.Errorf("%s topics: %w", what, err)
}

// growPositions gives the positions topic as many partitions as the
// ingestion topic has. The ingestion topic may gain partitions at any time.
func (w *worker) growPositions(ctx context.Context, have, want int) error {
	if have >= want {
		return nil
	}
	grown, err := w.admin.UpdatePartitions(ctx, want, w.cfg.Topics.Positions)
	if err == nil {
		err = grown.Error()
	}
	if err == nil {
		w.cfg.Log.Info("the ingestion topic has more partitions: a like that is sent before and after the change with the same idempotency key may count twice, which counter audit reports", "partitions", want)
	}
	// InvalidPartitions means that another processor has already added the partitions.
	if err != nil && !errors.Is(err, kerr.InvalidPartitions) {
		return fmt.Errorf("add partitions to %s: %w", w.cfg.Topics.Positions, err)
	}
	return nil
}

// awaitPartition waits until the likes of an ingestion partition can be summed. The group may assign a new partition
// before [worker.watch] has seen it. That is no failure, unless the topic of positions cannot grow.
func (w *worker) awaitPartition(ctx context.Context, p int32) error {
	if p < w.ingestionPartitions.Load() {
		return nil
	}
	growing, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := w.growPositions(growing, int(p), int(p)+1)
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("topic %s has no partition %d yet: grant this user Alter on the topic, or add partitions to it", w.cfg.Topics.Positions, p)
	}
	for err == nil && p >= w.ingestionPartitions.Load() {
		if !sleep(ctx, minBackoff) {
			return ctx.Err()
		}
	}
	return err
}
