package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/likes"
)

const totalsFile = "totals.csv"

// writePast writes the list of videos into dir, with a file for `counter backfill` and one for `counter import`.
func writePast(dir string, now time.Time, pane time.Duration) error {
	list, err := json.Marshal(videos)
	if err != nil {
		return err
	}
	dated := []byte("video,time,count\n")
	totals := []byte("video,total\n")
	for _, v := range videos {
		total := 0
		for at, count := range v.past(now, pane) {
			dated = fmt.Appendf(dated, "%s,%s,%d\n", v.ID, at.UTC().Format(time.RFC3339), count)
			total += count
		}
		totals = fmt.Appendf(totals, "%s,%d\n", v.ID, total)
	}
	return errors.Join(
		os.WriteFile(filepath.Join(dir, "videos.json"), list, 0o644),
		os.WriteFile(filepath.Join(dir, "likes.csv"), dated, 0o644),
		os.WriteFile(filepath.Join(dir, totalsFile), totals, 0o644),
	)
}

// past yields the video's likes in steps, each with its beginning. It ends with the last of the longest windows that
// has closed, since a backfill takes no others.
func (v video) past(now time.Time, pane time.Duration) iter.Seq2[time.Time, int] {
	return func(yield func(time.Time, int) bool) {
		end := now.Truncate(likes.LongestWindow * pane)
		for at := now.Add(-v.age).Truncate(time.Hour); at.Before(end); {
			step := stepAt(at, now, pane)
			count := v.rate(at.Add(step/2), now) * step.Seconds()
			if step == pane {
				count *= v.swell(at)
			}
			if !yield(at, max(1, int(math.Round(count)))) {
				return
			}
			at = at.Add(step)
		}
	}
}

// stepAt returns how much time one count stands for. A year of panes would take too long to load, so the steps are
// only as fine as the page shows that time.
func stepAt(at, now time.Time, pane time.Duration) time.Duration {
	switch age := now.Sub(at); {
	case age < 5*time.Minute:
		return pane
	case age < time.Hour:
		return likes.LongestWindow * pane
	case age < 26*time.Hour: // today is compared with yesterday up to the same time
		return 2 * time.Minute
	}
	return time.Hour
}
