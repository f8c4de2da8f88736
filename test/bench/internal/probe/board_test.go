package probe

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestBoardAcceptsOnlyExactTotals(t *testing.T) {
	b := NewBoard([]string{"cat", "dog"})
	for _, want := range []string{"cat", "dog", "cat"} {
		if got := b.Take(2); got != want {
			t.Fatalf("it is the turn of %s, want %s", got, want)
		}
	}
	for _, step := range []struct {
		video          string
		total, timed   int
		refused, exact bool
	}{
		{video: "owl", total: 9},
		{video: "cat", total: 1},
		{video: "cat", total: 4, timed: 2},
		{video: "cat", total: 3, timed: 2, refused: true},
		{video: "dog", total: 3, timed: 2, refused: true},
		{video: "dog", total: 2, timed: 3, exact: true},
		{video: "dog", total: 2, timed: 3, exact: true},
	} {
		seen := b.See(kgo.KeyStringRecord(step.video, fmt.Sprintf(`{"total":%d}`, step.total)), time.Now())
		waited := b.Wait(t.Context(), 0)
		if (seen != nil) != step.refused || (waited == nil) != step.exact || len(b.All()) != step.timed {
			t.Fatalf("%+v: See returned %v and Wait %v, with %d delays", step, seen, waited, len(b.All()))
		}
	}
}
