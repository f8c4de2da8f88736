package fleet_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/counter/internal/status"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
)

// importSite is a site with the totals that it must have.
type importSite struct {
	*site
	fleet  *fleet.Fleet
	random *rand.Rand
	want   map[string]int64
	likes  int64
}

func inImportSite(t *testing.T, seed uint64, test func(*importSite)) {
	synctest.Test(t, func(t *testing.T) {
		s := &importSite{site: newSite(t), random: rand.New(rand.NewPCG(seed, 1)), want: map[string]int64{}}
		s.Cfg.Pane, s.Cfg.Grace = 2*time.Second, time.Second
		s.Cfg.CommitInterval, s.Cfg.LiveInterval = 250*time.Millisecond, 250*time.Millisecond
		s.fleet = s.open()
		test(s)
	})
}

// start starts a processor on the site's stores, and waits until it counts.
func (s *importSite) start() (stop func()) { return s.startOn(s.Cfg.Stores) }

func (s *importSite) startOn(stores state.Stores) (stop func()) {
	cfg := s.Next()
	cfg.Stores = stores
	stop = fleettest.Start(s.T, cfg)
	time.Sleep(5 * time.Second)
	return stop
}

func (s *importSite) like(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Duration(s.random.IntN(300)) * time.Millisecond) {
		video := fmt.Sprintf("v%02d", s.random.IntN(12)*3)
		s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Partition: s.random.Int32N(2), Value: []byte(video)})
		s.want[video]++
		s.likes++
	}
}

// file returns totals, and expects them to be added once.
func (s *importSite) file() map[string]int64 {
	file := map[string]int64{"huge": window.MaxImported, "negative": -3, "zero": 0}
	for i := range 30 {
		file[fmt.Sprintf("v%02d", i)] = 1 + s.random.Int64N(1e9)
	}
	for video, n := range file {
		s.want[video] += n
	}
	return file
}

func (s *importSite) send(ctx context.Context, id byte, file map[string]int64) error {
	plan, err := parcels.Prepare(ctx, s.fleet.Cluster(), window.ImportID{0, id})
	if err != nil {
		return err
	}
	return parcels.Send(ctx, s.fleet.Cluster(), plan, parcels.Totals(func(see func([]byte, int64) error) error {
		for _, video := range slices.Sorted(maps.Keys(file)) {
			if err := see([]byte(video), file[video]); err != nil {
				return err
			}
		}
		return nil
	}), func(int64) {})
}

// sendPart leaves what a command leaves that is killed once one partition has got the totals up to a video.
func (s *importSite) sendPart(id byte, file map[string]int64, partition int, through string) {
	n := s.Cfg.RepartitionPartitions
	p := window.Parcel{Import: window.ImportID{0, id}, Partitions: n, Partition: partition, Through: through}
	for _, video := range slices.Sorted(maps.Keys(file)) {
		if video <= through && likes.Partition([]byte(video), n) == partition {
			p.Totals = append(p.Totals, window.ImportedTotal{ID: video, Total: file[video]})
		}
	}
	s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Repartition, Partition: int32(partition), Key: []byte(window.ParcelKey), Value: p.Append(nil)})
}

func (s *importSite) totals(topic string, total func([]byte) (int64, error)) map[string]int64 {
	ends, err := kadm.NewClient(s.Client).ListCommittedOffsets(s.Context(), topic)
	s.Must(err)
	got := map[string]int64{}
	for p, end := range ends[topic] {
		r := reader.Range{Topic: topic, Partition: p, To: end.Offset}
		s.Must(reader.All(s.Context(), s.Cfg.Client, s.Cfg.Brokers, r, func(rec *kgo.Record) (err error) {
			if rec.Value == nil {
				delete(got, string(rec.Key))
			} else if record.IsLike(rec.Key) {
				got[string(rec.Key)], err = total(rec.Value)
			}
			return err
		}))
	}
	return got
}

// check compares the running counts and the changelog with the expected totals, and audits the windows.
func (s *importSite) check() {
	s.Helper()
	time.Sleep(25 * time.Second)
	delete(s.want, "zero")
	running := s.totals(s.Cfg.Topics.Live, func(b []byte) (int64, error) { r, err := record.ParseRunning(b); return r.Total, err })
	stored := s.totals(s.Cfg.Topics.Changelog, func(b []byte) (int64, error) {
		p, err := record.ParsePublished(b)
		return p.Ever.Net() + p.Imported, err
	})
	if !maps.Equal(running, s.want) || !maps.Equal(stored, s.want) {
		s.Errorf("running %v\nstored  %v\nwant    %v", running, stored, s.want)
	}
	if r, err := audit.Run(s.Context(), s.audit()); err != nil || r.Findings > 0 || r.Counted != s.likes {
		s.Errorf("audit: %+v, %v; want %d likes and no findings", r, err, s.likes)
	}
	for _, video := range []string{"v01", "v03"} {
		if i, err := s.inspect(video); err != nil || i.Published != s.want[video] || len(i.Disagreements) > 0 {
			s.Errorf("inspect: %+v, %v; want %d", i, err, s.want[video])
		}
	}
}

// Commands and processors end at random moments, while likes come and two imports run twice each.
func TestImportInterrupted(t *testing.T) {
	race.SkipSlow(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { inImportSite(t, seed, testImportInterrupted) })
	}
}

func testImportInterrupted(s *importSite) {
	s.Cfg.Standbys, s.Cfg.Memory.Transaction = 1, 128<<s.random.IntN(6)
	s.Cfg.Memory.Videos = s.random.IntN(2) * 600 // so small that videos are counted in parts
	stop := s.start()
	stopOther := s.startOn(new(fleettest.Disks))
	s.like(5 * time.Second)
	var importing sync.WaitGroup
	for id, file := range []map[string]int64{s.file(), s.file()} {
		s.sendPart(byte(id), file, s.random.IntN(3), fmt.Sprintf("v%02d", s.random.IntN(30)))
		for range 2 {
			delay, life := time.Duration(s.random.IntN(4000))*time.Millisecond, time.Duration(s.random.IntN(30))*time.Millisecond
			importing.Go(func() {
				time.Sleep(delay)
				killed, cancel := context.WithTimeout(s.Context(), life)
				defer cancel()
				_ = s.send(killed, byte(id), file)
				if err := s.send(s.Context(), byte(id), file); err != nil {
					s.Error(err)
				}
			})
		}
	}
	s.like(time.Duration(s.random.IntN(4000)) * time.Millisecond)
	stop()
	s.like(5 * time.Second)
	importing.Wait()
	stopOther()
	defer s.startOn(new(fleettest.Disks))() // restores from nothing, in the middle of the long windows
	s.like(3 * time.Second)
	s.check()
}

func TestImportBeforeTheFirstStart(t *testing.T) {
	inImportSite(t, 0, func(s *importSite) {
		names := s.Cfg.Topics
		admin, compact := kadm.NewClient(s.Client), map[string]*string{"cleanup.policy": new("compact")}
		for _, topic := range []struct {
			partitions int32
			config     map[string]*string
			names      []string
		}{
			{3, compact, []string{names.Changelog, names.Live}},
			{3, map[string]*string{"retention.ms": new("-1")}, []string{names.Repartition}},
			{2, map[string]*string{"retention.ms": new("-1")}, []string{names.Ingestion, names.Positions}},
			{1, nil, append(names.Aggregations[:], names.Dead)},
		} {
			_, err := admin.CreateTopics(s.Context(), topic.partitions, 1, topic.config, topic.names...)
			s.Must(err)
		}
		s.like(5 * time.Second)
		file := s.file()
		s.Must(s.send(s.Context(), 1, file))
		s.Must(s.send(s.Context(), 1, file))
		defer s.start()()
		s.check()
	})
}

// Receipts survive an erasure, a resize, and the loss of the changelog.
func TestImportIsRemembered(t *testing.T) {
	race.SkipSlow(t)
	inImportSite(t, 0, func(s *importSite) {
		stop := s.start()
		s.like(4 * time.Second)
		finished, begun := s.file(), s.file()
		s.Must(s.send(s.Context(), 1, finished))
		s.sendPart(2, begun, 0, window.AllVideos)
		s.sendPart(2, begun, 1, "v15")
		time.Sleep(time.Second)
		st, err := s.fleet.Look(s.Context())
		s.Must(err)
		if !slices.ContainsFunc(st.Warnings, func(p status.Problem) bool { return strings.Contains(p.What, "import") }) {
			s.Errorf("warnings %v, want one of an unfinished import", st.Warnings)
		}
		erased := []string{"v01", "v02", "v04", "v05", "v25", "v26", "v28", "v29"}
		s.Must(s.fleet.Erase(s.Context(), erased, func(fleet.Erasure) {}))
		for _, video := range erased {
			delete(s.want, video)
		}
		time.Sleep(10 * time.Second)
		stop()

		s.Must(s.resize(2))
		s.Cfg.RepartitionPartitions, s.Cfg.Stores = 2, new(fleettest.Disks)
		s.start()()
		_, err = kadm.NewClient(s.Client).DeleteTopic(s.Context(), s.Cfg.Topics.Changelog)
		s.Must(err)
		stop = s.start()
		s.Must(s.send(s.Context(), 2, begun))
		s.Must(s.send(s.Context(), 1, finished))
		s.like(3 * time.Second)
		s.check()

		stop()
		s.Must(s.send(s.Context(), 3, begun))
		if err := s.resize(3); err == nil || !strings.Contains(err.Error(), "imported totals wait") {
			s.Errorf("a resize that would drop queued totals: %v", err)
		}
	})
}

// The first partition has forgotten an old import, and the others have not yet. It is not added there again.
func TestImportThatOnePartitionHasForgotten(t *testing.T) {
	inImportSite(t, 0, func(s *importSite) {
		s.start()()
		c, err := cluster.Open(cluster.Config{Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics})
		s.Must(err)
		defer c.Close()
		positions, err := c.Positions(s.Context())
		s.Must(err)
		for p, pos := range positions {
			var receipts []window.Receipt
			for n := range window.MaxImports + 1 - min(p, 1) {
				id := window.ImportID{byte(n >> 8), byte(n)}
				receipts = append(receipts, window.Receipt{Import: id, Partitions: 1, Through: window.AllVideos})
			}
			pos.Imports = pos.Imports.With(receipts...)
			s.Produce(&kgo.Record{
				Topic: s.Cfg.Topics.Changelog, Partition: int32(p), Key: []byte(window.PositionKey), Value: pos.Append(nil),
			})
		}
		defer s.startOn(new(fleettest.Disks))()
		s.Must(s.send(s.Context(), 0, s.file()))
		clear(s.want)
		s.like(3 * time.Second)
		s.check()
	})
}

func (s *importSite) resize(n int) error {
	r, err := resize.Open(resize.Config{Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Topics: s.Cfg.Topics, Group: "g",
		Fence: func(context.Context, string) error { return nil }}) // the processors have stopped cleanly
	s.Must(err)
	defer r.Close()
	plan, err := r.Plan(s.Context(), n)
	if err != nil {
		return err
	}
	return r.Run(s.Context(), plan)
}

// A copy of the changelog may end anywhere in the transaction of an import. A rerun adds only what is missing.
func TestImportIntoATornCopy(t *testing.T) {
	race.SkipSlow(t)
	for without := 1; without <= 3; without++ {
		inImportSite(t, uint64(without), func(s *importSite) {
			stop := s.start()
			s.like(3 * time.Second)
			time.Sleep(30 * time.Second)
			stop()
			file := s.file()
			s.Must(s.send(s.Context(), 1, file))
			s.Cfg.Grace = time.Hour // the imports stay the last records of the changelog
			s.start()()
			s.Cfg.Grace = time.Second
			from, to, topics := s.site, newSite(s.T), s.Cfg.Topics
			for _, topic := range append(topics.Aggregations[:], topics.Ingestion) {
				from.copy(to, topic, 0)
			}
			from.copy(to, topics.Changelog, without)
			cfg := from.Cfg
			cfg.Brokers, cfg.Client = to.Cfg.Brokers, to.Cfg.Client
			s.site, to.Cfg = to, cfg
			if s.run(time.Minute) == nil {
				s.Fatal("a processor counts in topics that are not adopted")
			}
			var err error
			s.fleet, err = fleet.Open(fleet.Config{Brokers: cfg.Brokers, Kafka: cfg.Client, Topics: topics, Group: "g"})
			s.Must(err)
			defer s.fleet.Close()
			time.Sleep(time.Minute) // the group forgets the processor
			plan, err := s.fleet.PlanAdoption(s.Context())
			s.Must(err)
			s.Must(s.fleet.Adopt(s.Context(), plan))
			defer s.startOn(new(fleettest.Disks))()
			if again, err := parcels.Prepare(s.Context(), s.fleet.Cluster(), window.ImportID{0, 1}); err != nil || again.Finished {
				s.Fatalf("got %+v, %v; want a copy that lacks a receipt", again, err)
			}
			s.Must(s.send(s.Context(), 1, file))
			s.like(3 * time.Second)
			s.check()
		})
	}
}
