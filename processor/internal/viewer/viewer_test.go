package viewer_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/window"
)

func withViewers(t *testing.T, test func(*testing.T, *viewerSite)) {
	synctest.Test(t, func(t *testing.T) { test(t, newViewerSite(t)) })
}

func (s *viewerSite) wantReadAt(addr string) {
	s.T.Helper()
	offsets, err := kadm.NewClient(s.Client).FetchOffsets(context.Background(), s.Cfg.Viewers.Group)
	if o, _ := offsets.Lookup(pairs.DefaultIntents, 0); !strings.HasSuffix(o.Metadata, " read="+addr) {
		s.T.Errorf("the offset's metadata is %q (%v), want the address %s", o.Metadata, err, addr)
	}
}

func TestViewerReads(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.wantReadAt("first:9100")
		s.click("ann", "+cat", "+cat", "-eel")
		next := s.send("ann", "+dog", "+ant")
		a, code := s.ask(pairs.Query{Viewer: "ann", Next: next, Videos: []string{"eel", "dog", "cat"}})
		if got := likedVideos(a); code != 200 || !slices.Equal(got, []string{"dog", "cat"}) || a.Stale {
			t.Errorf("right after the write: status %d and %+v, want dog and cat", code, a)
		}
		first, _ := s.ask(pairs.Query{Viewer: "ann", Limit: 2})
		rest, _ := s.ask(pairs.Query{Viewer: "ann", Limit: 2, After: &first.Likes[1]})
		if !first.More || rest.More || !slices.Equal(likedVideos(rest), []string{"cat"}) {
			t.Errorf("the pages are %+v and %+v, want the oldest like alone on the second", first, rest)
		}
		for want, q := range map[int]pairs.Query{
			400: {Viewer: "ann", Limit: pairs.MaxCheck + 1},
			421: {Viewer: "ann", Limit: 1, Partition: 1},
			503: {Viewer: "ann", Limit: 1, Next: next + 1},
		} {
			if _, code := s.ask(q); code != want {
				t.Errorf("%+v: status %d, want %d", q, code, want)
			}
		}
		if a, code := askViewer(s.handler.Load().(http.Handler), "guess", pairs.Query{Viewer: "ann", Limit: 1}); code != 401 || a.Likes != nil {
			t.Errorf("with a wrong secret: status %d and %+v, want 401", code, a)
		}
		s.HideOffsets()
		time.Sleep(7 * time.Second)
		if a, code := s.ask(pairs.Query{Viewer: "ann", Limit: 9}); code != 200 || !a.Stale || len(a.Likes) != 3 {
			t.Errorf("without news of the intents: status %d and %+v, want three likes, and stale", code, a)
		}
	})
}

// Records of other programs change nothing, and restarts keep everything, with a store and without one.
func TestViewerRestarts(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat", "cat", "+dog")
		s.click("bob", "+cat", "+dog", "+eel")
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("ann"), Value: []byte("junk")})
		s.Stop()
		s.send("bob", "-dog")
		s.Produce(&kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("ann\tfox"), Value: []byte("1")})
		s.Start()
		s.click("ann", "+cat", "x", "+eel")
		s.Stop()
		s.Cfg.PairStores = nil
		s.Start()
		s.click("bob", "+cat", "-dog")
		s.wantLiked("ann", "eel")
		s.wantPairs(map[string]int64{"cat": 1, "eel": 2})
		s.WantLine("is emptied", 0)
		s.WantLine("=ann", 0)

		s.send("", "ceel", "oeel")
		s.click("bob", "+eel")
		s.wantLiked("ann")
		s.wantLiked("bob", "cat", "eel")
	})
}

func TestViewerStandbyTakesOver(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Cfg.Standbys = 1
		s.Start()
		s.click("ann", "+cat", "+dog")
		second := s.second()
		time.Sleep(10 * time.Second)
		s.click("ann", "-dog", "+eel")
		s.Stop()
		s.handler.Store(second)
		time.Sleep(3 * time.Second)
		s.click("ann", "+cat", "-eel")
		s.wantLiked("ann", "cat")
		s.wantPairs(map[string]int64{"cat": 1})
		s.wantReadAt("second:9100")
		s.WantLine(`"a standby takes over" stage=viewer partition=0 current=true`, 1)
	})
}

// Another producer takes the task's transactional id, and dies in a transaction. The task that it has fenced commits
// nothing, begins again, and ends that transaction.
func TestViewerIsFenced(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat")
		zombie := s.NewClient(kgo.TransactionalID(window.TransactionalID(pairs.DefaultPairs, 0)), kgo.TransactionTimeout(time.Minute))
		defer zombie.Close()
		zombie.BeginTransaction()
		err := zombie.ProduceSync(t.Context(), &kgo.Record{Topic: pairs.DefaultPairs, Key: []byte("ann\tdog"), Value: []byte("1")},
			&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("dog")}).FirstErr()
		if err != nil {
			t.Fatal(err)
		}
		s.click("ann", "+cat", "+eel")
		if err := zombie.EndTransaction(t.Context(), kgo.TryCommit); err == nil {
			t.Error("the zombie has committed")
		}
		s.wantPairs(map[string]int64{"cat": 1, "eel": 1})
		s.wantLiked("ann", "cat", "eel")
	})
}

func TestViewerChangelogLosesItsEnd(t *testing.T) {
	for _, leader := range []string{"stopped", "without store", "idle", "busy"} {
		t.Run(leader, func(t *testing.T) {
			withViewers(t, func(t *testing.T, s *viewerSite) {
				s.Start()
				s.click("ann", "+cat")
				s.click("bob", "+cat", "+dog")
				s.click("ann", "-cat", "+eel")
				if leader == "without store" {
					s.Cfg.PairStores = nil
				}
				if leader != "idle" && leader != "busy" {
					s.Stop()
				}
				s.Truncate(pairs.DefaultPairs, 0, 6) // the barrier, the first position and one like, with their markers
				if leader == "busy" {
					// Without end offsets, only the next write can show the loss.
					s.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
						s.Kafka.KeepControl()
						if s.Log.With("has lost committed records") > 0 {
							return nil, nil, false
						}
						return nil, errors.New("no offsets"), true
					})
					s.send("cy", "+fox", "-fox")
				}
				if s.Cancel == nil {
					s.Start()
				} else {
					time.Sleep(20 * time.Second)
				}
				s.wantPairs(map[string]int64{"cat": 1, "dog": 1, "eel": 1})
				s.click("bob", "+dog", "-cat")
				s.wantPairs(map[string]int64{"dog": 1, "eel": 1})
				s.wantLiked("ann", "eel")
				if leader == "without store" {
					s.WantLine("intents are applied again", 1)
				} else {
					s.WantLine("is complete again", 1)
				}
			})
		})
	}
}

// Whatever happens to the topic of intents, the pairs stay, and later intents count.
func TestViewerIntentsAreLost(t *testing.T) {
	race.SkipShort(t)
	for line, lose := range map[string]func(*viewerSite){
		"has lost records that were read": func(s *viewerSite) { s.Truncate(pairs.DefaultIntents, 0, 1) },
		"deleted and created again":       func(s *viewerSite) { s.DeleteTopic(pairs.DefaultIntents) },
		"deleted before they were read":   func(s *viewerSite) { s.expireIntents(s.send("ann", "+fox")) },
	} {
		t.Run(line, func(t *testing.T) {
			withViewers(t, func(t *testing.T, s *viewerSite) {
				s.Start()
				s.click("ann", "+cat", "+dog", "+eel")
				s.Stop()
				lose(s)
				s.Start()
				s.Stop()
				s.send("ann", "-cat") // it may have an offset that the last mark covers
				s.Start()
				s.wantPairs(map[string]int64{"dog": 1, "eel": 1})
				s.WantLine(line, 1)
			})
		})
	}
}

func (s *viewerSite) expireIntents(before int64) {
	var below kadm.Offsets
	below.AddOffset(pairs.DefaultIntents, 0, before, -1)
	if _, err := kadm.NewClient(s.Client).DeleteRecords(context.Background(), below); err != nil {
		s.T.Fatal(err)
	}
}

func TestViewerHoldsForOtherPartitions(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		for _, topic := range []string{pairs.DefaultIntents, pairs.DefaultPairs} {
			s.Stop()
			if _, err := kadm.NewClient(s.Client).UpdatePartitions(t.Context(), 2, topic); err != nil {
				t.Fatal(err)
			}
			s.Start()
			s.wantHeld("counter resize --viewers 2")
		}
		s.WantLine("reading intents", 1)
	})
}

func TestViewerHoldsForADangerousSetting(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.Stop()
		s.Alter(pairs.DefaultPairs, "cleanup.policy", "delete")
		s.Start()
		s.wantHeld("--add-config cleanup.policy=compact")
		s.Alter(pairs.DefaultPairs, "cleanup.policy", "compact")
		time.Sleep(time.Minute)
		s.click("ann", "+cat")
		s.wantLiked("ann", "cat")
	})
}

func TestViewersNeedASecret(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Cfg.Viewers.Secret = ""
		if err := pipeline.Run(t.Context(), s.Cfg); err == nil || !strings.Contains(err.Error(), "COUNTER_VIEWERS_SECRET") {
			t.Errorf("Run returned %v, want an error that names the setting", err)
		}
	})
}

// stuckPairs are stores that take nothing until a channel is closed.
type stuckPairs struct {
	pipeline.PairStores
	pairstore.Store
	until chan struct{}
}

func (s stuckPairs) Open(p int32) (_ pairstore.Store, err error) {
	s.Store, err = s.PairStores.Open(p)
	return s, err
}

func (s stuckPairs) Apply(rows []pairs.Row, head pairstore.Head) error {
	<-s.until
	return s.Store.Apply(rows, head)
}

// A restore that stands still for longer than a stuck task may neither holds up other likes nor ends the process.
func TestViewerSlowRestore(t *testing.T) {
	race.SkipShort(t)
	withViewers(t, func(t *testing.T, s *viewerSite) {
		const viewers = 10_000
		s.Start()
		for i := range viewers {
			s.Client.Produce(t.Context(), &kgo.Record{Topic: pairs.DefaultIntents, Key: fmt.Append(nil, i), Value: []byte("+cat")}, nil)
		}
		s.click("ann", "+cat")
		s.Stop()
		stuck := stuckPairs{PairStores: pipeline.NewMemoryPairStores(), until: make(chan struct{})}
		s.Cfg.PairStores = stuck
		s.Start()
		time.Sleep(time.Minute)
		s.wantHeld("is being restored")
		if _, code := s.ask(pairs.Query{Viewer: "ann", Limit: 1}); code != 503 {
			t.Errorf("during the restore, a read gets status %d, want 503", code)
		}
		close(stuck.until)
		s.click("0", "-cat")
		s.wantLiked("ann", "cat")
		if got := s.totals()["cat"]; got != viewers {
			t.Errorf("the total is %d, want %d", got, viewers)
		}
	})
}
