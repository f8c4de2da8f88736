package simulation

import (
	"maps"
	"time"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
)

// kind says what a sum changes. Its value is that of the header "viewer-share".
type kind string

const (
	other    kind = ""         // windows and the other likes
	clicked  kind = "clicked"  // windows and the viewers' share
	imported kind = "imported" // the share
	moved    kind = "moved"    // the share, at the cost of the other likes
)

func kindOf(r *seen) kind { return kind(header(r.Headers, "viewer-share")) }

func (k kind) inWindows() bool { return k == other || k == clicked }

// onOthers returns by how much one like of this kind changes the other likes.
func (k kind) onOthers() int64 { return map[kind]int64{other: 1, moved: -1}[k] }

// account is what the topics say of a video at the end.
type account struct{ total, share, pairs int64 }

// books returns the accounts of all videos, from the changelog and the topic of pairs.
func (j *judge) books() map[string]account {
	books := make(map[string]account)
	for _, r := range j.snapshot.topic(j.w.topics.Changelog) {
		if isStrangers(r) || r.isGone() || r.Key[0] == 0 {
			continue
		}
		if r.Value == nil { // a processor has deleted a stranger's record
			delete(books, string(r.Key))
			continue
		}
		p, err := record.ParsePublished(r.Value)
		if err != nil {
			j.addViolation("I15: the changelog record of %q: %v", r.Key, err)
		}
		books[string(r.Key)] = account{total: p.Ever.Net() + p.Imported, share: p.Share}
	}
	for _, videos := range j.liked() {
		for video := range videos {
			a := books[video]
			a.pairs++
			books[video] = a
		}
	}
	return books
}

// liked returns the pairs at the end, by liker and video.
func (j *judge) liked() map[string]map[string]int64 {
	t := pairTopic{liked: map[string]map[string]int64{}, tallies: map[string]int{}}
	for _, r := range j.snapshot.topic(pairs.DefaultPairs) {
		if !r.cut && !isStrangers(r) && r.Key[0] != 0 {
			t.row(r)
		}
	}
	return t.liked
}

// bounds is a range of numbers.
type bounds struct{ least, most int64 }

func (b bounds) has(n int64) bool { return b.least <= n && n <= b.most }

// plus adds a number that is included surely, or perhaps.
func (b bounds) plus(n int64, surely bool) bounds {
	if surely {
		return bounds{b.least + n, b.most + n}
	}
	return bounds{b.least + min(n, 0), b.most + max(n, 0)}
}

// otherLikes returns the other likes of each video at some moment between two times, according to the ingestion topic.
func (j *judge) otherLikes(from, to time.Time) map[string]bounds {
	type keyed struct {
		partition  int32
		video, key string
	}
	all, known := make(map[string]bounds), make(map[keyed]bool)
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		v, n := string(r.Value), countOf(r)*kindOf(r).onOthers()
		like := keyed{r.Partition, v, header(r.Headers, "idempotency-key")}
		again := like.key != "" && known[like]
		if invalidReason(r) != "" || r.at.After(to) || again && !j.w.forgot {
			continue
		}
		known[like] = true
		if all[v] = all[v].plus(n, !again && !r.uncertain && r.settled.Before(from)); j.mayCountAgain(r) {
			all[v] = all[v].plus(n, false)
		}
	}
	return all
}

// shares checks I15. It reads the marks of [judge.lost].
func (j *judge) shares() {
	if j.w.plan.likers == 0 {
		return
	}
	// By how much each share may exceed the pairs, unless a repair has followed.
	excess := map[string]bounds{doomed: {j.purged, j.purged}}
	for _, r := range j.snapshot.topic(j.w.topics.Ingestion) {
		switch v := string(r.Value); {
		case j.w.repaired:
			clear(excess)
		case r.uncertain && kindOf(r) != other:
			excess[v] = excess[v].plus(-countOf(r), false)
		}
	}
	books, others, running := j.books(), j.otherLikes(j.now, j.now), j.lastTotals()
	if from, to := others[oldName], others[newName]; j.w.plan.has("merge") {
		others[oldName], others[newName] = bounds{}, bounds{from.least + to.least, from.most + to.most}
	}
	for v := range union(books, others) {
		a := books[v]
		if !excess[v].has(a.share-a.pairs) || !others[v].has(a.total-a.share) || running[v] != a.total {
			j.addViolation("I15: %q has %+v and the running total %d; want %+v other likes, and %+v more share than pairs",
				v, a, running[v], others[v], excess[v])
		}
		if a.pairs > 0 && a.share == a.pairs {
			j.w.counters.add("shares that equal their pairs")
		}
	}
	for _, r := range j.snapshot.topic(j.w.topics.Repartition) {
		if string(r.Key) == "\x00i" {
			j.w.counters.add("corrections")
		}
	}
	for _, r := range j.w.restored {
		others := j.otherLikes(r.from, r.to)
		if a := r.books[doomed]; a.total == a.share {
			delete(others, doomed) // a backup leaves out the other likes of a video that any partition has closed
		}
		for v := range union(r.books, others) {
			if a := r.books[v]; a.share != a.pairs || !others[v].has(a.total-a.share) {
				j.addViolation("I15: %q is restored as %+v, and had %+v other likes", v, a, others[v])
			}
			j.w.counters.addN("restored pairs", int(r.books[v].pairs))
		}
	}
}

// union returns a map with the keys of both maps.
func union[A, B any](a map[string]A, b map[string]B) map[string]A {
	all := maps.Clone(a)
	for key := range b {
		all[key] = a[key]
	}
	return all
}
