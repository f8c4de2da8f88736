package judge_test

import (
	"encoding/binary"
	"hash/crc32"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/test/chaos/judge"
)

func TestJudge(t *testing.T) {
	names := judge.DefaultTopics()
	replace := func(s *story, topic string, n int, from, to string) {
		r := s.find(topic, n)
		changed := strings.Replace(string(r.Value), from, to, 1)
		if changed == string(r.Value) {
			t.Fatalf("%s has no %q", r.Value, from)
		}
		r.Value = []byte(changed)
	}
	for _, c := range []struct {
		name string
		do   func(s *story)
		want string // the names of the invariants that must be reported as violated
	}{
		{"all is well", func(s *story) {}, ""},
		{"a like with an unknown outcome is counted", func(s *story) {
			s.answers = strings.Replace(s.answers, "acknowledged", "unknown", 1)
		}, ""},
		{"a like with an unknown outcome is not counted", func(s *story) { s.answers += "1 unknown cat\n" }, ""},
		{"a refused like", func(s *story) { s.answers += "1 refused cat\n" }, ""},

		{"an acknowledged like that is lost", func(s *story) { s.answers += "1 acknowledged cat\n" }, "I1"},
		{"a refused like that counts", func(s *story) { s.answers = strings.Replace(s.answers, "acknowledged", "refused", 1) }, "I1"},
		{"no like at all", func(s *story) { s.records, s.answers = nil, "" }, "I1 I4 I5"},

		{"a missing final record", func(s *story) { s.drop(s.find(names.Finals[1], 0)) }, "I2 I5"},
		{"a count too high", func(s *story) { replace(s, names.Finals[0], 0, `"count":2`, `"count":3`) }, "I1 I2 I5"},

		{"a second final record", func(s *story) { s.final(0, 1250, 0, 2, 0, 2) }, "I3"},
		{"a second final record with another count", func(s *story) { s.final(2, 10_400, 0, 3, 0, 3) }, "I3"},

		{"a final record is written before the grace is over", func(s *story) {
			s.find(names.Finals[0], 0).Timestamp = time.UnixMilli(1050)
		}, "I4"},
		{"a final record is written before its window is due", func(s *story) {
			s.find(names.Finals[0], 0).Timestamp = time.UnixMilli(1150)
		}, "I4"},
		{"a final record comes too late", func(s *story) {
			s.seen[s.find(names.Finals[0], 1)] = time.UnixMilli(4200)
		}, "I4"},
		{"a final record may be late if its window ended before all tasks ran undisturbed", func(s *story) {
			s.seen[s.find(names.Finals[0], 0)] = time.UnixMilli(4200)
		}, ""},

		{"a gap in the repartition topic", func(s *story) { s.drop(s.find(names.Repartition, 1)) }, "I4 I5"},
		{"a repartition record twice", func(s *story) { s.add(names.Repartition, 10_250, "", batch(4, 5, 2100, 1, 1)) }, "I5"},
		{"a wrong number of late likes", func(s *story) { replace(s, names.Finals[0], 2, `"late":1`, `"late":0`) }, "I5"},
		{"a wrong total", func(s *story) { replace(s, names.Finals[0], 1, `"total":3`, `"total":4`) }, "I5"},
		{"a like that never reached the repartition topic", func(s *story) {
			appendTime(s.add(names.Ingestion, 9000, "", "cat"))
		}, "I5"},
		{"a like that was sent again with its key", func(s *story) {
			keyed(s.find(names.Ingestion, 2))
			again := s.find(names.Ingestion, 3) // in place of the bad record
			again.Value = []byte("cat")
			keyed(again)
			s.drop(s.find(names.Dead, 0))
			s.answers = strings.Replace(s.answers, "1 bad 00\n", "", 1)
		}, ""},
		{"a like that was sent again and counts twice", func(s *story) {
			keyed(s.find(names.Ingestion, 0))
			keyed(s.find(names.Ingestion, 1))
		}, "I5"},
		{"a changelog that is behind", func(s *story) { replace(s, names.Changelog, 0, "\x10\x04", "\x0c\x04") }, "I5"},
		{"a position at the frontier", func(s *story) { s.position(10_200, 10) }, ""},
		{"a position beyond the frontier", func(s *story) { s.position(11_300, 11) }, "I5"},
		{"a position that the frontier reaches only later", func(s *story) { s.position(10_199, 10) }, "I5"},
		{"a broker's clock is behind", func(s *story) { s.seen[s.position(10_150, 10)] = time.UnixMilli(10_250) }, ""},
		{"a stale running count", func(s *story) { replace(s, names.Live, 0, `"total":4`, `"total":3`) }, "I5"},
		{"a running count that falls", func(s *story) {
			s.add(names.Live, 10_400, "cat", strings.Replace(string(s.find(names.Live, 0).Value), "4", "3", 1))
		}, "I5"},
		{"a final record for an empty window", func(s *story) { s.final(0, 9000, 7, 1, 0, 4) }, "I1 I2 I4 I5"},

		{"a missing dead letter", func(s *story) { s.drop(s.find(names.Dead, 0)) }, "I6"},
		{"a dead letter twice", func(s *story) { s.add(names.Dead, 1360, "", "a\nb").Headers = s.find(names.Dead, 0).Headers }, "I6"},
		{"a dead letter with other bytes", func(s *story) { replace(s, names.Dead, 0, "a\nb", "a b") }, "I6"},
		{"a dead letter without a reason", func(s *story) { r := s.find(names.Dead, 0); r.Headers = r.Headers[1:] }, "I6"},
		{"a like has a dead letter", func(s *story) { s.find(names.Dead, 0).Headers[3].Value = []byte("2") }, "I6"},
		{"a batch that nobody can read", func(s *story) { s.unreadable("no batch") }, ""},
		{"a dead letter of a batch that can be read", func(s *story) { s.unreadable(readable()) }, "I6"},
		{"a bad record that is lost", func(s *story) { s.answers += "1 bad 01\n" }, "I6"},

		{"a zombie's write", func(s *story) {
			s.add(names.Positions, 1, "\x00b", "")
			s.add(names.Positions, 2, "\x00b", "").ProducerEpoch = 2
			s.add(names.Positions, 3, "\x00p", "").ProducerEpoch = 1
		}, "owner"},
		{"a zombie that was never fenced", func(s *story) {
			s.add(names.Positions, 1, "\x00b", "")
			s.add(names.Positions, 2, "\x00b", "").ProducerID = 2
			s.add(names.Positions, 3, "\x00p", "")
		}, "owner"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newStory()
			c.do(s)
			if got, verdict := s.judge(t); got != c.want {
				t.Errorf("violated: got %q, want %q\n%s", got, c.want, verdict)
			}
		})
	}
}

// If the judge does not know since when all tasks have been running, it cannot decide
// whether a window was late. Its verdict must not suggest that lateness was checked.
func TestLatenessIsNotJudged(t *testing.T) {
	s := newStory()
	s.calm = time.Time{}
	s.seen[s.find(judge.DefaultTopics().Finals[0], 1)] = time.UnixMilli(4200) // too late
	violated, verdict := s.judge(t)
	if violated != "" || !strings.Contains(verdict, "I4 holds: no final count came early; lateness is not judged") {
		t.Errorf("violated invariants: %q; want none, and a note that lateness is not judged:\n%s", violated, verdict)
	}
}

// Topics are read independently, so a position can overtake the watermark that has caused it.
func TestVerdictWaitsForTheWatermarkOfAPosition(t *testing.T) {
	s := newStory()
	if !s.ledger().Quiet() {
		t.Fatal("the judge waits, although it has read the whole story")
	}
	s.position(11_300, 11)
	if s.ledger().Quiet() {
		t.Error("the judge does not wait for the watermark")
	}
	s.add(judge.DefaultTopics().Repartition, 11_200, "", batch(5, 5, 11_000, 0, 0))
	if !s.ledger().Quiet() {
		t.Error("the judge still waits, although the watermark has arrived")
	}
	if violated, verdict := s.judge(t); violated != "" {
		t.Errorf("violated invariants: %q, want none\n%s", violated, verdict)
	}
}

// keyed gives a like an idempotency key. Every call uses the same key.
func keyed(r *kgo.Record) {
	r.Headers = []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("k1")}}
}

// unreadable replaces the bad record by a record batch that processors have skipped as unreadable.
func (s *story) unreadable(batch string) {
	names := judge.DefaultTopics()
	s.drop(s.find(names.Ingestion, 3))
	behind := s.find(names.Ingestion, 3)
	s.drop(behind) // move the next like to the end: Follow reads it only after the batch's dead letter
	s.records = append(s.records, behind)
	letter := s.find(names.Dead, 0)
	letter.Value = []byte(batch)
	letter.Headers = append(letter.Headers, kgo.RecordHeader{Key: "dead.batch", Value: []byte("1")})
	s.answers = strings.Replace(s.answers, "1 bad 00\n", "", 1)
}

// readable returns a batch with a like at offset 3.
func readable() string {
	b := kmsg.RecordBatch{FirstOffset: 3, Magic: 2, NumRecords: 1, Records: []byte("\x12\x00\x00\x00\x01\x06cat\x00")}
	const beforeLength, beforeChecksum = 12, 21
	b.Length = int32(len(b.AppendTo(nil)) - beforeLength)
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[beforeChecksum-4:], crc32.Checksum(raw[beforeChecksum:], crc32.MakeTable(crc32.Castagnoli)))
	return string(raw)
}
