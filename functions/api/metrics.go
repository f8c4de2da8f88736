package api

import (
	"context"
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// metrics holds the API's metrics. Clients cannot choose the value of any label.
type metrics struct {
	requests *prometheus.CounterVec
	duration *prometheus.HistogramVec
	produce  prometheus.Histogram
	inFlight prometheus.Gauge
	replaced prometheus.Counter
	refused  *prometheus.CounterVec // counts refused connections, not likes
	unstored *prometheus.CounterVec
	limited  *prometheus.CounterVec
}

// durationBuckets are in seconds. Most likes take less than 4 ms; the greatest bucket
// is beyond the longest deadline.
var durationBuckets = []float64{.001, .002, .004, .01, .02, .05, .1, .2, .5, 1, 2, 4, 8, 16, 32}

func newMetrics(r prometheus.Registerer, listRefused func() bool) *metrics {
	auto := promauto.With(r)
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_api_list_refused",
		Help: "1 while the API serves an older list of videos, because it cannot read the changed COUNTER_VIDEOS_FILE.",
	}, func() float64 {
		if listRefused() {
			return 1
		}
		return 0
	})
	return &metrics{
		requests: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_api_requests_total", Help: "Answered requests, by resource and status code.",
		}, []string{"resource", "code"}),
		duration: auto.NewHistogramVec(prometheus.HistogramOpts{
			Name: "likes_api_request_duration_seconds", Help: "Time from a request to its answer, by resource.",
			Buckets: durationBuckets,
		}, []string{"resource"}),
		produce: auto.NewHistogram(prometheus.HistogramOpts{
			Name: "likes_api_produce_duration_seconds", Help: "Time until the likes of a request were confirmed or had failed.",
			Buckets: durationBuckets,
		}),
		inFlight: auto.NewGauge(prometheus.GaugeOpts{
			Name: "likes_api_in_flight", Help: "Likes that are waiting for Kafka.",
		}),
		replaced: auto.NewCounter(prometheus.CounterOpts{
			Name: "likes_api_clients_replaced_total",
			Help: "Kafka clients that were replaced because all likes kept failing, by default for 12 seconds.",
		}),
		refused: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_api_connections_refused_total",
			Help: "Connections closed at once because too many were open. The label names the exceeded limit.",
		}, []string{"bound"}),
		unstored: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_api_refused_total",
			Help: "Likes that are certainly or possibly not stored, by cause. Kafka did not confirm the like in time " +
				"(unconfirmed), refused it (kafka), or was away, so that the API refused it at once (outage). " +
				"Or too many likes were waiting for Kafka (busy), the client did not wait (canceled), " +
				"or the API was ending (shutdown).",
		}, []string{"cause"}),
		limited: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_api_limited_total",
			Help: "Requests refused by a limit for each address: COUNTER_API_RATE or COUNTER_GUESTS_PER_HOUR.",
		}, []string{"limit"}),
	}
}

// causeLabel returns the cause of a like's error, for the metrics.
func causeLabel(err error) string {
	var refused *kerr.Error
	switch {
	case errors.Is(err, errOutage):
		return "outage"
	case errors.Is(err, kgo.ErrMaxBuffered):
		return "busy"
	case errors.Is(err, errClosed):
		return "shutdown"
	case errors.Is(err, context.Canceled):
		return "canceled" // the HTTP client canceled its request
	case errors.As(err, &refused):
		return "kafka"
	}
	return "unconfirmed"
}
