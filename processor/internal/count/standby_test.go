package count_test

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// videoOf returns a video of a repartition partition.
func videoOf(s *pipelinetest.Storage, partition int32) string {
	video := "a"
	for s.PartitionOf(video) != partition {
		video += "a"
	}
	return video
}

// likeSteadily sends a like for a video every 500 ms, for the given time. It returns the number of likes.
func likeSteadily(s *pipelinetest.Storage, video string, d time.Duration) (n uint64) {
	for end := time.Now().Add(d); time.Now().Before(end); n++ {
		s.Like(video, 1)
		time.Sleep(500 * time.Millisecond)
	}
	return n
}

// A standby that takes over has already folded the unpublished likes, so it does not read them again.
func TestStandbyHasFoldedTheOpenPanes(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		p := pipelinetest.NewPair(t)
		video, least := videoOf(p.Storage, 0), p.LeastFetched(p.Cfg.Topics.Repartition)
		sent := likeSteadily(p.Storage, video, 25*time.Second)
		end := p.Kafka.PartitionInfo(p.Cfg.Topics.Repartition, 0).HighWatermark
		sent += likeSteadily(p.Storage, video, time.Second)
		least.Store(math.MaxInt64)
		const line = `msg="a standby takes over" processor=0 stage=count partition=0 `
		before := p.Log.With(line)
		p.TakeOver()
		p.WantLine(line, before+1)
		if from := least.Load(); from < end || from == math.MaxInt64 {
			t.Errorf("the task that took over began to read at offset %d, want %d or a later offset", from, end)
		}
		sent += likeSteadily(p.Storage, video, 5*time.Second)
		time.Sleep(time.Minute)
		p.Want(video, sent)
	})
}

// Kafka loses sums that a standby has folded, and PARTITION sends their likes again. Each like counts once.
func TestStandbyHasFoldedLostSums(t *testing.T) {
	race.SkipSlow(t)
	for name, wait := range map[string]time.Duration{"takeover at once": 0, "takeover later": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := pipelinetest.NewPair(t)
				video := videoOf(p.Storage, 0)
				sent := likeSteadily(p.Storage, video, 25*time.Second)
				p.Truncate(p.Cfg.Topics.Repartition, 0, -12)
				time.Sleep(wait)
				p.End(1)
				sent += likeSteadily(p.Storage, video, 5*time.Second)
				time.Sleep(time.Minute)
				p.Want(video, sent)
			})
		})
	}
}

// The active task of PARTITION deletes a position that a standby is about to read. The standby is not interrupted.
func TestStandbyMissesADeletedPosition(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		p := pipelinetest.NewPair(t)
		const follows = "following the positions as a standby"
		began, interrupted := p.Log.With(follows), p.Log.With("task interrupted")
		p.Kafka.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Fetch}, Topic: p.Cfg.Topics.Positions, Err: kerr.OffsetOutOfRange, Count: 1,
		})
		time.Sleep(5 * time.Second)
		if p.Log.With(follows) == began {
			t.Error("no standby has started over")
		}
		p.WantLine("task interrupted", interrupted)
	})
}
