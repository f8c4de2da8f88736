// Package race sorts tests into tiers. "make test" runs the quick ones. "make test-all" runs every
// test once: with the race detector, unless that would be too slow.
package race

import "testing"

// SkipSlow skips a test with -short or under the race detector. It is for tests that the detector
// makes five to ten times slower: those in which hours of fake time pass, and those that run many cases.
func SkipSlow(t *testing.T) {
	t.Helper()
	if Enabled || testing.Short() {
		t.Attr("tier", "slow") // by which scripts/test/test.sh finds the test
		t.Skip(`too slow for -short and for the race detector: "make test-all" runs this test`)
	}
}

// SkipDetector skips a test under the race detector only. It is for quick tests that the detector makes ten times
// slower: those that compute in a single goroutine, and those in which minutes of fake time pass.
func SkipDetector(t *testing.T) {
	t.Helper()
	if Enabled {
		SkipSlow(t)
	}
}

// SkipShort skips a test with -short only. It is for tests that take seconds, and that the race
// detector should still see.
func SkipShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip(`too slow for -short: "make test-all" runs this test`)
	}
}
