package window_test

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"distributed-counter/processor/window"
)

// A successor of an earlier release reads the range of each lag again, and takes the watermark for the greatest event
// time. It must still send nothing for that range, whenever its predecessor dies.
func TestLagsHideNoRepeatThatTheWatermarkWouldExpire(t *testing.T) {
	cfg := window.CombinerConfig{
		RepartitionPartitions: 4, Keys: window.KeyConfig{Window: keyWindow * time.Millisecond, Most: 1000},
	}
	lagging := 0
	for seed := range uint64(100) {
		w := &keyWorld{rng: rand.New(rand.NewPCG(seed, 2)), clock: 1_000_000}
		task := window.NewCombiner(cfg, window.IngestionPosition{Identity: modelIdentity})
		have := make([]window.IngestionProgress, cfg.RepartitionPartitions)
		for range 100 {
			if w.rng.IntN(4) == 0 {
				w.clock += int64(w.rng.IntN(2 * keyWindow))
				task.AdvanceWatermark(w.clock)
			} else {
				w.produce()
				addKeyed(t, task, w.records)
			}
			for q, b := range lastBatches(t, task.FlushSparse(1)) {
				have[q] = window.IngestionProgress{Known: true, Watermark: b.Watermark, Next: b.To, Origin: b.Origin}
			}
			pos, resume, _ := window.Resume(modelIdentity, have, 0, 0)
			if resume == nil {
				continue
			}
			lagging++
			resuming := cfg
			resuming.Resume = resume
			successor := window.NewCombiner(resuming, pos)
			w.remember(successor, pos.Next)
			addKeyed(t, successor, w.records)
			if n := successor.Sums(); n > 0 {
				t.Fatalf("schedule %d: the successor has %d sums from offset %d on, want none", seed, n, pos.Next)
			}
		}
	}
	if lagging < 1000 {
		t.Errorf("%d commits left lags: too few to prove anything", lagging)
	}
}

// addKeyed adds the records that a combiner has not read yet.
func addKeyed(t *testing.T, c *window.Combiner, records []keyRecord) {
	t.Helper()
	for n := c.Next(); n < int64(len(records)); n++ {
		r := &records[n]
		err := c.AddLikes(n, r.at, []byte(r.video), r.headers())
		if errors.Is(err, window.ErrKeysFull) {
			t.Fatal(err)
		}
	}
}

// lastBatches returns the last batch of each repartition partition that a commit writes to.
func lastBatches(t *testing.T, commit window.Commit) map[int]window.Batch {
	t.Helper()
	last := make(map[int]window.Batch)
	for q, batches := range commit.Batches {
		for _, value := range batches {
			b, err := window.ParseBatch(value)
			if err != nil {
				t.Fatal(err)
			}
			last[q] = b
		}
	}
	return last
}

// A task that began at another program's offset knows no keys from before it. Neither may a task that resumes its work.
func TestResumeRemembersNoKeysBeforeTheFirstOffset(t *testing.T) {
	const first = 40
	origin := window.Origin{Topic: modelIdentity.From}
	for _, next := range []int64{first - 5, first, first + 5} {
		have := []window.IngestionProgress{{Known: true, Next: next, Origin: origin}}
		pos, _, _ := window.Resume(modelIdentity, have, first, 0)
		if got, want := newKeyCombiner(pos).KeysFrom(), min(first, next); got != want {
			t.Errorf("at offset %d, keys are read from offset %d, want %d", next, got, want)
		}
	}
}
