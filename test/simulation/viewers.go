package simulation

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"distributed-counter/internal/testing/sockettest"
)

// viewer watches videos. It connects to any running gateway, as if the gateways were behind a
// load balancer. It records every event that it receives.
type viewer struct {
	w      *world
	name   string
	rng    random
	wander bool // whether it changes its rooms, pauses and disconnects now and then

	mu     sync.Mutex // guards the slice visits and the fields of each visit
	visits []*visit
}

// visit is one connection of a viewer.
type visit struct {
	life   *gatewayLife
	client *sockettest.Client

	writing sync.Mutex // one write at a time
	// The rest is guarded by viewer.mu.
	rooms    []stay
	received []received
	states   []received // payloads of feed_state
	pauses   []trouble  // periods in which the viewer does not read
	ended    time.Time  // zero until the visit has ended
}

// stay is a period that a viewer spends in a room.
type stay struct {
	video    string
	from, to time.Time // 'to' is zero until the viewer leaves the room
}

// received is an event that a viewer got.
type received struct {
	at   time.Time
	text string // the packet, without its type
}

// startViewers starts n viewers, which stay until the world ends.
func (w *world) startViewers(n int, wander bool) {
	ctx, stop := context.WithCancel(context.Background())
	w.stopViewers = stop
	for i := range n {
		v := &viewer{w: w, name: fmt.Sprintf("viewer %d", i+1), rng: w.rand("viewer", i), wander: wander}
		w.viewers = append(w.viewers, v)
	}
	for _, v := range w.viewers {
		w.viewersDone.Go(func() { v.watch(ctx) })
	}
}

// watch visits one gateway after the other.
func (v *viewer) watch(ctx context.Context) {
	for ctx.Err() == nil {
		var lives []*gatewayLife
		for _, g := range v.w.gateways {
			if l := g.life(); l != nil {
				lives = append(lives, l)
			}
		}
		if len(lives) > 0 {
			v.visit(ctx, pick(v.rng, lives))
		}
		sleep(ctx, 100*time.Millisecond+v.rng.N(400*time.Millisecond))
	}
}

// visit connects to a gateway, and returns when the connection has ended.
func (v *viewer) visit(ctx context.Context, l *gatewayLife) {
	connecting, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	c, err := sockettest.Connect(connecting, sockettest.Options{URL: "ws://gateway/socket.io/", Dial: l.viewer.DialContext})
	if err != nil {
		return // the gateway is stopping or has stopped
	}
	defer c.Close()
	one := &visit{life: l, client: c}
	v.mu.Lock()
	v.visits = append(v.visits, one)
	v.mu.Unlock()
	v.w.counters.add("visits to gateways")
	gone, leave := context.WithCancel(ctx)
	defer context.AfterFunc(ctx, func() { c.Close() })()
	var behaving sync.WaitGroup
	behaving.Go(func() { v.behave(gone, one) })
	v.listen(one)
	leave()
	behaving.Wait()
	v.mu.Lock()
	defer v.mu.Unlock()
	one.ended = time.Now()
}

// behave registers the viewer's rooms. If v.wander is set, the viewer then changes its rooms,
// pauses or disconnects at random intervals.
func (v *viewer) behave(ctx context.Context, one *visit) {
	v.register(one)
	for v.wander && sleep(ctx, v.rng.around(8*time.Second)) {
		switch v.rng.IntN(6) {
		case 0:
			one.client.Close() // disconnect without notifying the gateway first
		case 1:
			v.pause(one, v.rng.N(3*time.Second))
		default:
			v.register(one)
		}
	}
}

// register sends the list of the viewer's rooms to the gateway. If v.wander is set, the list
// has a random half of the videos. Otherwise it has all videos.
func (v *viewer) register(one *visit) {
	wanted := make(map[string]bool)
	list := []string{}
	for _, video := range v.w.crowd.videos() {
		if !v.wander || v.rng.oneIn(2) {
			wanted[video] = true
			list = append(list, video)
		}
	}
	now := time.Now()
	v.mu.Lock()
	for i := range one.rooms {
		if s := &one.rooms[i]; s.to.IsZero() && !wanted[s.video] {
			s.to = now
		} else if s.to.IsZero() {
			delete(wanted, s.video)
		}
	}
	for _, video := range list {
		if wanted[video] {
			one.rooms = append(one.rooms, stay{video: video, from: now})
		}
	}
	v.mu.Unlock()
	one.writing.Lock()
	defer one.writing.Unlock()
	_ = one.client.Emit("register_room", map[string]any{"rooms": list}) // if it fails, the next read fails too
}

// pause makes the viewer stop reading for the duration d.
func (v *viewer) pause(one *visit, d time.Duration) {
	v.mu.Lock()
	defer v.mu.Unlock()
	one.pauses = append(one.pauses, trouble{time.Now(), time.Now().Add(d)})
}

// listen reads until the connection ends.
func (v *viewer) listen(one *visit) {
	for {
		v.mu.Lock()
		rest := time.Duration(0)
		if n := len(one.pauses); n > 0 {
			rest = time.Until(one.pauses[n-1].to)
		}
		v.mu.Unlock()
		time.Sleep(rest)
		text, err := one.client.ReadText()
		if err != nil {
			return // the connection has ended
		}
		if text == "2" {
			one.writing.Lock()
			_ = one.client.SendText("3") // if it fails, the next read fails too
			one.writing.Unlock()
		}
		event, is := strings.CutPrefix(text, "42")
		if !is {
			continue
		}
		if payload, is := strings.CutPrefix(event, `["feed_state",`); is { // this event does not depend on rooms
			v.mu.Lock()
			one.states = append(one.states, received{time.Now(), strings.TrimSuffix(payload, "]")})
			v.mu.Unlock()
			continue
		}
		events := []string{event}
		if v.w.mutateEvent != nil {
			events = v.w.mutateEvent(v, event)
		}
		v.mu.Lock()
		for _, t := range events {
			one.received = append(one.received, received{time.Now(), t})
		}
		v.mu.Unlock()
	}
}
