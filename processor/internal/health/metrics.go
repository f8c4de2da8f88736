package health

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"distributed-counter/internal/suspect"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/pace"
)

// Metrics counts what a processor does. No label contains a video id.
type Metrics struct {
	Read, Dead, Lost, Ahead   prometheus.Counter // PARTITION
	Truncated                 prometheus.Counter
	Repeated                  prometheus.Counter
	Counted, Late, Unlikes    prometheus.Counter // COUNT
	Published, Running        prometheus.Counter
	Interrupted, transactions *prometheus.CounterVec
	PassedOver, Suspect       *prometheus.CounterVec
	Skew                      prometheus.Gauge
	commitSeconds             *prometheus.HistogramVec
	lookUps, lookUpSeconds    *prometheus.CounterVec
	FinalDelay                prometheus.Histogram
	Parts                     prometheus.Counter
	Scrubs                    prometheus.Counter
	DamagedChangelogs         prometheus.Gauge
	Throttled                 prometheus.Counter
	heldUp, Memory            *prometheus.GaugeVec
	Tasks                     TaskMetrics
	Peers                     *group.Metrics
}

func NewMetrics(r prometheus.Registerer) *Metrics {
	auto := promauto.With(r)
	counter := func(name, help string) prometheus.Counter {
		return auto.NewCounter(prometheus.CounterOpts{Namespace: "likes", Name: name, Help: help})
	}
	m := &Metrics{
		Read:      counter("read_total", "Ingestion records whose likes were summed."),
		Dead:      counter("dead_letters_total", "Dead letters made from invalid records and unreadable record batches."),
		Repeated:  counter("repeated_total", "Ingestion records that repeat an earlier one with the same video and idempotency key."),
		Lost:      counter("deleted_unread_total", "Ingestion records that retention deleted before they were read."),
		Truncated: counter("truncated_records_total", "Ingestion records that Kafka lost after they were read."),
		Ahead:     counter("timestamps_ahead_total", "Ingestion records whose timestamp was more than 5 s ahead of the clock."),
		Counted:   counter("counted_total", "Likes that active tasks added to panes, including likes that are read again after a restore."),
		Late:      counter("late_total", "Likes counted in a later pane because their own pane had already closed."),
		Unlikes:   counter("taken_back_total", "Unlikes that active tasks added to panes, including unlikes that are read again after a restore."),
		Published: counter("final_counts_total", "Final counts published."),
		Running:   counter("running_counts_total", "Running counts sent."),
		Skew: auto.NewGauge(prometheus.GaugeOpts{Namespace: "likes", Name: "clock_skew_seconds",
			Help: "Lower bound on how far the local clock is ahead of the brokers' clock; negative if it is behind."}),
		PassedOver: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "passed_over_total",
			Help: "Record batches that cannot be read, and records in our own topics that no processor wrote."}, []string{"topic"}),
		Suspect: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "suspect_records_total",
			Help: "Ingestion records that were counted, but probably not as their producer meant."}, []string{"kind"}),
		Interrupted: auto.NewCounterVec(prometheus.CounterOpts{
			Namespace: "likes", Name: "tasks_interrupted_total",
			Help: "Times that a fault made a task begin again. A few times are normal when a broker or a processor is lost."},
			[]string{"stage"}),
		transactions: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "transactions_total",
			Help: "Transactions committed."}, []string{"stage"}),
		commitSeconds: auto.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "likes", Name: "transaction_duration_seconds",
			Help: "Time from the first record of a transaction to its end.", Buckets: prometheus.ExponentialBuckets(0.002, 2, 13)}, []string{"stage"}),
		lookUps: auto.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "store_lookups_total",
			Help: "Videos (stage=count) and rows of viewers (stage=viewer) that were looked up in a store."},
			[]string{"stage"}),
		lookUpSeconds: auto.NewCounterVec(prometheus.CounterOpts{
			Namespace: "likes", Name: "store_lookup_seconds_total",
			Help: "Time that the look-ups in the stores have taken, including the wait for the disk."},
			[]string{"stage"}),
		FinalDelay: auto.NewHistogram(prometheus.HistogramOpts{
			Namespace: "likes", Name: "final_count_delay_seconds",
			Help:    "Time from the end of a window to the commit of its final counts. Up to ten seconds are normal.",
			Buckets: prometheus.ExponentialBuckets(1, 2, 16)}),
		Parts:     counter("parts_total", "Times that the repartition topic was read again for another part of the videos, since not all videos fit into memory."),
		Throttled: counter("throttled_seconds_total", "How long brokers have made this process wait because of a quota."),
		Scrubs:    counter("scrubs_total", "Times that a partition of the changelog was checked from its start to its end."),
		DamagedChangelogs: auto.NewGauge(prometheus.GaugeOpts{Namespace: "likes", Name: "damaged_changelogs",
			Help: "Partitions of the changelog in which the scrub has found data that would stop a restore."}),
		heldUp: auto.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "held_up_tasks",
			Help: "Tasks that are not ready, by cause. A stage that has not joined its group counts as one task."}, []string{"stage", "cause"}),
		Memory: auto.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "memory_bytes",
			Help: "Memory taken by videos with unpublished likes (part=videos), and by fetched records that wait for their tasks (part=fetches)."}, []string{"part"}),
		Tasks: newTaskMetrics(auto),
		Peers: group.NewMetrics(r),
	}
	for _, kind := range suspect.Kinds {
		m.Suspect.WithLabelValues(kind.Name) // from 0, so that the first record is an increase
	}
	return m
}

func (m *Metrics) Committed(stage string, took time.Duration) {
	m.transactions.WithLabelValues(stage).Inc()
	m.commitSeconds.WithLabelValues(stage).Observe(took.Seconds())
}

// LookUps counts and times the look-ups in the stores of one stage.
type LookUps struct{ number, seconds prometheus.Counter }

// LookUps returns the metrics of a stage's look-ups, which begin at 0.
func (m *Metrics) LookUps(stage string) LookUps {
	return LookUps{m.lookUps.WithLabelValues(stage), m.lookUpSeconds.WithLabelValues(stage)}
}

// Note notes a batch of n look-ups that has just ended. Timing each of them would make a like dearer.
func (l LookUps) Note(n int, began time.Time) {
	l.number.Add(float64(n))
	l.seconds.Add(time.Since(began).Seconds())
}

// SetHeldUp sets the number of a stage's held-up tasks for each cause.
func (m *Metrics) SetHeldUp(stage string, held map[string]int) {
	for _, cause := range Causes {
		m.heldUp.WithLabelValues(stage, cause).Set(float64(held[cause]))
	}
}

// TaskMetrics are gauges with a value for each task. The values are set once a second, so that they keep rising while a
// task stands still. A task's values are deleted when its partition is assigned to another processor.
type TaskMetrics struct {
	lag, unstable, restoring, estimate, age, standby, keys, waited, interval *prometheus.GaugeVec
}

func newTaskMetrics(auto promauto.Factory) TaskMetrics {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return auto.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: name, Help: help},
			[]string{"stage", "partition"})
	}
	return TaskMetrics{
		lag:       gauge("lag_records", "Records that a task still has to process, up to the partition's end."),
		unstable:  gauge("unstable_records", "Records of a task's partition that cannot be read yet, because a transaction before them is open."),
		restoring: gauge("restore_remaining_records", "Records that a task still has to read before it can start its work."),
		estimate:  gauge("restore_remaining_seconds", "Estimated time until a task has read the records that it needs to start its work."),
		age: gauge("watermark_age_seconds",
			"For stage=partition, the age of an ingestion partition's watermark. "+
				"For stage=count, the age of the start of the first open pane. The stage viewer has no watermark."),
		keys: gauge("shortened_key_window_seconds",
			"For how long an ingestion partition remembers idempotency keys. "+
				"Only partitions that forget them early, for lack of memory, have a value."),
		waited: gauge("running_wait_seconds",
			"How long the oldest running counts of a task have waited for their turn. It is 0 except for stage=count."),
		interval: auto.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "commit_interval_seconds",
			Help: "The interval at which a task commits while likes come. " +
				"The reason is short, configured, heavy, crowded or backlog; only the present one has a value."},
			[]string{"stage", "partition", "reason"}),
		standby: gauge("standby_lag_records",
			"Records that a standby task still has to read from the changelog (stage=count) "+
				"or from the topic of checkpoints (stage=partition). "+
				"Only partitions that this process follows have a value."),
	}
}

// Forget deletes the gauges of a task.
func (m *TaskMetrics) Forget(stage string, partition int32) {
	for _, g := range []*prometheus.GaugeVec{
		m.lag, m.unstable, m.restoring, m.estimate, m.age, m.standby, m.keys, m.waited, m.interval,
	} {
		g.DeletePartialMatch(prometheus.Labels{"stage": stage, "partition": fmt.Sprint(partition)})
	}
}

// SetStandbyLag sets the lag gauge of a standby task.
func (m *TaskMetrics) SetStandbyLag(stage string, partition int32, lag int64) {
	m.standby.WithLabelValues(stage, fmt.Sprint(partition)).Set(float64(max(lag, 0)))
}

// Observe sets the gauges of a task. The argument l holds the offsets that the brokers have reported. If the brokers do
// not report the partition's end, the gauges m.lag and m.unstable keep their values.
func (m *TaskMetrics) Observe(stage, topic string, partition int32, progress *Progress, l *OffsetSnapshot) {
	p := fmt.Sprint(partition)
	end, known := OffsetOf(l.Ends, topic, partition)
	if known {
		next, ok := progress.Position()
		if !ok {
			next = end
		}
		m.lag.WithLabelValues(stage, p).Set(float64(max(end-next, 0)))
	}
	if stable, ok := OffsetOf(l.Stable, topic, partition); ok && known {
		m.unstable.WithLabelValues(stage, p).Set(float64(max(end-stable, 0)))
	}
	if kept := progress.Keys.Get(); kept != nil {
		m.keys.WithLabelValues(stage, p).Set(kept.Seconds())
	} else {
		m.keys.DeleteLabelValues(stage, p)
	}
	m.waited.WithLabelValues(stage, p).Set(progress.Waited().Seconds())
	m.setPace(stage, p, progress.Pace.Get())
	records, rest := progress.remaining()
	m.restoring.WithLabelValues(stage, p).Set(float64(records))
	m.estimate.WithLabelValues(stage, p).Set(rest.Seconds())
	if watermark := progress.Watermark.Get(); !watermark.IsZero() {
		m.age.WithLabelValues(stage, p).Set(time.Since(watermark).Seconds())
	}
}

func (m *TaskMetrics) setPace(stage, partition string, present pace.Pace) {
	for _, reason := range pace.Reasons {
		if reason == present.Reason {
			m.interval.WithLabelValues(stage, partition, string(reason)).Set(present.Interval.Seconds())
		} else {
			m.interval.DeleteLabelValues(stage, partition, string(reason))
		}
	}
}
