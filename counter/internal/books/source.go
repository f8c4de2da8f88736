package books

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/kclient"
)

// Source is a fleet's topics in Kafka. It is safe for concurrent use, unless it has a Meter.
type Source struct {
	Brokers []string
	Kafka   []kgo.Opt // how to reach the brokers
	List    kclient.Lister
	Topics  Topics
	// Intact makes [Source.Read] fail at a damaged batch, with a [reader.UnreadableError]. Otherwise it skips it.
	Intact bool
	// Meter, if set, counts the offsets that [Source.Read] reads.
	Meter *Meter
}

// Topics holds the names of the topics of the counts.
type Topics struct {
	Ingestion, Repartition, Changelog string
}

// Read passes the committed records of a range to see.
func (s Source) Read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	const reportEvery = 50_000 // offsets
	read := reader.All
	if s.Intact {
		read = reader.AllIntact
	}
	at := r.From
	err := read(ctx, s.Kafka, s.Brokers, r, func(rec *kgo.Record) error {
		if rec.Offset >= at+reportEvery {
			s.Meter.Add(rec.Offset - at)
			at = rec.Offset
		}
		return see(rec)
	})
	s.Meter.Add(r.To - at)
	return err
}

// Last returns the last committed record of a range that matches, or nil, as [reader.Last] does.
func (s Source) Last(ctx context.Context, r reader.Range, match func(*kgo.Record) bool) (*kgo.Record, error) {
	return reader.Last(ctx, s.Kafka, s.Brokers, r, match)
}

// Meter reports how many offsets are read, and how many are known to exist. A nil Meter reports nothing.
type Meter struct {
	done, all int64
	report    func(done, all int64)
}

// NewMeter returns a meter for some ranges, or nil if report is nil.
func NewMeter(ranges []reader.Range, report func(done, all int64)) *Meter {
	if report == nil {
		return nil
	}
	m := &Meter{report: report}
	m.expect(ranges...)
	return m
}

func (m *Meter) expect(ranges ...reader.Range) {
	if m == nil {
		return
	}
	for _, r := range ranges {
		m.all += r.To - r.From
	}
}

// Add notes that more offsets are read.
func (m *Meter) Add(offsets int64) {
	if m != nil {
		m.done += offsets
		m.report(m.done, max(m.done, m.all))
	}
}

// Attempts is how often [RetryIfDeleted] calls its function at most.
const Attempts = 10

// RetryIfDeleted calls read again if records were deleted after it had listed their offsets. Processors delete old sums
// once a pane, and old positions once a minute.
func RetryIfDeleted(read func() error) (err error) {
	for range Attempts {
		if err = read(); !errors.Is(err, kerr.OffsetOutOfRange) {
			break
		}
	}
	return err
}

// WhileSame calls read, and fails if one of the topics is replaced meanwhile. It may then have read a mixture of old
// and new topics.
func (s Source) WhileSame(ctx context.Context, read func() error, topics ...string) error {
	before, err := s.topicIDs(ctx, topics)
	if err != nil {
		return err
	}
	err = read()
	after, failed := s.topicIDs(ctx, topics)
	for _, topic := range topics {
		if failed == nil && after[topic] != before[topic] {
			return fmt.Errorf("topic %s was replaced while it was read, for example by counter resize: try again",
				topic)
		}
	}
	return err
}

// topicIDs returns the ids that topics have now, which are zero for those that do not exist.
func (s Source) topicIDs(ctx context.Context, topics []string) (map[string][16]byte, error) {
	listed, err := kclient.LookUpTopics(ctx, s.List.Client, topics)
	if err != nil {
		return nil, err
	}
	ids := make(map[string][16]byte)
	for _, topic := range listed {
		if topic.Topic != nil {
			ids[*topic.Topic] = topic.TopicID
		}
	}
	return ids, nil
}
