package simulation

import (
	"encoding/binary"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// In addition to its faults, a plan can make a resource scarce until the
// faults end: memory, bandwidth, disk speed or disk space.

// scarcity adds a scarce resource or a flood of records to about half of the plans. The seed
// modulo 8 selects what is added, so that a few consecutive seeds cover every case.
func (p *plan) scarcity(r random) {
	switch p.seed % 8 {
	case 0:
		if p.gateways == 0 && p.latency < 10*time.Millisecond && p.pane < time.Minute {
			p.memory, p.videos, p.liveBudget = tightMemory, 300, 0
			p.likeEvery, p.burst, p.chunkRecords = 100*time.Millisecond, 8, 0
		}
	case 3:
		p.bandwidth = pick(r, []int{10 << 10, 100 << 10})
	case 4:
		p.diskDelay = pick(r, []time.Duration{50 * time.Millisecond, 500 * time.Millisecond})
	case 5:
		p.flood = 2000
	}
}

// transferTime returns how long it takes to send a frame at the bandwidth of the plan.
func (w *world) transferTime(f *frame) time.Duration {
	if w.plan.bandwidth == 0 || w.healed.Load() {
		return 0
	}
	w.counters.add("frames on a narrow link")
	return time.Duration(len(f.raw)) * time.Second / time.Duration(w.plan.bandwidth)
}

// writesPerOpen is the time to open a big store, as a multiple of the time of one write.
const writesPerOpen = 10

// waitForDisk waits as long as the disk needs for the given number of writes.
func (w *world) waitForDisk(writes int) {
	if w.plan.diskDelay > 0 && !w.healed.Load() {
		w.counters.add("waits for a slow disk")
		time.Sleep(time.Duration(writes) * w.plan.diskDelay)
	}
}

// fillDisk fills the disk of a host for a while. It does so only in plans with slow disks.
func (w *world) fillDisk() {
	if w.plan.diskDelay == 0 {
		return
	}
	rng := w.rand("full disk", 0)
	h := pick(rng, w.hosts[:2])
	time.Sleep(rng.N(w.plan.chaos / 2))
	w.note("the disk of %s is full", h.name)
	h.full.Store(true)
	time.Sleep(rng.N(w.plan.chaos / 2))
	w.note("the disk of %s has space again", h.name)
	h.full.Store(false)
}

// floodLikes lets a stranger flood the ingestion topic with values that are not likes.
func (w *world) floodLikes() {
	if w.plan.flood == 0 {
		return
	}
	time.Sleep(w.rand("flood", 0).N(w.plan.chaos))
	w.note("a stranger writes %d records at once", w.plan.flood)
	w.counters.add("floods")
	records := make([]*kgo.Record, w.plan.flood)
	for i := range records {
		records[i] = &kgo.Record{Topic: w.topics.Ingestion, Value: []byte(strangerValue)}
	}
	s := w.newStranger("flood", strangerTimeout)
	s.end(s.write(records...) == nil)
}

// quotaPause is how long the broker asks a producer to wait when the producer exceeds its
// quota. The pause is longer than a transaction may take.
const quotaPause = 15 * time.Second

// throttle makes the response to a Produce request ask for a pause, as a broker does if a
// client exceeds its quota. kfake has no quotas.
func throttle(f *frame, version int16) {
	resp := kmsg.NewPtrProduceResponse()
	resp.SetVersion(version)
	const header = 4 + 4 + 1 // length, correlation id, no tags
	if err := resp.ReadFrom(f.raw[header:]); err != nil {
		panic("simulation: cannot parse a response: " + err.Error())
	}
	resp.ThrottleMillis = int32(quotaPause.Milliseconds())
	f.raw = resp.AppendTo(f.raw[:header:header])
	binary.BigEndian.PutUint32(f.raw, uint32(len(f.raw)-4))
}
