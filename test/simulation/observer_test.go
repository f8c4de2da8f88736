package simulation

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// If the observer missed these likes, the judge would take them for likes that were counted twice.
func TestLikesInAPartitionThatWasEmptyAtAPowerCut(t *testing.T) {
	t.Parallel()
	p := quiet()
	p.ingestionPartitions = 2
	p.interferences = []string{"cut-power"}
	story{plan: p, script: func(w *world) {
		like := func(partition int32) {
			if err := w.crowd.produce(&kgo.Record{Partition: partition, Value: []byte("cat")}); err != nil {
				t.Error(err)
			}
			w.crowd.account("cat", 1, true)
			time.Sleep(5 * time.Second)
		}
		w.start(1)
		like(0)
		w.rebuilt = true
		w.whileStopped(func() { w.loseEndsOf([]string{w.topics.Ingestion}, w.rand("cut", 0)) })
		like(1)
	}}.run(t)
}
