package sink

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

func TestBatchesFollowTheDatabasesSpeed(t *testing.T) {
	for _, c := range []struct {
		records int
		took    time.Duration
		want    int
	}{
		{atOnce, backlogTime / 4, 4 * atOnce},
		{8 * atOnce, 2 * backlogTime, 4 * atOnce},
		{backlogRecords, time.Hour, atOnce},
		{backlogRecords, backlogTime / 2, backlogRecords},
		{atOnce, 0, backlogRecords},
		{1, time.Second, atOnce},
	} {
		if got := nextBatch(c.records, c.took); got != c.want {
			t.Errorf("after %d records in %v: got %d, want %d", c.records, c.took, got, c.want)
		}
	}
}

// A transaction with more rows than a statement holds applies the last record of each key.
func TestLongTransactions(t *testing.T) {
	for name, start := range databases {
		t.Run(name, func(t *testing.T) {
			race.SkipShort(t)
			db, m := mustOpen(t, start(t)), viewerLikes(pairs.DefaultPairs)
			p, err := m.load(t.Context(), db, unwatched())
			if err != nil {
				t.Fatal(err)
			}
			p.Next = map[int32]int64{0: 0}
			rng := rand.New(rand.NewPCG(1, 2))
			liked := make(map[pairs.Row]bool)
			for range 2 {
				var changes []pairs.Row
				for range 4 * atOnce {
					r := pair(fmt.Sprint("viewer", rng.IntN(atOnce/5)), hostile[rng.IntN(len(hostile))])
					liked[r] = true
					if rng.IntN(2) == 0 {
						delete(liked, r)
						r = gone(r)
					}
					changes = append(changes, r)
				}
				work, err := m.changes(rows(1, changes...), &p)
				if parts := len(work.inParts()); err != nil || parts < 4 {
					t.Fatalf("got %d statements and %v, want two or more of each kind", parts, err)
				}
				if err := m.store(t.Context(), db, unwatched(), &p, work); err != nil {
					t.Fatal(err)
				}
			}
			(&kafka{TB: t}).holdsPairs(db, slices.Collect(maps.Keys(liked)))
		})
	}
}
