package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"distributed-counter/internal/kafka/schema"
)

// judge compares what was observed with the oracle. It collects a description of
// each violation.
type judge struct {
	w        *world
	snapshot snapshot
	oracle   *oracle
	// calm is the instant since which all tasks have run without lag. The final counts of windows
	// that end after this instant must not be delayed (I4). If calm is zero, delays are not checked.
	calm    time.Time
	now     time.Time
	erased  map[string]int64 // for each erased video, the first pane in which its likes are counted again
	cutTens []span           // the 10-minute windows that any erasure has cut, also one that was repeated later
	purged  int64            // pairs of the doomed video that were removed without unlikes
	verdict []string
}

func (j *judge) addViolation(format string, args ...any) {
	j.verdict = append(j.verdict, fmt.Sprintf(format, args...))
}

// judge checks everything in the topics, once the world is at rest and all
// windows are closed.
func (w *world) judge() []string {
	j := &judge{w: w, snapshot: w.observer.snapshot(), calm: w.calm, now: time.Now(), erased: make(map[string]int64)}
	j.oracle = recountRepartition(j.snapshot, w.topics.Repartition, w.plan.pane)
	w.mu.Lock()
	j.verdict = slices.Concat(w.violations, j.snapshot.violations)
	w.mu.Unlock()
	if !w.rebuilt {
		j.verdict = append(j.verdict, j.oracle.violations...)
	}
	if n := j.snapshot.undecided(); n > 0 {
		j.addViolation("%d records are in transactions that never ended", n)
	}
	finals := j.finals()
	w.finals, w.logStart = finals, w.cluster.PartitionInfo(w.topics.Repartition, 0).LogStartOffset
	j.pairs()
	j.accounts(finals)
	j.sums(finals)
	if w.rebuilt {
		j.rebuilt(finals)
	} else {
		j.recount(finals)
		j.ingestion(finals)
		j.dead()
		j.running()
		j.positions()
		j.prompt()
	}
	j.shares()
	j.lastBooks()
	j.overview(finals)
	j.views()
	w.counters.addN("aborted transactions", j.snapshot.aborts)
	return j.verdict
}

// finalRecord is the value of a record in an aggregations topic, in its public
// format.
type finalRecord struct {
	Type  string    `json:"type"`
	Video string    `json:"video_uid"`
	Count uint64    `json:"count"`
	Start time.Time `json:"window_start"`
	End   time.Time `json:"window_end"`
	Late  uint64    `json:"late"`
	Total int64     `json:"total"`

	Unlikes uint64 `json:"unlikes"`
}

var panesOf = map[string]int64{"1min": 1, "5min": 5, "10min": 10}

// finals reads the final counts. It checks that there is at most one per video and window
// (I3). It also checks that no final count comes before its window's grace has ended, and that
// in calm times each final count comes soon after the grace has ended (I4).
func (j *judge) finals() map[span]count {
	out := make(map[span]count)
	p := j.w.plan
	for i, topic := range j.w.topics.Aggregations {
		name := []string{"1min", "5min", "10min"}[i]
		for _, r := range j.snapshot.topic(topic) {
			if until, ok := schema.ErasedUntil(r.Record); ok {
				video, first := string(r.Key), paneOf(until.UnixMilli(), p.pane)
				j.erased[video] = max(j.erased[video], first)
				if into := modulo(first, 10); into > 0 {
					j.cutTens = append(j.cutTens, span{video, 10, first - into})
				}
				continue
			}
			var f finalRecord
			if err := json.Unmarshal(r.Value, &f); err != nil {
				j.addViolation("%s offset %d: %v", topic, r.Offset, err)
				continue
			}
			win := span{f.Video, panesOf[f.Type], paneOf(f.Start.UnixMilli(), p.pane)}
			length := time.Duration(win.panes) * p.pane
			prefix := fmt.Sprintf(`{"type":"%s","video_uid":`, f.Type)
			if f.Type != name || string(r.Key) != f.Video || f.End.Sub(f.Start) != length || modulo(win.first, win.panes) != 0 ||
				f.Start.UnixMilli() != win.first*p.pane.Milliseconds() || f.Count+f.Unlikes == 0 || !bytes.HasPrefix(r.Value, []byte(prefix)) {
				j.addViolation("final record %s with key %q in %s does not have the public format of final counts", r.Value, r.Key, topic)
			}
			if before, twice := out[win]; twice {
				j.addViolation("I3: two final records of %v: first %+v, then %s", win, before, r.Value)
			}
			out[win] = count{f.Count, f.Late, f.Unlikes, f.Total}
			if due := f.End.Add(p.grace); r.Timestamp.Before(due) {
				j.addViolation("I4: %s was written %v too early: its window and the grace had not ended", r.Value, due.Sub(r.Timestamp))
			}
			// The deadline also applies to a count with late likes, because a late like is
			// counted in a window that was still open when the like arrived.
			latest := f.End.Add(p.grace + p.idle + 2*time.Second + p.slack() + p.farProbes())
			settled := r.settled.Add(p.skew)
			if !j.calm.IsZero() && f.End.After(j.calm.Add(p.skew)) && settled.After(latest) {
				j.addViolation("I4: %s came %v too late, in calm times", r.Value, settled.Sub(latest))
			}
			j.w.counters.addN("late likes", int(f.Late)*int(1/win.panes))
		}
	}
	j.w.counters.addN("final counts", len(out))
	return out
}

// accounts checks I1: no like is lost, and none is counted twice.
func (j *judge) accounts(finals map[span]count) {
	counted, lost, again := countedIn(finals), j.lost(), j.again()
	crowd := &j.w.crowd
	crowd.mu.Lock()
	defer crowd.mu.Unlock()
	ackedAll, unknownAll := maps.Clone(crowd.acked), maps.Clone(crowd.unknown)
	crowd.addKeyed(ackedAll, unknownAll)
	videos := maps.Clone(ackedAll)
	maps.Copy(videos, unknownAll)
	maps.Copy(videos, counted)
	for _, v := range slices.Sorted(maps.Keys(videos)) {
		acked, unknown := ackedAll[v], unknownAll[v]
		n, gone, most := counted[v], lost[v], again[v]
		most.likes += acked.likes + unknown.likes
		most.unlikes += acked.unlikes + unknown.unlikes
		if n.likes+gone.likes < acked.likes || n.unlikes+gone.unlikes < acked.unlikes ||
			(n.likes > most.likes || n.unlikes > most.unlikes) && !crowd.anyone {
			j.addViolation("I1: %q has %+v in its final 1-minute counts, but %+v were acknowledged and %+v more had no response", v, n, acked, unknown)
		}
		j.w.counters.addN("likes acknowledged", int(acked.likes))
		j.w.counters.addN("likes taken back", int(acked.unlikes))
		j.w.counters.addN("likes without a response", int(unknown.likes+unknown.unlikes))
	}
}

// countedIn returns the sums of the final 1-minute counts, by video.
func countedIn(finals map[span]count) map[string]likesSent { return countedSince(finals, nil) }

// countedSince returns the same sums as countedIn, but for each video it leaves out the panes before
// first[video]. A video that is not in the map is counted from the start.
func countedSince(finals map[span]count, first map[string]int64) map[string]likesSent {
	counted := make(map[string]likesSent)
	for win, n := range finals {
		if win.panes == 1 && win.first >= first[win.video] {
			c := counted[win.video]
			counted[win.video] = likesSent{c.likes + n.likes, c.unlikes + n.unlikes}
		}
	}
	return counted
}

// sums checks I2: the counts of the three window lengths agree.
func (j *judge) sums(finals map[span]count) {
	for win := range finals {
		var ones, fives count
		tens := span{win.video, 10, win.first - modulo(win.first, 10)}
		for i := range int64(10) {
			ones.add(finals[span{win.video, 1, tens.first + i}])
		}
		for i := range int64(2) {
			fives.add(finals[span{win.video, 5, tens.first + 5*i}])
		}
		if slices.Contains(j.cutTens, tens) {
			continue // the sums differ, since 5- and 10-minute windows leave out likes from before the erasure
		}
		ten := finals[tens]
		ten.total = 0
		if ones != ten || fives != ten {
			j.addViolation("I2: %v: ten 1-minute counts are %+v, two 5-minute counts are %+v, and the 10-minute count is %+v; want equal sums", tens, ones, fives, ten)
		}
	}
}

// add adds the fields of d to c. It leaves out the field total, because the totals of
// several windows cannot be summed.
func (c *count) add(d count) {
	c.likes += d.likes
	c.late += d.late
	c.unlikes += d.unlikes
}

// recount checks the first part of I5: the outputs equal a recount of the
// repartition topic.
func (j *judge) recount(finals map[span]count) {
	want := j.oracle.finals()
	for _, win := range sortedWindows(want, finals) {
		g, w := finals[win], want[win]
		if j.w.drifts(win.video) {
			w.total = g.total
		}
		if g != w {
			j.addViolation("I5: final count of %v: got %+v, a recount of the repartition topic gives %+v", win, g, w)
		}
	}
	for v, t := range j.oracle.videos {
		for p := range t.panes() {
			if _, ok := want[span{v, 10, p - modulo(p, 10)}]; !ok {
				j.addViolation("I1: at the end of the run, no final count includes the likes of %q in pane %d; the frontier is %d", v, p, j.oracle.frontier[j.oracle.home[v]])
			}
		}
	}
}

func sortedWindows(sets ...map[span]count) []span {
	all := make(map[span]count)
	for _, s := range sets {
		maps.Copy(all, s)
	}
	return slices.SortedFunc(maps.Keys(all), func(a, b span) int {
		return strings.Compare(fmt.Sprintf("%s %03d %020d", a.video, a.panes, a.first), fmt.Sprintf("%s %03d %020d", b.video, b.panes, b.first))
	})
}
