package fleet_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/imports"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/repair"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// anonymous sends n anonymous likes.
func (s *pairSite) anonymous(video string, n int) {
	for range n {
		s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(video)})
	}
	s.want[video] += int64(n)
}

// recount checks the windows against the likes, and returns how many likes and unlikes they have.
func (s *pairSite) recount() (likes, unlikes int64) {
	s.Helper()
	r, err := audit.Run(s.Context(), s.audit())
	if err != nil || r.Findings > 0 {
		s.Fatalf("audit: %+v, %v", r, err)
	}
	return r.Likes, r.Unlikes
}

func TestImportPairsIsRepeatable(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		const n = 53_000                 // more than a round
		s.click(pairs.Like, "cat", 5, 2) // the file has these too
		_, err := s.importPairs(s.Context(), "cat", n, n-1, false)
		s.fails(err, "killed")
		s.anonymous("dog", 1)
		s.Must(s.fleet.Erase(s.Context(), []string{"dog"}, func(fleet.Erasure) {})) // a killed import blocks nothing
		delete(s.want, "dog")
		state, err := s.topics().State(s.Context())
		s.Must(err)
		s.imports("cat", n, false, n-state.Pairs())

		s.click(pairs.Unlike, "cat", 3, 2)
		s.Must(erase.Viewers(s.Context(), s.topics(), []string{"u7"}))
		s.forget("u7")
		s.imports("cat", n+1, false, 1)
		s.imports("cat", n+2, true, 1)
		s.want["cat"]-- // that pair claims a like that the total lacked
		s.check()
		if likes, unlikes := s.recount(); likes != 6 || unlikes != 4 {
			s.Errorf("the windows have %d likes and %d unlikes, want only the 6 and 4 that were clicked", likes, unlikes)
		}
	})
}

// A viewer takes back a like at any moment of an import that has it.
func TestImportPairsRacesWithUnlikes(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		_, err := imports.Pairs(s.Context(), s.fleet.Cluster(), false, func(see func(pairs.Row) error) error {
			s.click(pairs.Unlike, "cat", 1, 2) // the command has read the earlier intents
			return errors.Join(see(pairs.Row{Viewer: "u0", Video: "cat"}), see(pairs.Row{Viewer: "u1", Video: "cat"}))
		}, func(int64) {})
		s.Must(err)
		s.pairs[[2]string{"u1", "cat"}] = true

		// These come after the command's last look.
		const p = 0
		var viewers []string
		for i := 0; len(viewers) < 3; i++ {
			if v := fmt.Sprint("w", i); pairs.Owner(v, 2) == p {
				viewers = append(viewers, v)
			}
		}
		parcel := &pairs.Parcel{}
		for i, in := range []pairs.Intent{{Op: pairs.Unlike, Video: "dog"}, {Op: pairs.Erase}, {Op: pairs.Unlike, Video: "eel"}} {
			rec := &kgo.Record{Topic: "intents", Partition: p, Key: []byte(viewers[i]), Value: in.AppendValue(nil)}
			if s.Produce(rec); i == 0 {
				parcel.Seen = rec.Offset
			}
			parcel.Rows = append(parcel.Rows, pairs.Row{Viewer: viewers[i], Video: "dog"})
		}
		s.Produce(&kgo.Record{Topic: "intents", Partition: p, Value: pairs.Intent{Op: pairs.Add, Parcel: parcel}.AppendValue(nil)})
		s.pairs[[2]string{viewers[2], "dog"}] = true
		s.check()
	})
}

// drift adds viewers' likes to a total, as if their pairs were lost.
func (s *pairSite) drift(video string, n int) {
	s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(video), Headers: []kgo.RecordHeader{
		{Key: likes.CountHeader, Value: []byte(strconv.Itoa(n))}, {Key: likes.KindHeader, Value: []byte(likes.Clicked.String())},
	}})
}

func TestRepairAppliesOnce(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		drift := func() {
			for i := range 12 {
				s.drift(fmt.Sprint("v", i), 2*i-11)
			}
			time.Sleep(2 * time.Second)
			if r := s.auditPairs(); r.Findings != 12 {
				s.Fatalf("%+v, want 12 findings", r)
			}
		}
		s.anonymous("v3", 4)
		s.click(pairs.Like, "v3", 6, 2)
		drift()
		var running sync.WaitGroup
		for range 3 {
			running.Go(func() {
				if err := s.fleet.Force().Repair(s.Context()); err != nil {
					s.Error(err)
				}
			})
		}
		for i := range 20 {
			s.click(pairs.Like, "v4", i, 2)
			time.Sleep(70 * time.Millisecond)
		}
		running.Wait()
		s.check()

		drift()
		for life := time.Millisecond; life < 2*time.Second; life += life/2 + 1 {
			ctx, cancel := context.WithTimeout(s.Context(), life)
			_ = s.fleet.Force().Repair(ctx)
			cancel()
		}
		s.Must(s.fleet.Force().Repair(s.Context()))
		s.check()
	})
}

// A correction that an erasure has overtaken does not give the erased video a total.
func TestErasureOvertakesCorrection(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.drift("cat", 5)
		_, err := repair.Run(s.Context(), s.topics().Cluster, repair.Options{Force: true}, func(*repair.Plan) error {
			return s.fleet.Erase(s.Context(), []string{"cat"}, func(fleet.Erasure) {})
		})
		s.Must(err)
		s.check()
	})
}

// beginAsEarlierRelease starts a processor on topics whose sums name no kind.
func (s *pairSite) beginAsEarlierRelease() (stop func()) {
	s.start()()
	time.Sleep(time.Minute)
	state, err := s.topics().State(s.Context())
	s.Must(err)
	for p, pos := range state {
		pos.Shares, pos.PairsID = "", ""
		s.Produce(&kgo.Record{Topic: "likes", Partition: int32(p), Key: []byte(pairs.PositionKey), Value: pos.Encode()})
	}
	return s.start()
}

func (s *pairSite) warns(of string) bool {
	status, err := s.fleet.Look(s.Context())
	s.Must(err)
	return strings.Contains(fmt.Sprint(status.Warnings), of)
}

func TestFirstRepairChangesNoTotal(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		defer s.beginAsEarlierRelease()()
		s.anonymous("cat", 4)
		s.click(pairs.Like, "cat", 6, 2)
		s.click(pairs.Like, "dog", 3, 2)
		var file bytes.Buffer
		s.Must(s.fleet.Backup(s.Context(), &file))
		if r := s.auditPairs(); r.Undecided != 1 || r.Equal != 1 || r.Findings > 0 || !s.warns("counter repair") {
			s.Errorf("%+v, want cat undecided, and a warning that names the remedy", r)
		}
		to := newPairSite(s.T)
		defer to.start()()
		to.pairs, to.want = maps.Clone(s.pairs), maps.Clone(s.want)
		to.Must(to.fleet.Restore(s.Context(), &file))
		to.check()

		i := 0
		s.killed(20*time.Millisecond, func(ctx context.Context) error {
			i++
			s.click(pairs.Like, "eel", i, 2)
			return s.fleet.Repair(ctx)
		})
		s.click(pairs.Unlike, "cat", 2, 2)
		s.check()
		if s.warns("counter repair") {
			s.Error("the status still asks for a repair")
		}
	})
}

// An import of pairs that sends its totals first was killed after a part of them.
func TestImportOfEarlierRelease(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		defer s.beginAsEarlierRelease()()
		file, err := pairfile.Read(s.Context(), "-", strings.NewReader("viewer,video\nu0,cat\nu1,cat\nu0,dog\n"), pairfile.Options{})
		s.Must(err)
		defer file.Close()
		id := [16]byte(file.Digest[:])
		id[15] = 0
		for p := range int32(2) {
			s.Produce(&kgo.Record{Topic: "intents", Partition: p, Value: pairs.Intent{Op: pairs.Import, Parcel: &pairs.Parcel{ID: id}}.AppendValue(nil)})
		}
		p := likes.Partition([]byte("cat"), 3)
		part := window.Parcel{Import: id, Partitions: 3, Partition: p, Through: "cat", Totals: []window.ImportedTotal{{ID: "cat", Total: 2}}}
		s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Repartition, Partition: int32(p), Key: []byte(window.ParcelKey), Value: part.Append(nil)})
		s.click(pairs.Like, "cat", 1, 2)
		topics := s.topics()
		s.Must(s.fleet.RecordShares(s.Context()))
		imported := func() (bool, error) {
			state, err := topics.State(s.Context())
			s.Must(err)
			return imports.ImportedEarlier(state, file)
		}
		if _, err := imported(); err == nil {
			s.Error("the file may be imported again, which would count the cat's likes twice")
		}
		unfinished, err := imports.FindUnfinished(s.Context(), topics.Cluster)
		s.Must(err)
		s.Must(unfinished.Abandon(s.Context(), topics.Cluster))
		s.want["cat"] = 2
		s.check()
		if s.warns("has added only a part") {
			s.Error("an import is still unfinished")
		}
		if done, err := imported(); !done || err != nil {
			s.Errorf("the abandoned file counts as imported: %t, %v; want true", done, err)
		}
	})
}

func TestRestore(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		stop := s.start()
		s.anonymous("cat", 4)
		s.imports("cat", 9, false, 9)
		s.click(pairs.Like, "dog", 5, 2)
		for id := range byte(2) {
			s.Must(s.send(s.Context(), id, map[string]int64{"huge": window.MaxImported}))
		}
		s.want["huge"] = 2 * window.MaxImported
		backup := func(of *pairSite) func() io.Reader {
			var file bytes.Buffer
			s.Must(of.fleet.Force().Backup(s.Context(), &file))
			return func() io.Reader { return bytes.NewReader(file.Bytes()) }
		}
		monday := backup(s)
		s.fails(s.fleet.Restore(s.Context(), monday()), "has the file's likes already")

		to := newPairSite(s.T)
		defer to.start()()
		to.pairs, to.want = maps.Clone(s.pairs), maps.Clone(s.want)
		to.click(pairs.Unlike, "cat", 2, 2)
		to.click(pairs.Like, "dog", 7, 2)
		to.anonymous("cat", 1)
		to.killed(50*time.Millisecond, func(ctx context.Context) error { return to.fleet.Restore(ctx, monday()) })
		to.Must(to.fleet.Restore(s.Context(), monday()))
		to.check()

		stop()
		time.Sleep(time.Minute)
		s.click(pairs.Like, "eel", 1, 2) // it waits for good, and does not stop the backup
		s.Must(s.resize(2))
		tuesday := backup(s)
		to.fails(to.fleet.Restore(s.Context(), tuesday()), "has the file's likes already")
		s.fails(s.fleet.Restore(s.Context(), backup(to)()), "has the file's likes already")
	})
}

// A fleet has lost its pairs, and kept its totals.
func TestKeepTotalsAfterLostPairs(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		defer s.start()()
		s.drift("cat", 5)
		s.imports("cat", 4, true, 4)
		s.want["cat"] = 1
		s.Must(s.fleet.Repair(s.Context()))
		s.check()
	})
}

// The copy of the pairs lags, and ends within a transaction. The likes in it keep the panes of their clicks, though
// their sums came in the next ones. The processor keeps its stores of pairs.
func TestFailoverKeepsPairs(t *testing.T) {
	race.SkipSlow(t)
	for _, lag := range []int{0, 2, 9} {
		inPairSite(t, func(s *pairSite) {
			stop := s.start()
			s.anonymous("v1", 3)
			s.imports("owl", 20, false, 20)
			for i := range 12 {
				time.Sleep(time.Until(time.Now().Add(time.Second).Truncate(2 * time.Second).Add(2*time.Second - time.Millisecond)))
				s.click(pairs.Like, fmt.Sprint("v", i), 8, 2)
			}
			var file bytes.Buffer
			s.Must(s.fleet.Backup(s.Context(), &file))
			stop()

			to := newPairSite(s.T)
			to.want, to.Cfg.PairStores = s.want, s.Cfg.PairStores
			names := s.Cfg.Topics
			for _, topic := range append(names.Aggregations[:], names.Ingestion, names.Changelog) {
				s.copy(to.site, topic, 0)
			}
			s.copy(to.site, "likes", lag)
			s.fails(to.run(time.Minute), "counter adopt")
			time.Sleep(time.Minute)
			plan, err := to.fleet.PlanAdoption(s.Context())
			if err != nil || plan.WithoutPairs || len(plan.Risks)+len(plan.Missing) > 0 || (*plan.Pairs == 116) != (lag == 0) {
				s.Fatalf("lag %d: got %+v, %v; want a plan with pairs and without risks", lag, plan, err)
			}
			s.Must(to.fleet.Adopt(s.Context(), plan))
			defer to.start()()
			copied, err := export.ReadPairs(s.Context(), to.topics(), func(int64, int64) {})
			s.Must(err)
			defer copied.Close()
			s.Must(copied.Each(func(r pairs.Row) error { to.pairs[[2]string{r.Viewer, r.Video}] = true; return nil }))
			if int64(len(to.pairs)) != *plan.Pairs || len(to.pairs) < 116-2*lag {
				s.Errorf("lag %d: %d pairs are left, and the plan had %d", lag, len(to.pairs), *plan.Pairs)
			}
			to.click(pairs.Unlike, "v0", 4, 2)
			s.Must(to.fleet.Repair(s.Context()))
			to.check()
			s.fails(to.fleet.Restore(s.Context(), &file), "has the file's likes already")
		})
	}
}
