package window_test

import (
	"fmt"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A combiner sums the likes of ingestion partition 0. A counter folds what the
// combiner wrote, and publishes each minute once it is over. A slice stands for
// Kafka, and each append to the slice stands for a transaction.
func Example() {
	identity := window.Identity{Group: "example", Pane: time.Minute}
	combiner := window.NewCombiner(
		window.CombinerConfig{RepartitionPartitions: 1, Grace: 5 * time.Second},
		window.IngestionPosition{Identity: identity})
	var repartition [][]byte // the records of the repartition topic, which has one partition
	commit := func() {
		repartition = append(repartition, combiner.Flush(1).Batches[0]...)
	}

	store := newShelf()
	counter := window.NewCounter(window.Position{
		Identity: identity, Published: likes.Never, At: window.Progress{Frontier: likes.Never}})
	step := func() {
		for counter.Next() < int64(len(repartition)) {
			if _, err := counter.Fold(counter.Next(), repartition[counter.Next()]); err != nil {
				panic(err)
			}
		}
		for {
			chunk, err := counter.Plan(store, 1000)
			if err != nil {
				panic(err)
			}
			if chunk == nil {
				break
			}
			for _, p := range chunk.Panes {
				for _, f := range p.Finals {
					fmt.Printf("final: %s has %v in the %s that ends with minute %d\n",
						f.ID, f.Count, likes.Windows[f.Window].Name, p.Pane)
				}
			}
			store.put(chunk) // a processor first writes the chunk to Kafka, in one transaction
			counter.Apply(chunk)
		}
		if counter.HasRunning() {
			running, err := counter.TakeRunning(store, 100)
			if err != nil {
				panic(err)
			}
			for _, r := range running {
				fmt.Printf("running: %s has %v in minute %d\n", r.ID, r.Counts[0], r.Pane)
			}
		}
	}

	minute := time.Minute.Milliseconds()
	combiner.Add(0, 2*minute, []byte("cat"))
	combiner.Add(1, 2*minute+1, []byte("cat"))
	commit()
	step()

	combiner.Add(2, 2*minute+30_000, []byte("cat"))
	commit()
	step()

	combiner.AdvanceWatermark(3*minute + 5_000) // nothing more came: the minute and its grace are over
	commit()
	step()

	// Output:
	// running: cat has 2 in minute 2
	// running: cat has 3 in minute 2
	// final: cat has 3 in the 1min that ends with minute 2
}
