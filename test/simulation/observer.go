package simulation

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// observer reads every topic from its beginning, over a network without
// faults. It also reads uncommitted records and transaction markers, and works
// out what was committed. So it should see every offset of a partition, and it reports a
// violation if an offset is missing.
type observer struct {
	cl   *kgo.Client
	stop context.CancelFunc
	done chan struct{}

	mu         sync.Mutex // guards the rest
	parts      map[topicPartition]*history
	past       map[topicPartition][]*seen // records that are no longer in Kafka, after a deletion or a loss
	violations []string
	aborts     int
	came       int // the number of records read so far, not counting transaction markers
}

type topicPartition struct {
	topic     string
	partition int32
}

// history holds all records of a partition, by offset.
type history struct {
	records []*seen
	open    map[int64][]*seen // by producer: the records of its open transaction
}

// seen is a record that was observed, and the outcome of its transaction.
type seen struct {
	*kgo.Record
	at      time.Time // when the observer got the record
	outcome outcome
	settled time.Time // when the outcome was known
	topic   [16]byte  // the id of its topic if the topic was deleted; otherwise zero
	deleted bool      // an administrator deleted the record before it was counted
	cut     bool      // the record was lost in a power cut, or left out of a copy; it may have been counted
	copied  bool      // the record was copied into another cluster, to which the counter has moved

	uncertain bool // the record may have been lost
}

// isGone reports whether the record's topic was deleted.
func (r *seen) isGone() bool { return r.topic != [16]byte{} }

type outcome int

const (
	undecided outcome = iota
	committed
	aborted
	marker // the end of a transaction, not a producer's record
)

func observe(opts []kgo.Opt, brokers, topics []string) *observer {
	cl, err := kgo.NewClient(append(opts,
		kgo.SeedBrokers(brokers...), kgo.ClientID("observer"),
		kgo.ConsumeTopics(topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadUncommitted()),
		kgo.KeepControlRecords(), kgo.WithDecompressor(knowsHostile{kgo.DefaultDecompressor()}),
		kgo.MetadataMaxAge(2*time.Second), kgo.MetadataMinAge(100*time.Millisecond),
		kgo.FetchMaxBytes(64<<20), kgo.FetchMaxPartitionBytes(16<<20),
		// The judge assumes that a record became visible when the observer got it. So the observer
		// must retry soon after an error, and its fetches must not wait long.
		kgo.RetryBackoffFn(func(int) time.Duration { return 500 * time.Millisecond }),
		kgo.FetchMaxWait(500*time.Millisecond),
	)...)
	if err != nil {
		panic(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	o := &observer{cl: cl, stop: stop, done: make(chan struct{}), parts: make(map[topicPartition]*history), past: make(map[topicPartition][]*seen)}
	go o.run(ctx)
	return o
}

func (o *observer) run(ctx context.Context) {
	defer close(o.done)
	defer o.cl.Close()
	for ctx.Err() == nil {
		fetches := o.cl.PollFetches(ctx)
		o.mu.Lock()
		fetches.EachError(func(topic string, p int32, err error) {
			if ctx.Err() == nil && !o.renewed(topic) {
				o.violations = append(o.violations, fmt.Sprintf("cannot observe %s/%d: %v", topic, p, err))
			}
		})
		fetches.EachRecord(o.see)
		o.mu.Unlock()
	}
}

func (o *observer) see(r *kgo.Record) {
	if !r.Attrs.IsControl() {
		o.came++
	}
	at := topicPartition{r.Topic, r.Partition}
	h := o.parts[at]
	if h == nil {
		h = &history{open: make(map[int64][]*seen)}
		o.parts[at] = h
	}
	if int64(len(h.records)) != r.Offset {
		o.violations = append(o.violations, fmt.Sprintf("gap in %s/%d: offset %d came after %d", r.Topic, r.Partition, r.Offset, len(h.records)-1))
		return
	}
	s := &seen{Record: r, at: time.Now()}
	h.records = append(h.records, s)
	switch {
	case r.Attrs.IsControl():
		s.outcome = marker
		end := aborted
		if isCommit(r) {
			end = committed
		}
		if end == aborted && len(h.open[r.ProducerID]) > 0 {
			o.aborts++
		}
		for _, p := range h.open[r.ProducerID] {
			p.outcome, p.settled = end, s.at
		}
		delete(h.open, r.ProducerID)
	case r.Attrs.IsTransactional():
		h.open[r.ProducerID] = append(h.open[r.ProducerID], s)
	default:
		s.outcome, s.settled = committed, s.at
	}
}

// isCommit reports whether a marker ends its transaction with a commit.
func isCommit(marker *kgo.Record) bool {
	return len(marker.Key) >= 4 && binary.BigEndian.Uint16(marker.Key[2:]) == 1
}

// setAside stops observing a topic that is being deleted, and keeps the topic's records.
// If the topic is observed again, it is read from its start.
func (o *observer) setAside(topic string, id [16]byte) {
	o.mu.Lock()
	for at, h := range o.parts {
		if at.topic != topic {
			continue
		}
		for _, r := range h.records {
			r.topic = id
			if r.outcome == undecided {
				r.outcome = aborted
			}
		}
		o.past[at] = append(o.past[at], h.records...)
		delete(o.parts, at)
	}
	o.mu.Unlock()
	o.cl.PurgeTopicsFromClient(topic)
}

// takeBack undoes setAside for a topic that was not deleted after all. The topic must have
// no open transaction.
func (o *observer) takeBack(topic string, id [16]byte, partitions int) {
	o.mu.Lock()
	next := make(map[int32]kgo.Offset)
	for p := range int32(partitions) {
		next[p] = kgo.NewOffset().AtStart() // for those that have no record yet
	}
	for at, records := range o.past {
		first := slices.IndexFunc(records, func(r *seen) bool { return r.topic == id })
		if at.topic != topic || first < 0 {
			continue
		}
		h := &history{records: slices.Clone(records[first:]), open: make(map[int64][]*seen)}
		for _, r := range h.records {
			r.topic = [16]byte{}
		}
		o.parts[at], next[at.partition] = h, kgo.NewOffset().At(int64(len(h.records)))
		if o.past[at] = records[:first]; first == 0 {
			delete(o.past, at)
		}
	}
	o.mu.Unlock()
	o.cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: next})
}

// renewed reports whether a topic was deleted, or has lost records. The caller
// holds mu.
func (o *observer) renewed(topic string) bool {
	for at := range o.past {
		if at.topic == topic {
			return true
		}
	}
	return false
}

// lose marks the records in the given range of offsets as lost: they were deleted before they were counted.
func (o *observer) lose(at topicPartition, from, to int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, r := range o.parts[at].records[min(from, to):to] {
		r.deleted = true
	}
}

// upTo waits until the observer has read all records of a partition before the given offset, or
// has found a violation.
func (o *observer) upTo(at topicPartition, next int64) {
	for {
		o.mu.Lock()
		h := o.parts[at]
		there := h != nil && int64(len(h.records)) >= next || len(o.violations) > 0
		o.mu.Unlock()
		if there {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

func (o *observer) close() {
	o.stop()
	<-o.done
}

// snapshot is a copy of what was observed so far.
type snapshot struct {
	parts      map[topicPartition][]*seen
	aborts     int
	violations []string
}

func (o *observer) snapshot() snapshot {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := snapshot{parts: make(map[topicPartition][]*seen), aborts: o.aborts, violations: slices.Clone(o.violations)}
	for at, records := range o.past {
		s.add(at, records)
	}
	for at, h := range o.parts {
		s.add(at, h.records)
	}
	return s
}

// add adds records to the snapshot. It copies them, because the outcomes of the originals may still change.
func (s snapshot) add(at topicPartition, records []*seen) {
	all := make([]seen, len(records))
	for i, r := range records {
		all[i] = *r
		s.parts[at] = append(s.parts[at], &all[i])
	}
}

// read returns what a read_committed consumer gets: the committed records of a
// partition before the first undecided one.
func (s snapshot) read(at topicPartition) []*seen {
	var out []*seen
	for _, r := range s.parts[at] {
		if r.outcome == undecided {
			break
		}
		if r.outcome == committed {
			out = append(out, r)
		}
	}
	return out
}

// committed returns the committed records of a partition, also those that an open transaction hides.
func (s snapshot) committed(at topicPartition) []*seen {
	return slices.DeleteFunc(slices.Clone(s.parts[at]), func(r *seen) bool { return r.outcome != committed })
}

// topic returns the committed records of all partitions of a topic, partition
// by partition.
func (s snapshot) topic(name string) []*seen {
	var out []*seen
	for _, p := range s.partitions(name) {
		out = append(out, s.read(topicPartition{name, p})...)
	}
	return out
}

func (s snapshot) partitions(topic string) []int32 {
	var ps []int32
	for at := range s.parts {
		if at.topic == topic {
			ps = append(ps, at.partition)
		}
	}
	slices.Sort(ps)
	return ps
}

// undecided returns how many records are in transactions that have not ended.
func (s snapshot) undecided() (n int) {
	for _, records := range s.parts {
		for _, r := range records {
			if r.outcome == undecided {
				n++
			}
		}
	}
	return n
}
