package feed

import (
	"strconv"
	"testing"

	"distributed-counter/likes"
)

type countedDisk struct {
	disk
	reads int
}

func (d *countedDisk) Get(key []byte) ([]byte, error) {
	d.reads++
	return d.disk.Get(key)
}

func TestCopiesFollowTheStore(t *testing.T) {
	d := &countedDisk{disk: disk{rows: make(map[string][]byte)}}
	f, err := New(Config{Audience: nobody{}, Pane: modelPane, Store: d})
	if err != nil {
		t.Fatal(err)
	}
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
	rows, videos := f.values.changed()
	d.Write(rows)
	f.values.markSaved(videos)
	inMemory := 0
	for i := range f.values.shards {
		inMemory += len(f.values.shards[i].videos)
	}
	if most := copiesBytes / bytesPerCopy; inMemory > most || inMemory < most*9/10 {
		t.Errorf("%d saved videos stay in memory, want nearly %d", inMemory, most)
	}
	each(expect)
	expect("0", 1)
	if err := f.begin(plan{}); err != nil { // as when the topics are replaced
		t.Fatal(err)
	}
	expect("0", 0)
}
