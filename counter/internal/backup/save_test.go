package backup

import (
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"distributed-counter/counter/internal/parcels"
)

func TestPruneSparesTheLastBackupBeforeALoss(t *testing.T) {
	type night struct{ pairs, other int64 }
	for name, tc := range map[string]struct {
		nights []night
		left   []int
	}{
		"growth":           {[]night{{10, 0}, {20, 0}, {50, 0}, {99, 0}}, []int{2, 3}},
		"half is gone":     {[]night{{80, 20}, {80, 20}, {40, 10}, {40, 10}}, []int{2, 3}},
		"a few are gone":   {[]night{{9, 0}, {0, 0}, {0, 0}}, []int{1, 2}},
		"lost pairs":       {[]night{{130, 0}, {134, 0}, {9, 125}, {10, 125}, {11, 125}, {12, 125}}, []int{1, 4, 5}},
		"lost totals":      {[]night{{0, 500}, {0, 510}, {0, 3}, {0, 4}, {0, 5}}, []int{1, 3, 4}},
		"two losses":       {[]night{{134, 0}, {40, 0}, {9, 0}, {9, 0}, {9, 0}}, []int{0, 1, 3, 4}},
		"a loss is mended": {[]night{{134, 0}, {9, 0}, {9, 0}, {9, 0}, {134, 0}}, []int{3, 4}},
	} {
		folder := t.TempDir()
		pathOf := func(day int) string {
			return filepath.Join(folder, time.Unix(0, 0).UTC().AddDate(0, 0, day).Format(datedName))
		}
		for day, n := range tc.nights {
			s := Summary{Fleet: []parcels.FleetName{{}}, Pairs: n.pairs, Other: big.NewInt(n.other), File: pathOf(day)}
			text := fmt.Sprintf("%s\t1\t{\"fleet\":[\"000000000000\"]}\n%sother\tcat\t%d\n",
				magic, strings.Repeat("pair\tann\tcat\t0\n", int(n.pairs)), n.other)
			if err := os.WriteFile(s.File, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := s.Prune(2); err != nil {
				t.Fatal(err)
			}
		}
		var left []int
		for day := range tc.nights {
			if _, err := os.Stat(pathOf(day)); err == nil {
				left = append(left, day)
			}
		}
		if !slices.Equal(left, tc.left) {
			t.Errorf("%s: the backups of the nights %v are left, want %v", name, left, tc.left)
		}
	}
}
