package feed

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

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
	f, err := New(Config{Topics: likes.DefaultTopics(), Audience: audience, Pane: modelPane})
	if err != nil {
		t.Fatal(err)
	}
	f.caughtUp = true
	total := int64(0)
	for _, read := range [][]bool{{false}, {true, false}, {false}, {false, true}} {
		for _, audience.follows = range read {
			total++
			l := likes.RunningCounts{Video: "cat", Total: total}
			for i := range l.Windows {
				l.Windows[i] = empty(i, at(0), modelPane)
			}
			if err := f.take(&kgo.Record{Topic: f.cfg.Topics.Live, Value: l.Append(nil)}); err != nil {
				t.Fatal(err)
			}
		}
		f.passOn()
	}
	if want := []int64{3, 6}; !slices.Equal(audience.totals, want) {
		t.Errorf("the audience got the totals %v, want %v", audience.totals, want)
	}
}
