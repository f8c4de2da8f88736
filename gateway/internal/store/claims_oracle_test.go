package store_test

import (
	"fmt"
	"maps"
	"net/url"
	"strings"
	"time"

	"distributed-counter/likes"
)

const (
	totalsPath  = "/totals?ids=cat," + dog
	rankingPath = "/videos/trending?window=1d&limit=100"
	owl         = "birds/owl" // the only video with its prefix
	canines     = "canines."  // a section whose videos are erased, merged and imported
	dog         = canines + "dog"
	fox         = canines + "fox"
)

// wrong reports the first breach of each rule in a step.
func (w *world) wrong(rule, format string, args ...any) {
	w.Helper()
	if !w.breached[rule] {
		w.breached[rule] = true
		w.Errorf("%s at %s: %s", rule, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
	}
}

// count returns the number of a video's likes that meet a condition. The empty id stands for all videos, and
// canines for that section.
func (w *world) count(id likes.VideoID, is func(like) bool) (n int) {
	for _, l := range w.likes {
		if (id == "" || l.video == id || id == canines && (l.video == dog || l.video == fox)) && is(l) {
			n++
		}
	}
	return n
}

// judge checks the claims that must hold at every moment.
func (w *world) judge() {
	totals := w.g.get(totalsPath)
	if !totals.Stale && time.Since(totals.AsOf) > 5*time.Second {
		w.wrong("fresh totals are recent", "as of %v", totals.AsOf)
	}
	for id, got := range totals.Totals {
		least := w.count("", func(l like) bool { return l.owner() == likes.VideoID(id) && l.at.Before(totals.AsOf) })
		if got < least {
			w.wrong("a total has all likes before as_of", "%s has %d, want %d", id, got, least)
		}
	}
	for id, owner := range map[likes.VideoID]string{"cat": "/videos/cat", dog: "/videos/" + dog, "": ""} {
		for _, path := range []string{"sum", "history?window=1min", "history?window=10min", "history?window=1h"} {
			a := w.g.get(owner + "/likes/" + path)
			if n := len(a.Counts); n > 0 && strings.HasSuffix(path, "min") && a.Counts[n-1].End.After(w.published) {
				w.wrong("only closed windows are listed", "%s has %+v", path, a.Counts[n-1])
			}
			w.judgePeriod(path, id, a, a.From, a.To, a.Likes+added(a.Counts, ""))
		}
	}
	for _, path := range []string{"sum?", "history?window=1min&", "history?window=10min&", "history?window=1d&tz=Asia/Kolkata&"} {
		a := w.g.get("/likes/" + path + "prefix=" + canines)
		w.judgePeriod(path, canines, a, a.From, a.To, a.Likes+added(a.Counts, ""))
	}
	a := w.g.get(rankingPath)
	w.judgePeriod("ranking", "cat", a, a.Start, a.End, added(a.Videos, "cat"))
	a = w.g.get("/videos/trending?from=1999-01-01")
	claimed := func(l like) bool { return l.isDue() && !l.at.Before(a.CompleteSince) && l.at.Before(a.AsOf) }
	if !a.outranks(dog, w.count(dog, claimed)) {
		w.judgePeriod("ranking with dates", dog, a, a.From, a.To, added(a.Videos, dog))
	}
	a = w.g.get(rankingPath + "&prefix=birds/")
	w.judgePeriod("ranking with a prefix", owl, a, a.Start, a.End, added(a.Videos, owl))
}

// outranks reports whether a ranking rightly lacks a video with so many likes, as it may after two floods.
func (a answer) outranks(id string, likes int) bool {
	const shortestLimit = 10
	n := len(a.Videos)
	return n >= shortestLimit && added(a.Videos, id) == 0 && a.Videos[n-1].Count > likes
}

func added(counts []answer, id string) (sum int) {
	for _, c := range counts {
		if c.ID == id {
			sum += c.Count
		}
	}
	return sum
}

func (w *world) judgePeriod(what string, id likes.VideoID, a answer, from, to time.Time, got int) {
	within := func(l like) bool { return !l.at.Before(from) && l.at.Before(to) }
	least := w.count(id, func(l like) bool {
		known := l.cluster == w.cluster || w.hasPast() // only the folder knows that there was another cluster
		return within(l) && known && l.isDue() && !l.at.Before(a.CompleteSince) && l.at.Before(a.AsOf)
	})
	if got < least {
		w.wrong("a period has all likes between complete_since and as_of",
			"%s of %q has %d, want %d between %v and %v", what, id, got, least, a.CompleteSince, a.AsOf)
	}
	mayHaveErased := a.Stale || w.compacted && w.untraceable
	if most := w.count(id, func(l like) bool { return within(l) && (!l.erased || mayHaveErased) }); got > most {
		w.wrong("a period has no other likes", "%s of %q has %d, want at most %d", what, id, got, most)
	}
	if !a.Stale && time.Since(a.AsOf) > 150*time.Second { // the longest window, a minute of lag, and the grace
		w.wrong("a fresh period is recent", "%s is as of %v", what, a.AsOf)
	}
}

// judgeAtRest checks what must hold once all likes are published.
func (w *world) judgeAtRest() {
	w.judgeBackfill()
	w.judgeFollowers()
	w.judgeCustomRankings()
	w.judgeSections()
	gauges, badDisk := w.g.gauges(), w.disk.full.Load() || w.disk.refusal() != ""
	if failing := gauges["folder_failing"] == 1; failing != badDisk {
		w.wrong("the alert fires just while the disk is bad", "it fires: %t", failing)
	}
	if gauges["kafka_up"] != 1 || gauges["staleness_seconds"] > 5 || !badDisk && gauges["history_staleness_seconds"] > 5 {
		w.wrong("other alerts are quiet", "%v", gauges)
	}
	if got := int(gauges["videos"]); got != len(w.totals) {
		w.wrong("all videos are counted", "%d of %d", got, len(w.totals))
	}
	old := w.g.get("/videos/cat/likes/sum?to=" + w.began.Format(time.DateOnly))
	if w.hasPast() && old.Likes != oldDays {
		w.wrong("the past stays readable", "%d of %d old days", old.Likes, oldDays)
	}
	for _, id := range []string{dog, fox} {
		want := w.count(likes.VideoID(id), func(l like) bool { return l.isDue() && l.at.Before(w.began) })
		if got := w.g.get("/videos/" + id + "/likes/sum?to=" + w.began.Format(time.DateOnly)); w.hasPast() && got.Likes < want {
			w.wrong("only an erased video loses its past", "%s has %d of %d old likes", id, got.Likes, want)
		}
	}
	if !badDisk {
		w.judgeSums()
	}
}

func (w *world) judgeSums() {
	all := w.g.get("/videos/cat/likes/sum")
	if all.Stale || !w.anyExpired && all.AsOf.Before(w.published.Add(-pane)) {
		w.wrong("the history catches up", "as of %v, stale: %t", all.AsOf, all.Stale)
	}
	if !w.anyExpired && all.CompleteSince.Unix() != 0 {
		w.wrong("only an expiry costs history", "complete since %v", all.CompleteSince)
	}
	minutes := w.g.get("/videos/cat/likes/history?window=1min&from=" + w.began.Format(time.RFC3339))
	if parts := oldDays + added(minutes.Counts, ""); !w.anyExpired && all.Likes != parts {
		w.wrong("a period is the sum of its parts", "%d, and its parts have %d", all.Likes, parts)
	}
	if recent := w.count("cat", func(l like) bool { return l.at.After(w.lastExpiry) }); w.anyExpired && all.Likes < recent {
		w.wrong("a sum has the closed panes since an expiry", "%d, want at least %d", all.Likes, recent)
	}
	ranking := w.g.get(rankingPath)
	day := w.g.get("/videos/cat/likes/sum?from=" + ranking.Start.Format(time.RFC3339) + "&to=" + ranking.End.Format(time.RFC3339))
	if ranked := added(ranking.Videos, "cat"); ranked != day.Likes {
		w.wrong("a ranking agrees with the sums", "ranked with %d, summed to %d", ranked, day.Likes)
	}
}

func (w *world) judgeCustomRankings() {
	instant := func(d time.Duration) string { return w.began.Add(d).Format(time.RFC3339) }
	for _, period := range []string{
		"from=1970-01-01",
		"from=" + instant(7*time.Second) + "&to=" + instant(131*time.Second),
		"tz=Asia/Kolkata&to=" + w.began.AddDate(0, 0, -8).Format(time.DateOnly),
		"tz=America/New_York&from=2000-01-01&to=2001-01-01",
	} {
		for _, prefix := range []string{"", "birds/"} {
			ranking := w.g.get("/videos/trending?limit=100&prefix=" + prefix + "&" + period)
			for _, id := range []string{"cat", dog, owl} {
				sum := w.g.get("/videos/" + url.PathEscape(id) + "/likes/sum?" + period)
				if !strings.HasPrefix(id, prefix) || ranking.outranks(id, sum.Likes) {
					sum.Likes = 0
				}
				if added(ranking.Videos, id) != sum.Likes || !ranking.From.Equal(sum.From) || !ranking.To.Equal(sum.To) ||
					!ranking.CompleteSince.Equal(sum.CompleteSince) {
					w.wrong("a ranking with dates equals the sums", "%s, prefix %q: %s has %+v in %+v", period, prefix, id, sum, ranking)
				}
			}
		}
	}
	birds := w.g.get("/videos/trending?window=all&prefix=birds/").Videos
	if len(birds) > 1 || added(birds, owl) != int(w.totals[owl]) {
		w.wrong("a section is ranked by its totals", "%+v, want %d", birds, w.totals[owl])
	}
}

func (w *world) judgeSections() {
	for _, path := range []string{
		"sum?", "sum?tz=America/New_York&from=1999-10-05&to=1999-12-24", "history?window=5min", "history?window=1h&tz=Asia/Kathmandu",
		"history?window=1d&from=1999-09-01", "history?window=1d&from=1999-09-01&tz=Europe/Berlin",
	} {
		for prefix, videos := range map[string][]string{"birds/": {owl}, canines: {dog, fox}} {
			section := w.g.get("/likes/" + path + "&prefix=" + prefix)
			got, want := make(map[time.Time]int), make(map[time.Time]int)
			section.addTo(got)
			for _, id := range videos {
				a := w.g.get("/videos/" + url.PathEscape(id) + "/likes/" + path)
				a.addTo(want)
				if !a.From.Equal(section.From) || !a.CompleteSince.Equal(section.CompleteSince) {
					w.wrong("a section has the bounds of a video", "%s: %+v, want those of %+v", path, section, a)
				}
			}
			if !maps.Equal(got, want) {
				w.wrong("a section is the sum of its videos", "%s of %s: %v, want %v", path, prefix, got, want)
			}
		}
	}
}

// addTo adds the likes of a sum or a history to those with the same start.
func (a answer) addTo(byStart map[time.Time]int) {
	byStart[a.From] += a.Likes
	for _, c := range a.Counts {
		byStart[c.Start] += c.Count
	}
}

func (w *world) judgeFollowers() {
	// A final count or a new pane may change a ranking. A stream asks for it at one tick, and sends it at the next.
	const twoTicks = 1100 * time.Millisecond
	time.Sleep(twoTicks - time.Second) // the fleet has rested for a second
	time.Sleep(time.Until(time.Now().Truncate(pane).Add(twoTicks)))
	totals, ranking := w.g.get(totalsPath), w.g.get(rankingPath)
	want := map[string]int{"cat": int(w.totals["cat"]), dog: int(w.totals[dog])}
	if totals.Stale || !maps.Equal(totals.Totals, want) {
		w.wrong("totals catch up", "%v, stale: %t, want %v", totals.Totals, totals.Stale, want)
	}
	const rule = "a follower has last heard what a request gets"
	for _, f := range w.g.followers {
		f.mu.Lock()
		if f.last["feed_state"].Stale || f.last["totals"].Stale {
			w.wrong(rule, "%s is left stale", f.path)
		}
		if f.path == totalsStream && !maps.Equal(f.totals, want) {
			w.wrong(rule, "%v, want %v", f.totals, want)
		}
		if got := added(f.last["trending"].Videos, "cat"); f.path == rankingStream && got != added(ranking.Videos, "cat") {
			w.wrong(rule, "the cat is ranked with %d", got)
		}
		for _, c := range w.finals {
			if got := f.finals[finalKey(c.Type, c.End)]; f.path == countsStream && got != int(c.Count) {
				w.wrong("followers get each final count", "%d, want %+v", got, c)
			}
		}
		f.mu.Unlock()
	}
}
