package parcels

import (
	"slices"

	"distributed-counter/counter/internal/audit"
)

// AddFinding puts an unfinished restore first among a report's findings. The audit cannot see it, because the pairs
// that are back agree with the shares.
func (e JournalEntry) AddFinding(r *audit.ViewersReport, topic string) {
	if e.Restoring() {
		r.Findings++
		r.List = slices.Insert(r.List, 0, audit.Finding{What: audit.Restoring, Video: topic, By: 1})
	}
}
