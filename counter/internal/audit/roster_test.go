package audit

import (
	"fmt"
	"runtime"
	"testing"

	"distributed-counter/internal/format/record"
)

func TestRosterTellsIDsWithOneHashApart(t *testing.T) {
	const videos = 3 * videosPerPage
	r := newRoster()
	for i := range videos {
		r.add(fmt.Append(nil, i), uint64(i/3), video{total: int64(i)})
	}
	for i := range videos {
		id := fmt.Append(nil, i)
		if v, _ := r.find(id, uint64(i/3)); v == nil || v.total != int64(i) || string(r.id(v.number)) != string(id) {
			t.Fatalf("video %d is %+v", i, v)
		}
	}
	if v, _ := r.find([]byte("cat"), 7); v != nil {
		t.Errorf("an unknown id finds %+v", v)
	}
}

// The help of --videos promises 400 bytes a video, of which garbage takes a share.
func TestMemoryOfImportedVideosInOpenWindows(t *testing.T) {
	const videos, most = 100_000, 320
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	id := func(i int) string { return fmt.Sprintf("93f98662-8907-4f43-bb4c-%012d", i) }
	before := heap()
	l := newLedger(everything, false, false, videos)
	l.imports = true
	for i := range videos {
		l.like([]byte(id(i)), 1, 1, 1)
	}
	for i := range videos {
		l.final(&record.Final{Video: id(i), Count: 1, Total: 71}, 0, 1)
	}
	if each := (heap() - before) / int64(l.videos.len()); each > most || l.videos.len() != videos {
		t.Errorf("%d videos take %d bytes each, want %d with at most %d", l.videos.len(), each, videos, most)
	}
}
