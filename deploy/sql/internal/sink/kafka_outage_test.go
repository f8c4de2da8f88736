package sink

import (
	"context"
	"slices"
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
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/test/fleettest/drill"
)

func TestOutagesOfKafka(t *testing.T) {
	drill.Run(t, func(s *drill.Site) drill.Program {
		s.CreateCounts()
		db := mustOpen(s.T, inFile(s.T, "sqlite3", "likes.db"))
		return drill.Program{
			Run: func(ctx context.Context) error {
				instance := &sink{
					db: db, log: s.Log, topics: s.Topics, group: groupName, mirrors: []mirror{totals(s.Topics)},
					kafka: append([]kgo.Opt{kgo.SeedBrokers(s.Brokers...)}, s.Options...),
					beat:  time.Second, health: s.Health, metrics: s.Metrics, opened: func() {},
				}
				return instance.follow(ctx)
			},
			Like: s.Publish,
			Counted: func() []string {
				// The tables may not exist yet.
				rows, _ := db.run(s.Context(), "SELECT video FROM likes JOIN likes_totals USING (video, total) WHERE likes = 1;")
				return slices.Concat(rows...)
			},
			Signs: func() map[string]bool {
				return map[string]bool{"health": s.Complains(), "SQLBehind": s.Gauge("likes_sql_lag_seconds") > 60}
			},
		}
	})
}

// inFakeTime runs a test with a sink that has its usual beat, and has not started.
func inFakeTime(t *testing.T, test func(*trial, *kafkatest.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		topics := likes.DefaultTopics()
		cluster := kafkatest.StartInMemory(t, kfake.SeedTopics(1, append(topics.Aggregations[:], topics.Live)...))
		r := &trial{kafka: &kafka{TB: t, opts: cluster.ClientOptions(), topics: topics}}
		r.sink = r.kafka.sink(mustOpen(t, inFile(t, "sqlite3", "likes.db")))
		r.sink.beat = time.Second
		test(r, cluster)
	})
}

func (r *trial) lagAfter(d time.Duration) (seconds float64) {
	time.Sleep(d)
	synctest.Wait()
	metrics, err := r.sink.metrics.(prometheus.Gatherer).Gather()
	r.must(err)
	return metrics[0].Metric[0].Gauge.GetValue()
}

// A broker with a failing disk answers all requests, but has no records to give. The client retries in silence.
func TestUnreadRecordsAreLag(t *testing.T) {
	race.SkipSlow(t)
	for _, topic := range []string{likes.DefaultTopics().Aggregations[0], likes.DefaultTopics().Live} {
		inFakeTime(t, func(r *trial, cluster *kafkatest.Cluster) {
			fault := cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Err: kerr.KafkaStorageError, Count: -1})
			r.like()
			r.start(r.sink)
			if lag := r.lagAfter(90 * time.Second); lag <= 60 {
				r.Errorf("the lag is %v s after 90 s without %s, want more than 60", lag, topic)
			}
			fault.Remove()
			time.Sleep(30 * time.Second)
			r.endsExact()
		})
	}
}

// Offsets that no final count has are no lag: those of markers, and of aborted or expired records.
func TestIdleSinkIsCurrent(t *testing.T) {
	race.SkipSlow(t)
	inFakeTime(t, func(r *trial, cluster *kafkatest.Cluster) {
		admin := kadm.NewClient(cluster.Client())
		r.like()
		r.write(kgo.TryAbort, r.final("dog", 0, 1, 1))
		r.write(kgo.TryCommit, &kgo.Record{Topic: r.topics.Aggregations[1], Value: []byte("expired")})
		ends, err := admin.ListEndOffsets(r.Context(), r.topics.Aggregations[1])
		r.must(err)
		_, err = admin.DeleteRecords(r.Context(), ends.Offsets())
		r.must(err)

		stop := r.start(r.sink)
		for range 60 {
			if lag := r.lagAfter(time.Second); lag != 0 {
				r.Fatalf("the lag is %v s, want 0: %+v", lag, r.sink.health.Report())
			}
		}
		r.endsExact()

		stop()
		groups, err := admin.DescribeGroups(r.Context(), groupName)
		if members := groups[groupName].Members; err != nil || len(members) > 0 {
			r.Errorf("after the stop, the group has the members %v, error %v; want none", members, err)
		}
	})
}

// Missing topics are no lag before a fleet's first start, but they are once the database has counts.
func TestMissingTopics(t *testing.T) {
	race.SkipSlow(t)
	inFakeTime(t, func(r *trial, cluster *kafkatest.Cluster) {
		admin := kadm.NewClient(cluster.Client())
		topics := append(r.topics.Aggregations[:], r.topics.Live)
		_, err := admin.DeleteTopics(r.Context(), topics...)
		r.must(err)
		stop := r.start(r.sink)
		for range 90 {
			if lag := r.lagAfter(time.Second); lag != 0 {
				r.Fatalf("before the topics exist, the lag is %v s, want 0: %+v", lag, r.sink.health.Report())
			}
		}
		_, err = admin.CreateTopics(r.Context(), 1, 1, nil, topics...)
		r.must(err)
		r.like()
		r.endsExact()
		stop()

		_, err = admin.DeleteTopics(r.Context(), topics...)
		r.must(err)
		r.sink = r.kafka.sink(r.sink.db)
		r.sink.beat = time.Second
		r.start(r.sink)
		if lag := r.lagAfter(90 * time.Second); lag <= 60 {
			r.Errorf("90 s after the topics were lost, the lag is %v s, want more than 60", lag)
		}
	})
}
