// Package topics creates the processor's topics, checks their partitions and settings, and notices
// when one is deleted or replaced.
package topics

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/kafka/segments"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// Set is the topics of a processor. Once it is open, it is safe for concurrent use.
type Set struct {
	schema.Config
	Fleet    offsetmeta.Fleet
	NewNames []string // those in Fleet that an operator has changed on purpose
	Brokers  []string // for the commands in remedies
	Client   *kgo.Client
	Admin    *kadm.Client
	Links    *reach.Links
	Log      *slog.Logger
	Health   health.Reporter
	IDs      map[string]window.TopicID // by topic; empty until [Set.Open] fills it

	// These functions are called while the set is being opened.
	BeforeCreate func(context.Context, kadm.TopicDetails) error // may forbid creating the missing topics
	OnWait       func(error)                                    // gets the reason for each wait
	OnConfigs    func(kadm.ResourceConfigs)                     // gets the topics' configurations

	ingestionPartitions atomic.Int32 // number of ingestion partitions that are summed
	growth              health.Reminder
	logged              health.LastValues
	configs             atomic.Value // kadm.ResourceConfigs, as of the last check
	autoCopies          bool         // Replication was 0, so [Set.Open] chooses it
	fewCopies           sync.Map     // topics, by name, with fewer copies than COUNTER_REPLICATION
	unsafe              sync.Map     // by name, the error of each topic of VIEWER that has a dangerous setting
	refused             sync.Map     // by topic, whether Kafka keeps processors from deleting its old records
	obstacles           sync.Map     // by topic, the last obstacle to its retention
	fewSince            time.Time    // the time when a shortage of brokers began; zero while there are enough
}

// Summed returns the number of ingestion partitions that are summed.
func (t *Set) Summed() int { return int(t.ingestionPartitions.Load()) }

const (
	// patience is how long a starting processor waits for Kafka before it logs a warning about the wait.
	patience = time.Second
	// createdWithin replaces patience while the brokers may be creating something: see beingCreated.
	createdWithin = 20 * time.Second
)

// beingCreated reports whether healthy brokers give an error at a first start. They take a moment to list and lead new
// topics. A new cluster also creates and loads the topic of its coordinators only when somebody asks for one.
func beingCreated(err error) bool {
	answer, _ := errors.AsType[*kerr.Error](err)
	switch answer {
	case kerr.UnknownTopicOrPartition, kerr.LeaderNotAvailable, kerr.NotLeaderForPartition,
		kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.NotCoordinator:
		return true
	}
	return false
}

// Open waits for Kafka, checks what it offers, creates the topics that are missing, and checks the existing ones.
func (t *Set) Open(ctx context.Context) error {
	t.autoCopies = t.Replication == 0
	began, logged := time.Now(), make(map[string]bool)
	for backoff := health.MinBackoff; ; backoff = min(2*backoff, health.MaxBackoff) {
		err := kclient.ExplainLogin(t.tryTopics(ctx))
		if stop := (*health.StopError)(nil); err == nil || ctx.Err() != nil || errors.As(err, &stop) {
			return err
		}
		answer := ""
		if refused := (*kerr.Error)(nil); errors.As(err, &refused) {
			answer = refused.Message
		} else if cut := health.CutOff(t.Links); cut != nil {
			err, answer = fmt.Errorf("%w (%w)", cut, err), health.CauseLink
		}
		quiet := patience
		if beingCreated(err) {
			quiet = createdWithin
		}
		if !logged[answer] && time.Since(began) > quiet {
			t.Log.Warn("waiting for Kafka", "brokers", t.Brokers, "err", err)
			logged[answer] = true
		}
		t.Health.Set("kafka", err)
		t.OnWait(err)
		if !wait.Sleep(ctx, backoff) {
			return nil
		}
	}
}

func (t *Set) tryTopics(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	if err := t.checkResize(ctx); err != nil {
		return err
	}
	if err := t.checkBrokers(ctx); err != nil {
		return err
	}
	listed, err := t.listTopics(ctx, t.All())
	if err == nil && t.autoCopies {
		t.Replication, err = t.chooseCopies(ctx, listed)
	}
	if err != nil {
		return err
	}
	specs := t.All()
	if err := t.checkFleet(ctx, listed); err != nil {
		return err
	}
	if err := t.checkPartitions(listed); err != nil { // checked before any missing topic is created
		return errors.Join(err, t.checkExisting(ctx, specs, listed))
	}
	if err := t.BeforeCreate(ctx, listed); err != nil {
		return err
	}
	for _, s := range specs {
		if errors.Is(listed[s.Name].Err, kerr.UnknownTopicOrPartition) {
			if other := t.viewerPartitions(listed); s.Viewers && other > 0 {
				s.Partitions = other
			}
			if err := t.createTopic(ctx, s); err != nil {
				return err
			}
		}
	}
	if listed, err = t.listTopics(ctx, specs); err != nil {
		return err
	}
	for _, s := range specs {
		if err := listed[s.Name].Err; err != nil {
			return fmt.Errorf("topic %s: %w", s.Name, err)
		}
	}
	configs, err := t.describeTopics(ctx, specs)
	if err != nil {
		return err
	}
	t.warnOfFewCopies(listed)
	t.countCopies(specs, listed)
	t.protect(ctx, specs, listed, configs)
	if err := errors.Join(t.checkPartitions(listed), t.checkSettings(specs, configs)); err != nil {
		return err
	}
	for _, s := range specs {
		t.IDs[s.Name] = listed[s.Name].ID
	}
	t.logIgnored(listed, configs)
	if w := segments.Check(ctx, t.Admin, t.Topics.Live, t.Brokers[0]); w != nil {
		t.Log.Warn("Kafka may pile up segments of the running counts", "what", w.What, "remedy", w.Remedy)
	}
	t.OnConfigs(configs)
	have, want := len(listed[t.Topics.Positions].Partitions), len(listed[t.Topics.Ingestion].Partitions)
	if t.growPositions(ctx, have, want) == nil {
		have = want
	}
	t.ingestionPartitions.Store(int32(min(have, want))) // [Set.ServePartitions] adds any remaining partitions later
	return nil
}

// viewerPartitions returns the number of partitions of the viewers' topics, or 0 if neither exists.
func (t *Set) viewerPartitions(listed kadm.TopicDetails) int {
	return max(len(listed[t.Viewers.Intents].Partitions), len(listed[t.Viewers.Pairs].Partitions))
}

func NamesOf(specs []schema.Topic) []string {
	names := make([]string, len(specs))
	for i, s := range specs {
		names[i] = s.Name
	}
	return names
}

func (t *Set) listTopics(ctx context.Context, specs []schema.Topic) (kadm.TopicDetails, error) {
	names := NamesOf(specs)
	listed, err := t.Admin.ListTopics(ctx, names...)
	if err != nil {
		return nil, denied(ctx, "list", names, err, func(name string) error { _, err := t.Admin.ListTopics(ctx, name); return err })
	}
	return listed, nil
}

func (t *Set) describeTopics(ctx context.Context, specs []schema.Topic) (kadm.ResourceConfigs, error) {
	names := NamesOf(specs)
	configs, err := t.Admin.DescribeTopicConfigs(ctx, names...)
	if err != nil {
		return nil, denied(ctx, "describe", names, err, func(name string) error { _, err := t.Admin.DescribeTopicConfigs(ctx, name); return err })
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
func (t *Set) growPositions(ctx context.Context, have, want int) error {
	if have >= want {
		return nil
	}
	grown, err := t.Admin.UpdatePartitions(ctx, want, t.Topics.Positions)
	if err == nil {
		err = grown.Error()
	}
	if err == nil {
		t.Log.Info("the ingestion topic has more partitions: a like that is sent before and after the change with the same idempotency key may count twice, which counter audit reports",
			"topic", t.Topics.Ingestion, "partitions", want)
	}
	// InvalidPartitions means that another processor has already added the partitions.
	if err != nil && !errors.Is(err, kerr.InvalidPartitions) {
		return fmt.Errorf("add partitions to %s: %w", t.Topics.Positions, err)
	}
	return nil
}

// AwaitPartition waits until the likes of an ingestion partition can be summed. The group may assign a new partition
// before [Set.ServePartitions] has seen it. That is no failure, unless the topic of positions cannot grow.
func (t *Set) AwaitPartition(ctx context.Context, p int32) error {
	if p < t.ingestionPartitions.Load() {
		return nil
	}
	growing, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	err := t.growPositions(growing, int(p), int(p)+1)
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return fmt.Errorf("topic %s has no partition %d yet: grant this user Alter on the topic, or add partitions to it", t.Topics.Positions, p)
	}
	for err == nil && p >= t.ingestionPartitions.Load() {
		if !wait.Sleep(ctx, health.MinBackoff) {
			return ctx.Err()
		}
	}
	return err
}

// ServePartitions handles partitions that were added to the ingestion topic. Their likes are summed only after the
// topic of positions has grown to as many partitions as the ingestion topic. Until then, counting in the old partitions
// goes on without delay.
func (t *Set) ServePartitions(ctx context.Context, l *health.OffsetSnapshot) {
	want := partitions(l.Ends, t.Topics.Ingestion)
	if want <= int(t.ingestionPartitions.Load()) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	err := t.growPositions(ctx, partitions(l.Ends, t.Topics.Positions), want)
	if err == nil {
		t.ingestionPartitions.Store(int32(want))
		t.growth.Over()
	} else if ctx.Err() == nil && t.growth.Due() {
		log := t.Log
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			log = log.With("remedy", "grant this user Alter on that topic, or add partitions to it")
		}
		log.Warn("likes in new partitions of the ingestion topic are not counted yet, because the processor cannot add partitions to the topic of positions",
			"topic", t.Topics.Positions, "ingestion_topic", t.Topics.Ingestion, "err", err)
	}
}

// partitions returns the number of a topic's partitions.
func partitions(l kadm.ListedOffsets, topic string) int {
	n := len(l[topic])
	if _, gone := l[topic][-1]; gone {
		n--
	}
	return n
}
