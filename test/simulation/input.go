package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ingestion checks the second part of I5: the repartition topic and the outputs hold the
// same likes as the ingestion topic.
func (j *judge) ingestion(finals map[span]count) {
	all := make(map[string]*videoCounts) // by video; likes are in the panes of their event times
	type keyed struct {
		partition  int32
		video, key string
	}
	seen := make(map[keyed]bool) // never pruned, since a world ends before processors forget any key
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if invalidReason(r) != "" || !kindOf(r).inWindows() {
			continue
		}
		if key := header(r.Headers, "idempotency-key"); key != "" {
			like := keyed{r.Partition, string(r.Value), key}
			if seen[like] {
				j.w.counters.add("repeated likes that were not counted again")
				continue
			}
			seen[like] = true
		}
		t := all[string(r.Value)]
		if t == nil {
			t = newVideoCounts()
			all[string(r.Value)] = t
		}
		pane := paneOf(eventTime(r).UnixMilli(), j.w.plan.pane)
		if n := countOf(r); n < 0 {
			t.taken[pane] += uint64(-n)
		} else {
			t.own[pane] += uint64(n)
		}
	}
	for v, want := range all {
		t := j.oracle.videos[v]
		if t == nil || sum(t.own) != sum(want.own) || sum(t.taken) != sum(want.taken) {
			j.addViolation("I5: the likes of %q are %+v in the ingestion topic, but %+v in the repartition topic", v, want, t)
			continue
		}
		if !strings.HasPrefix(v, "comet-") && (!maps.Equal(want.own, t.own) || !maps.Equal(want.taken, t.taken)) {
			j.addViolation("I5: the likes of %q, by the pane of their event time, are %+v in the ingestion topic, but %+v in the repartition topic", v, want, t)
		}
	}
	for win, f := range finals {
		if strings.HasPrefix(win.video, "comet-") {
			continue // likes of "comet-" videos have future timestamps, and count at the processor's current time
		}
		var n uint64
		if t := all[win.video]; t != nil {
			for p := win.first; p < win.first+win.panes; p++ {
				n += t.own[p]
			}
		}
		if f.likes-f.late > n || win.panes == 1 && f.late == 0 && j.onTime(win) && f.likes != n {
			j.addViolation("I5: %v counts %d likes, %d of them late, but the ingestion topic has %d with an event time in this window", win, f.likes, f.late, n)
		}
	}
}

// onTime reports whether all likes of a 1-minute window were counted in that window.
func (j *judge) onTime(win span) bool {
	t := j.oracle.videos[win.video]
	return t != nil && t.own[win.first] == t.counted[win.first]-t.late[win.first]
}

// invalidReason returns "" if a record is a like. Otherwise it returns a text that the record's
// dead letter must have in its header "dead.reason". Among malformed headers, the function knows only
// a count of 0, because the simulated clients send no other kind.
func invalidReason(r *seen) string {
	value := r.Value
	switch {
	case header(r.Headers, "count") == "0":
		return "count is not"
	case len(value) == 0:
		return "empty"
	case len(value) > 128:
		return "longer"
	case strings.ToValidUTF8(string(value), "") != string(value):
		return "not UTF-8"
	case strings.ContainsFunc(string(value), func(r rune) bool { return r < ' ' || r >= 0x7f && r < 0xa0 }):
		return "control character"
	}
	return ""
}

// countOf returns how many likes a record stands for.
func countOf(r *seen) int64 {
	if text := header(r.Headers, "count"); text != "" {
		n, _ := strconv.ParseInt(text, 10, 64)
		return n
	}
	return 1
}

// dead checks I6: the dead letters are exactly the records that are not likes, byte
// for byte.
func (j *judge) dead() {
	letters := make(map[string]*seen)
	for _, r := range j.snapshot.topic(j.w.topics.Dead) {
		at := header(r.Headers, "dead.topic") + "/" + header(r.Headers, "dead.partition") + "@" + header(r.Headers, "dead.offset")
		if letters[at] != nil {
			j.addViolation("I6: two dead letters for %s", at)
		}
		letters[at] = r
	}
	sent, rest := 0, 0 // rest is the number of records that remain in the current hostile batch
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		reason := invalidReason(r)
		if rest > 0 {
			rest--
			continue
		}
		if reason == "" {
			continue
		}
		at := fmt.Sprintf("%s/%d@%d", r.Topic, r.Partition, r.Offset)
		d := letters[at]
		delete(letters, at)
		if b := hostileKind(r); b != nil {
			j.deadBatch(at, b, d)
			rest = b.offsets - 1
			continue
		}
		sent++
		switch {
		case d == nil:
			j.addViolation("I6: no dead letter for %s, which is not a like: %s", at, reason)
		case !bytes.Equal(d.Value, r.Value) || (d.Value == nil) != (r.Value == nil) || !bytes.Equal(d.Key, r.Key):
			j.addViolation("I6: the dead letter of %s is %.40q with key %q, but the record was %.40q with key %q", at, d.Value, d.Key, r.Value, r.Key)
		case !strings.Contains(header(d.Headers, "dead.reason"), reason) || header(d.Headers, "from") != header(r.Headers, "from") ||
			header(d.Headers, "dead.timestamp") != strconv.FormatInt(r.Timestamp.UnixMilli(), 10):
			j.addViolation(`I6: the dead letter of %s has the headers %q, want the reason %q, the record's timestamp and its header "from"`,
				at, d.Headers, reason)
		}
	}
	for at := range letters {
		j.addViolation("I6: there is a dead letter for %s, but that record is a like or does not exist", at)
	}
	if sent < j.w.crowd.bad {
		j.addViolation("I6: %d bad records were acknowledged, but the ingestion topic has %d", j.w.crowd.bad, sent)
	}
	j.w.counters.addN("dead letters", sent)
}

func header(headers []kgo.RecordHeader, key string) string {
	for _, h := range headers {
		if h.Key == key {
			return string(h.Value)
		}
	}
	return ""
}

// running compares the running counts of each video with the oracle, both in total and for each window.
func (j *judge) running() {
	last := make(map[string]int64)
	for _, r := range j.snapshot.topic(j.w.topics.Live) {
		var live struct {
			Video   string `json:"video_uid"`
			Total   int64  `json:"total"`
			Windows map[string]struct {
				Start, End     time.Time
				Count, Unlikes uint64
			} `json:"windows"`
		}
		if err := json.Unmarshal(r.Value, &live); err != nil || live.Video != string(r.Key) {
			j.addViolation("the record of running counts %q is not valid JSON, or does not match its key %q: %v", r.Value, r.Key, err)
			continue
		}
		t := j.oracle.videos[live.Video]
		if t == nil {
			j.addViolation("running counts were published for the video %q, which has no likes", live.Video)
			continue
		}
		exact := !j.w.drifts(live.Video)
		if exact && live.Total < last[live.Video] && len(t.unlikes) == 0 {
			j.addViolation("the running total of %q goes back from %d to %d", live.Video, last[live.Video], live.Total)
		}
		last[live.Video] = live.Total
		if exact && (live.Total > int64(sum(t.counted)+sum(t.imported)) || live.Total < -int64(sum(t.unlikes))) {
			j.addViolation("the running total of %q is %d, which does not fit its likes and unlikes: %+v", live.Video, live.Total, t)
		}
		for name, win := range live.Windows {
			likes, unlikes := t.windowCount(paneOf(win.Start.UnixMilli(), j.w.plan.pane), panesOf[name])
			if win.Count > likes || win.Unlikes > unlikes {
				j.addViolation("the running %s count of %q in the window that starts at %v is %+v, but that window has only %d likes and %d unlikes", name, live.Video, win.Start, win, likes, unlikes)
			}
		}
	}
	for v, t := range j.oracle.videos {
		if last[v] != t.total() && !j.w.drifts(v) {
			j.addViolation("the last running total of %q is %d, want %d", v, last[v], t.total())
		}
	}
}
