package bloom

import "testing"

// The size of the feed's Bloom filter is chosen from the number of offsets to read. An old compacted topic has far
// more offsets than records, so without a limit its filter would be needlessly large.
func TestManyOffsetsNeedLittleMemory(t *testing.T) {
	if n := 8 * len(New(1<<50).bits); n > maxFilter+8 {
		t.Errorf("a filter has %d bytes, want at most %d", n, maxFilter)
	}
}
