package window

import (
	"math"
	"time"
)

// Resumption describes which records of an ingestion partition one repartition partition
// already has. With this knowledge, a PARTITION task can continue even if it has
// no position that it can rely on.
//
// The repartition partition has an ingestion record if the record's offset is before From
// and its leader epoch is not after Epoch. A record before From with a later epoch is new: it has taken
// the offset of an older record that Kafka has lost.
type Resumption struct {
	Next  int64 // place in the chain where the repartition partition's next batch has to begin
	From  int64 // the ingestion offset at that place
	Epoch int32 // leader epoch of the record before From; if it is NoEpoch (unknown), only offsets are compared

	done bool // a batch that continues from Next was written
}

// Resume returns where a PARTITION task goes on if its position is lost, or belongs to a
// repartition topic that no longer exists. have[q] is the progress of the ingestion partition after
// the last batch in repartition partition q. If the batches of q are gone, have[q] is taken from the position that
// q's COUNT task has committed. The argument id names the current topics, and the argument start is the first
// ingestion offset that counts. Resume returns false if no repartition partition knows the ingestion partition, which
// means that the task starts for the first time.
//
// Some repartition partitions may be behind others. Then the task reads from the earliest place on, and
// a [Combiner] with the returned resumptions sends each partition only the likes that the partition
// lacks. If all partitions have the same progress, there are no resumptions. The returned position has the earliest
// of the leader epochs that the partitions have reached. A Kafka client that begins to read at this position asks the
// broker where that epoch ends. So the client notices if Kafka has lost ingestion records that any repartition
// partition has already received.
//
// Batches do not have the greatest event time, so the position's Newest is only an upper bound: the watermark, which
// also follows the clock. The caller must lower it to the greatest event time of the records before the position.
// Otherwise idempotency keys expire sooner than they did for the task that first read these records. If the watermark
// was held (see [Combiner.Hold]), the greatest event time may lie after it.
func Resume(
	id Identity, have []IngestionProgress, start int64, grace time.Duration,
) (IngestionPosition, []Resumption, bool) {
	pos := IngestionPosition{Identity: id, Next: math.MaxInt64, Epoch: math.MaxInt32, Known: true, Resuming: true}
	resume := make([]Resumption, len(have))
	known := false
	for q, m := range have {
		r := Resumption{Next: m.Next, From: start, Epoch: NoEpoch}
		if m.Known && m.Origin.In(id.From) {
			r.From, r.Epoch = m.Next-m.Origin.Base, m.Origin.Epoch
		}
		watermark := int64(earliest)
		if m.Watermark != gone {
			watermark = m.Watermark + grace.Milliseconds()
		}
		pos.Next, pos.Epoch = min(pos.Next, r.From), min(pos.Epoch, r.Epoch)
		if q == 0 || r.Next-r.From > pos.Base {
			pos.Base = r.Next - r.From
		}
		if q == 0 || watermark < pos.Watermark {
			pos.Watermark = watermark
		}
		known, pos.Known = known || m.Known, pos.Known && m.Known
		resume[q] = r
	}
	if pos.Known {
		pos.Newest = pos.Watermark
		pos.Keys = max(0, pos.Next-start) // the idempotency keys of all earlier records may be needed
	} else {
		pos.Watermark = 0 // the likes that are read again will set the watermark
	}
	for _, r := range resume {
		if r.From != pos.Next || r.Next != pos.Chain() {
			return pos, resume, known
		}
	}
	pos.Resuming = false
	return pos, nil, known
}

// has reports whether a repartition partition has the record that is being added.
func (c *Combiner) has(partition int32, offset int64) bool {
	return c.resume != nil && offset < c.resume[partition].From
}

// lacks updates r for a repartition partition that has none of the ingestion records
// from the Combiner's position on.
func (c *Combiner) lacks(r *Resumption) {
	if r.From > c.pos.Next {
		r.From = c.pos.Next
		c.pos.Base = max(c.pos.Base, r.Next-r.From) // so that the next batch does not end before it begins
	}
}

// resumeAt adjusts the head of a commit's batches for one repartition partition, so that the batches
// begin where that partition's chain ends. Once the Combiner has read past all records that the
// partition already has, later commits need no adjustment.
func (c *Combiner) resumeAt(partition int, head *Batch) {
	r := &c.resume[partition]
	if r.done {
		return
	}
	head.From = r.Next
	if c.pos.Next < r.From {
		head.To, head.Origin = r.Next, Origin{c.pos.From, r.Next - r.From, r.Epoch}
		return
	}
	r.done = true
}

// endResume ends the resumption once the chain in every repartition partition has
// reached the Combiner's position.
func (c *Combiner) endResume() {
	for _, r := range c.resume {
		if !r.done {
			return
		}
	}
	c.resume, c.pos.Resuming = nil, false
}
