package transactions

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

func TestStuckPartKeepsItsAge(t *testing.T) {
	got := group([]kadm.DescribedProducer{
		{Topic: "changelog", ProducerID: 1, ProducerEpoch: 9, LastTimestamp: 90_500},
		{Topic: "finals", ProducerID: 1, ProducerEpoch: 5, LastTimestamp: 1000},
	}, map[int64]kadm.DescribedTransaction{1: {
		TxnID: "changelog/0", StartTimestamp: 90_000, TimeoutMillis: 10_000, Topics: kadm.TopicsSet{"changelog": {0: {}}},
	}})
	if len(got) != 2 || !got[0].Stuck || got[0].Since.Unix() != 1 || got[0].Timeout != 0 || got[0].Places() != "finals/0" ||
		got[1].Stuck || got[1].Since.UnixMilli() != 90_000 || got[1].Timeout != 10*time.Second {
		t.Errorf("got %+v", got)
	}
	if now := time.Unix(120, 0); !TooLong(&got[0], time.Hour, now) || TooLong(&got[1], time.Hour, now) {
		t.Error("a long timeout must delay only the report of the transaction that it can end")
	}
}
