package reach_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
)

func TestMain(m *testing.M) { faketime.Main(m) }

// network delays the answers of each address.
type network struct {
	*kafkatest.Cluster
	links  *reach.Links
	delays sync.Map // by address
}

const never = 1000 * time.Hour

func newNetwork(t *testing.T, ports ...int) *network {
	n := &network{Cluster: kafkatest.StartInMemory(t, kfake.NumBrokers(len(ports)), kfake.Ports(ports...))}
	lead(t, n.Cluster, len(ports))
	links, err := reach.Watch(n.options()...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(links.Close)
	links.Need(reach.Needs{Topics: []string{"likes"}, Steady: true})
	n.links = links
	if missed := links.Check(t.Context()); len(missed) > 0 {
		t.Fatalf("missed at the start: %v", missed)
	}
	return n
}

// lead creates a topic of which each of the first brokers leads a partition.
func lead(t *testing.T, c *kafkatest.Cluster, brokers int) {
	if _, err := kadm.NewClient(c.Client()).CreateTopic(t.Context(), int32(brokers), 1, nil, "likes"); err != nil {
		t.Fatal(err)
	}
	for id := range int32(brokers) {
		if err := c.MoveTopicPartition("likes", id, id); err != nil {
			t.Fatal(err)
		}
	}
}

func (n *network) options() []kgo.Opt {
	return n.ClientOptions(kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := n.Net.DialContext(ctx, network, addr)
		return &slowConn{Conn: c, n: n, addr: addr, closed: make(chan struct{})}, err
	}))
}

func (n *network) delay(broker int, d time.Duration) { n.delays.Store(n.ListenAddrs()[broker], d) }

func (n *network) state() reach.State {
	s, _ := n.links.State()
	return s
}

type slowConn struct {
	net.Conn
	n      *network
	addr   string
	once   sync.Once
	closed chan struct{}
}

func (c *slowConn) Write(b []byte) (int, error) {
	d, _ := c.n.delays.LoadOrStore(c.addr, time.Duration(0))
	request := append([]byte(nil), b...)
	go func() {
		select {
		case <-time.After(d.(time.Duration)):
			c.Conn.Write(request)
		case <-c.closed:
		}
	}()
	return len(b), nil
}

// Read fails as it does on a closed socket. Clients know that error, but not that of a closed pipe.
func (c *slowConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if errors.Is(err, io.ErrClosedPipe) {
		err = net.ErrClosed
	}
	return n, err
}

func (c *slowConn) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

// A silent broker is first doubted, then missed. Requests that any broker can answer then stop waiting for it.
func TestSilentBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, 9092, 9093, 9094)
		var said reach.Brokers
		n.links.OnMiss(func(b reach.Broker) { said = append(said, b) })
		cl := kafkatest.NewClient(t, append(n.options(), n.links.Options()...)...)
		askAll := func() time.Duration {
			began := time.Now()
			for range 8 {
				if _, err := kmsg.NewPtrApiVersionsRequest().RequestWith(t.Context(), cl); err != nil {
					t.Errorf("a request that any broker can answer: %v", err)
				}
			}
			return time.Since(began)
		}
		askAll()
		n.delay(1, never)
		go func() {
			time.Sleep(2100 * time.Millisecond)
			if s := n.state(); !s.Doubt || len(s.Missed) > 0 {
				t.Errorf("after two seconds: %+v, want only doubt", s)
			}
		}()
		if took := askAll(); took > 7*time.Second {
			t.Errorf("the requests took %v, want them to stop waiting once the broker is missed", took)
		}
		synctest.Wait()
		want := "broker 1 at " + n.ListenAddrs()[1]
		if s := n.state(); s.Missed.String() != want || !s.Heard || said.String() != want || n.links.Check(t.Context()).String() != want {
			t.Errorf("got %+v, and %v was reported; want %s", s, said, want)
		}
		n.delay(1, 0)
		time.Sleep(12 * time.Second)
		if _, err := cl.Broker(1).Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil || n.state().Doubt {
			t.Errorf("after the link has healed: %v, %+v", err, n.state())
		}
	})
}

// A broker that always takes long is not missed for good.
func TestSlowBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, 9092, 9093, 9094)
		n.delay(2, 4*time.Second)
		time.Sleep(30 * time.Second)
		for range 60 {
			if time.Sleep(time.Second); n.state().Doubt {
				t.Fatalf("got %+v, want no doubt", n.state())
			}
		}
	})
}

// If no broker answers, none is singled out, and clients get the true errors.
func TestNobodyAnswers(t *testing.T) {
	for _, ports := range [][]int{{9092}, {9092, 9093}} {
		t.Run(fmt.Sprint(len(ports), " brokers"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNetwork(t, ports...)
				for i := range ports {
					n.delay(i, never)
				}
				time.Sleep(time.Minute)
				if s := n.state(); s.Heard || s.Away == nil || len(ports) == 1 && s.Doubt || len(ports) > 1 && len(s.Missed) != len(ports) {
					t.Errorf("got %+v", s)
				}
				n.delay(0, 0)
				if err := kafkatest.NewClient(t, append(n.options(), n.links.Options()...)...).Ping(t.Context()); err != nil {
					t.Errorf("a broker is back: %v", err)
				}
			})
		})
	}
}

// A broker that the cluster no longer lists is not missed. A heartbeat waits for it until then.
func TestBrokerLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, 9092, 9093, 9094)
		coordinator := kafkatest.NewClient(t, append(n.options(), n.links.Options()...)...).Broker(2)
		ask := func() error {
			_, err := coordinator.Request(t.Context(), kmsg.NewPtrHeartbeatRequest())
			return err
		}
		if err := ask(); err != nil {
			t.Fatal(err)
		}
		n.delay(2, never)
		ended := make(chan error, 1)
		go func() { ended <- ask() }()
		if time.Sleep(5 * time.Second); len(ended) > 0 {
			t.Errorf("the request has ended while the broker is listed: %v", <-ended)
		}
		if err := n.RemoveNode(2); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if s := n.state(); s.Doubt || len(s.Missed) > 0 || len(ended) == 0 {
			t.Errorf("got %+v and %d ended requests, want no doubt and one", s, len(ended))
		}
	})
}

// watchMany watches a cluster in which the first three brokers lead partitions.
func watchMany(t *testing.T, brokers int, needs reach.Needs) (*kafkatest.Cluster, *kafkatest.Routes, *reach.Links) {
	var ports []int
	for i := range brokers {
		ports = append(ports, 9092+i)
	}
	c := kafkatest.StartInMemory(t, kfake.NumBrokers(brokers), kfake.Ports(ports...))
	lead(t, c, 3)
	routes := &kafkatest.Routes{Net: c.Net}
	links, err := reach.Watch(kgo.SeedBrokers(c.ListenAddrs()[0]), kgo.Dialer(routes.Dial))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(links.Close)
	needs.Topics = []string{"likes"}
	needs.Steady = true
	links.Need(needs)
	time.Sleep(5 * time.Second)
	return c, routes, links
}

func TestCostFollowsTheBrokersInUse(t *testing.T) {
	read := make(map[int]int64)
	for _, brokers := range []int{3, 100} {
		synctest.Test(t, func(t *testing.T) {
			_, routes, _ := watchMany(t, brokers, reach.Needs{})
			before := routes.BytesRead()
			time.Sleep(time.Minute)
			read[brokers] = routes.BytesRead() - before
		})
	}
	t.Logf("bytes read in a minute, by brokers: %v", read)
	if read[3] == 0 || read[100] > read[3]*5/4 {
		t.Error("want hardly more with 100 brokers than with 3")
	}
}

func TestCoordinatorsAreNeeded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, routes, links := watchMany(t, 30, reach.Needs{
			Groups: []string{"group"}, Positions: []string{"likes"},
			TaskID: func(topic string, partition int32) string { return fmt.Sprint(topic, partition) },
		})
		want := map[int32]bool{1: true, 2: true}
		for _, key := range []string{"group", "likes0", "likes1", "likes2"} {
			want[c.CoordinatorFor(key)] = true
		}
		delete(want, 0)
		for _, addr := range c.ListenAddrs()[1:] {
			routes.Remove(addr)
		}
		links.Check(t.Context())
		time.Sleep(5 * time.Second)
		got := make(map[int32]bool)
		state, _ := links.State()
		for _, b := range state.Missed {
			got[b.ID] = true
		}
		if !maps.Equal(got, want) {
			t.Errorf("missed %v, want %v", got, want)
		}
	})
}

// A broker that takes no further connection keeps those that work.
func TestBrokerAtItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kafkatest.StartInMemory(t, kfake.NumBrokers(2), kfake.Ports(9092, 9093))
		addrs := c.ListenAddrs()
		var dialed atomic.Int32
		limited := func(ctx context.Context, network, addr string) (net.Conn, error) {
			if addr == addrs[1] && dialed.Add(1) > 1 {
				return nil, errors.New("too many connections")
			}
			return c.Net.DialContext(ctx, network, addr)
		}
		links, err := reach.WatchFor("test", addrs[:1], []kgo.Opt{kgo.Dialer(limited)})
		if err != nil {
			t.Fatal(err)
		}
		defer links.Close()
		broker := kafkatest.NewClient(t, append(links.Options(), kgo.SeedBrokers(addrs[1]))...).SeedBrokers()[0]
		for range 10 {
			if _, err := broker.Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil {
				t.Fatal(err)
			}
			links.Check(t.Context())
			time.Sleep(time.Second)
		}
		if state, _ := links.State(); len(state.Missed) != 1 {
			t.Errorf("got %+v, want the probes to miss the broker", state)
		}
	})
}
