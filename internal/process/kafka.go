package process

import (
	"context"
	"log/slog"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/plugin/kprom"
	"github.com/twmb/franz-go/plugin/kslog"

	"distributed-counter/internal/admin"
)

// clientOptions returns the options that every Kafka client of a process gets:
// metrics and, if the log level is debug, a logger. At any other log level the clients log nothing, and
// only return their failures as errors. Such an error is logged once, by the code that decides whether
// to give up or to wait. The metrics are registered once, with the prefix "likes_kafka_".
func clientOptions(log *slog.Logger, metrics prometheus.Registerer) []kgo.Opt {
	opts := []kgo.Opt{kgo.WithHooks(&clientMetrics{
		Metrics: kprom.NewMetrics("likes_kafka", kprom.Registerer(admin.WithoutGaugeFuncs(metrics)),
			kprom.FetchAndProduceDetail(kprom.ByTopic, kprom.Records, kprom.Batches, kprom.UncompressedBytes),
			kprom.Histograms(kprom.RequestDurationE2E)),
	})}
	if log.Enabled(context.Background(), slog.LevelDebug) {
		opts = append(opts, kgo.WithLogger(debugLog{kslog.New(log.With("from", "kafka client"))}))
	}
	return opts
}

// debugLog is the clients' logger. It limits them to the level info, so that they do not log each request.
type debugLog struct{ *kslog.Logger }

func (debugLog) Level() kgo.LogLevel { return kgo.LogLevelInfo }

// clientMetrics holds one set of metrics for all clients of the process. A processor has
// a client per task and creates a new one whenever the task restarts. A label
// per client would add a time series at each restart. Moreover, kprom normally registers new
// collectors for each client, so the metrics would start from zero whenever a task restarts.
type clientMetrics struct {
	*kprom.Metrics
	once sync.Once
}

// OnNewClient registers the metrics when the first client is created. Each client
// calls this hook before its other hooks.
func (m *clientMetrics) OnNewClient(cl *kgo.Client) {
	m.once.Do(func() { m.Metrics.OnNewClient(cl) })
}

// OnClientClosed leaves the metrics registered, for the next client.
func (*clientMetrics) OnClientClosed(*kgo.Client) {}
