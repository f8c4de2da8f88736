package query

import (
	"testing"
	"time"
)

// British Columbia stopped changing its clocks in 2026, which a host's rules may not know.
func TestZonesHaveCurrentRules(t *testing.T) {
	zone, err := ParseZone("america/vancouver")
	if err != nil {
		t.Fatal(err)
	}
	if got := time.Date(2026, time.December, 15, 0, 0, 0, 0, zone).UTC().Hour(); got != 7 {
		t.Errorf("December 15 begins at %d o'clock UTC, want 7", got)
	}
}
