package pipeline

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/processor/group"
)

// metrics counts what a processor does. No label contains a video id.
type metrics struct {
	read, dead, lost, ahead   prometheus.Counter // PARTITION
	truncated                 prometheus.Counter
	repeated                  prometheus.Counter
	counted, late, unlikes    prometheus.Counter // COUNT
	published, running        prometheus.Counter
	interrupted, transactions *prometheus.CounterVec
	passedOver                *prometheus.CounterVec
	skew                      prometheus.Gauge
	commitSeconds             *prometheus.HistogramVec
	finalDelay                prometheus.Histogram
	parts                     prometheus.Counter
	scrubs                    prometheus.Counter
	damagedChangelogs         prometheus.Gauge
	throttled                 prometheus.Counter
	heldUp, memory            *prometheus.GaugeVec
	tasks                     taskMetrics
	peers                     *group.Metrics
}

func newMetrics(r prometheus.Registerer) (*metrics, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "likes", Name: name, Help: help})
	}
	m := &metrics{
		read:      counter("read_total", "Ingestion records whose likes were summed."),
		dead:      counter("dead_letters_total", "Dead letters made from invalid records and unreadable batches."),
		repeated:  counter("repeated_total", "Ingestion records that repeat an earlier one with the same video and idempotency key."),
		lost:      counter("deleted_unread_total", "Ingestion records that retention deleted before they were read."),
		truncated: counter("truncated_records_total", "Ingestion records that Kafka lost after they were read."),
		ahead:     counter("timestamps_ahead_total", "Ingestion records whose timestamp was more than 5 s ahead of the clock."),
		counted:   counter("counted_total", "Likes that active tasks folded into panes, including likes that are read again after a restore."),
		late:      counter("late_total", "Likes counted in a later pane because their own pane had already closed."),
		unlikes:   counter("taken_back_total", "Unlikes that active tasks folded into panes, including unlikes that are read again after a restore."),
		published: counter("final_counts_total", "Final counts published."),
		running:   counter("running_counts_total", "Running counts sent."),
		skew: prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "likes", Name: "clock_skew_seconds",
			Help: "Lower bound on how far the local clock is ahead of the brokers' clock; negative if it is behind."}),
		passedOver: prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "passed_over_total",
			Help: "Batches that cannot be read, and records in our own topics that no processor wrote."}, []string{"topic"}),
		interrupted: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: "likes", Name: "tasks_interrupted_total",
			Help: "Times that a task had to begin again."}, []string{"stage"}),
		transactions: prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "likes", Name: "transactions_total",
			Help: "Transactions committed."}, []string{"stage"}),
		commitSeconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "likes", Name: "transaction_duration_seconds",
			Help: "Time from the first record of a transaction to its end.", Buckets: prometheus.ExponentialBuckets(0.002, 2, 13)}, []string{"stage"}),
		finalDelay: prometheus.NewHistogram(prometheus.HistogramOpts{
			Namespace: "likes", Name: "final_count_delay_seconds",
			Help: "Time from the end of a window to the commit of its final counts.", Buckets: prometheus.ExponentialBuckets(1, 2, 16)}),
		parts:     counter("parts_total", "Times that the repartition topic was read again for another part of the videos, since not all videos fit into memory."),
		throttled: counter("throttled_seconds_total", "How long brokers have made this process wait because of a quota."),
		scrubs:    counter("scrubs_total", "Times that a partition of the changelog was checked from its start to its end."),
		damagedChangelogs: prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "likes", Name: "damaged_changelogs",
			Help: "Partitions of the changelog in which the scrub has found data that would stop a restore."}),
		heldUp: prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "held_up_tasks",
			Help: "Tasks that are not ready, by cause. A stage that has not joined its group counts as one task."}, []string{"stage", "cause"}),
		memory: prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "likes", Name: "memory_bytes",
			Help: "Memory taken by videos with unpublished likes (part=videos), and by fetched records that wait for their tasks (part=fetches)."}, []string{"part"}),
		tasks: newTaskMetrics(),
		peers: group.NewMetrics(),
	}
	for _, g := range m.tasks.all() {
		if err := r.Register(g); err != nil {
			return nil, fmt.Errorf("register metrics: %w", err)
		}
	}
	for _, c := range append(m.peers.All(), m.read, m.dead, m.lost, m.truncated, m.ahead, m.repeated,
		m.counted, m.late, m.unlikes, m.published,
		m.running, m.passedOver, m.skew, m.interrupted, m.transactions, m.commitSeconds, m.finalDelay,
		m.throttled, m.heldUp, m.memory, m.parts, m.scrubs, m.damagedChangelogs) {
		if err := r.Register(c); err != nil {
			return nil, fmt.Errorf("register metrics: %w", err)
		}
	}
	return m, nil
}

func (m *metrics) committed(stage string, took time.Duration) {
	m.transactions.WithLabelValues(stage).Inc()
	m.commitSeconds.WithLabelValues(stage).Observe(took.Seconds())
}

// setHeldUp sets the number of a stage's held-up tasks for each cause.
func (m *metrics) setHeldUp(stage string, held map[string]int) {
	for _, cause := range causes {
		m.heldUp.WithLabelValues(stage, cause).Set(float64(held[cause]))
	}
}
