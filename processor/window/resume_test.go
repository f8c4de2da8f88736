package window_test

import (
	"fmt"
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// Two repartition partitions have received the likes of one ingestion partition, each up to a different offset. Then
// the ingestion partition loses its last records, either before or after the task has read these records again. Each
// repartition partition gets the likes that it lacks, in a batch that continues its chain.
func TestResumeAfterLoss(t *testing.T) {
	videos := make([][]byte, 2) // one video for each repartition partition
	for i := 0; videos[0] == nil || videos[1] == nil; i++ {
		id := fmt.Appendf(nil, "v%d", i)
		videos[likes.Partition(id, 2)] = id
	}
	type read struct {
		move  int64 // where to continue reading; 0 means where the previous read ended
		to    int64 // the offset after the last record to read
		epoch int32
	}
	const unknown = window.NoEpoch
	for _, tt := range []struct {
		name  string
		next  [2]int64
		epoch [2]int32
		reads []read
		want  [2]uint64
	}{
		{"nothing is lost", [2]int64{100, 150}, [2]int32{0, 0}, []read{{0, 200, 0}}, [2]uint64{50, 25}},
		{"one repartition partition already has records that were written after the loss",
			[2]int64{200, 150}, [2]int32{1, 0}, []read{{120, 250, 1}}, [2]uint64{25, 65}},
		{"one repartition partition has records from after the loss, and the task reads nothing",
			[2]int64{200, 150}, [2]int32{1, 0}, []read{{120, 120, 0}}, [2]uint64{0, 0}},
		{"only a higher leader epoch reveals that records were lost",
			[2]int64{100, 150}, [2]int32{0, 0}, []read{{0, 120, 0}, {0, 125, 1}}, [2]uint64{13, 2}},
		{"records are lost after the task has read them",
			[2]int64{100, 110}, [2]int32{0, 0}, []read{{0, 115, 0}, {105, 105, 0}}, [2]uint64{8, 2}},
		{"records are lost after the task has met a record with an unknown epoch",
			[2]int64{100, 110}, [2]int32{0, 0}, []read{{0, 115, 0}, {0, 115, unknown}, {105, 105, unknown}},
			[2]uint64{8, 2}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			have := make([]window.IngestionProgress, 2)
			for q := range have {
				have[q] = window.IngestionProgress{Known: true, Next: tt.next[q], Origin: window.Origin{Topic: modelIdentity.From, Epoch: tt.epoch[q]}}
			}
			pos, resume, _ := window.Resume(modelIdentity, have, 0, 0)
			c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 2, Resume: resume}, pos)
			for _, r := range tt.reads {
				if r.move > 0 {
					c.Move(modelIdentity.From, r.move, r.epoch)
				}
				c.ReadEpoch(r.epoch)
				for at := c.Next(); at < r.to; at++ {
					if err := c.Add(at, 0, videos[at%2]); err != nil {
						t.Fatal(err)
					}
				}
			}
			for q, batches := range c.Flush(1).Batches {
				b, err := window.ParseBatch(batches[0])
				if err != nil || b.From != tt.next[q] {
					t.Fatalf("repartition partition %d: the batch begins at %d, want %d; %v", q, b.From, tt.next[q], err)
				}
				var got uint64
				for d := range b.Deltas() {
					got += d.Likes
				}
				if got != tt.want[q] {
					t.Errorf("repartition partition %d gets %d likes, want %d", q, got, tt.want[q])
				}
			}
		})
	}
}

// A repartition partition may have likes of an earlier ingestion topic, or none at
// all. Then it has no valid offset in the current ingestion topic, so reading begins at the start of that topic.
func TestResumeInAnotherIngestionTopic(t *testing.T) {
	known := func(topic byte, next, base int64) window.IngestionProgress {
		return window.IngestionProgress{Known: true, Watermark: 9000, Next: next, Origin: window.Origin{Topic: window.TopicID{topic}, Base: base, Epoch: 5}}
	}
	for _, tt := range []struct {
		name           string
		have           []window.IngestionProgress
		ok             bool
		next, chain    int64
		epoch          int32
		resuming, mark bool
	}{
		{"first start", make([]window.IngestionProgress, 2), false, 3, 0, window.NoEpoch, false, false},
		{"both repartition partitions have the same progress",
			[]window.IngestionProgress{known(1, 50, 10), known(1, 50, 10)}, true, 40, 50, 5, false, true},
		{"one repartition partition is behind the other",
			[]window.IngestionProgress{known(1, 50, 10), known(1, 45, 10)}, true, 35, 45, 5, true, true},
		{"one repartition partition has no batch",
			[]window.IngestionProgress{known(1, 50, 10), {}}, true, 3, 13, window.NoEpoch, true, false},
		{"both repartition partitions have likes of an earlier ingestion topic",
			[]window.IngestionProgress{known(9, 50, 10), known(9, 50, 10)}, true, 3, 50, window.NoEpoch, false, true},
		{"one repartition partition has likes of an earlier ingestion topic",
			[]window.IngestionProgress{known(9, 50, 10), known(1, 56, 47)}, true, 3, 50, window.NoEpoch, true, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			pos, resume, ok := window.Resume(modelIdentity, tt.have, 3, time.Second)
			if ok != tt.ok || ok && (pos.Next != tt.next || pos.Chain() != tt.chain || pos.Epoch != tt.epoch || pos.Resuming != tt.resuming || pos.Known != tt.mark) {
				t.Errorf("got %+v, place %d, %v, %v; want %+v", pos, pos.Chain(), resume, ok, tt)
			}
			if ok && (resume != nil) != tt.resuming {
				t.Errorf("got resumptions %+v, want resumptions: %v", resume, tt.resuming)
			}
		})
	}
}
