//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/test/chaos/judge"
	"distributed-counter/test/chaos/proxy"
)

// pickOwner returns a random processor with an open window, that is, a processor that
// leads a COUNT partition with unpublished likes.
func (w *world) pickOwner() *processor {
	w.Helper()
	return w.pick("a processor owns an open window", func(p *processor) bool { return p.openWindows() > 0 })
}

// pick returns a random processor that satisfies the predicate. It waits until there is
// such a processor. If there is none in time, the test fails with the given description.
func (w *world) pick(what string, suits func(*processor) bool) *processor {
	w.Helper()
	w.checkLoad()
	w.checkProcesses()
	var chosen *processor
	eventually(w.T, 30*time.Second, what, func() bool {
		var able []*processor
		for _, p := range w.processors {
			if suits(p) {
				able = append(able, p)
			}
		}
		if len(able) > 0 {
			chosen = able[w.random.IntN(len(able))]
		}
		return chosen != nil
	})
	return chosen
}

func (p *processor) openWindows() (open int) {
	for _, partition := range p.leads(countID) {
		open += p.w.watch.Open(partition)
	}
	return open
}

// String describes a processor and what it leads.
func (p *processor) String() string {
	return fmt.Sprintf("processor-%d, which leads PARTITION %v and COUNT %v with %d open windows", p.n, p.leads(partitionID), p.leads(countID), p.openWindows())
}

// What happens to the store of a killed processor.
const (
	kept = iota
	deleted
	damaged
)

// kill sends SIGKILL to a processor that has an open window. It keeps, deletes
// or damages the store of that processor, and starts the processor again.
func (w *world) kill(store int) {
	w.Helper()
	w.killAndRestart(w.pickOwner(), store)
}

func (w *world) killAndRestart(p *processor, store int) {
	w.Helper()
	w.Logf("kill -9 of %v; its store is %s", p, [...]string{"kept", "deleted", "damaged"}[store])
	w.interrupt("kill -9", p)
	p.process.kill()
	switch store {
	case deleted:
		p.deleteFolder()
	case damaged:
		w.damage(p)
	}
	w.pause(100*time.Millisecond, 2*time.Second)
	p.start()
}

func (p *processor) deleteFolder() {
	p.w.Helper()
	if err := os.RemoveAll(p.data); err != nil {
		p.w.Fatal(err)
	}
}

// killAPI kills the API and starts it again. The load generator repeats the likes that
// got no answer.
func (w *world) killAPI() {
	w.Helper()
	w.Log("kill -9 of the API")
	w.api.kill()
	w.pause(100*time.Millisecond, 2*time.Second)
	w.startAPI()
}

// damage overwrites bytes in the middle of every file of a processor's stores.
func (w *world) damage(p *processor) {
	w.Helper()
	files, err := filepath.Glob(filepath.Join(p.data, "count-*", "*"))
	if err != nil || len(files) == 0 {
		w.Fatalf("there is no store to damage in %s: %v", p.data, err)
	}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			w.Fatal(err)
		}
		for i := len(b) / 3; i < 2*len(b)/3; i++ {
			b[i] ^= 0x55
		}
		if err := os.WriteFile(name, b, 0o644); err != nil {
			w.Fatal(err)
		}
	}
}

// stopOne stops a processor with SIGTERM and starts it again.
func (w *world) stopOne() {
	w.Helper()
	p := w.pickOwner()
	w.Logf("SIGTERM to %v", p)
	w.interrupt("SIGTERM", p)
	began := time.Now()
	if err := p.terminate(15 * time.Second); err != nil {
		w.Errorf("after SIGTERM processor-%d ended with %v\n%s", p.n, err, p.tail(20))
	}
	w.Logf("the processor ended %v after SIGTERM", time.Since(began).Round(time.Millisecond))
	w.pause(time.Second, 2*time.Second)
	p.start()
}

// zombie freezes a processor in the middle of a publication.
func (w *world) zombie() {
	w.Helper()
	w.freeze(w.pickOwner(), aPublication)
}

// freeze stops a processor while the commit request of a matching transaction is still under way. Once other
// processors own all its partitions, freeze lets the commit reach the broker, and then lets the processor run again.
func (w *world) freeze(p *processor, at proxy.Fault) {
	w.Helper()
	at.Kind, at.Client = proxy.Hold, p.member()
	before := w.broker.network.Late()
	f := w.broker.network.Inflict(at)
	defer w.broker.network.Remove(f)
	if !w.awaitFault(f) {
		return
	}
	time.Sleep(200 * time.Millisecond) // meanwhile the processor's other tasks go on working
	w.Logf("SIGSTOP to %v; it is committing with the transactional id %s", p, f.Hit())
	w.interrupt("SIGSTOP", p)
	p.signal(syscall.SIGSTOP)
	eventually(w.T, 40*time.Second, "other processors own all partitions of the one that hangs", func() bool {
		return len(p.leads(partitionID))+len(p.leads(countID))+len(p.leads(viewerID)) == 0
	})
	w.pause(time.Second, 2*time.Second)
	w.Logf("delivering the frozen processor's commit to the broker, and then sending SIGCONT to the processor")
	f.Release()
	select {
	case <-f.Ended():
	case <-time.After(10 * time.Second):
		w.Error("the zombie's commit was not answered")
	}
	p.signal(syscall.SIGCONT)
	w.pause(2*time.Second, 3*time.Second)
	after := w.broker.network.Late()
	w.Logf("the zombie sent %d writes after it was fenced; the broker accepted %d",
		after.Sent-before.Sent, len(after.Accepted))
	if !w.mutant && after.Sent == before.Sent {
		w.Error("the zombie sent no write after it was fenced, so this run proves nothing")
	}
}

// suspect removes a running processor from its groups, as a peer does when it believes that the processor
// is dead. Other processors take over the partitions, and the removed processor joins again.
func (w *world) suspect() {
	w.Helper()
	// A processor that was removed just now may take a second to join again.
	eventually(w.T, 30*time.Second, "all processors are members of both groups", func() bool {
		return !slices.ContainsFunc(w.processors, func(p *processor) bool { return p.running() && len(p.memberships()) != 2 })
	})
	p := w.pickOwner()
	members := p.memberships()
	if len(members) != 2 {
		w.Errorf("the processor's group memberships are %v, want one in each of 2 groups", members)
	}
	w.Logf("wrongly declaring this processor dead: %v", p)
	w.interrupt("removal", p)
	for _, m := range members {
		member := kmsg.NewLeaveGroupRequestMember()
		member.MemberID = m.id
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Group, req.Members = m.group, append(req.Members, member)
		if _, err := req.RequestWith(w.Context(), w.client); err != nil {
			w.Fatalf("remove %s from group %s: %v", m.id, m.group, err)
		}
	}
}

// awaitFault waits until a fault has struck a transaction, and reports whether that happened in time.
// A timeout fails the test unless the programs are a mutant, since a mutant may never begin a transaction
// that the fault matches.
func (w *world) awaitFault(f *proxy.Fault) bool {
	w.Helper()
	select {
	case <-f.Struck():
		return true
	case <-time.After(30 * time.Second):
		if !w.mutant {
			w.Fatalf("within 30 s, no transaction had %q in its transactional id and %q in its client id",
				f.ID, f.Client)
		}
		return false
	}
}

// loseCommits keeps two tasks from learning whether their commits succeeded. One commit never
// reaches the broker. The other commit arrives, but its answer is lost.
func (w *world) loseCommits(lost, unheard proxy.Fault) {
	w.Helper()
	w.checkLoad()
	w.checkProcesses()
	lost.Kind, unheard.Kind = proxy.LoseRequest, proxy.LoseAnswer
	for _, f := range []*proxy.Fault{w.broker.network.Inflict(lost), w.broker.network.Inflict(unheard)} {
		if w.awaitFault(f) {
			defer func() {
				select {
				case <-f.Ended():
				case <-time.After(settleWithin):
					if !w.mutant {
						w.Errorf("transactional id %s lost a commit request or its answer, but was not fenced", f.Hit())
					}
				}
			}()
			w.Logf("%s of %s is lost", [...]string{"the commit", "the answer to the commit"}[f.Kind], f.Hit())
		}
	}
}

var (
	aPublication = proxy.Fault{ID: judge.DefaultTopics().Changelog, Finals: true}
	someSums     = proxy.Fault{ID: judge.DefaultTopics().Positions}
)

// restartBroker kills the broker with SIGKILL and starts it again.
func (w *world) restartBroker() {
	w.Helper()
	w.checkLoad()
	w.checkProcesses()
	w.Logf("kill -9 of the broker")
	w.broker.kill()
	w.broker.start()
}

// pause waits for a random time between two bounds.
func (w *world) pause(least, most time.Duration) {
	time.Sleep(least + time.Duration(w.random.Int64N(int64(most-least))))
}

// standstill is an interruption of the counts of some repartition partitions.
type standstill struct {
	what string
	from time.Time
	lost []int
}

// interrupt notes that the processor stops publishing counts now.
func (w *world) interrupt(what string, p *processor) {
	w.standstills = append(w.standstills, standstill{what, time.Now(), p.leads(countID)})
}

// reportStandstill logs, for each interruption, how long the counts of the interrupted processor's
// partitions stood still. It logs two durations: until the next final or running count
// was written, and until a reader saw that count.
func (w *world) reportStandstill() {
	w.Helper()
	var lines []string
	for _, s := range w.standstills {
		for _, partition := range s.lost {
			next, there := w.watch.After(partition, s.from)
			if !there {
				lines = append(lines, fmt.Sprintf("%-8s COUNT %d: no count was written afterwards", s.what, partition))
				continue
			}
			lines = append(lines, fmt.Sprintf("%-8s COUNT %d: next count written after %6d ms, seen after %6d ms", s.what, partition,
				next.Written.Sub(s.from).Milliseconds(), next.Seen.Sub(s.from).Milliseconds()))
		}
	}
	w.Logf("standstill:\n%s", strings.Join(lines, "\n"))
}
