package main

import (
	"math"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

const pane = 2 * time.Second

// starts returns instants on each day of a week, at different times of day, in a zone that is no whole hour from UTC.
func starts() []time.Time {
	first := time.Date(2026, 12, 29, 0, 7, 13, 0, time.FixedZone("", 19800))
	all := make([]time.Time, 7)
	for i := range all {
		all[i] = first.Add(time.Duration(i) * (27*time.Hour + 7*time.Second))
	}
	return all
}

// sum returns the past likes of all videos in the span that ends some time before the start.
func sum(start time.Time, span, before time.Duration) (likes float64) {
	for _, v := range videos {
		for at, count := range v.past(start, pane) {
			if age := start.Sub(at); age > before && age <= before+span {
				likes += float64(count)
			}
		}
	}
	return likes
}

func TestTheLiveLikesContinueThePast(t *testing.T) {
	race.SkipSlow(t)
	const span, devInterval = 30 * time.Minute, 500 * time.Millisecond
	for _, start := range starts() {
		live := float64(span / devInterval)
		for at := start; at.Sub(start) < span; at = at.Add(pause) {
			for _, l := range likesOf(videos, at, start, pause, devInterval) {
				live += float64(l.Count)
			}
		}
		if past := sum(start, span, 0); math.Abs(live/past-1) > 0.1 {
			t.Errorf("%v: %.0f likes before the start, and %.0f after it", start, past, live)
		}
	}
}

func TestAPeriodIsLikeTheOneBefore(t *testing.T) {
	race.SkipSlow(t)
	for _, start := range starts() {
		for _, span := range []time.Duration{day, 7 * day, 30 * day} {
			if change := sum(start, span, 0)/sum(start, span, span) - 1; math.Abs(change) > 0.5 {
				t.Errorf("%v: the last %v differ by %+.0f%%", start, span, 100*change)
			}
		}
	}
}

func TestThePastFillsEachBarOfTheCharts(t *testing.T) {
	for _, start := range starts() {
		end := start.Truncate(10 * pane)
		for bar, bars := range map[time.Duration]int{pane: 60, 10 * pane: 144, time.Hour: 168} {
			filled := map[int64]bool{}
			for at := range videos[0].past(start, pane) {
				filled[at.Truncate(bar).Unix()] = true
				if !at.Before(end) {
					t.Fatalf("%v: the likes at %v are in an open window", start, at)
				}
			}
			for i := range bars {
				if at := end.Truncate(bar).Add(-time.Duration(i+1) * bar); !filled[at.Unix()] {
					t.Fatalf("%v: the %v from %v have no likes", start, bar, at)
				}
			}
		}
	}
}
