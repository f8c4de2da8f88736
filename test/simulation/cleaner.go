package simulation

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/recordbatch"
)

// compactionLag is how old a record must be for the cleaner. It is far less than the topics' min.compaction.lag.ms,
// so that compaction overtakes readers within a short world.
const compactionLag = 3 * time.Second

// cleaner compacts topics as Apache Kafka does. kfake's own cleaner loses open transactions, and moves a partition's
// start, which tells a reader that it has missed something. So the broker keeps all records, which the observer
// needs anyway, and each wire takes the removed ones out of the responses.
type cleaner struct {
	mu      sync.Mutex
	removed map[partitionID][]bool // by offset; a slice is never changed once it is here
}

// cleanUnderFaults compacts now and then while faults strike. No tombstone is old enough to expire.
func (w *world) cleanUnderFaults() {
	if w.plan.cleanEvery > 0 {
		w.whileFaultsStrike(w.rand("cleaner", 0), w.plan.cleanEvery, func() { w.clean(false) })
	}
}

// clean compacts the compacted topics. With expire, it does so as if delete.retention.ms had passed.
func (w *world) clean(expire bool) {
	if w.plan.losesEnds() {
		return // a partition that loses the successor of a removed record has lost that key for good
	}
	w.note("the cleaner runs (expire=%v)", expire)
	topics := []string{w.topics.Changelog, w.topics.Live}
	if w.plan.likers > 0 {
		topics = append(topics, pairs.DefaultPairs)
	}
	for _, topic := range topics {
		for _, p := range w.cluster.PartitionInfos(topic) {
			log := w.observer.cleanable(topicPartition{topic, p.Partition})
			w.cleaner.remove(partitionID{w.cluster.TopicInfo(topic).TopicID, p.Partition}, w.removable(log, expire))
		}
	}
}

// cleanable returns the records of a partition before its active segment, its open transactions and the lag.
func (o *observer) cleanable(at topicPartition) (log []seen) {
	o.mu.Lock()
	defer o.mu.Unlock()
	h := o.parts[at]
	if h == nil {
		return nil
	}
	for _, r := range h.records[:max(len(h.records)-1, 0)] {
		if r.outcome == undecided || time.Since(r.at) < compactionLag {
			break
		}
		log = append(log, *r)
	}
	return log
}

// removable says for each record whether compaction removes it: it is aborted, or a later one has its key. With expire,
// tombstones go too, and the markers of commits that have no record left.
func (w *world) removable(log []seen, expire bool) []bool {
	// A stranger's record replaces none: that loss is repaired only if processors have more time than the lag.
	counts := func(r *seen) bool { return r.outcome == committed && !isStrangers(r) }
	newest := make(map[string]int64)
	for i := range log {
		if r := &log[i]; counts(r) {
			newest[string(r.Key)] = r.Offset
		}
	}
	removed := make([]bool, len(log))
	needsMarker := make(map[int64]bool) // by producer
	for i := range log {
		switch r := &log[i]; {
		case r.outcome == marker:
			// An abort's marker stays, since kfake would go on listing its transaction as aborted.
			removed[i] = expire && isCommit(r.Record) && !needsMarker[r.ProducerID]
			delete(needsMarker, r.ProducerID)
			if removed[i] {
				w.counters.add("markers that expired")
			}
		case r.outcome == aborted, counts(r) && r.Offset < newest[string(r.Key)]:
			removed[i] = true
		case counts(r) && expire && r.Value == nil:
			removed[i] = true
			w.counters.add("tombstones that expired")
		default:
			needsMarker[r.ProducerID] = true
		}
	}
	return removed
}

func (c *cleaner) remove(id partitionID, removed []bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for offset, was := range c.removed[id] {
		removed[offset] = removed[offset] || was
	}
	if c.removed == nil {
		c.removed = make(map[partitionID][]bool)
	}
	c.removed[id] = removed
}

// hideRemoved takes the removed records out of the response to a Fetch request.
func (w *world) hideRemoved(f *frame, version int16) {
	c := &w.cleaner
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.removed) == 0 || len(f.raw) < recordbatch.HeaderBytes {
		return
	}
	resp, body := kmsg.FetchResponse{Version: version}, kbin.Reader{Src: f.raw[8:]}
	if resp.IsFlexible() {
		kmsg.SkipTags(&body)
	}
	if err := resp.ReadFrom(body.Src); err != nil {
		panic("simulation: cannot parse a response: " + err.Error())
	}
	changed := false
	for _, t := range resp.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if left, differs := compacted(p.RecordBatches, c.removed[partitionID{t.TopicID, p.Partition}]); differs {
				p.RecordBatches, changed = left, true
			}
		}
	}
	if changed {
		w.counters.add("fetches of compacted records")
		f.raw = resp.AppendTo(slices.Clone(f.raw[:len(f.raw)-len(body.Src)]))
		binary.BigEndian.PutUint32(f.raw, uint32(len(f.raw)-4))
	}
}

// compacted returns batches without the removed records. The last batch stays even if it is empty, as a producer's
// last one does in Kafka, so that the reader gets on.
func compacted(batches []byte, removed []bool) (left []byte, differs bool) {
	isRemoved := func(offset int64) bool { return offset < int64(len(removed)) && removed[offset] }
	for {
		raw, rest := recordbatch.Cut(batches)
		var b recordbatch.Batch
		if raw == nil || !b.Parse(raw) || b.FirstOffset >= int64(len(removed)) {
			if !differs {
				return nil, false
			}
			return append(left, batches...), true
		}
		batches = rest
		if !slices.Contains(removed[b.FirstOffset:min(b.End(), int64(len(removed)))], true) {
			left = append(left, raw...)
			continue
		}
		differs = true
		plain, err := kgo.DefaultDecompressor().Decompress(b.Records, b.Codec())
		if err != nil {
			panic("simulation: cannot decompress a batch: " + err.Error())
		}
		records := slices.DeleteFunc(decodeRecords(plain, b.NumRecords), func(r kmsg.Record) bool {
			return isRemoved(b.FirstOffset + int64(r.OffsetDelta))
		})
		if next, _ := recordbatch.Cut(rest); len(records) > 0 || next == nil {
			b.Attributes &^= int16(b.Codec())
			b.NumRecords = int32(len(records))
			left = append(left, encodeRecords(b.RecordBatch, records)...)
		}
	}
}
