package simulation

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// careless is the operator of a world.
type careless struct {
	*world
	t      *testing.T
	rng    random
	others int // clusters and fleets so far, to give each a name of its own
}

// misconfiguration changes the settings of a starting processor, or the cluster that its wire leads to.
type misconfiguration func(*pipeline.Config, *wire)

// launch starts the processors of a world, and sends likes until the returned function is called.
func (o *careless) launch(w *world) (stopLikes func()) {
	w.cfg.CommitInterval, w.cfg.LiveInterval = 500*time.Millisecond, 500*time.Millisecond // to save CPU
	// Late likes keep their panes only while the sums outlast an old folder, which takes the default of an hour.
	w.cfg.KeepSums = 0
	for _, h := range w.hosts {
		h.swap(o.emptyFolder())
	}
	w.start(len(w.hosts))
	ctx, stop := context.WithCancel(context.Background())
	var liking sync.WaitGroup
	liking.Go(func() { w.crowd.like(ctx, w.rand("crowd", 0), likePattern{every: time.Second, burst: 3}) })
	liking.Go(func() { w.crowd.intend(ctx, w.rand("likers", 0)) })
	o.settle(w)
	return func() {
		stop()
		liking.Wait()
		w.crowd.busy.Wait()
	}
}

// settle starts all processors, waits until they are ready, and lets them publish a few panes.
func (o *careless) settle(w *world) {
	ready, enough := 0, 6+o.rng.IntN(6)
	for end := time.Now().Add(3 * time.Minute); ready < enough; ready++ {
		w.revive()
		time.Sleep(time.Second)
		if why := w.troubles(); len(why) > 0 || len(w.running()) < len(w.hosts) {
			if ready = 0; time.Now().After(end) {
				w.addViolation("I9: the fleet does not recover, although its settings are right: %q", why)
				return
			}
		}
	}
}

func (o *careless) wantExact(w *world) {
	if verdict := w.verdict(); len(verdict) > 0 {
		w.mu.Lock()
		defer w.mu.Unlock()
		o.t.Errorf("%s\n\nwhat happened:\n%s\n\nfor the whole story: go test ./test/simulation -run TestCarelessOperator -v -seed %d",
			strings.Join(verdict[:min(len(verdict), 10)], "\n"),
			strings.Join(w.notes[max(0, len(w.notes)-60):], "\n"), o.plan.seed)
	}
}

// otherCluster returns a world on a cluster of its own, with the same names. Its processor is not started.
func (o *careless) otherCluster() *world {
	o.others++
	w := &world{plan: o.plan, topics: likes.DefaultTopics(), began: o.began, verbose: o.verbose}
	w.plan.seed, w.plan.hosts = o.rng.Uint64(), 1
	var err error
	w.cluster, err = kfake.NewCluster(kfake.Ports(9092), kfake.ListenFn(w.net.Listen),
		kfake.ClusterID(fmt.Sprint("other-", o.others)),
		kfake.BrokerConfigs(map[string]string{"log.cleaner.backoff.ms": "999999999999"}))
	if err != nil {
		panic(err)
	}
	w.keepMembersAlive()
	w.populate()
	w.hosts[0].name = "staging"
	return w
}

// halt stops or kills the processors of some hosts, and waits until they have left their folders.
func (o *careless) halt(hosts ...*host) {
	for _, h := range hosts {
		l := h.life()
		if l == nil {
			continue
		}
		if o.rng.oneIn(2) {
			h.stop()
		} else {
			h.kill(restart{}) // lost writes could empty the only store of a changelog that is deleted next
		}
		<-l.done
	}
}

// victims halts the hosts that a slip affects, and returns them: all, or the first of a rolling deployment.
func (o *careless) victims() []*host {
	hosts := o.hosts[:1+o.rng.IntN(len(o.hosts))]
	o.halt(hosts...)
	return hosts
}

// misrun runs halted hosts with wrong settings for a while. Processors that exit are started again, as
// a supervisor would. Afterwards the hosts are halted, and their settings are right.
func (o *careless) misrun(hosts []*host, wrong misconfiguration) {
	for _, h := range hosts {
		h.slip = wrong
	}
	for range 2 {
		for _, h := range hosts {
			h.start()
		}
		time.Sleep(o.rng.around(5 * time.Second))
	}
	o.halt(hosts...)
	for _, h := range hosts {
		h.slip = nil
	}
}
