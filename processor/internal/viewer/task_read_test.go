package viewer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
)

func TestReadWithAReceiptNamesTheLimit(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.stage.Viewers.PerHour = 2
		end := time.Now().Truncate(time.Hour).Add(time.Hour)
		s.handled(intent("ann", "+ant", pairs.ServerHeader, ""), intent("ann", "+bee", pairs.ServerHeader, ""),
			intent("ann", "+cat"), intent("ann", "+dog"), intent("ann", "+eel"))
		s.wantLiked("ann", "ant", "bee", "cat", "dog")
		s.Want("dropped", s.committed().Dropped.Hourly, 1)
		limit := func(next int64, video string) *pairs.Limit {
			a, code := s.ask(pairs.Query{Viewer: "ann", Next: next, Videos: []string{video}})
			s.Want("status", code, 200)
			return a.Limit
		}
		s.Want("limit", limit(5, "eel"), &pairs.Limit{Likes: 2, Until: end.UnixMilli()})
		s.Want("limit with a like that counts", limit(5, "dog") == nil, true)
		s.Want("limit without a receipt", limit(0, "eel") == nil, true)
		time.Sleep(time.Until(end) + limitLingers + time.Second)
		s.Want("limit in the next hour", limit(5, "eel") == nil, true)

		full := pairs.Row{Viewer: "ann", Exists: true, Pairs: pairs.MaxPairs}
		s.Must(s.task.store.Apply([]pairs.Row{full}, s.task.store.Head()))
		s.handled(intent("ann", "+eel", pairs.ServerHeader, ""))
		s.Want("limit", limit(6, "eel"), &pairs.Limit{Likes: pairs.MaxPairs})
		s.Want("dropped", s.committed().Dropped.Total, 1)
	})
}

// scanned is a store that counts its scans.
type scanned struct {
	pairstore.Store
	scans int
}

func (s *scanned) Likes(viewer, after string, see func(pairs.Row) bool) error {
	s.scans++
	return s.Store.Likes(viewer, after, see)
}

func TestPagesHaveTheWholeList(t *testing.T) {
	for n, mostScans := range map[int]int{0: 1, 1000: 5, longList + 1: 2, readAhead + 500: 4} {
		store, err := pairstore.NewMemory().Open(0)
		if err != nil {
			t.Fatal(err)
		}
		counted, random := &scanned{Store: store}, rand.New(rand.NewPCG(1, 2))
		v := view{
			store: counted, lists: newLongLists(), closed: []pairs.Closed{{Video: "7"}},
			erasing: pairs.Erasures{{Viewer: "ann", Until: 0, Liked: true}},
		}
		var want []pairs.Liked
		add := func(video string, at int64) {
			rows := []pairs.Row{{Viewer: "ann", Video: video, At: at, Exists: true}}
			if err := store.Apply(rows, pairstore.Head{}); err != nil {
				t.Fatal(err)
			}
			if v.lists.forget(rows); video != "7" && at > 0 {
				want = append(want, pairs.Liked{Video: video, At: at})
			}
		}
		check := func() {
			var got []pairs.Liked
			for q := (pairs.Query{Viewer: "ann", Limit: pairs.MaxCheck}); ; q.After = &got[len(got)-1] {
				page, more, err := v.page(t.Context(), &q)
				if got = append(got, page...); err != nil || more && len(page) != q.Limit {
					t.Fatalf("a page has %d likes, although more follow: %v", len(page), err)
				}
				if !more {
					break
				}
			}
			if slices.SortFunc(want, newestFirst); !slices.Equal(got, want) {
				t.Errorf("the pages have %d likes, which differ from the %d of the list", len(got), len(want))
			}
		}
		for i := range n {
			add(fmt.Sprint(i), random.Int64N(100))
		}
		if check(); counted.scans > mostScans {
			t.Errorf("%d likes take %d scans, want at most %d", n, counted.scans, mostScans)
		}
		add("imported", 50)
		check()
	}
}
