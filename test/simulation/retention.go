package simulation

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
)

// outage is the interference in which no processor runs for longer than the retention.
const outage = "outage"

// shortRetention lets processors trim while the other faults strike.
const shortRetention = 20 * time.Second

// trimSoon gives half of the worlds a short retention, and those without gateways an outage that is longer.
func (p *plan) trimSoon(r random) {
	if r.oneIn(2) {
		return
	}
	p.retention = shortRetention
	if p.gateways == 0 {
		p.interferences = append([]string{outage}, p.interferences...)
	}
}

// misdate moves some of the late and early likes far beyond the retention, in a world that trims.
//
// In a world that moves to copies, it keeps them near their time instead. counter adopt finds its place in a copy by
// time, so all likes after one from the far future are read again. It reports that as a risk of counting twice.
func (p *plan) misdate(ago, ahead time.Duration) (time.Duration, time.Duration) {
	const day = 24 * time.Hour
	if slices.Contains(p.interferences, "adopt") {
		return ago, ahead % (3 * p.pane)
	}
	if p.retention > 0 && ago%3 == 0 {
		return ago + 2*day, ahead + 365*day
	}
	return ago, ahead
}

// waiting is the loss of pairs after which VIEWER cannot work for longer than the retention.
const waiting = "waiting"

// losePairsAndWait loses the stores and the last seconds of the pairs. Anonymous likes go on while VIEWER waits. It
// then handles those seconds' intents again, and counts them twice if their sums were deleted.
func (w *world) losePairsAndWait(rng random) {
	w.counters.add("waits of VIEWER longer than the retention")
	kept := w.cluster.PartitionInfos(pairs.DefaultPairs)
	time.Sleep(5 * time.Second)
	for _, l := range w.running() {
		l.h.kill(restart{store: emptyStores})
	}
	w.cutEnds([]string{pairs.DefaultPairs}, rng, func(at topicPartition, _ *kfake.PartitionInfo) int64 {
		return kept[at.partition].HighWatermark
	})
	defer w.leaderless(pairs.DefaultPairs)()
	for end := time.Now().Add(3 * w.plan.retention); time.Now().Before(end); time.Sleep(time.Second) {
		w.revive()
	}
}

// watchTrims checks I18: a deletion takes only what its partition had a retention ago, whatever the records' times.
func (w *world) watchTrims() {
	if w.plan.retention == 0 {
		return
	}
	type sample struct {
		at  time.Time
		end int64
	}
	cluster, samples := w.cluster, make(map[topicPartition][]sample)
	check := func(at topicPartition, below int64) {
		info := cluster.PartitionInfo(at.topic, at.partition)
		if info == nil || at.topic != w.topics.Ingestion && at.topic != pairs.DefaultIntents {
			return
		}
		tooOld := func(s sample) bool { return time.Since(s.at) > w.plan.retention }
		samples[at] = append(slices.DeleteFunc(samples[at], tooOld), sample{time.Now(), info.HighWatermark})
		if then := samples[at][0]; below > then.end && below <= info.HighWatermark {
			w.addViolation("I18: %s/%d is deleted up to offset %d, but ended at %d only %v ago",
				at.topic, at.partition, below, then.end, time.Since(then.at))
		}
	}
	cluster.ControlKey(kmsg.DeleteRecords.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		for _, t := range r.(*kmsg.DeleteRecordsRequest).Topics {
			for _, p := range t.Partitions {
				check(topicPartition{t.Topic, p.Partition}, p.Offset)
			}
		}
		return nil, nil, false
	})
}

// outlastRetention stops all processors while likes and intents arrive, and lets the broker delete what has expired.
func (w *world) outlastRetention(random) {
	w.counters.add("outages longer than the retention")
	w.whileStopped(func() {
		time.Sleep(2 * w.plan.retention)
		w.cluster.ApplyRetention()
	})
}

// checkTrimmed checks I17: the topics of likes and intents have no record that is long final.
func (w *world) checkTrimmed() {
	if w.plan.retention == 0 {
		return
	}
	topics := []string{w.topics.Ingestion}
	if w.plan.likers > 0 {
		topics = append(topics, w.cfg.Viewers.Intents)
	}
	ends := make(map[topicPartition]int64)
	for _, topic := range topics {
		for _, p := range w.cluster.PartitionInfos(topic) {
			ends[topicPartition{topic, p.Partition}] = p.HighWatermark
		}
	}
	time.Sleep(w.plan.retention + w.plan.pane + w.plan.slack() + 5*time.Second)
	for _, topic := range topics {
		for _, p := range w.cluster.PartitionInfos(topic) {
			w.counters.addN("trimmed records", int(p.LogStartOffset))
			if end := ends[topicPartition{topic, p.Partition}]; p.LogStartOffset < end-1 { // the last old like stays
				w.addViolation("I17: %s/%d begins at offset %d, although all before %d is long final",
					topic, p.Partition, p.LogStartOffset, end)
			}
		}
	}
}
