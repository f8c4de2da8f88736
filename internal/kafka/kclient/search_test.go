package kclient_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/testing/kafkatest"
)

var broker = flag.String("broker", "", "the address of an Apache Kafka for TestSearchAfterTrims, as test/chaos starts one")

// timedLog is a partition whose records are minutes apart, and the plain list of their times.
type timedLog struct {
	*testing.T
	cl    *kgo.Client
	topic string
	times []int64
	start int
}

// newTimedLog creates a topic whose segments hold a few records each.
func newTimedLog(t *testing.T, cl *kgo.Client, topic string) *timedLog {
	settings := map[string]*string{"retention.ms": new("-1"), "segment.ms": new("180000")}
	if *broker == "" {
		settings["segment.bytes"] = new("200") // the fake broker rolls only by size
	}
	if _, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, settings, topic); err != nil {
		t.Fatal(err)
	}
	return &timedLog{T: t, cl: cl, topic: topic}
}

func (l *timedLog) append(times ...time.Time) {
	var records []*kgo.Record
	for _, at := range times {
		records = append(records, &kgo.Record{Topic: l.topic, Value: []byte("cat"), Timestamp: at})
		l.times = append(l.times, at.UnixMilli())
	}
	kafkatest.Produce(l.T, l.cl, records...)
}

func (l *timedLog) trim(start int) {
	var before kadm.Offsets
	before.AddOffset(l.topic, 0, int64(start), -1)
	deleted, err := kadm.NewClient(l.cl).DeleteRecords(l.Context(), before)
	if err != nil || deleted.Error() != nil {
		l.Fatal(err, deleted.Error())
	}
	l.start = start
}

// check compares a search with the list, and reports whether the broker alone gets it wrong.
func (l *timedLog) check(at int64) (misled bool) {
	offset, timestamp := int64(len(l.times)), int64(-1)
	if i := slices.IndexFunc(l.times[l.start:], func(ms int64) bool { return ms >= at }); i >= 0 {
		offset, timestamp = int64(l.start+i), l.times[l.start+i]
	}
	listed, err := kclient.CheckedOffsets(kclient.ListSince(l.Context(), l.cl, at, l.topic))
	if got := listed[l.topic][0]; err != nil || got.Offset != offset || got.Timestamp != timestamp {
		l.Fatalf("since %d in %v from offset %d: got %+v and %v, want offset %d", at, l.times, l.start, got, err, offset)
	}
	plain, err := kclient.CheckedOffsets(kadm.NewClient(l.cl).ListOffsetsAfterMilli(l.Context(), at, l.topic))
	if err != nil {
		l.Fatal(err)
	}
	return plain[l.topic][0].Offset != offset
}

func TestSearchAfterTrims(t *testing.T) {
	if *broker != "" {
		searchAfterTrims(t, kafkatest.NewClient(t, kgo.SeedBrokers(*broker)))
		return
	}
	synctest.Test(t, func(t *testing.T) { searchAfterTrims(t, kafkatest.StartInMemory(t).Client()) })
}

func searchAfterTrims(t *testing.T, cl *kgo.Client) {
	misled := 0
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 0))
		l := newTimedLog(t, cl, fmt.Sprint("search-", seed))
		at := time.Now().Add(-24 * time.Hour)
		for range 12 {
			var batch []time.Time
			for range 1 + random.IntN(3) {
				at = at.Add(time.Minute)
				wrong := time.Duration(0)
				if seed%2 == 1 && random.IntN(4) == 0 { // from the past or from the future
					wrong = time.Duration(random.IntN(80)-40) * time.Minute
				}
				batch = append(batch, at.Add(wrong))
			}
			l.append(batch...)
		}
		for l.start < len(l.times) {
			l.trim(min(l.start+1+random.IntN(8), len(l.times)))
			for _, at := range append([]int64{0, slices.Max(l.times) + 1}, l.times...) {
				if l.check(at) {
					misled++
				}
			}
		}
	}
	if misled == 0 {
		t.Error("no trim has misled the broker, so the test shows nothing")
	}
	t.Logf("the broker alone was wrong in %d searches", misled)
}

// A broker does not name its newest record before all replicas have it. This one also still has a deleted segment, in
// which each search finds nothing.
func TestSearchInABusyPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := kafkatest.StartInMemory(t)
		l := newTimedLog(t, cluster.Client(), "busy")
		for n := range 12 {
			l.append(time.Now().Add(time.Duration(n-20) * time.Minute))
		}
		l.trim(7)
		cluster.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: l.topic,
				Partitions: []kmsg.ListOffsetsResponseTopicPartition{kmsg.NewListOffsetsResponseTopicPartition()}}}
			const newest = -3
			asked := r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp
			return resp, nil, asked == newest || asked >= 0
		})
		if !l.check(l.times[0]) {
			t.Error("the trim has not misled the broker")
		}
		l.check(time.Now().UnixMilli())
	})
}
