package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// keepSending writes a record ten times a second, until the returned function is called.
func (s *site) keepSending(next func(n int) *kgo.Record) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var sending sync.WaitGroup
	sending.Go(func() {
		for n := 0; wait.Sleep(ctx, 100*time.Millisecond); n++ {
			if err := s.Client.ProduceSync(s.Context(), next(n)).FirstErr(); err != nil {
				s.Error(err)
			}
		}
	})
	return func() {
		cancel()
		sending.Wait()
	}
}

// keepCounting adds a number to the total of "cat" ten times a second.
func (s *site) keepCounting(by int) (stop func()) {
	return s.keepSending(func(int) *kgo.Record {
		count := kgo.RecordHeader{Key: likes.CountHeader, Value: fmt.Append(nil, by)}
		return &kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat"), Headers: []kgo.RecordHeader{count}}
	})
}

// distant delays each request of a command, so that processors commit between its readings.
func distant([]byte) { time.Sleep(50 * time.Millisecond) }

// "counter inspect" finds no disagreement while a total rises or falls, and while panes are published.
func TestInspectBusyVideo(t *testing.T) {
	for _, by := range []int{1, -1} {
		inSite(t, func(s *site) {
			defer s.keepCounting(by)()
			for range 4 {
				s.sends = distant
				if status, printed := s.execute("inspect cat"); status != exitGood {
					s.Fatalf("with likes of %d: status %d: %s", by, status, printed)
				}
			}
		})
	}
}

// Likes that keep coming hide neither a running total that has stopped, nor one that is far off.
func TestInspectBusyVideoWithWrongTotal(t *testing.T) {
	for _, total := range []int{7, 1000} {
		inSite(t, func(s *site) {
			defer s.keepCounting(1)()
			time.Sleep(3 * time.Second)
			const running = `{"video_uid":"cat","total":%d,"windows":{"1min":{},"5min":{},"10min":{}}}`
			wrong := fmt.Appendf(nil, running, total)
			rec := kgo.Record{Topic: s.topics.Live, Partition: s.partitionOf("cat"), Key: []byte("cat"), Value: wrong}
			s.sends = func([]byte) { // so that it is the newest whenever the command looks
				again := rec
				s.Produce(&again)
			}
			want := fmt.Sprintf("the running total is %d, but", total)
			if status, printed := s.execute("inspect cat"); status != exitFinding || !strings.Contains(printed, want) {
				s.Errorf("status %d, want %q in %s", status, want, printed)
			}
		})
	}
}

// The likes of imported pairs are in the running total at once, but in the changelog only when their pane has ended.
func TestInspectOpenImport(t *testing.T) {
	inSite(t, func(s *site) {
		s.stop()
		pairSite{s}.launchWithViewers(time.Second)
		time.Sleep(5 * time.Second)
		s.works("import --pairs --yes " + writeFile(s.T, "user_id,video_id\nann,dog\nbob,dog\n"))
		time.Sleep(time.Second)
		if status, printed := s.execute("inspect dog"); status != exitGood || !strings.Contains(printed, "open 2") {
			s.Errorf("status %d, want 0 and two open likes: %s", status, printed)
		}
	})
}

// The verbs that compare readings find nothing wrong while anonymous likes, and viewers' likes and unlikes, come in.
func TestVerbsOnBusyFleet(t *testing.T) {
	race.SkipSlow(t)
	inSite(t, func(s *site) {
		s.stop()
		pairSite{s}.launchWithViewers(time.Second)
		time.Sleep(5 * time.Second)
		described, err := kadm.NewClient(s.Client).ListTopics(s.Context(), pairs.DefaultIntents)
		s.Must(err)
		owners := len(described[pairs.DefaultIntents].Partitions)
		defer s.keepCounting(1)()
		defer s.keepSending(func(n int) *kgo.Record {
			viewer, intent := fmt.Sprint("viewer", n), "+cat"
			if n%3 == 2 {
				viewer, intent = fmt.Sprint("viewer", n-2), "-cat"
			}
			return &kgo.Record{
				Topic: pairs.DefaultIntents, Partition: pairs.Owner(viewer, owners),
				Key: []byte(viewer), Value: []byte(intent),
			}
		})()
		time.Sleep(3 * time.Second)
		dir := s.TempDir()
		for _, command := range []string{
			"status", "audit", "audit --viewers", "repair --dry-run", "transactions",
			"export --wait " + filepath.Join(dir, "totals.csv"), "backup " + filepath.Join(dir, "likes.backup"),
			"merge --yes cat dog", "republish", "inspect cat", "inspect dog", "audit --viewers",
		} {
			s.sends = distant
			if status, printed := s.execute(command); status != exitGood {
				s.Errorf("counter %s: status %d: %s", command, status, printed)
			}
		}
	})
}

// After a resize, tasks forward intents in transactions. An open one must not hide a later click from --wait.
func TestWaitForAClickBehindAnOpenTransaction(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		other := s.client(kgo.TransactionalID("other"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		defer other.Close()
		s.Must(other.BeginTransaction())
		s.Must(other.ProduceSync(s.Context(), intentRecord(pairs.Like, "bob", "dog")).FirstErr())
		s.click(pairs.Like, "cat", "bob")
		var ending sync.WaitGroup
		defer ending.Wait()
		ending.Go(func() {
			time.Sleep(5 * time.Second)
			s.Must(other.EndTransaction(s.Context(), kgo.TryAbort))
		})
		s.says(exitGood, "export --pairs --wait -", "bob,cat")
	})
}

// A standby cluster has the pairs, but no intents to wait for.
func TestWaitWithoutATopicOfIntents(t *testing.T) {
	inPairSite(t, func(s pairSite) {
		s.click(pairs.Like, "cat", "bob")
		s.awaitPairs(1)
		s.stop()
		s.deleteTopic(pairs.DefaultIntents)
		s.says(exitGood, "export --pairs --wait -", "bob,cat")
	})
}

// Without VIEWER, an erasure goes ahead only if no click waits, and an open transaction can hide one.
func TestEraseBehindAnOpenTransaction(t *testing.T) {
	race.SkipSlow(t)
	for name, clicked := range map[string]bool{"no click": false, "a click": true} {
		t.Run(name, func(t *testing.T) {
			inPairSite(t, func(s pairSite) {
				s.restart() // without VIEWER
				s.likeEach("cat")
				other := s.client(kgo.TransactionalID("other"), kgo.TransactionTimeout(15*time.Minute),
					kgo.RecordPartitioner(kgo.ManualPartitioner()))
				defer other.Close()
				s.Must(other.BeginTransaction())
				s.Must(other.ProduceSync(s.Context(), intentRecord(pairs.Like, "bob", "dog")).FirstErr())
				if clicked {
					s.click(pairs.Like, "cat", "bob")
				}
				s.says(exitUnknown, "erase --yes cat", "counter transactions --abort")
				s.prints("transactions --abort --yes", "transaction aborted")
				if clicked {
					s.says(exitUnknown, "erase --yes cat", "COUNTER_VIEWERS=on")
					s.restartWithViewers(time.Second)
				}
				s.says(exitGood, "erase --yes cat", "erased")
			})
		})
	}
}
