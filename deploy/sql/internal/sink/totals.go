package sink

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// totals returns the mirror of each video's total. It reads running counts, because an import writes no final counts.
func totals(topics likes.Topics) mirror {
	return mirror{
		topic: topics.Live, origin: topics.Aggregations[0], table: "likes_totals", tombstones: 12 * time.Hour,
		keys:   []column{{"video", "text"}},
		values: []column{{"total", "bigint"}},
		index:  &index{name: "likes_totals_total", on: "likes_totals (total)", forRanges: true},
		// After more than a week, the tombstones among the final counts have expired too.
		erase: func(videos string, until time.Time) string {
			end := quote(timestamp(until))
			return "DELETE FROM likes WHERE window_end <= " + end + " AND video IN (" + videos + ");\n"
		},
		row: func(r *kgo.Record, _ int) (key, values []string, err error) {
			if err := likes.CheckVideoID(r.Key); err != nil {
				return nil, nil, err
			}
			key = []string{string(r.Key)}
			if r.Value == nil {
				return key, nil, nil
			}
			counts, err := likes.ParseRunningCounts(r.Value)
			return key, []string{number(counts.Total)}, err
		},
	}
}
