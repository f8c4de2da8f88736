package freshness

import (
	"context"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/schema"
)

const (
	sampleTimeout = 2 * time.Second
	// restAfter is how many equal samples [receipts] needs to follow the last intent through all stages.
	restAfter = 4
	// membersEvery is the time between two checks that the processors' groups still have members.
	membersEvery = 3 * time.Second
)

// nextSample returns the sample that follows last. Most hours of a site are idle, and then it needs one request in
// place of eight.
func (p *sampler) nextSample(ctx context.Context, last observation) (s observation, err error) {
	ctx, cancel := context.WithTimeout(ctx, sampleTimeout)
	defer cancel()
	if at := time.Now(); p.mayRest(&last) && p.sameEnds(ctx, &last.sample) {
		s = last
		s.at, s.repeats = at, last.repeats+1
	} else if s, err = p.takeSample(ctx); err != nil {
		return s, err
	}
	grew := last.repartition != nil && !last.repartition.Cover(s.repartition)
	if s.repartition != nil && !grew && (!s.staffed || s.at.Sub(s.askedAt) >= membersEvery) {
		s.staffed, s.askedAt = haveMembers(ctx, p.kafka, p.Group, schema.CountGroup(p.Group)), s.at
	}
	return s, nil
}

// mayRest reports whether a sample holds for as long as no topic grows. The publication of a pane without likes makes
// none grow, so a sample that has found a pane due does not.
func (p *sampler) mayRest(s *observation) bool {
	publishing := s.repeats == 0 && !s.published.IsZero() && s.published.Before(s.due(s.at, p.Pane))
	return s.hidden == nil && s.atRest() && !publishing
}

// sameEnds reports whether all topics still end where they did in a sample.
func (p *sampler) sameEnds(ctx context.Context, s *sample) bool {
	topics := append(p.topics(), p.Topics.Ingestion, p.Topics.Repartition)
	if p.Viewers.On {
		topics = append(topics, p.Viewers.Intents)
	}
	before := make(kclient.Offsets)
	for _, ends := range []kclient.Offsets{s.results, s.finals, s.ingestion, s.repartition, s.intents} {
		maps.Copy(before, ends)
	}
	now, err := kclient.ListOffsets(ctx, p.kafka.ListEndOffsets, topics...)
	return err == nil && maps.Equal(now, before)
}

// haveMembers reports whether each group has a member. A group that the gateway may not see is taken to have one.
func haveMembers(ctx context.Context, kafka *kadm.Client, groups ...string) bool {
	described, err := describe(ctx, kafka, groups...)
	for _, group := range groups {
		g := described[group]
		refused := features.MayRefuse(err) || features.MayRefuse(g.Err)
		if len(g.Members) == 0 && !refused {
			return false
		}
	}
	return true
}

func describe(ctx context.Context, kafka *kadm.Client, groups ...string) (kadm.DescribedGroups, error) {
	return kclient.AskAgain(func() (kadm.DescribedGroups, error) { return kafka.DescribeGroups(ctx, groups...) })
}
