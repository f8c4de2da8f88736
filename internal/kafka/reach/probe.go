package reach

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

const (
	// probeTimeout bounds one attempt, and probeAgain is the pause after one that has failed.
	probeTimeout = 10 * time.Second
	probeAgain   = 500 * time.Millisecond
	// forgetAfter is how long an unlisted address is remembered after its last use.
	forgetAfter = time.Minute
)

// role is what an address is to the fleet.
type role int

const (
	unlisted role = iota // a seed, or the former address of a broker
	spare                // a broker that the fleet does not need
	needed               // see [Needs]; without Needs, every broker
)

// link is the way to one address.
type link struct {
	Broker // the id is valid unless the address is unlisted
	silence
	role    role
	seed    bool
	conns   map[*conn]bool // the connections of the process's clients, including those that are being dialed
	usedAt  time.Time      // when the address was last dialed or listed
	probing bool           // from wake until the answer
	due     chan struct{}  // gets a value from wake
	cancel  func()         // ends the present attempt of the probe
	own     net.Conn       // the last connection of the probes, or nil
	stop    func()
	broken  atomic.Bool // a connection has failed since a client has last read from the address
}

// linkTo returns the link to an address, and makes it if it is new. The caller holds mu.
func (l *Links) linkTo(addr string) *link {
	k := l.links[addr]
	if k == nil {
		ctx, stop := context.WithCancel(context.Background())
		k = &link{
			Addr: addr, silence: l.fresh(), conns: make(map[*conn]bool),
			due: make(chan struct{}, 1), cancel: func() {}, stop: stop,
		}
		l.links[addr] = k
		l.running.Go(func() { l.serve(ctx, k) })
	}
	k.usedAt = time.Now()
	return k
}

// fresh returns the record of an untried link, which is taken to be as slow as the source. The caller holds mu.
func (l *Links) fresh() silence {
	if l.source == nil {
		return silence{}
	}
	return silence{trips: slices.Clone(l.source.trips)}
}

// wake starts a probe, unless one is under way. The caller holds mu.
func (k *link) wake() {
	if !k.probing {
		k.probing = true
		k.due <- struct{}{}
	}
}

// retry gives up the present attempt of the probe, and its connection, which the client would keep. The caller
// holds mu.
func (k *link) retry() {
	k.cancel()
	if k.own != nil {
		go k.own.Close() // with TLS, that can wait
	}
}

func (k *link) failure() error {
	if k.err == nil {
		return fmt.Errorf("the broker at %s does not answer", k.Addr)
	}
	// Not wrapped: a client would take a timeout for its own, and not ask another broker.
	return fmt.Errorf("the broker at %s does not answer: %s", k.Addr, k.err.Error())
}

// tick starts the probes that are due, and forgets the addresses that are out of use.
func (l *Links) tick() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for addr, k := range l.links {
		unused := k.role == unlisted && !k.seed && len(k.conns) == 0 && time.Since(k.usedAt) >= forgetAfter
		switch {
		case unused && k != l.source:
			k.stop()
			delete(l.links, addr)
		case l.surveys.steady() && k.role == needed:
			k.wake()
		case !l.heard() && (k.seed || l.source == nil || l.source.state() >= doubted):
			k.wake() // any answer will do
		}
		if k.state() >= failing && !k.alone && l.source != nil {
			l.source.wake() // for comparison
		}
		if k.role != unlisted && k.state() >= failing {
			l.surveys.hasten() // the cluster may give the broker up, or begin to need it
		}
	}
	if l.source != nil && l.surveys.due() {
		l.source.wake()
	}
}

// suspect probes an address for which a client waits, and the source for comparison.
func (l *Links) suspect(k *link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if k.state() >= doubted {
		return // tick looks after it
	}
	k.wake()
	l.surveys.hasten() // the last survey may no longer say rightly whether the address is needed
	if l.source != nil {
		l.source.wake()
	}
}

// serve runs the probes of a link until ctx is done.
func (l *Links) serve(ctx context.Context, k *link) {
	woken := func() bool {
		select {
		case <-k.due:
			return true
		case <-ctx.Done():
			return false
		}
	}
	if !woken() {
		return
	}
	connect := func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := l.dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		k.own = c
		return c, nil
	}
	// Each link has a client of its own, which need not ask another broker to find this one.
	// A new client writes to the list of codecs in its options, so the links must not share one.
	own := []kgo.Opt{kgo.SeedBrokers(k.Addr), kgo.ProducerBatchCompression(kgo.NoCompression())}
	cl, err := kclient.New(slices.Concat(l.opts, kclient.DialOptions(connect), own)...)
	if err != nil {
		l.update(func() { k.err = err }) // the broker advertises something that is no address
		return
	}
	defer cl.Close()
	for again := true; again; again = woken() {
		l.probe(ctx, k, cl.SeedBrokers()[0])
	}
}

// probe asks a broker until it answers or ctx is done, and counts the silence meanwhile.
func (l *Links) probe(ctx context.Context, k *link, b *kgo.Broker) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for !l.attempt(ctx, k, b) && wait.Sleep(ctx, probeAgain) {
			continue
		}
	}()
	for {
		select {
		case <-time.After(step):
			l.waited(k)
		case <-ended:
			if ctx.Err() == nil {
				l.update(func() { l.answered(ctx, k, b) })
			}
			return
		}
	}
}

// attempt reports whether a broker answers. A refused login is an answer too. The request needs no permission, and its
// answer does not grow with the cluster.
func (l *Links) attempt(ctx context.Context, k *link, b *kgo.Broker) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	l.mu.Lock()
	k.cancel = cancel
	l.mu.Unlock()
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "distributed-counter", "probe"
	_, err := req.RequestWith(ctx, b)
	if err == nil || isAnswer(err) {
		return true
	}
	if !errors.Is(ctx.Err(), context.Canceled) {
		l.update(func() { k.err = err })
	}
	return false
}

func isAnswer(err error) bool {
	_, ok := errors.AsType[*kerr.Error](err)
	return ok
}

// waited adds a step to the silence of a link.
func (l *Links) waited(k *link) {
	var report func(Broker)
	var broker Broker
	l.update(func() {
		before := k.state()
		k.waited += step
		if k.state() == missed {
			k.broken.Store(true)
		}
		if k.role != unlisted && k.state() == missed && before != missed {
			report, broker = l.onMiss, k.Broker
		}
	})
	if report != nil {
		report(broker)
	}
}

// answered ends a probe. The caller holds mu.
func (l *Links) answered(ctx context.Context, k *link, b *kgo.Broker) {
	if k.err != nil && k.state() == missed {
		// Only a new connection has brought the answer, so the name may lead to another machine now.
		k.hangUp((*conn).isLeftOver)
	}
	k.answered()
	k.probing = false
	l.source = k
	for _, other := range l.links {
		other.alone = other.probing
	}
	if l.surveys.due() {
		l.survey(ctx, b)
	}
}
