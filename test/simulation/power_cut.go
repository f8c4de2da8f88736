package simulation

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/keepalive"
)

// startCluster starts the brokers. In a world in which partitions lose their newest records, the
// brokers keep their data on disk, and load that data when they start again.
func (w *world) startCluster() {
	opts := []kfake.Opt{kfake.Ports([]int{9092, 9093, 9094}[:w.plan.brokers()]...), kfake.ListenFn(w.net.Listen),
		// Turn off kfake's log cleaner, because it can lose the newest value of a key. The broker that is
		// embedded in the program "standalone" also turns this cleaner off.
		kfake.BrokerConfigs(map[string]string{"log.cleaner.backoff.ms": "999999999999"})}
	if w.plan.losesEnds() {
		if w.disk == "" {
			dir, err := os.MkdirTemp("", "simulation")
			if err != nil {
				panic(err)
			}
			w.disk = dir
		}
		opts = append(opts, kfake.DataDir(w.disk))
	}
	cluster, err := kfake.NewCluster(opts...)
	if err != nil {
		panic(err)
	}
	w.cluster = cluster
	w.keepMembersAlive()
	w.watchTrims()
	if w.plan.skew != 0 || w.plan.hostSkew != 0 || w.plan.likers > 0 {
		w.stampRecords()
	}
	if w.plan.losesEnds() || w.plan.moveEvery > 0 {
		w.answerEpochs()
	}
}

// keepMembersAlive makes the brokers time the sessions of group members as Kafka does.
func (w *world) keepMembersAlive() {
	keeper, err := keepalive.New(w.cluster, w.net.DialContext)
	if err != nil {
		panic(err)
	}
	w.keeper = keeper
	for _, key := range []kmsg.Key{kmsg.JoinGroup, kmsg.SyncGroup} {
		w.cluster.ControlKey(key.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
			keeper.Observe(req)
			return nil, nil, false
		})
	}
}

func (w *world) stopCluster() {
	w.keeper.Close()
	w.cluster.Close()
}

// losesEnds reports whether the plan makes partitions lose their ends, that is, their newest records.
func (p *plan) losesEnds() bool {
	return slices.Contains(p.interferences, "cut-power") || slices.Contains(p.interferences, "elect-unclean") ||
		len(p.pairLosses) > 0
}

// cutPower restarts the broker after a power cut. Several topics have lost their newest
// records, which were not on disk yet. The processors start some time after the broker.
// By then, new likes may have been written at the offsets that the lost likes had.
func (w *world) cutPower(rng random) { w.whileStopped(func() { w.loseEnds(rng) }) }

// electUnclean simulates an unclean leader election while the processors run: the new leader of a
// partition lacks the partition's newest records. A partition can be shortened only while kfake is
// stopped, so electUnclean restarts all brokers.
func (w *world) electUnclean(rng random) {
	w.counters.add("unclean elections")
	w.loseEnds(rng)
}

// losesChangelog reports whether Kafka loses the changelog or its newest records in this world. In such
// a world, the repartition topic keeps its newest records. The simulation never lets both topics lose records,
// because late likes could then count twice or not at all, as docs/internals/exactly-once.md states.
func (w *world) losesChangelog() bool {
	return slices.Contains(w.plan.interferences, "delete-changelog") ||
		w.plan.losesEnds() && w.rand("changelog", 0).oneIn(2)
}

func (w *world) loseEnds(rng random) {
	w.crowd.forgetKeys()
	topics := []string{w.topics.Ingestion, w.topics.Positions, w.topics.Repartition}
	if w.losesChangelog() {
		topics[2] = w.topics.Changelog
	}
	topics = slices.DeleteFunc(topics, func(string) bool { return rng.oneIn(4) })
	w.lostSums = w.lostSums || slices.Contains(topics, w.topics.Repartition)
	w.loseEndsOf(topics, rng)
}

// loseEndsOf restarts the brokers without the newest records of some topics.
func (w *world) loseEndsOf(topics []string, rng random) {
	share := pick(rng, []int64{1, 10}) // a partition loses up to all its records, or up to a tenth of them
	w.cutEnds(topics, rng, func(at topicPartition, p *kfake.PartitionInfo) int64 {
		most := (p.HighWatermark - max(p.LogStartOffset, w.firstPosition(at))) / share
		return p.HighWatermark - rng.Int64N(most+1)
	})
}

// cutEnds is like loseEndsOf, with a function that chooses where a partition ends afterward.
func (w *world) cutEnds(topics []string, rng random, newEnd func(topicPartition, *kfake.PartitionInfo) int64) {
	w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1})
	time.Sleep(time.Second) // let the requests in flight arrive
	w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.EndTxn, kmsg.InitProducerID}, Err: kerr.CoordinatorNotAvailable, Count: -1})
	ends := make(map[topicPartition]int64)
	for _, topic := range topics {
		if topic != w.topics.Positions {
			w.observeAll(topic)
			w.observer.cl.PurgeTopicsFromClient(topic)
		}
		for _, p := range w.cluster.PartitionInfos(topic) {
			at := topicPartition{topic, p.Partition}
			ends[at] = newEnd(at, p)
		}
	}
	before := w.partitionLeaders()
	w.stopCluster()
	for at, end := range ends {
		w.truncate(at, end)
	}
	w.startCluster()
	w.restoreEpochs(before)
	for at := range ends {
		end := w.cluster.PartitionInfo(at.topic, at.partition).HighWatermark
		w.note("%s/%d has lost its records from offset %d on", at.topic, at.partition, end)
		ends[at] = end
		w.elect(at, w.rand(at.topic, int(at.partition)))
	}
	maps.DeleteFunc(ends, func(at topicPartition, _ int64) bool { return at.topic == w.topics.Positions })
	w.observer.cutOff(ends)
	time.Sleep(rng.around(5 * time.Second))
}

// truncate removes the batches of a partition that begin at or after an offset.
// If a transaction is open at that offset, truncate cuts at the next offset at which none is open.
func (w *world) truncate(at topicPartition, end int64) {
	names, err := filepath.Glob(filepath.Join(w.disk, "partitions", fmt.Sprintf("%s-%d", at.topic, at.partition), "*.dat"))
	if err == nil && len(names) == 0 && end == 0 {
		return // the partition never had a record
	}
	if err != nil || len(names) != 1 {
		panic(fmt.Sprintf("simulation: %s/%d has the files %q: %v", at.topic, at.partition, names, err))
	}
	log, err := os.ReadFile(names[0])
	if err != nil {
		panic(err)
	}
	const attributesAt, producerAt, transactional, control = 21, 43, 1 << 4, 1 << 5
	open := make(map[uint64]bool) // by producer id
	size := 0
	for size < len(log) && (len(open) > 0 || int64(binary.BigEndian.Uint64(log[size:])) < end) {
		producer := binary.BigEndian.Uint64(log[size+producerAt:])
		switch attributes := binary.BigEndian.Uint16(log[size+attributesAt:]); {
		case attributes&control != 0:
			delete(open, producer)
		case attributes&transactional != 0:
			open[producer] = true
		}
		size += 12 + int(binary.BigEndian.Uint32(log[size+8:]))
	}
	if size == len(log) {
		return
	}
	if err := errors.Join(os.Truncate(names[0], int64(size)), w.forgetOpen(at)); err != nil {
		panic(err)
	}
}

// forgetOpen takes a truncated partition out of the open transactions that kfake has saved. Kafka learns from the log
// where they begin. kfake would keep an offset beyond the end, and so report the producer's later records as aborted.
func (w *world) forgetOpen(at topicPartition) error {
	name := filepath.Join(w.disk, "session_state.json")
	text, err := os.ReadFile(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil // kfake had nothing to save
	} else if err != nil {
		return err
	}
	var state map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // producer ids need all 64 bits
	if err := decoder.Decode(&state); err != nil {
		return err
	}
	open, _ := state["inProgressTxns"].([]any)
	for _, txn := range open {
		partitions, _ := txn.(map[string]any)["txPartFirstOffsets"].(map[string]any)[at.topic].(map[string]any)
		delete(partitions, fmt.Sprint(at.partition))
	}
	if text, err = json.Marshal(state); err != nil {
		return err
	}
	return os.WriteFile(name, text, 0o600)
}

// cutOff notes that observed partitions have lost their ends, and resumes reading each partition at its new end.
func (o *observer) cutOff(ends map[topicPartition]int64) {
	next := make(map[string]map[int32]kgo.Offset)
	o.mu.Lock()
	for at, end := range ends {
		if next[at.topic] == nil {
			next[at.topic] = make(map[int32]kgo.Offset)
		}
		next[at.topic][at.partition] = kgo.NewOffset().At(end)
		h := o.parts[at]
		if h == nil {
			continue // the partition has no record yet
		}
		for _, r := range h.records[end:] {
			r.cut = true
			if r.outcome == undecided {
				r.outcome = aborted
			}
		}
		o.past[at] = append(o.past[at], h.records[end:]...)
		if int64(len(h.records)) > end { // if no record was lost, keep the history: a transaction may be open
			o.parts[at] = &history{records: slices.Clone(h.records[:end]), open: make(map[int64][]*seen)}
		}
	}
	o.mu.Unlock()
	o.cl.AddConsumePartitions(next)
}
