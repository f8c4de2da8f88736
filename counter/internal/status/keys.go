package status

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// keyProblems warns of ingestion partitions that forget idempotency keys early. A processor states the shortened
// window in the metadata of the partition's committed offset.
func (s *sight) keyProblems(warn adder) {
	short := make(map[int32]time.Duration)
	for _, stage := range s.stages {
		for p, offset := range stage.committed {
			_, text, _ := strings.Cut(offset.Metadata, " keys=")
			text, _, _ = strings.Cut(text, " ")
			if kept, err := time.ParseDuration(text); err == nil {
				short[p] = kept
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
