package main

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// finds checks that a command exits with 1 at once, and prints a text.
func (s *site) finds(command, text string) {
	s.Helper()
	if status, printed := s.execute(command); status != exitFinding || !strings.Contains(printed, text) {
		s.Errorf("counter %s: status %d, want %d and %q: %s", command, status, exitFinding, text, printed)
	}
}

// onlyProblem checks that "counter status" reports one problem, which contains a text.
func (s *site) onlyProblem(text string) {
	s.Helper()
	var st status.Status
	status, printed := s.execute("status -o json")
	s.Must(json.Unmarshal([]byte(printed), &st))
	if status != exitFinding || len(st.Problems) != 1 || !strings.Contains(st.Problems[0].What, text) {
		s.Errorf("status %d with the problems %+v, want only %q", status, st.Problems, text)
	}
}

// A record of a later version stops the processors at their next start, and no command says OK.
func TestUnreadableStateIsNotOK(t *testing.T) {
	race.SkipSlow(t)
	for name, topic := range map[string]func(*site) string{
		"changelog":   func(s *site) string { return s.topics.Changelog },
		"positions":   func(s *site) string { return s.topics.Positions },
		"repartition": func(s *site) string { return s.topics.Repartition },
	} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(s *site) {
				s.stop()
				for p := range int32(3) {
					s.Produce(&kgo.Record{Topic: topic(s), Partition: p, Key: []byte(window.PositionKey), Value: []byte{7, 0, 0}})
				}
				s.start()
				s.onlyProblem("version 7")
				s.finds("inspect cat", "NOT COUNTING")
			})
		})
	}
}

func TestCopyIsNotOK(t *testing.T) {
	inSite(t, func(s *site) {
		s.copyTopics()
		s.onlyProblem("is a copy of another topic")
	})
}

// Dead letters are logged once a minute, and are a problem for ten minutes.
func TestDeadLettersAreNotOK(t *testing.T) {
	inSite(t, func(s *site) {
		for range 5 {
			s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat\r")})
			time.Sleep(time.Second)
		}
		time.Sleep(2 * time.Second)
		s.onlyProblem("U+000D")
		s.finds("status", `partition 0, offset 11, begins with "cat\r"`)
		s.finds("status", "remove the carriage returns")
		if log := s.log.All(); strings.Count(log, "becomes a dead letter") != 1 || !strings.Contains(log, "U+000D") {
			t.Error("want one log line about dead letters, with the reason")
		}
		s.works("inspect cat")
		s.stop()
		time.Sleep(10 * time.Minute)
		s.onlyProblem("no processor is running")
	})
}

// A mistyped id is no success, however often it is tried. An erased video stays known.
func TestUnknownVideoIsNotOK(t *testing.T) {
	inSite(t, func(s *site) {
		s.likeDog()
		const unknown = `no likes of "Cat" have been counted`
		s.finds("erase Cat dog", "erased 1 video "+unknown)
		s.finds("erase Cat", "erased 0 videos "+unknown)
		s.finds("inspect Cat", unknown)
		s.works("erase dog")
		s.works("inspect dog")
	})
}

func TestKeyInTwoPartitionsIsNotExact(t *testing.T) {
	inSite(t, func(s *site) {
		for _, p := range []int32{0, 1, 1} {
			s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Partition: p, Value: []byte("dog"),
				Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("k")}}})
			time.Sleep(3 * time.Second)
		}
		s.finds("audit", "1 finding dog: 1 like was counted again")
	})
}

// While one of two processors has a full disk, the other counts all videos. Afterwards they share them again.
func TestFullDiskStopsNoCounting(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		s.stop()
		var free [2]atomic.Uint64
		for i := range free {
			free[i].Store(2 << 20)
			cfg := s.processor()
			guard := state.NewGuard(state.GuardConfig{Reserve: 1 << 20, Metrics: prometheus.NewRegistry(), Log: cfg.Log,
				Free: func(string) (uint64, error) { return free[i].Load(), nil }})
			cfg.Stores, cfg.Standbys, cfg.Member = guard.Stores(cfg.Stores), 1, strconv.Itoa(i)
			cfg.Space = guard.Err
			s.launch(cfg)
		}
		leads := func(want ...int) {
			t.Helper()
			time.Sleep(20 * time.Second)
			var st status.Status
			s.Must(json.Unmarshal([]byte(s.works("status -o json")), &st))
			var got []int
			for _, p := range st.Processors {
				got = append(got, len(p.Count))
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Fatalf("the processors lead %v partitions of COUNT, want %v", got, want)
			}
		}
		leads(1, 2)
		free[0].Store(0)
		leads(0, 3)
		s.recount()
		free[0].Store(2 << 20)
		leads(1, 2)
	})
}
