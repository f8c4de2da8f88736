package reach

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// Options returns the options of a client that does not wait for a silent broker, and follows brokers that move. They
// come after all other options.
func (l *Links) Options() []kgo.Opt {
	return append(kclient.DialOptions(l.connect), kgo.WithHooks(registry{l}))
}

// WatchFor is [Watch] for the clients of a program that keeps its seeds apart from its other options.
func WatchFor(clientID string, seeds []string, opts []kgo.Opt) (*Links, error) {
	return Watch(append([]kgo.Opt{kgo.SeedBrokers(seeds...), kgo.ClientID(clientID)}, opts...)...)
}

// registry is the hook by which the links know their clients.
type registry struct{ *Links }

func (r registry) OnNewClient(cl *kgo.Client) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.clients[cl] = false
}

func (r registry) OnClientClosed(cl *kgo.Client) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.clients, cl)
}

// rebootstrap makes each client learn the brokers' addresses anew. The caller holds mu.
//
// By itself, a client gives a seed one turn after each round of the brokers that it knows. All requests share these
// turns, but only Metadata brings new addresses. So a group's FindCoordinator can take the seed's turn again and again.
// Ping asks for metadata, and goes on to the seeds whatever the turn.
func (l *Links) rebootstrap() {
	for _, k := range l.links {
		if k.role == unlisted && k.seed {
			k.hangUp(func(*conn) bool { return true }) // a new connection resolves the name anew
		}
	}
	for cl, looking := range l.clients {
		if looking {
			continue
		}
		l.clients[cl] = true
		go func() { // it ends with the client
			// The pause comes first, because a client calls OnNewClient just before it is complete.
			for wait.Sleep(cl.Context(), probeAgain) && cl.Ping(cl.Context()) != nil {
				continue
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			if _, open := l.clients[cl]; open {
				l.clients[cl] = false
			}
		}()
	}
}
