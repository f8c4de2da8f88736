package parcels

import (
	"testing"

	"distributed-counter/processor/window"
)

func TestRecordedEntries(t *testing.T) {
	positions := []*window.Position{new(window.Position), nil, new(window.Position)}
	for _, step := range []struct {
		partition int
		id        string
		state     JournalState
		current   bool
	}{
		{0, "jn1R\x00\x00\x00\x00\x00\x00\x00\x00\xfftag", Removed, true},
		{2, "jn1R\x00\x00\x00\x00\x00\x00\x00\x00\xfftag", Removed, true},
		{0, "shares known\xfftag", Removed, false},
		{2, "jn1a\x00\x00\x00\x00\x00\x00\x00\x03\xfftag", Adding, true},
		{0, "jn1k\x00\x00\x00\x00\x00\x00\x00\x04\xfftag", Keeping, true},
		{0, "jn1K is no tag..", Keeping, false},
		{0, "jn1K\x00\x00\x00\x00\x00\x00\x00\x06\xfftag", Kept, true},
	} {
		imports := &positions[step.partition].Imports
		*imports = imports.With(window.Receipt{Import: window.ImportID([]byte(step.id)), Partitions: 1, Through: window.AllVideos})
		if got := LastEntry(positions); got.State != step.state || got.Current != step.current {
			t.Errorf("after %q: got %+v, want %c and %v", step.id, got, step.state, step.current)
		}
	}
}
