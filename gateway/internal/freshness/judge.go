package freshness

import (
	"time"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kafka/kclient"
)

// watermarkWithin is the longest time between two watermarks of a processor without likes: a minute, and a margin.
const watermarkWithin = 65 * time.Second

// These are the readers that a like passes, in order.
const (
	stageViewer = iota
	stagePartition
	stageCount
	stageFeed
	stages
)

// judge decides from a series of samples whether counts are fresh. It reads no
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
// never confirmed, and the counts become stale after staleAfter: 3.5 seconds by default, and 5.5 seconds with a
// commit interval of a second or more.
type judge struct {
	intervals
	began       time.Time // the time of the first sample
	answered    time.Time // the time of the last sample
	failing     bool      // a request has failed since the last sample
	trackers    [stages]tracker
	behind      bool            // the feed has not read all that it can read
	runningWait bool            // COUNT has read sums a while ago, and has not sent their running counts
	last        kclient.Offsets // the ends of the repartition topic, nil while they are not visible
	grown       time.Time       // when the repartition topic was first seen, or last found longer than before
	alive       time.Time       // the last sign of life from the processors
	confirmed   time.Time       // the counts include every like that came before confirmed.Add(-settle)
}

// add evaluates a sample.
func (j *judge) add(s sample) {
	j.answeredOnly(s.at)
	j.behind = !s.read.Cover(s.readable)
	confirmed := s.at
	arrived := s.at // the instant that the ends of the next stage's input stand for
	for i, c := range [stages]struct{ ends, done kclient.Offsets }{
		stageViewer:    {s.intents, s.applied},
		stagePartition: {s.ingestion, s.partitioned},
		stageCount:     {s.repartition, s.shown()},
		stageFeed:      {s.results, s.read},
	} {
		if c.ends == nil || c.done == nil {
			j.trackers[i] = tracker{}
			continue
		}
		j.trackers[i].add(arrived, c.ends, c.done)
		confirmed = earlier(confirmed, j.trackers[i].reached)
		// Delays add up: what waits for this stage is not in the next one's input. settle covers a short wait.
		if waiting := j.trackers[i].points; len(waiting) > 0 {
			arrived = earlier(arrived, waiting[0].at.Add(j.sample()))
		}
	}
	unsent := j.trackers[stageCount].points
	j.runningWait = len(unsent) > 2 && s.counted.Cover(unsent[2].ends)
	grew := j.last != nil && !j.last.Cover(s.repartition)
	if grew || j.last == nil {
		j.grown = s.at
	}
	if grew || s.staffed && s.at.Sub(j.grown) <= watermarkWithin {
		j.alive = s.at
	}
	j.last = s.repartition
	if s.repartition != nil {
		confirmed = earlier(confirmed, j.alive)
	}
	// Never move j.confirmed back. A restarted processor may commit lower offsets than before,
	// but the counts that were already complete stay complete.
	if confirmed.After(j.confirmed) {
		j.confirmed = confirmed
	}
}

// answeredOnly notes that Kafka answered. It is called in place of [judge.add] while
// there is no sample, because no processor has created the topics yet.
func (j *judge) answeredOnly(at time.Time) {
	if j.began.IsZero() {
		j.began = at
	}
	j.answered, j.failing = at, false
}

// intentsWait reports whether VIEWER is far enough behind to make the counts stale.
func (j *judge) intentsWait() bool {
	waiting := j.trackers[stageViewer].points
	return len(waiting) > 0 && j.answered.Sub(waiting[0].at) >= j.staleAfter()/2
}

// failed notes that Kafka did not answer.
func (j *judge) failed() { j.failing = true }

// answers reports whether Kafka is considered reachable at the given time.
func (j *judge) answers(now time.Time) bool {
	return !j.failing && !j.began.IsZero() && now.Sub(j.answered) <= j.silentAfter()
}

// state returns the State at the given time.
func (j *judge) state(now time.Time) status.State {
	s := status.State{}
	if !j.confirmed.IsZero() {
		s.AsOf = j.confirmed.Add(-j.settle())
		if now.Sub(j.confirmed) <= j.staleAfter() {
			return s
		}
	}
	s.Stale = true
	switch {
	case !j.failing && j.began.IsZero(): // Kafka has not answered yet, and no request has failed yet
		s.Reason = status.GatewayBehind
	case !j.answers(now):
		s.Reason = status.KafkaAway
	case j.runningWait: // the feed is always a little behind while counts flow
		s.Reason = status.ProcessorsAway
	case j.behind || j.confirmed.IsZero() && now.Sub(j.began) <= j.staleAfter():
		s.Reason = status.GatewayBehind
	default:
		s.Reason = status.ProcessorsAway
	}
	return s
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}
