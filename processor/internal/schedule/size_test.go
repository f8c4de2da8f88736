package schedule

import (
	"testing"
	"time"
)

// perByte is the time to send a byte at 100 MB a second.
const perByte = 10 * time.Nanosecond

// The size of a turn settles at what can be made and sent in turnTime.
func TestTurnSize(t *testing.T) {
	for _, tt := range []struct {
		name string
		own  func(bytes int) time.Duration
		want int
	}{
		{"the task is quick", func(int) time.Duration { return 0 }, 5_000_000},
		{"the task takes a quarter of the sending's time",
			func(bytes int) time.Duration { return time.Duration(bytes) * perByte / 4 }, 4_000_000},
		{"the task always takes a second", func(int) time.Duration { return time.Second }, 2_500_000},
	} {
		var s turnSize
		for range 10 {
			s.done(s.limit(), time.Duration(s.limit())*perByte, tt.own(s.limit()))
		}
		if got := s.limit(); got != tt.want {
			t.Errorf("%s: turns have %d bytes, want %d", tt.name, got, tt.want)
		}
	}
}

// Slow replicas add 30 ms to each transaction, and a slow disk adds a second. Smaller turns would not help.
func TestTurnsDoNotVanish(t *testing.T) {
	var s turnSize
	for range 100 {
		s.done(s.limit(), 30*time.Millisecond+time.Duration(s.limit())*perByte, time.Second)
	}
	if got := s.limit(); got < smallTurn/2 {
		t.Errorf("turns have %d bytes, want at least %d", got, smallTurn/2)
	}
}

// Videos that are in no cache take twenty times as long to look up as to send. Folding must not wait for long turns.
func TestLookUpsShortenTurns(t *testing.T) {
	for factor, want := range map[int]int{4: 1_000_000, 20: smallTurn} {
		s := turnSize{looksUp: true}
		for range 10 {
			sending := time.Duration(s.limit()) * perByte
			s.done(s.limit(), sending, time.Duration(factor)*sending)
		}
		if got := s.limit(); got != want {
			t.Errorf("with a factor of %d, turns have %d bytes, want %d", factor, got, want)
		}
	}
}
