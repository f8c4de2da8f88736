package partition_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// brokersAhead holds how far the brokers' clock is ahead of a processor's clock. It is a client hook that adds this
// duration to the timestamps that the processor reads.
type brokersAhead struct{ atomic.Int64 }

func (a *brokersAhead) OnFetchRecordBuffered(r *kgo.Record) {
	if r.Attrs.TimestampType() == 1 {
		r.Timestamp = r.Timestamp.Add(time.Duration(a.Load()))
	}
}

func (a *brokersAhead) OnFetchRecordUnbuffered(*kgo.Record, bool) {}

// likeAndCount sends one like per second for four minutes, except in the last ten
// seconds of each minute. For each minute of the brokers' clock it returns how
// many likes were sent, and how many of them appear in final counts.
func likeAndCount(t *testing.T, cfg pipeline.Config, kafka *kafkatest.Cluster, ahead *brokersAhead, each func(second int)) (sent, counted map[string]uint64) {
	t.Helper()
	cl := pipelinetest.Reader(kafka, cfg.Topics.Aggregations[0])
	sent, counted = make(map[string]uint64), make(map[string]uint64)
	clock := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())).UTC() }
	for second := range 6 * 60 {
		each(second)
		if second < 4*60 && second%60 < 50 {
			sent[clock().Format("15:04")]++
			like := &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: int32(second % 3), Value: []byte("cat")}
			kafkatest.Produce(t, cl, like)
		}
		kafkatest.Poll(t, cl, time.Second, func(r *kgo.Record) {
			final, err := likes.ParseFinal(r.Value)
			if err != nil {
				t.Error(err)
			}
			if late := clock().Sub(final.End); final.Late > 0 || late < cfg.Grace || late > cfg.Grace+cfg.IdleAfter+2*time.Second {
				t.Errorf("%s came %v after its window's end; want a delay of %v to %v, and no late likes",
					r.Value, late, cfg.Grace, cfg.Grace+cfg.IdleAfter+2*time.Second)
			}
			counted[final.Start.Format("15:04")] += final.Count
		})
	}
	return sent, counted
}

// The brokers' clock determines the minute of a like. If a processor's own clock is a minute off, each
// like is still counted in its minute, and each window closes on time.
func TestWrongClockOfAProcessor(t *testing.T) {
	race.SkipSlow(t)
	for _, offset := range []time.Duration{-time.Minute, 0, time.Minute} {
		t.Run(fmt.Sprint(offset), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				pipelinetest.AppendTimes(kafka)
				health, log, ahead := new(pipelinetest.Health), pipelinetest.WatchWarnings(&cfg), new(brokersAhead)
				ahead.Store(int64(offset))
				cfg.Health, cfg.Client = health, append(cfg.Client, kgo.WithHooks(ahead), kgo.DisableFetchCRCValidation())
				stop := pipelinetest.Start(t, cfg)
				time.Sleep(10 * time.Second)
				sent, counted := likeAndCount(t, cfg, kafka, ahead, func(int) {
					if !health.Ready() {
						t.Fatalf("not ready: %v", health)
					}
				})
				if fmt.Sprint(counted) != fmt.Sprint(sent) {
					t.Errorf("final counts per minute %v, want %v", counted, sent)
				}
				logged := 1
				if offset == 0 {
					logged = 0
				}
				if n := log.With("the clock of this machine differs"); n != logged {
					t.Errorf("%d lines about the clock, want %d: %s", n, logged, log.All())
				}
				stop()
			})
		})
	}
}

// If the brokers' clock is wrong for a while, the watermarks suffer no lasting harm.
func TestBrokersClockJumps(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		pipelinetest.AppendTimes(kafka)
		ahead, right := new(brokersAhead), new(brokersAhead)
		cfg.Client = append(cfg.Client, kgo.WithHooks(ahead), kgo.DisableFetchCRCValidation())
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		sent, counted := likeAndCount(t, cfg, kafka, right, func(second int) {
			ahead.Store(0)
			if second >= 70 && second < 100 {
				ahead.Store(int64(24 * time.Hour))
			}
		})
		if fmt.Sprint(counted) != fmt.Sprint(sent) {
			t.Errorf("final counts per minute %v, want %v", counted, sent)
		}
		stop()
	})
}

// The timestamps of counts stay near the brokers' time, even if the processor's clock is hours off.
func TestTimestampsWithAWrongClock(t *testing.T) {
	for _, wrong := range []time.Duration{-2 * time.Hour, 2 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t)
			compared := time.Now().Add(10 * time.Second) // by then, the processor has compared the clocks
			var batches atomic.Int64
			kafka.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
				if time.Now().Before(compared) {
					return nil, nil, false
				}
				for _, topic := range r.(*kmsg.ProduceRequest).Topics {
					var b kmsg.RecordBatch
					_ = b.ReadFrom(topic.Partitions[0].Records) // a failure shows as a wrong timestamp
					if off := time.Until(time.UnixMilli(b.FirstTimestamp)); off.Abs() > 10*time.Second {
						t.Errorf("with a clock that is off by %v, a timestamp is off by %v", wrong, off)
					}
					batches.Add(1)
				}
				return nil, nil, false
			})
			pipelinetest.AppendTimes(kafka) // after the check above, since it replaces the timestamps
			cfg.Client, cfg.ClockWrong = append(cfg.Client, kgo.DisableFetchCRCValidation()), wrong
			defer pipelinetest.Start(t, cfg)()
			time.Sleep(time.Until(compared))
			cl := kafka.Client()
			like := &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte("cat")}
			kafkatest.Produce(t, cl, like)
			time.Sleep(2 * time.Minute)
			if n := pipelinetest.Metrics(t, cfg)["likes_final_counts_total"]; n == 0 || batches.Load() == 0 {
				t.Errorf("%v final counts were published in %d batches, want some", n, batches.Load())
			}
		})
	}
}
