package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/process"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// running is the whole system in this process, on an embedded broker and in real time. It is for tests that need real
// sockets, or that try the commands on that broker. They mostly wait, so they run in parallel. Others use a [site].
type running struct {
	t       *testing.T
	at      stack.Place
	environ []string // the environment with which commands find the system
	stop    func()   // stops the system, including the broker
}

// startStack starts everything in memory, with panes of a second.
func startStack(t *testing.T) *running {
	t.Helper()
	return startStackWith(t, stacktest.InMemory(), nil)
}

// startStackIn is like startStackWith, with a broker that keeps its files in the given data folder.
func startStackIn(t *testing.T, dir string, kafka []kgo.Opt, more ...string) *running {
	t.Helper()
	return startStackWith(t, stack.Config{}, kafka, append(more, "COUNTER_DATA_DIR="+dir)...)
}

// startStackWith starts a stack with more options for all Kafka clients, and more settings.
func startStackWith(t *testing.T, cfg stack.Config, kafka []kgo.Opt, more ...string) *running {
	t.Helper()
	times := []string{"COUNTER_PANE=1s", "COUNTER_GRACE=5s", "COUNTER_API_DEADLINE=4900ms", "COUNTER_IDLE_AFTER=100ms"}
	s := stacktest.Settings(t, t.TempDir(), slices.Concat([]string{"COUNTER_STORE=memory"}, times, more)...)
	p, err := process.Start(s, fleettest.Warnings(t))
	if err != nil {
		t.Fatal(err)
	}
	p.Observe = append(p.Observe, kafka...)
	cfg.Process = p
	at, stop := stacktest.Start(t, s, p.Log, cfg)
	return &running{t: t, at: at, stop: stop, environ: append(times, "KAFKA_BROKERS="+strings.Join(at.Kafka, ","))}
}

// kafka returns the options of a client.
func (r *running) kafka(more ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{kgo.SeedBrokers(r.at.Kafka...)}, more...)
}

// client returns a client, which is closed when the test ends.
func (r *running) client(more ...kgo.Opt) *kgo.Client {
	return kafkatest.NewClient(r.t, r.kafka(more...)...)
}

// like sends n likes for a video to the API.
func (r *running) like(video string, n int) {
	r.t.Helper()
	for range n {
		stacktest.Like(r.t, r.at.API, video)
	}
}

// eventually waits until a condition holds, and fails the test after a minute.
func (r *running) eventually(what string, is func() bool) {
	r.t.Helper()
	for end := time.Now().Add(time.Minute); !is(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			r.t.Fatalf("this condition was not met within a minute: %s", what)
		}
	}
}

// produce writes a record into partition 0 of a topic.
func (r *running) produce(topic, value string, headers ...kgo.RecordHeader) {
	r.t.Helper()
	r.send(&kgo.Record{Topic: topic, Value: []byte(value), Headers: headers})
}

// send writes a record into the partition that the record names.
func (r *running) send(rec *kgo.Record) {
	r.t.Helper()
	cl := r.client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer cl.Close()
	kafkatest.Produce(r.t, cl, rec)
}
