package main

import (
	"maps"
	"slices"
)

type pair struct{ viewer, video string }

// plainLikes is the oracle of [TestStories]: what the manual says that a fleet has, in a few maps.
type plainLikes struct {
	pairs map[pair]int64   // the time of each like in Unix milliseconds, or 0
	other map[string]int64 // the likes without a pair
	// requests are those that Kafka still has, in order.
	requests []request
}

// request is a viewer's like or unlike. Without a video, it erases the viewer.
type request struct {
	pair
	likes bool
	at    int64
}

func newPlainLikes() *plainLikes {
	return &plainLikes{pairs: map[pair]int64{}, other: map[string]int64{}}
}

func (p *plainLikes) clone() *plainLikes {
	return &plainLikes{maps.Clone(p.pairs), maps.Clone(p.other), slices.Clone(p.requests)}
}

// totals returns the totals that are not 0.
func (p *plainLikes) totals() map[string]int64 {
	totals := maps.Clone(p.other)
	for pair := range p.pairs {
		totals[pair.video]++
	}
	return withoutZeros(totals)
}

func withoutZeros(totals map[string]int64) map[string]int64 {
	kept := maps.Clone(totals)
	maps.DeleteFunc(kept, func(_ string, n int64) bool { return n == 0 })
	return kept
}

// removes reports whether a request takes a like back.
func (r request) removes(p pair) bool {
	return !r.likes && r.viewer == p.viewer && (r.video == p.video || r.video == "")
}

func (p *plainLikes) handle(r request) {
	p.requests = append(p.requests, r)
	if _, has := p.pairs[r.pair]; r.likes && !has {
		p.pairs[r.pair] = r.at
	}
	maps.DeleteFunc(p.pairs, func(pair pair, _ int64) bool { return r.removes(pair) })
}

// addPairs adds the pairs that are missing, and were not taken back after their time. It returns their number.
func (p *plainLikes) addPairs(file map[pair]int64) (added int64) {
	for pair, at := range file {
		_, has := p.pairs[pair]
		if !has && !slices.ContainsFunc(p.requests, func(r request) bool { return r.removes(pair) && r.at >= at }) {
			p.pairs[pair] = at
			added++
		}
	}
	return added
}

func (p *plainLikes) addTotals(file map[string]int64) {
	for video, n := range file {
		p.other[video] += n
	}
}

func (p *plainLikes) setTotals(file map[string]int64) {
	totals := p.totals()
	for video, n := range file {
		p.other[video] += n - totals[video]
	}
}

// removePairs removes the pairs of a video, and returns them.
func (p *plainLikes) removePairs(video string) map[pair]int64 {
	removed := maps.Clone(p.pairs)
	maps.DeleteFunc(removed, func(pair pair, _ int64) bool { return pair.video != video })
	maps.DeleteFunc(p.pairs, func(pair pair, _ int64) bool { return pair.video == video })
	return removed
}

func (p *plainLikes) erase(video string) {
	p.removePairs(video)
	delete(p.other, video)
}

// mergePlan is what counter merge announces.
type mergePlan struct{ Pairs, Both, Withdrawn, Other int64 }

// merge is the first merge of two videos. A viewer's last click on either one decides.
func (p *plainLikes) merge(from, to string) mergePlan {
	plan := mergePlan{Other: p.other[from]}
	p.other[to] += p.other[from]
	delete(p.other, from)
	for old, at := range p.removePairs(from) {
		plan.Pairs++
		if _, has := p.pairs[pair{old.viewer, to}]; has {
			plan.Both++
		} else {
			p.pairs[pair{old.viewer, to}] = at
		}
	}
	last := map[string]request{}
	for _, r := range p.requests {
		if r.video == from || r.video == to || r.video == "" {
			last[r.viewer] = r
		}
	}
	for _, r := range last {
		if at, has := p.pairs[r.pair]; has && !r.likes && at <= r.at {
			plan.Withdrawn++
			delete(p.pairs, r.pair)
		}
	}
	return plan
}

// correction is what counter repair and counter import --set announce.
type correction struct{ Videos, Added, Removed int64 }

func correctionOf(from, to map[string]int64) (c correction) {
	videos := maps.Clone(from)
	maps.Copy(videos, to)
	for video := range videos {
		if by := to[video] - from[video]; by != 0 {
			c.Videos++
			c.Added += max(by, 0)
			c.Removed += max(-by, 0)
		}
	}
	return c
}
