package fleet

import (
	"context"
	"fmt"
	"slices"

	"distributed-counter/counter/internal/viewers"
)

// ViewerTopics returns the topics of viewers, or nil if the fleet has none.
func (f *Fleet) ViewerTopics(ctx context.Context) (*viewers.Topics, error) {
	return viewers.Find(ctx, viewers.Kafka{
		Brokers: f.cfg.Brokers, Options: f.cfg.Kafka, Admin: f.admin, Pairs: f.cfg.Viewers, Say: f.say,
	})
}

// Narrate sets the function that gets a line for people now and then, while a method waits for VIEWER. It must be
// called before any other method.
func (f *Fleet) Narrate(say func(line string)) { f.say = say }

// NeedViewers is like [Fleet.ViewerTopics], but fails if there are none.
func (f *Fleet) NeedViewers(ctx context.Context) (*viewers.Topics, error) {
	if err := f.ping(ctx); err != nil {
		return nil, err
	}
	t, err := f.ViewerTopics(ctx)
	if t == nil && err == nil {
		err = fmt.Errorf("there is no topic %s, or this user may not see it: start the processors with COUNTER_VIEWERS=on",
			f.cfg.Viewers.Likes)
	}
	return t, err
}

// IngestionPartitions returns the number of partitions of the ingestion topic.
func (f *Fleet) IngestionPartitions(ctx context.Context) (int, error) {
	topic := f.cfg.Topics.Ingestion
	listed, err := f.admin.ListTopics(ctx, topic)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return 0, fmt.Errorf("list topic %s: %w", topic, err)
	}
	return len(listed[topic].Partitions), nil
}

func (f *Fleet) eraseWithPairs(ctx context.Context, t *viewers.Topics, videos []string, done func(Erasure)) error {
	for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(videos))), viewers.MaxErase) {
		err := t.EraseVideos(ctx, some, func(paired map[string]bool) error {
			if err := f.awaitSums(ctx); err != nil {
				return err
			}
			return f.eraseCounts(ctx, some, func(e Erasure) {
				for _, v := range e.Unknown {
					if paired[v] {
						e.Videos = append(e.Videos, v)
					}
				}
				e.Unknown = slices.DeleteFunc(e.Unknown, func(v string) bool { return paired[v] })
				done(e)
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitViewers waits until the intents so far are likes in the ingestion topic, if the fleet has viewers.
func (f *Fleet) awaitViewers(ctx context.Context) error {
	t, err := f.ViewerTopics(ctx)
	if t == nil {
		return err
	}
	if err := t.Drain(ctx); err != nil {
		return err
	}
	return f.awaitSums(ctx)
}

// awaitSums waits until the sums that VIEWER has committed are not hidden behind another task's transaction.
func (f *Fleet) awaitSums(ctx context.Context) error {
	_, err := f.settledEnds(ctx, f.cfg.Topics.Ingestion)
	return err
}
