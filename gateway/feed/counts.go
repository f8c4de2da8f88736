package feed

import (
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/tail"
	"distributed-counter/likes"
)

// Video holds the newest counts of one video: the running counts in Live, and the last final ones in Finals.
type Video = counts.Video

// Ranking lists the Videos with the most likes between Start and End.
type Ranking = counts.Ranking

// Ranked is a Video in a ranking. Its Count minus its Unlikes decides its rank.
type Ranked = counts.Ranked

// MaxTrending is the maximum length of a ranking.
const MaxTrending = counts.MaxTrending

// View calls the function 'use' with the counts of a video. Until that function returns, the counts
// do not change and the audience is not called for this video. The function must not block, and
// must not call the feed. If the store fails, View returns the error without calling the function.
func (f *Feed) View(id likes.VideoID, use func(Video)) error { return f.tail.Counts().View(id, use) }

// Video returns the counts of a video, or the zero Video if it has none. It returns any error from the store.
func (f *Feed) Video(id likes.VideoID) (Video, error) {
	var v Video
	err := f.View(id, func(current Video) { v = current })
	return v, err
}

// Total returns [Video.Total] of a video, or any error from the store.
func (f *Feed) Total(id likes.VideoID) (int64, error) { return f.tail.Counts().Total(id) }

// Videos returns the number of videos that have counts.
func (f *Feed) Videos() int { return f.tail.Counts().Videos() }

// Trending returns two rankings. The second is for the window that contains the given time, and the first
// is for the window before that one. The caller owns both. A window without likes has an empty ranking.
func (f *Feed) Trending(window int, now time.Time) (last, current Ranking) {
	last, current = f.tail.Counts().Trending(window, now)
	f.setTotals(last.Videos)
	f.setTotals(current.Videos)
	return last, current
}

// setTotals gives ranked videos their present totals. If the store fails, a video keeps that of its window.
func (f *Feed) setTotals(videos []Ranked) {
	for i := range videos {
		if total, err := f.Total(videos[i].Video); err == nil {
			videos[i].Total = total
		}
	}
}

// AllTime returns up to MaxTrending videos with the highest totals above 0. Each Count equals the Total.
func (f *Feed) AllTime() []Ranked { return f.tail.Counts().AllTime() }

// Recent reports whether the window of a final count ended within the last ten
// panes. The audience receives each recent final count, even if several for the same video are read at once.
// If older final counts are read at once, the audience receives only the newest for each video and window
// length.
func (f *Feed) Recent(final likes.Final) bool { return tail.Recent(final, f.cfg.Pane) }
