package probe

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/bench/program"
)

// Board holds the probes. A probe measures how long it takes until likes appear in a running count.
// Each probe has a video of its own, which gets no likes from elsewhere. That video gets its
// next likes only after the earlier ones were counted. The board therefore knows which
// total the video will have once the likes in flight are counted.
type Board struct {
	videos map[string]*Probe // the map never changes, but the probes in it do

	mu    sync.Mutex // guards the fields below, and the fields of each probe
	idle  []*Probe
	known []timed
}

// Probe is one video of a board, with the state of its likes that are in flight.
type Probe struct {
	Video string
	want  uint64    // the total that includes the likes in flight
	acked time.Time // zero until these likes are acknowledged
	seen  time.Time // zero until a running count includes them
}

// timed is the time from the acknowledgement of a probe until its running count was seen.
type timed struct {
	acked time.Time
	took  time.Duration
}

// NewBoard returns a board for videos that have no likes yet.
func NewBoard(videos []string) *Board {
	b := &Board{videos: make(map[string]*Probe)}
	for _, v := range videos {
		p := &Probe{Video: v}
		b.videos[v] = p
		b.idle = append(b.idle, p)
	}
	return b
}

// Take returns the probe that has been idle for longest. The caller must then send the given
// number of likes to the probe's video.
func (b *Board) Take(likes int) (*Probe, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.idle) == 0 {
		return nil, fmt.Errorf("no video is free for a timed like: all %d await an acknowledgement or a running count",
			len(b.videos))
	}
	p := b.idle[0]
	b.idle = b.idle[1:]
	p.want += uint64(likes)
	p.acked, p.seen = time.Time{}, time.Time{}
	return p, nil
}

// Acknowledged notes that all likes of a probe are acknowledged.
func (b *Board) Acknowledged(p *Probe) {
	b.mu.Lock()
	defer b.mu.Unlock()
	p.acked = time.Now()
	b.done(p)
}

// See notes a running count, which was read at the given time.
func (b *Board) See(r *kgo.Record, at time.Time) error {
	p := b.videos[string(r.Key)]
	if p == nil {
		return nil
	}
	var counts struct {
		Total uint64 `json:"total"`
	}
	if err := json.Unmarshal(r.Value, &counts); err != nil {
		return fmt.Errorf("parse the running count %q: %w", r.Value, err)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if p.want > 0 && counts.Total >= p.want && p.seen.IsZero() {
		p.seen = at
		b.done(p)
	}
	return nil
}

// done finishes a probe if it was both acknowledged and seen. If the running count
// came before the acknowledgement, the probe's duration is 0. The caller holds mu.
func (b *Board) done(p *Probe) {
	if p.acked.IsZero() || p.seen.IsZero() {
		return
	}
	b.known = append(b.known, timed{p.acked, max(p.seen.Sub(p.acked), 0)})
	b.idle = append(b.idle, p)
}

// Wait waits until the likes of every probe are acknowledged and have appeared in a running count.
func (b *Board) Wait(ctx context.Context, within time.Duration) error {
	deadline := time.Now().Add(within)
	for {
		b.mu.Lock()
		missing := len(b.videos) - len(b.idle)
		b.mu.Unlock()
		switch {
		case missing == 0:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case time.Now().After(deadline):
			return fmt.Errorf("the timed likes of %d videos are still in no running count after %v", missing, within)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// Between returns the durations of the probes that were acknowledged between two
// instants.
func (b *Board) Between(from, to time.Time) (t program.Times) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, k := range b.known {
		if !k.acked.Before(from) && k.acked.Before(to) {
			t = append(t, k.took)
		}
	}
	return t
}
