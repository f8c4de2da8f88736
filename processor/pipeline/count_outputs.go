package pipeline

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/processor/transaction"
	"distributed-counter/processor/window"
)

// The topics of running and final counts have no positions that show whose they are, and a record of
// another kind would disturb their readers. So the first record that a transaction writes to each of
// their partitions has a header with a mark, and a task reads the newest mark before it writes.

const markHeader = "fleet"

// mark names the fleet that wrote to an output topic. It includes the id of that topic, so that a mark
// that a mirror has copied claims nothing.
type mark struct{ topic, ingestion, changelog, group string }

// excludes reports whether m claims its topic for another fleet than that of the mark own. A fleet can
// move to an ingestion topic or to a changelog of another name, so it is enough that one of them agrees.
func (m mark) excludes(own mark) bool {
	return m.topic == own.topic && (m.group != own.group || m.ingestion != own.ingestion && m.changelog != own.changelog)
}

// kafkaID returns a topic id as Kafka's tools print it.
func kafkaID(id window.TopicID) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func (w *worker) markOf(topic string) mark {
	return mark{kafkaID(w.ids[topic]), w.cfg.Topics.Ingestion, w.cfg.Topics.Changelog, w.cfg.Group}
}

func markIn(r *kgo.Record) (m mark, found bool) {
	for _, h := range r.Headers {
		if fields := strings.SplitN(string(h.Value), " ", 4); h.Key == markHeader && len(fields) == 4 {
			return mark{fields[0], fields[1], fields[2], fields[3]}, true
		}
	}
	return m, false
}

// addCount adds a count to a partition of an output topic.
func (w *worker) addCount(to *transaction.Partition, topic, video string, value []byte, headers []kgo.RecordHeader) {
	if to.Empty() {
		m := w.markOf(topic)
		text := m.topic + " " + m.ingestion + " " + m.changelog + " " + m.group
		headers = append(headers, kgo.RecordHeader{Key: markHeader, Value: []byte(text)})
	}
	if headers == nil {
		to.Add(video, value)
	} else {
		to.AddRecord(&kgo.Record{Key: []byte(video), Value: value, Headers: headers})
	}
}

// outputs returns the partitions to which the task of a repartition partition writes counts.
func (c *Config) outputs(partition int32) []topicPartition {
	all := []topicPartition{{c.Topics.Live, partition}}
	for i, topic := range c.Topics.Aggregations {
		for p := range int32(max(1, c.OutputPartitions[i])) {
			all = append(all, topicPartition{topic, p})
		}
	}
	return all
}

// checkOutputs returns an error that ends the process if another fleet has written to one of the task's
// output partitions. A task that begins at 0 has not moved its counts, and so refuses any other changelog.
func (t *countTask) checkOutputs(ctx context.Context, first bool) error {
	w := t.w
	var g errgroup.Group
	for _, at := range w.cfg.outputs(t.partition) {
		g.Go(func() error {
			known, found := w.marks.Load(at)
			m, _ := known.(mark)
			if !found {
				var err error
				if m, err = w.lastMark(ctx, at); err != nil {
					return err
				}
				w.marks.Store(at, m)
			}
			own := w.markOf(at.topic)
			moved := m.topic == own.topic && m.changelog != own.changelog
			if m.excludes(own) || moved && first {
				return w.otherFleet(at.topic, m)
			}
			if moved {
				return t.checkAbandoned(ctx, m.changelog)
			}
			return nil
		})
	}
	return g.Wait()
}

// checkAbandoned returns an error that ends the process if the fleet has moved from the task's changelog
// to the other one, and has published there. The task would write those final counts again.
func (t *countTask) checkAbandoned(ctx context.Context, other string) error {
	pos, found, err := t.w.lastPosition(ctx, t.partition)
	if err != nil || !found || !hasCounts(&pos) {
		return err
	}
	if ahead, err := t.findWritten(ctx, &pos); err != nil || !ahead {
		return err
	}
	// The partition's leader may have written those final counts since the position was read.
	if now, _, err := t.w.lastPosition(ctx, t.partition); err != nil || behind(&pos, &now) {
		return err
	}
	return stopf("the counts have moved to the changelog %s, but this processor is set to %s, which lacks final counts that are published: correct VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME",
		other, t.w.cfg.Topics.Changelog)
}

func (w *worker) otherFleet(topic string, m mark) error {
	return stopf("topic %s has the counts of another fleet, with group %q and changelog %s, but this processor has group %q and changelog %s: give each fleet topics of its own, with COUNTER_PREFIX",
		topic, m.group, m.changelog, w.cfg.Group, w.cfg.Topics.Changelog)
}

// lastMark returns the newest mark in an output partition, or the zero mark. It gives up after more
// records than a transaction writes, because earlier releases and other programs write no marks.
func (w *worker) lastMark(ctx context.Context, at topicPartition) (last mark, err error) {
	// An open transaction may be that of a dead predecessor, so do not wait for it.
	end, err := listOffset(ctx, w.client, atStable, at, window.NoEpoch)
	if end == 0 || err != nil {
		return last, err
	}
	start, err := listOffset(ctx, w.client, atStart, at, window.NoEpoch)
	for back := int64(64); err == nil; back *= 32 {
		from := max(start, end-back)
		err = w.readRange(ctx, at, from, end, func(r *kgo.Record) error {
			if m, found := markIn(r); found {
				last = m
			}
			return nil
		})
		if last != (mark{}) || from == start || back > partRecords {
			break
		}
	}
	if errors.Is(err, kerr.TopicAuthorizationFailed) { // counting needs no permission to read these topics
		if w.news(at.topic+" unreadable", "") {
			w.cfg.Log.Info("cannot check that no other fleet writes to a topic: grant Read on it", "topic", at.topic)
		}
		return mark{}, nil
	}
	if err != nil {
		return mark{}, fmt.Errorf("find out which fleet writes to %s: %w", at.topic, err)
	}
	return last, nil
}

// watchMarks reports another fleet that began on the same empty topics. The processor goes on counting:
// its changelog is not affected, and the other fleet may be the intruder.
func (w *worker) watchMarks(ctx context.Context) {
	for shared := false; sleep(ctx, topicsInterval); {
		var other error
		for _, at := range w.cfg.outputs(0) {
			m, _ := w.lastMark(ctx, at) // the tasks report what is wrong with Kafka
			if m.excludes(w.markOf(at.topic)) {
				other = w.otherFleet(at.topic, m)
			}
		}
		if other != nil && !shared {
			w.cfg.Log.Error("two fleets write counts to one topic, so its readers get wrong counts", "err", other)
		}
		if other != nil || shared {
			w.cfg.Health.Set("outputs", other)
		}
		shared = other != nil
	}
}
