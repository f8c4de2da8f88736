package pipeline_test

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
)

// videoOf returns a video of a repartition partition.
func (s *storage) videoOf(partition int32) string {
	video := "a"
	for s.partitionOf(video) != partition {
		video += "a"
	}
	return video
}

// likeSteadily sends a like for a video every 500 ms, for the given time. It returns the number of likes.
func (s *storage) likeSteadily(video string, d time.Duration) (n uint64) {
	for end := time.Now().Add(d); time.Now().Before(end); n++ {
		s.like(video, 1)
		time.Sleep(500 * time.Millisecond)
	}
	return n
}

// A standby that takes over has already folded the unpublished likes, so it does not read them again.
func TestStandbyHasFoldedTheOpenPanes(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		video, least := p.videoOf(0), p.leastFetched(p.cfg.Topics.Repartition)
		sent := p.likeSteadily(video, 25*time.Second)
		end := p.cluster.PartitionInfo(p.cfg.Topics.Repartition, 0).HighWatermark
		sent += p.likeSteadily(video, time.Second)
		least.Store(math.MaxInt64)
		const line = `msg="a standby takes over" processor=0 stage=count partition=0 `
		before := p.log.with(line)
		p.takeOver()
		p.wantLine(line, before+1)
		if from := least.Load(); from < end || from == math.MaxInt64 {
			t.Errorf("the task that took over began to read at offset %d, want %d or a later offset", from, end)
		}
		sent += p.likeSteadily(video, 5*time.Second)
		time.Sleep(time.Minute)
		p.want(video, sent)
	})
}

// Kafka loses sums that a standby has folded, and PARTITION sends their likes again. Each like counts once.
func TestStandbyHasFoldedLostSums(t *testing.T) {
	race.SkipSlow(t)
	for name, wait := range map[string]time.Duration{"takeover at once": 0, "takeover later": 5 * time.Second} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPair(t)
				video := p.videoOf(0)
				sent := p.likeSteadily(video, 25*time.Second)
				p.truncate(p.cfg.Topics.Repartition, 0, -12)
				time.Sleep(wait)
				p.end(1)
				sent += p.likeSteadily(video, 5*time.Second)
				time.Sleep(time.Minute)
				p.want(video, sent)
			})
		})
	}
}

// The active task of PARTITION deletes a position that a standby is about to read. The standby is not interrupted.
func TestStandbyMissesADeletedPosition(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		const follows = "following the positions as a standby"
		began, interrupted := p.log.with(follows), p.log.with("task interrupted")
		p.cluster.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Fetch}, Topic: p.cfg.Topics.Positions, Err: kerr.OffsetOutOfRange, Count: 1,
		})
		time.Sleep(5 * time.Second)
		if p.log.with(follows) == began {
			t.Error("no standby has started over")
		}
		p.wantLine("task interrupted", interrupted)
	})
}
