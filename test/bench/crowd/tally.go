//go:build linux

package main

import (
	"fmt"
	"sync/atomic"

	"distributed-counter/test/bench/internal/probe"
)

// tally holds what the clients of one case observe.
type tally struct {
	measuring atomic.Bool
	events    atomic.Int64 // with counts, at all clients, while measuring
	updates   atomic.Int64 // events that raised the total of a member of the crowd, while measuring
	stale     atomic.Bool  // whether any client was told so, also while joining or warming up

	crowd, pages, quiet probe.Delays // from the start of a POST until a client has its likes
	reads, posts        probe.Delays // from the start of a request until its answer
}

// video is a video with the likes that were sent to it.
type video struct {
	id       string
	likes    probe.Ledger
	lastRead atomic.Int64 // the total in the latest answer of /totals
}

func newVideos(prefix string, n int) []*video {
	videos := make([]*video, n)
	for i := range videos {
		videos[i] = &video{id: fmt.Sprint(prefix, i)}
	}
	return videos
}
