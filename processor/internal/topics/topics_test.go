package topics

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// newSet returns a set that is not open yet, on a cluster of one broker.
func newSet(t *testing.T) *Set {
	cluster := kafkatest.StartInMemory(t)
	cl := cluster.Client()
	return &Set{
		Links:  new(reach.Links),
		Topics: likes.DefaultTopics(), IngestionPartitions: 2, RepartitionPartitions: 1,
		OutputPartitions: [3]int{1, 1, 1}, Replication: 1, IngestionRetention: time.Hour,
		Brokers: cluster.ListenAddrs(), Client: cl, Admin: kadm.NewClient(cl), Log: slog.New(slog.DiscardHandler),
		Health: noReports{}, IDs: make(map[string]window.TopicID),
		BeforeCreate: func(context.Context, kadm.TopicDetails) error { return nil },
		OnWait:       func(err error) { t.Fatal(err) }, OnConfigs: func(kadm.ResourceConfigs) {},
	}
}

type noReports struct{}

func (noReports) Set(string, error)   {}
func (noReports) Note(string, string) {}

func TestDeletedTopicIsNoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set := newSet(t)
		if err := set.Open(t.Context()); err != nil || len(set.IDs) != len(set.All()) || set.Summed() != 2 {
			t.Fatalf("opened %d topics with %d summed partitions, %v; want all, and 2", len(set.IDs), set.Summed(), err)
		}
		if _, err := set.Admin.DeleteTopic(t.Context(), set.Topics.Repartition); err != nil {
			t.Fatal(err)
		}
		fatal := make(chan error, 1)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		set.WatchIdentity(ctx, fatal)
		close(fatal)
		if got, ok := errors.AsType[*fetch.ReplacedError](<-fatal); !ok || !slices.Equal(got.Topics, []string{set.Topics.Repartition}) {
			t.Errorf("got %v, want the error that the repartition topic was deleted", got)
		}
	})
}

func TestForbiddenClusterGetsNoTopics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set, refusal := newSet(t), health.Stopf("another cluster")
		set.BeforeCreate = func(context.Context, kadm.TopicDetails) error { return refusal }
		if err := set.Open(t.Context()); !errors.Is(err, refusal) {
			t.Errorf("got %v, want %v", err, refusal)
		}
		if listed, err := set.Admin.ListTopics(t.Context()); err != nil || len(listed) > 0 {
			t.Errorf("the cluster has the topics %v, %v; want none", listed.Names(), err)
		}
	})
}

// Two brokers are listed, so Kafka's answer decides whether there is a third.
func TestCopiesWhileABrokerRestarts(t *testing.T) {
	for code, want := range map[int16]int{0: 3, kerr.InvalidReplicationFactor.Code: 2, kerr.TopicAlreadyExists.Code: 2, kerr.UnknownServerError.Code: 0} {
		cluster := kafkatest.Start(t, kfake.NumBrokers(2))
		cluster.ControlKey(kmsg.CreateTopics.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			return &kmsg.CreateTopicsResponse{Version: r.GetVersion(), Topics: []kmsg.CreateTopicsResponseTopic{{Topic: "new", ErrorCode: code}}}, nil, true
		})
		set := &Set{Admin: kadm.NewClient(cluster.Client())}
		listed, _ := set.Admin.ListTopics(t.Context(), "new")
		if copies, err := set.chooseCopies(t.Context(), listed); copies != want || (err != nil) != (want == 0) {
			t.Errorf("code %d: %d copies, %v; want %d", code, copies, err, want)
		}
	}
}
