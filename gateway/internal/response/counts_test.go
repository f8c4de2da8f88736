package response

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// The reference describes the types, so the appended JSON must equal theirs.
func TestAppendedJSONIsThatOfTheTypes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := func() time.Time { return time.UnixMilli(rapid.Int64Range(0, 1<<42).Draw(t, "time")).UTC() }
		count := func() uint64 { return rapid.Uint64().Draw(t, "count") }
		ids := rapid.StringOfN(rapid.RuneFrom([]rune("a /\"\\<&é猫…\u2028\u2029\ufffd")), 1, 4, -1)
		sums := rapid.MapOf(ids, rapid.Int64()).Draw(t, "totals")
		many := Many{Videos: []VideoCounts{}, Counted: rapid.Ptr(rapid.Bool(), true).Draw(t, "counted")}
		if many.Stale = rapid.Bool().Draw(t, "stale"); rapid.Bool().Draw(t, "known") {
			many.AsOf = new(Instant(at()))
		}
		var short TotalsJSON
		for _, id := range slices.Sorted(maps.Keys(sums)) {
			v := VideoCounts{likes.VideoID(id), sums[id], make(map[string]WindowCounts)}
			for _, w := range likes.Windows {
				c := WindowCounts{Running: Bounded{count(), count(), at(), at()}}
				if rapid.Bool().Draw(t, "final") {
					c.Final = &Closed{Bounded{count(), count(), at(), at()}, count(), -v.Total}
				}
				v.Windows[w.Name] = c
			}
			many.Videos, short = append(many.Videos, v), short.Add(v.ID, v.Total)
		}
		for got, value := range map[string]any{
			string(many.Encode()):                           many,
			string(short.End(many.Counted, many.Freshness)): Totals{sums, many.Counted, many.Freshness},
		} {
			if want := string(respond.Encode(value)); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	})
}
