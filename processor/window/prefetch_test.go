package window_test

import (
	"reflect"
	"testing"
)

func TestPrefetchChangesNothing(t *testing.T) {
	ids := append(uuids(10_000), []byte("a"), nil, []byte("a"))
	plain, prefetching := benchCombiner(), benchCombiner()
	for range 2 { // the second time, the videos point to sums that are gone
		for i, id := range ids {
			if n := prefetching.Prefetch(len(ids)-i, func(j int) []byte { return ids[i+j] }); n < 1 || n > len(ids)-i {
				t.Fatalf("it has taken %d of %d ids", n, len(ids)-i)
			}
			_, _ = plain.Add(plain.Next(), 60_000, id), prefetching.Add(prefetching.Next(), 60_000, id)
		}
		if !reflect.DeepEqual(plain.Flush(3), prefetching.Flush(3)) {
			t.Fatal("the commits differ")
		}
	}
}
