package pipeline_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/reference"
	"distributed-counter/internal/reference/conform"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// A record that was sent compressed can be too large for the dead-letter topic. Such a record must not hold up the
// likes behind it.
func TestHugeRecordHoldsNothingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, net := broker(t)
		ctx, stop := context.WithCancel(context.Background())
		done := make(chan error, 1)
		go func() { done <- pipeline.Run(ctx, cfg) }()
		time.Sleep(10 * time.Second)
		cl, err := kgo.NewClient(kgo.SeedBrokers(cfg.Brokers...), kgo.Dialer(net.DialContext),
			kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.GzipCompression()), kgo.ProducerBatchMaxBytes(8<<20),
			kgo.ConsumeTopics(cfg.Topics.Live, cfg.Topics.Dead), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		if err != nil {
			t.Fatal(err)
		}
		defer cl.Close()
		for _, value := range []string{strings.Repeat("x", 3<<20), "cat"} {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte(value)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		var counted int64
		letters := make(map[string]string) // headers of the dead letters
		until, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		for until.Err() == nil {
			cl.PollFetches(until).EachRecord(func(r *kgo.Record) {
				if r.Topic == cfg.Topics.Live {
					live, err := likes.ParseRunningCounts(r.Value)
					if err != nil {
						t.Error(err)
					}
					counted = live.Total
					return
				}
				for _, h := range r.Headers {
					letters[h.Key] += string(h.Value)
				}
			})
		}
		if counted != 1 {
			t.Errorf("running total: %d, want 1", counted)
		}
		if letters["dead.offset"] != "0" || letters["dead.cut"] == "" {
			t.Errorf("headers of the dead letters: %v, want one letter, with dead.offset 0 and dead.cut", letters)
		}
		checkLetterHeaders(t, letters)
		stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}

// checkLetterHeaders checks that the given headers of a dead letter are exactly those that
// the API reference describes. The original record must have had no headers of its own.
func checkLetterHeaders(t *testing.T, headers map[string]string) {
	t.Helper()
	events := reference.Events()
	dead := events["components"].(map[string]any)["messages"].(map[string]any)["dead"].(map[string]any)
	dead["headers"].(map[string]any)["additionalProperties"] = false
	document, err := conform.New(events)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(headers)
	if err == nil {
		err = document.Check(string(text), "components", "messages", "dead", "headers")
	}
	if err != nil {
		t.Errorf("headers of the dead letter: %v", err)
	}
}
