package fleet_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/pipeline"
	"distributed-counter/test/fleettest"
)

// pairSite is a site with viewers, and the pairs that it must have.
type pairSite struct {
	*importSite
	pairs   map[[2]string]bool
	removed map[[2]string]bool // unliked pairs, and erased viewers without a video
}

func inPairSite(t *testing.T, test func(*pairSite)) {
	synctest.Test(t, func(t *testing.T) {
		test(newPairSite(t))
	})
}

func newPairSite(t *testing.T) *pairSite {
	s := &pairSite{&importSite{site: newSite(t), want: map[string]int64{}}, map[[2]string]bool{}, map[[2]string]bool{}}
	s.Cfg.Pane, s.Cfg.Grace = 2*time.Second, time.Second
	s.Cfg.CommitInterval, s.Cfg.LiveInterval = 250*time.Millisecond, 250*time.Millisecond
	s.Cfg.Viewers = pairs.Config{On: true, NeedsNoCredentials: true, Intents: "intents", Pairs: "likes", Group: "g-viewer", Partitions: 2}
	s.Cfg.PairStores = pipeline.NewMemoryPairStores()
	s.fleet = s.open()
	return s
}

func (s *pairSite) topics() *viewers.Topics {
	s.Helper()
	time.Sleep(time.Second) // the client caches metadata
	t, err := viewers.Need(s.Context(), s.fleet.Cluster())
	s.Must(err)
	return t
}

// click sends an intent for each of n viewers, as an API that knows of so many partitions does.
func (s *pairSite) click(op pairs.Op, video string, n, partitions int) {
	for i := range n {
		viewer := fmt.Sprint("u", i)
		s.Produce(&kgo.Record{Topic: "intents", Partition: pairs.Owner(viewer, partitions), Key: []byte(viewer),
			Value: pairs.Intent{Op: op, Video: video}.AppendValue(nil)})
		if s.pairs[[2]string{viewer, video}] = true; op == pairs.Unlike {
			delete(s.pairs, [2]string{viewer, video})
			s.removed[[2]string{viewer, video}] = true
		}
	}
}

func (s *pairSite) forget(id string) {
	s.removed[[2]string{id}] = true
	maps.DeleteFunc(s.pairs, func(k [2]string, _ bool) bool { return k[0] == id || k[1] == id })
}

// check compares the exported pairs, their number in the positions, the totals and the shares with the expected pairs
// and other likes.
func (s *pairSite) check() {
	s.Helper()
	s.Must(s.fleet.AwaitFinal(s.Context()))
	snapshot, err := export.ReadPairs(s.Context(), s.topics(), func(int64, int64) {})
	s.Must(err)
	defer snapshot.Close()
	got, want := map[[2]string]bool{}, maps.Clone(s.want)
	s.Must(snapshot.Each(func(r pairs.Row) error { got[[2]string{r.Viewer, r.Video}] = true; return nil }))
	if !maps.Equal(got, s.pairs) || snapshot.State.Pairs() != int64(len(got)) || len(snapshot.State.Closed()) > 0 {
		s.Errorf("%d pairs, and %d by the positions; want %d; closed: %v", len(got), snapshot.State.Pairs(), len(s.pairs), snapshot.State.Closed())
	}
	for k := range s.pairs {
		want[k[1]]++
	}
	totals := s.totals(s.Cfg.Topics.Live, func(b []byte) (int64, error) { r, err := record.ParseRunning(b); return r.Total, err })
	maps.DeleteFunc(want, func(_ string, n int64) bool { return n == 0 })
	if maps.DeleteFunc(totals, func(_ string, n int64) bool { return n == 0 }); !maps.Equal(totals, want) {
		s.Errorf("the totals are %v, want %v", totals, want)
	}
	if r := s.auditPairs(); r.Findings > 0 || r.Equal != r.Videos {
		s.Errorf("the audit has no proof: %+v", r)
	}
}

func (s *pairSite) auditPairs() *audit.ViewersReport {
	s.Helper()
	cfg := s.audit()
	cfg.Topics.Intents, cfg.Topics.Pairs = s.Cfg.Viewers.Intents, s.Cfg.Viewers.Pairs
	r, err := audit.Viewers(s.Context(), cfg)
	s.Must(err)
	return r
}

// importPairs imports n viewers' likes of a video, and fails after limit of them. It returns how many were new.
func (s *pairSite) importPairs(ctx context.Context, video string, n, limit int, keepTotals bool) (int64, error) {
	time.Sleep(time.Second) // the client caches metadata
	var all []string
	for i := range n {
		all = append(all, fmt.Sprint("u", i))
	}
	slices.Sort(all)
	return imports.Pairs(ctx, s.fleet.Cluster(), keepTotals, func(see func(pairs.Row) error) error {
		for i, viewer := range all {
			if i == limit {
				return errKilled
			}
			if err := see(pairs.Row{Viewer: viewer, Video: video}); err != nil {
				return err
			}
		}
		return nil
	}, func(int64) {})
}

// imports imports n viewers' likes of a video, of which so many must be new, and expects the pairs from then on.
func (s *pairSite) imports(video string, n int, keepTotals bool, want int64) {
	s.Helper()
	if added, err := s.importPairs(s.Context(), video, n, -1, keepTotals); err != nil || added != want {
		s.Fatalf("%d of %d pairs of %s were added, %v; want %d", added, n, video, err, want)
	}
	for i := range n {
		if k := [2]string{fmt.Sprint("u", i), video}; !s.removed[k] && !s.removed[[2]string{k[0]}] {
			s.pairs[k] = true
		}
	}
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
			s.Must(err)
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
		stop := s.start()
		s.imports("owl", 3, true, 3) // pairs without counts
		s.Must(eraseVideos(s.Context(), "owl", "typo"))
		if s.forget("owl"); !slices.Equal(unknown, []string{"typo"}) {
			s.Errorf("%v are unknown, want only the typo", unknown)
		}

		s.click(pairs.Like, "dog", 6, 2)
		s.click(pairs.Like, "cat", 9, 2) // these still wait when the command begins
		s.killed(200*time.Millisecond, func(ctx context.Context) error { return eraseVideos(ctx, "cat") })
		s.click(pairs.Unlike, "cat", 9, 2)
		s.click(pairs.Like, "cat", 2, 2)
		s.Must(erase.Viewers(s.Context(), s.topics(), []string{"u1", "nobody"}))
		s.forget("u1")
		s.check()

		stop()
		time.Sleep(time.Minute)
		s.fails(eraseVideos(s.Context(), "dog"), "COUNTER_VIEWERS=on")
		s.fails(erase.Viewers(s.Context(), s.topics(), []string{"u2"}), "COUNTER_VIEWERS=on")
		defer s.start()()
		s.check()
	})
}

func TestResizeViewers(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		spread := func(ctx context.Context, n int, progress func()) error {
			return resize.Viewers(ctx, s.topics(), n, 2, func(int64, int64) { progress() })
		}
		stop := s.start()
		s.imports("owl", 30, false, 30)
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
		s.Must(spread(s.Context(), 3, func() {}))
		s.Must(spread(s.Context(), 5, func() {}))
		s.Must(spread(s.Context(), 5, nil)) // nothing is read

		s.Cfg.Viewers.Partitions = 5
		s.Client.ForceMetadataRefresh()
		defer s.start()()
		s.check()
		s.imports("owl", 30, false, 0)    // the unlikes are in the partitions from before the resize
		s.click(pairs.Like, "cat", 30, 5) // only five of these are new
		s.click(pairs.Unlike, "owl", 20, 5)
		s.Must(erase.Viewers(s.Context(), s.topics(), []string{"u25", "u26", "u27"}))
		for _, id := range []string{"u25", "u26", "u27"} {
			s.forget(id)
		}
		s.check()
	})
}

// Clicks wait in the old partitions, and later ones come to the new partitions, before a processor starts.
func TestResizeKeepsTheOrderOfClicks(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		eraseViewers := func(from, to, partitions int) {
			for i := from; i < to; i++ {
				viewer := fmt.Sprint("u", i)
				s.Produce(&kgo.Record{Topic: "intents", Partition: pairs.Owner(viewer, partitions), Key: []byte(viewer), Value: []byte{byte(pairs.Erase)}})
				s.forget(viewer)
			}
		}
		stop := s.start()
		s.click(pairs.Like, "owl", 40, 2)
		s.click(pairs.Like, "eel", 40, 2)
		time.Sleep(time.Second)
		stop()
		time.Sleep(time.Minute)
		eraseViewers(0, 10, 2)
		s.click(pairs.Like, "cat", 40, 2)
		s.click(pairs.Unlike, "eel", 20, 2)
		s.Must(resize.Viewers(s.Context(), s.topics(), 7, 2, func(int64, int64) {}))
		s.Cfg.Viewers.Partitions = 7
		s.Client.ForceMetadataRefresh()
		time.Sleep(15 * time.Second)
		s.click(pairs.Like, "owl", 5, 7)
		s.click(pairs.Like, "eel", 15, 7)
		s.click(pairs.Unlike, "cat", 20, 7)
		eraseViewers(25, 40, 7)
		defer s.start()()
		s.check()
	})
}

// The command has the settings of a fleet without viewers, or may not see their topics.
func TestEraseRefusesToLeavePairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.click(pairs.Like, "cat", 3, 2)
		blind, err := fleet.Open(fleet.Config{Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics, Group: "g"})
		s.Must(err)
		defer blind.Close()
		s.fails(blind.Erase(s.Context(), []string{"cat"}, func(fleet.Erasure) {}), "permissions for viewers")
		s.check()
	})
}

func TestStatusNamesOtherSecretsAndLimits(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		problems := func() string {
			time.Sleep(30 * time.Second)
			status, err := s.fleet.Look(s.Context())
			s.Must(err)
			return fmt.Sprint(status.Problems)
		}
		s.Cfg.Member, s.Cfg.Viewers.Secret = "a", "the first secret"
		defer s.start()()
		if got := problems(); got != "[]" {
			s.Errorf("one processor has the problems %s", got)
		}
		s.Cfg.Member, s.Cfg.Viewers.Secret, s.Cfg.Viewers.PerHour, s.Cfg.PairStores = "b", "another secret", 7, nil
		defer s.startOn(new(fleettest.Disks))()
		if got := problems(); !strings.Contains(got, "differ in COUNTER_VIEWERS_SECRET") || strings.Contains(got, " secret") ||
			!regexp.MustCompile(`COUNTER_VIEWER_LIKES_PER_HOUR: 0 on \S+ a; 7 on \S+ b`).MatchString(got) {
			s.Errorf("the problems are %s, want both settings, and no secret", got)
		}
	})
}
