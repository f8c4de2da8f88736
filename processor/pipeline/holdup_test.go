package pipeline_test

import (
	"cmp"
	"fmt"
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
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
)

// Each cause that holds up counting is named in /readyz, in the log, and in a metric.
func TestHoldUpsHaveNames(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	fault := func(r *trial, f kfake.Fault) func() {
		f.Count = -1
		defer r.like() // an idle task would meet the fault only at the end of the pane
		return r.cluster.Fault(f).Remove
	}
	for _, tc := range []struct {
		cause string
		begin func(r *trial) (end func())
		stage string
		want  string        // text expected in /readyz and in the log
		after time.Duration // how long the cause lasts; 0 means 30 s
	}{
		{"open transaction", func(r *trial) func() {
			stranger := r.cluster.Client(append(r.cl.Opts(), kgo.TransactionalID("stranger"), kgo.TransactionTimeout(15*time.Minute))...)
			if err := stranger.BeginTransaction(); err != nil {
				r.Fatal(err)
			}
			kafkatest.Produce(r.T, stranger, &kgo.Record{Topic: topics.Ingestion, Partition: 1, Value: []byte("cat")})
			return func() {
				if err := stranger.EndTransaction(r.Context(), kgo.TryCommit); err != nil {
					r.Fatal(err)
				}
			}
		}, "partition", `transactional id "stranger" has a transaction open in video_clicks_ingestion/1 since 2000-01-01 00:00:15`, 0},
		{"no leader", func(r *trial) func() {
			return fault(r, kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: topics.Ingestion, Partitions: []int32{1}, Err: kerr.LeaderNotAvailable})
		}, "partition", "video_clicks_ingestion/1 has no leader that answers", 0},
		{"topic missing", func(r *trial) func() {
			if _, err := kadm.NewClient(r.cl).DeleteTopic(r.Context(), topics.Live); err != nil {
				r.Fatal(err)
			}
			r.like()
			return func() {} // the processor creates it again
		}, "count", "UNKNOWN_TOPIC_OR_PARTITION", 0},
		{"permission", func(r *trial) func() {
			return fault(r, kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topics.Repartition, Err: kerr.TopicAuthorizationFailed})
		}, "partition", "grant this user the missing permission", 0},
		{"ingestion partition", func(r *trial) func() {
			return fault(r, kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topics.Repartition, Err: kerr.TopicAuthorizationFailed})
		}, "count", "it waits for ingestion partition 0", 90 * time.Second},
		{"other", func(r *trial) func() {
			return fault(r, kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: topics.Repartition, Err: kerr.NotEnoughReplicas})
		}, "partition", "context deadline exceeded", 0},
		{"disk full", func(r *trial) func() {
			r.full.Store(true)
			return func() { r.full.Store(false) }
		}, "count", "no space", 0},
	} {
		t.Run(tc.cause, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newTrial(t)
				end := tc.begin(r)
				named := false // whether /readyz and the metric have named the cause at the same time
				for last := time.Now().Add(cmp.Or(tc.after, 30*time.Second)); time.Now().Before(last); time.Sleep(500 * time.Millisecond) {
					named = named || strings.Contains(r.health.Of(tc.stage), tc.want) && pipelinetest.HeldUp(t, r.cfg, tc.stage, tc.cause) > 0
				}
				if !named {
					t.Errorf("stage %s: /readyz has %q, want %q\nlikes_held_up_tasks is %v, want at least 1",
						tc.stage, r.health.Of(tc.stage), tc.want, pipelinetest.HeldUp(t, r.cfg, tc.stage, tc.cause))
				}
				if text := strings.ReplaceAll(r.log.All(), `\"`, `"`); tc.cause != "disk full" && !strings.Contains(text, tc.want) { // state.Guard logs a full disk
					t.Errorf("no log line contains %q: %s", tc.want, text)
				}
				end()
				r.recovers()
				if n := pipelinetest.HeldUp(t, r.cfg, tc.stage, tc.cause); n != 0 {
					t.Errorf("%v tasks are still held up after the cause has ended", n)
				}
			})
		})
	}
}

// hold is the trial's Config.Hold: it fails while the disk is full.
func (r *trial) hold() error {
	if r.full.Load() {
		return fmt.Errorf("no space: %w", state.ErrNoSpace)
	}
	return nil
}

// A restore that waits behind a transaction blames that transaction, and not the brokers.
func TestRestoreBehindATransaction(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		r.like()
		time.Sleep(80 * time.Second)
		r.stop()
		stranger := r.cluster.Client(append(r.cl.Opts(), kgo.TransactionalID("stranger"), kgo.TransactionTimeout(15*time.Minute))...)
		if err := stranger.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		kafkatest.Produce(t, stranger, &kgo.Record{Topic: r.cfg.Topics.Aggregations[0], Value: []byte("cat")})
		if _, err := kadm.NewClient(r.cl).DeleteTopic(t.Context(), r.cfg.Topics.Changelog); err != nil {
			t.Fatal(err) // without it, tasks must look up their last final counts
		}
		r.cfg.Metrics = prometheus.NewRegistry()
		r.stop = pipelinetest.Start(t, r.cfg)
		time.Sleep(time.Minute)
		if why := r.health.Of("count"); !strings.Contains(why, "open transaction") || strings.Contains(why+r.log.All(), "look at the brokers") {
			t.Errorf("/readyz has %q, want the open transaction as the only cause; the log:\n%s", why, r.log.All())
		}
		if err := stranger.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
			t.Fatal(err)
		}
		r.recovers()
	})
}
