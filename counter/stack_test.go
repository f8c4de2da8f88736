package main

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/fleettest"
	"distributed-counter/internal/testing/fleettest/stacktest"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/process"
	"distributed-counter/standalone/stack"
)

// running is the whole system in this process, on an embedded broker.
type running struct {
	t       *testing.T
	at      stack.Place
	environ []string // the environment with which commands find the system
	stop    func()   // stops the system, including the broker
}

// startStack starts everything, with panes of a second.
func startStack(t *testing.T) *running {
	t.Helper()
	return startStackWith(t, nil)
}

// startStackWith is startStack with more options for all Kafka clients, and more settings.
func startStackWith(t *testing.T, kafka []kgo.Opt, more ...string) *running {
	t.Helper()
	times := []string{"COUNTER_PANE=1s", "COUNTER_GRACE=5s", "COUNTER_API_DEADLINE=4900ms", "COUNTER_IDLE_AFTER=100ms"}
	s := stacktest.Settings(t, t.TempDir(), slices.Concat([]string{"COUNTER_STORE=memory"}, times, more)...)
	p, err := process.Start(s, fleettest.Warnings(t))
	if err != nil {
		t.Fatal(err)
	}
	p.Observe = append(p.Observe, kafka...)
	at, stop := stacktest.Start(t, s, p.Log, stack.Config{Process: p})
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
		resp, err := http.Post("http://"+r.at.API+"/videos/"+video+"/likes", "", nil)
		if err != nil {
			r.t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			r.t.Fatalf("like %s: %d %s", video, resp.StatusCode, body)
		}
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

// poison writes an unreadable batch into partition 0 of a topic. The caller passes records that
// either are not compressed with the given codec, or decompress to gigabytes.
func (r *running) poison(topic string, codec int16, records string) {
	r.t.Helper()
	kafkatest.Poison{Codec: codec, Claimed: 3, Records: []byte(records)}.Produce(r.t, r.client(), topic, 0)
}

// newest returns the offset of the last record of each video in a topic.
func (r *running) newest(topic string) map[string]int64 {
	r.t.Helper()
	cl := r.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	offsets := make(map[string]int64)
	kafkatest.Poll(r.t, cl, 500*time.Millisecond, func(rec *kgo.Record) { offsets[string(rec.Key)] = rec.Offset })
	return offsets
}

// copyFirst finds the first record of the video "cat" in a topic, and writes its value to that
// topic again. It returns false if the topic has no such record yet.
func (r *running) copyFirst(topic string) bool {
	r.t.Helper()
	cl := r.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	ctx, cancel := context.WithTimeout(r.t.Context(), 500*time.Millisecond)
	defer cancel()
	for ctx.Err() == nil {
		for _, rec := range cl.PollFetches(ctx).Records() {
			if string(rec.Key) == "cat" {
				r.produce(topic, string(rec.Value))
				return true
			}
		}
	}
	return false
}
