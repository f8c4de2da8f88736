package admin

import "github.com/prometheus/client_golang/prometheus"

// WithoutGaugeFuncs returns a Registerer whose MustRegister registers vectors of metrics,
// but skips single metrics such as a GaugeFunc. Package kprom registers a GaugeFunc for the amount of data
// that a Kafka client has buffered. A process has several clients, and that gauge would show only one of them.
func WithoutGaugeFuncs(r prometheus.Registerer) prometheus.Registerer { return withoutGaugeFuncs{r} }

type withoutGaugeFuncs struct{ prometheus.Registerer }

func (r withoutGaugeFuncs) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if _, gauge := c.(prometheus.GaugeFunc); !gauge {
			r.Registerer.MustRegister(c)
		}
	}
}
