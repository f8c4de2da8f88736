package fleet_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

// clicks counts likes by the start of their pane, in Unix seconds.
type clicks map[int64]int64

// outage lets anonymous likes and those of viewers arrive in several panes, while no processor runs for an hour.
func (s *pairSite) outage() clicks {
	stop := s.start()
	time.Sleep(10 * time.Second)
	stop()
	sent := make(clicks)
	for i := range 6 {
		time.Sleep(time.Until(time.Now().Truncate(s.Cfg.Pane).Add(s.Cfg.Pane)))
		sent[time.Now().Unix()] = 20 + 30
		s.anonymous("dog", 20)
		s.click(pairs.Like, fmt.Sprint("cat", i), 30, 2)
		time.Sleep(10 * time.Minute)
	}
	return sent
}

// stallViewer keeps VIEWER from committing, until the fault is removed.
func (s *pairSite) stallViewer() (remove func()) {
	return s.Kafka.Fault(kfake.Fault{
		Keys: []kmsg.Key{kmsg.Produce}, Topic: s.Cfg.Viewers.Pairs, Err: kerr.TopicAuthorizationFailed, Count: -1,
	}).Remove
}

// finalsByPane adds up the final counts of single panes.
func (s *pairSite) finalsByPane() clicks {
	cl := s.Kafka.Client(kgo.ConsumeTopics(s.Cfg.Topics.Aggregations[0]), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kafkatest.ShortFetches())
	defer cl.Close()
	got := make(clicks)
	kafkatest.Poll(s.T, cl, 2*time.Second, func(r *kgo.Record) {
		f, err := record.ParseFinal(r.Value)
		s.Must(err)
		got[f.Start.Unix()] += int64(f.Count)
	})
	return got
}

// VIEWER begins later than PARTITION, which has long read the anonymous likes of the outage by then.
func TestViewersLikesKeepTheirPanesInAnOutage(t *testing.T) {
	race.SkipSlow(t)
	for _, restarts := range []bool{false, true} {
		t.Run(fmt.Sprint("restart=", restarts), func(t *testing.T) {
			inPairSite(t, func(s *pairSite) {
				sent, goOn := s.outage(), s.stallViewer()
				stop := s.start()
				time.Sleep(20 * time.Second)
				if restarts {
					stop()
					stop = s.start()
					time.Sleep(10 * time.Second)
				}
				defer stop()
				if !s.warns("final counts wait for a backlog of viewers' likes") {
					s.Error("the status does not explain the wait")
				}
				goOn()
				time.Sleep(20 * time.Second)
				if got := s.finalsByPane(); !maps.Equal(got, sent) {
					s.Errorf("the panes have %v, want %v", got, sent)
				}
				s.check()
				s.recount()
				s.wantStatus(0, 0, "")
			})
		})
	}
}

// Final counts go on without VIEWER. The viewers' likes are then late, but exact.
func TestHoldGivesUp(t *testing.T) {
	race.SkipSlow(t)
	for name, tc := range map[string]struct {
		memory, restarts int
		within           time.Duration
	}{
		"VIEWER stands still":                 {0, 0, 5*time.Minute + 20*time.Second},
		"the processor restarts every minute": {0, 5, 50 * time.Second},
		// Only one partition has many likes, and the others must not keep its panes open.
		"the open panes fill the memory": {1 << 10, 0, 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inPairSite(t, func(s *pairSite) {
				s.Cfg.Memory.Videos = tc.memory
				sent, goOn := s.outage(), s.stallViewer()
				for i := range 200 {
					video := fmt.Sprint("owl", i)
					s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(video)})
					s.want[video]++
				}
				for range tc.restarts {
					stop := s.start()
					time.Sleep(time.Minute)
					stop()
				}
				defer s.start()()
				time.Sleep(tc.within)
				got := s.finalsByPane()
				for pane := range sent {
					if got[pane] != 20 {
						s.Errorf("the pane from %d has %d likes, want the 20 anonymous ones", pane, got[pane])
					}
				}
				goOn()
				time.Sleep(20 * time.Second)
				s.check()
				s.recount()
			})
		})
	}
}

// Neither a restart of a running fleet, nor an outage without clicks, makes final counts depend on VIEWER.
func TestNoHoldWithoutABacklogOfIntents(t *testing.T) {
	race.SkipSlow(t)
	for name, tc := range map[string]struct {
		away   time.Duration
		clicks int
	}{"a restart": {15 * time.Second, 30}, "no clicks": {time.Hour, 0}} {
		t.Run(name, func(t *testing.T) {
			inPairSite(t, func(s *pairSite) {
				stop := s.start()
				s.click(pairs.Like, "owl", 5, 2)
				time.Sleep(10 * time.Second)
				stop()
				s.click(pairs.Like, "cat", tc.clicks, 2)
				s.anonymous("dog", 20)
				pane, goOn := time.Now().Truncate(s.Cfg.Pane).Unix(), s.stallViewer()
				time.Sleep(tc.away)
				defer s.start()()
				time.Sleep(5 * time.Second)
				if got := s.finalsByPane()[pane]; got != 20 {
					s.Errorf("%d of 20 anonymous likes are final", got)
				}
				goOn()
			})
		})
	}
}
