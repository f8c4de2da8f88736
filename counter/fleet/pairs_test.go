package fleet_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/race"
	"distributed-counter/internal/record"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

// pairSite is a site with viewers, and the pairs that it must have.
type pairSite struct {
	*importSite
	pairs map[[2]string]bool
}

func inPairSite(t *testing.T, test func(*pairSite)) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := &pairSite{importSite: &importSite{site: newSite(t)}, pairs: map[[2]string]bool{}}
		s.cfg.Pane, s.cfg.Grace = 2*time.Second, time.Second
		s.cfg.CommitInterval, s.cfg.LiveInterval = 250*time.Millisecond, 250*time.Millisecond
		s.cfg.Viewers = pairs.Config{On: true, Trial: true, Intents: "intents", Likes: "likes", Group: "g-viewer", Partitions: 2}
		s.cfg.PairStores = pipeline.NewMemoryPairStores()
		var err error
		s.fleet, err = fleet.Open(fleet.Config{Brokers: s.cfg.Brokers, Kafka: s.cfg.Client, Topics: s.cfg.Topics,
			Group: "g", Pane: s.cfg.Pane, Grace: s.cfg.Grace, IdleAfter: s.cfg.IdleAfter, Viewers: s.cfg.Viewers})
		s.must(err)
		defer s.fleet.Close()
		test(s)
	})
}

func (s *pairSite) topics() *viewers.Topics {
	s.Helper()
	time.Sleep(time.Second) // the client caches metadata
	t, err := s.fleet.NeedViewers(s.Context())
	s.must(err)
	return t
}

// click sends an intent for each of n viewers, as an API that knows of so many partitions does.
func (s *pairSite) click(op pairs.Op, video string, n, partitions int) {
	for i := range n {
		viewer := fmt.Sprint("u", i)
		s.produce(&kgo.Record{Topic: "intents", Partition: pairs.Owner(viewer, partitions), Key: []byte(viewer),
			Value: pairs.Intent{Op: op, Video: video}.AppendValue(nil)})
		if s.pairs[[2]string{viewer, video}] = true; op == pairs.Unlike {
			delete(s.pairs, [2]string{viewer, video})
		}
	}
}

func (s *pairSite) forget(id string) {
	maps.DeleteFunc(s.pairs, func(k [2]string, _ bool) bool { return k[0] == id || k[1] == id })
}

// check compares the exported pairs, their number in the positions, and the totals with the expected pairs.
func (s *pairSite) check() {
	s.Helper()
	s.must(s.fleet.AwaitFinal(s.Context()))
	snapshot, err := export.ReadPairs(s.Context(), s.topics(), func(int64, int64) {})
	s.must(err)
	defer snapshot.Close()
	got, want := map[[2]string]bool{}, map[string]int64{}
	s.must(snapshot.Each(func(r pairs.Row) error { got[[2]string{r.Viewer, r.Video}] = true; return nil }))
	if !maps.Equal(got, s.pairs) || snapshot.State.Pairs() != int64(len(got)) || len(snapshot.State.Closed()) > 0 {
		s.Errorf("%d pairs, and %d by the positions; want %d; closed: %v", len(got), snapshot.State.Pairs(), len(s.pairs), snapshot.State.Closed())
	}
	for k := range s.pairs {
		want[k[1]]++
	}
	totals := s.totals(s.cfg.Topics.Live, func(b []byte) (int64, error) { r, err := record.ParseRunning(b); return r.Total, err })
	if maps.DeleteFunc(totals, func(_ string, n int64) bool { return n == 0 }); !maps.Equal(totals, want) {
		s.Errorf("the totals are %v, want %v", totals, want)
	}
}

// importPairs imports n viewers' likes of a video, and fails after limit of them.
func (s *pairSite) importPairs(ctx context.Context, video string, n, limit int, keepTotals bool) error {
	t := s.topics()
	plan, err := imports.PlanPairs(ctx, t, [32]byte([]byte(fmt.Sprintf("%-32s", video))), keepTotals)
	if err != nil || plan.Finished {
		return err
	}
	addTotals := func() error {
		totals, err := s.fleet.PlanImport(ctx, window.ImportID(plan.ID))
		if err != nil || keepTotals {
			return err
		}
		return s.fleet.Import(ctx, totals, func(see func([]byte, int64) error) error { return see([]byte(video), int64(n)) }, func(int64) {})
	}
	return imports.Pairs(ctx, t, plan.ID, addTotals, func(see func(pairs.Row) error) error {
		for i := range n {
			if i == limit {
				return errKilled
			}
			s.pairs[[2]string{fmt.Sprint("u", i), video}] = true
			if err := see(pairs.Row{Viewer: fmt.Sprint("u", i), Video: video, Exists: true}); err != nil {
				return err
			}
		}
		return nil
	}, func(int64) {})
}

var errKilled = errors.New("killed")

func (s *pairSite) fails(err error, want string) {
	s.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		s.Fatalf("got %v, want an error with %q", err, want)
	}
}

// killed runs a command with ever more time, until it ends by itself.
func (s *pairSite) killed(first time.Duration, command func(context.Context) error) {
	s.Helper()
	for life := first; ; life *= 2 {
		ctx, cancel := context.WithTimeout(s.Context(), life)
		err := command(ctx)
		if cancel(); err == nil || life > time.Minute {
			s.must(err)
			return
		}
	}
}

func TestErasePairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		var unknown []string
		eraseVideos := func(ctx context.Context, videos ...string) error {
			unknown = nil
			return s.fleet.Erase(ctx, videos, func(e fleet.Erasure) { unknown = append(unknown, e.Unknown...) })
		}
		stop := s.start(s.site)
		s.must(s.importPairs(s.Context(), "owl", 3, -1, true)) // pairs without counts
		s.must(eraseVideos(s.Context(), "owl", "typo"))
		if s.forget("owl"); !slices.Equal(unknown, []string{"typo"}) {
			s.Errorf("%v are unknown, want only the typo", unknown)
		}

		s.click(pairs.Like, "dog", 6, 2)
		s.click(pairs.Like, "cat", 9, 2) // these still wait when the command begins
		s.killed(200*time.Millisecond, func(ctx context.Context) error { return eraseVideos(ctx, "cat") })
		s.click(pairs.Unlike, "cat", 9, 2)
		s.click(pairs.Like, "cat", 2, 2)
		s.must(erase.Viewers(s.Context(), s.topics(), []string{"u1", "nobody"}))
		s.forget("u1")
		s.check()

		stop()
		time.Sleep(time.Minute)
		s.fails(eraseVideos(s.Context(), "dog"), "COUNTER_VIEWERS=on")
		s.fails(erase.Viewers(s.Context(), s.topics(), []string{"u2"}), "COUNTER_VIEWERS=on")
		defer s.start(s.site)()
		s.check()
	})
}

func TestImportPairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start(s.site)()
		const n = 53_000                 // more than a round
		s.click(pairs.Like, "cat", 5, 2) // the file has these too
		s.fails(s.importPairs(s.Context(), "cat", n, 10, false), "killed")
		s.fails(s.fleet.Erase(s.Context(), []string{"cat"}, nil), "only some of its pairs")
		s.fails(s.importPairs(s.Context(), "cat", n, -1, true), "begun without --keep-totals")
		s.fails(s.importPairs(s.Context(), "cat", n, n-1, false), "killed")
		s.killed(time.Second+100*time.Millisecond, func(ctx context.Context) error { return s.importPairs(ctx, "cat", n, -1, false) })
		s.must(s.importPairs(s.Context(), "cat", n, 0, false)) // a repetition reads no pair
		s.must(s.importPairs(s.Context(), "cat", n, 0, true))

		s.fails(s.importPairs(s.Context(), "dog", 5, 0, false), "killed")
		state, err := s.topics().State(s.Context())
		s.must(err)
		s.must(imports.Abandon(s.Context(), s.topics(), state.Unfinished()))
		s.must(s.fleet.Erase(s.Context(), []string{"dog"}, func(fleet.Erasure) {}))
		s.check()
	})
}

func TestResizeViewers(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		spread := func(ctx context.Context, n int, progress func()) error {
			return resize.Viewers(ctx, s.topics(), n, 2, func(int64, int64) { progress() })
		}
		stop := s.start(s.site)
		s.must(s.importPairs(s.Context(), "owl", 30, -1, false))
		s.click(pairs.Like, "cat", 30, 2)
		s.click(pairs.Unlike, "cat", 5, 2)
		s.fails(spread(s.Context(), 3, nil), "stop them first")
		stop()
		time.Sleep(time.Minute)
		s.fails(spread(s.Context(), 1, nil), "choose 2 to")
		s.click(pairs.Unlike, "owl", 10, 2) // these wait in the old partitions

		ctx, kill := context.WithCancel(s.Context())
		s.fails(spread(ctx, 3, kill), "canceled")
		_, err := export.ReadPairs(s.Context(), s.topics(), func(int64, int64) {})
		s.fails(err, "counter resize --viewers 3")
		s.must(spread(s.Context(), 3, func() {}))
		s.must(spread(s.Context(), 5, func() {}))
		s.must(spread(s.Context(), 5, nil)) // nothing is read

		s.cfg.Viewers.Partitions = 5
		s.cl.ForceMetadataRefresh()
		defer s.start(s.site)()
		s.check()
		s.must(s.importPairs(s.Context(), "owl", 30, 0, false))
		s.click(pairs.Like, "cat", 30, 5) // only five of these are new
		s.click(pairs.Unlike, "owl", 20, 5)
		s.must(erase.Viewers(s.Context(), s.topics(), []string{"u25", "u26", "u27"}))
		for _, id := range []string{"u25", "u26", "u27"} {
			s.forget(id)
		}
		s.check()
	})
}

// In a copy, a viewer's like keeps the pane of its click, though its sum came in the next one.
func TestAdoptSums(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		stop := s.start(s.site)
		for i := range 12 {
			time.Sleep(time.Until(time.Now().Add(time.Second).Truncate(2 * time.Second).Add(2*time.Second - time.Millisecond)))
			s.click(pairs.Like, fmt.Sprint("v", i), 4, 2)
		}
		time.Sleep(time.Second)
		stop()
		file, err := export.ReadPairs(s.Context(), s.topics(), func(int64, int64) {})
		s.must(err)
		defer file.Close()

		to := &pairSite{importSite: &importSite{site: newSite(s.T)}, pairs: s.pairs}
		to.cfg.Pane, to.cfg.Grace, to.cfg.Viewers = s.cfg.Pane, s.cfg.Grace, s.cfg.Viewers
		to.cfg.CommitInterval, to.cfg.LiveInterval = s.cfg.CommitInterval, s.cfg.LiveInterval
		names := s.cfg.Topics
		for _, topic := range append(names.Aggregations[:], names.Ingestion, names.Changelog) {
			s.copy(to.site, topic, 0)
		}
		s.fails(to.run(time.Minute), "counter adopt")
		to.fleet, err = fleet.Open(fleet.Config{Brokers: to.cfg.Brokers, Kafka: to.cfg.Client, Topics: names, Group: "g",
			Pane: s.cfg.Pane, Grace: s.cfg.Grace, Viewers: s.cfg.Viewers})
		s.must(err)
		defer to.fleet.Close()
		time.Sleep(time.Minute)
		plan, err := to.fleet.PlanAdoption(s.Context())
		if err != nil || !plan.WithoutPairs || len(plan.Risks)+len(plan.Missing) > 0 {
			s.Fatalf("got %+v, %v; want a plan without pairs and without risks", plan, err)
		}
		s.must(to.fleet.Adopt(s.Context(), plan))
		defer to.start(to.site)()
		s.must(imports.Pairs(s.Context(), to.topics(), viewers.ImportID{1}, func() error { return nil }, file.Each, func(int64) {}))
		to.click(pairs.Unlike, "v0", 4, 2)
		to.check()
	})
}
