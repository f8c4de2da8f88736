package feed

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/likes"
)

// A total falls when likes are taken back, and a window may have only unlikes.
func TestLikesTakenBack(t *testing.T) {
	f := newRig(t, nil, 0, nil)
	start := time.Now().Truncate(10 * pane)
	topics := likes.DefaultTopics()
	for _, l := range []likes.WindowCount{{Count: 3}, {Count: 3, Unlikes: 2}} {
		r := likes.RunningCounts{Video: "cat", Total: l.Net(), AsOf: start}
		r.Windows[0] = likes.WindowCount{Start: start, End: start.Add(pane), Count: l.Count, Unlikes: l.Unlikes}
		f.Take(&kgo.Record{Topic: topics.Live, Value: r.Append(nil)})
	}
	final := likes.Final{Type: "1min", Video: "cat", Unlikes: 5, Start: start.Add(-pane), End: start, Total: 9}
	f.Take(&kgo.Record{Topic: topics.Aggregations[0], Value: final.Append(nil)})
	v := f.video("cat")
	if v.Total() != 1 || v.Live.Windows[0].Unlikes != 2 || v.Finals[0].Unlikes != 5 || v.Finals[0].Type != "1min" {
		t.Errorf("got %+v with total %d, want the newest total, 1, and both windows' unlikes", v, v.Total())
	}
}

// The feed packs the counts of a video. Every field of a record must be unchanged
// when the counts are unpacked.
func TestNothingIsLostInPacking(t *testing.T) {
	f := newRig(t, nil, 0, nil)
	start := time.UnixMilli(60_000).UTC()
	topics := likes.DefaultTopics()
	want := counts.Video{Live: likes.RunningCounts{Video: "cat", Total: 1, AsOf: start}}
	for i, w := range likes.Windows {
		n, end := uint64(10*i), start.Add(time.Duration(w.Panes)*pane)
		want.Live.Windows[i] = likes.WindowCount{Start: start, End: end, Count: n + 9, Late: n + 2, Unlikes: n + 3}
		want.Finals[i] = likes.Final{
			Type: w.Name, Video: "cat", Start: start, End: end,
			Count: n + 8, Late: n + 5, Total: int64(n) + 6, Unlikes: n + 7,
		}
		f.Take(&kgo.Record{Topic: topics.Aggregations[i], Value: want.Finals[i].Append(nil)})
	}
	f.Take(&kgo.Record{Topic: topics.Live, Value: want.Live.Append(nil)})
	if diff := cmp.Diff(want, f.video("cat")); diff != "" {
		t.Errorf("video (-want +got):\n%s", diff)
	}
}

// picky is an Audience whose clients come and go.
type picky struct {
	nobody
	follows bool
	totals  []int64
}

func (p *picky) Follows(likes.VideoID) bool { return p.follows }

func (p *picky) Running(l likes.RunningCounts) int {
	p.totals = append(p.totals, l.Total)
	return 1
}

// Changes that nobody follows are left out, but never so that an older one is passed on in their place.
func TestChangesWithoutClientsAreLeftOut(t *testing.T) {
	audience := new(picky)
	f := newRig(t, nil, 0, nil)
	f.cfg.Audience = audience
	total := int64(0)
	for _, read := range [][]bool{{false}, {true, false}, {false}, {false, true}} {
		for _, audience.follows = range read {
			total++
			l := f.Counts().None("cat", time.Now())
			l.Total = total
			if err := f.intake.take(&kgo.Record{Topic: f.cfg.Topics.Live, Value: l.Append(nil)}, toCounts|toAudience); err != nil {
				t.Fatal(err)
			}
		}
		f.passOn()
	}
	if want := []int64{3, 6}; !slices.Equal(audience.totals, want) {
		t.Errorf("the audience got the totals %v, want %v", audience.totals, want)
	}
}
