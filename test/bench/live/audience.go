package main

import (
	"context"
	"encoding/json"
	"fmt"
	"sync/atomic"
	"time"

	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/probe"
)

const (
	quietPerClient = 25
	mostClients    = (videos - firstQuiet) / quietPerClient
)

// audience holds the clients of a gateway. Each follows one of the most liked videos, and some quiet ones.
// No two follow the same video, so one ledger serves all.
type audience struct {
	clients int
	ledger  ledger
	stale   atomic.Bool  // what the gateway has said last
	alarms  atomic.Int64 // how often it has told a client that the counts are stale
}

// note notes a like if a client follows its video. The likes of quiet videos are so few that all are timed.
func (a *audience) note(video int, at time.Time, timed bool) {
	switch {
	case video < a.clients:
		a.ledger.send(video, at, timed)
	case isQuiet(video) && video < firstQuiet+a.clients*quietPerClient:
		a.ledger.send(video, at, true)
	}
}

// follow reads the stream of one client until it ends.
func (a *audience) follow(ctx context.Context, gateway string, client int) error {
	ids := []string{videoID(client)}
	for i := range quietPerClient {
		ids = append(ids, videoID(firstQuiet+client*quietPerClient+i))
	}
	var decoder likes.Decoder
	return probe.Stream(ctx, gateway, ids, func(event string, data []byte) error {
		switch event {
		case "live_counts":
			return a.seeCounts(&decoder, data)
		case "feed_state":
			return a.seeState(data)
		}
		return nil
	})
}

func (a *audience) seeCounts(decoder *likes.Decoder, data []byte) error {
	counts, err := decoder.RunningCounts(data)
	if err != nil {
		return err
	}
	video, err := parseVideo([]byte(counts.Video))
	if err != nil {
		return err
	}
	return a.ledger.see(video, counts.Total, time.Now())
}

func (a *audience) seeState(data []byte) error {
	var state struct {
		Stale bool `json:"stale"`
	}
	if err := json.Unmarshal(data, &state); err != nil {
		return fmt.Errorf("parse the gateway's state %q: %w", data, err)
	}
	if was := a.stale.Swap(state.Stale); was != state.Stale {
		fmt.Printf("  at %s, the gateway says %s\n", time.Now().Format(time.TimeOnly), data)
	}
	if state.Stale {
		a.alarms.Add(1)
	}
	return nil
}
