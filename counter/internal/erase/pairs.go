package erase

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/wait"
)

// Viewers removes the pairs of viewers, and takes back their likes.
func Viewers(ctx context.Context, t *viewers.Topics, ids []string) error {
	s, err := t.State(ctx)
	if err != nil {
		return err
	}
	if err := t.Running(ctx); err != nil {
		return err
	}
	if err := t.Drain(ctx); err != nil { // after a resize, an earlier like may wait in another partition
		return err
	}
	var records []*kgo.Record
	for _, id := range ids {
		records = append(records, t.Record(int(pairs.Owner(id, len(s))), pairs.Intent{Op: pairs.Erase, Viewer: id}))
	}
	if s, err = t.Ask(ctx, records); err != nil {
		return err
	}
	if s.NoImport() != nil {
		t.Cluster.Sayf("Warning: an import of viewers' likes is unfinished. If its file has these viewers, erase them again after it.")
	}
	return t.AwaitErasures(ctx)
}

// maxErase is the most videos for one call of [withoutPairs]. It leaves room for interrupted erasures.
const maxErase = pairs.MaxClosed / 2

// withoutPairs removes the pairs of videos, and calls eraseCounts while the videos take no likes of viewers. So no pair
// outlives its like. The argument of eraseCounts has the videos that had pairs. It can be repeated after any failure.
func withoutPairs(
	ctx context.Context, t *viewers.Topics, videos []string, eraseCounts func(map[string]bool) error,
) error {
	if err := t.Running(ctx); errors.Is(err, viewers.ErrStopped) {
		if err := requireUnused(ctx, t); err != nil {
			return err
		}
		return eraseCounts(nil)
	} else if err != nil {
		return err
	}
	before, err := t.State(ctx)
	if err != nil {
		return err
	}
	if err := before.NoImport(); err != nil { // the rest of it would add pairs whose likes are erased
		return err
	}
	closed := before.Closed()
	if all := slices.Sorted(slices.Values(append(closed, videos...))); len(slices.Compact(all)) > pairs.MaxClosed {
		return fmt.Errorf(`at most %d videos can be in erasure at a time: first erase those that "counter status" names`, pairs.MaxClosed)
	}
	if err := whileClosed(ctx, t, videos, eraseCounts); err != nil {
		return fmt.Errorf("%w; viewers may be unable to like these videos until you run the command again", err)
	}
	return nil
}

// requireUnused fails unless it is known that there are neither pairs nor intents that wait.
func requireUnused(ctx context.Context, t *viewers.Topics) error {
	s, err := t.State(ctx)
	if err != nil || s.Pairs() != 0 || len(s.Closed()) != 0 || s.NoImport() != nil {
		return viewers.ErrStopped
	}
	next, err := t.LastIntents(ctx)
	if err != nil {
		return err
	}
	for p, next := range next {
		if s[p].Topic != t.IntentsID() || s[p].Next < next {
			return viewers.ErrStopped
		}
	}
	return nil
}

func whileClosed(ctx context.Context, t *viewers.Topics, videos []string, do func(map[string]bool) error) error {
	paired, err := purge(ctx, t, videos)
	if err != nil {
		return err
	}
	if err := do(paired); err != nil {
		return err
	}
	s, err := t.State(ctx)
	if err != nil {
		return err
	}
	if purgedIn(s, videos) < len(s) {
		return errors.New("another counter erase has opened a video to likes meanwhile")
	}
	return t.Send(ctx, everywhere(t, pairs.Open, videos))
}

// purge closes videos, waits until their pairs are gone, and returns the videos that had some.
func purge(ctx context.Context, t *viewers.Topics, videos []string) (map[string]bool, error) {
	from, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return nil, err
	}
	// A long scan may commit nothing. Closing again changes nothing, but shows that the tasks are alive.
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, 5*time.Second) {
		s, err := t.Ask(ctx, everywhere(t, pairs.Close, videos))
		if err != nil {
			return nil, err
		}
		done := purgedIn(s, videos)
		if done == len(s) {
			return removedSince(ctx, t, from, videos)
		}
		if len(s.Closed()) >= pairs.MaxClosed && !containsAll(s.Closed(), videos) {
			return nil, fmt.Errorf("other commands are erasing %d videos, which is the limit", pairs.MaxClosed)
		}
		if pause > time.Second {
			t.Cluster.Sayf("viewers' likes are removed in %d of %d partitions", done, len(s))
		}
		if !wait.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}

func containsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(v string) bool { return !slices.Contains(list, v) })
}

// purgedIn returns the number of partitions in which all of the videos are closed, and have no pairs.
func purgedIn(s viewers.State, videos []string) (n int) {
	for _, pos := range s {
		var purged []string
		for _, c := range pos.Closed {
			if c.Purged {
				purged = append(purged, c.Video)
			}
		}
		if containsAll(purged, videos) {
			n++
		}
	}
	return n
}

func everywhere(t *viewers.Topics, op pairs.Op, videos []string) (records []*kgo.Record) {
	for p := range len(t.Intents.Partitions) {
		for _, v := range videos {
			records = append(records, t.Record(p, pairs.Intent{Op: op, Video: v}))
		}
	}
	return records
}

// removedSince reports for each video whether a pair of it was removed after the ends of the ranges.
func removedSince(
	ctx context.Context, t *viewers.Topics, from []reader.Range, videos []string,
) (map[string]bool, error) {
	ranges, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return nil, err
	}
	removed := make(map[string]bool, len(videos))
	for _, v := range videos {
		removed[v] = false
	}
	for p, r := range ranges {
		r.From = from[p].To
		err := t.Cluster.Read(ctx, r, func(rec *kgo.Record) error {
			if rec.Value == nil {
				row, _ := pairs.ParseRow(rec.Key, nil) // other records give no video
				if _, wanted := removed[row.Video]; wanted {
					removed[row.Video] = true
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return removed, nil
}

// Keeps returns for how long after an erasure the topics can hold a viewer's id, by their settings. Stores drop it
// sooner. It returns an error if the settings give no such time.
func Keeps(ctx context.Context, t *viewers.Topics) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	brokers, err := t.Cluster.Admin.BrokerMetadata(ctx)
	if err != nil {
		return 0, fmt.Errorf("ask for the cluster's id: %w", err)
	}
	if strings.HasPrefix(brokers.Cluster, "embedded") {
		return 0, errors.New("the broker of standalone cleans its topics by size, not by time")
	}
	intents, err := keepsIntents(ctx, t)
	if err != nil {
		return 0, err
	}
	// A tombstone has the id in its key. It waits for one cleaning to start its clock, and for another to go.
	likes, err := sumLimits(ctx, t.Cluster, t.Config.Pairs,
		"max.compaction.lag.ms", "delete.retention.ms", "max.compaction.lag.ms")
	if err != nil {
		return 0, err
	}
	return max(intents, likes) + 2*pairs.WriteEvery, nil // each cleaning waits for a write
}

// keepsIntents returns for how long the topic of intents holds a record, whether Kafka deletes it or processors do.
func keepsIntents(ctx context.Context, t *viewers.Topics) (time.Duration, error) {
	c, topic := t.Cluster, t.Config.Intents
	configs, err := c.Admin.DescribeTopicConfigs(ctx, topic)
	if err != nil {
		return 0, fmt.Errorf("describe topic %s: %w", topic, c.Explain(ctx, err, kmsg.DescribeConfigs))
	}
	marked, trimmed := retention.Keeps(retention.Of(configs, topic), 0)
	if !trimmed {
		return sumLimits(ctx, c, topic, "segment.ms", "retention.ms")
	}
	offsets, err := offsetmeta.Fetch(ctx, c.Admin, t.Config.Group)
	if err != nil {
		return 0, err
	}
	noted := offsets[topic][0]
	keep, trims := noted.Duration(retention.Setting)
	if !trims || noted.Refused {
		return 0, fmt.Errorf("the processors do not delete old records of topic %s", topic)
	}
	schedule := retention.Schedule{Keep: max(keep, marked), FinalWithin: c.Noted(ctx).FinalWithin()}
	gone, err := trimmedWithin(topic, offsets[topic], schedule)
	if err != nil {
		return 0, err
	}
	// The trim that deletes the last record of a partition also begins a new segment.
	segment, err := sumLimits(ctx, c, topic, "segment.ms")
	return segment + gone, err
}

// trimmedWithin returns the time within which VIEWER's tasks, which have the given offsets, delete a handled intent.
func trimmedWithin(topic string, offsets offsetmeta.Partitions, s retention.Schedule) (time.Duration, error) {
	within := s.IntentsGone()
	for _, o := range offsets {
		if o.Trim.Stall.Cause != "" {
			return 0, fmt.Errorf(`old records of topic %s are overdue for deletion, and "counter status" says why`, topic)
		}
		if !o.Trim.Active {
			// The task makes no notes of progress. A successor may begin them just before the intent would have gone.
			within = 2 * s.IntentsGone()
		}
	}
	return within, nil
}

// sumLimits adds up settings of a topic that are times. Kafka cleans only closed segments, so a broker that ignores
// segment.ms keeps no time at all. It does not use kadm, which leaves out whether a setting is read-only.
func sumLimits(ctx context.Context, c *cluster.Cluster, topic string, keys ...string) (time.Duration, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic},
	}
	resp, err := req.RequestWith(ctx, c.Client)
	settings := make(map[string]kmsg.DescribeConfigsResponseResourceConfig)
	if err == nil && len(resp.Resources) > 0 {
		err = kerr.ErrorForCode(resp.Resources[0].ErrorCode)
		for _, s := range resp.Resources[0].Configs {
			settings[s.Name] = s
		}
	}
	if err != nil {
		return 0, fmt.Errorf("describe topic %s: %w", topic, c.Explain(ctx, err, kmsg.DescribeConfigs))
	}
	for _, key := range append(keys, "segment.ms") {
		if settings[key].Value == nil {
			return 0, fmt.Errorf("the brokers do not report %s of topic %s", key, topic)
		}
		if settings[key].ReadOnly {
			return 0, fmt.Errorf("%s of topic %s is read-only, so the brokers may clean by other rules", key, topic)
		}
	}
	const noLimit = 10 * 365 * 24 * time.Hour
	var sum time.Duration
	for _, key := range keys {
		ms, err := strconv.ParseInt(*settings[key].Value, 10, 64)
		if err != nil || ms < 0 || ms > noLimit.Milliseconds() {
			return 0, fmt.Errorf("topic %s has no limit in %s", topic, key)
		}
		sum += time.Duration(ms) * time.Millisecond
	}
	return sum, nil
}
