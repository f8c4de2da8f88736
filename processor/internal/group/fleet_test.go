package group

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"distributed-counter/internal/testing/race"
)

// fleet simulates several processes in a group, under fake time. It also acts as the
// group's coordinator. A process that is removed although it is alive joins again.
type fleet struct {
	t     *testing.T
	net   *network
	peers map[string]*Peers // by name; the map does not change after the first assignment

	mu      sync.Mutex // guards the rest
	members []Member
	joins   int
	removed []removal
}

type removal struct {
	by, name string
	at       time.Duration
}

func newFleet(t *testing.T, names ...string) *fleet {
	f := &fleet{t: t, net: newNetwork(), peers: make(map[string]*Peers)}
	for _, name := range names {
		p := newPeers(Config{Network: &place{f.net, name}, Log: slog.New(&removals{f, name}), Metrics: NewMetrics(nil)})
		p.Join("likes")
		f.peers[name] = p
		p.serve(f.net.listen(name), name)
		f.join(name)
	}
	f.assign()
	time.Sleep(2 * redialInterval) // until all are connected
	return f
}

// join makes a process a member, under a new member id.
func (f *fleet) join(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.joins++
	f.members = append(f.members, Member{fmt.Sprintf("%s-%d", name, f.joins), f.peers[name].id, name})
	slices.SortFunc(f.members, byID)
}

func (f *fleet) assign() {
	f.mu.Lock()
	members, peers := slices.Clone(f.members), f.peers
	f.mu.Unlock()
	for _, p := range peers {
		p.update("likes", neighbors(members, p.id))
	}
}

// close ends everything: no goroutine may outlive the synctest bubble.
func (f *fleet) close() {
	f.net.mu.Lock()
	clear(f.net.lost)
	f.net.mu.Unlock()
	for name, p := range f.peers {
		f.net.kill(name)
		p.Close()
	}
	time.Sleep(time.Second)
}

// remove removes a member at the request of another process.
func (f *fleet) remove(by, memberID string) {
	f.mu.Lock()
	at := slices.IndexFunc(f.members, func(m Member) bool { return m.MemberID == memberID })
	if at < 0 {
		f.mu.Unlock()
		return
	}
	name := f.members[at].Addr
	f.members = slices.Delete(f.members, at, at+1)
	f.removed = append(f.removed, removal{by, name, time.Duration(time.Now().UnixNano())})
	f.mu.Unlock()
	f.assign()
	f.net.mu.Lock()
	alive := f.net.listeners[name] != nil
	f.net.mu.Unlock()
	if alive {
		time.Sleep(600 * time.Millisecond) // until its next heartbeat to Kafka
		f.join(name)
		f.assign()
	}
}

// after waits for d, and returns the names of the processes that were removed
// meanwhile. It logs which process removed each of them.
func (f *fleet) after(d time.Duration) []string {
	began := time.Duration(time.Now().UnixNano())
	time.Sleep(d)
	synctest.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []string
	for _, r := range f.removed {
		if r.at >= began { // a removal can follow its cause at once, even before this call
			f.t.Logf("%s removed %s after %v", r.by, r.name, r.at-began)
			all = append(all, r.name)
		}
	}
	return all
}

// removals is the log handler of a process. When the process logs that it removes a member,
// the handler makes the fleet carry out that removal.
type removals struct {
	f    *fleet
	name string
}

func (*removals) Enabled(context.Context, slog.Level) bool { return true }
func (r *removals) WithAttrs([]slog.Attr) slog.Handler     { return r }
func (r *removals) WithGroup(string) slog.Handler          { return r }
func (r *removals) Handle(_ context.Context, record slog.Record) error {
	record.Attrs(func(a slog.Attr) bool {
		if a.Key == "member" {
			go r.f.remove(r.name, a.Value.String())
		}
		return true
	})
	return nil
}

func TestDeadProcessesAreRemoved(t *testing.T) {
	for _, tt := range []struct {
		name   string
		fleet  string // each letter is the name of a process
		happen func(f *fleet)
		within time.Duration
		want   []string // the processes that are removed, in any order
	}{
		{"one of three is killed", "abc", func(f *fleet) { f.net.kill("a") }, 10 * time.Millisecond, []string{"a"}},
		{"one of two is killed", "ab", func(f *fleet) { f.net.kill("a") }, 10 * time.Millisecond, []string{"a"}},
		{"two of three are killed", "abc", func(f *fleet) { f.net.kill("a"); f.net.kill("b") }, 3 * time.Second, []string{"a", "b"}},
		{"the host of one of three is gone", "abc", func(f *fleet) { f.net.cut(true, "a", "b"); f.net.cut(true, "a", "c") }, 2 * time.Second, []string{"a"}},
		{"nothing happens", "abc", func(*fleet) {}, 5 * time.Minute, nil},
		{"the network is slow", "abc", func(f *fleet) { f.net.setDelay(300 * time.Millisecond) }, 5 * time.Minute, nil},
		{"in a group of two, the members cannot reach each other", "ab",
			func(f *fleet) { f.net.cut(true, "a", "b") }, 5 * time.Minute, nil},
		{"one leaves", "abc", func(f *fleet) { go f.peers["a"].Close() }, 5 * time.Minute, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				names := make([]string, len(tt.fleet))
				for i := range names {
					names[i] = tt.fleet[i : i+1]
				}
				f := newFleet(t, names...)
				defer f.close()
				tt.happen(f)
				got := f.after(tt.within)
				slices.Sort(got)
				if !slices.Equal(got, tt.want) {
					t.Errorf("removed within %v: %q, want %q", tt.within, got, tt.want)
				}
			})
		})
	}
}

// On a bad network, processes suspect others that are alive. But few are removed. For a while
// after a removed process has come back, a second removal requires more signs of death than the
// first one did. The process that asked for the first removal applies this stricter rule to all its peers.
func TestFalseSuspicionsAreFew(t *testing.T) {
	race.SkipShort(t)
	for _, tt := range []struct {
		name   string
		happen func(f *fleet)
		most   int // removals within three minutes
	}{
		{"a connection breaks in one direction", func(f *fleet) { f.net.lose(true, "a", "b") }, 2},
		{"a connection breaks", func(f *fleet) { f.net.cut(true, "a", "b") }, 2},
		{"a connection flaps", func(f *fleet) {
			go func() {
				for range 36 {
					f.net.cut(true, "a", "b")
					time.Sleep(3 * time.Second)
					f.net.cut(false, "a", "b")
					time.Sleep(2 * time.Second)
				}
			}()
		}, 8},
		{"all are cut off from each other", func(f *fleet) {
			for _, a := range "abcde" {
				for _, b := range "abcde" {
					f.net.lose(true, string(a), string(b))
				}
			}
		}, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFleet(t, "a", "b", "c", "d", "e")
				defer f.close()
				tt.happen(f)
				if got := f.after(3 * time.Minute); len(got) > tt.most {
					t.Errorf("removed within three minutes: %q, want at most %d", got, tt.most)
				}
			})
		})
	}
}

// A process that loses most of its peers is probably cut off itself, so it must not
// remove those peers one by one.
func TestProcessThatIsCutOffRemovesNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, "a", "b", "c", "d", "e")
		defer f.close()
		for _, other := range []string{"b", "c", "d", "e"} {
			f.net.cut(true, "a", other)
		}
		f.after(time.Minute)
		for _, r := range f.removed {
			if r.by == "a" {
				t.Errorf("process a, which is cut off, removed process %s", r.name)
			}
		}
		if len(f.removed) == 0 {
			t.Error("no process removed process a, which is cut off")
		}
	})
}
