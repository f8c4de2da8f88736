package viewer_test

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/procedure"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// afterLoss runs a test for each loss of pairs. The processor is stopped, its intents have expired, and two new ones
// wait.
func afterLoss(t *testing.T, test func(*testing.T, *viewerSite)) {
	for name, lose := range map[string]func(*viewerSite){
		"deleted":   func(s *viewerSite) { s.DeleteTopic(pairs.DefaultPairs) },
		"truncated": func(s *viewerSite) { s.Truncate(pairs.DefaultPairs, 0, 6) }, // ann still likes cat
	} {
		t.Run(name, func(t *testing.T) {
			withViewers(t, func(t *testing.T, s *viewerSite) {
				s.Start()
				s.click("ann", "+cat")
				s.click("bob", "+cat", "+dog")
				s.click("ann", "-cat", "+eel")
				s.Stop()
				lose(s)
				s.expireIntents(5)
				s.send("bob", "-dog", "+fox")
				test(t, s)
			})
		})
	}
}

func TestStoreRefillsTheTopic(t *testing.T) {
	afterLoss(t, func(_ *testing.T, s *viewerSite) {
		s.Start()
		s.wantPairs(map[string]int64{"cat": 1, "eel": 1, "fox": 1})
		s.Stop()
		s.Cfg.PairStores = nil
		s.Start()
		s.wantLiked("ann", "eel")
		s.wantLiked("bob", "cat", "fox")
		if got := s.losses("g-viewer"); len(got) > 0 {
			s.T.Errorf("nothing is lost, but %v is noted", got)
		}
	})
}

func TestTaskWithoutStoreWaitsForTheStore(t *testing.T) {
	race.SkipSlow(t)
	afterLoss(t, func(_ *testing.T, s *viewerSite) {
		owner := s.Cfg
		s.Cfg.PairStores = nil
		s.Start()
		s.wantHeld("start the processor whose folder")
		owner.Stores, owner.Health = new(pipelinetest.Disks), new(pipelinetest.Health)
		owner.Metrics = prometheus.NewRegistry()
		pipelinetest.Start(s.T, owner)
		time.Sleep(15 * time.Minute) // an unused store is deleted sooner
		s.Stop()
		time.Sleep(20 * time.Second)
		s.wantLiked("ann", "eel")
		s.wantLiked("bob", "cat", "fox")
	})
}

func TestWithoutAnyStoreWaitingClicksAreKept(t *testing.T) {
	afterLoss(t, func(t *testing.T, s *viewerSite) {
		s.Cfg.PairStores = nil
		s.Start()
		s.wantHeld("delete the consumer group g-viewer")
		s.Stop()
		if _, err := kadm.NewClient(s.Client).DeleteGroup(t.Context(), "g-viewer"); err != nil {
			t.Fatal(err)
		}
		s.Start()
		s.wantLiked("bob", "fox")
		s.wantLoss("g-viewer", offsetmeta.GivenUp)
		if got := s.totals(); got["fox"] != 1 || got["cat"] != 1 {
			t.Errorf("the totals are %v", got)
		}
	})
}

func TestIntentsRebuildADeletedTopic(t *testing.T) {
	withViewers(t, func(_ *testing.T, s *viewerSite) {
		s.Cfg.PairStores = nil
		s.Start()
		s.click("ann", "+cat", "+dog")
		s.Stop()
		s.DeleteTopic(pairs.DefaultPairs)
		s.Start()
		s.wantPairs(map[string]int64{"cat": 1, "dog": 1})
	})
}

func TestTopicsAreDeletedWhileInUse(t *testing.T) {
	withViewers(t, func(_ *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat")
		s.expireIntents(1)
		s.DeleteTopic(pairs.DefaultPairs)
		s.click("ann", "+dog")
		time.Sleep(time.Minute)
		s.wantPairs(map[string]int64{"cat": 1, "dog": 1})

		s.DeleteTopic(pairs.DefaultPairs)
		s.DeleteTopic(pairs.DefaultIntents)
		time.Sleep(time.Minute)
		s.wantHeld(string(procedure.FillNewTopic))
		s.Stop()
		s.Cfg.NewNames = []string{pairs.DefaultPairs}
		s.Start()
		s.wantLiked("ann", "cat", "dog")
	})
}

// halfScanned are stores whose scans fail after the first page.
type halfScanned struct {
	pipeline.PairStores
	pairstore.Store
}

func (s halfScanned) Open(p int32) (_ pairstore.Store, err error) {
	s.Store, err = s.PairStores.Open(p)
	return s, err
}

func (s halfScanned) Scan(cursor []byte, n int, videos []string) ([]pairs.Row, []byte, error) {
	if cursor != nil {
		return nil, nil, errors.New("interrupted")
	}
	return s.Store.Scan(cursor, n/8, videos)
}

func TestHalfARefillIsNotTakenForAll(t *testing.T) {
	race.SkipShort(t)
	withViewers(t, func(t *testing.T, s *viewerSite) {
		const viewers = 2000
		s.Cfg.Memory.ViewerTransaction = 16 << 10
		s.Start()
		for i := range viewers {
			s.Client.Produce(t.Context(), &kgo.Record{Topic: pairs.DefaultIntents, Key: fmt.Append(nil, i), Value: []byte("+cat")}, nil)
		}
		time.Sleep(5 * time.Second)
		s.Stop()
		s.DeleteTopic(pairs.DefaultPairs)
		stores := s.Cfg.PairStores
		s.Cfg.PairStores = halfScanned{PairStores: stores}
		s.Start()
		s.Stop()
		s.Cfg.PairStores = nil
		s.Start()
		s.Stop()
		s.WantLine("has not finished refilling", 1)
		s.Cfg.PairStores = stores
		s.Start()
		s.click("0", "-cat")
		s.wantPairs(map[string]int64{"cat": viewers - 1})
	})
}

// New likes and intents take the offsets and the leader epochs of those that the stores have.
func TestKafkaIsPutBack(t *testing.T) {
	race.SkipShort(t)
	for _, restartedTwice := range []bool{false, true} {
		withViewers(t, func(t *testing.T, s *viewerSite) {
			cold := func(change func() error) {
				s.Stop()
				s.Kafka.Close()
				if err := change(); err != nil {
					t.Fatal(err)
				}
				s.Kafka.Reopen()
				pipelinetest.AppendTimes(s.Kafka)
			}
			like := func(video string, from, to int) {
				for i := from; i < to; i++ {
					s.send(fmt.Sprint(i), "+"+video)
				}
				s.Like(video, to-from)
			}
			older := t.TempDir()
			s.Start()
			like("cat", 0, 2)
			time.Sleep(20 * time.Second)
			cold(func() error { return os.CopyFS(older, os.DirFS(s.Dir)) })
			s.Start()
			lost := time.Now()
			like("cat", 2, 30)
			time.Sleep(30 * time.Second)
			cold(func() error { return errors.Join(os.RemoveAll(s.Dir), os.CopyFS(s.Dir, os.DirFS(older))) })
			time.Sleep(2 * time.Minute)
			like("dog", 0, 6)
			if restartedTwice {
				topics := likes.DefaultTopics()
				for _, topic := range []string{topics.Ingestion, topics.Changelog, pairs.DefaultIntents, pairs.DefaultPairs} {
					s.Kafka.MoveTopicPartition(topic, 0, 0)
				}
			}
			s.Start()
			like("dog", 6, 10)
			time.Sleep(30 * time.Second)
			s.Want("dog", 20)
			s.Want("cat", 4)
			s.wantLiked("1", "cat", "dog")
			s.wantLiked("2", "dog")
			s.wantLoss("g-count", offsetmeta.PutBack, lost)
			s.wantLoss("g-viewer", offsetmeta.PutBack, lost)
			s.wantReceipts(map[int64]int{12: 200, 30: 410})
		})
	}
}
