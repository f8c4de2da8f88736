package ranker

import (
	"cmp"
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
)

// Statistics are the figures of a list of videos.
type Statistics struct {
	Total int64          // of all time
	Sum   history.Sum    // of the chart
	Chart history.Series // its counts have no totals
	Best  counts.Ranking // within the chart
}

// StatisticsOf returns the statistics of a list, with a chart of hours or days. It scans the history once.
func StatisticsOf(
	ctx context.Context, d Data, list history.Section, c history.Chart, now time.Time,
) (Statistics, error) {
	// In a large catalog, each video's total and its history lie in a block of their own, so both take about as long.
	ids := slices.Collect(list.IDs())
	totals := make([]int64, len(ids))
	var reading errgroup.Group
	reading.Go(func() (err error) {
		for i := 0; i < len(ids) && err == nil; i++ {
			totals[i], err = d.Counts().NextTotal(ids[i])
		}
		return err
	})
	chart, videos, err := d.History().ListChart(ctx, list, c, now)
	if err := cmp.Or(err, reading.Wait()); err != nil {
		return Statistics{}, err
	}
	s := Statistics{Chart: chart, Sum: history.Sum{From: chart.From, To: chart.To, CompleteSince: chart.CompleteSince}}
	var best counts.Top
	for i, id := range ids {
		total := totals[i]
		s.Total += total
		if len(videos) == 0 || videos[0].Video != id {
			continue
		}
		v := videos[0]
		videos = videos[1:]
		s.Sum.Likes += v.Count
		s.Sum.Unlikes += v.Unlikes
		s.Sum.Late += v.Late
		best.Insert(counts.Ranked{Video: id, Count: v.Count, Unlikes: v.Unlikes, Total: total})
	}
	s.Best = counts.Ranking{Start: chart.From, End: chart.To, Videos: best.Shown()}
	return s, nil
}
