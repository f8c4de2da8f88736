package store_test

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/testing/race"
)

// These likes of the owl take the gateway several turns, and are more than it keeps minutes of.
const (
	pastLikes = 1100
	pastPath  = "/videos/birds%2Fowl/likes/sum?to=1999-12-01"
)

func TestClaimsOfBackfills(t *testing.T) {
	race.SkipSlow(t)
	for seed, story := range []string{
		"likes backfill crash backfill restore",
		"likes erase likes likes restart backfill",
		"likes absence backfill absence",
		"likes restore backfill wait",
		"full backfill likes restart mend",
		"lock backfill mend",
		"backfill-full likes crash mend",
		"backfill-full mend crash",
		"backfill-crash",
		"likes erase import backfill restore-here erase crash",
		"likes erase restart import merge backfill restore-here crash",
		"likes erase import backfill lock mend",
	} {
		t.Run(story, func(t *testing.T) { tell(t, uint64(seed), story) })
	}
}

// importDog gives the dog the total of old likes, unless it has that. They outweigh all that the fleet counts of it.
func (w *world) importDog() {
	if w.hasImportedDog() {
		return
	}
	// A folder that opens only now sees a total that has outgrown the one before the erasure.
	w.untraceable = w.untraceable || w.unsavedErasure && w.compacted && w.disk.refusal() != ""
	for hour := range 100 {
		w.likes = append(w.likes, like{video: dog, at: w.began.AddDate(0, 0, -11).Add(time.Duration(-hour) * time.Hour), backfilled: true})
	}
}

func (w *world) hasImportedDog() bool {
	return w.count(dog, func(l like) bool { return l.backfilled && !l.erased }) > 0
}

// oldTable returns a file with the owl's past, with what was imported of the dog, and with all that the fleet has
// counted of the cat. If the dog is still erased, it has a great past.
func (w *world) oldTable() []byte {
	if w.count(owl, func(l like) bool { return l.backfilled }) == 0 {
		for i := range pastLikes {
			at := w.began.AddDate(0, -3, 0).Add(time.Duration(i) * 37 * time.Minute)
			w.likes = append(w.likes, like{video: owl, at: at, backfilled: true})
		}
		w.pass(2 * time.Second) // for the total
	}
	var rows []backfill.Row
	for _, l := range w.likes {
		if l.video == "cat" || l.backfilled && !l.erased {
			rows = append(rows, backfill.Row{Video: l.video, At: l.at.UnixMilli(), Count: 1, All: w.totals[l.video]})
		}
	}
	if w.count(dog, func(l like) bool { return l.erased }) > 0 && !w.hasImportedDog() {
		rows = append(rows, backfill.Row{Video: dog, At: w.began.AddDate(0, -1, 0).UnixMilli(), Count: 999, All: 999})
	}
	w.inTable = len(w.likes)
	return fileOf(w.T, backfill.Header{}, rows...)
}

func fileOf(t *testing.T, h backfill.Header, rows ...backfill.Row) []byte {
	slices.SortFunc(rows, func(a, b backfill.Row) int { return cmp.Or(cmp.Compare(a.Video, b.Video), cmp.Compare(a.At, b.At)) })
	var file bytes.Buffer
	out := backfill.NewWriter(&file, h)
	for _, r := range rows {
		must(t, out.Write(r))
	}
	must(t, out.Close())
	return file.Bytes()
}

func (w *world) handOver(file []byte) {
	must(w.T, os.WriteFile(filepath.Join(w.dir, backfill.FileName), file, 0o600))
	w.handedOver = true
}

func (w *world) backfill() {
	w.handOver(w.oldTable())
	w.pass(5 * time.Second)
}

// interruptBackfill calls fault when the gateway has added the first likes, or seems unable to.
func (w *world) interruptBackfill(fault func()) (added int) {
	w.handOver(w.oldTable())
	for ms := 0; ms < 20_000 && added == 0; ms++ {
		if ms%1000 == 0 {
			w.work()
		}
		time.Sleep(time.Millisecond)
		if len(w.copies()) > 0 {
			added = w.g.get(pastPath).Likes
		}
	}
	fault()
	return added
}

func (w *world) copies() []string {
	paths, _ := filepath.Glob(filepath.Join(w.dir, "set-aside", "*.before-backfill.history.gz"))
	return paths
}

// hasBackfill reports whether the gateway has deleted the file, which says that it has the likes for good.
func (w *world) hasBackfill() bool {
	_, err := os.Stat(filepath.Join(w.dir, backfill.FileName))
	return w.handedOver && err != nil
}

// judgeBackfill checks that a backfill ends while the disk is good, and lasts.
func (w *world) judgeBackfill() {
	if !w.handedOver || !w.hasPast() || w.disk.full.Load() && !w.hasBackfill() {
		return
	}
	for waited := 0; waited < 90 && !w.hasBackfill(); waited++ {
		w.pass(time.Second)
	}
	for i := range w.inTable {
		w.likes[i].inHistory = true
	}
	for _, path := range []string{pastPath, "/likes/sum?to=1999-12-01"} {
		if got := w.g.get(path).Likes; got != pastLikes || !w.hasBackfill() {
			w.wrong("a backfill adds each like once", "%s has %d of %d; ended: %t", path, got, pastLikes, w.hasBackfill())
		}
	}
}

func TestUndoOfAnInterruptedBackfill(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		if added := w.interruptBackfill(w.restart); added == 0 || added == pastLikes {
			t.Fatalf("the restart came after %d likes", added)
		}
		w.judgeBackfill()
		w.backfill()
		w.judgeBackfill()
		w.like(false, "cat", owl)
		w.pass(time.Minute)
		copies := w.copies()
		if len(copies) != 1 {
			t.Fatalf("the copies are %v, want one", copies)
		}
		must(t, os.Rename(copies[0], filepath.Join(w.dir, "restore.history.gz")))
		w.handedOver = false
		for i := range w.likes {
			w.likes[i].inHistory = false
		}
		w.restart()
		w.pass(pane + closesIn)
		w.judgeAtRest()
		if got := w.g.get(pastPath).Likes; got != 0 {
			t.Errorf("%d likes are left", got)
		}
	})
}

func TestBackfillWaitsForTheWholeFile(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		file := w.oldTable()
		w.handOver(file[:len(file)-1])
		w.pass(20 * time.Second)
		if got := w.g.get(pastPath).Likes; got != 0 {
			t.Errorf("%d likes are taken from a file that is cut off", got)
		}
		w.handOver(file)
		w.judgeBackfill()
	})
}

// New likes bring no erased past back, even if they are as many, and even if totals are ignored. An import does.
func TestBackfillOfAnErasedVideo(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.eraseDog()
		w.like(false, dog, dog)
		w.pass(2 * time.Minute)
		added := func(h backfill.Header) int {
			w.handOver(fileOf(t, h, backfill.Row{Video: dog, At: w.began.AddDate(0, -2, 0).UnixMilli(), Count: 2, All: 2}))
			for waited := 0; waited < 90 && !w.hasBackfill(); waited++ {
				w.work()
				time.Sleep(time.Second)
			}
			if !w.hasBackfill() {
				t.Fatal("the backfill has not ended")
			}
			return w.g.get("/videos/" + dog + "/likes/sum?to=1999-12-01").Likes
		}
		for _, h := range []backfill.Header{{}, {IgnoreTotals: true}} {
			if got := added(h); got != 0 {
				t.Errorf("%+v: %d erased likes are back", h, got)
			}
		}
		w.importDog()
		if got := added(backfill.Header{}); got != 2 {
			t.Errorf("%d of 2 likes are added after an import", got)
		}
	})
}

// Until a gateway has read the file that waits at its start, only its totals are fresh.
func TestSumsAreStaleUntilTheFileIsRead(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		file := w.oldTable()
		w.g.stop()
		w.handOver(file)
		// The gateway waits for the last of the longest windows, which is published a little after its end.
		time.Sleep(time.Until(time.Now().Truncate(lengthOf(2)).Add(lengthOf(2))))
		w.work()
		w.g = startGateway(&w.fleet, w.dir, w.disk)
		time.Sleep(time.Second)
		totalsCameFirst := false
		for range 200 {
			w.work()
			time.Sleep(100 * time.Millisecond)
			sum, ranking := w.g.get(pastPath), w.g.get("/videos/trending?to=1999-12-01")
			if !sum.Stale && sum.Likes != pastLikes || !ranking.Stale && added(ranking.Videos, owl) != pastLikes {
				t.Fatalf("a fresh answer lacks likes: %+v, %+v", sum, ranking)
			}
			if !sum.Stale && !ranking.Stale {
				if !totalsCameFirst {
					t.Error("the totals have waited for the file")
				}
				return
			}
			totalsCameFirst = totalsCameFirst || !w.g.get(totalsPath).Stale
		}
		t.Error("the sums stay stale")
	})
}
