package feed

import (
	"fmt"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics holds the metrics of the feed. No label has a value that a client can choose.
type metrics struct {
	records     *prometheus.CounterVec
	foreign     prometheus.Counter
	foreignOnce sync.Once
	age         prometheus.Histogram
	expiry      *prometheus.GaugeVec
}

func newMetrics(r prometheus.Registerer, f *Feed) (*metrics, error) {
	m := &metrics{
		records: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_records_total", Help: "Counts read from Kafka.",
		}, []string{"kind"}),
		foreign: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_foreign_records_total",
			Help: "Records that the gateway skipped because they are not counts. An unreadable record batch counts as one record.",
		}),
		expiry: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "likes_gateway_expiry_timestamp_seconds",
			Help: "When Kafka may delete the oldest like or intent that waits. " +
				"Only topics in which one has waited for a minute have a value.",
		}, []string{"topic"}),
		age: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "likes_gateway_record_age_seconds", Help: "Time from a record's timestamp until its count was passed on to clients.",
			Buckets: []float64{.002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10},
		}),
	}
	if r == nil {
		return m, nil
	}
	up := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_kafka_up", Help: "1 while Kafka answers.",
	}, func() float64 {
		if f.kafkaUp() {
			return 1
		}
		return 0
	})
	staleness := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_staleness_seconds",
		Help: "Time since the instant up to which the counts are complete. " +
			"While that instant is unknown, the time since the gateway started. " +
			"Two or three seconds are normal, and up to four with a COUNTER_COMMIT_INTERVAL of a second.",
	}, func() float64 { return f.staleness(f.State()).Seconds() })
	videos := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_videos", Help: "Videos that have counts.",
	}, func() float64 { return float64(f.Videos()) })
	past := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_bytes", Help: "Estimated size of the final counts of past windows.",
	}, func() float64 { return float64(f.history.Bytes()) })
	pastStaleness := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_staleness_seconds",
		Help: "Like likes_gateway_staleness_seconds, for the final counts, which may lag behind the running counts. " +
			"It may reach a minute after a window with many videos, " +
			"and must fall again before the next ten-minute window ends.",
	}, func() float64 { return f.staleness(f.HistoryState()).Seconds() })
	days := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_fill_ratio",
		Help: "How much of their room the days of the history take. At 1, the oldest are dropped. It is 0 if none ever are.",
	}, f.history.DaysRatio)
	failing := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_folder_failing",
		Help: "1 while counts cannot be written to COUNTER_GATEWAY_DIR, as when its disk is down to the reserve. " +
			"Totals go on, and final counts wait in Kafka, which keeps them for a week.",
	}, func() float64 {
		if f.unsavable.Load() {
			return 1
		}
		return 0
	})
	for _, c := range []prometheus.Collector{
		m.records, m.foreign, m.age, m.expiry, up, staleness, videos, past, pastStaleness, days, failing,
	} {
		if err := r.Register(c); err != nil {
			return nil, fmt.Errorf("register metrics of the feed: %w", err)
		}
	}
	return m, nil
}
