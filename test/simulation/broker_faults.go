package simulation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// refuse makes the broker answer some requests with an error. For the last three entries of the list below, the broker
// carries out the request despite the error; for the other entries, it does not.
func (w *world) refuse(rng random) {
	f := pick(rng, []kfake.Fault{
		{Keys: []kmsg.Key{kmsg.EndTxn}, Err: kerr.UnknownServerError},
		{Keys: []kmsg.Key{kmsg.EndTxn}, Err: kerr.CoordinatorNotAvailable},
		{Keys: []kmsg.Key{kmsg.EndTxn}, Err: kerr.InvalidTxnState},
		{Keys: []kmsg.Key{kmsg.EndTxn}, Err: kerr.InvalidProducerEpoch},
		{Keys: []kmsg.Key{kmsg.InitProducerID}, Err: kerr.ConcurrentTransactions},
		{Keys: []kmsg.Key{kmsg.InitProducerID}, Err: kerr.CoordinatorLoadInProgress},
		{Keys: []kmsg.Key{kmsg.AddPartitionsToTxn}, Err: kerr.ConcurrentTransactions},
		{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Changelog, Err: kerr.NotLeaderForPartition},
		{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Repartition, Err: kerr.UnknownServerError},
		{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Ingestion, Err: kerr.NotEnoughReplicas},
		{Keys: []kmsg.Key{kmsg.Fetch}, Topic: w.topics.Repartition, Err: kerr.LeaderNotAvailable},
		{Keys: []kmsg.Key{kmsg.Heartbeat}, TopLevel: true, Err: kerr.UnknownMemberID},
		{Keys: []kmsg.Key{kmsg.Heartbeat}, TopLevel: true, Err: kerr.RebalanceInProgress},
		{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.RequestTimedOut},
		{Keys: []kmsg.Key{kmsg.DeleteRecords}, Err: kerr.RequestTimedOut},
		{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Changelog, Err: kerr.NotEnoughReplicasAfterAppend},
		{Keys: []kmsg.Key{kmsg.Produce}, Topic: w.topics.Repartition, Err: kerr.RequestTimedOut},
	})
	if w.aimsAtViewer(rng) {
		f = pick(rng, viewerRefusals)
	}
	f.Count = 1 + rng.IntN(5)
	w.note("the broker will answer up to %d requests of the kind %v with %v", f.Count, f.Keys[0].Name(), f.Err)
	w.counters.addN("errors that the broker returned", f.Count)
	handle := w.cluster.Fault(f)
	w.background.Go(func() {
		time.Sleep(5 * time.Second)
		handle.Remove()
	})
}

// intrude fences a task: another producer initializes the task's transactional id, and then disconnects.
func (w *world) intrude(rng random) {
	id := fmt.Sprintf("%s/%d", w.topics.Changelog, rng.IntN(w.plan.repartitionPartitions))
	if rng.oneIn(2) {
		id = fmt.Sprintf("%s/%d", w.topics.Positions, rng.IntN(w.plan.ingestionPartitions))
	}
	if w.aimsAtViewer(rng) {
		id = fmt.Sprintf("%s/%d", w.cfg.Viewers.Pairs, rng.IntN(w.plan.viewerPartitions))
	}
	w.note("another producer fences %s", id)
	w.counters.add("fences by another producer")
	w.background.Go(func() {
		cl := w.client(kgo.TransactionalID(id), kgo.TransactionTimeout(10*time.Second))
		defer cl.Close()
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		if _, _, err := cl.ProducerID(ctx); err != nil {
			w.note("the other producer gave up: %v", err)
		}
	})
}

// brokerAway cuts the processors and the crowd off from the broker for some seconds.
func (w *world) brokerAway(rng random) {
	d := rng.around(4 * time.Second)
	w.note("the broker is unreachable for %v", d)
	w.counters.add("times that the broker was away")
	wires := []*wire{w.crowd.wires[0], w.crowd.wires[1]}
	lives := w.running()
	for _, l := range lives {
		wires = append(wires, l.wire)
	}
	for _, wire := range wires {
		wire.cut()
	}
	w.background.Go(func() {
		time.Sleep(d)
		for i, wire := range wires {
			if i < 2 || lives[i-2].isRunning() {
				wire.mend()
			}
		}
	})
}

// isRunning reports whether the process is still alive. It returns false after a kill or an exit.
func (l *life) isRunning() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.dead
}

// growIngestion adds a partition to the ingestion topic.
func (w *world) growIngestion(rng random) {
	n := len(w.cluster.PartitionInfos(w.topics.Ingestion)) + 1
	if n > w.plan.ingestionPartitions+2 {
		return
	}
	w.note("the ingestion topic grows to %d partitions", n)
	w.counters.add("partitions added")
	w.crowd.mu.Lock()
	w.crowd.grown = append(w.crowd.grown, time.Now())
	w.crowd.mu.Unlock()
	cl := w.client()
	defer cl.Close()
	if _, err := kadm.NewClient(cl).UpdatePartitions(context.Background(), n, w.topics.Ingestion); err != nil {
		w.note("the ingestion topic cannot grow: %v", err)
	}
}

// slowReader makes a process slow for some seconds: everything that it receives and
// sends is delayed.
func (w *world) slowReader(rng random) {
	l, d, each := w.randomLife(rng), rng.around(8*time.Second), rng.around(400*time.Millisecond)
	if l == nil {
		return
	}
	w.note("%s reads slowly for %v", l.h.name, d)
	w.counters.add("slow readers")
	l.wire.slow(func(f *frame) time.Duration { return each })
	w.background.Go(func() {
		time.Sleep(d)
		l.wire.slow(nil)
	})
}

// joinOrLeave starts a processor on the last host. If a processor already runs there, joinOrLeave stops it instead.
func (w *world) joinOrLeave(random) {
	h := w.hosts[len(w.hosts)-1]
	w.counters.add("members that joined or left")
	if h.life() == nil {
		h.start()
		return
	}
	w.background.Go(h.stop)
}

// lie makes a consumer group assign all partitions to one of its members, while the other members keep
// their assignments. So the partitions of the other members have two owners, and the fence
// decides which of the two may write.
func (w *world) lie(rng random) {
	all := make([]int32, wide)
	for i := range all {
		all[i] = int32(i)
	}
	stage := pick(rng, []struct {
		group, topic string
		n            int
	}{
		{w.cfg.Group, w.topics.Ingestion, w.plan.ingestionPartitions}, {w.cfg.Group + "-count", w.topics.Repartition, w.plan.repartitionPartitions},
	})
	if w.aimsAtViewer(rng) {
		stage.group, stage.topic, stage.n = w.cfg.Viewers.Group, w.cfg.Viewers.Intents, w.plan.viewerPartitions
	}
	member := rng.IntN(8)
	w.note("group %s will get a false assignment", stage.group)
	var once sync.Once
	w.cluster.ControlKey(kmsg.SyncGroup.Int16(), func(kreq kmsg.Request) (kmsg.Response, error, bool) {
		w.cluster.KeepControl()
		if w.healed.Load() {
			w.cluster.DropControl()
			return nil, nil, false
		}
		req := kreq.(*kmsg.SyncGroupRequest)
		if req.Group != stage.group || len(req.GroupAssignment) < 2 {
			return nil, nil, false
		}
		once.Do(func() {
			w.cluster.DropControl()
			a := &req.GroupAssignment[member%len(req.GroupAssignment)]
			assignment := kmsg.NewConsumerMemberAssignment()
			t := kmsg.NewConsumerMemberAssignmentTopic()
			t.Topic, t.Partitions = stage.topic, all[:stage.n]
			assignment.Topics = append(assignment.Topics, t)
			a.MemberAssignment = assignment.AppendTo(nil)
			w.counters.add("false assignments")
		})
		return nil, nil, false
	})
}

// suspect removes a living member from a group. A processor does the same when it wrongly
// concludes that a peer has died.
func (w *world) suspect(rng random) {
	name, n := pick(rng, []string{w.cfg.Group, w.cfg.Group + "-count"}), rng.IntN(8)
	if w.aimsAtViewer(rng) {
		name = w.cfg.Viewers.Group
	}
	group := w.cluster.GroupInfo(name)
	if group == nil || len(group.Members) == 0 {
		return
	}
	suspected := group.Members[n%len(group.Members)]
	w.note("%s is taken for dead, and removed from group %s with %d partitions", suspected.ClientID, name, suspected.NumAssigned())
	member := kmsg.NewLeaveGroupRequestMember()
	member.MemberID = suspected.MemberID
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.Members = name, append(req.Members, member)
	cl := w.client()
	defer cl.Close()
	if _, err := req.RequestWith(context.Background(), cl); err != nil {
		w.note("the member cannot be removed: %v", err)
		return
	}
	w.counters.add("members taken for dead")
}

// heal ends all faults, and waits until every task works again. It restarts the
// processors, because a restart replaces a false assignment by a correct one.
func (w *world) heal() {
	w.note("no more faults")
	w.healed.Store(true)
	w.disarm()
	time.Sleep(20 * time.Second) // wait until all hangs, delays and outages have ended by themselves
	for _, h := range w.hosts {
		h.stop() // the processor releases any partitions that a false assignment gave it
	}
	for _, h := range w.hosts[:2] {
		h.start()
	}
	// A partition that was added during the faults may still need its first position, as at a first start.
	again, limit := time.Now(), 2*time.Minute+w.plan.farStart()
	for w.behind(again) != nil && time.Since(again) < limit {
		time.Sleep(time.Second)
		w.revive()
	}
	if err := w.behind(again); err != nil {
		w.addViolation("the processors have not caught up within %v after their restart: %v", limit, err)
	}
	w.waitUntilReady(resumed+w.plan.farRestore(), "the last fault")
}

// disarm removes the faults that still wait for their moment.
func (w *world) disarm() {
	for _, l := range w.running() {
		l.wire.mu.Lock()
		l.wire.triggers = nil
		l.wire.mu.Unlock()
		l.mu.Lock()
		l.atApply = nil
		l.mu.Unlock()
	}
}

// behind returns an error if some task has not caught up. A task has caught up if its last commit
// came after the given instant, and the committed offset is near the end of its partition.
// A healthy task commits at least every five seconds.
func (w *world) behind(since time.Time) error {
	for group, topic := range map[string]string{w.cfg.Group: w.topics.Ingestion, w.cfg.Group + "-count": w.topics.Repartition} {
		info := w.cluster.GroupInfo(group)
		if info == nil {
			return errors.New("a consumer group of the processors does not exist")
		}
		for _, p := range w.cluster.PartitionInfos(topic) {
			at, ok := info.Commits[topic][p.Partition]
			// Likes still arrive, so the committed offset may lag a little behind the end of the partition.
			if !ok || !at.At.After(since) || at.Offset < p.HighWatermark-int64(100*max(1, w.plan.burst)) {
				return fmt.Errorf("%s/%d: committed offset %d of %d, %v ago", topic, p.Partition, at.Offset, p.HighWatermark, time.Since(at.At))
			}
		}
	}
	return nil
}
