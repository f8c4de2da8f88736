// Package reach finds out which brokers this process can reach, and keeps its clients from waiting for the others.
//
// A cut link answers nothing, so a request over it waits for its whole timeout. That also hits requests that any
// broker could answer, since a client asks the brokers in turn. So [Links] probes each broker. While one is silent and
// another answers, it closes the connections to the silent one and refuses new ones. Clients then behave as they do
// when a broker's process has ended: they ask another broker at once. Only the connection of a group member to its
// coordinator stays open, until the cluster gives that broker up.
package reach

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Broker is a broker that the cluster lists as alive.
type Broker struct {
	ID   int32
	Addr string // host:port
}

// Brokers is a list of brokers, ordered by id.
type Brokers []Broker

// String returns a text such as "broker 2 at kafka-2:9092".
func (b Broker) String() string { return fmt.Sprintf("broker %d at %s", b.ID, b.Addr) }

// String names the brokers.
func (all Brokers) String() string {
	names := make([]string, len(all))
	for i, b := range all {
		names[i] = b.String()
	}
	return strings.Join(names, " and ")
}

// Remedy says what to do about a broker that the cluster lists, but that does not answer.
const Remedy = "if the broker runs, check the network and the firewall on the way to it, and its advertised.listeners"

// Links watches this process's links to the brokers. It is safe for concurrent use.
type Links struct {
	opts    []kgo.Opt
	seeds   []string
	dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	probing sync.WaitGroup

	mu      sync.Mutex       // guards the rest, and the links
	links   map[string]*link // the seeds and the listed brokers, by address
	listed  int
	closed  bool
	say     func(Broker)
	conns   map[*conn]bool // the connections of the process's clients, including those that are being dialed
	changed chan struct{}  // closed and replaced when a link's verdict changes
}

// Watch begins to probe the brokers that a client with these options would use. The caller must call [Links.Close].
func Watch(opts ...kgo.Opt) (*Links, error) {
	cl, err := kgo.NewClient(opts...) // checks the options, and turns them into one function that dials
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	l := &Links{
		opts:  append(slices.Clip(opts), kgo.WithLogger(nil), kgo.DisableClientMetrics()),
		seeds: cl.OptValue(kgo.SeedBrokers).([]string),
		dial:  cl.OptValue(kgo.Dialer).(func(context.Context, string, string) (net.Conn, error)),
		links: make(map[string]*link), conns: make(map[*conn]bool), changed: make(chan struct{}),
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, addr := range l.seeds {
		l.start(addr, unlisted, silence{})
	}
	return l, nil
}

// OnMiss sets a function that is called whenever a listed broker begins to count as missed.
func (l *Links) OnMiss(f func(Broker)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.say = f
}

// Close ends the probes. What they have found stays as it is.
func (l *Links) Close() {
	l.mu.Lock()
	for _, k := range l.links {
		k.stop()
	}
	l.closed = true
	l.mu.Unlock()
	l.probing.Wait()
}

// State is what the probes show at one moment. With a single broker it is always zero: whoever cannot reach that one
// has no other way.
type State struct {
	Missed Brokers // those that have been silent for MissedAfter
	Doubt  bool    // a broker has been silent for DoubtAfter, or longer
	Heard  bool    // a broker answers
}

// State returns the present state, and a channel that is closed when it may have changed.
func (l *Links) State() (State, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.listed < 2 {
		return State{}, l.changed
	}
	return State{l.brokers((*link).missed), len(l.brokers((*link).doubtful)) > 0, l.heard()}, l.changed
}

// Check waits until each broker has answered, has refused, or counts as missed, or until ctx is done. It returns the
// brokers that have refused or are missed.
func (l *Links) Check(ctx context.Context) Brokers {
	lost := func(k *link) bool { return k.failed || k.missed() }
	for {
		l.mu.Lock()
		open := false
		for _, k := range l.links {
			open = open || !l.closed && !k.answers() && !lost(k)
		}
		found, changed := l.brokers(lost), l.changed
		l.mu.Unlock()
		if !open || ctx.Err() != nil {
			return found
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// heard reports whether a listed broker answers. The caller holds mu.
func (l *Links) heard() bool { return len(l.brokers((*link).answers)) > 0 }

// brokers returns the listed brokers whose links match. The caller holds mu.
func (l *Links) brokers(match func(*link) bool) (found Brokers) {
	for _, k := range l.links {
		if k.ID != unlisted && match(k) {
			found = append(found, k.Broker)
		}
	}
	slices.SortFunc(found, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	return found
}

// list takes in the brokers that a broker has listed in its answer. The caller holds mu.
func (l *Links) list(brokers []kmsg.MetadataResponseBroker, from *link) {
	ids := make(map[string]int32, len(brokers))
	for _, b := range brokers {
		ids[net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))] = b.NodeID
	}
	for addr, id := range ids {
		if k := l.links[addr]; k != nil && (k.ID == id || k.answers()) {
			k.ID = id
		} else {
			// A broker that comes back starts afresh, so that its time away is not held against the link.
			l.start(addr, id, silence{trips: slices.Clone(from.trips)})
		}
	}
	for addr, k := range l.links {
		if _, listed := ids[addr]; listed {
			continue
		}
		for c := range l.conns {
			if c.addr == addr && k.missed() {
				c.abort()
			}
		}
		if k.ID = unlisted; !slices.Contains(l.seeds, addr) {
			k.stop()
			delete(l.links, addr)
		}
	}
	l.listed = len(ids)
}

// update applies a change to a link, unless the link is no longer watched, and then draws the consequences.
func (l *Links) update(k *link, change func()) {
	l.mu.Lock()
	if l.closed || l.links[k.Addr] != k {
		l.mu.Unlock()
		return
	}
	wasMissed := k.missed()
	before, listed := k.verdict(), l.brokers(func(*link) bool { return true })
	change()
	if k.verdict() != before || !slices.Equal(listed, l.brokers(func(*link) bool { return true })) {
		close(l.changed)
		l.changed = make(chan struct{})
		for c := range l.conns {
			if !c.kept.Load() && l.refuses(c.addr) {
				c.abort()
			}
		}
	}
	say, broker, missed := l.say, k.Broker, k.missed() && !wasMissed
	l.mu.Unlock()
	if say != nil && missed && broker.ID != unlisted {
		say(broker)
	}
}
