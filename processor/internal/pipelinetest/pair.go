package pipelinetest

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Pair is two processors, each of which is the standby for the partitions that the other leads.
type Pair struct {
	*Storage
	stops [2]func()
}

// NewPair starts both processors.
func NewPair(t *testing.T) *Pair {
	p := &Pair{Storage: NewStorage(t)}
	p.Cfg.Standbys = 1
	for i := range p.stops {
		p.Begin(i)
	}
	return p
}

// Begin starts a processor, and waits until it follows all partitions that it does not lead.
func (p *Pair) Begin(i int) {
	cfg := p.Next()
	cfg.Stores, cfg.Log = new(Disks), cfg.Log.With("processor", i)
	cfg.PeerNetwork, cfg.PeerAddr = p.Kafka.Net, fmt.Sprintf("localhost:%d", 9301+i)
	p.stops[i] = Start(p.T, cfg)
	time.Sleep(30 * time.Second)
}

// End stops processor i if it is running. The other processor then leads all partitions.
func (p *Pair) End(i int) { p.stops[i]() }

// TakeOver stops processor 1, and checks that the standby task on processor 0 takes over partition 0. Before the call,
// processor 1 leads this partition, because processor 1 was started last.
func (p *Pair) TakeOver() {
	p.T.Helper()
	const line = `msg="a standby takes over" processor=0 stage=partition partition=0 `
	before := p.Log.With(line)
	p.End(1)
	time.Sleep(5 * time.Second)
	p.WantLine(line, before+1)
}

// LeastFetched watches the fetches of partition 0 of a topic. The returned variable holds the lowest offset that was
// fetched. To begin a measurement, the caller sets the variable to math.MaxInt64.
func (p *Pair) LeastFetched(topic string) *atomic.Int64 {
	least, id := new(atomic.Int64), p.Kafka.TopicInfo(topic).TopicID
	p.Kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		p.Kafka.KeepControl()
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
