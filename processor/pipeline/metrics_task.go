package pipeline

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

// taskMetrics are gauges with a value for each task. The values are set once a second, so that they keep rising while a
// task stands still. A task's values are deleted when its partition is assigned to another processor.
type taskMetrics struct{ lag, unstable, restoring, estimate, age, standby *prometheus.GaugeVec }

func newTaskMetrics() taskMetrics {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: name, Help: help},
			[]string{"stage", "partition"})
	}
	return taskMetrics{
		lag:       gauge("lag_records", "Records that a task still has to process, up to the partition's end."),
		unstable:  gauge("unstable_records", "Records of a task's partition that cannot be read yet, because a transaction before them is open."),
		restoring: gauge("restore_remaining_records", "Records that a task still has to read before it can start its work."),
		estimate:  gauge("restore_remaining_seconds", "Estimated time until a task has read the records that it needs to start its work."),
		age: gauge("watermark_age_seconds",
			"For stage=partition, the age of an ingestion partition's watermark. "+
				"For stage=count, the age of the frontier, which is the start of the first open pane."),
		standby: gauge("standby_lag_records",
			"Records that a standby task still has to read from the changelog (stage=count) "+
				"or from the topic of positions (stage=partition). "+
				"Only partitions that this process follows have a value."),
	}
}

func (m *taskMetrics) all() []*prometheus.GaugeVec {
	return []*prometheus.GaugeVec{m.lag, m.unstable, m.restoring, m.estimate, m.age, m.standby}
}

// forget deletes the gauges of a task.
func (m *taskMetrics) forget(stage string, partition int32) {
	for _, g := range m.all() {
		g.DeleteLabelValues(stage, fmt.Sprint(partition))
	}
}

// follows sets the lag gauge of a standby task, given the end offset of the
// partition that the task follows.
func (m *taskMetrics) follows(t *task, end int64) {
	m.standby.WithLabelValues(t.stage.name, fmt.Sprint(t.partition)).Set(float64(max(end-t.standby.next.Load(), 0)))
}

// observe sets the gauges of a task. The argument l holds the offsets that the brokers have reported. If the brokers do
// not report the partition's end, the gauges m.lag and m.unstable keep their values.
func (m *taskMetrics) observe(stage, topic string, t *task, l *look) {
	p := fmt.Sprint(t.partition)
	end, known := offsetOf(l.ends, topic, t.partition)
	if known {
		next, ok := t.stall.position()
		if !ok {
			next = end
		}
		m.lag.WithLabelValues(stage, p).Set(float64(max(end-next, 0)))
	}
	if stable, ok := offsetOf(l.stable, topic, t.partition); ok && known {
		m.unstable.WithLabelValues(stage, p).Set(float64(max(end-stable, 0)))
	}
	records, rest := t.stall.remaining()
	m.restoring.WithLabelValues(stage, p).Set(float64(records))
	m.estimate.WithLabelValues(stage, p).Set(rest.Seconds())
	if age, ok := t.stall.watermarkAge(); ok {
		m.age.WithLabelValues(stage, p).Set(age.Seconds())
	}
}
