// Package race lets tests leave out what the race detector would make too slow.
package race

import (
	"runtime"
	"testing"
)

// SkipSlow skips a test if the race detector is on. It is for tests that the detector
// makes five to ten times slower: those in which hours of fake time pass, and those
// that run many cases. The command "make test" runs these tests once more without the
// detector, except the tests of package simulation: these are run by "make simulate".
func SkipSlow(t *testing.T) {
	t.Helper()
	if Enabled {
		t.Skip("too slow under the race detector: runs without it")
	}
}

// OneThread runs all goroutines on one thread if the race detector is on. Packages with many timers
// under fake time call it in TestMain: the detector can crash if two threads fire such timers at the
// same instant (https://go.dev/issue/78156). The detector still finds races, since it looks for
// missing synchronization, not for accesses at the same time.
func OneThread() {
	if Enabled {
		runtime.GOMAXPROCS(1)
	}
}
