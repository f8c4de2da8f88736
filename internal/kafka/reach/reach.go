// Package reach finds out which brokers this process can reach, and keeps its clients from waiting for the others.
//
// A cut link answers nothing, so a request over it waits for its whole timeout. That also hits requests that any
// broker could answer, since a client asks the brokers and the seeds in turn. So [Links] probes each address for which
// a client has had to wait (probe.go). While one is silent and another answers, it closes the connections to the
// silent one and refuses new ones (conn.go). Clients then behave as they do when a broker's process has ended: they
// ask another broker at once.
//
// A survey asks which brokers the cluster has, and which of them the fleet needs (survey.go). A processor probes those
// all the time. If all brokers have moved, the clients are sent back to the seeds (clients.go).
//
// A processor probes each needed broker once a second. Any other address, such as a seed that is gone, is probed only
// once a client has waited half a second for it, and is avoided after one more second of silence. Gateways, counter and
// counter-sql probe only in this second way. If no known broker answers, the probes go to the seeds.
package reach

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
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
	opts    []kgo.Opt // of the clients that probe
	dial    kclient.DialFunc
	rack    string
	running sync.WaitGroup
	stop    context.CancelFunc
	backAt  atomic.Int64 // see [Links.BackAt]; in Unix nanoseconds

	mu      sync.Mutex       // guards the rest, and the links
	links   map[string]*link // the seeds, the listed brokers, and whatever else clients dial, by address
	source  *link            // the link that has answered last; nil until one has
	surveys surveys
	clients map[*kgo.Client]bool // true while the client looks for brokers that have moved
	closed  bool
	onMiss  func(Broker)
	changed chan struct{} // closed and replaced when the State may have changed
}

// Watch begins to watch the brokers that a client with these options would use. The options must not make that client
// consume. The caller must call [Links.Close].
func Watch(opts ...kgo.Opt) (*Links, error) {
	cl, err := kclient.New(opts...) // checks the options, and turns them into one function that dials
	if err != nil {
		return nil, err
	}
	defer cl.Close()
	ctx, stop := context.WithCancel(context.Background())
	l := &Links{
		dial: kclient.DialerOf(cl), rack: cl.OptValue(kgo.Rack).(string), stop: stop,
		links: make(map[string]*link), clients: make(map[*kgo.Client]bool), changed: make(chan struct{}),
	}
	l.opts = slices.Concat(opts, []kgo.Opt{kgo.WithLogger(nil)})
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, addr := range cl.OptValue(kgo.SeedBrokers).([]string) {
		k := l.linkTo(addr)
		k.seed = true
		k.wake()
	}
	l.running.Go(func() {
		for wait.Sleep(ctx, probeEvery) {
			l.tick()
		}
	})
	return l, nil
}

// OnMiss sets a function that is called whenever a listed broker begins to count as missed.
func (l *Links) OnMiss(f func(Broker)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.onMiss = f
}

// Close ends the probes. What they have found stays as it is.
func (l *Links) Close() {
	l.mu.Lock()
	l.closed = true
	l.stop()
	for _, k := range l.links {
		k.stop()
	}
	l.mu.Unlock()
	l.running.Wait()
}

// State is what the probes show of the needed brokers at one moment. With a single broker, only Away is ever set:
// whoever cannot reach that one has no other way.
type State struct {
	Missed Brokers // those that have been silent for MissedAfter
	Doubt  bool    // one has been silent for DoubtAfter, or longer
	Heard  bool    // some address answers
	Away   error   // not nil if all have been silent for AwayAfter
}

// State returns the present state, and a channel that is closed when it may have changed.
func (l *Links) State() (State, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := State{Away: l.away()}
	if l.surveys.listed > 1 {
		s.Missed = l.brokers(func(k *link) bool { return k.role == needed && k.state() == missed })
		s.Doubt = l.brokers(func(k *link) bool { return k.role == needed && k.state() >= doubted }) != nil
		s.Heard = l.heard()
	}
	return s, l.changed
}

// away returns the error of a needed broker, if none has answered for AwayAfter. The caller holds mu.
func (l *Links) away() error {
	if l.source != nil && l.source.waited >= AwayAfter {
		return l.source.failure()
	}
	var err error
	for _, b := range l.brokers(func(k *link) bool { return k.role == needed }) {
		k := l.links[b.Addr]
		if k.waited < AwayAfter {
			return nil
		}
		err = k.failure()
	}
	return err
}

// Check waits until each listed broker, needed or not, has answered, has refused, or counts as missed, or until ctx is
// done. It returns the brokers that have refused or are missed.
func (l *Links) Check(ctx context.Context) Brokers {
	for {
		l.mu.Lock()
		open := l.surveys.listed == 0 && l.surveys.running > 0 && l.heard()
		for _, k := range l.links {
			if k.state() != answering && !k.lost() && !l.refuses(k) {
				k.wake()
				open = true
			}
		}
		found, changed, closed := l.brokers((*link).lost), l.changed, l.closed
		l.mu.Unlock()
		if !open || closed || ctx.Err() != nil {
			return found
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// heard reports whether some address answers. The caller holds mu.
func (l *Links) heard() bool { return l.source != nil && l.source.state() == answering }

// brokers returns the listed brokers whose links match. The caller holds mu.
func (l *Links) brokers(match func(*link) bool) (found Brokers) {
	for _, k := range l.links {
		if k.role != unlisted && match(k) {
			found = append(found, k.Broker)
		}
	}
	slices.SortFunc(found, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	return found
}

// update applies a change, unless the watch has ended, and then draws the consequences.
func (l *Links) update(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return
	}
	change()
	for _, k := range l.links {
		if l.refuses(k) {
			k.hangUp((*conn).isSilent)
		}
	}
	close(l.changed)
	l.changed = make(chan struct{})
}
