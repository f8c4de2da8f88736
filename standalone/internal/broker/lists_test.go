package broker

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// onDiskAndInMemory runs a test with both kinds of broker. Each has the topic "facts", with two partitions.
func onDiskAndInMemory(t *testing.T, test func(*testing.T, *testBroker)) {
	t.Helper()
	for name, memory := range map[string]int64{"disk": 0, "memory": 1 << 20} {
		t.Run(name, func(t *testing.T) {
			b := openConfig(t, Config{Dir: t.TempDir(), MemoryBytes: memory})
			b.create("facts", 2)
			test(t, b)
		})
	}
}

// Kafka's commands fail if a partition has null for its eligible leaders.
func TestPartitionsHaveEmptyListsOfEligibleLeaders(t *testing.T) {
	t.Parallel()
	onDiskAndInMemory(t, func(t *testing.T, b *testBroker) {
		cl := b.client()
		req := kmsg.NewPtrDescribeTopicPartitionsRequest()
		req.ResponsePartitionLimit = 1
		for partition := range int32(2) {
			resp, err := req.RequestWith(t.Context(), cl)
			must(t, err)
			if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
				t.Fatalf("the answer is %+v, want one partition", resp)
			}
			p := resp.Topics[0].Partitions[0]
			got := fmt.Sprintf("%d %v %#v %#v", p.Partition, p.ISR, p.EligibleLeaderReplicas, p.LastKnownELR)
			if want := fmt.Sprintf("%d [0] []int32{} []int32{}", partition); got != want {
				t.Errorf("the partition, its replicas in sync and its eligible leaders are %s, want %s", got, want)
			}
			if next := resp.NextCursor; next != nil {
				req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: next.Topic, Partition: next.Partition}
			}
		}
	})
}

// kafka-topics.sh fails if the settings of a topic that it has created are null.
func TestSettingsOfANewTopicAreAList(t *testing.T) {
	t.Parallel()
	onDiskAndInMemory(t, func(t *testing.T, b *testBroker) {
		setting := kmsg.CreateTopicsRequestTopicConfig{Name: "retention.ms", Value: new("-1")}
		for want, settings := range [][]kmsg.CreateTopicsRequestTopicConfig{nil, {setting}} {
			req := kmsg.NewPtrCreateTopicsRequest()
			req.Topics = []kmsg.CreateTopicsRequestTopic{
				{Topic: fmt.Sprint("new", want), NumPartitions: 1, ReplicationFactor: 1, Configs: settings},
			}
			resp, err := req.RequestWith(t.Context(), b.client())
			must(t, err)
			if got := resp.Topics[0].Configs; got == nil || len(got) != want {
				t.Errorf("the settings are %#v, want a list of %d", got, want)
			}
		}
	})
}

// kafka-configs.sh fails if the list of quotas is null.
func TestQuotasAreAList(t *testing.T) {
	t.Parallel()
	onDiskAndInMemory(t, func(t *testing.T, b *testBroker) {
		check := func(want int) {
			t.Helper()
			for _, versions := range []*kversion.Versions{kversion.V2_6_0(), kversion.Stable()} { // two kinds of header
				cl := b.client(kgo.MaxVersions(versions))
				resp, err := kmsg.NewPtrDescribeClientQuotasRequest().RequestWith(t.Context(), cl)
				must(t, err)
				if resp.Entries == nil || len(resp.Entries) != want {
					t.Errorf("version %d has the quotas %#v, want a list of %d", resp.Version, resp.Entries, want)
				}
			}
		}
		check(0)
		_, err := b.admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: new("api")}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 1000}},
		}})
		must(t, err)
		check(1)
	})
}

// kafka-consumer-groups.sh asks for the types of groups with capital letters.
func TestGroupsAreListedByType(t *testing.T) {
	t.Parallel()
	onDiskAndInMemory(t, func(t *testing.T, b *testBroker) {
		var offsets kadm.Offsets
		offsets.AddOffset("facts", 0, 0, -1)
		must(t, b.admin.CommitAllOffsets(t.Context(), "readers", offsets))
		for kind, want := range map[string]int{"Classic": 1, "Share": 0} {
			req := kmsg.NewPtrListGroupsRequest()
			req.TypesFilter = []string{"Consumer", kind}
			resp, err := req.RequestWith(t.Context(), b.client())
			must(t, err)
			if len(resp.Groups) != want {
				t.Errorf("the groups of the types %q are %+v, want %d", req.TypesFilter, resp.Groups, want)
			}
		}
	})
}
