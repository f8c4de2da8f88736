package simulation

import "time"

// outage is the interference in which no processor runs for longer than the retention.
const outage = "outage"

// shortRetention lets processors trim while the other faults strike.
const shortRetention = 20 * time.Second

// trimSoon gives half of the worlds a short retention, and those without gateways an outage that is longer.
func (p *plan) trimSoon(r random) {
	// kfake would find offsets by time without the skew.
	if r.oneIn(2) || p.skew != 0 {
		return
	}
	p.retention = shortRetention
	if p.gateways == 0 {
		p.interferences = append([]string{outage}, p.interferences...)
	}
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
