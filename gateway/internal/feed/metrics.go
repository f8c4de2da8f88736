package feed

import (
	"cmp"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics holds the metrics of the feed. No label has a value that a client can choose.
type metrics struct {
	records *prometheus.CounterVec // by kind
	foreign prometheus.Counter
	age     prometheus.Histogram
}

func newMetrics() *metrics {
	return &metrics{
		records: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_records_total", Help: "Counts read from Kafka.",
		}, []string{"kind"}),
		foreign: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_foreign_records_total",
			Help: "Records that the gateway skipped because they are not counts. An unreadable record batch counts as one record.",
		}),
		age: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "likes_gateway_record_age_seconds", Help: "Time from a record's timestamp until its count was passed on to clients.",
			Buckets: []float64{.002, .005, .01, .02, .05, .1, .2, .5, 1, 2, 5, 10},
		}),
	}
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// unrestored counts the histories that the store has set aside, and still misses. A feed without a history misses none.
func (f *Feed) unrestored() int {
	if f.cfg.Store != nil && f.cfg.HistoryBytes > 0 {
		return len(f.cfg.Store.Unrestored())
	}
	return 0
}

// register registers the metrics, and gauges that show the state of a feed. The registerer may be nil.
func (m *metrics) register(r prometheus.Registerer, f *Feed) error {
	if r == nil {
		return nil
	}
	created := time.Now()
	age := func(asOf time.Time) float64 { return time.Since(cmp.Or(asOf, created)).Seconds() }
	up := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_kafka_up", Help: "1 while Kafka answers.",
	}, func() float64 { return oneIf(f.Status().KafkaUp) })
	staleness := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_staleness_seconds",
		Help: "Time since the instant up to which the counts are complete. " +
			"While that instant is unknown, the time since the gateway started. " +
			"Two or three seconds are normal, and up to four with a COUNTER_COMMIT_INTERVAL of a second.",
	}, func() float64 { return age(f.State().AsOf) })
	videos := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_videos", Help: "Videos that have counts.",
	}, func() float64 { return float64(f.Counts().Videos()) })
	size := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_bytes", Help: "Estimated size of the final counts of past windows.",
	}, func() float64 { return float64(f.History().Bytes()) })
	historyStaleness := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_staleness_seconds",
		Help: "Like likes_gateway_staleness_seconds, for the final counts, which may lag behind the running counts. " +
			"It may reach a minute after a window with many videos, " +
			"and must fall again before the next ten-minute window ends.",
	}, func() float64 { return age(f.Status().HistoryRead) })
	days := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_fill_ratio",
		Help: "How much of their room the days of the history take. At 1, the oldest are dropped. It is 0 if none ever are.",
	}, func() float64 { return f.History().DaysRatio() })
	failing := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_folder_failing",
		Help: "1 while COUNTER_GATEWAY_DIR cannot be opened or written, as when its disk is down to the reserve. " +
			"Clients still get all counts. The history catches up afterwards from Kafka, which keeps final counts for a week.",
	}, func() float64 { return oneIf(f.Status().FolderFailing) })
	aside := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_gateway_history_set_aside",
		Help: "Histories that the gateway has quarantined by itself, and that are neither restored nor deleted. " +
			"The charts lack their days. The copies that restores and backfills make do not count.",
	}, func() float64 { return float64(f.unrestored()) })
	for _, c := range []prometheus.Collector{
		m.records, m.foreign, m.age, up, staleness, videos, size, historyStaleness, days, failing, aside,
	} {
		if err := r.Register(c); err != nil {
			return fmt.Errorf("register metrics of the feed: %w", err)
		}
	}
	return nil
}
