package count

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
)

func (s *site) writeMark(m mark) {
	text := strings.Join([]string{m.topic, m.ingestion, m.changelog, m.group}, " ")
	s.Write(s.Topics.Live, tasktest.Record("cat", "", markHeader, text), tasktest.Record("cat", "", "other", "a b c d"))
}

func TestMarksOfOutputs(t *testing.T) {
	withTask(t, func(s *site) {
		const refused = "counts of another fleet"
		s.counted("cat")
		own := s.stage.markOf(s.Topics.Live)
		written, err := s.stage.lastMark(s.Context(), health.TopicPartition{Topic: s.Topics.Live})
		s.Must(err)
		s.Want("the task's mark", written, own)
		check := func(m mark, first bool) error {
			s.Expire(s.Topics.Live, s.End(s.Topics.Live))
			s.writeMark(m)
			s.stage.marks.Clear()
			return s.task.checkOutputs(s.Context(), first)
		}
		moved := mark{own.topic, own.ingestion, "other", own.group}
		s.WantError("a mirror's copy", check(mark{"other", "other", "other", "other"}, true), "")
		s.WantError("another group", check(mark{own.topic, own.ingestion, own.changelog, "other"}, false), refused)
		s.WantError("other topics", check(mark{own.topic, "other", "other", own.group}, false), refused)
		s.WantError("another ingestion topic", check(mark{own.topic, "other", own.changelog, own.group}, true), "")
		s.WantError("another changelog", check(moved, false), "")
		s.WantError("another changelog, at a first start", check(moved, true), refused)
		s.writeFinal("cat", likes.Final{Video: "cat", End: s.at(2)})
		s.WantError("another changelog that has gone on", check(moved, false), "have moved")
		s.Refuse(kmsg.Fetch, s.Topics.Live, kerr.TopicAuthorizationFailed)
		s.WantError("no permission", check(moved, true), "")
	})
}

func TestOutputsAreWatched(t *testing.T) {
	withTask(t, func(s *site) {
		s.Go(func(ctx context.Context) error {
			s.stage.Watch(ctx)
			return nil
		})
		own := s.stage.markOf(s.Topics.Live)
		s.Must(s.task.checkOutputs(s.Context(), false))
		s.writeMark(mark{own.topic, own.ingestion, own.changelog, "other"})
		end := s.Begin(s.Topics.Aggregations[1], tasktest.Record("cat", ""))
		s.Pass(35 * time.Second)
		s.Want("an open transaction hides counts", s.stage.Hidden() != nil, true)
		end(kgo.TryAbort)
		s.Pass(time.Minute)
		s.Want("an ended one hides counts", s.stage.Hidden() != nil, false)
		s.WantError("health", s.Health("outputs"), "another fleet")
		s.WantError("a fleet that was there first", s.task.checkOutputs(s.Context(), false), "")
		s.writeMark(own)
		s.Pass(time.Minute)
		s.WantError("health once the other fleet has gone", s.Health("outputs"), "")
	})
}
