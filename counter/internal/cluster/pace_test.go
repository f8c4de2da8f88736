package cluster

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestPacer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, start := Pacer{Rest: 0.5, Fixed: time.Second}, time.Now()
		var began []float64
		for _, seconds := range []int{3, 1, 60, 3, 1} {
			err := p.Round(t.Context(), func() error {
				began = append(began, time.Since(start).Seconds())
				time.Sleep(time.Duration(seconds) * time.Second)
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second / 2) // preparing the next round counts as rest
		}
		if want := []float64{0, 4, 5.5, 70.5, 74.5}; !slices.Equal(began, want) {
			t.Errorf("the rounds began after %v seconds, want %v", began, want)
		}
	})
}
