package simulation

import (
	"encoding/json"
	"time"

	"distributed-counter/internal/kafka/schema"
)

// readUpTo returns a lookup function. Given the id of an ingestion topic and a partition, that function
// returns the offset up to which the partition was summed, according to the repartition topic.
func (j *judge) readUpTo() func(id [16]byte, partition int32) int64 {
	type source struct {
		id        [16]byte
		partition int32
	}
	ends := make(map[source]int64)
	for _, r := range j.snapshot.topic(j.w.topics.Repartition) {
		if e, err := decode(r.Value); err == nil && e.last {
			at := source{e.topic, int32(e.ingestion)}
			ends[at] = max(ends[at], e.to-e.base)
		}
	}
	return func(id [16]byte, partition int32) int64 { return ends[source{id, partition}] }
}

// lost returns, by video, the likes that Kafka lost before they were summed. If Kafka has lost the
// repartition topic, the result also includes the late likes, because docs/internals/exactly-once.md allows an
// unpublished late like to be lost in that case. The method also marks the record of each returned like as deleted
// or uncertain, and [judge.rebuilt] reads these marks.
func (j *judge) lost() map[string]likesSent {
	lost, upTo := make(map[string]likesSent), j.readUpTo()
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if r.topic != ([16]byte{}) && r.Offset >= upTo(r.topic, r.Partition) {
			r.deleted = true
		}
		p := j.w.plan
		r.uncertain = r.cut || j.w.lostSums && r.at.Add(p.skew).Sub(eventTime(r)) > min(p.grace, p.idle)
		if (r.deleted || r.uncertain) && invalidReason(r) == "" && kindOf(r).inWindows() {
			lost[string(r.Value)] = lost[string(r.Value)].plus(countOf(r))
			j.w.counters.add("likes that Kafka has lost")
		}
	}
	return lost
}

// mayCountAgain reports whether a like may count twice because the counter has moved to a
// copy of the ingestion topic. A like with a timestamp in the future is counted in the pane
// in which it arrives. At the time of the move, that pane may be published, although the pane of the timestamp is not.
// After the move, processors read all likes whose timestamps lie in unpublished panes, so
// they may count this like a second time. docs/reference/failover.md warns of this case.
func (j *judge) mayCountAgain(r *seen) bool {
	pane := j.w.plan.pane
	return r.copied && !r.deleted && invalidReason(r) == "" && paneOf(r.Timestamp.UnixMilli(), pane) > paneOf(r.at.UnixMilli(), pane)
}

// again returns, by video, the likes for which [judge.mayCountAgain] is true.
func (j *judge) again() map[string]likesSent {
	again := make(map[string]likesSent)
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if j.mayCountAgain(r) && kindOf(r).inWindows() {
			again[string(r.Value)] = again[string(r.Value)].plus(countOf(r))
		}
	}
	return again
}

func (s likesSent) total() int64 { return int64(s.likes) - int64(s.unlikes) }

func (s likesSent) plus(n int64) likesSent {
	if n < 0 {
		s.unlikes += uint64(-n)
	} else {
		s.likes += uint64(n)
	}
	return s
}

// rebuilt checks the invariant I5 for a world in which processors had to rebuild a lost topic from the
// remaining topics. Every like that Kafka has not lost must be counted once, and totals must continue
// from their earlier values. There is one exception for repeated likes: a like may count twice if it is
// sent again after the records with its idempotency key were deleted.
func (j *judge) rebuilt(finals map[span]count) {
	type keyed struct {
		topic      [16]byte
		partition  int32
		video, key string
	}
	known := make(map[keyed]bool)
	must, may := make(map[string]likesSent), make(map[string]likesSent)
	newest := make(map[string]*seen)    // the last like of each video
	windowless := make(map[string]bool) // the video's total is no sum of final counts; judge.shares checks it
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if r.deleted || invalidReason(r) != "" {
			continue
		}
		v := string(r.Value)
		if windowless[v] = windowless[v] || j.w.drifts(v) || !kindOf(r).inWindows(); !kindOf(r).inWindows() {
			continue
		}
		if newest[v] == nil || r.at.After(newest[v].at) {
			newest[v] = r
		}
		like := keyed{r.topic, r.Partition, v, header(r.Headers, "idempotency-key")}
		again := like.key != "" && known[like]
		known[like] = true
		if !again || j.w.forgot {
			may[v] = may[v].plus(countOf(r))
		}
		if j.mayCountAgain(r) {
			may[v] = may[v].plus(countOf(r))
		}
		if !again && !r.uncertain {
			must[v] = must[v].plus(countOf(r))
		}
	}
	counted, present, totals := countedIn(finals), countedSince(finals, j.erased), j.lastTotals()
	for v, most := range may {
		n, least := counted[v], must[v]
		if n.likes < least.likes || n.unlikes < least.unlikes || n.likes > most.likes || n.unlikes > most.unlikes {
			j.addViolation("I5: according to the ingestion topic, the count of %q must be between %+v and %+v, "+
				"but its final 1-minute counts add up to %+v", v, least, most, n)
		}
		// If Kafka has lost the last like, the video's running count may still include it
		// until another like comes.
		if total := present[v].total(); totals[v] != total && !newest[v].cut && !windowless[v] {
			j.addViolation("I5: the last running total of %q is %d, but its final counts add up to %d", v, totals[v], total)
		}
	}
	last := make(map[string]span)
	for win := range finals {
		if was, ok := last[win.video]; win.panes == 1 && (!ok || win.first > was.first) {
			last[win.video] = win
		}
	}
	for v, win := range last {
		if n := present[v]; win.first >= j.erased[v] && finals[win].total != n.total() && !windowless[v] {
			j.addViolation("I5: the last final count of %q has the total %d, but its final counts add up to %+v", v, finals[win].total, n)
		}
	}
}

// lastTotals returns the last running total of each video.
func (j *judge) lastTotals() map[string]int64 {
	totals, at := make(map[string]int64), make(map[string]time.Time)
	for _, r := range j.snapshot.topic(j.w.topics.Live) {
		var live struct {
			Video string `json:"video_uid"`
			Total int64  `json:"total"`
		}
		if _, erased := schema.ErasedUntil(r.Record); erased {
			live.Video = string(r.Key)
		} else if err := json.Unmarshal(r.Value, &live); err != nil {
			j.addViolation("cannot parse the running counts %q: %v", r.Value, err)
			continue
		}
		if !r.at.Before(at[live.Video]) {
			totals[live.Video], at[live.Video] = live.Total, r.at
		}
	}
	return totals
}
