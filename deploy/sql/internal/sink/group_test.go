package sink

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/testing/kafkatest"
)

// A member that loses its connection to the group says so, and leaves the retries to its client.
func TestLostCoordinatorEndsNothing(t *testing.T) {
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, "counts"))
	joined, join := context.WithCancel(t.Context())
	defer join()
	client := kafka.Client(kgo.ConsumerGroup("group"), kgo.ConsumeTopics("counts"), kgo.RequestRetries(0),
		kgo.ConsumeResetOffset(kgo.NewOffset().At(0)), kgo.HeartbeatInterval(100*time.Millisecond),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { join() }))
	client.PauseFetchTopics("counts")
	<-joined.Done()
	kafka.Close()
	mustOutlast(t, client)
}

// A proxy closes new connections while its broker is away, which Kafka's client reports in a poll.
func TestProxyWithoutBrokerEndsNothing(t *testing.T) {
	proxy, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	go func() {
		for conn, err := proxy.Accept(); err == nil; conn, err = proxy.Accept() {
			_, _ = conn.Read(make([]byte, 1024)) // unread bytes would turn the end into a reset
			conn.Close()
		}
	}()
	mustOutlast(t, kafkatest.NewClient(t, kgo.SeedBrokers(proxy.Addr().String()), kgo.ConsumeTopics("counts"),
		kgo.MetadataMinAge(10*time.Millisecond)))
}

// mustOutlast checks that a member reports the next error of its client, and goes on.
func mustOutlast(t *testing.T, client *kgo.Client) {
	t.Helper()
	s := &sink{db: new(database), beat: 6 * time.Second, log: slog.New(slog.DiscardHandler), health: new(admin.Health)}
	s.finals = s.newStatus("likes")
	m := &member{sink: s}
	if err := m.copyBatch(t.Context(), client); err != nil || !s.finals.isHeldUp() {
		t.Errorf("got %v, reported: %t; want a report, and no error", err, s.finals.isHeldUp())
	}
}
