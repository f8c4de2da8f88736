package count_test

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/task"
)

// idleStage has tasks without work.
type idleStage struct {
	task.Info
	*task.Env
}

func (*idleStage) NewWork(*task.Task) task.Work { return nil }

// The store has a like that is an hour newer than its watermark. That is a sign of a copy only if the like is also
// newer than what Kafka has kept of the changelog, because the watermark may be held.
func TestHeldWatermarkIsNoSignOfACopy(t *testing.T) {
	for _, positionIsNewer := range []bool{true, false} {
		tasktest.Run(t, 1, func(s *tasktest.Site) {
			pipelinetest.AppendTimes(s.Kafka)
			changelog, watermark := s.Topics.Changelog, time.Now()
			s.Write(changelog, tasktest.Record(string(task.PositionKey), "before the outage"))
			time.Sleep(time.Hour)
			s.Write(s.Topics.Ingestion, tasktest.Record("", "cat"))
			if positionIsNewer {
				s.Write(changelog, tasktest.Record(string(task.PositionKey), "during the hold"))
			}
			s.NewEpoch(changelog)
			barrier := &kgo.Record{Key: []byte("barrier")}
			s.Write(changelog, barrier)
			counting := s.NewTask(&idleStage{task.Info{Topic: s.Topics.Repartition, ConsumerGroup: "g"}, s.Env})
			counting.CommitOffsets = func(context.Context, map[int32]int64) error { return nil }
			in := task.Input{TopicPartition: health.TopicPartition{Topic: s.Topics.Ingestion}, Next: 1, Until: watermark}
			putBack, err := counting.PutBack(s.Context(), barrier, 0, in)
			s.Must(err)
			s.Want("put back", putBack, !positionIsNewer)
		})
	}
}
