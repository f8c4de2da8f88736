package freshness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/schema"
)

// sampler asks Kafka for the offsets of a sample.
type sampler struct {
	*Config
	kafka *kadm.Client
}

// topics returns those that the feed reads.
func (p *sampler) topics() []string {
	return append([]string{p.Topics.Live}, p.Topics.Aggregations[:]...)
}

// observation is a sample. If the sample lacks the offsets of the processors, the
// field 'hidden' holds the reason.
type observation struct {
	sample
	hidden  error
	repeats int       // how many samples before this one had the same offsets, with nothing waiting
	askedAt time.Time // when the groups were last asked for their members
}

// takeSample requests all offsets of a sample from Kafka. It fails if Kafka does not
// answer. If the topics and groups of the processors do not exist, or the gateway has no
// permission to see them, the sample lacks their offsets.
func (p *sampler) takeSample(ctx context.Context) (observation, error) {
	s := observation{at: time.Now()}
	var results errgroup.Group
	results.Go(func() (err error) {
		s.results, err = kclient.ListOffsets(ctx, p.kafka.ListEndOffsets, p.topics()...)
		return err
	})
	results.Go(func() (err error) {
		s.readable, err = kclient.ListOffsets(ctx, p.kafka.ListCommittedOffsets, p.topics()...)
		return err
	})
	if p.Group == "" {
		err := results.Wait()
		s.addProgress(p.Progress(), p.Topics.Live)
		return s, err
	}
	var processors errgroup.Group
	var partitionNotes, countNotes offsetNotes
	processors.Go(func() (err error) {
		s.ingestion, err = kclient.ListOffsets(ctx, p.kafka.ListEndOffsets, p.Topics.Ingestion)
		return err
	})
	processors.Go(func() (err error) {
		s.repartition, err = kclient.ListOffsets(ctx, p.kafka.ListEndOffsets, p.Topics.Repartition)
		return err
	})
	processors.Go(func() (err error) {
		s.partitioned, partitionNotes, err = committed(ctx, p.kafka, p.Group, p.Topics.Ingestion)
		return err
	})
	processors.Go(func() (err error) {
		s.counted, countNotes, err = committed(ctx, p.kafka, schema.CountGroup(p.Group), p.Topics.Repartition)
		return err
	})
	noViewers := p.sampleViewers(ctx, &s.sample)
	err := results.Wait()
	hidden := processors.Wait()
	if err != nil {
		return s, err
	}
	for _, err := range []error{hidden, noViewers} {
		if err != nil && !isHidden(err) {
			return s, err
		}
	}
	s.addProgress(p.Progress(), p.Topics.Live)
	s.grace, s.sent, s.published = partitionNotes.grace(), countNotes.sent(), countNotes.published(s.repartition)
	visible := hidden == nil
	if visible && (s.partitioned == nil || s.counted == nil) {
		hidden = fmt.Errorf("group %s or %[1]s-count has no offsets: start a processor, or set KAFKA_GROUP_ID_FOR_WORKER "+
			"to the group of the processors, and COUNTER_PREFIX to their prefix", p.Group)
	}
	s.hidden = cmp.Or(hidden, noViewers)
	if visible && s.hidden != nil {
		p.addNewGroups(ctx, &s.sample)
	}
	return s, nil
}

// addNewGroups gives empty offsets to the groups of a fleet that has members, but has not committed yet. All likes then
// wait for them. Without any members, or with those of another fleet, the gateway may just have the wrong names.
func (p *sampler) addNewGroups(ctx context.Context, s *sample) {
	groups := map[string]*kclient.Offsets{p.Group: &s.partitioned, schema.CountGroup(p.Group): &s.counted}
	if p.Viewers.On {
		groups[p.Viewers.Group] = &s.applied
	}
	described, _ := describe(ctx, p.kafka, slices.Collect(maps.Keys(groups))...) // one that fails has no members
	for group, committed := range groups {
		if *committed == nil && len(described[group].Members) > 0 && p.readsOtherTopics(ctx, group) {
			delete(groups, group)
			delete(described, group)
		}
	}
	running := len(described[p.Group].Members)+len(described[schema.CountGroup(p.Group)].Members) > 0
	for group, committed := range groups {
		expected := running && committed != &s.applied // the processors may run without VIEWER
		if *committed == nil && (expected || len(described[group].Members) > 0) {
			*committed = make(kclient.Offsets)
		}
	}
}

// readsOtherTopics reports whether a group has offsets in a topic that no stage of this fleet reads.
func (p *sampler) readsOtherTopics(ctx context.Context, group string) bool {
	fetched, _ := offsetmeta.Fetch(ctx, p.kafka, group) // the next sample asks again
	ours := []string{p.Topics.Ingestion, p.Topics.Repartition, p.Viewers.Intents}
	for topic := range fetched {
		if topic != "" && !slices.Contains(ours, topic) {
			return true
		}
	}
	return false
}

// errNoViewer is why the offsets of VIEWER are hidden if its group has none.
var errNoViewer = errors.New("no offsets: start a processor with COUNTER_VIEWERS=on, or set it to off here")

// sampleViewers adds the offsets of VIEWER to a sample, if viewers are on.
func (p *sampler) sampleViewers(ctx context.Context, s *sample) error {
	v := p.Viewers
	if !v.On {
		return nil
	}
	var requests errgroup.Group
	requests.Go(func() (err error) {
		// VIEWER forwards intents in transactions.
		s.intents, err = kclient.ListOffsets(ctx, p.kafka.ListCommittedOffsets, v.Intents)
		return err
	})
	requests.Go(func() (err error) {
		s.applied, s.appliedNotes, err = committed(ctx, p.kafka, v.Group, v.Intents)
		s.intentsID = topicID(s.appliedNotes)
		return err
	})
	err := requests.Wait()
	if err == nil && s.applied == nil {
		return fmt.Errorf("group %s has %w", v.Group, errNoViewer)
	}
	return err
}

// offsetNotes holds the notes of a group's offsets.
type offsetNotes map[kclient.Partition]offsetmeta.Offset

// grace returns the longest grace that PARTITION notes, or 0.
func (n offsetNotes) grace() (longest time.Duration) {
	for _, noted := range n {
		grace, _ := noted.Duration("COUNTER_GRACE")
		longest = max(longest, grace)
	}
	return longest
}

// sent returns the offsets up to which COUNT has sent running counts.
func (n offsetNotes) sent() kclient.Offsets {
	sent := make(kclient.Offsets)
	for at, noted := range n {
		if noted.Sent != nil {
			sent[at] = *noted.Sent
		}
	}
	return sent
}

// published returns up to when COUNT has published in all of these partitions. It is zero if one does not say.
func (n offsetNotes) published(partitions kclient.Offsets) (all time.Time) {
	for at := range partitions {
		final := n[at].Final
		if final.IsZero() {
			return final
		}
		all = earlier(cmp.Or(all, final), final)
	}
	return all
}

// topicID returns the id of the topic that the metadata of all offsets name, or "" if they differ.
func topicID(metadata offsetNotes) (id string) {
	for _, noted := range metadata {
		named := noted.Topic
		if named == "" || id != "" && named != id {
			return ""
		}
		id = named
	}
	return id
}

// isHidden reports whether an error means that a topic does not exist, or that
// the gateway has no permission to see a topic or group.
func isHidden(err error) bool {
	return errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed) ||
		errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, errNoViewer)
}

// committed returns the offsets that a group has committed in a topic, or nil if it has none, and their metadata.
func committed(ctx context.Context, kafka *kadm.Client, group, topic string) (kclient.Offsets, offsetNotes, error) {
	fetched, err := offsetmeta.Fetch(ctx, kafka, group)
	if err != nil {
		return nil, nil, err
	}
	var all kclient.Offsets
	metadata := make(offsetNotes)
	for n, o := range fetched[topic] {
		if o.Err != nil { // those of the group's other topics do not matter
			return nil, nil, fmt.Errorf("fetch offsets of group %s: %w", group, o.Err)
		}
		if all == nil {
			all = make(kclient.Offsets)
		}
		all[kclient.PartitionIn(topic, n)] = o.At
		metadata[kclient.PartitionIn(topic, n)] = o.Offset
	}
	return all, metadata, nil
}
