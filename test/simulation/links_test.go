package simulation

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// threeBrokers returns the plan of a quiet world with three brokers and three processors, which have a task of
// each stage.
func threeBrokers() plan {
	p := quiet()
	p.hosts, p.ingestionPartitions, p.repartitionPartitions, p.standbys = 3, 3, 3, 1
	p.pane, p.latency, p.moveEvery = time.Second, time.Millisecond, time.Hour
	return p
}

// linkStory runs a script while each partition gets likes, and sees where the tasks are.
type linkStory struct {
	*world
	mu     sync.Mutex
	owners map[string]string // client ids by task; a task keeps its last owner while it has none
	moves  int
}

func runLinkStory(t *testing.T, within time.Duration, script func(s *linkStory)) {
	t.Parallel()
	story{
		plan: threeBrokers(),
		script: func(w *world) {
			s := &linkStory{world: w, owners: make(map[string]string)}
			w.start(3)
			w.until(25 * time.Second)
			rng := w.rand("leaders", 0)
			for p := range int32(3) { // each broker then leads a partition that tasks write
				for w.cluster.LeaderFor(w.topics.Repartition, p) != p {
					w.elect(topicPartition{w.topics.Repartition, p}, rng)
				}
			}
			cl := w.client()
			defer cl.Close()
			s.look(kadm.NewClient(cl))
			s.moves = 0
			done := make(chan struct{})
			go func() { defer close(done); time.Sleep(2 * time.Second); script(s) }()
			for i := 0; ; i++ {
				select {
				case <-done:
					return
				case <-time.After(250 * time.Millisecond):
					w.crowd.put(int32(i%3), fmt.Sprint("video-", i), time.Now())
					s.look(kadm.NewClient(cl))
				}
			}
		},
		check: func(t *testing.T, w *world) {
			sent, longest := make(map[string]time.Time), time.Duration(0) // each video gets one like
			topics := w.observer.snapshot()
			for _, r := range topics.topic(w.topics.Ingestion) {
				sent[string(r.Value)] = r.settled
			}
			for _, r := range topics.topic(w.topics.Live) {
				if at, first := sent[string(r.Key)]; first {
					longest = max(longest, r.settled.Sub(at))
					delete(sent, string(r.Key))
				}
			}
			if t.Logf("the longest delay: %v", longest); longest > within || len(sent) > 0 {
				t.Errorf("want every like in a running count within %v; %d are in none", within, len(sent))
			}
		},
	}.run(t)
}

func (s *linkStory) look(admin *kadm.Client) {
	groups, _ := admin.DescribeGroups(context.Background(), s.cfg.Group, s.cfg.Group+"-count")
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range groups {
		for _, m := range g.Members {
			assigned, ok := m.Assigned.AsConsumer()
			for i := 0; ok && i < len(assigned.Topics); i++ {
				for _, p := range assigned.Topics[i].Partitions {
					if task := fmt.Sprint(g.Group, p); s.owners[task] != m.ClientID {
						s.owners[task], s.moves = m.ClientID, s.moves+1
					}
				}
			}
		}
	}
}

// expect checks how many tasks the first processor has, and how often tasks have moved so far.
func (s *linkStory) expect(when string, tasks, moves int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	has := 0
	for _, client := range s.owners {
		if strings.Contains(client, "-p1-") {
			has++
		}
	}
	if has != tasks || s.moves != moves {
		s.addViolation("%s, p1 has %d tasks after %d moves, want %d after %d", when, has, s.moves, tasks, moves)
	}
}

// Whichever broker a processor cannot reach, the others take over within ten seconds and stay ready. The processor
// names the broker, and takes its share again when the link has healed.
func TestCutLink(t *testing.T) {
	for broker := range 3 {
		t.Run(fmt.Sprint("broker ", broker), func(t *testing.T) {
			runLinkStory(t, 10*time.Second, func(s *linkStory) {
				var cut sync.WaitGroup
				cut.Go(func() { s.cutLink(s.hosts[0].life(), broker, 40*time.Second) })
				time.Sleep(10 * time.Second)
				for range 29 {
					want := fmt.Sprintf("cannot reach broker %d", broker)
					if all := s.troubles(); len(all) != 1 || !strings.HasPrefix(all[0], "p1 ") || !strings.Contains(all[0], want) {
						s.addViolation("not ready: %q, want only p1, with %q", all, want)
					}
					time.Sleep(time.Second)
				}
				s.expect("while the link is cut", 0, 2)
				cut.Wait()
				time.Sleep(35 * time.Second)
				s.expect("after the link has healed", 2, 4)
			})
		})
	}
}

// A link that keeps failing gets no task back. After a relapse, it must hold for longer.
func TestFlappingLink(t *testing.T) {
	runLinkStory(t, 10*time.Second, func(s *linkStory) {
		s.cutLink(s.hosts[0].life(), 0, 12*time.Second)
		for _, held := range []time.Duration{2 * time.Second, 8 * time.Second, 12 * time.Second} {
			time.Sleep(held)
			s.cutLink(s.hosts[0].life(), 0, 4*time.Second)
		}
		s.expect("while the link flaps", 0, 2)
		time.Sleep(30 * time.Second)
		s.expect("after the link has held", 2, 4)
		s.cutLink(s.hosts[0].life(), 0, 12*time.Second)
		time.Sleep(27 * time.Second)
		s.expect("after a relapse", 0, 6)
	})
}

// If a broker fails for everybody, no task moves, although the processors notice its failure and its return one after
// the other. The failure is shorter than a session, since the simulated broker would end those meanwhile.
func TestBrokerFailsForEverybody(t *testing.T) {
	for broker := range 3 {
		t.Run(fmt.Sprint("broker ", broker), func(t *testing.T) {
			runLinkStory(t, 10*time.Second, func(s *linkStory) {
				var cuts sync.WaitGroup
				for i, l := range s.running() {
					cuts.Go(func() { s.cutLink(l, broker, 4200*time.Millisecond+time.Duration(i)*100*time.Millisecond) })
					time.Sleep(200 * time.Millisecond)
				}
				cuts.Wait()
				time.Sleep(35 * time.Second)
				s.expect("after the broker's return", 2, 0)
			})
		})
	}
}
