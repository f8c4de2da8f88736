package pipeline_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// After a burst of likes, nothing else comes. The running counts include all likes, and
// each window's final count appears once and on time.
func TestLikesBecomeCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := pipelinetest.Reader(kafka, append(cfg.Topics.Aggregations[:], cfg.Topics.Live)...)
		for i := range 10 {
			kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "cat%d", i%3)})
		}
		total := make(map[likes.VideoID]uint64) // the total in each video's latest running counts
		finals := make(map[string][]uint64)     // by type and video
		kafkatest.Poll(t, cl, 12*time.Minute, func(r *kgo.Record) {
			if r.Topic == cfg.Topics.Live {
				l, err := likes.ParseRunningCounts(r.Value)
				if err != nil {
					t.Error(err)
				}
				total[l.Video] = uint64(l.Total)
				return
			}
			f, err := likes.ParseFinal(r.Value)
			if err != nil {
				t.Error(err)
			}
			finals[f.Type+" "+string(f.Video)] = append(finals[f.Type+" "+string(f.Video)], f.Count)
			if late := time.Since(f.End); late < cfg.Grace || late > cfg.Grace+cfg.IdleAfter+2*time.Second {
				t.Errorf("%s came %v after its window's end, want %v to %v",
					r.Value, late, cfg.Grace, cfg.Grace+cfg.IdleAfter+2*time.Second)
			}
		})
		for i, want := range []uint64{4, 3, 3} {
			id := fmt.Sprintf("cat%d", i)
			if got := total[likes.VideoID(id)]; got != want {
				t.Errorf("running total of %s: %d, want %d", id, got, want)
			}
			for _, w := range likes.Windows {
				if got := finals[w.Name+" "+id]; !slices.Equal(got, []uint64{want}) {
					t.Errorf("final %s counts of %s: %v, want a single count of %d", w.Name, id, got, want)
				}
			}
		}
		stop()
	})
}
