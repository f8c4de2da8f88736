package followers

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

// world is a hub without workers, and the feed that it listens to. A test decides when each slice is served.
type world struct {
	*Hub
	ready  chan struct{}
	state  status.State
	videos map[likes.VideoID]counts.Video
	broken likes.VideoID       // the disk fails for this video
	viewed func(likes.VideoID) // is called before each read, unless it is nil
}

func newWorld() *world {
	w := &world{Hub: NewHub([3]string{"final", "final", "final"}), ready: make(chan struct{})}
	w.videos, w.Source = make(map[likes.VideoID]counts.Video), source{w}
	return w
}

func readyWorld() *world {
	w := newWorld()
	close(w.ready)
	return w
}

type source struct{ w *world }

func (s source) Ready() <-chan struct{}  { return s.w.ready }
func (s source) State() status.State     { return s.w.state }
func (s source) Recent(likes.Final) bool { return true }

func (s source) View(id likes.VideoID, use func(counts.Video)) error {
	if s.w.viewed != nil {
		s.w.viewed(id)
	}
	if id == s.w.broken {
		return errors.New("broken")
	}
	use(s.w.videos[id])
	return nil
}

func (w *world) like(id likes.VideoID) {
	v := w.videos[id]
	v.Live = likes.RunningCounts{Video: id, Total: v.Total() + 1}
	w.videos[id] = v
	if w.Ready() {
		w.Running(v.Live)
	}
}

// closeWindow publishes a final count with the given number, which is also the minute in which its window ends.
func (w *world) closeWindow(id likes.VideoID, number uint64) {
	v := w.videos[id]
	end := time.Unix(60*int64(number), 0)
	total := v.Total()
	if v.Live.Video == "" {
		total++
	}
	v.Finals[0] = likes.Final{Type: "1min", Video: id, Count: number, Start: end.Add(-time.Minute), End: end, Total: total}
	w.videos[id] = v
	if w.Ready() {
		w.Final(0, v.Finals[0])
	}
}

// pass lets time pass, with workers that take none.
func (w *world) pass(d time.Duration) {
	for end := time.Now().Add(d); ; time.Sleep(time.Millisecond) {
		synctest.Wait()
		for w.serveSlice() {
		}
		if !time.Now().Before(end) {
			return
		}
	}
}

// client checks the order and the pace of its events, and keeps what they say.
type client struct {
	*Follower
	totals     map[string]int64
	finals     map[uint64]bool
	stale      bool // as the last feed_state says
	staleTotal bool // as the last totals say
	times      []time.Time
	first      map[string]int64
	wrong      []string
}

func (w *world) join() *client {
	c := &client{totals: make(map[string]int64), finals: make(map[uint64]bool)}
	c.Follower = w.Join(c.receive)
	return c
}

func (c *client) receive(e *Event) {
	var p struct {
		Totals map[string]int64
		Video  string `json:"video_uid"`
		Total  int64
		Count  uint64
		Stale  bool
	}
	if err := json.Unmarshal(e.data(), &p); err != nil {
		c.wrong = append(c.wrong, err.Error())
	}
	switch e.name {
	case stateEvent:
		c.stale = p.Stale
	case "final":
		c.finals[p.Count] = true
	case LiveEvent:
		p.Totals = map[string]int64{p.Video: p.Total}
	case totalsEvent:
		if n := len(c.times); n == 0 {
			c.first = p.Totals
		} else if gap := time.Since(c.times[n-1]); gap < totalsPause {
			c.wrong = append(c.wrong, fmt.Sprint("totals after only ", gap))
		}
		c.times, c.staleTotal = append(c.times, time.Now()), p.Stale
	}
	for id, total := range p.Totals {
		if total < c.totals[id] {
			c.wrong = append(c.wrong, fmt.Sprintf("%s fell from %d to %d", id, c.totals[id], total))
		}
		c.totals[id] = total
	}
}

// However changes, followers and slices interleave, each follower ends with the feed's counts, gets every final count
// of a video that it keeps following, and never gets an older total or too many.
func TestFollowersAgainstTheFeed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			m := &model{T: t, world: newWorld(), all: make(map[*client]*expected)}
			steps := map[string]func(){
				"like": func() { m.like(m.video()) }, "final": m.final, "totals": m.addTotals, "counts": m.addCounts,
				"crowd": m.addCrowd, "change": m.change, "leave": m.leave, "catch up": m.catchUp, "turn": m.turn,
				"slice": func() { m.serveSlice() },
				"wait": func() {
					time.Sleep(time.Duration(rapid.IntRange(1, 400).Draw(t, "ms")) * time.Millisecond)
					synctest.Wait()
				},
			}
			names := append(slices.Sorted(maps.Keys(steps)), "like", "like", "slice", "slice")
			for _, name := range rapid.SliceOfN(rapid.SampledFrom(names), 1, 60).Draw(t, "steps") {
				steps[name]()
			}
			m.catchUp()
			m.pass(time.Second)
			m.check()
		})
	})
}

type model struct {
	*rapid.T
	*world
	clients []*client
	all     map[*client]*expected
	windows uint64
}

type expected struct {
	totals bool
	videos []string
	finals map[uint64]string // the video of each
}

func (m *model) video() likes.VideoID { return likes.VideoID(m.list()[0]) }

func (m *model) list() []string {
	return rapid.SliceOfN(rapid.SampledFrom([]string{"cat", "dog", "owl"}), 1, 3).Draw(m.T, "videos")
}

func (m *model) add(totals bool, videos []string) {
	c := m.join()
	m.clients, m.all[c] = append(m.clients, c), &expected{totals, videos, make(map[uint64]string)}
	if totals {
		c.FollowTotals(admitted(videos))
	} else {
		c.FollowCounts(admitted(videos))
	}
}

func (m *model) addTotals() { m.add(true, m.list()) }
func (m *model) addCounts() { m.add(false, m.list()) }

func (m *model) addCrowd() {
	totals, videos := rapid.Bool().Draw(m.T, "totals"), m.list()
	for len(m.clients) < sliceSize+20 {
		m.add(totals, videos)
	}
}

func (m *model) some() (int, bool) {
	if len(m.clients) == 0 {
		return 0, false
	}
	return rapid.IntRange(0, len(m.clients)-1).Draw(m.T, "client"), true
}

func (m *model) change() {
	i, is := m.some()
	if !is || m.all[m.clients[i]].totals {
		return
	}
	want := m.all[m.clients[i]]
	want.videos = m.list()
	maps.DeleteFunc(want.finals, func(_ uint64, id string) bool { return !slices.Contains(want.videos, id) })
	m.clients[i].FollowCounts(admitted(want.videos))
}

func (m *model) leave() {
	i, is := m.some()
	if !is {
		return
	}
	c := m.clients[i]
	c.Leave()
	c.write = func(*Event) { m.Error("an event for a follower that has left") }
	m.clients = slices.Delete(m.clients, i, i+1)
}

func (m *model) final() {
	id := m.video()
	m.windows++
	m.closeWindow(id, m.windows)
	for _, want := range m.all {
		if m.Ready() && !want.totals && slices.Contains(want.videos, string(id)) {
			want.finals[m.windows] = string(id)
		}
	}
}

func (m *model) catchUp() {
	if !m.Ready() {
		close(m.ready)
		m.CaughtUp()
	}
}

func (m *model) turn() {
	m.state.Stale = !m.state.Stale
	m.StateChanged()
}

func (m *model) check() {
	for i, c := range m.clients {
		want := m.all[c]
		for _, id := range want.videos {
			v := m.videos[likes.VideoID(id)]
			if (want.totals || v.Live.Video != "") && c.totals[id] != v.Total() {
				m.Errorf("client %d has %d for %s, want %d", i, c.totals[id], id, v.Total())
			}
			if _, has := c.first[id]; want.totals && !has {
				m.Errorf("client %d: the first event lacks %s", i, id)
			}
		}
		for number := range want.finals {
			if !c.finals[number] {
				m.Errorf("client %d lacks final count %d", i, number)
			}
		}
		if c.stale != m.state.Stale || want.totals && c.staleTotal != m.state.Stale || c.wrong != nil {
			m.Errorf("client %d: stale %t and %t, want %t; %q", i, c.stale, c.staleTotal, m.state.Stale, c.wrong)
		}
	}
	for _, r := range m.rooms {
		if r.round != nil || r.log != nil {
			m.Errorf("room %v has not come to rest", r.key)
		}
	}
	for _, c := range m.clients {
		c.Leave()
	}
	if len(m.rooms) > 0 {
		m.Errorf("%d rooms without followers", len(m.rooms))
	}
}

// A quiet video is served before the next slice of any crowd, and the rest of a crowd gets the newest count.
func TestCrowdsGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := readyWorld()
		var crowd []*client
		for i := range 20 * sliceSize {
			crowd = append(crowd, w.join())
			crowd[i].FollowCounts(admitted([]string{fmt.Sprint("viral", i%4)}))
		}
		quiet := w.join()
		quiet.FollowCounts(admitted([]string{"quiet"}))
		for i := range 4 {
			w.like(likes.VideoID(fmt.Sprint("viral", i)))
		}
		for range 4 {
			w.serveSlice()
		}
		w.like("viral3")
		w.like("quiet")
		w.serveSlice()
		if quiet.totals["quiet"] != 1 {
			t.Error("the quiet video waits for a crowd")
		}
		last := crowd[len(crowd)-1]
		for len(last.totals) == 0 && w.serveSlice() {
		}
		if got := last.totals["viral3"]; got != 2 {
			t.Errorf("the last of the crowd gets %d first, want 2", got)
		}
	})
}

// Small rooms that never rest cannot starve a crowd.
func TestCrowdsGetTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := readyWorld()
		var last *client
		for range 2 * sliceSize {
			last = w.join()
			last.FollowCounts(admitted([]string{"viral"}))
		}
		w.join().FollowCounts(admitted([]string{"busy"}))
		w.like("viral")
		for range 2*sliceSize + 2 {
			w.like("busy")
			w.serveSlice()
		}
		if last.totals["viral"] != 1 {
			t.Error("the crowd has not been served")
		}
	})
}

// A page with many busy videos gets up to three events a second. They do not pace a quiet video on another page.
func TestPaceIsForEachFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := readyWorld()
		var videos []string
		for i := range 30 {
			videos = append(videos, fmt.Sprint("busy", i))
		}
		page, quiet := w.join(), w.join()
		page.FollowTotals(admitted(videos))
		quiet.FollowTotals(admitted([]string{"quiet"}))
		for i := range 1000 {
			w.like(likes.VideoID(videos[i%len(videos)]))
			if i%50 == 49 {
				w.like("quiet")
				w.pass(0)
				if got := quiet.totals["quiet"]; got != int64(i/50+1) {
					t.Fatalf("like %d of the quiet video has not shown at once", i/50+1)
				}
			}
			w.pass(10 * time.Millisecond)
		}
		if n := len(page.times) - 1; n < 27 || n > 30 || page.wrong != nil {
			t.Errorf("%d events in ten seconds, want 27 to 30; %q", n, page.wrong)
		}
	})
}

func TestTotalThatCannotBeReadComesLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := readyWorld()
		w.like("cat")
		w.like("dog")
		w.broken = "dog"
		c := w.join()
		c.FollowTotals(admitted([]string{"cat", "dog"}))
		w.pass(time.Second)
		if want := map[string]int64{"cat": 1}; !maps.Equal(c.totals, want) {
			t.Errorf("while the disk fails: got %v, want %v", c.totals, want)
		}
		w.broken = ""
		w.pass(time.Second)
		if want := map[string]int64{"cat": 1, "dog": 1}; !maps.Equal(c.totals, want) {
			t.Errorf("afterwards: got %v, want %v", c.totals, want)
		}
	})
}

// Other work goes on while a new follower's totals are read.
func TestChangesWhileAFollowerComes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := readyWorld()
		w.state.Stale = true
		c := w.join()
		w.viewed = func(id likes.VideoID) {
			if id == "dog" {
				w.like("cat")
				w.state.Stale = false
				w.StateChanged()
				w.pass(0)
			}
		}
		c.FollowTotals(admitted([]string{"cat", "dog"}))
		w.pass(time.Second)
		if want := map[string]int64{"cat": 1, "dog": 0}; !maps.Equal(c.first, want) {
			t.Errorf("the first event has %v, want %v", c.first, want)
		}
		if c.stale || c.staleTotal {
			t.Error("the follower is left stale")
		}
	})
}

func admitted(ids []string) []auth.Admitted {
	videos := make([]auth.Admitted, len(ids))
	for i, id := range ids {
		videos[i], _ = auth.Gate{}.Admit(likes.VideoID(id), "")
	}
	return videos
}
