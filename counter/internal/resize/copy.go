package resize

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/chainends"
	"distributed-counter/processor/window"
)

// atOnce is the maximum number of partitions that are read at the same time.
const atOnce = 4

// copy copies the repartition topic, its changelog and the running counts into one
// separate topic, called "the copy". It leaves out the repartition records whose likes
// are already published. The copy can be deleted without harm until it is marked as complete.
func (r *Resizer) copy(ctx context.Context, p *Plan, l *lock) error {
	t := &r.cfg.Topics
	topics, err := r.describe(ctx, t.Changelog, t.Repartition, t.Live)
	if err != nil {
		return err
	}
	if min(topics[t.Repartition].Partitions, topics[t.Changelog].Partitions) != p.From {
		return errChanged
	}
	j := &journal{From: p.From, To: p.To, At: time.Now().UTC().Truncate(time.Second), By: r.cfg.User,
		Topics: topics}
	copied := topic{
		// Allow at least 1 MiB, because an old topic may hold records from before its size limit was lowered.
		MaxBatch:   1 << 20,
		Partitions: r.size(j), Copies: topics[t.Changelog].Copies,
		Settings: map[string]string{"cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1"},
	}
	for _, topic := range topics {
		copied.MaxBatch = max(copied.MaxBatch, topic.MaxBatch)
	}
	copied.Settings[maxBatchSetting] = fmt.Sprint(copied.MaxBatch)
	if _, err := r.createTopic(ctx, t.Resize, copied); err != nil {
		return err
	}
	// From here on, processors refuse to start, because the temporary topic t.Resize exists.
	if err := r.fence(ctx, p.From); err != nil {
		return err
	}
	text, err := json.Marshal(j)
	if err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	if err := l.write(ctx, journalKey, text); err != nil {
		return err
	}
	w, err := r.newWriter(ctx, l, map[string]topic{t.Resize: copied})
	if err != nil {
		return err
	}
	defer w.close()
	ends, err := r.copyTopics(ctx, j, w)
	if err != nil {
		return err
	}
	if err := w.check(); err != nil {
		return err
	}
	if err := r.unchanged(ctx, ends); err != nil {
		return err
	}
	return l.mark(ctx, completeKey)
}

// fence takes over the transactional ids of the processors. Doing so ends any transaction
// that a processor left open when it stopped.
func (r *Resizer) fence(ctx context.Context, partitions int) error {
	listed, err := r.list.Topics(ctx, r.cfg.Topics.Positions)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	fencing, ctx := errgroup.WithContext(ctx)
	fencing.SetLimit(atOnce)
	for topic, n := range map[string]int{
		r.cfg.Topics.Positions: len(listed[r.cfg.Topics.Positions].Partitions),
		r.cfg.Topics.Changelog: partitions,
	} {
		for p := range n {
			fencing.Go(func() error { return r.cfg.Fence(ctx, window.TransactionalID(topic, int32(p))) })
		}
	}
	return fencing.Wait()
}

// copyTopics copies the records, and returns the offset ranges that the topics had when copying began.
// It also makes a dry run of the later step that divides the unpublished likes among partitions. If the
// dry run fails, copyTopics returns an error, so that a useless copy is never marked as complete.
func (r *Resizer) copyTopics(ctx context.Context, j *journal, w *writer) (ends []reader.Range, err error) {
	t := &r.cfg.Topics
	// Only the old changelog shows the outcome of final counts whose marker Kafka has lost.
	for _, topic := range t.Aggregations {
		_, open, err := r.tryRanges(ctx, topic)
		if errors.Is(err, kerr.UnknownTopicOrPartition) || errors.Is(err, kerr.TopicAuthorizationFailed) {
			continue
		}
		if err == nil && open >= 0 {
			_, err = r.ranges(ctx, topic)
		}
		if err != nil {
			return nil, err
		}
	}
	var ranges [3][]reader.Range
	for i, topic := range []string{t.Changelog, t.Repartition, t.Live} {
		if ranges[i], err = r.ranges(ctx, topic); err != nil {
			return nil, err
		}
		ends = append(ends, ranges[i]...)
		for _, part := range ranges[i] {
			r.expect(2 * (part.To - part.From)) // each record is read twice: here, and later from the copy
		}
	}
	positions, err := r.ranges(ctx, t.Positions)
	if err != nil {
		return nil, err
	}
	ends = append(ends, positions...)
	if min(len(ranges[0]), len(ranges[1])) < j.From {
		return nil, errChanged
	}
	parts := make([]partition, j.From)
	err = each(ctx, j.From, func(ctx context.Context, q int) error {
		if err := r.copyRange(ctx, j, w, ranges[0][q], parts[q].changelog); err != nil {
			return err
		}
		rest := ranges[1][q]
		if err := parts[q].begin(q, j.Topics[t.Repartition].ID, j.Topics[t.Changelog].ID, rest); err != nil {
			return err
		}
		r.expect(-2 * (parts[q].pos.Replay - rest.From))
		rest.From = parts[q].pos.Replay
		return r.copyRange(ctx, j, w, rest, parts[q].fold)
	})
	if err != nil {
		return nil, err
	}
	err = each(ctx, len(ranges[2]), func(ctx context.Context, p int) error {
		return r.copyRange(ctx, j, w, ranges[2][p], func(*kgo.Record) {})
	})
	if err != nil {
		return nil, err
	}
	ingestion, behind, err := r.ingestion(ctx, positions)
	if err != nil {
		return nil, err
	}
	listed, err := r.list.Topics(ctx, t.Positions)
	if err != nil {
		return nil, fmt.Errorf("list topic %s: %w", t.Positions, err)
	}
	for i := range ingestion {
		if ingestion[i].To == listed[t.Positions].ID {
			continue // a position of version 1 names its own topic
		}
		// Ingestion partition i is gone if the ingestion topic was created again with fewer partitions.
		// The position of such a partition still has the id of the old ingestion topic.
		gone := ingestion[i].From != ingestion[0].From
		if !gone && ingestion[i].To != j.Topics[t.Repartition].ID {
			return nil, fmt.Errorf("topic %s was recreated, and ingestion partition %d has not been read since: %s", t.Repartition, i, settle)
		}
	}
	for i, pos := range ingestion {
		if lagging := chainends.Parse(behind[i], len(parts), pos.Chain()); lagging != nil {
			window.Level(unpublished(parts), i, pos, lagging)
		}
	}
	_, err = divide(parts, ingestion, j.From, window.Identity{}, window.TopicID{}, window.MaxBatch)
	return ends, err
}

// each calls the function "do" for all numbers from 0 to n−1, some of them at the same time.
func each(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for i := range n {
		group.Go(func() error { return do(ctx, i) })
	}
	return group.Wait()
}

// copyRange copies the records of a partition, and passes each to the function "see".
func (r *Resizer) copyRange(
	ctx context.Context, j *journal, w *writer, from reader.Range, see func(*kgo.Record),
) error {
	to := r.at(j, from.Topic, int(from.Partition))
	return r.readAll(ctx, from, func(rec *kgo.Record) error {
		see(rec)
		return w.write(&kgo.Record{Topic: r.cfg.Topics.Resize, Partition: to, Key: rec.Key, Value: rec.Value,
			Headers: rec.Headers})
	})
}

// readAll reads a partition, and reports its progress. It fails at a damaged batch, because the counts in that
// batch would be lost when the old topics are deleted. The exception is the topic of running counts: there,
// readAll skips damaged batches, since the changelog has the same counts.
func (r *Resizer) readAll(ctx context.Context, from reader.Range, see func(*kgo.Record) error) error {
	at, read := from.From, reader.AllIntact
	if from.Topic == r.cfg.Topics.Live {
		read = reader.All
	}
	err := read(ctx, r.cfg.Kafka, r.cfg.Brokers, from, func(rec *kgo.Record) error {
		if rec.Offset >= at+progressEvery {
			r.read(rec.Offset - at)
			at = rec.Offset
		}
		return see(rec)
	})
	if bad := (*reader.UnreadableError)(nil); errors.As(err, &bad) && from.Topic != r.cfg.Topics.Resize {
		return fmt.Errorf("%w: let another replica lead the partition; if there is no other replica, start the processors, and follow the remedy in their log", err)
	}
	if err == nil && from.To > at {
		r.read(from.To - at)
	}
	return err
}

// progressEvery is the number of records between two reports of the progress.
const progressEvery = 10_000

// unchanged checks that nobody has written to the topics since the given ranges were listed,
// and that no processor has joined its group again.
func (r *Resizer) unchanged(ctx context.Context, ends []reader.Range) error {
	now := make(map[string][]reader.Range)
	for _, was := range ends {
		if now[was.Topic] == nil {
			ranges, err := r.ranges(ctx, was.Topic)
			if err != nil {
				return err
			}
			now[was.Topic] = ranges
		}
		if is := now[was.Topic]; int(was.Partition) >= len(is) || is[was.Partition].To != was.To {
			return fmt.Errorf("the resize was copying the topics, but %s/%d has changed meanwhile: stop all processors, and try again", was.Topic, was.Partition)
		}
	}
	members, err := r.members(ctx)
	if err == nil && len(members) > 0 {
		err = fmt.Errorf("%w: %s", errRunning, members[0])
	}
	return err
}

// ingestion returns the positions of PARTITION's tasks, and the encoded lags that follow each.
func (r *Resizer) ingestion(
	ctx context.Context, positions []reader.Range,
) ([]window.IngestionPosition, [][]byte, error) {
	behind := make([][]byte, len(positions))
	all := make([]window.IngestionPosition, len(positions))
	known := make([]bool, len(positions))
	source := books.Source{Brokers: r.cfg.Brokers, Kafka: r.cfg.Kafka, List: r.list}
	readable := func(value []byte) bool {
		_, err := window.ParseIngestionPosition(value)
		return err == nil
	}
	err := each(ctx, len(positions), func(ctx context.Context, p int) error {
		last, err := source.LastPosition(ctx, positions[p], readable)
		if last == nil || err != nil {
			return err
		}
		all[p], _ = window.ParseIngestionPosition(last.Value) // it is readable
		known[p] = true
		rest := positions[p]
		rest.From = min(last.Offset+1, rest.To)
		// A request to resume, or a record of lags, may follow.
		after, err := source.Last(ctx, rest, func(rec *kgo.Record) bool { return string(rec.Key) == window.ResumeKey })
		if after != nil {
			behind[p] = after.Value
			all[p].Resuming = all[p].Resuming || len(after.Value) == 0
		}
		return err
	})
	// The ingestion topic may have new partitions that no processor has read yet.
	if n := slices.Index(known, false); n >= 0 {
		all = all[:n]
	}
	return all, behind, err
}

func unpublished(parts []partition) []*window.Unpublished {
	rest := make([]*window.Unpublished, len(parts))
	for i := range parts {
		rest[i] = parts[i].rest
	}
	return rest
}

// divide calls [window.Resize], and adds a remedy to the error [window.ErrUnsettled].
func divide(parts []partition, ingestion []window.IngestionPosition, n int, to window.Identity, running window.TopicID,
	maxBatch int) (*window.Resized, error) {
	for i := range parts {
		if parts[i].parcels {
			return nil, fmt.Errorf("imported totals wait in repartition partition %d: %s", i, settle)
		}
	}
	to.Group, to.Pane = parts[0].pos.Group, parts[0].pos.Pane
	resized, err := window.Resize(unpublished(parts), ingestion, n, to, running, maxBatch)
	if errors.Is(err, window.ErrUnsettled) {
		err = fmt.Errorf("%w: %s", err, settle)
	}
	return resized, err
}
