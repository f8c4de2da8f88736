package window_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// leader drives a counter, and notes what it sends.
type leader struct {
	*window.Counter
	t       testing.TB
	store   *shelf
	finals  []window.Final
	running map[string]int64 // the last total that was sent
	packs   int
}

func newLeader(t testing.TB, memory int) *leader {
	first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
	l := &leader{Counter: window.NewCounter(first), t: t, store: newShelf(), running: map[string]int64{}}
	l.Limit(memory)
	return l
}

func (l *leader) makeRoom() {
	if !l.Full() {
		return
	}
	if l.packs++; !l.Pack() {
		l.t.Fatalf("the packed videos do not fit: they take %d bytes", l.Memory())
	}
}

func (l *leader) fold(batches [][]byte) {
	for _, b := range batches {
		if _, err := l.Fold(l.Next(), b); err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *leader) takeRunning(limit int) (ids []string) {
	running, err := l.TakeRunning(l.store, limit)
	if err != nil {
		l.t.Fatal(err)
	}
	return l.note(running)
}

func (l *leader) note(running []window.RunningCounts) (ids []string) {
	for _, r := range running {
		ids = append(ids, strings.Clone(r.ID))
		l.running[ids[len(ids)-1]] = r.Total
	}
	return ids
}

// publish publishes one chunk, if a pane is due, and folds batches while that is under way.
func (l *leader) publish(limit int, meanwhile [][]byte) {
	chunk, err := l.Plan(l.store, limit)
	if err != nil {
		l.t.Fatal(err)
	}
	if l.fold(meanwhile); chunk == nil {
		return
	}
	for _, p := range chunk.Panes {
		for _, f := range p.Finals {
			f.ID = strings.Clone(f.ID)
			l.finals = append(l.finals, f)
		}
	}
	l.note(chunk.Running)
	l.store.put(chunk)
	l.Apply(chunk)
}

// sums makes the batches of one ingestion partition.
type sums struct {
	*window.Combiner
	t testing.TB
}

func newSums(t testing.TB) sums {
	cfg := window.CombinerConfig{RepartitionPartitions: 1}
	return sums{window.NewCombiner(cfg, window.IngestionPosition{Identity: modelIdentity}), t}
}

func (s sums) add(p likes.Pane, id []byte, kind likes.Kind, count int64) {
	at := p.Start(modelPane).UnixMilli()
	if err := s.AddLikes(s.Next(), at, id, &likes.Headers{Kind: kind, Count: count}); err != nil {
		s.t.Fatal(err)
	}
}

func (s sums) flush() [][]byte { return s.Flush(1).Batches[0] }

// mixedIDs returns UUIDs, ids that only resemble them, and ids of all lengths with common prefixes.
func mixedIDs(rng *rand.Rand, n int) [][]byte {
	ids := uuids(n)
	for i := range ids {
		switch id := string(ids[i]); rng.IntN(8) {
		case 0:
			ids[i] = []byte(strings.ToUpper(string(ids[i/2])))
		case 1:
			ids[i] = []byte(id[:1+rng.IntN(len(id))])
		case 2:
			ids[i] = []byte(id[:35] + "g")
		case 3:
			ids[i] = []byte(strings.Repeat("/", rng.IntN(likes.MaxVideoID-len(id)+1)) + id)
		}
	}
	return ids
}

// The model has too few videos to fill a block. Here, a counter that packs must send what one without a limit sends,
// and must never claim that a video no longer waits whose total it has not sent.
func TestPackingChangesNoCount(t *testing.T) {
	race.SkipSlow(t)
	for seed := range uint64(12) {
		rng := rand.New(rand.NewPCG(seed, 0))
		ids, s := mixedIDs(rng, 1000), newSums(t)
		plain, packing := newLeader(t, 0), newLeader(t, 300_000)
		totals := []map[string]int64{{}} // by offset, the totals before it
		pane, turn := likes.Pane(rng.IntN(20)-10), 1+rng.IntN(300)
		for range 80 {
			if rng.IntN(15) == 0 && packing.DuePanes() < 2 {
				pane++
			}
			now := maps.Clone(totals[len(totals)-1])
			for range 1 + rng.IntN(300) {
				id, kind := ids[rng.IntN(len(ids))], likes.Kind(rng.IntN(4))
				n := []int64{1, 1, 1, 2, -1, 70_000}[rng.IntN(6)]
				if s.add(pane-likes.Pane(rng.IntN(10)/9), id, kind, n); kind != likes.Moved {
					now[string(id)] += n
				}
			}
			batches := s.flush()
			totals = append(totals, now)
			plain.fold(batches)
			packing.publish(1+rng.IntN(500), batches)
			packing.makeRoom()
			packing.takeRunning(rng.IntN(turn))
			packing.makeRoom()
			if got, want := packing.Memory(), packing.RecountedMemory(); got != want {
				t.Fatalf("seed %d: the counter reports %d bytes, but takes %d", seed, got, want)
			}
			for id := range totals[packing.Taken()] {
				sent := func(at map[string]int64) bool { return at[id] == packing.running[id] }
				if !slices.ContainsFunc(totals[packing.Taken():], sent) {
					t.Fatalf("seed %d: Taken() = %d, but the total of %s is older", seed, packing.Taken(), id)
				}
			}
		}
		for _, l := range []*leader{plain, packing} {
			for l.Due() || l.HasRunning() {
				l.publish(200, nil)
				l.takeRunning(200)
				l.makeRoom()
			}
		}
		if packing.Taken() != packing.Next() && (packing.takeRunning(1) != nil || packing.Taken() != packing.Next()) {
			t.Errorf("seed %d: nothing waits, but Taken() = %d of %d", seed, packing.Taken(), packing.Next())
		}
		packing.Pack()
		all := make([]window.Value, len(ids))
		for i, id := range ids {
			all[i] = window.Value{ID: string(id), Video: plain.store.videos[string(id)]}
		}
		for what, same := range map[string]bool{
			"final counts":       slices.Equal(plain.finals, packing.finals),
			"stores":             reflect.DeepEqual(plain.store.videos, packing.store.videos),
			"last sent totals":   maps.Equal(plain.running, packing.running),
			"open panes":         plain.String() == packing.String(),
			"counts of a resend": slices.Equal(plain.RunningOf(all), packing.RunningOf(all)),
		} {
			if !same {
				t.Errorf("seed %d: the %s differ", seed, what)
			}
		}
		if packing.packs < 3 || len(plain.finals) == 0 {
			t.Errorf("seed %d: only %d packs and %d final counts", seed, packing.packs, len(plain.finals))
		}
	}
}

// A counter that has packed videos can follow another's publication.
func TestFollowDropsPackedCounts(t *testing.T) {
	s, plain, packing := newSums(t), newLeader(t, 0), newLeader(t, 100_000)
	for pane := range likes.Pane(3) {
		for _, id := range uuids(500) {
			s.add(pane, id, likes.Clicked, 1)
		}
		batches := s.flush()
		plain.fold(batches)
		packing.fold(batches)
		packing.makeRoom()
	}
	for plain.Due() {
		plain.publish(100, nil)
		if packing.Follow(plain.Position()); packing.String() != plain.String() {
			t.Fatalf("at %+v, the follower has\n%v\nbut the leader has\n%v", plain.Position(), packing, plain)
		}
	}
}

// However many imported videos wait for their running counts, a like is in the next turn. The others still get theirs.
func TestImportWaitsForLikes(t *testing.T) {
	const turns, imported, limit = 30, 3000, 100
	s, l, ids := newSums(t), newLeader(t, 4<<20), uuids(turns*imported)
	for turn := range turns {
		liked := fmt.Sprint("cat ", turn)
		s.add(0, []byte(liked), likes.Clicked, 1)
		for _, id := range ids[turn*imported:][:imported] {
			s.add(0, id, likes.Imported, 1)
		}
		l.fold(s.flush())
		l.makeRoom()
		if taken := l.takeRunning(limit); !slices.Contains(taken, liked) || len(taken) != limit {
			t.Fatalf("turn %d has %d videos, want %d with %s", turn, len(taken), limit, liked)
		}
	}
	for l.HasRunning() {
		l.takeRunning(1000)
		l.makeRoom()
	}
	if len(l.running) != len(ids)+turns {
		t.Errorf("%d videos have got running counts, want %d", len(l.running), len(ids)+turns)
	}
}

// The manual says how many videos fit into the 61 MiB that one server has for them. This is a tenth of both.
func TestPackedVideosFit(t *testing.T) {
	race.SkipSlow(t)
	const limit = 61 << 20 / 10
	others := uuids(110_000)
	for _, id := range others {
		id[8] = '_'
	}
	for name, ids := range map[string][][]byte{"UUIDs": uuids(220_000), "other ids": others} {
		t.Run(name, func(t *testing.T) {
			var log [][]byte
			s := newSums(t)
			for some := range slices.Chunk(ids, 1000) {
				for _, id := range some {
					s.add(0, id, likes.Clicked, 1)
				}
				log = append(log, s.flush()...)
			}
			before, l := heap(), newLeader(t, limit)
			for b := range slices.Chunk(log, 1) {
				l.fold(b)
				l.makeRoom()
			}
			if !l.Pack() {
				t.Errorf("the packed videos take %d KiB, which leaves no room in %d KiB", l.Memory()>>10, limit>>10)
			}
			took := heap() - before
			if t.Logf("a video takes %d bytes", l.Memory()/len(ids)); took > limit*11/10 {
				t.Errorf("the counter takes %d KiB of the heap, but its limit is %d KiB", took>>10, limit>>10)
			}
			runtime.KeepAlive([]any{l, log, s})
		})
	}
}
