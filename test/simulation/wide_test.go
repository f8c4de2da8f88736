package simulation

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/chainends"
	"distributed-counter/processor/window"
)

// killedWhileChainsLag is the story of a processor that dies after sparse commits. The judge reports any gap.
func killedWhileChainsLag() story {
	p := quiet()
	p.widen()
	return story{
		plan: p,
		script: func(w *world) {
			w.start(1)
			for _, video := range []string{"cat", "dog", "cat", "eel"} {
				w.crowd.post(video)
				time.Sleep(300 * time.Millisecond)
			}
			w.hosts[0].kill(restart{store: keepStores})
			w.until(20 * time.Second)
			w.start(1)
			w.crowd.post("dog")
		},
	}
}

func lagsBecome(value []byte) func(w *world) func(*life, *frame) {
	return func(w *world) func(*life, *frame) {
		return func(_ *life, f *frame) {
			w.rewrite(f, func(batch []*written) (changed bool) {
				for _, r := range batch {
					if r.topic == w.topics.Positions && string(r.key) == window.ResumeKey && len(r.value) > 0 {
						r.value, changed = value, true
					}
				}
				return changed
			})
		}
	}
}

// In this mutant, a successor resumes each chain at the place of the position.
func TestMutationChainsResumeAtThePosition(t *testing.T) {
	t.Parallel()
	mutant{
		story:  killedWhileChainsLag(),
		sign:   "likes are missing or repeated",
		mutate: lagsBecome(chainends.Append(nil, make([]int64, wide))),
	}.run(t)
}

// A successor that cannot read the lags sees only a request to resume, and must leave no gap either.
func TestSuccessorThatCannotReadLags(t *testing.T) {
	t.Parallel()
	s := killedWhileChainsLag()
	script := s.script
	s.script = func(w *world) {
		w.mutate = lagsBecome([]byte("unknown"))(w)
		script(w)
	}
	s.run(t)
}

// After SIGTERM and after a rebalance, the successor goes on where each chain ends, and so the counts stay exact.
func TestCleanHandOverWhileChainsLag(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ latency, likeEvery time.Duration }{
		"quiet":         {0, 0},
		"quiet and far": {20 * time.Millisecond, 0},
		"busy":          {5 * time.Millisecond, 70 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			p := quiet()
			p.widen()
			p.hosts, p.ingestionPartitions, p.pane, p.latency = 2, 4, 30*time.Second, tt.latency
			story{plan: p, script: func(w *world) { handOverTwice(w, tt.likeEvery) }}.run(t)
		})
	}
}

// handOverTwice lets a second processor join, and then stops the first. Chains lag before both events.
func handOverTwice(w *world, likeEvery time.Duration) {
	like := func() {
		for p := range w.plan.ingestionPartitions {
			w.crowd.put(int32(p), "cat", time.Now())
		}
	}
	for i, h := range w.hosts {
		h.peerAddr = fmt.Sprintf("localhost:%d", 9301+i) // a processor without peers stops its tasks before it leaves
	}
	keepAll := kfake.Fault{Keys: []kmsg.Key{kmsg.DeleteRecords}, Err: kerr.PolicyViolation, Count: -1}
	defer w.cluster.Fault(keepAll).Remove() // an observer needs all records of its topic
	w.start(1)
	network := []kgo.Opt{kgo.Dialer(w.net.DialContext)}
	positions := observe(network, w.cluster.ListenAddrs(), []string{w.topics.Positions})
	defer positions.close()
	like() // the first like brings a leader epoch, and so levels the chains
	time.Sleep(time.Second)
	ctx, stopLikes := context.WithCancel(context.Background())
	w.crowd.busy.Go(func() {
		for likeEvery > 0 && sleep(ctx, likeEvery) {
			like()
		}
	})
	for _, change := range []func(){func() { w.hosts[1].start() }, w.hosts[0].stop} {
		like()
		time.Sleep(time.Second)
		change()
		time.Sleep(6 * time.Second)
	}
	stopLikes()

	handOvers := 0
	for p := range int32(w.plan.ingestionPartitions) {
		lagged := false
		for _, r := range positions.snapshot().read(topicPartition{w.topics.Positions, p}) {
			key := string(r.Key)
			if key == window.BarrierKey && lagged {
				handOvers++
			}
			lagged = lagged || key == window.ResumeKey
		}
	}
	if want := w.plan.ingestionPartitions; handOvers < want {
		w.addViolation("%d hand-overs followed a sparse commit, want at least %d", handOvers, want)
	}
}
