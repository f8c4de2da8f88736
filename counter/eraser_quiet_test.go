package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/eraser"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

var deletions = flag.Duration("deletions", 0, "for how long TestDeletionsAreQuiet deletes videos, with the default times")

// quietSite is a site with an eraser, where dog gets a like each second.
type quietSite struct {
	pairSite
	metrics *prometheus.Registry // of the processor and the eraser
	dogs    func() int           // ends the likes of dog, and returns their number
}

// quietSetup describes a quiet site.
type quietSetup struct {
	environ  []string
	viewers  bool
	slowLink bool // between the eraser and Kafka
	slowDisk bool // of the processor
}

// onePartition puts all videos into the same task.
var onePartition = []string{"VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=1"}

func inQuietSite(t *testing.T, setup quietSetup, test func(quietSite)) {
	race.SkipSlow(t)
	underFakeTime(t, func(t *testing.T) {
		s := quietSite{pairSite: pairSite{newSite(t)}, metrics: prometheus.NewRegistry()}
		s.set(setup.environ...)
		s.startKafka()
		defer s.close()
		v, _, err := settings.Load(s.environ)
		s.Must(err)
		cfg := s.processor()
		cfg.Metrics, cfg.Viewers = s.metrics, v.Pairs()
		cfg.Viewers.On, cfg.Viewers.NeedsNoCredentials = setup.viewers, true
		if setup.slowDisk {
			cfg.Stores = slowStores{cfg.Stores}
		}
		s.launch(cfg)
		time.Sleep(5 * time.Second)

		dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := s.dial(ctx, network, addr)
			if err == nil && setup.slowLink {
				conn = slowConn{conn}
			}
			return conn, err
		}
		c := &console{err: &s.log, environ: s.environ, network: []kgo.Opt{kgo.Dialer(dial)}}
		s.Must(c.load())
		f, err := c.fleet()
		s.Must(err)
		defer f.Close()
		var running sync.WaitGroup
		defer running.Wait()
		ctx, stop := context.WithCancel(s.Context())
		defer stop()
		running.Go(func() {
			eraser.Run(ctx, f, eraser.Config{Log: s.logger(), Health: new(admin.Health).Check("eraser"), Metrics: s.metrics})
		})
		s.dogs = s.likeSteadily("dog")
		defer s.dogs()
		time.Sleep(10 * time.Second)
		test(s)
	})
}

// likeSteadily gives a video a like each second, until the returned function is called. That returns their number.
func (s *site) likeSteadily(video string) func() int {
	enough, sent := make(chan struct{}), make(chan int)
	go func() {
		for n := 1; ; n++ {
			s.likeEach(video)
			select {
			case <-time.After(time.Second):
			case <-enough:
				sent <- n
				return
			}
		}
	}()
	return sync.OnceValue(func() int {
		close(enough)
		return <-sent
	})
}

// metric returns the sum of a counter or a gauge over its labels.
func (s quietSite) metric(name string) (sum float64) {
	families, err := s.metrics.Gather()
	s.Must(err)
	for _, f := range families {
		for _, m := range f.Metric {
			if f.GetName() == name {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

// isQuiet checks the log, and what the alerts about processors are made of.
func (s quietSite) isQuiet() {
	s.Helper()
	if n := s.log.With("level=WARN") + s.log.With("level=ERROR"); n > 0 {
		s.Fatalf("the log has %d warnings", n)
	}
	for _, name := range []string{
		"likes_tasks_interrupted_total", "likes_held_up_tasks", "likes_late_total", "likes_passed_over_total",
	} {
		if got := s.metric(name); got != 0 {
			s.Fatalf("%s is %v", name, got)
		}
	}
}

// staysQuietUntilOnlyDogIsLeft waits until no request waits. Meanwhile the status must have no problem.
func (s quietSite) staysQuietUntilOnlyDogIsLeft() {
	s.Helper()
	for !strings.Contains(s.ends(exitGood, "status -o json"), `"erasures":{"videos":0,`) {
		s.isQuiet()
		time.Sleep(10 * time.Second)
	}
	dogs := s.dogs()
	s.totalsAre(fmt.Sprint("dog,", dogs))
	s.works("audit")
	s.isQuiet()
}

// By default, the rounds follow each other more quickly than a scrub begins. Try a day with -deletions 24h.
func TestDeletionsAreQuiet(t *testing.T) {
	environ, lasts := []string{"COUNTER_ERASER_INTERVAL=20s"}, 3*time.Minute
	if *deletions > 0 {
		environ, lasts = []string{"COUNTER_PANE=1m"}, *deletions
	}
	inQuietSite(t, quietSetup{environ: environ, viewers: true}, func(s quietSite) {
		for i, end := 0, time.Now().Add(lasts); time.Now().Before(end); i++ {
			video := fmt.Sprint("video-", i)
			s.likeEach(video)
			s.click(pairs.Like, video, "ann")
			s.askToErase(video)
			time.Sleep(3 * time.Second)
			if i%20 == 0 {
				s.isQuiet()
			}
			if waited := s.metric("likes_eraser_waiting_seconds"); waited > 600 {
				s.Fatalf("requests have waited for %v s", waited)
			}
		}
		scrubs, partitions := s.metric("likes_scrubs_total"), float64(s.processor().RepartitionPartitions)
		if want := partitions * max(1, float64(lasts/(2*time.Hour))); scrubs < want {
			s.Errorf("%v scrubs are complete, want at least %v", scrubs, want)
		}
		s.staysQuietUntilOnlyDogIsLeft()
		s.Logf("%d rounds, %v scrubs", s.log.With(roundIsDone), scrubs)
	})
}

// slowConn sends a megabit each second, and takes 150 ms for a round trip.
type slowConn struct{ net.Conn }

func (c slowConn) Write(b []byte) (int, error) {
	time.Sleep(150*time.Millisecond + time.Duration(len(b))*8*time.Microsecond)
	return c.Conn.Write(b)
}

// All tombstones together take longer than a transaction may, and even the steps before them outlast a task's pause.
func TestManyErasuresOverASlowLink(t *testing.T) {
	inQuietSite(t, quietSetup{environ: onePartition, slowLink: true}, func(s quietSite) {
		s.likeAndErase(2000, "%0128d")
	})
}

// likeAndErase gives many videos a like, and erases them.
func (s quietSite) likeAndErase(n int, format string) {
	var videos []string
	var likes []*kgo.Record
	for i := range n {
		videos = append(videos, fmt.Sprintf(format, i))
		likes = append(likes, &kgo.Record{Topic: s.topics.Ingestion, Value: []byte(videos[i])})
	}
	s.Produce(likes...)
	for some := range slices.Chunk(videos, 1000) {
		s.askToErase(some...)
	}
	s.staysQuietUntilOnlyDogIsLeft()
}

// slowStores take longer for a task's restore than the eraser rests between two takeovers.
type slowStores struct{ state.Stores }

func (s slowStores) Open(partition int) (state.Store, error) {
	store, err := s.Stores.Open(partition)
	return slowStore{store, new(sync.Once)}, err
}

type slowStore struct {
	state.Store
	first *sync.Once
}

func (s slowStore) Apply(batch *state.WriteBatch) error {
	s.first.Do(func() { time.Sleep(3 * time.Second) })
	return s.Store.Apply(batch)
}

func TestManyErasuresLetASlowProcessorCount(t *testing.T) {
	environ := append([]string{"COUNTER_PANE=20s"}, onePartition...)
	inQuietSite(t, quietSetup{environ: environ, slowDisk: true}, func(s quietSite) {
		s.likeAndErase(6000, "%d")
	})
}

// With viewers, so many videos take longer than the status would wait for one round.
func TestABacklogOfErasuresIsNoProblem(t *testing.T) {
	environ := []string{"COUNTER_PANE=1s", "COUNTER_ERASER_INTERVAL=1s"}
	inQuietSite(t, quietSetup{environ: environ, viewers: true}, func(s quietSite) {
		s.click(pairs.Like, "cat", "ann")
		began := time.Now()
		for request := range 5 {
			videos := []string{"cat"}
			for i := range 999 {
				videos = append(videos, fmt.Sprint(request, "-", i))
			}
			s.askToErase(videos...)
		}
		s.staysQuietUntilOnlyDogIsLeft()
		s.Logf("%d rounds took %v", s.log.With(roundIsDone), time.Since(began))
	})
}

// An erasure excuses only its own restart.
func TestAnotherFenceIsStillAFault(t *testing.T) {
	inQuietSite(t, quietSetup{environ: onePartition}, func(s quietSite) {
		s.likeEach("cat")
		s.askToErase("cat")
		s.nothingWaits()
		s.works("republish --yes")
		time.Sleep(2 * time.Second)
		s.isQuiet()
		id := window.TransactionalID(s.topics.Changelog, 0)
		_, err := transaction.Fence(s.Context(), s.Client, transaction.Config{ID: id, Timeout: time.Second})
		s.Must(err)
		time.Sleep(5 * time.Second)
		if n, lines := s.metric("likes_tasks_interrupted_total"), s.log.With("task interrupted"); n != 1 || lines != 1 {
			s.Errorf("the metric has %v interruptions, and the log %d; want 1", n, lines)
		}
		s.totalsAre(fmt.Sprint("dog,", s.dogs()))
	})
}
