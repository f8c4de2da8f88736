package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// pairSite is a site whose processor can run the stage VIEWER, in pairOwners partitions.
type pairSite struct{ *site }

const pairOwners = 2

func inPairSite(t *testing.T, test func(pairSite)) {
	inSite(t, func(plain *site) {
		s := pairSite{plain}
		s.set("VIEWER_INTENTS_TOPIC_PARTITIONS=" + strconv.Itoa(pairOwners))
		s.restartWithViewers(time.Second)
		test(s)
	})
}

func (s pairSite) restartWithViewers(commitInterval time.Duration) {
	s.stop()
	s.launchWithViewers(commitInterval)
	s.works("audit --viewers") // each task has a position
}

func (s pairSite) launchWithViewers(commitInterval time.Duration) {
	v, _, err := settings.Load(s.environ)
	s.Must(err)
	cfg := s.processor()
	cfg.Viewers, cfg.CommitInterval = v.Pairs(), commitInterval
	cfg.PairStores = s.pairStores
	cfg.Viewers.On, cfg.Viewers.NeedsNoCredentials = true, true
	s.launch(cfg)
}

func intentRecord(op pairs.Op, viewer, video string) *kgo.Record {
	return &kgo.Record{
		Topic: pairs.DefaultIntents, Partition: pairs.Owner(viewer, pairOwners),
		Key: []byte(viewer), Value: pairs.Intent{Op: op, Video: video}.AppendValue(nil),
	}
}

// audited runs the audit of viewers, and checks its exit status.
func (s pairSite) audited() (r audit.ViewersReport) {
	s.Helper()
	status, printed := s.execute("audit --viewers -o json")
	if err := json.Unmarshal([]byte(printed), &r); err != nil || status != min(r.Findings, exitFinding) {
		s.Fatalf("status %d: %s", status, printed)
	}
	return r
}

// proven checks that the audit finds all videos equal.
func (s pairSite) proven() audit.ViewersReport {
	s.Helper()
	r := s.audited()
	if r.Findings > 0 || r.Equal != r.Videos {
		s.Fatalf("no proof: %+v", r)
	}
	return r
}

func (s pairSite) awaitPairs(n int) { s.prints("status -o json", fmt.Sprintf(`"pairs":%d}`, n)) }

func (s pairSite) finds(want ...audit.Finding) {
	s.Helper()
	if got := s.audited().List; !slices.Equal(got, want) {
		s.Errorf("findings %v, want %v", got, want)
	}
}

// transact writes a record in a transaction of another program.
func (s pairSite) transact(rec *kgo.Record, end kgo.TransactionEndTry) {
	cl := s.client(kgo.TransactionalID("other"))
	defer cl.Close()
	err := cl.BeginTransaction()
	if err == nil {
		err = cl.ProduceSync(s.Context(), rec).FirstErr()
	}
	time.Sleep(30 * time.Millisecond)
	if err == nil {
		err = cl.EndTransaction(s.Context(), end)
	}
	if err != nil {
		s.Error(err)
	}
}

func (s pairSite) sumOf(video string) *kgo.Record {
	return &kgo.Record{Topic: s.topics.Ingestion, Value: []byte(video), Headers: []kgo.RecordHeader{
		{Key: pairs.TimeHeader, Value: strconv.AppendInt(nil, time.Now().UnixMilli(), 10)},
		{Key: likes.KindHeader, Value: []byte(likes.Clicked.String())},
		{Key: pairs.MarkHeader, Value: []byte(pairs.Mark{Topic: "00", Next: 1}.String())},
	}}
}

// importPair imports a total of 1 for a video, and then the pair that it stands for.
func (s pairSite) importPair(viewer, video string) {
	file := filepath.Join(s.TempDir(), "totals.csv")
	s.Must(os.WriteFile(file, []byte("video,total\n"+video+",1\n"), 0o600))
	s.works("import --yes " + file)
	s.proven()
	parcel := pairs.Intent{Op: pairs.Import, Parcel: &pairs.Parcel{Last: true, Rows: []pairs.Row{{Viewer: viewer, Video: video}}}}
	s.Produce(&kgo.Record{Topic: pairs.DefaultIntents, Partition: pairs.Owner(viewer, pairOwners), Value: parcel.AppendValue(nil)})
	s.awaitPairs(1)
}

// expire deletes all records of a topic.
func (s *site) expire(topic string) {
	admin := kadm.NewClient(s.Client)
	ends, err := admin.ListEndOffsets(s.Context(), topic)
	s.Must(err)
	_, err = admin.DeleteRecords(s.Context(), ends.Offsets())
	s.Must(err)
}

// load sends intents, repeated anonymous likes and aborted sums, until the result is called.
func (s pairSite) load() (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var running sync.WaitGroup
	running.Go(func() {
		rng := rand.New(rand.NewPCG(1, 2))
		for ; ctx.Err() == nil; time.Sleep(15 * time.Millisecond) {
			viewer, video := fmt.Sprint("u", rng.IntN(30)), []string{"cat", "dog", "eel", "fox"}[rng.IntN(4)]
			rec := intentRecord(pairs.Like, viewer, video)
			switch rng.IntN(10) {
			case 0, 1, 2:
				rec = intentRecord(pairs.Unlike, viewer, video)
			case 3:
				rec = intentRecord(pairs.Erase, viewer, "")
			case 4, 5:
				rec = &kgo.Record{Topic: s.topics.Ingestion, Value: []byte(video),
					Headers: []kgo.RecordHeader{{Key: likes.KeyHeader, Value: []byte(viewer)}}}
			}
			if err := s.Client.ProduceSync(s.Context(), rec).FirstErr(); err != nil {
				s.Error(err)
			}
		}
	})
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(700 * time.Millisecond) {
			s.transact(s.sumOf("cat"), kgo.TryAbort)
		}
	})
	return func() { cancel(); running.Wait() }
}

func TestAuditOfViewersUnderLoad(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s pairSite) {
		s.likeDog()
		s.works("erase dog --yes") // its like stays in the ingestion topic
		s.importPair("ann", "fox")

		s.restart() // without VIEWER, so that the sums of these intents come late
		s.Produce(intentRecord(pairs.Like, "ann", "cat"))
		s.Produce(intentRecord(pairs.Like, "bob", "eel"))
		s.prints("status", "no processor handles viewers' likes, which have waited since")
		s.restartWithViewers(100 * time.Millisecond)

		stop := s.load()
		defer stop()
		for end := time.Now().Add(12 * time.Second); time.Now().Before(end); time.Sleep(time.Second) { // a pane closes
			s.proven()
		}
		var r audit.Report
		status, printed := s.execute("audit -o json")
		if json.Unmarshal([]byte(printed), &r) != nil || status != exitGood || r.Late < 2 || r.Repeated == 0 {
			s.Errorf("audit: status %d, want 0 with late and repeated likes: %s", status, printed)
		}
		if status, printed := s.execute("status"); status != exitGood {
			s.Errorf("status %d: %s", status, printed)
		}
		if status, printed := s.execute("export --wait"); status != exitGood {
			s.Errorf("export: status %d: %s", status, printed)
		}
		if r := s.proven(); r.Videos != 4 || r.Pairs == 0 || r.Anonymous <= 7 {
			s.Errorf("%+v, want four videos with pairs and anonymous likes", r)
		}
	})
}

func TestAuditOfViewersFindsFaults(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.Produce(intentRecord(pairs.Like, "ann", "dog"))
		s.Produce(intentRecord(pairs.Unlike, "ann", "dog")) // so that she has a tally
		s.Produce(intentRecord(pairs.Like, "ann", "dog"))
		s.Produce(intentRecord(pairs.Like, "ann", "eel"))
		s.awaitPairs(2)
		if printed := s.works("audit --viewers"); !strings.HasPrefix(printed, "EXACT 3 videos") {
			s.Errorf("printed %s", printed)
		}

		s.transact(s.sumOf("dog"), kgo.TryCommit)
		time.Sleep(3 * time.Second)
		doubled := audit.Finding{What: audit.PairsOff, Video: "dog", By: 1}
		s.finds(doubled)
		s.prints("audit --viewers", "counter repair")

		s.stop()
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Partition: pairs.Owner("ann", pairOwners), Key: []byte("ann\teel")})
		s.finds(
			audit.Finding{What: audit.TallyOff, Viewer: "ann", By: 1}, doubled,
			audit.Finding{What: audit.PairsOff, Video: "eel", By: 1},
			audit.Finding{What: audit.PositionOff, Video: fmt.Sprint(pairs.DefaultPairs, "/", pairs.Owner("ann", pairOwners)), By: 1},
		)
	})
}

// A sum that waits is no fault, but one that is deleted unread is. Expired anonymous likes are neither.
func TestAuditOfViewersAfterRetention(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		unread := s.fault(kmsg.Fetch, kfake.Fault{Topic: s.topics.Ingestion, Err: kerr.NotLeaderForPartition})
		time.Sleep(10 * time.Second) // for the fetch that is under way
		s.Produce(intentRecord(pairs.Like, "ann", "dog"))
		time.Sleep(3 * time.Second)
		s.stop()
		unread()
		if r := s.proven(); r.Pairs != 1 {
			s.Fatalf("%+v, want one pair", r)
		}

		s.expire(s.topics.Ingestion)
		s.finds(audit.Finding{What: audit.PairsOff, Video: "dog", By: -1})
		if r := s.audited(); r.Equal != 1 || r.Anonymous != 7 {
			s.Errorf("%+v, want a proof for cat, with its seven likes", r)
		}
	})
}

func TestStatusOfViewers(t *testing.T) {
	inSite(t, func(plain *site) {
		s := pairSite{plain}
		for _, command := range []string{"status", "status -o json", "settings --check"} {
			if _, printed := s.execute(command); strings.Contains(strings.ToLower(printed), "viewer") {
				s.Errorf("%s speaks of viewers in a fleet without them: %s", command, printed)
			}
		}
		s.prints("audit --viewers", "COUNTER_VIEWERS")

		s.set("VIEWER_INTENTS_TOPIC_PARTITIONS=" + strconv.Itoa(pairOwners))
		s.restartWithViewers(time.Second)
		s.Produce(intentRecord(pairs.Like, "ann", "dog"))
		s.awaitPairs(1)
		if printed := s.works("status"); !strings.Contains(printed, "COUNT VIEWER READY") || !strings.Contains(printed, "viewer 1 ") {
			s.Errorf("printed %s", printed)
		}
		s.works("settings --check")

		parcel := pairs.Intent{Op: pairs.Import, Parcel: &pairs.Parcel{ID: [16]byte{0xab}, Last: true}}
		s.Produce(&kgo.Record{Topic: pairs.DefaultIntents, Value: parcel.AppendValue(nil)})
		s.prints("status", "import ab000000000000000000000000000000 has added only a part of its likes")
		s.Produce(&kgo.Record{Topic: pairs.DefaultIntents, Value: pairs.Intent{Op: pairs.Close, Video: "dog"}.AppendValue(nil)})
		s.prints("status", `being erased: "dog"`)
		if r := s.audited(); r.Changing != 1 || r.Findings > 0 {
			s.Errorf("%+v, want the closed video left out", r)
		}

		other := s.client(kgo.TransactionalID("importer"), kgo.TransactionTimeout(10*time.Minute))
		defer other.Close()
		s.Must(other.BeginTransaction())
		s.Must(other.ProduceSync(s.Context(), intentRecord(pairs.Like, "bob", "cat")).FirstErr())
		s.prints("status", "counter transactions --abort")
		s.works("transactions --abort --yes")
		s.works("status")

		s.stop()
		admin := kadm.NewClient(s.Client)
		_, err := admin.AlterTopicConfigs(s.Context(), []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("delete")}}, pairs.DefaultPairs)
		s.Must(err)
		s.prints("settings --check", "topic viewer_likes has cleanup.policy=delete")
		_, err = admin.CreatePartitions(s.Context(), 1, pairs.DefaultIntents)
		s.Must(err)
		for _, command := range []string{"status", "settings --check"} {
			s.prints(command, "counter resize --viewers 3")
		}
		s.deleteTopic(pairs.DefaultPairs)
		for _, command := range []string{"status", "settings --check"} {
			s.prints(command, "topic viewer_likes is missing")
		}
	})
}
