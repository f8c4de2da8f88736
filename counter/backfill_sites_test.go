package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// This file invents sites whose true likes are known, and writes their tables as their owners would export them.

const oneDay = 24 * time.Hour

var firstDay = time.Date(1999, 3, 1, 0, 0, 0, 0, time.UTC)

// oldSite is a site before its move to the counter.
type oldSite struct {
	rng       *rand.Rand
	trend     string
	days      int
	takenBack float64 // the share of the likes that are taken back, each a day after it was given
	videos    []oldVideo
}

type oldVideo struct {
	id           string
	before, next int64 // the likes from before the first day, and from after the last one
	likes        []oldLike
}

type oldLike struct {
	at        time.Time
	takenBack bool
}

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

func newOldSite(seed uint64) *oldSite {
	rng := rand.New(rand.NewPCG(seed, 134))
	s := &oldSite{rng: rng, trend: oneOf(rng, "growing", "flat", "fading"), days: oneOf(rng, 2, 2, 3, 7, 30, 60),
		takenBack: oneOf(rng, 0, 0, 0.05, 0.2, 0.4)}
	rate := oneOf(rng, 0.1, 1, 10, 200/float64(s.days))
	age, later := oneOf(rng, 0.0, 0, 500), oneOf(rng, 0.0, 0, 2, 20)
	for i := range oneOf(rng, 1, 3, 20) {
		v := oldVideo{id: fmt.Sprintf("s%dv%d", seed, i), before: int64(age * rate * rng.Float64())}
		popularity := rate * (0.2 + rng.ExpFloat64())
		for day := range s.days {
			today := popularity * map[string]float64{
				"growing": 1 + float64(day)/5, "flat": 1, "fading": 5 * math.Pow(0.6, float64(day)),
			}[s.trend]
			for part := rng.ExpFloat64() / today; part < 1; part += rng.ExpFloat64() / today {
				at := firstDay.Add(time.Duration((float64(day) + part) * float64(oneDay))).Truncate(time.Second)
				v.likes = append(v.likes, oldLike{at, rng.Float64() < s.takenBack})
			}
		}
		if v.likes == nil {
			v.likes = []oldLike{{at: firstDay.Add(time.Duration(rng.IntN(s.days*86400)) * time.Second)}}
		}
		v.likes[0].takenBack = false // so that each video has a total
		v.next = int64(later * float64(v.before+int64(len(v.likes))))
		s.videos = append(s.videos, v)
	}
	return s
}

// given returns the likes that were given before an instant, since the first day.
func (v *oldVideo) given(before time.Time) int64 {
	n, _ := slices.BinarySearchFunc(v.likes, before, func(l oldLike, at time.Time) int { return l.at.Compare(at) })
	return int64(n)
}

// snapshot returns the total at an instant.
func (v *oldVideo) snapshot(at time.Time) int64 {
	total := v.before + v.given(at)
	for _, l := range v.likes[:v.given(at.Add(-oneDay))] {
		if l.takenBack {
			total--
		}
	}
	return total
}

// total returns the total at the import.
func (v *oldVideo) total() int64 { return v.snapshot(firstDay.AddDate(0, 6, 0)) + v.next }

// oldTable is an export of a site.
type oldTable struct {
	kind, header string
	rows         []string
	needs        []string         // the options without which the table is misread
	likes        map[string]int64 // what the history should get of each video
	firstDay     map[string]int64 // the part of that on the first day; nil for snapshots
}

func (t *oldTable) text() string { return t.header + "\n" + strings.Join(t.rows, "\n") }

// layout is a way to write rows. Words in capitals stand for a row's values.
type layout struct {
	header, row string
	needs       []string
}

var layouts = map[string][]layout{
	"single likes": {
		{"video,time", "VIDEO,TIME", nil},
		{"likes.video,likes.time", "VIDEO,TIME", nil},
		{"viewer,video,time,likes", "uANY,VIDEO,TIME,TOTAL", nil},
		{"uid,post_id,date", "ANY,VIDEO,DATE", nil},
		{"video,date,likes_total", "VIDEO,DATE,TOTAL", nil},
		{"video,date,seconds", "VIDEO,DATE,ANY", nil},
	},
	"daily counts": {
		{"video,date,count", "VIDEO,DATE,COUNT", nil},
		{"video,date,likes,views", "VIDEO,DATE,COUNT,ANY", nil},
		{"video,created_at,count,video_created", "VIDEO,DATE,COUNT,1998-01-05", nil},
		{"video,time,count,date", "VIDEO,DATET12:00+01:00,COUNT,DATE", nil},
		{"video,date,votes", "VIDEO,DATE,COUNT", []string{"--count-column votes"}},
		{"video,day,f0_", "VIDEO,DATE,COUNT", []string{"--count-column f0_"}},
		{"video,date,count,created_at", "VIDEO,DATE,COUNT,NEXT 02:13:07", []string{"--time-column date"}},
	},
	"snapshots": {
		{"video,date,total", "VIDEO,DATE,COUNT", []string{"--cumulative"}},
		{"video,time,likes", "VIDEO,TIME,COUNT", []string{"--cumulative"}},
		{"video,date,likes_total", "VIDEO,DATE,COUNT", []string{"--count-column likes_total", "--cumulative"}},
		{"video,time,value", "VIDEO,TIME,COUNT", []string{"--count-column value", "--cumulative"}},
		{"user_id,video,date,likes", "owner,VIDEO,DATE,COUNT", []string{"--count-column likes", "--cumulative"}},
	},
}

// export writes a table of the site.
func (s *oldSite) export(kind string, l layout) *oldTable {
	t := &oldTable{kind: kind, header: l.header, needs: l.needs, likes: map[string]int64{}, firstDay: map[string]int64{}}
	skipsZeros, skipsDays := s.rng.IntN(2) == 0, s.rng.IntN(2) == 0
	for _, v := range s.videos {
		total := fmt.Sprint(v.total())
		write := func(at time.Time, count int64) {
			t.rows = append(t.rows, strings.NewReplacer("VIDEO", v.id, "TIME", at.Format(time.DateTime),
				"DATE", at.Format(time.DateOnly), "NEXT", at.Add(oneDay).Format(time.DateOnly), "TOTAL", total,
				"COUNT", fmt.Sprint(count), "ANY", fmt.Sprint(s.rng.Int64N(1<<40))).Replace(l.row))
		}
		t.likes[v.id] = int64(len(v.likes))
		t.firstDay[v.id] = v.given(firstDay.Add(oneDay))
		if kind == "single likes" {
			for _, like := range v.likes {
				write(like.at, 1)
			}
			continue
		}
		for i := range s.days {
			day := firstDay.AddDate(0, 0, i)
			if n := v.given(day.Add(oneDay)) - v.given(day); kind == "daily counts" && (n > 0 || !skipsZeros) {
				write(day, n)
			}
			if kind == "snapshots" && (!skipsDays || i == s.days-1 || s.rng.IntN(2) == 0) {
				at := day.Add(time.Duration(s.rng.IntN(86400)) * time.Second)
				t.likes[v.id] = v.snapshot(at)
				write(at, v.snapshot(at))
			}
		}
	}
	if kind == "snapshots" {
		t.firstDay = nil
	}
	return t
}
