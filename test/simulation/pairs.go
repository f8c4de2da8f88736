package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/format/pairs"
)

// eventTime returns the time that decides the pane of an ingestion record.
func eventTime(r *seen) time.Time {
	if ms, err := strconv.ParseInt(header(r.Headers, "viewer-time"), 10, 64); err == nil {
		return time.UnixMilli(ms)
	}
	return r.Timestamp
}

// viewerSums are the sums of one transaction of VIEWER.
type viewerSums struct {
	next    int64 // the offset after its last intent
	records []*seen
}

// viewerSums returns the committed sums by partition of the intents, in order.
func (j *judge) viewerSums() map[int32][]viewerSums {
	all, open := make(map[int32][]viewerSums), make(map[int64][]*seen)
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		if header(r.Headers, "viewer-time") == "" {
			continue
		}
		if r.copied { // the intents stayed behind in a failover
			if kindOf(r).inWindows() {
				j.w.crowd.account(string(r.Value), countOf(r), true)
			}
			continue
		}
		open[r.ProducerID] = append(open[r.ProducerID], r)
		var topic string
		var partition int32
		var next int64
		if _, err := fmt.Sscan(header(r.Headers, "viewer-intents"), &topic, &partition, &next); err == nil {
			all[partition] = append(all[partition], viewerSums{next, open[r.ProducerID]})
			delete(open, r.ProducerID)
		}
	}
	if len(open) > 0 {
		j.addViolation("I12: the last sums of %d producers have no mark", len(open))
	}
	return all
}

// pairs checks I12 to I14. It also enters the likes that the intents call for as acknowledged ones, so that I1
// holds the final counts to them.
func (j *judge) pairs() {
	if j.w.plan.likers == 0 {
		return
	}
	sums, forwards := j.viewerSums(), make(map[string]int)
	for p := range int32(j.w.plan.viewerPartitions) {
		intents := slices.DeleteFunc(j.snapshot.read(topicPartition{pairs.DefaultIntents, p}), (*seen).isGone)
		t := &pairTopic{
			judge: j, oracle: j.newPairOracle(p, intents), sums: sums[p],
			liked: map[string]map[string]int64{}, tallies: map[string]int{}, net: map[string]int64{},
		}
		if err := t.follow(); err != nil {
			j.addViolation("%v (partition %d of the pairs, before intent %d)", err, p, t.next)
		}
		t.oracle.advance(math.MaxInt64)
		for key, n := range t.oracle.sums {
			if key.unlikes {
				n = -n
			}
			if key.kind.inWindows() {
				j.w.crowd.account(key.video, n, true)
			}
		}
		j.purged -= t.oracle.unsummed[doomed]
		t.oracle.checkImported(j)
		for intent, n := range t.oracle.forwards {
			forwards[intent] += n
		}
		j.readings(t.oracle)
	}
	j.forwards(forwards)
}

// pairTopic is a partition of the topic of pairs, as far as the judge has read it.
type pairTopic struct {
	*judge
	oracle  *pairOracle
	sums    []viewerSums                // those beyond the position
	next    int64                       // the position
	liked   map[string]map[string]int64 // as in the oracle
	tallies map[string]int              // by liker: the number of pairs, according to the tally
	net     map[string]int64            // by video: likes less unlikes, in the sums up to the position
}

// follow reads the records that Kafka has not lost, and returns the first violation.
func (t *pairTopic) follow() error {
	for _, r := range t.snapshot.read(topicPartition{pairs.DefaultPairs, t.oracle.partition}) {
		switch {
		case r.cut, isStrangers(r):
		case r.copied:
			t.adopt(r)
		case string(r.Key) == "\x00p":
			if err := t.position(r); err != nil {
				return err
			}
		case r.Key[0] != 0:
			t.row(r)
		}
	}
	if n := len(t.oracle.waiting); n > 0 || len(t.sums) > 0 {
		return fmt.Errorf("I13: at the end, %d intents and %d transactions' sums lie beyond the position", n, len(t.sums))
	}
	return nil
}

// adopt takes a record that was copied in a failover as the state from which the oracle goes on.
func (t *pairTopic) adopt(r *seen) {
	if r.Key[0] == 0 {
		return
	}
	who, _, _ := strings.Cut(string(r.Key), "\t")
	for video := range t.liked[who] {
		addTo(t.net, video, -1)
	}
	t.row(r)
	for video := range t.liked[who] {
		addTo(t.net, video, 1)
	}
	t.oracle.liked[who] = maps.Clone(t.liked[who])
	t.oracle.remember(-1, who)
}

func (t *pairTopic) row(r *seen) {
	who, video, _ := strings.Cut(string(r.Key), "\t")
	var at int64
	var tally int
	_, _ = fmt.Sscan(string(r.Value), &at, &tally) // what is missing stays 0, and is compared
	switch {
	case video == "" && r.Value == nil:
		delete(t.tallies, who)
	case video == "":
		t.tallies[who] = tally
	case r.Value == nil:
		delete(t.liked[who], video)
	case t.liked[who] == nil:
		t.liked[who] = map[string]int64{video: at}
	default:
		t.liked[who][video] = at
	}
}

// position checks the invariants at a committed position.
func (t *pairTopic) position(r *seen) error {
	var p struct {
		Next, Pairs int64
		Refill      bool
		Closed      []struct{ Purged bool }
	}
	if err := json.Unmarshal(r.Value, &p); err != nil || p.Next < t.next {
		return fmt.Errorf("I13: the position %s is malformed or goes back", r.Value)
	}
	if p.Refill {
		return nil // more rows follow
	}
	if err := t.inTime(p.Next, r.settled); err != nil {
		return err
	}
	t.next = p.Next
	t.oracle.advance(p.Next)
	t.takeSums()
	purging := len(p.Closed) > 0 && !p.Closed[0].Purged
	// After a loss, a replay may commit between the marks of the transactions that it repeats.
	if len(t.w.plan.pairLosses) > 0 && len(t.sums) > 0 && t.sums[0].records[0].at.Before(r.at) {
		t.w.counters.add("positions within a replay")
	} else if err := t.compareSums(purging); err != nil {
		return err
	}
	t.w.counters.add("positions of VIEWER")
	return t.comparePairs(p.Pairs, purging)
}

// inTime checks that, in calm times, the oldest intent that a position covers has not waited long.
func (t *pairTopic) inTime(next int64, at time.Time) error {
	for _, r := range t.oracle.waiting {
		if r.Offset >= next || t.calm.IsZero() {
			break
		}
		if waited := at.Sub(r.settled); r.settled.After(t.calm) && waited > time.Second+t.w.plan.slack() {
			return fmt.Errorf("I14: no faults struck, but the intent at offset %d waited for %v", r.Offset, waited)
		}
	}
	return nil
}

// takeSums adds up the sums up to the position.
func (t *pairTopic) takeSums() {
	for ; len(t.sums) > 0 && t.sums[0].next <= t.next; t.sums = t.sums[1:] {
		for _, r := range t.sums[0].records {
			video, n := string(r.Value), countOf(r)
			if kindOf(r) != other {
				addTo(t.net, video, n)
			}
			pane := paneOf(eventTime(r).UnixMilli(), t.w.plan.pane)
			addTo(t.oracle.owed, sumKey{video, pane, n < 0, kindOf(r)}, -max(n, -n))
		}
	}
}

func (t *pairTopic) compareSums(purging bool) error {
	excess := maps.Clone(t.net)
	for video, n := range t.oracle.unsummed {
		addTo(excess, video, n)
	}
	for _, videos := range t.liked {
		for video := range videos {
			addTo(excess, video, -1)
		}
	}
	if purging {
		delete(excess, doomed)
	}
	if len(excess) > 0 {
		return fmt.Errorf("I12: the sums exceed the pairs by %v", excess)
	}
	if len(t.oracle.owed) > 0 {
		return fmt.Errorf("I13: the intents call for %+v more than the sums have", t.oracle.owed)
	}
	return nil
}

func (t *pairTopic) comparePairs(total int64, purging bool) error {
	for n := range t.w.plan.likers + dormant + fans {
		who := liker(n)
		got, want := t.liked[who], t.oracle.liked[who]
		total -= int64(len(got))
		if tally, has := t.tallies[who]; has && tally != len(got) {
			return fmt.Errorf("I13: %s has %d pairs, but the tally says %d", who, len(got), t.tallies[who])
		}
		if purging {
			got = maps.Clone(got)
			delete(got, doomed)
		}
		if !maps.Equal(got, want) {
			return fmt.Errorf("I13: %s likes %v, but the intents call for %v", who, got, want)
		}
	}
	if total != 0 {
		return fmt.Errorf("I13: the position's number of pairs is off by %d", total)
	}
	return nil
}

// readings checks that each answer to a read shows the write of its receipt, or a later state.
func (j *judge) readings(o *pairOracle) {
	for _, r := range j.w.readings {
		if j.w.owner(r.liker) != o.partition {
			continue
		}
		shown := make(map[string]int64)
		for _, l := range r.likes {
			shown[l.Video] = l.At
		}
		if delete(shown, doomed); !o.mayShow(r.liker, r.next, shown) {
			j.addViolation("I14: %s answered that %s likes %v, which was never so after the intents before offset %d", r.host, r.liker, shown, r.next)
			return
		}
		j.w.counters.add("reads that showed their write")
	}
}

// forwards checks that each intent in a wrong partition was forwarded once. A lost transaction without sums leaves
// no mark, so its forwards are repeated.
func (j *judge) forwards(missing map[string]int) {
	for _, r := range j.snapshot.topic(pairs.DefaultIntents) {
		if r.Attrs.IsTransactional() && !isStrangers(r) && !r.isGone() {
			j.w.counters.add("forwarded intents")
			missing[string(r.Key)+string(r.Value)]--
		}
	}
	for intent, n := range missing {
		if n > 0 || n < 0 && len(j.w.plan.pairLosses) == 0 {
			j.addViolation("I13: the intent %q needs %d more forwards", intent, n)
		}
	}
}
