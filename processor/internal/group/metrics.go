package group

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics counts what a process sees of its peers.
type Metrics struct {
	connected prometheus.Gauge
	removed   prometheus.Counter
}

// NewMetrics registers the metrics, unless r is nil.
func NewMetrics(r prometheus.Registerer) *Metrics {
	auto := promauto.With(r)
	return &Metrics{
		connected: auto.NewGauge(prometheus.GaugeOpts{Namespace: "likes", Name: "connected_peers",
			Help: "Other processors that this one is connected to, and whose death it would notice at once. " +
				"Normally these are all other processors. With more than 32 processors, each connects to only 4."}),
		removed: auto.NewCounter(prometheus.CounterOpts{Namespace: "likes", Name: "removed_peers_total",
			Help: "Other processors that did not answer, and that this one has asked Kafka to remove from their groups."}),
	}
}
