package pipeline_test

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
	"distributed-counter/processor/pipeline"
)

// pair is two processors, each of which is the standby for the partitions that the other leads.
type pair struct {
	*storage
	stops [2]func()
}

func newPair(t *testing.T) *pair {
	p := &pair{storage: newStorage(t)}
	p.cfg.Standbys = 1
	for i := range p.stops {
		p.begin(i)
	}
	t.Cleanup(func() {
		for i := range p.stops {
			p.end(i)
		}
	})
	return p
}

// begin starts a processor, and waits until it follows all partitions that it does not lead.
func (p *pair) begin(i int) {
	ctx, cancel := context.WithCancel(context.Background())
	cfg, ended := p.cfg, make(chan error, 1)
	cfg.Metrics, cfg.Stores, cfg.Log = prometheus.NewRegistry(), new(disks), cfg.Log.With("processor", i)
	cfg.PeerNetwork, cfg.PeerAddr = p.cluster.Net, fmt.Sprintf("localhost:%d", 9301+i)
	go func() { ended <- pipeline.Run(ctx, cfg) }()
	p.stops[i] = func() {
		cancel()
		if err := <-ended; err != nil {
			p.t.Errorf("processor %d ended: %v", i, err)
		}
	}
	time.Sleep(30 * time.Second)
}

// end stops processor i if it is running. The other processor then leads all partitions.
func (p *pair) end(i int) {
	if p.stops[i] != nil {
		p.stops[i]()
		p.stops[i] = nil
	}
}

// takeOver stops processor 1, and checks that the standby task on processor 0 takes over partition 0. Before the call,
// processor 1 leads this partition, because processor 1 was started last.
func (p *pair) takeOver() {
	p.t.Helper()
	const line = `msg="a standby takes over" processor=0 stage=partition partition=0 `
	before := p.log.with(line)
	p.end(1)
	time.Sleep(5 * time.Second)
	p.wantLine(line, before+1)
}

// leastFetched watches the fetches of partition 0 of a topic. The returned variable holds the lowest offset that was
// fetched. To begin a measurement, the caller sets the variable to math.MaxInt64.
func (p *pair) leastFetched(topic string) *atomic.Int64 {
	least, id := new(atomic.Int64), p.cluster.TopicInfo(topic).TopicID
	p.cluster.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		p.cluster.KeepControl()
		for _, t := range r.(*kmsg.FetchRequest).Topics {
			for _, f := range t.Partitions {
				if t.TopicID == id && f.Partition == 0 {
					least.Store(min(least.Load(), f.FetchOffset))
				}
			}
		}
		return nil, nil, false
	})
	return least
}

// A like is counted once even if it is sent again after a takeover. The task that takes over does not reread the
// records that it has read as a standby.
func TestStandbyKnowsKeys(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		least := p.leastFetched(p.cfg.Topics.Ingestion)
		sent := 0
		send := func(n int) {
			for key := range sent + n {
				p.likeWithKey(fmt.Sprint(key))
			}
			sent += n
		}
		send(100)
		time.Sleep(5 * time.Second)
		for range 2 {
			end := p.cluster.PartitionInfo(p.cfg.Topics.Ingestion, 0).HighWatermark
			least.Store(math.MaxInt64)
			send(10)
			time.Sleep(300 * time.Millisecond) // the likes are committed, but the standby may not have their keys yet
			p.takeOver()
			if from := least.Load(); from < end {
				t.Errorf("the task that took over read offset %d again, want no read before offset %d", from, end)
			}
			send(10)
			p.begin(1)
		}
		time.Sleep(time.Minute)
		p.want("cat", uint64(sent))
	})
}

// Kafka loses likes that a standby has read. The likes that took their offsets have different
// keys, and the standby must find these keys. The new likes are sent right after the loss, so the
// offset in the committed positions never goes back. Only the leader epoch reveals the loss.
func TestStandbyOfATruncatedPartition(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		send := func(keys ...string) {
			for _, key := range keys {
				p.likeWithKey(key)
			}
		}
		send("a", "b", "c", "d")
		time.Sleep(5 * time.Second)
		p.truncate(p.cfg.Topics.Ingestion, 0, 2)
		send("a", "e", "f", "g")
		time.Sleep(30 * time.Second)
		p.takeOver()
		send("a", "b", "e", "f", "g")
		time.Sleep(time.Minute)
		p.want("cat", 4+3)
	})
}

// Kafka refuses to return the positions, so a standby task fails and restarts. Until the standby has read the
// positions, it must not claim to be current, or the group would let it lead.
func TestStandbyWithoutPositionsIsNotCurrent(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const line = `msg="the standby is current: it can lead at once" processor=0 stage=partition partition=0`
		p := newPair(t)
		topic := p.cluster.TopicInfo(p.cfg.Topics.Positions).TopicID
		var refuse atomic.Bool
		p.cluster.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			p.cluster.KeepControl()
			for _, t := range r.(*kmsg.FetchRequest).Topics {
				for _, f := range t.Partitions {
					if refuse.Load() && t.TopicID == topic && f.Partition == 0 {
						return refusal(r, topic), nil, true
					}
				}
			}
			return nil, nil, false
		})
		p.likeWithKey("a")
		time.Sleep(5 * time.Second)
		before := p.log.with(line)
		refuse.Store(true)
		p.likeWithKey("b")
		time.Sleep(20 * time.Second)
		p.wantLine(line, before)
		refuse.Store(false)
		time.Sleep(20 * time.Second)
		p.wantLine(line, before+1)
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
