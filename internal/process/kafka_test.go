package process

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
)

// written is a hook that signals once a produced batch has been added to the metrics. A client calls
// this hook after the hook that updates the metrics. The test must wait for the signal, because
// ProduceSync may return before the metrics are updated.
type written chan struct{}

func (w written) OnProduceBatchWritten(kgo.BrokerMetadata, string, int32, kgo.ProduceBatchMetrics) {
	w <- struct{}{}
}

// Dashboards use these names, and package kprom chooses them.
func TestKafkaMetricsKeepTheirNames(t *testing.T) {
	registry := prometheus.NewRegistry()
	cl, err := kgo.NewClient(clientOptions(slog.New(slog.DiscardHandler), registry)...) // it connects to nothing
	if err != nil {
		t.Fatal(err)
	}
	cl.Close()
	descriptions := make(chan *prometheus.Desc, 100)
	registry.Describe(descriptions)
	close(descriptions)
	var all strings.Builder
	for d := range descriptions {
		all.WriteString(d.String())
	}
	for name := range strings.FieldsSeq(`connects_total connect_errors_total disconnects_total request_duration_e2e_seconds
		write_bytes_total write_errors_total read_bytes_total read_errors_total
		produce_bytes_total produce_batches_total produce_records_total fetch_bytes_total fetch_batches_total fetch_records_total`) {
		if !strings.Contains(all.String(), `"likes_kafka_`+name+`"`) {
			t.Errorf("the metric likes_kafka_%s is gone", name)
		}
	}
}

// All clients share one set of metrics. The metrics keep their values when a client
// closes, and no label contains a video id.
func TestKafkaMetricsOutliveClients(t *testing.T) {
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, "likes"))
	registry := prometheus.NewRegistry()
	var log bytes.Buffer
	opts := clientOptions(slog.New(slog.NewTextHandler(&log, nil)), registry)
	counted := make(written, 2)
	for range 2 {
		cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("likes"), kgo.WithHooks(counted))...)
		if err != nil {
			t.Fatal(err)
		}
		err = cl.ProduceSync(context.Background(), kgo.KeyStringRecord("cat", "cat")).FirstErr()
		cl.Close()
		if err != nil {
			t.Fatal(err)
		}
		<-counted
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	produced := 0.0
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == "likes_kafka_produce_records_total" {
				produced += m.GetCounter().GetValue()
			}
			if strings.Contains(m.String(), "cat") {
				t.Errorf("%s has a video id among its labels: %s", f.GetName(), m)
			}
		}
		if strings.Contains(f.GetName(), "buffered") {
			t.Errorf("%s is registered, although it covers only one client", f.GetName())
		}
	}
	if produced != 2 {
		t.Errorf("records produced by two clients: %v, want 2", produced)
	}
	if log.Len() > 0 {
		t.Errorf("the clients logged although the log level is not debug: %s", log.String())
	}
}
