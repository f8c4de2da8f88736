package reach

import (
	"testing"
	"time"
)

// The link's only probe has waited for the end of an earlier outage.
func TestOneSlowTripDelaysNoStop(t *testing.T) {
	for waited, want := range map[time.Duration]bool{MissedAfter - step: false, MissedAfter: true} {
		k := &link{probing: true, heard: true, waited: waited, trips: []time.Duration{2 * step}}
		links := &Links{links: map[string]*link{"broker:9092": k}}
		if got := links.probeAll(); got != want {
			t.Errorf("lost after %v: %t, want %t", waited, got, want)
		}
	}
}
