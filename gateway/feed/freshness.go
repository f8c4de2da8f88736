package feed

import (
	"maps"
	"math"
	"slices"
	"time"
)

// State describes how fresh the counts of a feed are.
type State struct {
	// AsOf is the instant up to which the counts are complete: they include every
	// like before it. It is zero until the feed has found such an instant.
	AsOf   time.Time
	Stale  bool
	Reason Reason // "" unless Stale
}

// Reason is the reason why counts are stale.
type Reason string

const (
	KafkaAway      Reason = "kafka"      // Kafka does not answer
	ProcessorsAway Reason = "processors" // likes wait to be counted, or no processor runs
	GatewayBehind  Reason = "gateway"    // this feed has not read all counts yet
)

// watermarkWithin is the longest time between two watermarks of a processor without likes: a minute, and a margin.
const watermarkWithin = 65 * time.Second

// offsets holds an offset per partition: either the end offset, or the offset of the next record to process.
type offsets map[partition]int64

// cover reports whether all records before the given ends have been processed.
func (o offsets) cover(ends offsets) bool {
	for at, end := range ends {
		if o[at] < end {
			return false
		}
	}
	return true
}

// sample holds the offsets that Kafka reported at an instant, or a moment later.
type sample struct {
	at time.Time
	// These three fields are about the topics that the feed reads. The field 'results' holds
	// the end offsets. The field 'readable' holds the last stable offsets, up to which the feed
	// can read. The field 'read' holds the offset of the next record to read in each partition.
	results, readable, read offsets
	// finals holds the end offsets of the topics of final counts. Once the feed has caught up, these topics are in
	// neither 'results' nor 'readable', since only the history waits for them.
	finals offsets
	// The fields below are about the processors. A field is nil if its topic or group
	// does not exist yet, if the gateway has no permission to see it, or if Config.Group
	// is empty.
	ingestion   offsets // ends of the ingestion topic, including records of open transactions
	partitioned offsets // the offsets that PARTITION has reached in the ingestion topic
	repartition offsets // ends of the repartition topic
	counted     offsets // the offsets that COUNT has reached in the repartition topic
	intents     offsets // last stable offsets of the topic of intents; also nil if viewers are off
	applied     offsets // the offsets that VIEWER has reached in that topic
	intentsID   string  // the id of the topic to which all of these offsets belong, in hex, or ""
	sent        offsets // the offsets in the repartition topic up to which COUNT has sent running counts

	appliedNotes offsetNotes // the metadata of VIEWER's offsets
	staffed      bool        // the groups of PARTITION and COUNT are known to have members
}

// shown returns the offsets up to which the running counts include the repartition topic. For a processor that does
// not note them, they are those that it has read.
func (s *sample) shown() offsets {
	shown := maps.Clone(s.counted)
	for at, sent := range s.sent {
		if counted, ok := shown[at]; ok {
			shown[at] = min(sent, counted)
		}
	}
	return shown
}

// atRest reports whether nothing waits anywhere, so that no offset changes unless a topic grows.
func (s *sample) atRest() bool {
	return s.partitioned != nil && s.counted != nil && s.applied.cover(s.intents) && s.partitioned.cover(s.ingestion) &&
		s.counted.cover(s.repartition) && s.sent.cover(s.repartition) && s.read.cover(s.results) &&
		s.read.cover(s.finals)
}

// freshness decides from a series of samples whether counts are fresh. It reads no
// clock. It tracks how far four readers have come: VIEWER, PARTITION, COUNT, and the feed
// itself. Offsets alone do not always reveal a stopped processor: while no likes arrive, such a processor has
// no lag. So if the gateway can see the repartition topic, and the topic has not grown, the processors' groups
// must have members, and no watermark may be overdue.
//
// DescribeGroups alone would not do, because it also lists members that hang. The contents of watermarks and positions
// are internal, and they lag. Confirming one stage after the other would take twice as long.
//
// The instant of a sample is confirmed once all readers have come as far as its end offsets; for COUNT, that means its
// running counts. If several of them lag, their delays add up. Say the ingestion topic ends at offset 500 at noon. If
// PARTITION has reached 500, the counts are fresh, however long ago the last like came. If it stays at 480, noon is
// never confirmed, and the counts become stale after [pace.staleAfter]: 3.5 seconds by default, and 5.5 seconds with a
// commit interval of a second or more.
type freshness struct {
	pace
	began       time.Time  // the time of the first sample
	answered    time.Time  // the time of the last sample
	failing     bool       // a request has failed since the last sample
	trackers    [4]tracker // one each for VIEWER, PARTITION, COUNT and the feed
	finals      tracker    // for the feed in the topics of final counts
	behind      bool       // the feed has not read all that it can read
	runningWait bool       // COUNT has read sums a while ago, and has not sent their running counts
	last        offsets    // the ends of the repartition topic, nil while they are not visible
	grown       time.Time  // when the repartition topic was first seen, or last found longer than before
	alive       time.Time  // the last sign of life from the processors
	confirmed   time.Time  // the counts include every like that came before confirmed.Add(-settle)
}

// add evaluates a sample.
func (f *freshness) add(l sample) {
	f.answeredOnly(l.at)
	f.behind = !l.read.cover(l.readable)
	f.finals.add(l.at, l.finals, l.read)
	confirmed := l.at
	arrived := l.at // the instant that the ends of the next stage's input stand for
	for i, c := range [...]struct{ ends, done offsets }{
		{l.intents, l.applied}, {l.ingestion, l.partitioned}, {l.repartition, l.shown()}, {l.results, l.read},
	} {
		if c.ends == nil || c.done == nil {
			f.trackers[i] = tracker{}
			continue
		}
		f.trackers[i].add(arrived, c.ends, c.done)
		confirmed = earlier(confirmed, f.trackers[i].reached)
		// Delays add up: what waits for this stage is not in the next one's input. [pace.settle] covers a short wait.
		if waiting := f.trackers[i].points; len(waiting) > 0 {
			arrived = earlier(arrived, waiting[0].at.Add(f.sample()))
		}
	}
	unsent := f.trackers[2].points
	f.runningWait = len(unsent) > 2 && l.counted.cover(unsent[2].ends)
	grew := f.last != nil && !f.last.cover(l.repartition)
	if grew || f.last == nil {
		f.grown = l.at
	}
	if grew || l.staffed && l.at.Sub(f.grown) <= watermarkWithin {
		f.alive = l.at
	}
	f.last = l.repartition
	if l.repartition != nil {
		confirmed = earlier(confirmed, f.alive)
	}
	// Never move f.confirmed back. A restarted processor may commit lower offsets than before,
	// but the counts that were already complete stay complete.
	if confirmed.After(f.confirmed) {
		f.confirmed = confirmed
	}
}

// answeredOnly notes that Kafka answered. It is called in place of [freshness.add] while
// there is no sample, because no processor has created the topics yet.
func (f *freshness) answeredOnly(at time.Time) {
	if f.began.IsZero() {
		f.began = at
	}
	f.answered, f.failing = at, false
}

// intentsWait reports whether VIEWER is far enough behind to make the counts stale.
func (f *freshness) intentsWait() bool {
	waiting := f.trackers[0].points
	return len(waiting) > 0 && f.answered.Sub(waiting[0].at) >= f.staleAfter()/2
}

// failed notes that Kafka did not answer.
func (f *freshness) failed() { f.failing = true }

// answers reports whether Kafka is considered reachable at the given time.
func (f *freshness) answers(now time.Time) bool {
	return !f.failing && !f.began.IsZero() && now.Sub(f.answered) <= f.silentAfter()
}

// state returns the State at the given time.
func (f *freshness) state(now time.Time) State {
	s := State{}
	if !f.confirmed.IsZero() {
		s.AsOf = f.confirmed.Add(-f.settle())
		if now.Sub(f.confirmed) <= f.staleAfter() {
			return s
		}
	}
	s.Stale = true
	switch {
	case !f.failing && f.began.IsZero(): // Kafka has not answered yet, and no request has failed yet
		s.Reason = GatewayBehind
	case !f.answers(now):
		s.Reason = KafkaAway
	case f.runningWait: // the feed is always a little behind while counts flow
		s.Reason = ProcessorsAway
	case f.behind || f.confirmed.IsZero() && now.Sub(f.began) <= f.staleAfter():
		s.Reason = GatewayBehind
	default:
		s.Reason = ProcessorsAway
	}
	return s
}

// historyLag is how far the history may lag behind the running counts before it is stale.
const historyLag = time.Minute

// historyState returns the State of the final counts at the given time.
func (f *freshness) historyState(now time.Time) State {
	s := f.state(now)
	if !f.finals.reached.Before(f.confirmed) {
		return s
	}
	s.AsOf = time.Time{}
	if !f.finals.reached.IsZero() {
		s.AsOf = f.finals.reached.Add(-f.settle())
	}
	if !s.Stale && f.confirmed.Sub(f.finals.reached) > historyLag {
		s.Stale, s.Reason = true, GatewayBehind
	}
	return s
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

const (
	// A tracker keeps points, each of which holds the end offsets at one instant. A point is kept until the
	// tracked reader reaches its offsets, so points pile up while that reader stands still. maxPoints bounds
	// the number of points. Beyond this bound, the tracker drops the point whose neighbors are closest together
	// in time. The oldest point and the few newest points are never dropped.
	maxPoints = 64
	newest    = 8
)

// tracker finds the newest instant up to which a reader has processed its input: the
// reader has reached all ends that the partitions had at that instant.
type tracker struct {
	reached time.Time // that instant; zero until one is found
	points  []point   // the ends that the reader has not reached yet, oldest first
}

type point struct {
	at   time.Time
	ends offsets
}

// add records the end offsets that the partitions had at an instant. The argument
// 'done' holds the offsets that the reader has reached.
func (c *tracker) add(at time.Time, ends, done offsets) {
	c.points = append(c.points, point{at, ends})
	for len(c.points) > 0 && done.cover(c.points[0].ends) {
		c.reached, c.points = c.points[0].at, c.points[1:]
	}
	if len(c.points) <= maxPoints {
		return
	}
	least, gap := 0, time.Duration(math.MaxInt64)
	for i := 1; i < maxPoints-newest; i++ {
		if g := c.points[i+1].at.Sub(c.points[i-1].at); g < gap {
			least, gap = i, g
		}
	}
	c.points = slices.Delete(c.points, least, least+1)
}
