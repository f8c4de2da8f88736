//go:build linux

package main

import (
	"bytes"
	"fmt"
	"strconv"
	"time"

	"distributed-counter/test/bench/internal/probe"
)

// kind is a way to follow videos.
type kind string

const (
	totals kind = "totals" // /totals/stream
	counts kind = "counts" // /videos/likes/stream
	socket kind = "socket" // Socket.IO over a WebSocket
)

// follower is a client that follows videos, and checks their totals. It finds these by searching the bytes of an event,
// because decoding JSON would take more CPU time than the gateway needs to send it.
type follower struct {
	kind    kind
	watches []watch
	inCrowd bool
	delays  *probe.Delays // nil if the follower is not timed
	tally   *tally
}

// watch is a follower's view of one video.
type watch struct {
	video *video
	probe.View
}

func newFollower(k kind, t *tally, d *probe.Delays, videos ...*video) *follower {
	f := &follower{kind: k, watches: make([]watch, len(videos)), delays: d, tally: t}
	for i, v := range videos {
		f.watches[i].video = v
	}
	return f
}

func (f *follower) ids() []string {
	ids := make([]string, len(f.watches))
	for i := range f.watches {
		ids[i] = f.watches[i].video.id
	}
	return ids
}

// event takes one event, whichever protocol has carried it.
func (f *follower) event(name, data []byte) error {
	var err error
	switch string(name) {
	case "feed_state":
		f.noteStaleness(data)
		return nil
	case "error_message":
		return fmt.Errorf("the gateway sent the error %s", data)
	case "totals":
		f.noteStaleness(data)
		err = f.seeTotals(data)
	case "live_counts":
		err = f.seeCounts(data)
	}
	if err != nil {
		return fmt.Errorf("%w, in the event %s", err, data)
	}
	if f.tally.measuring.Load() {
		f.tally.events.Add(1) // final counts too, since the gateway spends as much on them
	}
	return nil
}

func (f *follower) noteStaleness(data []byte) {
	if bytes.Contains(data, []byte(`"stale":true`)) {
		f.tally.stale.Store(true)
	}
}

// seeTotals takes {"totals":{"cat":12,"dog":0},…}.
func (f *follower) seeTotals(data []byte) error {
	for members := between(data, `"totals":{`, '}'); len(members) > 0; {
		var member []byte
		member, members, _ = bytes.Cut(members, []byte(","))
		id, total, _ := bytes.Cut(member, []byte(":"))
		if err := f.see(bytes.Trim(id, `"`), total); err != nil {
			return err
		}
	}
	return nil
}

// seeCounts takes {"video_uid":"cat","total":12,…}.
func (f *follower) seeCounts(data []byte) error {
	return f.see(between(data, `"video_uid":"`, '"'), between(data, `"total":`, ','))
}

// between returns the bytes after the first occurrence of start, up to the next end.
func between(data []byte, start string, end byte) []byte {
	_, rest, _ := bytes.Cut(data, []byte(start))
	if before, _, ok := bytes.Cut(rest, []byte{end}); ok {
		return before
	}
	return nil
}

// see checks and times a total of a video.
func (f *follower) see(id, digits []byte) error {
	w := f.find(id)
	if w == nil {
		return fmt.Errorf("the client does not follow %q", id)
	}
	total, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil {
		return fmt.Errorf("parse the total: %w", err)
	}
	if total > w.Total() && f.inCrowd && f.tally.measuring.Load() {
		f.tally.updates.Add(1)
	}
	if err := w.See(&w.video.likes, total, time.Now(), f.delays); err != nil {
		return fmt.Errorf("check the counts of %s: %w", id, err)
	}
	return nil
}

func (f *follower) find(id []byte) *watch {
	for i := range f.watches {
		if w := &f.watches[i]; w.video.id == string(id) {
			return w
		}
	}
	return nil
}

// behind returns a watch that lacks likes that were sent, or nil if all totals are exact.
func (f *follower) behind() *watch {
	for i := range f.watches {
		if w := &f.watches[i]; w.Total() != w.video.likes.Sent() {
			return w
		}
	}
	return nil
}
