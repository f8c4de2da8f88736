package partition_test

import (
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// A like is counted once even if it is sent again after a takeover. The task that takes over does not reread the
// records that it has read as a standby.
func TestStandbyKnowsKeys(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := pipelinetest.NewPair(t)
		least := p.LeastFetched(p.Cfg.Topics.Ingestion)
		sent := 0
		send := func(n int) {
			for key := range sent + n {
				p.LikeWithKey(fmt.Sprint(key))
			}
			sent += n
		}
		send(100)
		time.Sleep(5 * time.Second)
		for range 2 {
			end := p.Kafka.PartitionInfo(p.Cfg.Topics.Ingestion, 0).HighWatermark
			least.Store(math.MaxInt64)
			send(10)
			time.Sleep(300 * time.Millisecond) // the likes are committed, but the standby may not have their keys yet
			p.TakeOver()
			if from := least.Load(); from < end {
				t.Errorf("the task that took over read offset %d again, want no read before offset %d", from, end)
			}
			send(10)
			p.Begin(1)
		}
		time.Sleep(time.Minute)
		p.Want("cat", uint64(sent))
	})
}

// Kafka loses likes that a standby has read. The likes that took their offsets have different
// keys, and the standby must find these keys. The new likes are sent right after the loss, so the
// offset in the committed positions never goes back. Only the leader epoch reveals the loss.
func TestStandbyOfATruncatedPartition(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		p := pipelinetest.NewPair(t)
		send := func(keys ...string) {
			for _, key := range keys {
				p.LikeWithKey(key)
			}
		}
		send("a", "b", "c", "d")
		time.Sleep(5 * time.Second)
		p.Truncate(p.Cfg.Topics.Ingestion, 0, 2)
		send("a", "e", "f", "g")
		time.Sleep(30 * time.Second)
		p.TakeOver()
		send("a", "b", "e", "f", "g")
		time.Sleep(time.Minute)
		p.Want("cat", 4+3)
	})
}

// Kafka refuses to return the positions, so a standby task fails and restarts. Until the standby has read the
// positions, it must not claim to be current, or the group would let it lead.
func TestStandbyWithoutPositionsIsNotCurrent(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const line = `msg="the standby is current: it can lead at once" processor=0 stage=partition partition=0`
		p := pipelinetest.NewPair(t)
		topic := p.Kafka.TopicInfo(p.Cfg.Topics.Positions).TopicID
		var refuse atomic.Bool
		p.Kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			p.Kafka.KeepControl()
			for _, t := range r.(*kmsg.FetchRequest).Topics {
				for _, f := range t.Partitions {
					if refuse.Load() && t.TopicID == topic && f.Partition == 0 {
						return refusal(r, topic), nil, true
					}
				}
			}
			return nil, nil, false
		})
		p.LikeWithKey("a")
		time.Sleep(5 * time.Second)
		before := p.Log.With(line)
		refuse.Store(true)
		p.LikeWithKey("b")
		time.Sleep(20 * time.Second)
		p.WantLine(line, before)
		refuse.Store(false)
		time.Sleep(20 * time.Second)
		p.WantLine(line, before+1)
	})
}

// refusal returns the response to a fetch by a user who may not read partition 0 of a
// topic.
func refusal(r kmsg.Request, topic [16]byte) kmsg.Response {
	resp := r.ResponseKind().(*kmsg.FetchResponse)
	rt, rp := kmsg.NewFetchResponseTopic(), kmsg.NewFetchResponseTopicPartition()
	rt.TopicID, rp.ErrorCode = topic, kerr.TopicAuthorizationFailed.Code
	rt.Partitions = append(rt.Partitions, rp)
	resp.Topics = append(resp.Topics, rt)
	return resp
}
