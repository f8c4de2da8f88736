package main

import (
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
)

func TestLedgerTimesEachLikeUntilItsTotal(t *testing.T) {
	l := new(ledger)
	at := time.UnixMilli
	see := func(video int, total, ms, missing int64) {
		t.Helper()
		if err := l.see(video, total, at(ms)); err != nil || l.missing() != missing {
			t.Fatalf("got %v and %d missing likes, want %d", err, l.missing(), missing)
		}
	}
	l.send(0, at(0), true) // before the period
	l.send(0, at(10), false)
	l.send(0, at(20), true)
	l.send(firstQuiet, at(20), true)
	see(0, 2, 30, 2)
	see(0, 3, 70, 1)
	see(firstQuiet, 1, 920, 0)
	if got, want := l.delay(at(10), at(30), isBusy), (delay{1, 50, 50}); got != want {
		t.Errorf("busy: got %#v, want %#v", got, want)
	}
	if got, want := l.delay(at(10), at(30), isQuiet), (delay{1, 900, 900}); got != want {
		t.Errorf("quiet: got %#v, want %#v", got, want)
	}
	for _, wrong := range []int64{2, 4} {
		if l.see(0, wrong, at(999)) == nil {
			t.Errorf("the total %d was accepted after all 3 likes had shown", wrong)
		}
	}
}

func TestSustainedRateHoldsAcrossAPane(t *testing.T) {
	p99 := map[int]int64{10: 100, 20: 300, 30: 800, 40: 2000, 50: 9000}
	s := series{rates: []int{10, 20, 30, 40, 50, 60}, sustain: true}
	var tried []int
	rows, err := s.climb(func(rate int, awaitPane bool) (row, error) {
		tried = append(tried, rate)
		r := row{Who: ours, Sent: float64(rate - 1), AwaitedPane: awaitPane, Gateway: &gatewayRow{All: delay{P99: p99[rate]}}}
		r.All.P99 = p99[rate] * 2 / 3 // in Kafka
		if awaitPane {
			r.Finals = 1
			r.Gateway.All.P99 *= 2
		}
		return r, nil
	})
	if want := []int{10, 20, 30, 40, 50, 30, 20}; err != nil || !slices.Equal(tried, want) {
		t.Errorf("got %v and the rates %v, want %v", err, tried, want)
	}
	if got := rows.sustained(ours).Sent; got != 19 {
		t.Errorf("got the sustained rate %v, want the 19 that were sent", got)
	}
}

func TestShortRowsAvoidPanes(t *testing.T) {
	for _, tc := range []struct{ now, span, want int64 }{{10, 14, 10}, {51, 14, 51}, {52, 14, 70}, {67, 1, 70}, {30, 60, 30}} {
		if got := betweenPanes(time.Unix(tc.now, 0), time.Duration(tc.span)*time.Second).Unix(); got != tc.want {
			t.Errorf("%+v: got %d", tc, got)
		}
	}
}

func TestWideRowsMeetTheEndOfAMinuteAlone(t *testing.T) {
	for now, want := range map[int64]int64{0: 60, 19: 60, 21: 120, 240: 360} {
		if got := nextPaneEnd(time.Unix(now, 0)).Unix(); got != want {
			t.Errorf("at %d: got %d, want %d", now, got, want)
		}
	}
}

func TestRowsWithAPaneMeetTheEndOfTenMinutes(t *testing.T) {
	for now, want := range map[int64]int64{0: 600, 519: 600, 521: 1200, 1100: 1200} {
		if got := nextWindowEnd(time.Unix(now, 0)).Unix(); got != want {
			t.Errorf("at %d: got %d, want %d", now, got, want)
		}
	}
}

func TestRecoveryEndsWithTheLastLateLikes(t *testing.T) {
	race.SkipSlow(t)
	l := new(ledger)
	for video, ms := range [][2]int64{{10_000, 40_000}, {61_500, 65_500}, {70_000, 70_100}} {
		l.send(video, time.UnixMilli(ms[0]), true)
		if err := l.see(video, 1, time.UnixMilli(ms[1])); err != nil {
			t.Fatal(err)
		}
	}
	want := recovery{Worst: 30 * time.Second, FreshAfter: 6 * time.Second}
	if got := l.recovery(time.Unix(0, 0), time.Unix(60, 0)); *got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
