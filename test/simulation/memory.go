package simulation

import (
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

// These are the memory limits of a simulated processor, in bytes. They are far lower than the limits
// of a real processor, since a world has far fewer likes than a real installation.
const (
	fetchMemory = 1 << 20
	// videoMemory is enough for all videos of a world. tightMemory is enough for about 40 videos, or 200 packed ones.
	videoMemory, tightMemory = 1 << 20, 4 << 10
	// tightSums limits the number of sums in a batch while memory is tight. A task checks its memory only after a whole
	// batch, so a large batch would take the task far beyond its limit.
	tightSums = 8
)

// memory returns the memory limits for a processor that starts now. The plan's tight limit applies only
// while faults strike. The reason is that too little memory delays running counts, and after the faults
// such a delay would violate the invariant I11 (see doc.go).
func (w *world) memory() pipeline.Memory {
	m := pipeline.Memory{Fetches: fetchMemory, Fetch: fetchMemory / 32, Videos: videoMemory,
		KeyFetch: 1 << 20, Transaction: 32 << 20, Sums: window.MaxSum, ViewerFetches: 32 << 20, ViewerTransaction: 2 << 20}
	if w.plan.memory > 0 && !w.healed.Load() {
		m.Videos, m.Sums = w.plan.memory, tightSums
	}
	return m
}

// memoryMetric is a registry that keeps only the metric likes_memory_bytes, because gathering all metrics
// every second would make long worlds slow. It registers the metric likes_held_up_tasks in the registry heldUp.
type memoryMetric struct {
	*prometheus.Registry
	heldUp *prometheus.Registry
}

// Register implements [prometheus.Registerer] for collectors that each describe one metric.
func (r memoryMetric) Register(c prometheus.Collector) error {
	described := make(chan *prometheus.Desc, 1)
	c.Describe(described)
	switch desc := (<-described).String(); {
	case strings.Contains(desc, `"likes_memory_bytes"`):
		return r.Registry.Register(c)
	case strings.Contains(desc, `"likes_held_up_tasks"`):
		return r.heldUp.Register(c)
	}
	return nil
}

// MustRegister must not be the registry's own, which would keep all metrics.
func (r memoryMetric) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if err := r.Register(c); err != nil {
			panic(err)
		}
	}
}

// watchMemory checks I10 once a second, until the processor has ended. Videos and fetches may each take twice their
// limit, for two reasons. A task can exceed its share of a limit by the size of its latest batch or fetch. And when the
// processor gets more partitions, a task's share can shrink below what the task already holds.
func (l *life) watchMemory(metrics memoryMetric, most pipeline.Memory) {
	w := l.h.w
	limits := map[string]int64{"fetches": most.Fetches, "videos": int64(most.Videos)}
	for {
		select {
		case <-l.done:
			return
		case <-time.After(time.Second):
		}
		for part, held := range metrics.held() {
			if held < 0 || held > 2*limits[part] {
				w.addViolation("I10: %s holds %d bytes of %s, want from 0 to twice its limit of %d", l.h.name, held, part, limits[part])
				return
			}
			if held > 0 {
				w.counters.add("measurements of memory taken by " + part)
			}
		}
	}
}

// held returns how many bytes a processor holds for each purpose, such as "fetches" or "videos".
func (r memoryMetric) held() map[string]int64 {
	families, err := r.Gather()
	if err != nil {
		panic(err)
	}
	held := make(map[string]int64)
	for _, f := range families {
		for _, m := range f.Metric {
			held[m.Label[0].GetValue()] = int64(m.GetGauge().GetValue())
		}
	}
	return held
}
