package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// plan is everything that a seed decides before a simulated world begins: the world's sizes,
// its timing, and which faults strike. If skipFaults and skipStrikes are empty,
// no fault is left out.
type plan struct {
	seed                                              uint64
	hosts, ingestionPartitions, repartitionPartitions int
	standbys                                          int
	videos                                            int
	shortInterval                                     time.Duration
	pane, grace, idle, retention                      time.Duration
	chunkRecords, liveBudget, batchBytes              int
	chaos                                             time.Duration // how long faults strike
	faultEvery                                        time.Duration // on average
	likeEvery                                         time.Duration // on average, between two bursts
	burst                                             int
	latency                                           time.Duration
	skew, hostSkew                                    time.Duration
	memory, bandwidth, flood                          int
	diskDelay                                         time.Duration
	gateways, viewers                                 int
	moveEvery, cutEvery, hostileEvery                 time.Duration
	cleanEvery                                        time.Duration
	interferences                                     []string // what an administrator does after the faults
	holdUps                                           []string // what holds up counting after the interferences

	likers, viewerPartitions, perHour int
	erasureStep                       int
	intentEvery, begin                time.Duration
	pairLosses, chores                []string

	skipFaults  []string // kinds of fault that do not strike
	skipStrikes []int    // numbers of the strikes that are left out
}

// planField is one line of a plan's text.
type planField struct {
	name    string
	value   any // a pointer into the plan
	meaning string
}

func (p *plan) fields() []planField {
	return []planField{
		{"seed", &p.seed, "decides everything that this file does not"},
		{"hosts", &p.hosts, "machines p1, p2, … that each run a processor; the last one joins and leaves"},
		{"ingestion-partitions", &p.ingestionPartitions, "partitions of the ingestion topic, at the beginning"},
		{"repartition-partitions", &p.repartitionPartitions, "partitions of the repartition topic"},
		{"standbys", &p.standbys, "standby tasks for each repartition partition"},
		{"videos", &p.videos, "videos that are liked"},
		{"pane", &p.pane, "length of a pane, the shortest window"},
		{"grace", &p.grace, "how long a pane stays open after its end"},
		{"idle", &p.idle, "how far the watermark of an idle partition trails the clock"},
		{"retention", &p.retention, "how long counted likes and intents stay; 0s means a day"},
		{"short-interval", &p.shortInterval, "time between two transactions while they are quick; with 0s, it is always 100ms"},
		{"chunk-records", &p.chunkRecords, "most records in one chunk; 0 means the processor's default limit"},
		{"live-budget", &p.liveBudget, "running counts per second and partition, at most; 0 means 500"},
		{"batch-bytes", &p.batchBytes, "max.message.bytes of the repartition topic under faults; 0 sets none"},
		{"chaos", &p.chaos, "how long faults strike"},
		{"fault-every", &p.faultEvery, "time between two strikes, on average"},
		{"like-every", &p.likeEvery, "time between two bursts of likes, on average"},
		{"burst", &p.burst, "likes in a burst, at most"},
		{"latency", &p.latency, "delay of a message, at most"},
		{"skew", &p.skew, "how far the broker's clock is ahead of all others; if not 0s, the broker sets the likes' times"},
		{"host-skew", &p.hostSkew, "how wrong the clock of a host is, at most; if not 0s, the broker sets the likes' times"},
		{"memory", &p.memory, "bytes of memory for the videos of open windows while faults strike; 0 means room for all videos"},
		{"bandwidth", &p.bandwidth, "bytes per second of a connection while faults strike; 0 sets no limit"},
		{"disk-delay", &p.diskDelay, "how long a write to a store takes while faults strike; if not 0s, one disk is also full for a while"},
		{"flood", &p.flood, "records that a stranger writes at once into the ingestion topic"},
		{"gateways", &p.gateways, "gateways g1, g2, …, which have faults of their own"},
		{"viewers", &p.viewers, "viewers that watch through the gateways"},
		{"move-every", &p.moveEvery, "average time between moves of partition leaders; 0s means no moves"},
		{"cut-every", &p.cutEvery, "average time between cuts of the link from a processor to one broker; 0s means no cuts"},
		{"hostile-every", &p.hostileEvery, "time between two batches that cannot be read, on average; with 0s, there are none"},
		{"clean-every", &p.cleanEvery, "time between two compactions while faults strike, on average; with 0s, there are none"},
		{"interferences", &p.interferences, "what an administrator does after the faults, one by one: " + strings.Join(interferenceNames(), " ")},
		{"hold-ups", &p.holdUps, "what holds up counting after the faults, one by one: " + strings.Join(holdUpNames(slices.Concat(holdUps, viewerHoldUps)), " ")},
		{"likers", &p.likers, "signed-in viewers who send intents; with 0, the stage VIEWER is off"},
		{"viewer-partitions", &p.viewerPartitions, "partitions of the topics of intents and of pairs"},
		{"per-hour", &p.perHour, "new likes of a liker in an hour, at most; 0 sets no limit"},
		{"erasure-step", &p.erasureStep, "likes that one step of a liker's erasure takes back; with 0, all of them"},
		{"intent-every", &p.intentEvery, "time between two bursts of intents, on average"},
		{"begin", &p.begin, "time of day at which the world begins"},
		{"pair-losses", &p.pairLosses, "the processors' state each time the topic of pairs loses its end: " + strings.Join(pairLosses, " ") + " " + waiting},
		{"chores", &p.chores, "what an operator does with the pairs, under load: import repair merge unlike backup failover"},
		{"skip-faults", &p.skipFaults, "kinds of fault that do not strike: " + strings.Join(faultNames(), " ")},
		{"skip-strikes", &p.skipStrikes, "numbers of the strikes that are left out"},
	}
}

// String returns the plan as a text that parsePlan reads: a line for each
// field, with its meaning after a #.
func (p plan) String() string {
	var b strings.Builder
	for _, f := range p.fields() {
		var value string
		switch v := f.value.(type) {
		case *uint64:
			value = strconv.FormatUint(*v, 10)
		case *int:
			value = strconv.Itoa(*v)
		case *time.Duration:
			value = v.String()
		case *[]string:
			value = strings.Join(*v, " ")
		case *[]int:
			value = strings.Trim(fmt.Sprint(*v), "[]")
		}
		fmt.Fprintf(&b, "%-22s %-12s # %s\n", f.name, value, f.meaning)
	}
	return b.String()
}

// parsePlan parses the output of String. Missing fields are zero.
func parsePlan(text string) (plan, error) {
	var p plan
	fields := p.fields()
	for n, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		i := slices.IndexFunc(fields, func(f planField) bool { return f.name == words[0] })
		if i < 0 {
			return p, fmt.Errorf("parse plan: line %d: no such field: %s", n+1, words[0])
		}
		if err := fields[i].set(words[1:]); err != nil {
			return p, fmt.Errorf("parse plan: line %d: %s: %w", n+1, words[0], err)
		}
	}
	return p, nil
}

func (f planField) set(words []string) (err error) {
	one := strings.Join(words, " ")
	switch v := f.value.(type) {
	case *uint64:
		*v, err = strconv.ParseUint(one, 10, 64)
	case *int:
		*v, err = strconv.Atoi(one)
	case *time.Duration:
		*v, err = time.ParseDuration(one)
	case *[]string:
		*v = words
	case *[]int:
		for _, w := range words {
			n, e := strconv.Atoi(w)
			if e != nil {
				return e
			}
			*v = append(*v, n)
		}
	}
	return err
}

// randomPlan returns the plan of a seed's world.
func randomPlan(seed uint64) plan {
	w := &world{plan: plan{seed: seed}}
	r := w.rand("plan", 0)
	p := plan{
		seed: seed, hosts: 3 + r.IntN(2), ingestionPartitions: 1 + r.IntN(3), repartitionPartitions: 1 + r.IntN(3),
		videos:       pick(r, []int{3, 12, 40}),
		pane:         pick(r, []time.Duration{2 * time.Second, 2 * time.Second, 3 * time.Second, 5 * time.Second, 10 * time.Second}),
		grace:        pick(r, []time.Duration{500 * time.Millisecond, time.Second, 3 * time.Second}),
		idle:         pick(r, []time.Duration{500 * time.Millisecond, 2 * time.Second}),
		chunkRecords: pick(r, []int{0, 1, 4, 20}),
		chaos:        60 * time.Second,
		faultEvery:   pick(r, []time.Duration{700 * time.Millisecond, 2 * time.Second, 5 * time.Second}),
		likeEvery:    pick(r, []time.Duration{30 * time.Millisecond, 150 * time.Millisecond, time.Second}),
		burst:        1 + r.IntN(8),
		latency:      pick(r, []time.Duration{0, time.Millisecond, 8 * time.Millisecond}),
	}
	if r.oneIn(8) {
		p.pane, p.chaos, p.likeEvery = time.Minute, 4*time.Minute, 300*time.Millisecond
	}
	if r.oneIn(2) {
		p.gateways, p.viewers = 2, 3
	}
	if p.gateways == 0 && r.oneIn(3) {
		p.latency = pick(r, []time.Duration{50 * time.Millisecond, 200 * time.Millisecond})
		// With this latency, a transaction may take a second. Large chunks and long panes keep the number of
		// transactions low, so that publishing does not fall behind.
		p.chunkRecords, p.pane = 0, max(p.pane, 10*time.Second)
	}
	if p.gateways == 0 && r.oneIn(3) {
		p.liveBudget = 10
	}
	if p.gateways == 0 && r.oneIn(3) {
		p.skew = pick(r, []time.Duration{-time.Minute, -7 * time.Second, 7 * time.Second, time.Minute})
	}
	if p.gateways == 0 && r.oneIn(2) {
		// The last two interferences are chosen separately, below.
		p.interferences = []string{pick(r, interferenceNames()[:len(interferences)-2])}
		if p.interferences[0] == "erase" {
			// The interference "erase" asks Kafka for the time of the newest like. kfake, the simulated
			// broker, would answer without the simulated error of its clock (the skew). So this world gets no skew.
			p.skew = 0
		}
		// An interference may delete a topic, and clients then ask for that topic again and again without
		// a pause. Without latency, they would never wait, and fake time would stand still.
		p.latency = max(p.latency, time.Millisecond)
	} else if r.oneIn(2) {
		p.holdUps = []string{pick(r, holdUps).name}
	}
	if p.gateways == 0 && r.oneIn(3) {
		p.hostSkew = pick(r, []time.Duration{2 * time.Second, time.Minute})
	}
	if slices.Contains(p.interferences, "adopt") {
		// The interference "adopt" copies records. With a skew, the broker would give the copies new timestamps.
		p.skew, p.hostSkew = 0, 0
	}
	p.mischief(w.rand("mischief", 0))
	p.standbys = pick(r, []int{0, 1, 1, 1, 2})
	p.distance(w.rand("distance", 0))
	p.scarcity(w.rand("scarcity", 0))
	if w.rand("tempo", 0).oneIn(4) {
		p.shortInterval = 50 * time.Millisecond
	}
	plain := p.gateways == 0 && len(p.interferences) == 0 && len(p.holdUps) == 0 && p.latency < 50*time.Millisecond
	if plain && w.rand(alterTopics, 0).oneIn(2) {
		p.interferences = []string{alterTopics}
		if w.rand("erasure", 0).oneIn(2) { // erasing is routine, so it comes more often than the other interferences
			p.interferences, p.skew = []string{"erase"}, 0
		}
	}
	if seed%16 == 3 {
		p.widen()
	}
	// Odd seeds have no hostile batches, which need more room. On a slow network, more batches would delay the counts.
	if seed%4 == 1 && p.latency < 50*time.Millisecond {
		p.batchBytes = smallBatch
	}
	p.cleanEvery = pick(w.rand("cleaning", 0), []time.Duration{0, 2 * time.Second, 10 * time.Second})
	p.trimSoon(w.rand("retention", 0))
	return p
}

// wide is the least number of repartition partitions with which commits are sparse.
const wide = 13

// widen gives a plan wide topics with few likes, so that most commits leave most partitions out.
func (p *plan) widen() {
	p.repartitionPartitions = wide
	p.pane = max(p.pane, 5*time.Second)
	p.likeEvery = max(p.likeEvery, 150*time.Millisecond)
}
