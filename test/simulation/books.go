package simulation

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/likes"
)

// smallBatch is the max.message.bytes with which a commit of a few sums has several batches. Processors keep 1,024
// bytes of it for a record's overhead.
const smallBatch = 1100

// limitBatches sets max.message.bytes of the repartition topic, if the plan lowers it.
func (w *world) limitBatches(size int) {
	if w.plan.batchBytes > 0 {
		w.alterTopic(w.topics.Repartition, "max.message.bytes", strconv.Itoa(size))
	}
}

// booksRead is what the reader of counter, on which backups, imports, merges and repairs rely, has made of the topics.
type booksRead struct {
	at       time.Duration // of the story
	accounts map[string]fleet.Account
	summed   func(video string, ingestion int32) int64 // the offset before which the totals have a video's likes
	visible  map[int32]int64                           // the repartition topic's last stable offsets before the read
}

func (w *world) readBooks() (*booksRead, error) {
	r := &booksRead{at: time.Since(w.began), accounts: map[string]fleet.Account{}, visible: map[int32]int64{}}
	for _, p := range w.cluster.PartitionInfos(w.topics.Repartition) {
		r.visible[p.Partition] = p.LastStableOffset
	}
	err := w.runUntil(nil, false, func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		b, err := f.ReadBooks(ctx)
		if err != nil {
			return err
		}
		defer b.Close()
		r.summed = b.Cut.Summed
		return b.Each(func(a fleet.Account) error {
			r.accounts[a.Video] = a
			return nil
		})
	})
	w.note("the books are read: %v", err)
	return r, err
}

// readBooksUnderFaults reads the books now and then while faults strike. A read may fail, but it must not be wrong.
func (w *world) readBooksUnderFaults() {
	w.whileFaultsStrike(w.rand("books", 0), w.plan.chaos/5, func() {
		if r, err := w.readBooks(); err == nil {
			w.counters.add("books that were read under faults")
			w.booksRead = append(w.booksRead, r)
		}
	})
}

// readBooksInACommit reads the books while the last stable offset divides a commit. A stranger's transaction begins
// between two batches of that commit, as another task's may by chance.
func (w *world) readBooksInACommit() {
	if w.plan.batchBytes == 0 {
		return
	}
	s := w.newStranger("divider", strangerTimeout)
	var intruded atomic.Bool
	intrude := sync.OnceFunc(func() {
		if err := s.write(&kgo.Record{Topic: w.topics.Repartition, Value: []byte(strangerValue)}); err != nil {
			w.addViolation("the stranger cannot divide a commit: %v", err)
		}
		intruded.Store(true)
	})
	for _, l := range w.running() {
		l.wire.add(&trigger{match: w.beginsLargeCommit, after: true, stays: true, fire: intrude})
	}
	for end := time.Now().Add(resumed); !intruded.Load() && time.Now().Before(end); time.Sleep(time.Second) {
		w.likeLongVideos()
	}
	w.disarm()
	time.Sleep(time.Second + w.plan.slack()) // the task commits
	if w.dividesCommit(0) {
		w.counters.add("books that were read within a commit")
	}
	var ending sync.WaitGroup
	ending.Go(func() {
		time.Sleep(time.Second + 2*w.plan.slack())
		s.end(false)
	})
	if r, err := w.readBooks(); err != nil {
		w.addViolation("I19: the books cannot be read beside a short transaction: %v", err)
	} else {
		w.booksRead = append(w.booksRead, r)
	}
	ending.Wait()
}

// makeLargeCommits causes commits of several batches while faults strike, if the plan has small batches. A processor
// learns of the limit only when the broker refuses a batch.
func (w *world) makeLargeCommits() {
	if w.plan.batchBytes > 0 {
		w.whileFaultsStrike(w.rand("large commits", 0), 3*time.Second, w.likeLongVideos)
	}
}

// longID begins the ids of [world.likeLongVideos].
var longID = strings.Repeat("wide", 30)

// likeLongVideos likes so many videos of repartition partition 0 at once that their sums need several batches.
func (w *world) likeLongVideos() {
	for n, left := 0, 2*w.plan.batchBytes/len(longID); left > 0; n++ {
		if id := fmt.Sprint(longID, n); likes.Partition([]byte(id), w.plan.repartitionPartitions) == 0 {
			w.crowd.busy.Go(func() { w.crowd.put(0, id, time.Now()) })
			left--
		}
	}
}

// beginsLargeCommit reports whether a request writes only a part of a commit to repartition partition 0.
func (w *world) beginsLargeCommit(f *frame) (begins bool) {
	if !f.from("partition") {
		return false
	}
	w.rewrite(f, func(batch []*written) bool {
		if r := batch[len(batch)-1]; r.topic == w.topics.Repartition && r.partition == 0 {
			b, err := decode(r.value)
			begins = err == nil && !b.last
		}
		return false
	})
	return begins
}

// dividesCommit reports whether the readable records of a repartition partition end within a commit.
func (w *world) dividesCommit(partition int32) bool {
	_, begun := commitsIn(w.observer.snapshot().read(topicPartition{w.topics.Repartition, partition}))
	return len(begun) > 0
}

// commit is what one transaction of PARTITION has written to a repartition partition.
type commit struct {
	ingestion int32
	first     int64 // the offset of its first batch
	next      int64 // the ingestion offset before which it and the earlier commits have all likes
	batches   int
	deltas    []delta
}

// commitsIn returns the whole commits in a repartition partition, and those that lack their last batch.
func commitsIn(log []*seen) (whole []*commit, begun map[int]*commit) {
	begun = make(map[int]*commit)
	for _, r := range log {
		b, err := decode(r.Value)
		if err != nil || isStrangers(r) || string(r.Key) == "\x00i" { // the oracle reports what is no batch
			continue
		}
		c := begun[b.ingestion]
		if c == nil {
			c = &commit{ingestion: int32(b.ingestion), first: r.Offset}
			begun[b.ingestion] = c
		}
		c.batches++
		c.deltas = append(c.deltas, b.deltas...)
		if b.last {
			c.next = b.to - b.base
			whole = append(whole, c)
			delete(begun, b.ingestion)
		}
	}
	return whole, begun
}

// judgeBooksSoFar checks I19 for the reads so far. It comes before an administrator changes the topics.
func (w *world) judgeBooksSoFar() {
	topic := w.topics.Repartition
	w.observeAll(topic)
	w.observeAll(w.topics.Ingestion)
	s := w.observer.snapshot()
	commits := make(map[int32][]*commit)
	for _, p := range s.partitions(topic) {
		commits[p], _ = commitsIn(s.committed(topicPartition{topic, p}))
		for _, c := range commits[p] {
			if c.batches > 1 {
				w.counters.add("commits of several batches")
			}
		}
	}
	var viewersSums []*seen
	for _, p := range s.partitions(w.topics.Ingestion) {
		for _, r := range s.committed(topicPartition{w.topics.Ingestion, p}) {
			if header(r.Headers, "viewer-time") != "" {
				viewersSums = append(viewersSums, r)
			}
		}
	}
	for _, r := range w.booksRead {
		w.judgeBooks(r, commits, viewersSums)
	}
}

// judgeBooks compares a read with the commits of each repartition partition. The books say up to which offsets they
// have the likes. They must have exactly the commits before those, and lack none that they could see.
// They may also have later sums of VIEWER: those of the pairs that they have read.
func (w *world) judgeBooks(r *booksRead, commits map[int32][]*commit, viewersSums []*seen) {
	others := make(map[string]bounds)
	for p, all := range commits {
		for _, c := range all {
			for _, d := range c.deltas {
				if c.next <= r.summed(d.video, c.ingestion) {
					others[d.video] = others[d.video].plus((int64(d.likes)-int64(d.unlikes))*d.kind.onOthers(), true)
				} else if c.first < r.visible[p] {
					w.addViolation("I19: the books of %v leave out the commit at offset %d of repartition partition %d, "+
						"which they could see", r.at, c.first, p)
					return
				}
			}
		}
	}
	for _, sum := range viewersSums {
		if v := string(sum.Value); sum.Offset >= r.summed(v, sum.Partition) {
			others[v] = others[v].plus(countOf(sum)*kindOf(sum).onOthers(), false)
		}
	}
	for v := range union(r.accounts, others) {
		a := r.accounts[v]
		if w.drifts(v) || v == doomed {
			continue
		}
		if !others[v].has(a.Total-a.Share) || a.Share != a.Pairs {
			w.addViolation("I19: the books of %v have %+v for %q; want %+v other likes, "+
				"and a share that equals the pairs",
				r.at, a, v, others[v])
		}
	}
}

// readLastBooks reads the books once all likes are final.
func (w *world) readLastBooks() {
	r, err := w.readBooks()
	if err != nil {
		w.addViolation("I19: the books cannot be read at the end: %v", err)
		return
	}
	w.lastBooks = r
}

// lastBooks checks I19 for the last read, if there is one.
func (j *judge) lastBooks() {
	if j.w.lastBooks == nil {
		return
	}
	want := j.books()
	for v := range union(want, j.w.lastBooks.accounts) {
		if a := j.w.lastBooks.accounts[v]; (account{a.Total, a.Share, a.Pairs}) != want[v] {
			j.addViolation("I19: at the end, the books have %+v for %q, but the topics have %+v", a, v, want[v])
		}
	}
}
