package pipeline

import (
	"fmt"
	"testing"

	"distributed-counter/internal/settings"
	"distributed-counter/processor/window"
)

// Even if all buffers and caches of a processor are full at the same time, they fit
// into its memory. This holds for any number of partitions.
func TestPartsFitIntoTheMemory(t *testing.T) {
	for _, mib := range []int{512, 2048, 16384} {
		for _, partitions := range []int{1, 3, 12, 100} {
			s, _, err := settings.Load([]string{
				fmt.Sprintf("COUNTER_MEMORY_MIB=%d", mib),
				fmt.Sprintf("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS=%d", partitions),
				fmt.Sprintf("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=%d", partitions),
			})
			if err != nil {
				t.Fatal(err)
			}
			m := divide(s)
			inC := m.cache + 2*partitions*m.writeBuffer
			inGo := partitions*(m.keys+2*m.writeBack+m.pipeline.Sums*sumBytes+m.pipeline.Transaction*transactionOverhead) + int(m.pipeline.Fetches) + m.pipeline.Videos
			if total := mib << 20; inC+int(m.limit) > total || inGo > int(m.limit)*9/10 {
				t.Errorf("%d MiB, %d partitions: the parts do not fit: %d MiB in C, and in Go %d MiB with a limit of %d MiB", mib, partitions, inC>>20, inGo>>20, m.limit>>20)
			}
			if m.keys/window.KeyBytes < 1000 {
				t.Errorf("%d MiB, %d partitions: room for %d keys, want at least 1000", mib, partitions, m.keys/window.KeyBytes)
			}
		}
	}
}
