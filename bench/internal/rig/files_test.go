package rig

import "testing"

// A gateway answers 503 to any client beyond these numbers, which ends a benchmark.
func TestCrowdFitsIntoTheGateway(t *testing.T) {
	for limit, want := range map[uint64]int{600: 100, 1024: 384, 2048: 768, 20_000: 18_464} {
		if got := clientsWithin(limit); got != want {
			t.Errorf("a limit of %d files allows %d clients, want %d", limit, got, want)
		}
	}
}
