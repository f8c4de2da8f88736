package resize

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// replace deletes the topics, creates them with another number of partitions, and
// fills them from the copy that [Resizer.copy] has made. The copy must be complete. After an
// interruption at any point, replace can be called again, because it deletes the copy last.
func (r *Resizer) replace(ctx context.Context, p *Plan, l *lock) error {
	j, complete, err := r.readJournal(ctx, l)
	if err == nil && !complete {
		err = fmt.Errorf("cannot replace the old topics: their temporary copy in %s is incomplete", r.cfg.Topics.Resize)
	}
	if err != nil {
		return err
	}
	t := &r.cfg.Topics
	if err := r.remove(ctx, l, replaceKey, t.Repartition, t.Changelog, t.Live); err != nil {
		return err
	}
	topics, err := r.createAnew(ctx, j, p.To)
	if err != nil {
		return err
	}
	w, err := r.newWriter(ctx, l, topics)
	if err != nil {
		return err
	}
	defer w.close()
	parts, err := r.fill(ctx, j, p.To, w)
	if err != nil {
		return err
	}
	if err := r.goOn(ctx, l, parts, topics, w); err != nil {
		return err
	}
	return r.remove(ctx, l, doneKey, t.Resize)
}

// createAnew creates the topics with n partitions.
func (r *Resizer) createAnew(ctx context.Context, j *journal, n int) (map[string]topic, error) {
	t := &r.cfg.Topics
	topics := make(map[string]topic)
	for _, name := range []string{t.Repartition, t.Changelog, t.Live} {
		topic := j.Topics[name]
		topic.Partitions = n
		id, err := r.createTopic(ctx, name, topic)
		if err != nil {
			return nil, err
		}
		topic.ID = id
		topics[name] = topic
	}
	return topics, nil
}

// fill divides published counts and running counts among the new partitions. It returns
// the state of each old partition, which includes the likes that are not published yet.
func (r *Resizer) fill(ctx context.Context, j *journal, n int, w *writer) ([]partition, error) {
	t := &r.cfg.Topics
	from, err := r.ranges(ctx, t.Resize)
	if err != nil {
		return nil, err
	}
	if r.done == 0 { // an earlier command made the copy, so the number of records to read is not set yet
		for _, part := range from {
			r.expect(part.To)
		}
	}
	part := func(topic string, partition int) reader.Range { return from[r.at(j, topic, partition)] }
	to := func(topic string, rec *kgo.Record) error {
		return w.write(&kgo.Record{
			Topic: topic, Partition: int32(likes.Partition(rec.Key, n)), Key: rec.Key, Value: rec.Value,
			Headers: rec.Headers,
		})
	}
	parts := make([]partition, j.From)
	err = each(ctx, j.From, func(ctx context.Context, q int) error {
		p := &parts[q]
		err := r.readAll(ctx, part(t.Changelog, q), func(rec *kgo.Record) error {
			if p.changelog(rec); !isVideo(rec) {
				// Skipping this record loses no counts, even if another program wrote it under a video's key.
				// In that case a valid record for the video follows; [partition.begin] has checked that.
				return nil
			}
			return to(t.Changelog, rec)
		})
		if err != nil {
			return err
		}
		p.pos.Replay = 0 // in the copy, the records to replay begin at offset 0
		p.rest = window.NewUnpublished(p.pos)
		return r.readAll(ctx, part(t.Repartition, q), func(rec *kgo.Record) error { p.fold(rec); return nil })
	})
	if err != nil {
		return nil, err
	}
	return parts, each(ctx, j.Topics[t.Live].Partitions, func(ctx context.Context, p int) error {
		return r.readAll(ctx, part(t.Live, p), func(rec *kgo.Record) error { return to(t.Live, rec) })
	})
}

// goOn writes the unpublished likes to the new repartition topic. It also writes the
// positions from which the tasks of both stages will continue.
func (r *Resizer) goOn(ctx context.Context, l *lock, parts []partition, topics map[string]topic, w *writer) error {
	t := &r.cfg.Topics
	positions, err := r.ranges(ctx, t.Positions)
	if err != nil {
		return err
	}
	ingestion, _, err := r.ingestion(ctx, positions)
	if err != nil {
		return err
	}
	to := window.Identity{From: topics[t.Repartition].ID, To: topics[t.Changelog].ID}
	running := topics[t.Live].ID
	if slices.ContainsFunc(parts, func(p partition) bool { return p.resend }) {
		running = window.TopicID{} // without this id, processors write all running counts again
	}
	// The lags were checked before the topics were deleted. An interrupted run may have replaced them since.
	for i, pos := range ingestion {
		window.Level(unpublished(parts), i, pos, nil)
	}
	resized, err := divide(parts, ingestion, topics[t.Repartition].Partitions, to, running,
		topics[t.Repartition].MaxBatch-batchOverhead)
	if err != nil {
		return err
	}
	for q, share := range resized.Shares {
		for _, b := range share.Batches {
			if err := w.write(&kgo.Record{Topic: t.Repartition, Partition: int32(q), Value: b}); err != nil {
				return err
			}
		}
		position := &kgo.Record{Topic: t.Changelog, Partition: int32(q), Key: []byte(window.PositionKey),
			Value: share.Position.Append(nil)}
		if err := w.write(position); err != nil {
			return err
		}
	}
	if err := w.check(); err != nil {
		return err
	}
	last, err := r.newWriter(ctx, l, map[string]topic{t.Positions: {MaxBatch: topics[t.Repartition].MaxBatch}})
	if err != nil {
		return err
	}
	defer last.close()
	for p := range resized.Ingestion {
		position := &kgo.Record{Topic: t.Positions, Partition: int32(p), Key: []byte(window.PositionKey),
			Value: resized.Ingestion[p].Append(nil)}
		if err := last.write(position); err != nil {
			return err
		}
	}
	return last.flush()
}

// batchOverhead is an upper bound on the bytes that Kafka adds when it stores
// a value as a batch of one record.
const batchOverhead = 1 << 10
