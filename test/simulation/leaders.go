package simulation

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// mischief adds hostile batches to every second plan, and changes of leaders and cut links to every third plan.
// A plan in which the broker's clock is wrong gets no hostile batches. Processors fetch the records near a hostile
// batch with raw Fetch requests, which bypass [skewed], the hook that simulates the wrong clock. These records would
// keep their true timestamps while all others are shifted, so the simulated clock would be inconsistent.
func (p *plan) mischief(r random) {
	if p.seed%2 == 0 && p.skew == 0 {
		p.hostileEvery = pick(r, []time.Duration{3 * time.Second, 10 * time.Second})
	}
	if p.seed%3 == 0 {
		p.moveEvery = pick(r, []time.Duration{time.Second, 5 * time.Second})
		p.cutEvery = 10 * time.Second
		// Clients look for a new leader without a pause, but fake time moves only while all goroutines wait.
		// Unless each request takes some time, fake time would stand still.
		p.latency = max(p.latency, time.Millisecond)
	}
}

// brokers returns the number of brokers: three if leaders change or links are cut, and otherwise one.
func (p *plan) brokers() int {
	if p.moveEvery > 0 || p.cutEvery > 0 || slices.Contains(p.interferences, "elect-unclean") {
		return 3
	}
	return 1
}

// whileFaultsStrike calls its last argument at random times until the faults end. The given duration is the
// average pause between two calls.
func (w *world) whileFaultsStrike(rng random, every time.Duration, do func()) {
	for end := time.Now().Add(w.plan.chaos); ; do() {
		pause := rng.around(every)
		if pause > time.Until(end) {
			return
		}
		time.Sleep(pause)
	}
}

func (w *world) allTopics() []string {
	t := w.topics
	return slices.Concat([]string{t.Ingestion, t.Positions, t.Repartition, t.Changelog, t.Live, t.Dead}, t.Aggregations[:], w.viewerTopics())
}

// moveLeaders gives partitions to other brokers while faults strike. Each move affects one
// partition, or all partitions of a topic.
func (w *world) moveLeaders() {
	if w.plan.moveEvery == 0 {
		return
	}
	rng := w.rand("leaders", 0)
	w.whileFaultsStrike(rng, w.plan.moveEvery, func() {
		topic := pick(rng, w.allTopics())
		n := len(w.cluster.PartitionInfos(topic))
		all, one := rng.oneIn(2), rng.IntN(max(n, 1))
		for p := range n {
			if all || p == one {
				w.elect(topicPartition{topic, int32(p)}, rng)
				w.counters.add("leaders that moved")
			}
		}
	})
}

// cutLinks cuts the link between a processor and one broker now and then, while faults strike.
func (w *world) cutLinks() {
	if w.plan.cutEvery == 0 {
		return
	}
	rng, end := w.rand("links", 0), time.Now().Add(w.plan.chaos)
	var cuts sync.WaitGroup
	defer cuts.Wait()
	w.whileFaultsStrike(rng, w.plan.cutEvery, func() {
		broker, d := rng.IntN(w.plan.brokers()), rng.around(pick(rng, []time.Duration{2 * time.Second, 12 * time.Second}))
		if l := w.randomLife(rng); l != nil {
			cuts.Go(func() { w.cutLink(l, broker, min(d, time.Until(end))) })
		}
	})
}

// cutLink lets nothing pass between a processor and a broker, and returns when the link has healed.
func (w *world) cutLink(l *life, broker int, d time.Duration) {
	w.note("%s is cut off from broker %d for %v", l.h.name, broker, d)
	w.counters.add("cut links")
	defer l.wire.silence(w.cluster.ListenAddrs()[broker])()
	time.Sleep(d)
}

// elect begins a new leader epoch of a partition. If there are several brokers, another one
// leads the partition from now on.
func (w *world) elect(at topicPartition, rng random) {
	leader, n := w.cluster.LeaderFor(at.topic, at.partition), int32(w.plan.brokers())
	leader = (leader + 1 + rng.Int32N(2)) % n
	if err := w.cluster.MoveTopicPartition(at.topic, at.partition, leader); err != nil {
		panic(err)
	}
	info := w.cluster.PartitionInfo(at.topic, at.partition)
	w.note("broker %d leads %s/%d from offset %d, in epoch %d", leader, at.topic, at.partition, info.HighWatermark, info.Epoch)
	w.epochs.begin(partitionID{w.cluster.TopicInfo(at.topic).TopicID, at.partition}, epochStart{info.Epoch, info.HighWatermark})
}

// partitionLeaders returns the leader and the leader epoch of each partition.
func (w *world) partitionLeaders() map[topicPartition]*kfake.PartitionInfo {
	all := make(map[topicPartition]*kfake.PartitionInfo)
	for _, topic := range w.allTopics() {
		for _, p := range w.cluster.PartitionInfos(topic) {
			all[topicPartition{topic, p.Partition}] = p
		}
	}
	return all
}

// restoreEpochs raises the leader epochs to what they were before a restart. In Kafka an epoch
// never decreases, but kfake may restart with the epoch of a partition's last record, which can be lower.
func (w *world) restoreEpochs(before map[topicPartition]*kfake.PartitionInfo) {
	for at, was := range before {
		for w.cluster.PartitionInfo(at.topic, at.partition).Epoch < was.Epoch {
			if err := w.cluster.MoveTopicPartition(at.topic, at.partition, was.Leader); err != nil {
				panic(err)
			}
		}
	}
}

// epochs holds the offset at which each leader epoch begins. Kafka's brokers keep such a list. kfake's own list
// is incomplete: it includes an epoch only after a record is written in that epoch, and it omits
// epochs whose records are lost.
type epochs struct {
	mu     sync.Mutex                   // guards starts
	starts map[partitionID][]epochStart // in order, without epoch 0
}

type partitionID struct {
	topic     [16]byte
	partition int32
}

type epochStart struct {
	epoch  int32
	offset int64
}

// begin adds an epoch, and forgets the earlier epochs that contain no record.
func (e *epochs) begin(id partitionID, start epochStart) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.starts == nil {
		e.starts = make(map[partitionID][]epochStart)
	}
	kept := slices.DeleteFunc(e.starts[id], func(s epochStart) bool { return s.offset >= start.offset })
	e.starts[id] = append(kept, start)
}

// end finds the latest epoch that is at most the given epoch. It returns that epoch and the offset at which it ends.
// The current epoch ends at the end of the partition.
func (e *epochs) end(id partitionID, epoch int32, partitionEnd int64) (int32, int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	found := int32(0)
	for _, s := range e.starts[id] {
		if s.epoch > epoch {
			return found, s.offset
		}
		found = s.epoch
	}
	return epoch, partitionEnd
}

// answerEpochs makes the brokers answer requests for the ends of epochs as Kafka does.
func (w *world) answerEpochs() {
	cluster := w.cluster
	cluster.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		resp := r.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
		for _, t := range r.(*kmsg.OffsetForLeaderEpochRequest).Topics {
			rt := kmsg.NewOffsetForLeaderEpochResponseTopic()
			rt.Topic = t.Topic
			for _, p := range t.Partitions {
				rp := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
				rp.Partition, rp.LeaderEpoch, rp.EndOffset = p.Partition, -1, -1
				topic, info := cluster.TopicInfo(t.Topic), cluster.PartitionInfo(t.Topic, p.Partition)
				switch {
				case topic == nil || info == nil:
					rp.ErrorCode = kerr.UnknownTopicOrPartition.Code
				case p.LeaderEpoch <= info.Epoch:
					rp.LeaderEpoch, rp.EndOffset = w.epochs.end(partitionID{topic.TopicID, p.Partition}, p.LeaderEpoch, info.HighWatermark)
				}
				rt.Partitions = append(rt.Partitions, rp)
			}
			resp.Topics = append(resp.Topics, rt)
		}
		return resp, nil, true
	})
}
