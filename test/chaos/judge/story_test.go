package judge_test

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

// All tests share one story. There is one ingestion partition and one repartition partition, and panes
// last a second. In pane 0, the video "cat" gets two likes. In pane 1 it gets two more. The fourth
// like is summed only after pane 1 has closed, so it is late, and counts in pane 2. A bad record comes
// between the third and the fourth like. Then nothing happens until the first ten panes have closed.
const (
	pane  = time.Second
	grace = 100 * time.Millisecond
)

func config() judge.Config {
	return judge.Config{
		Topics: judge.DefaultTopics(), Pane: pane, Grace: grace, Idle: time.Second, Slack: time.Second, IngestionPartitions: 1, RepartitionPartitions: 1,
	}
}

// story holds the records of all topics. A test may change them before it runs the judge.
type story struct {
	records []*kgo.Record
	answers string
	seen    map[*kgo.Record]time.Time // when a record was seen; the default is its timestamp
	calm    time.Time
	viewers int // the number of their partitions
}

func newStory() *story {
	s := &story{
		seen:    make(map[*kgo.Record]time.Time),
		answers: strings.Repeat("1 acknowledged cat\n", 4) + "1 bad 00\n",
		calm:    time.UnixMilli(1500),
	}
	names := judge.DefaultTopics()
	for _, like := range []struct {
		at    int64
		value string
	}{{100, "cat"}, {200, "cat"}, {1100, "cat"}, {1300, "a\nb"}, {1900, "cat"}} {
		s.add(names.Ingestion, like.at, "", like.value)
	}
	s.add(names.Dead, 1350, "", "a\nb").Headers = []kgo.RecordHeader{
		{Key: "dead.reason", Value: []byte("control character")}, {Key: "dead.topic", Value: []byte(names.Ingestion)},
		{Key: "dead.partition", Value: []byte("0")}, {Key: "dead.offset", Value: []byte("3")},
	}
	s.add(names.Repartition, 300, "", batch(0, 2, 100, 0, 2))
	s.add(names.Repartition, 1200, "", batch(2, 3, 1000, 1, 1))
	s.add(names.Repartition, 2200, "", batch(3, 4, 2000, 0, 0))
	s.add(names.Repartition, 2300, "", batch(4, 5, 2100, 1, 1)) // a like in pane 1; late, as pane 1 has closed
	for _, at := range []int64{3, 5, 10} {
		s.add(names.Repartition, at*1000+200, "", batch(5, 5, at*1000, 0, 0))
	}
	s.final(0, 1200, 0, 2, 0, 2)
	s.final(0, 2300, 1, 1, 0, 3)
	s.final(0, 3300, 2, 1, 1, 4)
	s.final(1, 5300, 0, 4, 1, 4)
	s.final(2, 10_300, 0, 4, 1, 4)
	s.add(names.Live, 10_300, "cat", `{"video_uid":"cat","total":4,"windows":{"1min":{},"5min":{},"10min":{}}}`)
	s.add(names.Changelog, 10_300, "cat", "\x02\x10\x04\x07\x00"+"\x05\x01"+"\x04"+"\x08")
	return s
}

func (s *story) add(topic string, at int64, key, value string) *kgo.Record {
	offset := int64(0)
	for _, r := range s.records {
		if r.Topic == topic {
			offset++
		}
	}
	r := &kgo.Record{Topic: topic, Offset: offset, Timestamp: time.UnixMilli(at), Key: []byte(key), Value: []byte(value), ProducerID: 1}
	if topic == judge.DefaultTopics().Ingestion {
		appendTime(r)
	}
	s.records = append(s.records, r)
	return r
}

// final adds a final record. The arguments are the index of the record's topic in Topics.Finals, the time at
// which the record was written, the first pane of the record's window, and the counts.
func (s *story) final(window int, at, first int64, count, late, total int) *kgo.Record {
	names, panes := [...]string{"1min", "5min", "10min"}, [...]int64{1, 5, 10}
	start := func(p int64) string { return time.UnixMilli(p * pane.Milliseconds()).UTC().Format(time.RFC3339Nano) }
	return s.add(judge.DefaultTopics().Finals[window], at, "cat", fmt.Sprintf(
		`{"type":%q,"video_uid":"cat","count":%d,"window_start":%q,"window_end":%q,"late":%d,"total":%d}`,
		names[window], count, start(first), start(first+panes[window]), late, total))
}

// position adds a position of the changelog, which says that the panes before the given one are published.
func (s *story) position(at, published int64) *kgo.Record {
	b := binary.AppendUvarint([]byte("\x01\x05group"), uint64(pane.Milliseconds()))
	b = binary.AppendVarint(append(b, "topic of 16 byteanother of those"...), published)
	return s.add(judge.DefaultTopics().Changelog, at, "\x00p", string(b)+"\x00\x00\x00\x00")
}

// find returns the n-th record of a topic, counted from 0.
func (s *story) find(topic string, n int) *kgo.Record {
	for _, r := range s.records {
		if r.Topic == topic {
			if n--; n < 0 {
				return r
			}
		}
	}
	panic("no such record")
}

func (s *story) drop(gone *kgo.Record) {
	for i, r := range s.records {
		if r == gone {
			s.records = append(s.records[:i:i], s.records[i+1:]...)
			return
		}
	}
}

// batch encodes a repartition record. The record holds a range of ingestion offsets, a
// watermark, and the number of likes of the video "cat" in pane p.
func batch(from, to uint64, watermark, p int64, likes uint64) string {
	b := []byte("\x02\x01topic of 16 byte")
	for _, v := range []uint64{uint64(pane.Milliseconds()), 0, 1, from, to} {
		b = binary.AppendUvarint(b, v)
	}
	b = binary.AppendVarint(b, watermark)
	b = append(b, "another of those\x00\x00"...) // base and epoch 0
	if likes > 0 {
		b = binary.AppendVarint(b, p)
		b = append(b, "\x03cat"...)
		b = binary.AppendUvarint(b, 4*likes)
		b = append(b, 0)
	}
	return string(b)
}

// ledger returns a ledger that has read the story.
func (s *story) ledger() *judge.Ledger {
	cfg := config()
	cfg.Topics, cfg.ViewerPartitions = cfg.Topics.WithViewers(), s.viewers
	l := judge.New(cfg)
	for _, r := range s.records {
		seen := r.Timestamp
		if at, otherwise := s.seen[r]; otherwise {
			seen = at
		}
		l.Add(r, seen)
	}
	return l
}

// judge judges the story, and returns the names of the violated invariants and
// the whole verdict.
func (s *story) judge(t *testing.T) (violated, verdict string) {
	t.Helper()
	answers, err := judge.ReadAnswers(strings.NewReader(s.answers))
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	hold := s.ledger().Judge(&out, answers, s.calm)
	for line := range strings.SplitSeq(out.String(), "\n") {
		if name, _, is := strings.Cut(line, " VIOLATED"); is {
			violated += name + " "
		}
	}
	if hold != (violated == "") {
		t.Errorf("Judge returned %v, but the violated invariants in its verdict are %q", hold, violated)
	}
	return strings.TrimSpace(violated), out.String()
}

// appendTime marks a record's timestamp as set by the broker.
func appendTime(r *kgo.Record) { r.Attrs = kgo.NewRecordAttrs(kgo.RecordAttrsOpts{TimestampType: 1}) }
