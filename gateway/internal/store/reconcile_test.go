package store_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/testing/race"
)

// lastReport returns the gateway's last report on the file that it has been handed.
func (w *world) lastReport() backfill.Report {
	path := filepath.Join(w.dir, "backfill.json")
	for range 90 {
		var r backfill.Report
		if text, _ := os.ReadFile(path); json.Unmarshal(text, &r) == nil && r.Done {
			must(w.T, os.Remove(path))
			return r
		}
		w.pass(time.Second)
	}
	w.Fatal("the backfill does not end")
	return backfill.Report{}
}

func TestCorrectedBackfillNeedsTheUndo(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.interruptBackfill(w.restart)
		first := w.lastReport()
		if b := first.Balance; !first.Resumed || first.Added >= pastLikes || b == nil || b.Before+first.Added != b.Totals {
			t.Errorf("an interrupted backfill reports %+v, %+v", first, b)
		}

		var corrected bytes.Buffer
		out := backfill.NewWriter(&corrected, backfill.Header{})
		_, err := backfill.Read(bytes.NewReader(w.oldTable()), func(r backfill.Row) error {
			r.At -= time.Hour.Milliseconds()
			if r.Video != owl {
				return nil
			}
			return out.Write(r)
		})
		must(t, err)
		must(t, out.Close())
		w.handOver(corrected.Bytes())
		second := w.lastReport()
		if !strings.Contains(second.Refusal, first.Copy) || len(w.copies()) != 1 || !w.hasBackfill() {
			t.Fatalf("a corrected file gives %+v, and the copies %v", second, w.copies())
		}
		if got := w.g.get(pastPath).Likes; got != pastLikes {
			t.Errorf("the history has %d likes after the refusal", got)
		}

		must(t, os.Rename(first.Copy, filepath.Join(w.dir, "restore.history.gz")))
		w.restart()
		w.handOver(corrected.Bytes())
		third := w.lastReport()
		if got := w.g.get(pastPath).Likes; got != pastLikes || third.Added != pastLikes || third.Resumed {
			t.Errorf("after the undo, the history has %d likes: %+v", got, third)
		}
	})
}

// Two files meet within a day. If the history has that day only as a whole, its likes must not pass for a repetition.
func TestBackfillsThatMeetWithinADay(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 0)
		w.oldTable() // gives the owl its total
		day := w.began.AddDate(-3, 0, 0).Truncate(24 * time.Hour)
		for _, hour := range []int{12, 0} {
			var rows []backfill.Row
			for i := range 12 {
				at := day.Add(time.Duration(hour+i) * time.Hour)
				rows = append(rows, backfill.Row{Video: owl, At: at.UnixMilli(), Count: 1, All: 12})
			}
			w.handOver(fileOf(t, backfill.Header{}, rows...))
			if r := w.lastReport(); r.Added != 12 || r.Refusal != "" {
				t.Errorf("the file from %d:00 gives %+v, %+v", hour, r, r.Balance)
			}
		}
	})
}
