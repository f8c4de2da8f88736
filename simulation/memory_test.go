package simulation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/processor/pipeline"
)

// The memory of a processor, in bytes. It is far less than a real processor has, since a
// world has far fewer likes.
const (
	fetchMemory = 1 << 20
	// videoMemory is enough for all videos of a world. tightMemory is enough for about eighty.
	videoMemory, tightMemory = 1 << 20, 32 << 10
	// tightSums bounds the sums in a batch while memory is tight, because a
	// task checks its memory only after a whole batch.
	tightSums = 16
)

// memory returns the memory of a processor that starts now. Running counts wait
// while memory is too small, so the plan's limit applies only while faults strike.
func (w *world) memory() pipeline.Memory {
	m := pipeline.Memory{Fetches: fetchMemory, Fetch: fetchMemory / 32, Videos: videoMemory}
	if w.plan.memory > 0 && !w.healed.Load() {
		m.Videos, m.Sums = w.plan.memory, tightSums
	}
	return m
}

// memoryMetric is a registry that accepts only the metric likes_memory_bytes. Gathering all metrics
// every second would make long worlds slow. It passes the metric of hold-ups on to heldUp.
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

// watchMemory checks I10 once a second, until the processor has ended. Videos and fetches may each
// take twice their limit: a task exceeds its share by the size of its latest batch or fetch, and
// the share shrinks when the processor gets more partitions.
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
				w.addViolation("I10: %s holds %d bytes of %s, and its limit is %d", l.h.name, held, part, limits[part])
				return
			}
			if held > 0 {
				w.counters.add("measurements of memory taken by " + part)
			}
		}
	}
}

// held returns what a processor holds, in bytes, by part.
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

// The mistake: a processor holds all videos of an open window, however many there are.
func TestMutationUnboundedVideos(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.memory = tightMemory
	mutant{
		story: story{
			plan: p,
			script: func(w *world) {
				w.start(1)
				for i := range 500 {
					w.crowd.post(fmt.Sprint("video-", i))
				}
			},
			check: func(t *testing.T, w *world) {
				if w.counters.n["counts in several parts"] == 0 {
					t.Error("all videos fit into the memory: the story proves nothing")
				}
			},
		},
		sign: "I10",
		mutate: func(w *world) func(*life, *frame) {
			w.unbounded = true
			return nil
		},
	}.run(t)
}
