package counts

import (
	"strconv"
	"testing"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

type countedDisk struct {
	kv.Store
	reads int
}

func (d *countedDisk) Get(key []byte) ([]byte, error) {
	d.reads++
	return d.Store.Get(key)
}

func TestCopiesFollowTheStore(t *testing.T) {
	d := &countedDisk{Store: kvtest.New()}
	f := New(pane, d)
	f.Resume(Summary{})
	expect := func(id likes.VideoID, want int64) {
		t.Helper()
		first, err := f.Total(id)
		d.reads = 0
		if second, _ := f.Total(id); err != nil || first != want || second != want || d.reads > 0 {
			t.Fatalf("%s: got %d, error %v, and then %d with %d reads, want %d", id, first, err, second, d.reads, want)
		}
	}
	each := func(do func(likes.VideoID, int64)) {
		for i := range 2 * shards * f.values.mostCopies {
			do(likes.VideoID(strconv.Itoa(i)), int64(i+1))
		}
	}
	each(func(id likes.VideoID, total int64) {
		expect(id, 0)
		if err := f.values.change(id, func(v *values) { v.live, v.total = true, total }); err != nil {
			t.Fatal(err)
		}
		expect(id, total)
	})
	rows, _ := f.Changed()
	d.Write(rows)
	f.Saved()
	expectFull := func(after string) {
		t.Helper()
		inMemory := 0
		for i := range f.values.shards {
			inMemory += len(f.values.shards[i].videos)
		}
		if most := copiesBytes / bytesPerCopy; inMemory > most || inMemory < most*9/10 {
			t.Errorf("%d videos stay in memory after %s, want nearly %d", inMemory, after, most)
		}
	}
	expectFull("a save")
	each(expect)
	expectFull("reads")
	each(func(id likes.VideoID, _ int64) { expect("unknown "+id, 0) })
	expectFull("reads of unknown ids")
	expect("0", 1)
	f.Clear()
	expect("0", 0)
}

// An old compacted topic has far more offsets than records, so without a limit its filter would be needlessly large.
func TestManyOffsetsNeedLittleMemory(t *testing.T) {
	c := New(pane, kvtest.New())
	c.BeginFill(1 << 50)
	if n := c.values.written.Cap() / 8; n > maxFilterBytes {
		t.Errorf("the filter has %d bytes, want at most %d", n, maxFilterBytes)
	}
}
