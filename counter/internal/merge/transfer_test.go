package merge

import (
	"fmt"
	"testing"

	"distributed-counter/processor/window"
)

// A later release must be able to finish a merge that this one has begun.
func TestTransferKeepsItsEncoding(t *testing.T) {
	for likes, want := range map[int64]string{
		7:                   "cac89c00010200000000000007ff6d67",
		-window.MaxImported: "cac89c000102e0000000000000ff6d67",
	} {
		got := newTransfer("cat", "dog", 258, likes)
		if fmt.Sprintf("%x", got) != want || got.likes() != likes || window.ImportID(got).Purpose() != window.Adds {
			t.Errorf("got %x with %d likes, want %s with %d", got, got.likes(), want, likes)
		}
	}
}
