package api_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/wait"
)

// turnstile is a network whose broker admits four connections a second, in order. As in Kafka, a connection uses its
// turn even if it was given up.
type turnstile struct {
	net kfake.VirtualNetwork

	mu    sync.Mutex // guards the rest
	next  time.Time
	dials int
}

func (q *turnstile) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	q.mu.Lock()
	delay := max(time.Until(q.next), 0)
	q.next = time.Now().Add(delay + time.Second/4)
	q.dials++
	q.mu.Unlock()
	broker, err := q.net.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	time.AfterFunc(delay, func() {
		defer broker.Close()
		go io.Copy(far, broker)
		_, _ = io.Copy(broker, far)
	})
	return near, nil
}

// However long the queue is, each instance of a Lambda opens three connections, and takes all likes once it has them.
func TestHerdSettles(t *testing.T) {
	for _, instances := range []int{20, 40} {
		synctest.Test(t, func(t *testing.T) {
			var q turnstile
			kafkatest.StartOn(t, &q.net, kfake.SeedTopics(3, topic, viewersOn.Intents))
			needed := 3 * instances
			settled := time.Now().Add(time.Duration(needed) * time.Second / 4)
			var running sync.WaitGroup
			for range instances {
				a := newAPI(t, api.Config{Brokers: []string{"localhost:9092"}, Kafka: []kgo.Opt{kgo.Dialer(q.dial)},
					Viewers: viewersOn, Lambda: true})
				running.Go(func() { _ = a.Warm(t.Context()) })
				running.Go(func() {
					for time.Since(settled) < 10*time.Second {
						late := time.Since(settled)
						codes := likeBothWays(a)
						if late >= 0 && codes != accepted {
							t.Errorf("%d instances, %s after the last turn: %v, want %v", instances, late, codes, accepted)
						}
						time.Sleep(time.Second)
					}
				})
				time.Sleep(100 * time.Millisecond)
			}
			running.Wait()
			q.mu.Lock()
			defer q.mu.Unlock()
			if q.dials > needed {
				t.Errorf("%d instances opened %d connections, want at most %d", instances, q.dials, needed)
			}
		})
	}
}

var accepted = [2]int{200, 202}

// likeBothWays returns the statuses of an anonymous like and of a viewer's.
func likeBothWays(a *api.API) [2]int {
	return [2]int{like(a, "cat").Code, serve(a, request("PUT", "/viewers/ann/likes/cat", "")).Code}
}

// silence says how port 9093 fails to answer.
type silence string

const (
	gone silence = "gone" // TCP does not connect
	deaf silence = "deaf" // TCP connects
)

func (s silence) dialer(others *kfake.VirtualNetwork, timeout time.Duration) kgo.Opt {
	return kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		if !strings.HasSuffix(addr, ":9093") {
			return others.DialContext(ctx, network, addr)
		}
		if s == gone {
			wait.Sleep(ctx, timeout)
			return nil, &net.OpError{Op: "dial", Net: network, Err: os.ErrDeadlineExceeded}
		}
		near, far := net.Pipe()
		go io.Copy(io.Discard, far)
		return near, nil
	})
}

// A silent address that leads no partition causes no lasting refusals, and keeps no server from being ready.
func TestSilentAddressThatIsNotNeeded(t *testing.T) {
	const good, silent = "localhost:9092", "localhost:9093"
	for _, seeds := range [][]string{{good}, {silent, good}, {good, silent}} {
		for _, how := range []silence{gone, deaf} {
			for _, lambda := range []bool{false, true} {
				t.Run(fmt.Sprintf("%v %s lambda=%t", seeds, how, lambda), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						likeBesideSilence(t, api.Config{Brokers: seeds, Viewers: viewersOn, Lambda: lambda}, how)
					})
				})
			}
		}
	}
}

// likeBesideSilence starts an API as its program does, beside an empty broker at port 9093, and sends likes.
func likeBesideSilence(t *testing.T, cfg api.Config, how silence) {
	var network kfake.VirtualNetwork
	kafka := kafkatest.StartOn(t, &network, kfake.SeedTopics(3, topic, viewersOn.Intents))
	if _, _, err := kafka.AddNode(1, 9093); err != nil {
		t.Fatal(err)
	}
	for partition := range int32(3) {
		err := errors.Join(kafka.MoveTopicPartition(topic, partition, 0), kafka.MoveTopicPartition(viewersOn.Intents, partition, 0))
		if err != nil {
			t.Fatal(err)
		}
	}
	cfg.Dialer = func(timeout time.Duration) kgo.Opt { return how.dialer(&network, timeout) }
	a := newAPI(t, cfg)
	var warming sync.WaitGroup
	defer warming.Wait()
	warming.Go(func() {
		if err := a.Warm(t.Context()); err != nil {
			t.Errorf("Warm: %v", err)
		}
	})
	if !cfg.Lambda {
		a.AwaitLogin(t.Context(), func(failed error) {
			if failed != nil {
				t.Errorf("not ready: %v", failed)
			}
		})
		likeBothWays(a) // a server's first like may meet the silence twice, as a seed and as a broker
		time.Sleep(time.Second)
	}
	for i := range 20 {
		if codes := likeBothWays(a); codes != accepted {
			t.Errorf("likes number %d: %v, want %v", i, codes, accepted)
		}
		time.Sleep(3 * time.Second)
	}
}

func TestNewAuthorityNeedsNoRestart(t *testing.T) {
	old, renewed := kafkatest.NewCertificate(t, time.Hour), kafkatest.NewCertificate(t, time.Hour)
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, topic), kfake.TLS(&tls.Config{Certificates: renewed.Config.Certificates}))
	for _, lambda := range []bool{false, true} {
		file := filepath.Join(t.TempDir(), "ca.pem")
		os.WriteFile(file, []byte(old.Cert), 0o600)
		opts, err := settings.Settings{KafkaTLS: true, KafkaTLSCA: file, KafkaSASL: "none"}.KafkaOptions()
		if err != nil {
			t.Fatal(err)
		}
		a := newAPI(t, api.Config{Deadline: 25 * time.Second, Brokers: kafka.ListenAddrs(), Kafka: opts, Lambda: lambda})
		os.WriteFile(file, []byte(renewed.Cert), 0o600)
		if got := like(a, "cat"); got.Code != 200 {
			t.Errorf("in Lambda: %t: %d %s, want 200", lambda, got.Code, got.Body)
		}
	}
}

// A server or a Lambda accepts likes again within 30 seconds after all brokers have moved.
func TestBrokersMove(t *testing.T) {
	for _, lambda := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			routes := &kafkatest.Routes{Net: new(kfake.VirtualNetwork)}
			kafkatest.Start(t, kfake.NumBrokers(6), kfake.Ports(9092, 9093, 9094, 9095, 9096, 9097),
				kfake.ListenFn(routes.Listen), kfake.SeedTopics(3, topic, viewersOn.Intents))
			a := newAPI(t, api.Config{
				Brokers: []string{"localhost:9092"}, Kafka: []kgo.Opt{kgo.Dialer(routes.Dial)},
				Viewers: viewersOn, Lambda: lambda,
			})
			for _, orderly := range []bool{true, false, true, false} {
				for began := time.Now(); likeBothWays(a) != accepted; time.Sleep(time.Second) {
					if time.Since(began) > 30*time.Second {
						t.Fatalf("in Lambda: %t: likes are still refused", lambda)
					}
				}
				routes.Move(orderly)
			}
		})
	}
}
