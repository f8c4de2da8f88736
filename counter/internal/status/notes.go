package status

import (
	"maps"
	"slices"
	"strings"
	"time"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/terminal"
)

// keyProblems warns of ingestion partitions that forget idempotency keys early. A processor states the shortened
// window in the metadata of the partition's committed offset.
func (s *sight) keyProblems(warn adder) {
	short := make(map[int32]time.Duration)
	for _, stage := range s.stages {
		for p, offset := range stage.committed {
			if kept := offset.Keys; kept != nil {
				short[p] = *kept
			}
		}
	}
	if len(short) > 0 {
		warn("raise COUNTER_DEDUPE_MIB, or keep state in RocksDB",
			"idempotency keys of ingestion partitions %v do not fit into memory, "+
				"and are remembered for as little as %v: a like that is sent again later counts twice",
			slices.Sorted(maps.Keys(short)), slices.Min(slices.Collect(maps.Values(short))))
	}
}

// waitProblems reports running counts that have waited long for their turn, except those of the laggard.
func (s *sight) waitProblems(add adder, laggard string) {
	var longest time.Duration
	var partitions int64
	for _, stage := range s.stages {
		for p, offset := range stage.committed {
			leader := s.leader(stage.name, p)
			if waits := offset.Waits; waits > 0 && leader != "" && leader != laggard {
				longest = max(longest, waits)
				partitions++
			}
		}
	}
	if partitions > 0 {
		add(offsetmeta.WaitRemedy, "running counts of %s have waited for up to %v, so pages show old totals",
			terminal.Count(partitions, "partition[s]"), longest)
	}
}

// asideProblems warns of stores that no processor will ever clean.
func (s *sight) asideProblems(warn adder) {
	for _, p := range s.Processors {
		if p.stated.Aside != "" {
			warn("delete that folder once you have seen that no likes are missing; the processor may keep running",
				"processor %s has quarantined stores in %q, which no erasure of a viewer or a video reaches",
				p.Name, p.stated.Aside)
		}
	}
}

// sameProblems names the processors whose secrets or limits differ.
func (s *sight) sameProblems(add adder) {
	who := make(map[string]map[string][]string) // by setting and value
	for _, stage := range s.stages {
		for p, offset := range stage.committed {
			name := s.leader(stage.name, p)
			for _, same := range offset.Same {
				setting, value := same.Name, same.Value
				if setting == "COUNTER_IDLE_AFTER" || setting == "COUNTER_TRANSACTION_TIMEOUT" { // these may differ
					continue
				}
				if who[setting] == nil {
					who[setting] = make(map[string][]string)
				}
				if name != "" && !slices.Contains(who[setting][value], name) {
					who[setting][value] = append(who[setting][value], name)
				}
			}
		}
	}
	for _, setting := range slices.Sorted(maps.Keys(who)) {
		var sides []string
		for value, names := range who[setting] {
			slices.Sort(names)
			sides = append(sides, value+" on "+strings.Join(names, " and "))
		}
		if slices.Sort(sides); len(sides) > 1 {
			add("give all processors the same value, and restart those that you change",
				"processors differ in %s: %s", setting, strings.Join(sides, "; "))
		}
	}
}
