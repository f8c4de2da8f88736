//go:build cgo

package pairrocks

import (
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"testing"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
)

// randomRows returns n rows of some viewers, of which viewer 0 has very many. A tenth of the rows do not exist.
func randomRows(r *rand.Rand, n, viewers int) (rows []pairs.Row) {
	for range n {
		row := pairs.Row{Viewer: fmt.Sprint("v", r.IntN(viewers)*min(r.IntN(20), 1)), Video: fmt.Sprint(r.IntN(400))}
		if r.IntN(10) > 0 {
			row.Exists, row.At = true, r.Int64N(1000)
		}
		if r.IntN(50) == 0 {
			row.Video = ""
		}
		rows = append(rows, row)
	}
	return rows
}

// A store answers alike without a filter, while that is filled, with it, and once it has outgrown it.
func TestFilterHidesNothing(t *testing.T) {
	const viewers = 1000
	f, r, o := inFolder(t, pairstore.Config{Memory: 8 << 10}), rand.New(rand.NewPCG(1, 2)), oracle{}
	s, seen := open(t, f, 0).(*rocksStore), map[string]int{}
	defer func() { must(t, s.Close()) }()
	for step := range 110 {
		if step == 30 {
			must(t, s.Close())
			s = open(t, f, 0).(*rocksStore)
		}
		rows := randomRows(r, busyRows-10+r.IntN(100), viewers)
		must(t, s.Apply(rows, pairstore.Head{Next: 1}))
		o.apply(rows)
		switch filter := s.filtering.filter; {
		case filter == nil && step > 75:
			seen["outgrown"]++
		case filter != nil && filter.next != nil:
			seen["partial"]++
		case filter != nil:
			seen["whole"]++
		}
		if step%10 != 0 && step != 31 {
			continue
		}
		asked, owned := append(randomRows(r, 100, viewers), rows...), map[string]int{}
		for key := range o {
			if !key.IsTally() {
				owned[key.Viewer]++
			}
			if r.IntN(100) == 0 {
				asked = append(asked, key)
			}
		}
		checkReads(t, s, o, asked)
		for viewer, n := range owned {
			if most := s.MostPairs(viewer); most < n {
				t.Fatalf("step %d: %s has %d pairs, but at most %d", step, viewer, n, most)
			}
		}
	}
	if len(seen) < 3 {
		t.Errorf("the filter was only %v", seen)
	}
}

func TestFilterRulesOutMostNewRows(t *testing.T) {
	s, r := open(t, inFolder(t, pairstore.Config{Memory: 1 << 20}), 0).(*rocksStore), rand.New(rand.NewPCG(1, 2))
	defer s.Close()
	must(t, s.Apply(randomRows(r, busyRows-1, 5000), pairstore.Head{}))
	if s.MostPairs("ann") != math.MaxInt {
		t.Error("a quiet store has a filter")
	}
	must(t, s.Apply(randomRows(r, 50_000, 5000), pairstore.Head{}))
	var rows []pairs.Row
	for i := range 1000 {
		rows = append(rows, pairs.Row{Viewer: fmt.Sprint("new", i), Video: "cat"})
	}
	keys := keysOf(rows)
	if s.dropLacking(keys); len(keys.places) > 50 || s.MostPairs("v1") >= 100 {
		t.Errorf("RocksDB is asked for %d of 1000 new rows, and v1 may have %d pairs", len(keys.places), s.MostPairs("v1"))
	}
}

// The filters take their memory from the cache, and never more than half, also while more stores are opened.
func TestFiltersShareTheCache(t *testing.T) {
	const memory = 1 << 20
	f, r := inFolder(t, pairstore.Config{Memory: memory}), rand.New(rand.NewPCG(1, 2))
	var stores []*rocksStore
	for p := range int32(3) {
		stores = append(stores, open(t, f, p).(*rocksStore))
		for _, s := range append(stores[p:], stores...) {
			must(t, s.Apply(randomRows(r, busyRows, 10), pairstore.Head{}))
			taken := 0
			for _, s := range stores {
				taken += len(s.memory)
			}
			if cache := int(f.shared.cache.GetCapacity()); cache+taken != memory/2 || cache < taken {
				t.Fatalf("the cache has %d bytes, and the filters %d", cache, taken)
			}
		}
	}
	for _, s := range stores {
		if s.filtering.filter == nil {
			t.Error("a busy store has no filter")
		}
		must(t, s.Close())
	}
	if f.filters != 0 {
		t.Errorf("closed stores keep %d bytes", f.filters)
	}
}

// A reader finds each row whose Apply has returned, while filters come and go.
func TestFilterBesideAReader(t *testing.T) {
	s, r := open(t, inFolder(t, pairstore.Config{Memory: 1 << 20}), 0).(*rocksStore), rand.New(rand.NewPCG(1, 2))
	defer s.Close()
	written := make(chan pairs.Row, 100)
	var reader sync.WaitGroup
	reader.Go(func() {
		for row := range written {
			for range 20 {
				got := []pairs.Row{name(row)}
				if err := s.Lookup(got); err != nil || got[0] != row || s.MostPairs(row.Viewer) < 1 {
					t.Errorf("got %+v, %v, want %+v", got, err, row)
				}
			}
		}
	})
	for i := range 60 {
		row := pairs.Row{Viewer: fmt.Sprint("ann", i), Video: "cat", Exists: true, At: 1}
		must(t, s.Apply(append(randomRows(r, busyRows, 1000), row), pairstore.Head{}))
		if written <- row; i%20 == 19 {
			s.dropFilter()
		}
	}
	close(written)
	reader.Wait()
}
