package cluster

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

func TestTakeOverAfterAFailedCommit(t *testing.T) {
	const always = -1
	for name, tt := range map[string]struct {
		answer            *kerr.Error
		times             int
		want              error
		attempts, written int
	}{
		"fenced":                  {kerr.ProducerFenced, 2, nil, 3, 1},
		"a passing unknown error": {kerr.UnknownServerError, 2, nil, 3, 1},
		"a lasting unknown error": {kerr.UnknownServerError, always, kerr.UnknownServerError, takeovers, 0},
		"no permission": {
			kerr.TransactionalIDAuthorizationFailed, always, kerr.TransactionalIDAuthorizationFailed, 1, 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topics := likes.DefaultTopics()
				kafka := kafkatest.StartInMemory(t, kfake.SeedTopics(1, topics.Changelog))
				kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.EndTxn}, Err: tt.answer, Count: tt.times})
				c := &Cluster{Topics: topics, Kafka: kafka.ClientOptions()}
				attempts, written := 0, 0
				err := c.TakeOver(t.Context(), 0, func() ([]*kgo.Record, error) {
					attempts++
					return []*kgo.Record{{Topic: topics.Changelog, Key: []byte("cat")}}, nil
				})
				reader := kafka.Client(kgo.ConsumeTopics(topics.Changelog),
					kgo.FetchIsolationLevel(kgo.ReadCommitted()), kafkatest.ShortFetches())
				kafkatest.Poll(t, reader, time.Second, func(r *kgo.Record) {
					if string(r.Key) == "cat" {
						written++
					}
				})
				if !errors.Is(err, tt.want) || attempts != tt.attempts || written != tt.written {
					t.Errorf("got %v and %d records after %d attempts, want %v and %d after %d",
						err, written, attempts, tt.want, tt.written, tt.attempts)
				}
			})
		})
	}
}
