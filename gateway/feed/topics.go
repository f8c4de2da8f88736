package feed

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/login"
	"distributed-counter/internal/wait"
)

// recall is the number of past panes whose final counts the feed reads when it starts. A client thus
// gets the last final counts of each video that was liked during those panes.
const recall = 30

const (
	firstBackoff   = 100 * time.Millisecond // the first wait between attempts while Kafka is away
	lastBackoff    = 2 * time.Second
	requestTimeout = 5 * time.Second // for connecting to a broker, and for the answer to a request
)

type partition struct {
	topic string
	n     int32
}

// layout describes the topics that the feed reads, by name.
type layout map[string]topicLayout

type topicLayout struct {
	id         kadm.TopicID
	partitions int
}

// errBeginAgain makes the feed start reading again with a new Kafka client. It means that the id of a topic
// or its number of partitions has changed, or that the saved counts have turned out to be outdated.
var errBeginAgain = errors.New("the gateway must begin again to read counts from Kafka")

func (f *Feed) topics() []string {
	return append([]string{f.cfg.Topics.Live}, f.cfg.Topics.Aggregations[:]...)
}

// listTopics returns the layout of the topics. It fails if a topic is missing.
func (f *Feed) listTopics(ctx context.Context, kafka *kadm.Client) (layout, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	listed, err := kafka.ListTopics(ctx, f.topics()...)
	if errors.Is(err, kerr.TopicAuthorizationFailed) { // ask for each topic alone, to name the forbidden one
		for _, name := range f.topics() {
			if _, err := kafka.ListTopics(ctx, name); err != nil {
				return nil, fmt.Errorf("list topic %s: %w", name, err)
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	all := make(layout)
	for _, name := range f.topics() {
		detail := listed[name]
		if errors.Is(detail.Err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("topic %s does not exist yet; a processor creates it: %w", name, detail.Err)
		}
		if detail.Err != nil {
			return nil, fmt.Errorf("list topic %s: %w", name, detail.Err)
		}
		if len(detail.Partitions) == 0 {
			return nil, fmt.Errorf("topic %s has no partitions yet", name)
		}
		all[name] = topicLayout{detail.ID, len(detail.Partitions)}
	}
	return all, nil
}

// plan holds the offsets at which reading begins, and the offsets that the feed must reach to catch up.
type plan struct {
	layout      layout
	starts      map[partition]int64 // the first record that each partition still has
	from, until map[partition]int64
	rewritten   bool // Kafka has lost records whose counts are in the store
	// unread has the first final counts that the history in the store may lack, judged by their time.
	unread kadm.ListedOffsets
}

const (
	// patience is how long the feed waits for Kafka before it logs a warning.
	patience = 3 * time.Second
	// createdWithin replaces patience while topics are missing: at a first start, the processors create them.
	createdWithin = 30 * time.Second
)

// plan waits until Kafka answers and the topics exist. If the wait is long and the feed has not begun to read
// yet, plan logs one warning. plan fails only if ctx is done.
func (f *Feed) plan(ctx context.Context, kafka *kadm.Client) (plan, error) {
	began, logged := time.Now(), false
	for backoff := firstBackoff; ; backoff = min(2*backoff, lastBackoff) {
		p, err := f.tryPlan(ctx, kafka)
		if err == nil {
			return p, nil
		}
		if ctx.Err() != nil {
			return plan{}, ctx.Err()
		}
		err = login.Explain(err)
		f.failed(err)
		quiet := patience
		if errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.LeaderNotAvailable) {
			quiet = createdWithin
		}
		if !logged && f.layout == nil && time.Since(began) >= quiet {
			logged = true
			f.cfg.Log.Warn("waiting for Kafka", "brokers", f.cfg.Brokers, "err", err)
		}
		if !f.caughtUp {
			f.cfg.Health.NotReady("waiting for Kafka: " + err.Error())
		}
		if !wait.Sleep(ctx, backoff) {
			return plan{}, ctx.Err()
		}
	}
}

func (f *Feed) tryPlan(ctx context.Context, kafka *kadm.Client) (plan, error) {
	all, err := f.listTopics(ctx, kafka)
	if err != nil {
		return plan{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	since := time.Now().Add(-recall * f.cfg.Pane).UnixMilli()
	p := plan{layout: all, starts: make(map[partition]int64), from: make(map[partition]int64),
		until: make(map[partition]int64)}
	for _, q := range []struct {
		into   map[partition]int64
		list   func(context.Context, ...string) (kadm.ListedOffsets, error)
		topics []string
	}{
		// Request the end offsets first. If a record is published between the three requests, it then lies beyond
		// the end offsets. So the feed treats the record as a new change, not as part of catching up.
		{p.until, kafka.ListCommittedOffsets, f.topics()},
		{p.starts, kafka.ListStartOffsets, f.topics()},
		{p.from, func(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
			return kafka.ListOffsetsAfterMilli(ctx, since, topics...)
		}, f.cfg.Topics.Aggregations[:]},
	} {
		offsets, err := q.list(ctx, q.topics...)
		if err == nil {
			err = offsets.Error()
		}
		if err != nil {
			return plan{}, fmt.Errorf("list offsets: %w", err)
		}
		offsets.Each(func(o kadm.ListedOffset) { q.into[partition{o.Topic, o.Partition}] = o.Offset })
	}
	for at, end := range p.until {
		if at.topic == f.cfg.Topics.Live {
			p.from[at] = p.starts[at]
		}
		// If every record is older than the requested time, ListOffsetsAfterMilli returns the current end,
		// which may lie beyond the last stable offset.
		p.from[at] = min(p.from[at], end)
	}
	return p, nil
}

// adopt prepares the feed to read as planned. Reading continues where it stopped, or at the
// offsets in the store. New partitions are read from their start. If a topic has been replaced
// by a new one, the old counts are no longer true, and are read again. adopt returns an error if the store fails.
func (f *Feed) adopt(p plan) error {
	fresh := !f.isReading(p.layout, f.topics())
	if fresh && f.layout != nil {
		f.cfg.Log.Warn("topics were deleted and created again: reading all counts again")
		f.cfg.Health.NotReady("reading counts") // called without mu, because Health may call Feed.State
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if fresh {
		if err := f.begin(p); err != nil {
			return err
		}
	}
	for at := range p.until {
		if _, is := f.next[at]; !is {
			f.next[at] = 0
		}
	}
	f.layout = p.layout
	return nil
}

// isReading reports whether the feed has begun to read, and none of the named topics has been replaced since.
func (f *Feed) isReading(now layout, names []string) bool {
	return f.layout != nil && !slices.ContainsFunc(names, func(n string) bool { return f.layout[n].id != now[n].id })
}

// begin drops all counts in memory, and goes on from the store. Without a store, it keeps only the history, and
// that only if the topics of final counts are the same, as after a resize. The caller holds mu.
func (f *Feed) begin(p plan) error {
	defer f.values.clear()
	same, read := f.isReading(p.layout, f.cfg.Topics.Aggregations[:]), f.next
	since := time.Now().Add(-recall * f.cfg.Pane)
	f.layout = nil // if the store fails below, nothing may be saved
	f.values.clear()
	f.values.saved.Store(0)
	f.values.written = nil
	f.allTime.set(top{})
	for i := range f.boards {
		f.boards[i].clear()
	}
	f.caughtUp, f.progress, f.saving = false, progress{}, saving{newest: since.UnixMilli()}
	f.unsavable.Store(false)
	f.freshness = freshness{pace: f.pace()}
	f.next, f.epochs = p.from, make(map[partition]int32)
	switch {
	case f.cfg.Store != nil:
		f.saving.away = make(awayErasures)
		if err := f.resume(p, since); err != nil {
			return err
		}
		return f.history.SumSite()
	case same:
		for at, from := range f.next {
			if at.topic != f.cfg.Topics.Live {
				f.next[at] = min(from, read[at])
			}
		}
	default:
		f.resetPast(since, nil)
	}
	return nil
}

// startOffsets returns the offset of the next record to read in each partition, as a kgo.Offset. If
// the leader epoch of the last record read is known, the offset carries it. Kafka can then detect
// that the partition has lost that record, even if the partition has grown again since (KIP-320).
func (f *Feed) startOffsets() map[string]map[int32]kgo.Offset {
	all := make(map[string]map[int32]kgo.Offset)
	for at, next := range f.next {
		if all[at.topic] == nil {
			all[at.topic] = make(map[int32]kgo.Offset)
		}
		all[at.topic][at.n] = kgo.NewOffset().At(next)
		if epoch, is := f.epochs[at]; is {
			all[at.topic][at.n] = all[at.topic][at.n].WithEpoch(epoch)
		}
	}
	return all
}
