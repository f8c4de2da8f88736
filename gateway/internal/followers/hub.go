package followers

import (
	"context"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/likes"
)

// Source has the counts. *feed.Feed implements it.
type Source interface {
	Ready() <-chan struct{}
	State() status.State
	View(likes.VideoID, func(counts.Video)) error
	Recent(likes.Final) bool
}

// Hub holds all followers. It is the Audience of the feed.
type Hub struct {
	Source Source // must be set before the hub is used; the feed is made after its audience

	eventNames [len(likes.Windows)]string
	singleCPU  bool
	sent       atomic.Uint64
	work       chan struct{} // wakes a worker
	// turn bounds how many new followers get their current counts at the same time. The other CPUs stay free, however
	// many arrive.
	turn chan struct{}

	// stateMu is held from reading the state of the feed until it is passed on. Without it, a new follower could get
	// an older state after a newer one.
	stateMu sync.Mutex

	mu       sync.Mutex // guards what follows, and the rooms
	rooms    map[roomKey]*room
	followed map[likes.VideoID]int // how many rooms each video has, if any
	schedule schedule
}

// NewHub returns a Hub without followers. The names are those of the events with final counts.
func NewHub(eventNames [len(likes.Windows)]string) *Hub {
	cpus := runtime.GOMAXPROCS(0)
	return &Hub{
		eventNames: eventNames,
		singleCPU:  cpus == 1,
		work:       make(chan struct{}, max(1, cpus-1)),
		turn:       make(chan struct{}, max(1, cpus/2)),
		rooms:      make(map[roomKey]*room),
		followed:   make(map[likes.VideoID]int),
	}
}

// Run serves the followers until ctx is done.
func (h *Hub) Run(ctx context.Context) error {
	var workers sync.WaitGroup
	for range cap(h.work) {
		workers.Go(func() {
			for ctx.Err() == nil {
				if h.serveSlice() {
					continue
				}
				select {
				case <-h.work:
				case <-ctx.Done():
				}
			}
		})
	}
	workers.Wait()
	return nil
}

// serveSlice serves the next slice of followers, and reports whether there was one.
func (h *Hub) serveSlice() bool {
	h.mu.Lock()
	r, slice := h.schedule.take()
	if r == nil {
		h.mu.Unlock()
		return false
	}
	log := r.room.log
	h.wakeWorker()
	h.mu.Unlock()

	var due time.Time
	v := h.newVisit()
	if r.room.total.Load() == unreadable && !h.loadTotal(r.room) {
		due = v.now.Add(totalsPause)
	}
	for _, s := range slice {
		due = earlier(due, s.follower.serve(s, log, v))
	}
	h.endVisit(v)

	h.mu.Lock()
	if h.schedule.finish(r, due, v.now) && !r.due.IsZero() {
		h.returnTo(r)
	}
	h.mu.Unlock()
	if h.singleCPU && len(slice) == sliceSize {
		runtime.Gosched() // or else requests would wait until the worker is preempted
	}
	return true
}

// roundEvery is the shortest time between a round and one that only serves those whom it has passed over. The pauses of
// a crowd end at all times, so it would otherwise be gone through without a break.
const roundEvery = 40 * time.Millisecond

// returnTo plans a round for the followers that a round has passed over. The caller holds mu.
func (h *Hub) returnTo(r *round) {
	room := r.room
	wait := max(time.Until(r.due), roundEvery-time.Since(r.began))
	if room.timer != nil {
		room.timer.Reset(wait)
		return
	}
	room.timer = time.AfterFunc(wait, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.changed(room)
	})
}

// changed has the followers of a room served. The caller holds mu.
func (h *Hub) changed(r *room) {
	h.schedule.changed(r, time.Now())
	h.wakeWorker()
}

// wakeWorker wakes a worker if a slice is waiting. The caller holds mu.
func (h *Hub) wakeWorker() {
	if len(h.schedule.queue) == 0 {
		return
	}
	select {
	case h.work <- struct{}{}:
	default:
	}
}

// publish sends an event to a room, if that exists, and returns the number of its followers. The event is made only
// then. The caller holds mu.
func (h *Hub) publish(key roomKey, event func() *Event) int {
	r := h.rooms[key]
	if r == nil {
		return 0
	}
	r.append(event())
	h.changed(r)
	return len(r.seats)
}

// Publish sends an event to the followers of a ranking.
func (h *Hub) Publish(name string, e *Event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.publish(roomKey{ranking, name}, func() *Event { return e })
}

// StateChanged sends the state of the feed to all followers.
func (h *Hub) StateChanged() {
	h.stateMu.Lock()
	defer h.stateMu.Unlock()
	now := StateOf(h.Source.State())
	h.mu.Lock()
	defer h.mu.Unlock()
	h.publish(roomKey{kind: state}, func() *Event { return NewEvent(stateEvent, now) })
}

// Follows reports whether a video has followers. The feed leaves out the changes of those that have none.
func (h *Hub) Follows(id likes.VideoID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.followed[id] > 0
}

// Running implements feed.Audience.
func (h *Hub) Running(l likes.RunningCounts) (clients int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	clients = h.publish(roomKey{videoCounts, string(l.Video)}, func() *Event { return runningEvent(l) })
	return clients + h.changeTotal(l.Video, l.Total, fromRunning)
}

// Final implements feed.Audience.
func (h *Hub) Final(window int, f likes.Final) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.publish(roomKey{videoCounts, string(f.Video)}, func() *Event { return h.finalEvent(window, f) })
	h.changeTotal(f.Video, f.Total, f.End.UnixMilli())
}

// CaughtUp implements feed.Audience. It sends the current counts to those who have come while the feed was reading
// old ones.
func (h *Hub) CaughtUp() {
	h.mu.Lock()
	rooms := slices.Collect(maps.Values(h.rooms))
	h.mu.Unlock()
	for _, r := range rooms {
		switch r.key.kind {
		case totals:
			h.loadTotal(r)
		case videoCounts:
			h.view(r, func(v *counts.Video) {
				h.mu.Lock()
				defer h.mu.Unlock()
				for _, e := range h.snapshot(v) {
					r.append(e)
				}
			})
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, r := range rooms {
		h.changed(r)
	}
}

// view calls use with the counts of a room's video, while they cannot change. It reports whether the disk could be
// read; the store logs its errors.
func (h *Hub) view(r *room, use func(*counts.Video)) bool {
	return h.Source.View(likes.VideoID(r.key.name), func(v counts.Video) { use(&v) }) == nil
}

// Ready reports whether the feed has caught up. Until then, followers get no counts: they may have seen newer ones at
// another gateway, and old ones would make their totals fall.
func (h *Hub) Ready() bool {
	select {
	case <-h.Source.Ready():
		return true
	default:
		return false
	}
}

// Videos returns the number of videos that have followers.
func (h *Hub) Videos() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.followed)
}

// countRoom adds 1 or -1 to the rooms of a video, if the room is a video's. The caller holds mu.
func (h *Hub) countRoom(key roomKey, change int) {
	if key.kind != videoCounts && key.kind != totals {
		return
	}
	id := likes.VideoID(key.name)
	h.followed[id] += change
	if h.followed[id] == 0 {
		delete(h.followed, id)
	}
}

// Sent returns the number of changes that followers have been sent.
func (h *Hub) Sent() uint64 { return h.sent.Load() }

// visit is what the followers of one slice share.
type visit struct {
	now   time.Time
	fresh response.Freshness // read before the totals, so that they include all that it promises
	sent  uint64

	// A crowd gets the same totals, so the last event is kept, with the JSON from which it was made.
	event      *Event
	json, next response.TotalsJSON
}

func (h *Hub) newVisit() *visit {
	return &visit{now: time.Now(), fresh: response.FreshnessOf(h.Source.State())}
}

// endVisit counts what a visit has sent. If the state has changed meanwhile, the round for that change may have passed
// a follower before the visit sent it totals with the old state, so there is another.
func (h *Hub) endVisit(v *visit) {
	h.sent.Add(v.sent)
	if h.Source.State().Stale == v.fresh.Stale {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if r := h.rooms[roomKey{kind: state}]; r != nil {
		h.changed(r)
	}
}
