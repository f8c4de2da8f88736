package window_test

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// An import changes the total, but neither a pane's count nor the total that was published with a pane.
func TestImportChangesNoPane(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var v window.Video
		pane, total, published := likes.Pane(100), int64(0), map[likes.Pane]int64{}
		for step := range rapid.IntRange(1, 40).Draw(t, "steps") {
			if rapid.Bool().Draw(t, "import") {
				n := rapid.Int64Range(-window.MaxImported, window.MaxImported).Draw(t, "total")
				v.Import(window.ImportID{1: byte(step)}, n)
				v.Import(window.ImportID{1: byte(step)}, n) // as after a copy that lacks the receipt
				total += n
			} else {
				pane += likes.Pane(rapid.IntRange(1, 11).Draw(t, "panes"))
				v.Add(pane, window.Count{Likes: 3, Unlikes: 1})
				total += 2
				published[pane] = total
			}
			back, err := window.ParseVideo(v.Append(nil))
			if err != nil || !reflect.DeepEqual(&back, &v) || v.Total() != total || v.TotalAt(pane) != total {
				t.Fatalf("%+v comes back as %+v, %v; want the total %d", v, back, err, total)
			}
			for p, want := range published {
				if p > pane-likes.LongestWindow && (v.PublishedTotal(p) != want || v.At(p).Net() != 2) {
					t.Fatalf("pane %d has %+v and the total %d, want %d", p, v.At(p), v.PublishedTotal(p), want)
				}
			}
		}
	})
}

func FuzzParseParcel(f *testing.F) {
	p := window.Parcel{Partitions: 1, Through: "dog", Totals: []window.ImportedTotal{{ID: "cat", Total: 5}}}
	f.Add(p.Append(nil))
	p.Import, p.Base, p.Totals[0].Share = window.Corrects.ID([12]byte{1}), 7, -2
	f.Add(p.Append(nil))
	f.Fuzz(func(t *testing.T, value []byte) {
		p, err := window.ParseParcel(value)
		if err != nil {
			return
		}
		if back, err := window.ParseParcel(p.Append(nil)); err != nil || !reflect.DeepEqual(back, p) {
			t.Errorf("%+v comes back as %+v, %v", p, back, err)
		}
	})
}
