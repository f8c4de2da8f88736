package books

import "testing"

func TestWhenPairsLookLost(t *testing.T) {
	for _, tc := range []struct {
		share, pairs int64
		lost         bool
	}{
		{0, 0, false}, {5, 50, false}, {4, 3, false}, {1000, 985, false}, {1e6, 1e6 - 999, false},
		{1, 0, true}, {9, 4, true}, {45, 30, true}, {283, 162, true}, {1e6, 1e6 - 1000, true},
	} {
		var b Balance
		b.Add(Account{Share: 1e9, Erased: true})
		if b.Add(Account{Share: tc.share, Pairs: tc.pairs}); b.Lost() != tc.lost {
			t.Errorf("%+v: got %v", tc, b.Lost())
		}
	}
}
