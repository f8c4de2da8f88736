package status

import "distributed-counter/counter/internal/merge"

// mergeWarnings names the merges that are begun, but not finished.
func (s *sight) mergeWarnings(warn adder) {
	for _, half := range merge.Unfinished(s.counts(), s.place) {
		warn(half.Remedy, "%s", half.What)
	}
}
