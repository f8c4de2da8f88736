// Package status examines a fleet from outside: the consumer groups, the topics, the newest records of the internal
// topics, and the health of the processes. It finds out what delays counting, and what to do about it.
package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/terminal"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// observer asks Kafka and the processors.
type observer struct{ *cluster.Cluster }

// lookWithin bounds a look: the time to find out which brokers answer, and then askWithin for the questions.
const (
	lookWithin = 14 * time.Second
	askWithin  = 10 * time.Second
)

// Look returns the status of the fleet, as far as Kafka answers. An error means that no broker answers, or that Kafka
// refuses this user.
func Look(ctx context.Context, c *cluster.Cluster) (*Status, error) {
	f := observer{c.Hasty}
	ctx, cancel := context.WithTimeout(ctx, lookWithin)
	defer cancel()
	s := &sight{cfg: &f.Config, place: c.Place, missed: f.Links.Check(ctx)}
	ctx, cancel = context.WithTimeout(ctx, askWithin)
	defer cancel()
	if err := f.Ping(ctx); err != nil {
		return nil, err
	}
	s.Status = &Status{At: time.Now()}
	if err := f.topics(ctx, s); err != nil {
		return nil, err
	}
	weaknesses := make(chan []Problem, 1)
	go func() { weaknesses <- Weaknesses(ctx, c.Hasty) }()
	if s.Topics > 0 { // without topics, there are no groups and no offsets to look at
		if err := f.ask(ctx, s); err != nil {
			return nil, err
		}
	}
	if len(s.gaps) > 0 && len(s.missed) == 0 {
		s.missed = f.Links.Check(ctx) // a broker may have failed during the look
	}
	spare := f.excuseSpare(ctx, s)
	s.Problems = s.diagnose()
	s.Warnings = append(s.Warnings, spare...)
	s.Warnings = append(s.Warnings, <-weaknesses...)
	return s.Status, nil
}

// LookPatiently is like [Look], but looks again while a broker restarts.
func LookPatiently(ctx context.Context, c *cluster.Cluster) (*Status, error) {
	if err := c.Ping(ctx); err != nil {
		return nil, err
	}
	giveUp := time.Now().Add(cluster.RequestTimeout)
	for {
		s, err := Look(ctx, c)
		away := c.Interrupted(err) || (err != nil || s.Incomplete) && len(c.Links.Check(ctx)) > 0
		if !away || time.Now().After(giveUp) || !wait.Sleep(ctx, time.Second) {
			return s, err
		}
	}
}

// ask puts the questions about a fleet that has topics. Each may fail alone.
func (f observer) ask(ctx context.Context, s *sight) error {
	if err := f.findViewers(ctx, s); err != nil {
		return err
	}
	// Read the end offsets after the groups' offsets, so that no committed offset is beyond its partition's end.
	f.groups(ctx, s)
	s.cfg = s.cfg.AsNoted(s.stages[0].committed)
	f.offsets(ctx, s)
	if s.refused != nil {
		return s.refused
	}
	var looking sync.WaitGroup
	looking.Go(func() { f.health(ctx, s) })
	var noProgress bool
	looking.Go(func() { noProgress = s.failed("how far counting has come", f.progress(ctx, s)) })
	looking.Go(func() { s.failed("the dead letters", optional(f.deadLetters(ctx, s))) })
	looking.Go(func() { s.failed("the waiting erasures", optional(f.erasures(ctx, s))) })
	looking.Go(func() { f.sampleLikes(ctx, s) })
	looking.Go(func() { f.openTransactions(ctx, s) })
	noViewers := s.failed("how far viewers' likes have come", f.viewerProgress(ctx, s))
	looking.Wait()
	s.partial = s.partial || noProgress || noViewers
	s.build()
	f.compareClocks(ctx, s)
	f.measureLags(ctx, s)
	return s.refused
}

// sight is a Status while it is being collected.
type sight struct {
	*Status
	unanswered
	cfg     *cluster.Config
	place   cluster.Place
	listed  kadm.BrokerDetails
	missed  reach.Brokers // those that this machine cannot reach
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
	// hidden is the error with which the brokers refuse to show open transactions, or nil.
	hidden error
	// eraserTrouble is what an eraser has stated in its group, or "".
	eraserTrouble string
}

// stage describes a stage: its consumer group, and the topic that the group reads.
type stage struct {
	name, topic, group string
	state              string // of the group; "Empty" if it has no members
	members            int
	unknown            bool // the group did not answer
	committed          offsetmeta.Partitions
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
	s.details, s.listed, s.Brokers = meta.Topics, meta.Brokers, len(meta.Brokers)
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

// questionWithin bounds a question on which later ones wait.
const questionWithin = 4 * time.Second

func (f observer) offsets(ctx context.Context, s *sight) {
	names := s.present(s.details.Names()...)
	if len(names) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, questionWithin)
	defer cancel()
	var asking sync.WaitGroup
	var errs [3]error
	asking.Go(func() { s.start, errs[0] = f.Admin.ListStartOffsets(ctx, names...) })
	asking.Go(func() { s.end, errs[1] = f.Admin.ListEndOffsets(ctx, names...) })
	s.stable, errs[2] = f.Admin.ListCommittedOffsets(ctx, names...)
	asking.Wait()
	silent := 0 // a partition without a leader is a problem of its own
	s.details.EachPartition(func(p kadm.PartitionDetail) {
		if p.Leader >= 0 && p.Err == nil && !s.answered(p.Topic, p.Partition) {
			silent++
		}
	})
	if err := cmp.Or(errs[:]...); silent > 0 || isRefusal(err) {
		err = cmp.Or(err, s.start.Error(), s.end.Error(), s.stable.Error(), errors.New("no answer"))
		what := "the offsets of " + terminal.Count(int64(silent), "partition[s]")
		s.partial = s.failed(what, fmt.Errorf("list offsets: %w", err))
	}
}

// answered reports whether the offsets of a partition are known.
func (s *sight) answered(topic string, partition int32) bool {
	for _, listed := range []kadm.ListedOffsets{s.start, s.end, s.stable} {
		if o, ok := listed.Lookup(topic, partition); !ok || o.Err != nil {
			return false
		}
	}
	return true
}

// groups fetches the members and the committed offsets of each stage's group.
func (f observer) groups(ctx context.Context, s *sight) {
	s.stages = []stage{
		{name: StagePartition, topic: f.Topics.Ingestion, group: f.Group},
		{name: StageCount, topic: f.Topics.Repartition, group: f.CountGroup()},
	}
	if v := s.viewers; v != nil {
		s.stages = append(s.stages, stage{name: StageViewer, topic: v.Config.Intents, group: v.Config.Group})
	}
	ctx, cancel := context.WithTimeout(ctx, questionWithin)
	defer cancel()
	members := make([][]kadm.DescribedGroupMember, len(s.stages))
	var asking sync.WaitGroup
	for i := range s.stages {
		asking.Go(func() {
			var err error
			members[i], err = f.group(ctx, &s.stages[i])
			s.stages[i].unknown = s.failed("group "+s.stages[i].group, err)
		})
	}
	asking.Wait()
	for i := range s.stages {
		for _, m := range members[i] {
			s.member(&s.stages[i], m)
		}
	}
}

func (f observer) group(ctx context.Context, stage *stage) ([]kadm.DescribedGroupMember, error) {
	group, err := f.DescribeGroup(ctx, stage.group)
	if errors.Is(err, kerr.ClusterAuthorizationFailed) { // no permission of the manual would help
		return nil, optional(err)
	}
	if err != nil {
		return nil, err
	}
	committed, err := offsetmeta.Fetch(ctx, f.Admin, stage.group)
	if err != nil {
		return nil, err
	}
	stage.state, stage.members, stage.committed = group.State, len(group.Members), committed[stage.topic]
	return group.Members, nil
}
