package spool_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/internal/spool"
)

// Whatever its memory, a Sorter returns what a stable sort returns, as often as it is asked.
func TestEqualsStableSort(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := spool.Sorter{Memory: rapid.IntRange(0, 200).Draw(t, "memory")}
		defer s.Close()
		var want [][2]string
		for range 2 {
			for range rapid.IntRange(0, 50).Draw(t, "records") {
				r := [2]string{rapid.StringMatching("[ab]{0,3}").Draw(t, "key"), rapid.StringN(0, 3, -1).Draw(t, "value")}
				want = append(want, r)
				if err := s.Add([]byte(r[0]), []byte(r[1])); err != nil {
					t.Fatal(err)
				}
			}
			slices.SortStableFunc(want, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
			var got [][2]string
			err := s.Each(func(key, value []byte) error {
				got = append(got, [2]string{string(key), string(value)})
				return nil
			})
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("got %q, %v; want %q", got, err, want)
			}
		}
	})
}
