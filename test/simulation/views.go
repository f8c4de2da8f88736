package simulation

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// upToDate bounds how far a viewer may lag behind a reader of committed records (I7).
const upToDate = 2 * time.Second

// finalsRecalled is the age of the oldest final counts that a gateway reads when it starts.
// finalsEach is how long after a window's end a gateway must still deliver that window's final count,
// even if newer windows have closed. Both are numbers of panes.
const (
	finalsRecalled = 30
	finalsEach     = 10
)

// series holds all counts of one kind for one video, in the order in which they appear in their topic.
type series struct {
	values  []seriesValue
	offsets map[string][]int // indexes in values, by content
}

// lastEqual returns the index of the last value that equals the one at an index, and comes before a limit. At a
// handover, both leaders may write the same running count in one instant, and a viewer cannot tell the two apart.
func (l *series) lastEqual(index, limit int) int {
	last := index
	for _, equal := range l.offsets[l.values[index].what] {
		if equal < limit {
			last = max(last, equal)
		}
	}
	return last
}

type seriesValue struct {
	what    string
	visible time.Time // when it becomes visible to read_committed readers
	written time.Time // its timestamp
	end     time.Time // for a final count, the end of its window; otherwise zero
}

type seriesName struct{ event, video string }

// allSeries reads the topics of counts as a gateway does.
func (j *judge) allSeries() map[seriesName]*series {
	all := make(map[seriesName]*series)
	topics := append([]string{j.w.topics.Live}, j.w.topics.Aggregations[:]...)
	events := []string{"live_counts", "live_aggregations_1", "live_aggregations_5", "live_aggregations_10"}
	for i, topic := range topics {
		for _, p := range j.snapshot.partitions(topic) {
			var visible time.Time
			for _, r := range j.snapshot.parts[topicPartition{topic, p}] {
				if r.outcome == undecided {
					break
				}
				if r.settled.After(visible) {
					visible = r.settled // a record is visible only once all earlier records are settled
				}
				if r.outcome != committed {
					continue
				}
				name := seriesName{events[i], string(r.Key)}
				l := all[name]
				if l == nil {
					l = &series{offsets: make(map[string][]int)}
					all[name] = l
				}
				value := seriesValue{what: string(r.Value), visible: visible, written: r.Timestamp}
				if i > 0 {
					value.what, value.end = finalWords(r.Value)
				}
				l.offsets[value.what] = append(l.offsets[value.what], len(l.values))
				l.values = append(l.values, value)
			}
		}
	}
	return all
}

// finalWords parses a final count, given as the JSON of a Kafka record or of a viewer's event.
// It returns the count's content as a text that can be compared, and the end of the count's window.
func finalWords(b []byte) (string, time.Time) {
	var f struct {
		finalRecord
		ID string `json:"id"`
	}
	if err := json.Unmarshal(b, &f); err != nil {
		return err.Error(), time.Time{}
	}
	return fmt.Sprint(f.Type, " ", f.Video+f.ID, " ", f.Count, f.Start, f.End, f.Late, f.Total, f.Unlikes), f.End
}

// views checks the invariant I7: a viewer gets the counts of the videos that it watches. These counts
// must equal the records in the topics. They must arrive in the order of those records, and in time.
func (j *judge) views() {
	allSeries := j.allSeries()
	for _, g := range j.w.gateways {
		l := g.life()
		l.mu.Lock()
		if l.ready.IsZero() {
			j.addViolation("I7: %s is not ready at the end", g.name)
		}
		l.mu.Unlock()
	}
	for _, v := range j.w.viewers {
		v.mu.Lock()
		for i, one := range v.visits {
			visit := fmt.Sprintf("%s (visit %d, to %s)", v.name, i+1, one.life.g.name)
			r := visitJudge{j: j, visit: visit, one: one, allSeries: allSeries, last: make(map[seriesName][]arrival), bad: one.troubles()}
			r.checkOrder()
			r.checkComplete()
			j.w.counters.addN("events of viewers", len(one.received))
		}
		v.mu.Unlock()
	}
}

// visitJudge compares the events of one visit with the series.
type visitJudge struct {
	j         *judge
	visit     string
	one       *visit
	allSeries map[seriesName]*series
	last      map[seriesName][]arrival // sorted by time, and therefore also by index
	bad       []trouble                // the troubles of the gateway and of the viewer, by start time
}

// arrival holds the time at which a viewer got a value, and the index of that value in its series.
type arrival struct {
	at    time.Time
	index int
}

// checkOrder checks that each event carries a committed value of a video that the viewer watches.
// It also checks that no value arrives after a newer value of the same series.
func (r *visitJudge) checkOrder() {
	for _, h := range r.one.received {
		name, what := parseHeard(h.text)
		if !r.watches(name.video, h.at) {
			r.j.addViolation("I7: %s got an event of %q, which it does not watch: %s", r.visit, name.video, h.text)
			continue
		}
		l, last := r.allSeries[name], -1
		if before := r.last[name]; len(before) > 0 {
			last = before[len(before)-1].index
		}
		if l == nil || len(l.offsets[what]) == 0 {
			r.j.addViolation("I7: %s got an event that matches no committed record: %s", r.visit, h.text)
			continue
		}
		indexes := l.offsets[what]
		i := slices.IndexFunc(indexes, func(p int) bool { return p >= last })
		if i < 0 {
			r.j.addViolation("I7: %s got this value after a newer value of the same series: %s", r.visit, h.text)
			continue
		}
		r.last[name] = append(r.last[name], arrival{h.at, indexes[i]})
	}
}

func parseHeard(text string) (name seriesName, what string) {
	var e []json.RawMessage
	var payload struct {
		ID    string `json:"id"`
		Video string `json:"video_uid"`
	}
	if json.Unmarshal([]byte(text), &e) != nil || len(e) != 2 || json.Unmarshal(e[0], &name.event) != nil || json.Unmarshal(e[1], &payload) != nil {
		return name, text
	}
	name.video = payload.Video + payload.ID
	if name.event == "live_counts" {
		return name, string(e[1])
	}
	what, _ = finalWords(e[1])
	return name, what
}

// watches reports whether the viewer watches a video, or did so a moment ago.
func (r *visitJudge) watches(video string, at time.Time) bool {
	return slices.ContainsFunc(r.one.rooms, func(s stay) bool {
		return s.video == video && (s.to.IsZero() || !at.After(r.latest(s.to)))
	})
}

// checkComplete checks that the viewer got each value, or a newer one, in time. The check is stricter
// for a final count that was published while the viewer was watching. If the count's window ended
// recently (see finalsEach), the viewer must get this very count, and a newer one is not enough.
func (r *visitJudge) checkComplete() {
	r.one.life.mu.Lock()
	ready := r.one.life.ready
	r.one.life.mu.Unlock()
	if ready.IsZero() {
		return // the gateway was never ready
	}
	for _, s := range r.one.rooms {
		for _, event := range []string{"live_counts", "live_aggregations_1", "live_aggregations_5", "live_aggregations_10"} {
			name := seriesName{event, s.video}
			if l := r.allSeries[name]; l != nil {
				r.checkRoom(s, name, l, ready)
			}
		}
	}
}

func (r *visitJudge) checkRoom(s stay, name seriesName, l *series, ready time.Time) {
	// checkOrder has taken each arrival for the oldest value that fits. Here it stands for the newest.
	received := slices.Clone(r.last[name])
	limit := len(l.values)
	for i := range slices.Backward(received) {
		received[i].index = l.lastEqual(received[i].index, limit)
		limit = received[i].index + 1
	}
	watching := s.from // on entering the room, the viewer gets the counts that the gateway already has
	if ready.After(watching) {
		watching = ready
	}
	there := r.latest(watching)
	for i, value := range l.values {
		if name.event != "live_counts" && value.written.Before(r.one.life.began.Add(-finalsRecalled*r.j.w.plan.pane)) {
			continue
		}
		due := value.visible
		if watching.After(due) {
			due = watching
		}
		due = r.latest(due)
		if over := r.leftAt(s); !over.IsZero() && !due.Before(over) || due.After(r.j.now) {
			continue
		}
		for len(received) > 0 && received[0].index < i {
			received = received[1:]
		}
		if len(received) == 0 || received[0].at.After(due) {
			r.j.addViolation("I7: %s did not get %s of %q by the deadline "+
				"(%v after the world began, and %v after the value became readable): %s",
				r.visit, name.event, name.video, due.Sub(r.j.w.began), due.Sub(value.visible), value.what)
			return
		}
		r.j.w.counters.add("values that viewers got in time")
		if !value.visible.After(there) || due.After(value.end.Add(finalsEach*r.j.w.plan.pane)) {
			// The viewer may get a newer value in place of this one. Every running count takes this
			// branch, because its value.end is zero.
			continue
		}
		if received[0].index != i {
			r.j.addViolation("I7: %s never got %s of %q for this window, although it got a newer count: %s",
				r.visit, name.event, name.video, value.what)
			return
		}
		r.j.w.counters.add("windows that viewers did not miss")
	}
}

// leftAt returns the time at which the viewer left the room or disconnected. It returns the zero
// time if the viewer is still in the room.
func (r *visitJudge) leftAt(s stay) time.Time {
	if s.to.IsZero() || !r.one.ended.IsZero() && r.one.ended.Before(s.to) {
		return r.one.ended
	}
	return s.to
}

// latest returns the deadline by which a value must reach the viewer: two seconds after the
// value is due. A trouble is a period in which the gateway has a fault or the viewer does not read.
// A trouble that begins before the deadline can postpone the deadline, to two seconds after the
// trouble's end.
func (r *visitJudge) latest(due time.Time) time.Time {
	until := due.Add(upToDate)
	for _, t := range r.bad {
		if !t.from.After(until) && t.to.Add(upToDate).After(until) {
			until = t.to.Add(upToDate)
		}
	}
	return until
}

// troubles returns the troubles of the gateway and of the viewer, in order. The
// caller holds the viewer's mu.
func (one *visit) troubles() []trouble {
	one.life.mu.Lock()
	defer one.life.mu.Unlock()
	all := slices.Concat(one.life.troubles, one.pauses)
	slices.SortFunc(all, func(a, b trouble) int { return a.from.Compare(b.from) })
	return all
}
