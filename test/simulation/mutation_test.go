package simulation

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// mutant is a processor with a deliberate mistake that the design rules out: for
// example, its requests are changed on the way, or its store is written to from
// outside. The invariants must catch each mistake. Without the mistake, the same story must
// pass. A simulation that does not find these mistakes proves nothing.
type mutant struct {
	story  story
	mutate func(w *world) func(*life, *frame)
	// sign is text that one of the violations must contain.
	sign string
}

func (m mutant) run(t *testing.T) {
	race.SkipSlow(t)
	m.story.run(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(m.story.plan)
		w.mutate = m.mutate(w)
		verdict := m.story.judge(w)
		caught := false
		for _, v := range verdict {
			caught = caught || strings.Contains(v, m.sign)
		}
		if !caught {
			t.Errorf("the judge did not notice the mistake: the verdict is %q, want a violation with %q", verdict, m.sign)
			return
		}
		t.Logf("caught: %s", verdict[0])
	})
}

// crash returns the story of a processor that is killed at a step of its first
// publication, which has several chunks. Before the processor restarts, its
// store suffers the given fault.
func crash(how storeFault, at func(w *world) *trigger) story {
	p := quiet()
	p.chunkRecords = 1
	return story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			for i := range 6 {
				w.crowd.post(fmt.Sprintf("cat-%d", i))
			}
			h := w.hosts[0]
			t := at(w)
			t.fire = func() { h.kill(restart{store: how}) }
			h.life().wire.add(t)
			w.until(14 * time.Second)
			if h.life() != nil {
				w.addViolation("the processor was not killed")
			}
			h.start()
			w.until(20 * time.Second)
		},
	}
}

func betweenChunks(w *world) *trigger { return &trigger{match: requests{"", w.publishes}.nth(1)} }
func beforeEndTxn(w *world) *trigger  { return &trigger{match: w.endsPublication()} }

// In this mutant, the store applies a publication before the publication is committed.
func TestMutationStoreBeforeCommit(t *testing.T) {
	t.Parallel()
	mutant{
		story: crash(keepStores, beforeEndTxn),
		sign:  "I1",
		mutate: func(w *world) func(*life, *frame) {
			return func(l *life, f *frame) {
				if f.from("count") {
					w.rewrite(f, func(batch []*written) bool { w.storeEarly(l, batch); return false })
				}
			}
		},
	}.run(t)
}

// storeEarly applies a publication to the store while the publication is still
// on its way to the changelog.
func (w *world) storeEarly(l *life, batch []*written) {
	var b state.WriteBatch
	var head *state.Head
	for _, r := range batch {
		switch {
		case r.topic != w.topics.Changelog || len(r.value) == 0:
			return // not the changelog, or a barrier
		case string(r.key) == "\x00p":
			pos, err := window.ParsePosition(r.value)
			if err != nil {
				panic(err)
			}
			next := w.cluster.PartitionInfo(r.topic, r.partition).HighWatermark + int64(len(batch))
			head = &state.Head{Position: pos, HasPosition: true, Changelog: next}
		default:
			v, err := window.ParseVideo(r.value)
			if err != nil {
				panic(err)
			}
			b.Put(string(r.key), &v, v.Newest)
		}
	}
	l.mu.Lock()
	s := l.open[0]
	l.mu.Unlock()
	if head == nil || s == nil {
		return
	}
	b.SetHead(*head)
	if err := s.Store.Apply(&b); err != nil && l.isRunning() {
		panic(err)
	}
}

// positionsBecome returns a mutation that changes each position that COUNT writes in the
// middle of a publication.
func positionsBecome(change func(w *world, p *window.Position)) func(w *world) func(*life, *frame) {
	return func(w *world) func(*life, *frame) {
		return func(_ *life, f *frame) {
			if !f.from("count") {
				return
			}
			w.rewrite(f, func(batch []*written) (changed bool) {
				for _, r := range batch {
					if r.topic != w.topics.Changelog || string(r.key) != "\x00p" {
						continue
					}
					p, err := window.ParsePosition(r.value)
					if err != nil {
						panic(err)
					}
					if p.Cursor != "" {
						change(w, &p)
						r.value, changed = p.Append(nil), true
					}
				}
				return changed
			})
		}
	}
}

// newest returns the progress of the ingestion partitions at the end of the
// repartition topic. The observer may be a record or two behind the processor,
// so newest waits for the observer first.
func (w *world) newest() window.Progress {
	w.observer.upTo(topicPartition{w.topics.Repartition, 0}, w.cluster.PartitionInfo(w.topics.Repartition, 0).HighWatermark)
	o := recountRepartition(w.observer.snapshot(), w.topics.Repartition, w.plan.pane)
	p := window.Progress{Frontier: likes.Pane(o.frontier[0])}
	for _, m := range o.progress[0] {
		p.Ingestion = append(p.Ingestion, window.IngestionProgress{Known: m.known, Watermark: m.watermark, Next: m.next})
	}
	return p
}

// In this mutant, a position holds the newest watermarks. A correct position holds the watermarks that were
// current at its replay offset.
func TestMutationReplayWithNewestWatermarks(t *testing.T) {
	t.Parallel()
	mutant{
		story: crash(emptyStores, betweenChunks),
		sign:  "I5",
		mutate: positionsBecome(func(w *world, p *window.Position) {
			newest := w.newest()
			p.At.Frontier = newest.Frontier
			for i := range p.At.Ingestion {
				// Change only the watermark. If the field Next were changed too, the processor would notice a gap in
				// the chain at once.
				p.At.Ingestion[i].Watermark = newest.Ingestion[i].Watermark
			}
		}),
	}.run(t)
}

// In this mutant, the replay offset lies beyond the likes of the pane that is being published.
// A replay therefore misses these likes, and the unpublished part of the pane is lost.
func TestMutationReplayBehindThePane(t *testing.T) {
	t.Parallel()
	mutant{
		story: crash(emptyStores, betweenChunks),
		sign:  "I1",
		mutate: positionsBecome(func(w *world, p *window.Position) {
			p.At = w.newest()
			p.Replay = w.cluster.PartitionInfo(w.topics.Repartition, 0).HighWatermark
		}),
	}.run(t)
}

// In this mutant, an active task hangs between two chunks of a publication, and its successor does
// not fence it. Each process has a transactional id of its own, so no transaction is refused.
func TestMutationNoFence(t *testing.T) {
	t.Parallel()
	s := zombie()
	m := mutant{
		story: s,
		sign:  "I3",
		mutate: func(w *world) func(*life, *frame) {
			return func(l *life, f *frame) { suffixTransactionalID(f, w.topics.Changelog, "@"+l.h.name) }
		},
	}
	m.run(t)
}
