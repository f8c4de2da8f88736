package judge_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

// viewersStory returns the story in which the first two likes of "cat" come from ann and bob. ann asks twice, and
// cy takes back a like that never was.
func viewersStory() *story {
	s := newStory()
	s.viewers = 1
	s.answers = strings.Replace(s.answers, "1 acknowledged cat\n", "", 2) + "1 intent 0.0/ann/+cat\n1 intent 0.2/bob/+cat\n"
	names := judge.DefaultTopics().WithViewers()
	s.add(names.Intents, 50, "ann", "+cat")
	s.add(names.Intents, 60, "ann", "+cat")
	s.add(names.Intents, 150, "bob", "+cat")
	s.add(names.Intents, 160, "cy", "-cat")
	for i, viewer := range []string{"ann", "bob"} {
		next := 2 * (i + 1)
		s.add(names.Pairs, 200, viewer+"\tcat", "50")
		s.add(names.Pairs, 200, viewer+"\t", "0 1 1")
		s.add(names.Pairs, 200, "\x00p", fmt.Sprintf(`{"version":1,"owners":1,"next":%d,"pairs":%d}`, next, i+1))
		s.find(names.Ingestion, i).Headers = []kgo.RecordHeader{
			{Key: "viewer-time", Value: []byte("0")}, {Key: "viewer-intents", Value: fmt.Appendf(nil, "00 0 %d 0", next)},
		}
	}
	return s
}

// withShare makes the story that of a fleet whose sums name their kind. COUNT writes the given viewers' share.
func (s *story) withShare(share byte) {
	names := judge.DefaultTopics().WithViewers()
	position, sums, cat := s.find(names.Pairs, 5), s.find(names.Repartition, 0), s.find(names.Changelog, 0)
	position.Value = bytes.Replace(position.Value, []byte(`"version":1`), []byte(`"version":2,"shares":"always"`), 1)
	sums.Value = append([]byte{3}, bytes.Replace(sums.Value[1:], []byte("\x03cat"), []byte("\x01\x03cat"), 1)...)
	cat.Value = append([]byte{4, 2 * share, 0}, cat.Value...)
}

func TestJudgeOfPairs(t *testing.T) {
	names := judge.DefaultTopics().WithViewers()
	for _, c := range []struct {
		name string
		do   func(s *story)
		want string // the names of the violated invariants
		sign string // a part of the verdict
	}{
		{"all is well", func(*story) {}, "", "4 intents left 2 pairs"},
		{"the share is right", func(s *story) { s.withShare(2) }, "", "shares of 1 videos equal their pairs"},
		{"COUNT writes a wrong share", func(s *story) { s.withShare(3) }, "I5 pairs", "a viewers' share of 3"},
		{"a sum loses its kind", func(s *story) {
			s.withShare(0)
			s.find(names.Repartition, 0).Value = []byte(batch(0, 2, 100, 0, 2))
		}, "pairs", "a viewers' share of 0"},
		{"the topics arrive in another order", func(s *story) {
			slices.SortStableFunc(s.records, func(a, b *kgo.Record) int { return strings.Compare(b.Topic, a.Topic) })
		}, "", "pairs holds"},
		{"a sum comes a transaction before its pair", func(s *story) {
			s.find(names.Ingestion, 1).Headers[1].Value = []byte("00 0 2 0")
		}, "pairs", "at position 2, the sums of cat exceed its pairs by 1"},
		{"a pair is lost", func(s *story) { s.drop(s.find(names.Pairs, 3)) }, "pairs", "exceed its pairs by 1"},
		{"the last position is lost", func(s *story) { s.drop(s.find(names.Pairs, 5)) }, "pairs", "have no position"},
		{"the wrong viewer gets the pair", func(s *story) { s.find(names.Pairs, 3).Key = []byte("cy\tcat") }, "pairs", "are not the 2"},
		{"a repeated like counts", func(s *story) {
			s.find(names.Intents, 2).Key = []byte("ann")
			s.answers = strings.Replace(s.answers, "bob", "ann", 1)
		}, "I1 pairs", "but the intents call for"},
		{"an unlike is ignored", func(s *story) { s.find(names.Intents, 3).Key = []byte("ann") }, "pairs", "are not the 1"},
		{"an erasure is ignored", func(s *story) { s.add(names.Intents, 300, "ann", "x") }, "pairs", "are not the 1"},
		{"an acknowledged intent is lost", func(s *story) { s.answers += "1 intent 0.4/cy/+cat\n" }, "pairs", "its receipt"},
		{"a zombie writes", func(s *story) { s.find(names.Pairs, 0).ProducerEpoch = 1 }, "owner", "wrote after"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := viewersStory()
			c.do(s)
			if got, verdict := s.judge(t); got != c.want || !strings.Contains(verdict, c.sign) {
				t.Errorf("violated: %q, want %q with %q\n%s", got, c.want, c.sign, verdict)
			}
		})
	}
}
