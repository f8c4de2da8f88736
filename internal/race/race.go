// Package race lets tests leave out what the race detector would make too slow.
package race

import "testing"

// SkipSlow skips a test if the race detector is on. It is for tests that the detector
// makes five to ten times slower: those in which hours of fake time pass, and those
// that run many cases. The command "make test" runs these tests once more without the
// detector. The slow tests of package simulation are an exception: "make simulate" runs them.
func SkipSlow(t *testing.T) {
	t.Helper()
	if Enabled {
		t.Skip("this test is too slow under the race detector; it runs only when the detector is off")
	}
}
