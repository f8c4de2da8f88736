package counts

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/likes"
)

// The final counts of windows that end after an erasure stay unchanged, even if the
// feed reads the tombstone of the running counts after these final counts.
func TestTombstoneLeavesNewerCounts(t *testing.T) {
	start := time.UnixMilli(0).UTC()
	end := start.Add(time.Minute)
	newer := likes.Final{Type: "1min", Video: "cat", Count: 5, Start: start, End: end, Late: 1, Total: 3, Unlikes: 2}
	v := new(values)
	v.setFinal(0, &newer)
	for _, running := range []bool{true, false} {
		v.erase(end.Add(-time.Second), running)
		if got := v.video("cat").Finals[0]; got != newer {
			t.Errorf("got %+v, want %+v", got, newer)
		}
	}
}

// The encoding of a row must not change unless resume.Format changes, too.
func TestRow(t *testing.T) {
	v := values{live: true, total: -3, asOf: 5}
	v.running[1] = running{60_000, 360_000, 300}
	v.finals[2] = final{running{0, 600_000, 7}, 2, 9}
	v.rare = &rare{}
	v.rare.finalUnlikes[2] = 4
	const want = "19050a000000c0a907c0cf24ac02000000" + "00809f49070212" + "000000000000000004"
	row := v.append(nil)
	if got := fmt.Sprintf("%x", row); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	back, err := parseRow(row)
	if err != nil || !cmp.Equal(v.video("cat"), back.video("cat")) {
		t.Errorf("%v: got %+v, want %+v", err, back, v)
	}
	if _, err := parseRow(row[:len(row)-1]); err == nil {
		t.Error("a row without its last byte was accepted, want an error")
	}
	if _, err := parseRow(append(bytes.Clone(row), 0)); err == nil {
		t.Error("a row with one byte too many was accepted, want an error")
	}
	if none := new(values).append(nil); none != nil {
		t.Errorf("a video without counts has the row %x, want none", none)
	}
}
