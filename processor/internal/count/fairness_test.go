package count_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// In each second, 50 videos get likes, but each of three partitions may send only ten
// running counts. In addition, a transaction takes longer than LiveInterval.
// Still, every window closes on time, and running counts are sent throughout the test.
func TestFinalCountsDoNotStarve(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.Client = (&pipelinetest.Link{VirtualNetwork: kafka.Net, Request: 60 * time.Millisecond}).Options()
		cfg.LiveBudget = 10
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.ProducerLinger(0),
			kgo.ConsumeTopics(cfg.Topics.Aggregations[0]), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		const minutes = 3
		end := time.Now().Add(minutes * time.Minute)
		go func() {
			for i := 0; time.Now().Before(end); i++ {
				cl.Produce(context.Background(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i%50)}, nil)
				time.Sleep(20 * time.Millisecond)
			}
		}()
		finals := 0
		kafkatest.Poll(t, cl, time.Until(end), func(r *kgo.Record) {
			finals++
			count, err := likes.ParseFinal(r.Value)
			if late := time.Since(count.End); err != nil || late > cfg.Grace+cfg.IdleAfter+5*time.Second {
				t.Errorf("final count %s came %v after its window's end, error %v", r.Value, late, err)
			}
		})
		if want := (minutes - 1) * 50; finals != want {
			t.Errorf("%d final counts in %d minutes, want %d", finals, minutes, want)
		}
		if sent := pipelinetest.Metrics(t, cfg)["likes_running_counts_total"]; sent < minutes*60*10 {
			t.Errorf("%v running counts in %d minutes, want at least %d", sent, minutes, minutes*60*10)
		}
		stop()
	})
}

// A processor was away for ten hours. The backlog waits in Kafka, not in memory, while
// the processor publishes the panes, many of them in each transaction.
func TestBacklogStaysInKafka(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.Client = (&pipelinetest.Link{VirtualNetwork: kafka.Net, Request: 5 * time.Millisecond}).Options()
		cfg.IngestionPartitions = 1 // otherwise a pane stays open until the slowest partition has been read
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		stop()
		cl := kafka.Client()
		const panes, each = 600, 30
		for range panes {
			time.Sleep(time.Minute)
			for i := range each {
				cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i)}, nil)
			}
		}
		if err := cl.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		cfg.Metrics = prometheus.NewRegistry()
		stop = pipelinetest.Start(t, cfg)
		var waiting, final float64
		for end := time.Now().Add(10 * time.Minute); final < panes*each && time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			c := pipelinetest.Metrics(t, cfg)
			// Each video gets a like every minute, and so a final count every minute,
			// another one every five minutes, and a third one every ten minutes.
			final = c["likes_final_counts_total"] / (1 + 1./5 + 1./10)
			waiting = max(waiting, c["likes_counted_total"]-final)
		}
		if final < (panes-1)*each {
			t.Errorf("%v likes are in final counts, want at least %d", final, (panes-1)*each)
		}
		// The limit is generous, because each of three partitions publishes the panes in its own
		// transactions, and running counts take transactions as well.
		if n := pipelinetest.Metrics(t, cfg)["likes_transactions_total"]; n > panes/2 {
			t.Errorf("%v transactions for %d panes, want at most %d, with several panes in each", n, panes, panes/2)
		}
		// PARTITION sends the likes of up to 64 panes at once, and a few more panes
		// may already be waiting. A limit of 100 panes leaves some margin.
		if most := float64(100 * each); waiting > most {
			t.Errorf("%v likes were folded but not published, want at most %v", waiting, most)
		}
		stop()
	})
}
