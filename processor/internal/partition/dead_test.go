package partition_test

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/http/reference"
	"distributed-counter/internal/http/reference/conform"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// A record that was sent compressed can be too large for the dead-letter topic. Such a record must not hold up the
// likes behind it.
func TestHugeRecordHoldsNothingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.GzipCompression()), kgo.ProducerBatchMaxBytes(8<<20),
			kgo.ConsumeTopics(cfg.Topics.Live, cfg.Topics.Dead), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		for _, value := range []string{strings.Repeat("x", 3<<20), "cat"} {
			kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte(value)})
		}
		var counted int64
		letters := make(map[string]string) // headers of the dead letters
		kafkatest.Poll(t, cl, time.Minute, func(r *kgo.Record) {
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
		if counted != 1 {
			t.Errorf("running total: %d, want 1", counted)
		}
		if letters["dead.offset"] != "0" || letters["dead.cut"] == "" {
			t.Errorf("headers of the dead letters: %v, want one letter, with dead.offset 0 and dead.cut", letters)
		}
		checkLetterHeaders(t, letters)
		stop()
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
