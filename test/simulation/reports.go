package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// This file checks the invariant I9. The checks look at the processors' logs and metrics, and at the
// running counts that appear after a hold-up. Readiness is checked in health_test.go.

const (
	// againInterval is the minimum time between two restarts of a task.
	againInterval = 2 * time.Second
	// countsResume is how long counting may stand still after a hold-up.
	countsResume = 10 * time.Second
)

// beginsAgain checks that a task does not restart within againInterval of its previous restart. Each
// task has a logger of its own, so l.again is the time of this task's previous restart.
func (l *logs) beginsAgain(line string) {
	if since := time.Since(l.again); since < againInterval {
		l.w.addViolation("I9: a task restarted only %v after its previous restart: %s", since, line)
	}
	l.again = time.Now()
}

// warning is a line of a processor's log, at the level Warn or above.
type warning struct {
	at     time.Time
	source string // identifies the warning: its process, its message and, if present, its task and cause
	line   string
}

func (w *world) addWarning(source, line string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.warnings = append(w.warnings, warning{time.Now(), source, line})
}

// checkWarnings checks the warnings of a hold-up that has lasted less than a minute. One warning
// must name the cause soon after the hold-up began, and no warning may be repeated.
func (w *world) checkWarnings(h holdUp, began time.Time) {
	w.mu.Lock()
	all := slices.Clone(w.warnings)
	w.mu.Unlock()
	named, seen := false, make(map[string]bool)
	for _, one := range all {
		if one.at.Before(began) {
			continue
		}
		if seen[one.source] {
			w.addViolation("I9: a warning is repeated within a minute: %s", one.line)
		}
		seen[one.source] = true
		named = named || one.at.Sub(began) <= noticed && strings.Contains(strings.ToLower(one.line), strings.ToLower(h.sign))
	}
	if !named {
		w.addViolation("I9: no warning mentions %q within %v of the hold-up %s", h.sign, noticed, h.name)
	}
}

// heldUpTasks returns the sum of the metric likes_held_up_tasks of all processors.
func (w *world) heldUpTasks() (sum float64) {
	for _, l := range w.running() {
		families, err := l.heldUp.Gather()
		if err != nil {
			panic(err)
		}
		for _, f := range families {
			for _, m := range f.Metric {
				sum += m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

// checkCountingResumes is called when a hold-up ends. It sends likes of new videos to each
// ingestion partition, and checks that each of these videos gets a running count in time.
func (w *world) checkCountingResumes(h holdUp) {
	const each = 3 // the number of new videos per ingestion partition
	limit := countsResume + w.plan.slack() + w.plan.farRestore() + w.plan.runningRound()
	end := time.Now().Add(limit)
	var videos []string
	for i := range each * w.plan.ingestionPartitions {
		video := fmt.Sprintf("after-%s-%d", h.name, i)
		err := w.crowd.produce(&kgo.Record{Partition: int32(i / each), Value: []byte(video), Timestamp: w.brokerNow()})
		w.crowd.account(video, 1, err == nil)
		if err == nil {
			videos = append(videos, video)
		}
	}
	w.counters.addN("likes right after a hold-up", len(videos))
	for ; len(videos) > 0 && time.Now().Before(end); time.Sleep(time.Second) {
		for _, r := range w.observer.snapshot().topic(w.topics.Live) {
			videos = slices.DeleteFunc(videos, func(v string) bool { return v == string(r.Key) })
		}
	}
	if len(videos) > 0 {
		w.addViolation("I9: %v after the hold-up %s, these videos have no running count: %q", limit, h.name, videos)
	}
}
