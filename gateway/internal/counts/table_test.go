package counts

import (
	"cmp"
	"errors"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

type countedDisk struct {
	kv.Store
	reads     int
	inOrder   []string // the keys of GetNext
	readError error
}

func (d *countedDisk) Get(key []byte) ([]byte, error) {
	d.reads++
	if d.readError != nil {
		return nil, d.readError
	}
	return d.Store.Get(key)
}

func (d *countedDisk) GetNext(key []byte) ([]byte, error) {
	d.inOrder = append(d.inOrder, string(key))
	return d.Store.Get(key)
}

func save(t rapid.TB, c *Counts, d kv.Store) Summary {
	s, err := c.BeginSave()
	if err == nil {
		err = d.Write(s.Rows())
	}
	if err != nil {
		t.Fatal(err)
	}
	s.Written()
	return s.Summary
}

func TestFloodIsReadInOrderAndLeavesTheCopiesAlone(t *testing.T) {
	d := &countedDisk{Store: kvtest.New()}
	c := New(pane, d)
	c.Resume(Summary{})
	c.Total("popular")
	d.reads = 0
	const flood = 100_000
	for i := range flood {
		c.SetRunning(&likes.RunningCounts{Video: likes.VideoID(strconv.Itoa(i)), Total: 1})
	}
	save(t, c, d)
	c.Total("popular")
	if d.reads > 0 || len(d.inOrder) != flood || !slices.IsSorted(d.inOrder) || c.Videos() != flood {
		t.Errorf("%d videos after %d single reads, and %d that should be in order", c.Videos(), d.reads, len(d.inOrder))
	}
}

// The writer goes on while a flood's rows are read. The save then reads only the newer ones, and loses nothing.
func TestReadAhead(t *testing.T) {
	d := &countedDisk{Store: kvtest.New()}
	c := New(pane, d)
	c.Resume(Summary{})
	set := func(from, to int, total int64) {
		for i := from; i < to; i++ {
			c.SetRunning(&likes.RunningCounts{Video: likes.VideoID(strconv.Itoa(i)), Total: total})
		}
	}
	set(0, slowRows-1, 1)
	if c.ReadAhead(); c.values.ahead != nil {
		t.Fatal("too few rows are read ahead")
	}
	const flood = 2 * manyRows
	set(0, flood, 1)
	c.ReadAhead()
	set(flood/2, flood+manyRows, 2) // enough for a second round
	for c.values.lastAhead == flood && c.ReadAhead() {
		runtime.Gosched()
	}
	set(flood+manyRows, flood+manyRows+10, 3)
	for c.ReadAhead() {
		runtime.Gosched()
	}
	ahead := len(d.inOrder)
	summary := save(t, c, d)
	if ahead != flood+manyRows || d.reads != 10 || summary.Videos != flood+manyRows+10 {
		t.Errorf("%d rows were read ahead, and %d by the save of %d videos", ahead, d.reads, summary.Videos)
	}
	c.Resume(summary)
	for id, want := range map[int]int64{0: 1, flood - 1: 2, flood + manyRows + 9: 3} {
		if got, err := c.Total(likes.VideoID(strconv.Itoa(id))); got != want || err != nil {
			t.Errorf("video %d has the total %d and the error %v, want %d", id, got, err, want)
		}
	}
}

// Whenever the row of a changed video is read, and whether or not that fails first, the counts are those of a Counts
// that has everything in memory. A save writes those of the moment when it began, whatever changes meanwhile.
func TestPartialValuesAgainstMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := &countedDisk{Store: kvtest.New()}
		stored, memory := New(pane, d), New(pane, nil)
		stored.Resume(Summary{})
		all := []likes.VideoID{"cat", "dog", "owl"}
		ids, small := rapid.SampledFrom(all), rapid.Uint64Range(0, 2)
		window := func(t *rapid.T) likes.WindowCount {
			start := at(int64(small.Draw(t, "minute")) * 60_000)
			return likes.WindowCount{Start: start, End: start.Add(time.Minute), Count: small.Draw(t, "count"),
				Late: small.Draw(t, "late"), Unlikes: small.Draw(t, "unlikes")}
		}
		compare := func(t *rapid.T) {
			id := ids.Draw(t, "id")
			want, _ := memory.Video(id)
			if got, err := stored.Video(id); err != nil || got != want {
				t.Fatalf("got %+v, %v, want %+v", got, err, want)
			}
		}
		var underWay *Save
		var atBegin map[likes.VideoID]Video
		endSave := func(t *rapid.T) {
			s := underWay
			underWay = nil
			switch {
			case s == nil:
			case rapid.Bool().Draw(t, "refused"):
				s.Failed()
			default:
				d.Write(s.Rows())
				s.Written()
				restarted := New(pane, d)
				restarted.Resume(s.Summary)
				for id, want := range atBegin {
					if got, err := restarted.Video(id); err != nil || got != want {
						t.Fatalf("the disk has %+v, %v, want %+v", got, err, want)
					}
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"running": func(t *rapid.T) {
				l := likes.RunningCounts{Video: ids.Draw(t, "id"), Total: int64(small.Draw(t, "total"))}
				for i := range l.Windows {
					l.Windows[i] = window(t)
				}
				stored.SetRunning(&l)
				memory.SetRunning(&l)
			},
			"final": func(t *rapid.T) {
				w, i := window(t), int(small.Draw(t, "window"))
				f := likes.Final{Video: ids.Draw(t, "id"), Start: w.Start, End: w.End, Count: w.Count, Unlikes: w.Unlikes}
				stored.SetFinal(i, &f)
				memory.SetFinal(i, &f)
			},
			"erase": func(t *rapid.T) {
				id, until, running := ids.Draw(t, "id"), window(t).End, rapid.Bool().Draw(t, "running")
				if err := cmp.Or(stored.Erase(id, until, running), memory.Erase(id, until, running)); err != nil {
					t.Fatal(err)
				}
			},
			"failure": func(t *rapid.T) {
				d.readError = errors.New("unreadable")
				stored.Video(ids.Draw(t, "id"))
				stored.Complete()
				d.readError = nil
			},
			"begin a save": func(t *rapid.T) {
				endSave(t)
				underWay, _ = stored.BeginSave()
				atBegin = make(map[likes.VideoID]Video)
				for _, id := range all {
					atBegin[id], _ = memory.Video(id)
				}
			},
			"end a save": endSave,
			"restart": func(t *rapid.T) {
				endSave(t)
				stored.Resume(save(t, stored, d))
				if stored.Videos() != memory.Videos() {
					t.Fatalf("%d videos, want %d", stored.Videos(), memory.Videos())
				}
			},
			"read": compare,
			"": func(t *rapid.T) {
				want, _ := memory.RankTotals("")
				scanned, _ := stored.RankTotals("")
				if kept := stored.AllTime(); !slices.Equal(kept, want.Videos) || !slices.Equal(scanned.Videos, want.Videos) {
					t.Fatalf("the rankings are %v and %v, want %v", kept, scanned, want)
				}
			},
		})
	})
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
		f.values.change(id, func(v *values) { v.live, v.total = true, total })
		expect(id, total)
	})
	save(t, f, d)
	expectFull := func(after string) {
		t.Helper()
		inMemory := 0
		for i := range f.values.shards {
			inMemory += f.values.shards[i].used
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
