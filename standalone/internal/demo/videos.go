package main

import (
	"math"
	"time"
)

const (
	day  = 24 * time.Hour
	year = 365 * day
)

// video is an entry of the list of videos, and a model of its audience.
type video struct {
	ID    string `json:"unique_identifier"`
	Title string `json:"title"`

	usual float64       // likes per second, on an average day around the demo's start
	age   time.Duration // since its publication, at the demo's start
	dev   bool          // whether the processor likes it too, because of MODE=dev
}

// videos are the demo's own. The last two have the ids that MODE=dev and `make like` use.
var videos = []video{
	{ID: "animals/owl", Title: "An owl at dusk", usual: 7, age: 88 * day},
	{ID: "animals/dog", Title: "A dog learns to swim", usual: 5.5, age: 230 * day},
	{ID: "recipes/pancakes", Title: "Sunday pancakes", usual: 3.5, age: 18 * day},
	{ID: "recipes/bread", Title: "Bread in five steps", usual: 3, age: year},
	{ID: "69e7266c-753e-4ed3-b7fc-9035133a293f", Title: "Rain on a pond", usual: 2.5, age: 150 * day, dev: true},
	{ID: "93f98662-8907-4f43-bb4c-280501481046", Title: "The tiles of Lisbon", usual: 2, age: year, dev: true},
}

// rate returns the likes per second at an instant after the video's publication, for a demo that begins at start.
// The past and the live likes both follow it, so they fit each other.
func (v video) rate(at, start time.Time) float64 {
	days := at.Sub(start).Hours() / 24
	growth := math.Exp(min(days, 0) / 400)
	launch := 1 + 2*math.Exp(-(days+v.age.Hours()/24)/5)
	hour := float64(at.Hour()) + float64(at.Minute())/60
	evening := 1 + 0.3*wave(hour-19, 24)
	weekend := 1 + 0.12*wave(float64(at.Weekday())+hour/24, 7)
	// Waves of unrelated lengths look like chance, and differ between the videos.
	chance := 1 + 0.1*wave(days, 1.3+v.usual/3) + 0.1*wave(days+9, 11*v.usual)
	return v.usual * growth * launch * evening * weekend * chance
}

// swell returns a factor of the rate that is 1 on average. It changes within seconds, so that the cards' charts and
// the order of the most liked videos move.
func (v video) swell(at time.Time) float64 {
	return 1 + 0.5*wave(float64(at.UnixMilli())/1000, 7+v.usual)
}

// wave swings between -1 and 1, with a crest at each multiple of period.
func wave(x, period float64) float64 { return math.Cos(2 * math.Pi * x / period) }
