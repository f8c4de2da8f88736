//go:build unix

package chaos_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

// tasks follows the work of all tasks without a proxy: when each has committed, and where each runs.
type tasks struct {
	mu      sync.Mutex             // guards the rest
	commits map[string][]time.Time // by "topic/partition" of the task's output
	totals  map[string]int64       // by video, from the running counts
	hosts   map[string]string      // by "topic/partition" of the task's input; a task keeps its last host while it has none
	moves   int
}

// allTasks is the number of tasks of the three stages.
const allTasks = 3 * partitions

func (w *world) followTasks() *tasks {
	w.Helper()
	s := &tasks{commits: make(map[string][]time.Time), totals: make(map[string]int64), hosts: make(map[string]string)}
	topics := judge.DefaultTopics().WithViewers()
	cl, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(w.broker.client, ",")...),
		kgo.ConsumeTopics(topics.Positions, topics.Live, topics.Pairs), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.MetadataMinAge(250*time.Millisecond), kgo.MetadataMaxAge(time.Second))
	if err != nil {
		w.Fatal(err)
	}
	var following sync.WaitGroup
	w.Cleanup(func() { following.Wait(); cl.Close() })
	following.Go(func() {
		for w.Context().Err() == nil {
			cl.PollFetches(w.Context()).EachRecord(func(r *kgo.Record) { s.note(r, r.Topic == topics.Live) })
		}
	})
	following.Go(func() {
		for ; w.Context().Err() == nil; time.Sleep(200 * time.Millisecond) {
			ctx, cancel := context.WithTimeout(w.Context(), time.Second)
			groups, _ := w.admin.DescribeGroups(ctx) // some do not answer while a broker is away
			cancel()
			s.place(groups)
		}
	})
	return s
}

func (s *tasks) note(r *kgo.Record, live bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	task := fmt.Sprintf("%s/%d", r.Topic, r.Partition)
	s.commits[task] = append(s.commits[task], r.Timestamp)
	var count struct{ Total int64 }
	if live && json.Unmarshal(r.Value, &count) == nil {
		s.totals[string(r.Key)] = count.Total
	}
}

func (s *tasks) place(groups kadm.DescribedGroups) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range groups {
		for _, m := range g.Members {
			assigned, ok := m.Assigned.AsConsumer()
			for i := 0; ok && i < len(assigned.Topics); i++ {
				for _, p := range assigned.Topics[i].Partitions {
					task, at := fmt.Sprintf("%s/%d", assigned.Topics[i].Topic, p), strings.TrimPrefix(m.ClientHost, "/")
					if s.hosts[task] != at {
						s.hosts[task], s.moves = at, s.moves+1
					}
				}
			}
		}
	}
}

// on returns how many tasks a host has.
func (s *tasks) on(h host) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.hosts {
		if at == h.ip() {
			n++
		}
	}
	return n
}

// moved returns how often a task has changed its host so far.
func (s *tasks) moved() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.moves
}

func (s *tasks) total(video string) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.totals[video]
}

// workAfter reports whether every task has committed something that it wrote after t.
func (s *tasks) workAfter(t time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, times := range s.commits {
		if !times[len(times)-1].After(t) {
			return false
		}
	}
	return len(s.commits) == allTasks
}

// standstill returns the longest time after t between two commits of one task. Under load, that is how long some
// running counts stood still.
func (s *tasks) standstill(t time.Time) (longest time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, times := range s.commits {
		for i := len(times) - 1; i > 0 && times[i].After(t); i-- {
			longest = max(longest, times[i].Sub(times[i-1]))
		}
	}
	return longest
}
