package feed

import (
	"context"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/dial"
	"distributed-counter/internal/kafka/features"
)

const (
	// restAfter is how many equal samples [receipts] needs to follow the last intent through all stages.
	restAfter = 4
	// membersEvery is the time between two checks that the processors' groups still have members.
	membersEvery = 3 * time.Second
)

// nextSample returns the sample that follows last. Most hours of a site are idle, and then it needs one request in
// place of eight.
func (f *Feed) nextSample(ctx context.Context, kafka *kadm.Client, last observation) (s observation, err error) {
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()
	if at := time.Now(); last.hidden == nil && last.atRest() && f.sameEnds(ctx, kafka, &last.sample) {
		s = last
		s.at, s.repeats = at, last.repeats+1
	} else if s, err = f.takeSample(ctx, kafka); err != nil {
		return s, err
	}
	grew := last.repartition != nil && !last.repartition.cover(s.repartition)
	if s.repartition != nil && !grew && (!s.staffed || s.at.Sub(s.askedAt) >= membersEvery) {
		s.staffed, s.askedAt = haveMembers(ctx, kafka, f.cfg.Group, f.cfg.Group+"-count"), s.at
	}
	return s, nil
}

// sameEnds reports whether all topics still end where they did in a sample.
func (f *Feed) sameEnds(ctx context.Context, kafka *kadm.Client, s *sample) bool {
	topics := append(f.topics(), f.cfg.Topics.Ingestion, f.cfg.Topics.Repartition)
	if f.cfg.Viewers.On {
		topics = append(topics, f.cfg.Viewers.Intents)
	}
	before := make(offsets)
	for _, ends := range []offsets{s.results, s.finals, s.ingestion, s.repartition, s.intents} {
		maps.Copy(before, ends)
	}
	now, err := list(ctx, kafka.ListEndOffsets, topics...)
	return err == nil && maps.Equal(now, before)
}

// haveMembers reports whether each group has a member. A group that the gateway may not see is taken to have one.
func haveMembers(ctx context.Context, kafka *kadm.Client, groups ...string) bool {
	described, err := dial.Again(func() (kadm.DescribedGroups, error) {
		return kafka.DescribeGroups(ctx, groups...)
	})
	for _, group := range groups {
		g := described[group]
		refused := features.MayRefuse(err) || features.MayRefuse(g.Err)
		if len(g.Members) == 0 && !refused {
			return false
		}
	}
	return true
}
