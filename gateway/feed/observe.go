package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/wait"
)

const (
	observeTimeout = 2 * time.Second // the time limit for taking one sample
	// hiddenAfter is how long the offsets of the processors must be invisible before a log line
	// reports it. The delay is needed because processors have no offsets before their first commit.
	hiddenAfter = 30 * time.Second
	// warnAgain is the least time between two warnings that counts are stale for the same reason.
	warnAgain = time.Minute
)

// errSlow is why Kafka counts as away while no request has failed.
var errSlow = errors.New("no answer for seconds")

func (f *Feed) pace() pace { return pace(f.cfg.CommitInterval) }

// State returns how fresh the counts are now.
func (f *Feed) State() State {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.freshness.state(time.Now())
}

// HistoryState is like [Feed.State], for the history and its sums and rankings. After the end of a window with many
// videos, they lag behind the running counts. They are stale if that exceeds a minute.
func (f *Feed) HistoryState() State {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.freshness.historyState(time.Now())
}

// kafkaUp reports whether Kafka answers.
func (f *Feed) kafkaUp() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.freshness.answers(time.Now())
}

// staleness returns the age of State.AsOf or, while AsOf is zero, the age of the feed.
func (f *Feed) staleness(s State) time.Duration {
	if !s.AsOf.IsZero() {
		return time.Since(s.AsOf)
	}
	return time.Since(f.created)
}

// observe takes samples of Kafka's offsets until ctx is done. The samples show how fresh the counts are.
func (f *Feed) observe(ctx context.Context, kafka *kadm.Client) {
	var since time.Time // when the offsets of the processors became hidden
	logged := false
	var last observation
	for {
		at := time.Now()
		l, err := f.nextSample(ctx, kafka, last)
		if ctx.Err() != nil {
			return
		}
		if last = l; err != nil {
			last = observation{}
			f.failed(err)
		} else {
			f.add(l.sample)
			switch {
			case l.hidden == nil:
				since, logged = time.Time{}, false
			case since.IsZero():
				since = at
			case !logged && at.Sub(since) >= hiddenAfter:
				logged = true
				f.cfg.Log.Warn("cannot see whether processors keep up: if they fall behind, counts may not be marked as stale",
					"err", l.hidden)
			}
		}
		pause := f.pace().sample()
		if last.repeats >= restAfter {
			pause *= 2
		}
		if !wait.Sleep(ctx, pause) {
			return
		}
	}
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
func (f *Feed) takeSample(ctx context.Context, kafka *kadm.Client) (observation, error) {
	s := observation{sample: sample{at: time.Now()}}
	var results errgroup.Group
	results.Go(func() (err error) {
		s.results, err = list(ctx, kafka.ListEndOffsets, f.topics()...)
		return err
	})
	results.Go(func() (err error) {
		s.readable, err = list(ctx, kafka.ListCommittedOffsets, f.topics()...)
		return err
	})
	if f.cfg.Group == "" {
		err := results.Wait()
		f.addProgress(&s.sample)
		return s, err
	}
	var processors errgroup.Group
	processors.Go(func() (err error) {
		s.ingestion, err = list(ctx, kafka.ListEndOffsets, f.cfg.Topics.Ingestion)
		return err
	})
	processors.Go(func() (err error) {
		s.repartition, err = list(ctx, kafka.ListEndOffsets, f.cfg.Topics.Repartition)
		return err
	})
	processors.Go(func() (err error) {
		s.partitioned, _, err = committed(ctx, kafka, f.cfg.Group, f.cfg.Topics.Ingestion)
		return err
	})
	processors.Go(func() (err error) {
		var metadata offsetNotes
		s.counted, metadata, err = committed(ctx, kafka, f.cfg.Group+"-count", f.cfg.Topics.Repartition)
		s.sent = make(offsets)
		for at, noted := range metadata {
			if noted.Sent != nil {
				s.sent[at] = *noted.Sent
			}
		}
		return err
	})
	noViewers := f.sampleViewers(ctx, kafka, &s.sample)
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
	f.addProgress(&s.sample)
	if hidden == nil && (s.partitioned == nil || s.counted == nil) {
		hidden = fmt.Errorf("group %s or %[1]s-count has no offsets: start a processor, or set KAFKA_GROUP_ID_FOR_WORKER "+
			"to the group of the processors, and COUNTER_PREFIX to their prefix", f.cfg.Group)
	}
	s.hidden = cmp.Or(hidden, noViewers)
	return s, nil
}

// errNoViewer is why the offsets of VIEWER are hidden if its group has none.
var errNoViewer = errors.New("no offsets: start a processor with COUNTER_VIEWERS=on, or set it to off here")

// sampleViewers adds the offsets of VIEWER to a sample, if viewers are on.
func (f *Feed) sampleViewers(ctx context.Context, kafka *kadm.Client, s *sample) error {
	v := f.cfg.Viewers
	if !v.On {
		return nil
	}
	var requests errgroup.Group
	requests.Go(func() (err error) {
		s.intents, err = list(ctx, kafka.ListCommittedOffsets, v.Intents) // VIEWER forwards intents in transactions
		return err
	})
	requests.Go(func() (err error) {
		s.applied, s.appliedNotes, err = committed(ctx, kafka, v.Group, v.Intents)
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
type offsetNotes map[partition]offsetmeta.Offset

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

// addProgress adds to a sample how far the feed has read, and sets the final counts apart.
func (f *Feed) addProgress(s *sample) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s.read, s.finals = maps.Clone(f.next), make(offsets)
	for at, end := range s.results {
		if at.topic == f.cfg.Topics.Live {
			continue
		}
		s.finals[at] = end
		if f.caughtUp {
			delete(s.results, at)
			delete(s.readable, at)
		}
	}
}

// isHidden reports whether an error means that a topic does not exist, or that
// the gateway has no permission to see a topic or group.
func isHidden(err error) bool {
	return errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed) ||
		errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, errNoViewer)
}

func list(
	ctx context.Context, request func(context.Context, ...string) (kadm.ListedOffsets, error), topics ...string,
) (offsets, error) {
	listed, err := request(ctx, topics...)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list offsets of %v: %w", topics, err)
	}
	all := make(offsets)
	listed.Each(func(o kadm.ListedOffset) { all[partition{o.Topic, o.Partition}] = o.Offset })
	return all, nil
}

// committed returns the offsets that a group has committed in a topic, or nil if it has none, and their metadata.
func committed(ctx context.Context, kafka *kadm.Client, group, topic string) (offsets, offsetNotes, error) {
	fetched, err := offsetmeta.Fetch(ctx, kafka, group)
	if err == nil { // the group may have offsets in other topics, whose errors do not matter here
		err = kadm.OffsetResponses{topic: fetched[topic]}.Error()
	}
	if errors.Is(err, kerr.GroupIDNotFound) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, fmt.Errorf("fetch offsets of group %s: %w", group, err)
	}
	var all offsets
	metadata := make(offsetNotes)
	for n, o := range fetched[topic] {
		if all == nil {
			all = make(offsets)
		}
		all[partition{topic, n}] = o.At
		metadata[partition{topic, n}] = offsetmeta.Parse(o.Metadata)
	}
	return all, metadata, nil
}

func (f *Feed) add(s sample) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.freshness.add(s)
	f.receipts.add(s)
	f.failure = nil
}

// failed notes why no sample could be taken. If the reason is a missing topic,
// Kafka is still considered reachable.
func (f *Feed) failed(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if errors.Is(err, kerr.UnknownTopicOrPartition) {
		f.freshness.answeredOnly(time.Now())
		return
	}
	f.freshness.failed()
	f.failure = err
}

// watchState reports each change of State.Reason until ctx is done. Counts can
// become stale merely because time passes, so watchState polls the state.
func (f *Feed) watchState(ctx context.Context) {
	before := f.State()
	logged, warned := before, make(map[Reason]time.Time)
	for wait.Sleep(ctx, f.pace().sample()/2) {
		now := f.State()
		if now.Reason != before.Reason && f.cfg.Changed != nil { // both "" while counts are fresh
			f.cfg.Changed()
		}
		before = now
		// A slow broker changes the state every few seconds. A change that is left out is logged later, if it lasts.
		if now.Reason == logged.Reason || time.Since(warned[now.Reason]) < warnAgain {
			continue
		}
		if now.Stale && !now.AsOf.IsZero() {
			warned[now.Reason] = time.Now()
		}
		f.logState(logged, now)
		logged = now
	}
}

// logState logs a change of the state. It logs nothing while State.AsOf is still zero.
func (f *Feed) logState(before, now State) {
	f.mu.Lock()
	failure, intentsWait := cmp.Or(f.failure, errSlow), f.freshness.intentsWait()
	runningWait := f.freshness.runningWait
	f.mu.Unlock()
	if now.AsOf.IsZero() {
		return
	}
	log := f.cfg.Log.With("as_of", now.AsOf.UTC())
	if before.Reason == KafkaAway && !before.AsOf.IsZero() { // only if the start of the outage was logged
		log.Info("Kafka answers again")
	}
	switch {
	case now.Reason == KafkaAway:
		log.Warn("counts are stale: Kafka does not answer", "err", failure)
	case now.Reason == ProcessorsAway && intentsWait:
		log.Warn("counts are stale: viewers' likes wait for the stage VIEWER", "group", f.cfg.Viewers.Group)
	case now.Reason == ProcessorsAway && runningWait:
		log.Warn("counts are stale: running counts wait for their turn", "remedy", offsetmeta.WaitRemedy)
	case now.Reason == ProcessorsAway:
		log.Warn("counts are stale: processors are stopped or have fallen behind")
	case now.Reason == GatewayBehind:
		log.Warn("counts are stale: this gateway has not yet read all counts")
	case !now.Stale && !before.AsOf.IsZero():
		log.Info("counts are fresh again")
	}
}
