package simulation

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/likes"
)

// pairOracle works out the pairs and the sums of one partition from the bytes of its intents. It uses plain maps,
// and none of VIEWER's code.
type pairOracle struct {
	plan      *plan
	partition int32
	waiting   []*seen // the intents that it has not applied yet
	counters  *counters

	liked   map[string]map[string]int64 // by liker and video: the time of the like
	budgets map[string]budget           // by liker
	closed  map[string]bool
	removed map[pair]bool       // what its liker has ever taken back; without a video, an erased liker
	latest  map[pair]int64      // when the latest click, or without a video the latest erasure, was sent
	clicked map[pair]int64      // the same for the latest like
	erasing map[string]*erasure // by liker
	parcels int64               // of the only import of release 0.3.0

	sums     map[sumKey]int64  // all that VIEWER has to write
	owed     map[sumKey]int64  // the same, less what the judge has found; no entry is 0
	unsummed map[string]int64  // by video: minus the pairs that were purged
	forwards map[string]int    // by key and value: the intents that belong into another partition
	states   map[string][]then // by liker: each change of the liker's pairs
}

// budget is the number of a liker's new likes in an hour of the clock.
type budget struct {
	hour int64
	used int
}

// erasure is one that has steps left.
type erasure struct {
	sent, newest int64
	stepped      time.Time
	left         map[string]bool // videos
}

// sumKey says what a sum counts.
type sumKey struct {
	video   string
	pane    int64
	unlikes bool
	kind    kind
}

type pair struct{ who, video string }

// then is what a liker liked after the intent at an offset.
type then struct {
	offset int64
	liked  map[string]int64
}

func (j *judge) newPairOracle(partition int32, intents []*seen) *pairOracle {
	return &pairOracle{
		plan: &j.w.plan, partition: partition, waiting: intents, counters: &j.w.counters,
		liked: map[string]map[string]int64{}, budgets: map[string]budget{}, closed: map[string]bool{},
		sums: map[sumKey]int64{}, owed: map[sumKey]int64{}, unsummed: map[string]int64{},
		forwards: map[string]int{}, states: map[string][]then{}, removed: map[pair]bool{},
		latest: map[pair]int64{}, clicked: map[pair]int64{}, erasing: map[string]*erasure{},
	}
}

// advance applies the intents before an offset.
func (o *pairOracle) advance(next int64) {
	for ; len(o.waiting) > 0 && o.waiting[0].Offset < next; o.waiting = o.waiting[1:] {
		o.apply(o.waiting[0])
	}
}

func (o *pairOracle) apply(r *seen) {
	who, op, video := string(r.Key), r.Value[0], string(r.Value[1:])
	if isStrangers(r) || op == '?' { // a malformed intent overtakes nothing
		return
	}
	if who != "" && int32(likes.Partition(r.Key, o.plan.viewerPartitions)) != o.partition {
		o.forwards[who+string(r.Value)]++
		return
	}
	k, until := choreOf(r, clicked)
	if op == '-' && until == math.MaxInt64 || op == 'x' {
		o.removed[pair{who, video}] = true
	}
	if e := o.erasing[who]; op == 'x' && e != nil && header(r.Headers, "sent") == fmt.Sprint(e.sent) {
		if since := r.Timestamp.Sub(e.stepped); since >= 0 && since < erasurePause {
			o.forwards[who+"x"]++
			return
		}
		o.counters.add("further steps of erasures")
		o.step(r, who)
		return
	}
	if op == '+' {
		o.clicked[pair{who, video}] = max(o.clicked[pair{who, video}], sentAt(r))
	}
	if who != "" && o.overtaken(r, pair{who, video}) {
		o.counters.add("forwarded intents that were overtaken")
		return
	}
	for video := range strings.SplitSeq(video, "\t") { // a move has two
		o.takeBack(r, who, video)
	}
	switch op {
	case '+':
		o.like(r, who, video)
	case '-':
		if o.liked[who][video] <= until {
			o.unlike(r, who, video, k)
		}
	case 'm':
		o.move(r, who, video)
	case 'x':
		o.erase(r, who)
	case 'c':
		o.closed[video] = true
		for who := range o.liked {
			if o.likes(who, video) {
				o.counters.add("pairs of closed videos")
				o.unsummed[video]--
				delete(o.liked[who], video)
				if e := o.erasing[who]; e != nil {
					delete(e.left, video)
				}
			}
		}
	case 'o':
		delete(o.closed, video)
	case 'a':
		o.addParcel(r)
	case 'i':
		o.addOldParcel(r)
	}
}

// erase begins an erasure. A forwarded one spares what the liker has liked since it was sent.
func (o *pairOracle) erase(r *seen, who string) {
	e, spares := &erasure{sent: sentAt(r), left: map[string]bool{}}, false
	spared := func(p pair) bool { return p.who == who && header(r.Headers, "sent") != "" && o.clicked[p] > e.sent }
	for p := range o.clicked {
		spares = spares || spared(p)
	}
	for video, at := range o.liked[who] {
		if !spared(pair{who, video}) {
			e.left[video], e.newest = true, max(e.newest, at)
		}
	}
	if o.erasing[who] = e; !spares {
		delete(o.budgets, who)
	}
	o.step(r, who)
}

// step takes back the next likes of an erasure. The videos of these worlds are no UUIDs, and so go by length.
func (o *pairOracle) step(r *seen, who string) {
	e := o.erasing[who]
	e.stepped = r.Timestamp
	byLength := func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }
	left := slices.SortedFunc(maps.Keys(e.left), byLength)
	for _, video := range left[:min(len(left), cmp.Or(o.plan.erasureStep, len(left)))] {
		o.takeBack(r, who, video)
	}
	if len(e.left) == 0 {
		delete(o.erasing, who)
	} else {
		o.forwards[who+"x"]++
	}
}

// takeBack removes a like if an erasure has yet to do so.
func (o *pairOracle) takeBack(r *seen, who, video string) {
	if e := o.erasing[who]; e != nil && e.left[video] {
		o.counters.add("likes of erased likers")
		delete(e.left, video)
		o.unlike(r, who, video, clicked)
	}
}

// sentAt returns when an intent was first sent.
func sentAt(r *seen) int64 {
	if sent, err := strconv.ParseInt(header(r.Headers, "sent"), 10, 64); err == nil {
		return sent
	}
	return r.Timestamp.UnixMilli()
}

// overtaken reports whether an intent was forwarded, and comes behind a later click on its pair or a later erasure.
func (o *pairOracle) overtaken(r *seen, p pair) bool {
	sent, forwarded := sentAt(r), header(r.Headers, "sent") != ""
	o.latest[p] = max(o.latest[p], sent)
	return forwarded && max(o.latest[p], o.latest[pair{p.who, ""}]) > sent
}

func (o *pairOracle) likes(who, video string) bool {
	_, ok := o.liked[who][video]
	return ok
}

func (o *pairOracle) like(r *seen, who, video string) {
	b := o.budgets[who]
	hour := paneOf(r.Timestamp.UnixMilli(), time.Hour)
	if hour > b.hour {
		b = budget{hour: hour}
	}
	switch {
	case o.closed[video]:
	case o.likes(who, video):
		o.counters.add("repeated intents")
	case o.plan.perHour > 0 && b.used == o.plan.perHour:
		o.counters.add("likes beyond the hourly limit")
	default:
		if hour == b.hour {
			o.budgets[who] = budget{b.hour, b.used + 1}
		}
		o.set(r, who, video, r.Timestamp.UnixMilli())
		o.sum(r, video, false, clicked)
	}
}

// choreOf returns the kind and the time that an operator's intent names, or else the usual kind and no limit.
func choreOf(r *seen, usual kind) (k kind, until int64) {
	if _, err := fmt.Sscan(header(r.Headers, "by-operator"), &k, &until); err != nil {
		return usual, math.MaxInt64
	}
	return k, until
}

// move applies a move, which has two videos with a tab between them.
func (o *pairOracle) move(r *seen, who, videos string) {
	from, to, _ := strings.Cut(videos, "\t")
	if o.likes(who, from) && !o.likes(who, to) {
		o.counters.add("moved pairs")
		o.set(r, who, to, o.liked[who][from])
		o.sum(r, to, false, imported)
	}
	o.unlike(r, who, from, imported)
}

func (o *pairOracle) unlike(r *seen, who, video string, k kind) {
	if o.likes(who, video) {
		delete(o.liked[who], video)
		o.remember(r.Offset, who)
		o.sum(r, video, true, k)
	}
}

// addParcel applies a parcel: an offset, a flag that keeps the totals, and the pairs. The command and VIEWER share the
// work of leaving out what was taken back, and the offset divides it. The oracle knows only the result: the files of
// these worlds are older than all clicks, so nothing that was ever taken back may return.
func (o *pairOracle) addParcel(r *seen) {
	k, _ := choreOf(r, []kind{imported, moved}[r.Value[1+8]])
	o.eachPair(r.Value[1+8+1:], func(who, video string, at int64) {
		switch {
		case o.likes(who, video):
			o.counters.add("imported pairs that were known")
		case o.wasRemoved(who, video):
			o.counters.add("pairs that were taken back on their way")
		default:
			o.counters.add("imported pairs")
			o.set(r, who, video, at)
			o.sum(r, video, false, k)
		}
	})
}

func (o *pairOracle) wasRemoved(who, video string) bool {
	return o.removed[pair{who, video}] || o.removed[pair{who, ""}]
}

// addOldParcel applies a parcel of release 0.3.0: the import's id, the parcel's number, a flag, and the pairs.
func (o *pairOracle) addOldParcel(r *seen) {
	if int64(binary.BigEndian.Uint64(r.Value[1+16:])) != o.parcels {
		return
	}
	o.parcels++
	o.eachPair(r.Value[1+16+8+1:], func(who, video string, at int64) {
		if o.takeBack(r, who, video); o.likes(who, video) {
			o.sum(r, video, true, other)
		} else {
			o.set(r, who, video, at)
			o.sum(r, video, false, moved)
		}
	})
}

// eachPair passes on a parcel's pairs of open videos. Each has its time, the lengths of both ids, and the ids.
func (o *pairOracle) eachPair(b []byte, see func(who, video string, at int64)) {
	for ; len(b) > 0; b = b[10+b[8]+b[9]:] {
		if who, video := string(b[10:][:b[8]]), string(b[10+b[8]:][:b[9]]); !o.closed[video] {
			see(who, video, int64(binary.BigEndian.Uint64(b)))
		}
	}
}

// checkImported checks that each pair of a finished import is there, unless it was taken back.
func (o *pairOracle) checkImported(j *judge) {
	for _, p := range j.w.imported {
		if j.w.owner(p.who) == o.partition && !o.likes(p.who, p.video) && !o.wasRemoved(p.who, p.video) {
			j.addViolation("I15: an import has finished without the pair %v", p)
		}
	}
}

func (o *pairOracle) set(r *seen, who, video string, at int64) {
	if o.liked[who] == nil {
		o.liked[who] = make(map[string]int64)
	}
	if e := o.erasing[who]; e != nil {
		at = max(at, e.newest+1)
	}
	o.liked[who][video] = at
	o.remember(r.Offset, who)
}

// remember notes what a read may show once an intent is applied. It leaves out the video that gets closed,
// whose pairs vanish at no particular offset.
func (o *pairOracle) remember(offset int64, who string) {
	now, states := then{offset, maps.Clone(o.liked[who])}, o.states[who]
	delete(now.liked, doomed)
	if e := o.erasing[who]; e != nil {
		maps.DeleteFunc(now.liked, func(video string, _ int64) bool { return e.left[video] })
	}
	if n := len(states); n > 0 && states[n-1].offset == offset {
		states = states[:n-1] // no read may see a part of an erasure
	}
	o.states[who] = append(states, now)
}

func (o *pairOracle) sum(r *seen, video string, unlikes bool, k kind) {
	key := sumKey{video, paneOf(r.Timestamp.UnixMilli(), o.plan.pane), unlikes, k}
	o.sums[key]++
	addTo(o.owed, key, 1)
}

// addTo adds n to an entry of a map that has no entries of 0.
func addTo[K comparable](m map[K]int64, key K, n int64) {
	if m[key] += n; m[key] == 0 {
		delete(m, key)
	}
}

// mayShow reports whether a liker had exactly these pairs at some time after the intents before an offset.
func (o *pairOracle) mayShow(who string, next int64, shown map[string]int64) bool {
	states := o.states[who]
	for _, state := range slices.Backward(states) {
		if maps.Equal(state.liked, shown) {
			return true
		}
		if state.offset < next {
			return false
		}
	}
	return len(shown) == 0
}
