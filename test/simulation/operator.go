package simulation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/likes"
	"distributed-counter/processor/state"
)

// maxTries is the number of times that an operator starts a command before giving up. Half of the tries
// are killed, so fewer would fail by chance.
const maxTries = 30

// errProcessorsFirst is the error of a command whose message asks the operator to
// start the processors and to try again.
var errProcessorsFirst = errors.New("start the processors")

// command is a command of counter. All its requests pass the wire.
type command func(ctx context.Context, f *fleet.Fleet, line *wire) error

// operate runs a command as an operator would: again and again until it succeeds. Each
// run may be killed or interrupted at any request. The only error that operate returns is
// errProcessorsFirst.
func (w *world) operate(rng random, name string, run command) error {
	for range maxTries {
		w.note("an operator starts the command: %s", name)
		err := w.try(rng, run)
		if err == nil {
			return nil
		}
		w.note("the command %s has failed: %v", name, err)
		if strings.Contains(err.Error(), errProcessorsFirst.Error()) {
			return errProcessorsFirst
		}
		w.counters.add("commands of an operator that did not finish")
		time.Sleep(time.Second)
	}
	w.addViolation("%s did not finish in %d tries", name, maxTries)
	return nil
}

// try runs a command once. It may be killed or interrupted at any request.
func (w *world) try(rng random, run command) error {
	if !rng.oneIn(2) {
		return w.runUntil(nil, false, run)
	}
	killed := rng.oneIn(2)
	return w.runUntil(&trigger{match: anyRequest.nth(rng.IntN(150)), after: rng.oneIn(2)}, killed, run)
}

// runUntil runs a command until a trigger fires, which may be nil. A command that is not killed then is only
// interrupted, so it can still clean up.
func (w *world) runUntil(end *trigger, killed bool, run command) error {
	ctx, stop := context.WithTimeout(context.Background(), time.Minute+2*w.plan.pane+2*w.plan.start())
	defer stop()
	wire := w.newWire()
	if end != nil {
		end.fire = func() {
			if killed {
				wire.cut()
			}
			stop()
		}
		wire.add(end)
	}
	f, err := fleet.Open(fleet.Config{
		Brokers: w.cfg.Brokers, Kafka: []kgo.Opt{kgo.Dialer(wire.dial)}, Topics: w.topics, Group: w.cfg.Group,
		Pane: w.plan.pane, Grace: w.plan.grace, IdleAfter: w.plan.idle, Viewers: w.cfg.Viewers,
	})
	if err != nil {
		return err
	}
	defer f.Close()
	return run(ctx, f, wire)
}

// resize stops all processors, and runs "counter resize" with a random number of repartition
// partitions. If the processors were stopped at a bad moment, the command refuses to resize,
// and the processors have to run again before the next attempt.
func (w *world) resize(rng random) {
	to := 1 + rng.IntN(4)
	for range maxTries {
		var err error
		if w.whileStopped(func() { err = w.tryResize(rng, to) }); err == nil {
			return
		}
		w.waitUntilReady(resumed, "a resize that was refused")
		time.Sleep(w.plan.pane)
	}
	w.addViolation("resize was refused %d times, although the processors ran in between", maxTries)
}

func (w *world) tryResize(rng random, to int) error {
	replaced := []string{w.topics.Repartition, w.topics.Changelog, w.topics.Live}
	ids := make(map[string][16]byte)
	for _, t := range replaced {
		w.observeAll(t)
		ids[t] = w.cluster.TopicInfo(t).TopicID
		w.observer.setAside(t, ids[t])
	}
	err := w.operate(rng, fmt.Sprintf("resize to %d partitions", to), func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		return f.Resize(ctx, to)
	})
	for _, t := range replaced {
		if w.cluster.TopicInfo(t).TopicID == ids[t] {
			w.observer.takeBack(t, ids[t], len(w.cluster.PartitionInfos(t)))
		} else {
			w.observer.cl.AddConsumeTopics(t)
		}
	}
	if err != nil {
		return err
	}
	w.useLogPartitions(to)
	return nil
}

// useLogPartitions sets the number of repartition partitions for all processors that
// start from now on.
func (w *world) useLogPartitions(n int) {
	w.cfg.RepartitionPartitions, w.plan.repartitionPartitions = n, n
	for _, h := range w.hosts {
		for p := range n {
			if h.disks[p] == nil {
				h.disks[p] = new(state.Disk)
			}
		}
	}
}

// sleeper is a video that is liked only long before its erasure, and long after it. No newer record takes the place
// of its tombstone.
const sleeper = "sleeper"

func (w *world) prepareErasure() {
	if slices.Contains(w.plan.interferences, "erase") {
		w.crowd.put(0, sleeper, time.Now())
	}
}

// eraseWhileAway erases videos while a processor is away with its disks. It returns after the tombstones have expired,
// and leads all partitions for a while.
func (w *world) eraseWhileAway(rng random) {
	partition := likes.Partition([]byte(sleeper), w.plan.repartitionPartitions)
	keepers := slices.DeleteFunc(w.running(), func(l *life) bool { return !l.hasOpen(partition) })
	if len(keepers) == 0 || len(w.running()) < 2 {
		w.addViolation("no processor can go away with the store of partition %d", partition)
		return
	}
	away := pick(rng, keepers).h
	if rng.oneIn(2) {
		away.stop()
	} else {
		away.kill(restart{})
	}
	w.erase(rng, sleeper)
	time.Sleep(2*compactionLag + w.plan.slack())
	w.clean(true)
	for _, l := range w.running() {
		l.h.stop()
	}
	w.counters.add("processors that were away during an erasure")
	away.start()
	w.crowd.put(0, sleeper, time.Now())
	time.Sleep(5*time.Second + w.plan.start())
}

// erase erases some videos while they are liked and counted, and the given ones.
func (w *world) erase(rng random, also ...string) {
	var videos []string
	w.crowd.mu.Lock()
	for v := range w.crowd.acked {
		videos = append(videos, v)
	}
	w.crowd.mu.Unlock()
	slices.Sort(videos) // a seed must always pick the same videos, but the order of a map is random
	videos = append(videos[:1+rng.IntN(len(videos))], also...)
	_ = w.operate(rng, fmt.Sprintf("erase %q", videos), func(ctx context.Context, f *fleet.Fleet, _ *wire) error {
		return f.Erase(ctx, videos, func(fleet.Erasure) {})
	})
}
