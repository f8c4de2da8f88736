package group

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
)

const topic = "likes"

// processor is a member of a group on an embedded broker, with real connections.
type processor struct {
	peers *Peers
	m     *Membership
	cl    *kgo.Client

	mu    sync.Mutex // guards the rest
	owned []int32
	conns []net.Conn
	dead  bool
}

// start starts a member. The member's session does not time out during the test.
func start(t *testing.T, cluster *kafkatest.Cluster) *processor {
	t.Helper()
	p := &processor{peers: Listen(Config{Addr: ":0", Host: "127.0.0.1", Log: slog.New(slog.DiscardHandler), Metrics: NewMetrics(nil)})}
	p.m = p.peers.Join("group")
	var err error
	p.cl, err = kgo.NewClient(
		kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(p.dial), kgo.ConsumerGroup("group"), kgo.ConsumeTopics(topic),
		kgo.Balancers(p.m.Balancer()), kgo.SessionTimeout(4*time.Minute), kgo.RebalanceTimeout(4*time.Minute), kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, got map[string][]int32) { p.own(got[topic], true) }),
		kgo.OnPartitionsRevoked(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { p.own(lost[topic], false) }),
		kgo.OnPartitionsLost(func(_ context.Context, _ *kgo.Client, lost map[string][]int32) { p.own(lost[topic], false) }),
	)
	if err != nil {
		t.Fatal(err)
	}
	p.m.Use(p.cl)
	t.Cleanup(func() {
		p.cl.CloseAllowingRebalance()
		p.peers.Close()
	})
	return p
}

func (p *processor) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		conn.Close()
		return nil, errors.New("this process is dead")
	}
	p.conns = append(p.conns, conn)
	return conn, nil
}

// kill ends all connections of a member, as kill -9 does.
func (p *processor) kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dead = true
	for _, c := range p.conns {
		c.Close()
	}
	p.peers.listener.Close()
	p.peers.mu.Lock()
	defer p.peers.mu.Unlock()
	for c := range p.peers.served {
		c.Close()
	}
}

func (p *processor) own(partitions []int32, add bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.owned = slices.DeleteFunc(p.owned, func(q int32) bool { return slices.Contains(partitions, q) })
	if add {
		p.owned = append(p.owned, partitions...)
	}
}

func (p *processor) owns() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.owned)
}

// connected returns the number of peers that a member is connected to.
func (p *processor) connected() (n int) {
	p.peers.mu.Lock()
	defer p.peers.mu.Unlock()
	for _, peer := range p.peers.detector.peers {
		if peer.reached && !peer.lost && len(peer.members) > 0 {
			n++
		}
	}
	return n
}

// joins reports whether a member waits for its assignment.
func (p *processor) joins() bool {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()
	return p.m.joining
}

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !ok(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited a minute in vain until %s", what)
		}
	}
}

func newCluster(t *testing.T) *kafkatest.Cluster {
	t.Helper()
	return kafkatest.Start(t, kfake.SeedTopics(6, topic),
		kfake.BrokerConfigs(map[string]string{"group.max.session.timeout.ms": "600000"}))
}

// confirmHeartbeats makes the group's coordinator answer every heartbeat without an error, so that no
// member learns from Kafka that others join or leave.
func confirmHeartbeats(cluster *kafkatest.Cluster) {
	cluster.ControlKey(int16(kmsg.Heartbeat), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return r.ResponseKind(), nil, true
	})
}

// The partitions of a dead process are given to others long before its session
// times out.
func TestPartitionsOfTheDeadAreTakenOver(t *testing.T) {
	cluster := newCluster(t)
	a, b, c := start(t, cluster), start(t, cluster), start(t, cluster)
	eventually(t, "each member owns two partitions, and watches the other members", func() bool {
		return a.owns() == 2 && b.owns() == 2 && c.owns() == 2 && a.connected() == 2 && b.connected() == 2 && c.connected() == 2
	})
	killed := time.Now()
	c.kill()
	eventually(t, "the two that are left own three partitions each", func() bool { return a.owns() == 3 && b.owns() == 3 })
	t.Logf("taken over after %v", time.Since(killed))
}

// A member that leaves by itself sends a notice to the other members. When its process ends,
// it also sends them a goodbye message. The other members do not take it for dead. (In this
// test, Kafka does not inform them that the member has left.)
func TestMemberThatLeavesIsNotRemoved(t *testing.T) {
	for name, ends := range map[string]bool{"the process goes on": false, "the process ends": true} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t)
			a, b := start(t, cluster), start(t, cluster)
			// Wait until member a has its assignment. If it were still joining, the goodbye of member b
			// would not make it join again.
			eventually(t, "both own three partitions", func() bool {
				return a.owns() == 3 && b.owns() == 3 && a.connected() == 1 && !a.joins()
			})
			confirmHeartbeats(cluster)
			if err := b.m.Leave(t.Context()); err != nil {
				t.Fatal(err)
			}
			if ends {
				b.peers.Close()
			}
			eventually(t, "the remaining member owns all partitions", func() bool { return a.owns() == 6 })
			a.peers.mu.Lock()
			defer a.peers.mu.Unlock()
			if removed := a.peers.detector.removed; !removed.IsZero() {
				t.Error("the member that left was removed as if it had died")
			}
		})
	}
}

// Member b may get its assignment, and leave, while member a still waits for the
// same assignment. Once member a has the assignment, it joins again. (In this
// test, Kafka does not inform member a that member b has left.)
func TestPeerLeavesWhileAMemberJoins(t *testing.T) {
	cluster := newCluster(t)
	a, b := start(t, cluster), start(t, cluster)
	eventually(t, "both own three partitions", func() bool {
		return a.owns() == 3 && b.owns() == 3 && b.connected() == 1 && !a.joins()
	})
	confirmHeartbeats(cluster)
	a.m.joins(0)
	if err := b.m.Leave(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the notice arrives", func() bool {
		a.m.mu.Lock()
		defer a.m.mu.Unlock()
		return a.m.missed >= 0
	})
	a.m.joined([]Member{{"b", b.peers.id, b.peers.addr}}, nil)
	eventually(t, "the remaining member owns all partitions", func() bool { return a.owns() == 6 })
}
