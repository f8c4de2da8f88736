package member_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// If the consumer groups are full, a processor reports the broker's refusal as its reason for not being ready. The
// processor begins to count as soon as it can join the groups.
func TestGroupThatIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		health := pipelinetest.WatchHealth(&s.Cfg)
		full := s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.JoinGroup}, TopLevel: true, Err: kerr.GroupMaxSizeReached, Count: -1})
		s.Start()
		s.Like("cat", 3)
		time.Sleep(20 * time.Second)
		if why := health.Of("count"); !strings.Contains(why, kerr.GroupMaxSizeReached.Error()) {
			t.Errorf("the reason for not being ready is %q, want it to include the broker's error", why)
		}
		full.Remove()
		time.Sleep(time.Minute)
		s.Want("cat", 3)
	})
}

// A processor that has given a partition away must stop committing offsets for
// that partition, because its offsets would be outdated.
func TestOffsetsOfTheGroupStay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		ctx, stop := context.WithCancel(context.Background())
		done := make(chan error, 2)
		for range 2 { // the second processor takes partitions over from the first
			one := cfg
			one.Stores, one.Metrics = new(pipelinetest.Disks), prometheus.NewRegistry()
			go func() { done <- pipeline.Run(ctx, one) }()
			time.Sleep(30 * time.Second)
		}
		cl := kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
		for p := range int32(3) {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: p, Value: []byte("cat")}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(15 * time.Second)
		for range 20 {
			time.Sleep(time.Second)
			offsets, err := kadm.NewClient(cl).FetchOffsets(ctx, cfg.Group)
			if err != nil {
				t.Fatal(err)
			}
			for p := range int32(3) {
				if o, _ := offsets.Lookup(cfg.Topics.Ingestion, p); o.At != 1 {
					t.Errorf("offset of the group in partition %d: %d, want 1", p, o.At)
				}
			}
		}
		stop()
		for range 2 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
}

// Two processors with the default COUNTER_PEER_ADDR are connected to each other: each
// would notice the other's death at once.
func TestProcessorsAreConnected(t *testing.T) {
	first := pipelinetest.Config(t, kafkatest.Start(t))
	first.PeerAddr = ":0"
	second := first
	second.Stores, second.Metrics = new(pipelinetest.Disks), prometheus.NewRegistry()
	defer pipelinetest.Start(t, first)()
	defer pipelinetest.Start(t, second)()
	connected := func(cfg pipeline.Config) bool { return pipelinetest.Metrics(t, cfg)["likes_connected_peers"] == 1 }
	for end := time.Now().Add(time.Minute); !connected(first) || !connected(second); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the processors are not connected within a minute")
		}
	}
}
