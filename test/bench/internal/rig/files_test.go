package rig

import "testing"

// A crowd must fit both into the benchmark's files and into the gateway, which answers 503 to further clients.
func TestCrowdFitsIntoTheOpenFiles(t *testing.T) {
	for _, tc := range []struct {
		limit         uint64
		sockets, want int
	}{
		{600, 1, 100},
		{1024, 1, 384},
		{2048, 1, 768},
		{20_000, 1, 18_464},
		{1024, 2, 262},
		{20_000, 2, 9750},
	} {
		if got := clientsWithin(tc.limit, tc.sockets); got != tc.want {
			t.Errorf("%d files allow %d clients with %d sockets each, want %d", tc.limit, got, tc.sockets, tc.want)
		}
	}
}
