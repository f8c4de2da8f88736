package server

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// metrics holds the metrics of HTTP requests. No label has a value that a client can
// choose.
type metrics struct {
	requests *prometheus.CounterVec
	duration *prometheus.HistogramVec
}

// roomMetrics holds the metrics of rooms.
type roomMetrics struct {
	events    *prometheus.CounterVec
	malformed prometheus.Counter
}

func newRoomMetrics(r prometheus.Registerer) *roomMetrics {
	auto := promauto.With(r)
	return &roomMetrics{
		events: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_events_total", Help: "Events from clients.",
		}, []string{"event"}),
		malformed: auto.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_malformed_total", Help: "Events refused because of their payload.",
		}),
	}
}

func newMetrics(r prometheus.Registerer, g *gateway) *metrics {
	if r != nil {
		r.MustRegister(sessions{g})
	}
	auto := promauto.With(r)
	return &metrics{
		requests: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_requests_total",
			Help: "Requests answered, by resource and status. Requests to Socket.IO are not included.",
		}, []string{"resource", "code"}),
		duration: auto.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "likes_gateway_request_duration_seconds",
			Help:    "Time to answer a request, by resource. Requests to Socket.IO are not included.",
			Buckets: []float64{.0005, .001, .002, .005, .01, .02, .05, .1, .2, .5, 1, 5},
		}, []string{"resource"}),
	}
}

// sessions collects the metrics of the Socket.IO server, and those of requests forwarded to other gateways.
type sessions struct{ g *gateway }

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("likes_gateway_"+name, help, labels, nil)
}

// Describe implements prometheus.Collector. One description is enough for the registry to
// detect that the collector is registered twice.
func (s sessions) Describe(ch chan<- *prometheus.Desc) {
	ch <- desc("clients", "Sessions of Socket.IO and of server-sent events.")
}

// Collect implements prometheus.Collector.
func (s sessions) Collect(ch chan<- prometheus.Metric) {
	stats := s.g.io.Stats()
	forwards, forwarded := s.g.replicas.Forwards()
	for _, m := range []struct {
		name, help string
		kind       prometheus.ValueType
		value      float64
	}{
		{"clients", "Sessions of Socket.IO and of server-sent events.", prometheus.GaugeValue, float64(stats.Sessions)},
		{"event_streams", "Sessions that use server-sent events; they also count as clients.", prometheus.GaugeValue,
			float64(stats.Streams)},
		{"clients_pending", "Sessions that have not entered a namespace.", prometheus.GaugeValue,
			float64(stats.Pending)},
		{"queued_bytes", "Bytes queued for clients.", prometheus.GaugeValue, float64(stats.Queued)},
		{"rooms", "Videos with at least one client.", prometheus.GaugeValue, float64(s.g.hub.Videos())},
		{"changes_total", "Changes queued for clients.", prometheus.CounterValue, float64(s.g.hub.Sent())},
		{"clients_opened_total", "Sessions opened.", prometheus.CounterValue, float64(stats.Opened)},
		{"coalesced_total", "Changes replaced by a newer one in a client's queue.", prometheus.CounterValue,
			float64(stats.Coalesced)},
		{"packets_in_total", "Packets from clients.", prometheus.CounterValue, float64(stats.PacketsIn)},
		{"packets_out_total", "Packets to clients.", prometheus.CounterValue, float64(stats.PacketsOut)},
		{"bytes_in_total", "Bytes from clients.", prometheus.CounterValue, float64(stats.BytesIn)},
		{"bytes_out_total", "Bytes to clients.", prometheus.CounterValue, float64(stats.BytesOut)},
		{"forwards", "Requests that are being forwarded to other replicas.", prometheus.GaugeValue, float64(forwards)},
		{"forwards_total", "Requests forwarded to other replicas.", prometheus.CounterValue, float64(forwarded)},
	} {
		ch <- prometheus.MustNewConstMetric(desc(m.name, m.help), m.kind, m.value)
	}
	closed := desc("clients_closed_total", "Sessions that ended, by reason.", "reason")
	for reason, n := range stats.Closed {
		ch <- prometheus.MustNewConstMetric(closed, prometheus.CounterValue, float64(n), reason)
	}
	refused := desc("refused_total", "Socket.IO requests that were answered with an error.", "message")
	for message, n := range stats.Refused {
		ch <- prometheus.MustNewConstMetric(refused, prometheus.CounterValue, float64(n), message)
	}
}
