package partition

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

func (s *site) wantLoss(cause offsetmeta.Cause, first, next int64) {
	s.Helper()
	all := s.task.Losses.All()
	if len(all) != 1 || all[0].Cause != cause || all[0].First != first || all[0].Next != next {
		s.Errorf("the losses are %+v, want %s from offset %d to %d", all, cause, first, next)
	}
}

func TestPositionOutOfRange(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.send(like("a"), like("b"), like("c"), like("d"))
		s.Expire(s.Topics.Ingestion, 3)
		for _, next := range []int64{3, 4} {
			s.WantError("at the start or the end", s.runAt(s.positionAt(next)).outOfRange(s.Context()), "in range now")
		}
		r := s.runAt(s.withKeys(1))
		s.Must(r.outOfRange(s.Context()))
		s.Want("offset", r.combiner.Next(), 3)
		s.Want("epoch", r.combiner.Position().Epoch, window.NoEpoch)
		s.WantMetric("likes_deleted_unread_total", 2)
		s.wantLoss(offsetmeta.Expired, 1, 3)
	})
	withTask(t, 1, func(s *site) {
		s.send(like("a"))
		s.write(s.positionAt(5))
		s.lead()
		s.send(like("b"))
		s.WantMetric("likes_read_total", 1)
		s.wantLoss(offsetmeta.Truncated, 1, 5)
	})
}

func TestOnlyALossBeforeThePositionMovesIt(t *testing.T) {
	withTask(t, 1, func(s *site) {
		r := s.runAt(s.positionAt(5))
		r.in.caughtUpAt = health.EndOffset{Time: time.Now(), Offset: 9}
		r.truncated(s.Context(), &kgo.ErrDataLoss{ConsumedTo: 7, ResetTo: 3})
		r.truncated(s.Context(), &kgo.ErrDataLoss{ConsumedTo: 5, ResetTo: 5})
		s.Want("losses", len(r.Losses.All()), 0)
		r.truncated(s.Context(), &kgo.ErrDataLoss{ConsumedTo: 5, ResetTo: 3})
		s.Want("offset", r.combiner.Next(), 3)
		s.Want("the end offset that the watermark waits for", r.in.caughtUpAt, health.EndOffset{})
	})
}

func TestNewIngestionTopicMustNotBeACopy(t *testing.T) {
	withTask(t, 1, func(s *site) {
		first := time.Now().Add(-time.Hour)
		check := func(until time.Time) error {
			return s.task.checkSuccessor(s.Context(), window.TopicID{1}, until.UnixMilli())
		}
		s.WantError("an empty topic", check(time.Now()), "")
		s.Begin(s.Topics.Ingestion, like("cat"))(kgo.TryAbort)
		s.send(likeAt(first))
		s.WantError("an old like", check(time.Now()), "seems to be a copy")
		s.WantError("a recent like", check(first.Add(copyAge)), "")
		s.WantError("a partition that was gone", check(time.Now().Add(time.Hour)), "")
		s.Env.CreateTime = true
		pos := s.withKeys(9)
		pos.From = window.TopicID{1}
		s.write(pos)
		s.lead()
		s.WantMetric("likes_read_total", 1)
		s.wantLoss(offsetmeta.Replaced, 0, 0)
	})
}

func TestPositionIsRebuiltFromTheBatches(t *testing.T) {
	for name, spoil := range map[string]func(*site, window.IngestionPosition){
		"lost": func(s *site, _ window.IngestionPosition) { s.Expire(s.Topics.Positions, s.End(s.Topics.Positions)) },
		"COUNT asks": func(s *site, old window.IngestionPosition) {
			s.write(old)
			s.Write(s.Topics.Positions, tasktest.Record(window.ResumeKey, ""))
		},
		"of another repartition topic": func(s *site, old window.IngestionPosition) {
			old.To = window.TopicID{1}
			s.write(old)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTask(t, 1, func(s *site) {
				stop := s.lead()
				s.send(keyed("a"), like("cat"))
				newest := s.committed().Newest
				s.Pass(10 * time.Second)
				s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
				s.Must(stop())
				spoil(s, s.positionAt(0))
				s.lead()
				s.writeCountPosition(window.Position{Group: "g", Pane: time.Minute}) // incomplete
				s.writeCountPosition(s.countPosition())
				s.Want("offset", s.committed().Next, 2)
				s.Want("greatest event time", s.committed().Newest, newest)
				s.send(keyed("a"), keyed("b"))
				s.wantLikes(3)
				s.Want("losses", len(s.task.Losses.All()), 0)
			})
		})
	}
}

func (s *site) writeCountPosition(pos window.Position) {
	s.Write(s.Topics.Changelog, &kgo.Record{Key: task.PositionKey, Value: pos.Append(nil)})
	s.Settle()
}

func TestRebuiltPositionKeepsTheFirstOffset(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.writeCountPosition(s.countPosition())
		s.send(like("counted by another program"), like("cat"))
		var offsets kadm.Offsets
		offsets.AddOffset(s.Topics.Ingestion, 0, 0, -1)
		s.Must(s.Env.Kafka.Admin.CommitAllOffsets(s.Context(), "g", offsets)) // creates the group
		pos := s.positionAt(1)
		pos.First = 1
		pos.Resuming = true
		for range 2 { // without batches, and with them
			s.write(pos)
			s.Must(s.lead()())
			s.wantLikes(1)
			s.Want("first offset", s.committed().First, 1)
		}
	})
}

func TestIdentityOfPositions(t *testing.T) {
	withTask(t, 1, func(s *site) {
		pos := s.positionAt(0)
		pos.To = s.Env.TopicID(s.Topics.Positions) // as in version 1
		s.write(pos)
		s.send(like("cat"))
		s.Must(s.lead()())
		s.wantLikes(1)
		pos.Group = "other"
		s.write(pos)
		s.WantError("its own position", s.lead()(), `group "other"`)
		other := s.countPosition()
		other.Group = "other"
		s.writeCountPosition(other)
		_, err := s.task.progressIn(s.Context(), 0, other.From)
		s.WantError("the position of COUNT", err, `group "other"`)
	})
}

func TestNewestBeforeEqualsAPlainSearch(t *testing.T) {
	withTask(t, 1, func(s *site) {
		now := time.Now().UnixMilli()
		times := []int64{now - 90_000, now - 500_000, now - 5000, now - 7000, now - 1000, now + 4000, now - 3000}
		for _, at := range times {
			s.Begin(s.Topics.Ingestion, likeAt(time.UnixMilli(at)))(kgo.TryCommit) // its marker has the present time
		}
		for start := range times {
			for next := start + 1; next <= len(times)+1; next++ {
				pos := s.positionAt(int64(2 * next))
				pos.Watermark = now
				got, err := s.task.newestBefore(s.Context(), pos, int64(2*start))
				s.Must(err)
				s.Want(fmt.Sprintf("likes %d to %d", start, next), got, min(now, slices.Max(times[start:min(next, len(times))])))
			}
		}
	})
}

func TestTasksShareOnlyFreshProgress(t *testing.T) {
	withTask(t, 1, func(s *site) {
		var shared sharedProgress
		var reads int64
		ask := func(fenced time.Time, failure error) int64 {
			all, _ := shared.of(s.Context(), 0, fenced, func() ([]window.IngestionProgress, error) {
				reads++
				return []window.IngestionProgress{{Next: reads}}, failure
			})
			return all[0].Next
		}
		fenced := time.Now()
		ask(fenced, errors.New("failed"))
		s.Want("the reading after a failure", ask(fenced, nil), 2)
		s.Settle()
		s.Want("the reading of a task that fenced before it", ask(fenced, nil), 2)
		s.Want("the reading of a task that fenced later", ask(time.Now(), nil), 3)
	})
}
