package fleet_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/testing/race"
)

// Videos are erased while they keep getting likes. Erase is canceled at a random
// moment, and called again. The totals of the erased videos start again from zero, and
// the likes of all other videos are counted as if nothing had happened.
func TestErase(t *testing.T) {
	race.SkipSlow(t)
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testErase(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func testErase(t *testing.T, random *rand.Rand) {
	s := newSite(t)
	stopped := make(chan error)
	go func() { stopped <- s.run(15 * time.Minute) }()
	time.Sleep(10 * time.Second)
	type like struct {
		video int
		at    time.Time
	}
	var sent []like
	send := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Duration(random.IntN(1000)) * time.Millisecond) {
			l := like{random.IntN(6), time.Now()}
			s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Partition: random.Int32N(2), Value: fmt.Appendf(nil, "v%d", l.video)})
			sent = append(sent, l)
		}
	}
	send(2 * time.Minute)
	f, err := fleet.Open(fleet.Config{ // Pane deliberately differs from the processors' pane
		Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics, Group: "g", Pane: time.Hour, Grace: s.Cfg.Grace, IdleAfter: s.Cfg.IdleAfter,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	until := make(map[string]time.Time)
	erased, patience := make(chan error), time.Duration(random.IntN(80_000))*time.Millisecond
	go func() {
		killed, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		newest := time.Now().Add(-time.Second) // a like comes at least once a second
		note := func(e fleet.Erasure) {
			for _, v := range e.Videos {
				until[v] = e.Until
			}
			if e.Until.Before(newest) {
				t.Errorf("the erasure covers likes only up to %v, want at least up to %v", e.Until, newest)
			}
		}
		_ = f.Erase(killed, []string{"v0", "v1", "v2"}, note)
		erased <- f.Erase(t.Context(), []string{"v0", "v1", "v2"}, note)
	}()
	send(4 * time.Minute)
	if err := <-erased; err != nil {
		t.Fatal(err)
	}
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	cfg := s.audit()
	if report, err := audit.Run(t.Context(), cfg); err != nil || report.Findings > 0 || report.Counted != int64(len(sent)) || report.Erased != 3 {
		t.Errorf("want no findings, %d counted likes and 3 erased videos; got %+v, %v", len(sent), report, err)
	}
	for v := range 6 {
		video, want := fmt.Sprint("v", v), int64(0)
		for _, l := range sent {
			if l.video == v && !l.at.Before(until[video]) {
				want++
			}
		}
		if got, err := s.inspect(video); err != nil || got.Published != want || len(got.Disagreements) > 0 {
			t.Errorf("%s, erased until %v: %+v, %v; want %d likes", video, until[video], got, err, want)
		}
	}
}

// A producer with a wrong clock has sent a like whose time is an hour ahead. Such a like is
// counted in the minute in which it arrived, so Erase must not wait an hour for the minute in the timestamp.
func TestEraseLikeFromTheFuture(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		stopped := make(chan error)
		go func() { stopped <- s.run(10 * time.Minute) }()
		time.Sleep(10 * time.Second)
		for _, ahead := range []time.Duration{0, time.Hour, 0} {
			s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().Add(ahead)})
		}
		f := s.open()
		if err := f.Erase(t.Context(), []string{"cat"}, func(fleet.Erasure) {}); err != nil {
			t.Error(err)
		}
		s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat")})
		if err := <-stopped; err != nil {
			t.Fatal(err)
		}
		if got, err := s.inspect("cat"); err != nil || got.Published != 1 {
			t.Errorf("got %+v, %v; want only the one like that came after the erasure", got, err)
		}
	})
}
