package reach

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// If a broker fails for everybody, processes notice it at most probeEvery apart. The gap between the two limits is
// longer than that. So when the first process misses the broker, all others are in doubt.
const (
	DoubtAfter  = time.Second
	MissedAfter = 3 * time.Second
	probeEvery  = time.Second
)

const (
	// rarely replaces probeEvery for a seed and for a cluster's only broker, which are asked just for the list.
	rarely = 30 * time.Second
	// probeTimeout bounds one attempt, and probeAgain is the pause after one that has failed.
	probeTimeout = 10 * time.Second
	probeAgain   = 500 * time.Millisecond
	// Silence is counted in steps, not by the clock, so that a pause of this process is not taken for the broker's.
	step = 250 * time.Millisecond
)

// unlisted is the id of a seed that the cluster does not list under that address.
const unlisted = -1

// link is the way to one address.
type link struct {
	Broker
	silence
	stop context.CancelFunc
}

// silence judges a link by its probes. It has no clock and no I/O.
type silence struct {
	heard  bool            // a probe has been answered
	failed bool            // an attempt of the present probe has failed
	waited time.Duration   // for the answer to the present probe
	trips  []time.Duration // how long the last few probes took
}

func (s *silence) answered() {
	const kept = 4
	s.trips = append(s.trips[max(len(s.trips)-kept+1, 0):], s.waited)
	s.heard, s.failed, s.waited = true, false, 0
}

// beyond reports whether the silence has lasted for a limit, which is extended for a far or busy broker. The quickest
// recent trip decides that, since a link that loses packets still has some quick trips.
func (s *silence) beyond(limit time.Duration) bool {
	if len(s.trips) > 0 {
		limit += 2 * slices.Min(s.trips)
	}
	return s.waited >= limit
}

// jitter returns how much the recent trips differ. A doubt waits that much longer, or a link that works but is uneven
// would be doubted every few seconds. The bound keeps the gap between the two limits longer than probeEvery.
func (s *silence) jitter() time.Duration {
	if len(s.trips) == 0 {
		return 0
	}
	return min(slices.Max(s.trips)-slices.Min(s.trips), MissedAfter-DoubtAfter-probeEvery-step)
}

func (s *silence) doubtful() bool   { return s.beyond(DoubtAfter + s.jitter()) }
func (s *silence) missed() bool     { return s.beyond(MissedAfter) }
func (s *silence) answers() bool    { return s.heard && !s.failed && !s.doubtful() }
func (s *silence) verdict() [4]bool { return [...]bool{s.heard, s.failed, s.doubtful(), s.missed()} }

// start begins to probe an address, in the place of any earlier link to it. The caller holds mu.
func (l *Links) start(addr string, id int32, s silence) {
	if old := l.links[addr]; old != nil {
		old.stop()
	}
	ctx, stop := context.WithCancel(context.Background())
	k := &link{Broker{id, addr}, s, stop}
	l.links[addr] = k
	l.probing.Go(func() {
		// Each link has a client of its own, which need not ask another broker to find this one.
		cl, err := kgo.NewClient(append(slices.Clip(l.opts), kgo.SeedBrokers(addr))...)
		if err != nil {
			l.update(k, func() { k.failed = true }) // the broker advertises something that is no address
			return
		}
		defer cl.Close()
		for l.probe(ctx, k, cl.SeedBrokers()[0]) {
			slept := time.Duration(0)
			for due := false; !due && wait.Sleep(ctx, probeEvery); {
				slept += probeEvery
				l.update(k, func() { due = slept >= rarely || k.ID != unlisted && l.listed > 1 })
			}
		}
	})
}

// probe asks a broker for the list of brokers until it answers. It returns false if ctx is done first.
func (l *Links) probe(ctx context.Context, k *link, b *kgo.Broker) bool {
	answer := make(chan []kmsg.MetadataResponseBroker, 1)
	l.probing.Go(func() {
		for ctx.Err() == nil {
			if brokers, ok := ask(ctx, b); ok {
				answer <- brokers
				return
			}
			l.update(k, func() { k.failed = true })
			wait.Sleep(ctx, probeAgain)
		}
	})
	for {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(step):
			l.update(k, func() { k.waited += step })
		case brokers := <-answer:
			l.update(k, func() {
				if k.answered(); len(brokers) > 0 {
					l.list(brokers, k)
				}
			})
			return true
		}
	}
}

// ask reports whether a broker answers, and returns the brokers that it lists. A refused login is an answer too.
func ask(ctx context.Context, b *kgo.Broker) ([]kmsg.MetadataResponseBroker, bool) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
	resp, err := req.RequestWith(ctx, b)
	if err != nil {
		_, refused := errors.AsType[*kerr.Error](err)
		return nil, refused
	}
	return resp.Brokers, true
}
