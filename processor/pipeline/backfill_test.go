package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/likes"
)

// Likes with old timestamps arrive among current likes. The old likes are counted in the
// total. They are also counted in the open window, where they are marked as late.
func TestBackfillDuringLiveLikes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cfg.CreateTime = true
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := reading(kafka, cfg.Topics.Live, cfg.Topics.Aggregations[0])
		like := func(n int, age time.Duration) {
			t.Helper()
			for range n {
				r := &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().Add(-age)}
				kafkatest.Produce(t, cl, r)
			}
		}
		like(3, 0)
		like(20, 11*time.Hour)
		like(2, 0)
		var running likes.RunningCounts
		var finals []likes.Final
		kafkatest.Poll(t, cl, 90*time.Second, func(r *kgo.Record) {
			if r.Topic == cfg.Topics.Live {
				if now, err := likes.ParseRunningCounts(r.Value); err != nil {
					t.Error(err)
				} else if now.Total >= running.Total {
					running = now
				}
				return
			}
			final, err := likes.ParseFinal(r.Value)
			if err != nil {
				t.Error(err)
			}
			finals = append(finals, final)
		})
		if w := running.Windows[0]; running.Total != 25 || w.Count != 25 || w.InTime() != 5 {
			t.Errorf("running counts %+v, want 25 likes, of which 5 came in time", running)
		}
		if len(finals) != 1 || finals[0].Total != 25 || finals[0].Late != 20 || finals[0].InTime() != 5 {
			t.Errorf("final counts %+v, want one final count with 25 likes, of which 20 came late", finals)
		}
		stop()
	})
}

// If a topic keeps the producers' timestamps, Kafka uses them to decide which records to
// delete. So the topic must refuse very old likes, which could be deleted before they
// are counted.
func TestRetentionLeavesTimeToCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cfg.CreateTime = true
		created := make(map[string]string)
		kafka.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
			kafka.KeepControl()
			if topic := r.(*kmsg.CreateTopicsRequest).Topics[0]; topic.Topic == cfg.Topics.Ingestion {
				for _, c := range topic.Configs {
					created[c.Name] = *c.Value
				}
			}
			return nil, nil, false
		})
		if err := runFor(t, cfg, 10*time.Second); err != nil {
			t.Fatal(err)
		}
		if created["retention.ms"] != "86400000" || created["message.timestamp.before.max.ms"] != "43200000" {
			t.Errorf("the ingestion topic has the settings %v, want it to refuse likes older than half of the retention", created)
		}
	})
}
