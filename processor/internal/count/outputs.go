package count

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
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
	return m.topic == own.topic && (m.group != own.group ||
		m.ingestion != own.ingestion && m.changelog != own.changelog)
}

// kafkaID returns a topic id as Kafka's tools print it.
func kafkaID(id window.TopicID) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func (s *stage) markOf(topic string) mark {
	return mark{kafkaID(s.TopicID(topic)), s.Topics.Ingestion, s.Topics.Changelog, s.Group}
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
func (s *stage) addCount(to *transaction.Partition, topic, video string, value []byte, headers []kgo.RecordHeader) {
	if to.Empty() {
		m := s.markOf(topic)
		text := []byte(m.topic + " " + m.ingestion + " " + m.changelog + " " + m.group)
		headers = append(headers, kgo.RecordHeader{Key: markHeader, Value: text})
	}
	if headers == nil {
		to.Add(video, value)
	} else {
		to.AddRecord(&kgo.Record{Key: []byte(video), Value: value, Headers: headers})
	}
}

// outputs returns the partitions to which the task of a repartition partition writes counts.
func (s *stage) outputs(partition int32) []health.TopicPartition {
	all := []health.TopicPartition{{Topic: s.Topics.Live, Partition: partition}}
	for i, topic := range s.Topics.Aggregations {
		for p := range int32(max(1, s.OutputPartitions[i])) {
			all = append(all, health.TopicPartition{Topic: topic, Partition: p})
		}
	}
	return all
}

// checkOutputs returns an error that ends the process if another fleet has written to one of the task's
// output partitions. A task that begins at 0 has not moved its counts, and so refuses any other changelog.
func (t *countTask) checkOutputs(ctx context.Context, first bool) error {
	s := t.stage
	var g errgroup.Group
	for _, at := range s.outputs(t.Partition) {
		g.Go(func() error {
			known, found := s.marks.Load(at)
			m, _ := known.(mark)
			if !found {
				var err error
				if m, err = s.lastMark(ctx, at); err != nil {
					return err
				}
				s.marks.Store(at, m)
			}
			own := s.markOf(at.Topic)
			moved := m.topic == own.topic && m.changelog != own.changelog
			if m.excludes(own) || moved && first {
				return s.otherFleet(at.Topic, m)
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
	pos, found, err := t.LastPosition(ctx, t.Partition)
	if err != nil || !found || !hasCounts(&pos) {
		return err
	}
	if ahead, err := t.findWritten(ctx, nil, &pos); err != nil || !ahead {
		return err
	}
	// The partition's leader may have written those final counts since the position was read.
	if now, _, err := t.LastPosition(ctx, t.Partition); err != nil || behind(&pos, &now) {
		return err
	}
	return health.Stopf("the counts have moved to the changelog %s, but this processor is set to %s, which lacks final counts that are published: correct VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME",
		other, t.Topics.Changelog)
}

func (s *stage) otherFleet(topic string, m mark) error {
	return health.Stopf("topic %s has the counts of another fleet, with group %q and changelog %s, but this processor has group %q and changelog %s: give each fleet topics of its own, with COUNTER_PREFIX",
		topic, m.group, m.changelog, s.Group, s.Topics.Changelog)
}

// markReach is how many offsets lastMark searches, which is more than a transaction writes. It gives up there,
// because a topic may have only records without marks.
const markReach = 1 << 16

// lastMark returns the newest mark in an output partition, or the zero mark.
func (s *stage) lastMark(ctx context.Context, at health.TopicPartition) (last mark, err error) {
	// An open transaction may be that of a dead predecessor, so do not wait for it.
	end, err := fetch.ListOffset(ctx, s.Kafka.Client, fetch.AtStable, at, window.NoEpoch)
	if end == 0 || err != nil {
		return last, err
	}
	start, err := fetch.ListOffset(ctx, s.Kafka.Client, fetch.AtStart, at, window.NoEpoch)
	if err == nil {
		read := s.Kafka.Ranges(ctx, at.Topic, at.Partition)
		_, err = kclient.LastRecord(read, max(start, end-markReach), end, kclient.NearEnd, func(r *kgo.Record) bool {
			m, found := markIn(r)
			if found {
				last = m
			}
			return found
		})
	}
	if errors.Is(err, kerr.TopicAuthorizationFailed) { // counting needs no permission to read these topics
		if s.logged.Changed(at.Topic+" unreadable", "") {
			s.Log.Info("cannot check that no other fleet writes to a topic: grant Read on it", "topic", at.Topic)
		}
		return mark{}, nil
	}
	if err != nil {
		return mark{}, fmt.Errorf("find out which fleet writes to %s: %w", at.Topic, err)
	}
	return last, nil
}

// watchMarks reports another fleet that began on the same empty topics. The processor goes on counting:
// its changelog is not affected, and the other fleet may be the intruder.
func (s *stage) watchMarks(ctx context.Context) {
	for shared := false; wait.Sleep(ctx, every.SettingsCheck); {
		var other error
		for _, at := range s.outputs(0) {
			m, _ := s.lastMark(ctx, at) // the tasks report what is wrong with Kafka
			if m.excludes(s.markOf(at.Topic)) {
				other = s.otherFleet(at.Topic, m)
			}
		}
		if other != nil && !shared {
			s.Log.Error("two fleets write counts to one topic, so its readers get wrong counts", "err", other)
		}
		if other != nil || shared {
			s.Health.Set("outputs", other)
		}
		shared = other != nil
	}
}

// watchOutputs looks for a transaction that another program has left open in a topic of
// final or running counts. Tasks can still write there. But readers of committed records
// get none of the new counts, so watchOutputs reports the transaction.
func (s *stage) watchOutputs(ctx context.Context) {
	var h health.HoldUps
	var last health.OffsetSnapshot
	var logged health.Reminders // by topic
	topics := append([]string{s.Topics.Live}, s.Topics.Aggregations[:]...)
	for wait.Sleep(ctx, every.OutputCheck) {
		ask, cancel := context.WithTimeout(ctx, health.RequestTimeout)
		l, err := s.Kafka.Refresh(ask, last, topics...)
		cancel()
		if last = l; err != nil {
			continue // the supervisor reports an outage, and tasks report what they cannot write
		}
		h.Update(ctx, s.Kafka.Admin, &l)
		var found *health.HoldUp
		for at, txn := range h.Overdue() {
			if found == nil || txn.Text < found.Text { // if several are open, always report the same one
				found = &txn
			}
			if logged.Due(at.Topic) {
				s.Log.Warn("readers get no new counts, because a transaction is still open in an output topic",
					"cause", health.CauseTransaction, "err", txn.Text)
			}
		}
		if s.hidden.Store(found); found == nil {
			logged = nil
		}
	}
}
