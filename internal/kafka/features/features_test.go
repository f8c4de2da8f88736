package features_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/testing/kafkatest"
)

func TestWeaknesses(t *testing.T) {
	oldWithout := kversion.V3_9_0()
	oldWithout.SetMaxKeyVersion(kmsg.AddPartitionsToTxn.Int16(), -1)
	for _, tc := range []struct {
		name     string
		versions *kversion.Versions
		want     []string // a part of each weakness
	}{
		{"the embedded broker", nil, nil},
		{"4.1", kversion.V4_1_0(), nil},
		{"3.9", kversion.V3_9_0(), []string{"transaction.version 2"}},
		{"old transactions add their partitions", oldWithout,
			[]string{"AddPartitionsToTxn, so processors do not start", "transaction.version 2"}},
		{"new ones do not", without(kmsg.AddPartitionsToTxn), nil},
		{"no groups", without(kmsg.JoinGroup, kmsg.SyncGroup, kmsg.Heartbeat),
			[]string{"requests JoinGroup, SyncGroup and Heartbeat, so processors do not start"}},
		{"no epochs", without(kmsg.OffsetForLeaderEpoch), []string{"request OffsetForLeaderEpoch"}},
		{"no deletions", without(kmsg.DeleteRecords), []string{"request DeleteRecords"}},
		{"no list", without(kmsg.ListTransactions), []string{"request ListTransactions, so counter"}},
		{"no producers", without(kmsg.DescribeProducers),
			[]string{"DescribeProducers, so processors", "DescribeProducers, so counter"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			offered, err := features.Ask(t.Context(), kafkatest.Start(t, kfake.MaxVersions(tc.versions)).Client())
			if err != nil {
				t.Fatal(err)
			}
			got := offered.Weaknesses("b:9092")
			if len(got) != len(tc.want) {
				t.Fatalf("got %q, want %q", got, tc.want)
			}
			for i, w := range got {
				// No command can add any of these.
				if !strings.Contains(w.What, tc.want[i]) || strings.Contains(w.Remedy, "kafka-features.sh") {
					t.Errorf("got %q, want %q and no command", w, tc.want[i])
				}
			}
		})
	}
}

// without returns the newest versions of all requests, but for some.
func without(keys ...kmsg.Key) *kversion.Versions {
	versions := kversion.Stable()
	for _, key := range keys {
		versions.SetMaxKeyVersion(key.Int16(), -1)
	}
	return versions
}
