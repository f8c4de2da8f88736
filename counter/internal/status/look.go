// Package status examines a fleet from outside: the consumer groups, the topics, the newest records of the internal
// topics, and the health of the processes. It finds out what delays counting, and what to do about it.
package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/transactions"
	"distributed-counter/internal/expiry"
	"distributed-counter/processor/window"
)

// observer asks Kafka and the processors.
type observer struct{ *cluster.Cluster }

// Look returns the status of the whole fleet. An error means that Kafka does not
// answer, or refuses this user.
func Look(ctx context.Context, c *cluster.Cluster) (*Status, error) {
	f := observer{c}
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	if err := f.Ping(ctx); err != nil {
		return nil, err
	}
	s := &sight{Status: &Status{At: time.Now()}, cfg: &f.Config}
	if err := f.topics(ctx, s); err != nil {
		return nil, err
	}
	if s.Topics == 0 { // without topics, there are no groups and no offsets to look at
		s.Problems = s.diagnose()
		return s.Status, nil
	}
	if err := f.findViewers(ctx, s); err != nil {
		return nil, err
	}
	if err := f.groups(ctx, s); err != nil {
		return nil, err
	}
	// Read the end offsets after the groups' offsets, so that no committed offset is beyond
	// its partition's end.
	if err := f.offsets(ctx, s); err != nil {
		return nil, err
	}
	f.health(ctx, s)
	var looking errgroup.Group
	looking.Go(func() error { return f.progress(ctx, s) })
	looking.Go(func() error { return f.viewerProgress(ctx, s) })
	// The status is of use without these two parts, above all while Kafka is overloaded.
	var noLetters, noTransactions error
	looking.Go(func() error {
		noLetters = f.deadLetters(ctx, s)
		return nil
	})
	looking.Go(func() error {
		f.sampleLikes(ctx, s)
		return nil
	})
	looking.Go(func() error {
		s.Transactions, noTransactions = transactions.In(ctx, f.Cluster, s.details.Names())
		return nil
	})
	if err := looking.Wait(); err != nil {
		return nil, err
	}
	s.build()
	f.compareClocks(ctx, s)
	f.findExpiries(ctx, s)
	s.Problems = s.diagnose()
	if err := cmp.Or(noTransactions, noLetters); err != nil {
		s.Problems = append(s.Problems, Problem{
			"this status is incomplete: " + err.Error(),
			"run it again; if this stays, check the brokers' load and this user's permissions",
		})
	}
	return s.Status, nil
}

// sight is a Status while it is being collected.
type sight struct {
	*Status
	cfg     *cluster.Config
	details kadm.TopicDetails
	// resizing is true while the temporary topic of "counter resize" exists.
	resizing bool
	start    kadm.ListedOffsets
	end      kadm.ListedOffsets // after the last record
	stable   kadm.ListedOffsets // the last stable offsets
	stages   []stage            // PARTITION, COUNT and, if there are viewers, VIEWER
	viewers  *viewerSight       // nil if there are none
	// watermarks holds the known watermarks, by ingestion partition: every like before
	// a partition's watermark is summed.
	watermarks map[int32]time.Time
	positionAt time.Time // the brokers' timestamp of PARTITION's newest position
	// published holds the times up to which counts are final, by repartition partition.
	published map[int32]time.Time
	// positions holds the newest positions, by repartition partition.
	positions map[int32]*window.Position
	// pane is the length of the processors' panes, or 0 if nothing was published yet. The
	// operator's COUNTER_PANE may differ from this length.
	pane time.Duration
	// firstLike is the time of the oldest like. It is zero if there is none, or if anything was published.
	firstLike time.Time
	// unusable explains why processors cannot go on from the state in Kafka; it is nil if they can.
	unusable *Problem
	// skew is how far, at least, the brokers' clock is ahead of this machine's. It is negative if theirs is behind.
	skew time.Duration
	// letter is the newest dead letter, or nil if none is recent.
	letter *kgo.Record
	sample sample
}

// stage describes a stage: its consumer group, and the topic that the group reads.
type stage struct {
	name, topic, group string
	state              string // of the group; "Empty" if it has no members
	members            int
	committed          map[int32]kadm.OffsetResponse
	oldest             expiry.Oldest // zero unless records wait
}

func (f observer) topics(ctx context.Context, s *sight) error {
	resize := f.Topics.Resize
	meta, err := f.Admin.Metadata(ctx, append(f.Names(), resize)...)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	if detail, listed := meta.Topics[resize]; listed {
		s.resizing = detail.Err == nil
	}
	delete(meta.Topics, resize)
	s.details, s.Brokers = meta.Topics, len(meta.Brokers)
	for _, t := range s.details {
		if t.Err == nil {
			s.Topics++
		}
	}
	return nil
}

// present returns the given topics, without those that do not exist.
func (s *sight) present(names ...string) []string {
	return slices.DeleteFunc(names, func(name string) bool {
		return s.details[name].Err != nil || len(s.details[name].Partitions) == 0
	})
}

func (f observer) offsets(ctx context.Context, s *sight) error {
	names := s.present(s.details.Names()...)
	if len(names) == 0 {
		return nil
	}
	var asking errgroup.Group
	for _, ask := range []struct {
		to  *kadm.ListedOffsets
		ask func(context.Context, ...string) (kadm.ListedOffsets, error)
	}{
		{&s.start, f.Admin.ListStartOffsets}, {&s.end, f.Admin.ListEndOffsets},
		{&s.stable, f.Admin.ListCommittedOffsets},
	} {
		asking.Go(func() error {
			listed, err := ask.ask(ctx, names...)
			*ask.to = listed // keep a partial result: a partition without a leader must not make Look fail
			if refused := (*kadm.AuthError)(nil); errors.As(err, &refused) || len(listed) == 0 && err != nil {
				return fmt.Errorf("list offsets: %w", err)
			}
			return nil
		})
	}
	return asking.Wait()
}

// groups fetches the members and the committed offsets of each stage's group.
func (f observer) groups(ctx context.Context, s *sight) error {
	s.stages = []stage{
		{name: StagePartition, topic: f.Topics.Ingestion, group: f.Group},
		{name: StageCount, topic: f.Topics.Repartition, group: f.CountGroup()},
	}
	if v := s.viewers; v != nil {
		s.stages = append(s.stages, stage{name: StageViewer, topic: v.Pairs.Intents, group: v.Pairs.Group})
	}
	for i := range s.stages {
		stage := &s.stages[i]
		described, err := f.Admin.DescribeGroups(ctx, stage.group)
		group := described[stage.group]
		if err = errors.Join(err, group.Err); err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
			return fmt.Errorf("describe group %s: %w", stage.group, err)
		}
		stage.state, stage.members = group.State, len(group.Members)
		committed, err := f.Admin.FetchOffsets(ctx, stage.group)
		if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
			return fmt.Errorf("fetch offsets of group %s: %w", stage.group, err)
		}
		stage.committed = committed[stage.topic]
		for _, m := range group.Members {
			s.member(stage, m)
		}
	}
	return nil
}
