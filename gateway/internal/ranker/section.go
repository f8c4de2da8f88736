package ranker

import (
	"context"
	"time"

	"distributed-counter/gateway/internal/history"
)

// mostWindows bounds the counts in all kept charts together. One chart can take the memory of twenty rankings.
const mostWindows = 1 << 16

// SumOf returns the Query for the sum of the selected videos.
func SumOf(s history.Selection) Query { return Query{Selection: s, section: true} }

// ChartOf returns the Query for a chart of all videos of a section together.
func ChartOf(s history.Section, c history.Chart) Query {
	return Query{Section: s, section: true, chart: c}
}

func (q Query) isChart() bool { return q.chart != history.Chart{} }

// addUp computes the sum or the chart of a section.
func (q Query) addUp(ctx context.Context, h *history.History, now time.Time) (Ranking, error) {
	if q.isChart() {
		series, err := h.SectionChart(ctx, q.Section, q.chart, now)
		return Ranking{Chart: series}, err
	}
	s, err := h.SectionSum(ctx, q.Selection, now)
	return Ranking{Start: s.From, End: s.To, sum: s}, err
}

// Sum returns the result of [SumOf].
func (r Ranking) Sum() history.Sum {
	r.sum.From, r.sum.To = r.Start, r.End // see [Ranking.withBoundsOf]
	return r.sum
}

// evictCharts forgets the least recently used charts until the others fit mostWindows. That includes charts which wait
// to be renewed. The caller holds mu.
func (r *Ranker) evictCharts(newest *entry) {
	for {
		windows := 0
		var oldest *entry
		for _, e := range r.rankings {
			n := cap(e.result.Chart.Counts)
			windows += n
			if n > 0 && e != newest && (oldest == nil || e.used.Before(oldest.used)) {
				oldest = e
			}
		}
		if windows <= mostWindows || oldest == nil {
			return
		}
		oldest.result = Result{}
	}
}
