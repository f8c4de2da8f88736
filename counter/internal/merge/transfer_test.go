package merge

import (
	"fmt"
	"strings"
	"testing"

	"distributed-counter/counter/internal/cluster"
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

// A later release must be able to name the videos of a lock that this one has taken.
func TestRecordedLock(t *testing.T) {
	const start, end = "\xca\xc8\x9c\x00\x00", "\x00\x00\x00\x00\x00\x00\x00\xffmg"
	first, second := window.ImportID([]byte(start+"1"+end)), window.ImportID([]byte(start+"2"+end))
	for _, receipts := range [][]window.Receipt{
		{{Import: first, Partitions: 1, Through: "cat\tdog"}},
		{{Import: first, Partitions: 1, Through: "dog"}, {Import: second, Partitions: 1, Through: "cat"}},
	} {
		got := Unfinished([]*window.Position{{Imports: window.Imports{Receipts: receipts}}}, cluster.Place{})
		if len(got) != 1 || !strings.Contains(got[0].Remedy, "counter merge cat dog ") {
			t.Errorf("%+v is read as %q", receipts, got)
		}
	}
}
