package count_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// folder is a data folder: stores, and the files beside them.
type folder struct {
	listedDisks
	dir string
}

func newFolder(t *testing.T) *folder {
	return &folder{listedDisks{new(pipelinetest.Disks), []int{0, 1, 2}}, t.TempDir()}
}

func (f *folder) setAside(p int) (string, error) { return fmt.Sprint("aside-", p), f.Destroy(p) }

func (f *folder) forgetOrigins(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(f.dir, "changelog-*-origin"))
	if len(files) == 0 {
		t.Fatal("the folder records no origin")
	}
	for _, file := range files {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
}

// newCluster returns a storage with a cluster id and a folder of its own.
func newCluster(t *testing.T, id string) (*pipelinetest.Storage, *folder) {
	s, f := pipelinetest.NewStorageWith(t, []kfake.Opt{kfake.ClusterID(id)}), newFolder(t)
	s.Cfg.CommitInterval, s.Cfg.LiveInterval = time.Second, time.Second
	use(s, f)
	return s, f
}

func use(s *pipelinetest.Storage, f *folder) {
	s.Cfg.Stores, s.Cfg.DataDir, s.Cfg.SetAside = f, f.dir, f.setAside
}

// count runs a processor until n more likes of a video are in a final count.
func count(s *pipelinetest.Storage, video string, n int) {
	s.Start()
	s.Like(video, n)
	time.Sleep(30 * time.Second)
	s.Stop()
}

func topicsOf(name string) likes.Topics {
	return likes.Topics{
		Ingestion: name + "likes", Repartition: name + "sums", Live: name + "running", Dead: name + "dead",
		Aggregations: [...]string{name + "1", name + "5", name + "10"},
	}.WithInternal()
}

func TestWrongClusterIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		right, f := newCluster(t, "right")
		count(right, "cat", 7)
		wrong, _ := newCluster(t, "wrong")
		use(wrong, f)
		const both = `were filled from cluster "right", not "wrong": correct KAFKA_BROKERS`
		wrong.Refuses(both)
		wrong.Refuses("[code=foreign_stores]") // for scripts/run/start.sh
		if topics, err := kadm.NewClient(wrong.Client).ListTopics(t.Context()); err != nil || len(topics) > 0 {
			t.Errorf("the wrong cluster has the topics %v (%v), want none", topics.Names(), err)
		}

		// An administrator has created the changelog.
		if _, err := kadm.NewClient(wrong.Client).CreateTopic(t.Context(), 3, 1, pipelinetest.TopicConfig("cleanup.policy", "compact"), wrong.Cfg.Topics.Changelog); err != nil {
			t.Fatal(err)
		}
		wrong.Refuses(both)

		count(right, "cat", 3)
		right.Want("cat", 10)
		right.WantLine("set aside", 0)

		// The right cluster is lost, and the operator follows the manual.
		f.forgetOrigins(t)
		count(wrong, "cat", 1)
		if sum, total := wrong.Finals("cat"); sum != 1 || total != 11 {
			t.Errorf("on the new cluster, final counts add up to %d, and the total is %d; want 1 and 11", sum, total)
		}
	})
}

func TestEmptyFolderStartsWithoutTheOldCounts(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		old, f := newCluster(t, "old")
		count(old, "cat", 7)
		own, _ := newCluster(t, "own")
		use(own, f)
		own.Refuses("an empty COUNTER_DATA_DIR")
		use(own, newFolder(t))
		count(own, "cat", 1)
		own.Want("cat", 1)

		// The way back needs none of the old stores.
		use(old, newFolder(t))
		count(old, "cat", 3)
		old.Want("cat", 10)
	})
}

func TestStoresOfOtherTopicsAreRefused(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "one")
		count(s, "cat", 7)
		right := s.Cfg
		s.Cfg.Group, s.Cfg.Topics = "staging", topicsOf("staging-")
		s.Refuses(`not "staging-sums-changelog": correct the names of the topics`)
		s.Cfg = right
		count(s, "cat", 3)
		s.Want("cat", 10)
	})
}

// A folder of an earlier release records no origin, so its stores fill the wrong cluster's changelog.
// They must not come back as the survivors of a loss.
func TestStoresReturnFromAnotherCluster(t *testing.T) {
	race.SkipDetector(t)
	synctest.Test(t, func(t *testing.T) {
		right, f := newCluster(t, "right")
		count(right, "cat", 7)
		f.forgetOrigins(t)
		wrong, _ := newCluster(t, "wrong")
		use(wrong, f)
		count(wrong, "cat", 1)
		count(right, "cat", 3)
		right.Want("cat", 10)
		right.WantLine("a store was set aside", 3)
	})
}

func TestFolderOfAnotherEnvironmentIsSetAside(t *testing.T) {
	race.SkipSlow(t)
	for _, id := range []string{"production", "staging"} {
		t.Run("staging is on the cluster "+id, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				production, _ := newCluster(t, "production")
				count(production, "cat", 7)
				production.ExpireLikes()
				staging, f := newCluster(t, id)
				staging.Cfg.Topics = topicsOf("staging-")
				count(staging, "cat", 1)
				use(production, f)
				count(production, "cat", 3)
				production.Want("cat", 10)
				production.WantLine(`store_origin="topic staging-sums-changelog of group \"g\" on cluster \"`+id, 3)
			})
		})
	}
}

func TestUnusedStoreOfAnotherChangelogIsKept(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		staging, f := newCluster(t, "staging")
		count(staging, "cat", 1)
		production, _ := newCluster(t, "production")
		production.Cfg.IngestionPartitions, production.Cfg.RepartitionPartitions = 1, 1
		count(production, "cat", 1)
		use(production, f)
		production.Start()
		time.Sleep(11 * time.Minute)
		production.WantLine("a store was set aside", 3)
		production.WantLine("deleted unused store", 0)
	})
}

func TestOutputsOfAnotherFleetAreRefused(t *testing.T) {
	race.SkipSlow(t)
	theirs := likes.DefaultTopics()
	for name, tt := range map[string]struct {
		group string
		share func(*likes.Topics)
	}{
		"running counts":         {"staging", func(own *likes.Topics) { own.Live = theirs.Live }},
		"final counts":           {"staging", func(own *likes.Topics) { own.Aggregations[0] = theirs.Aggregations[0] }},
		"both, in the one group": {"g", func(own *likes.Topics) { own.Live, own.Aggregations = theirs.Live, theirs.Aggregations }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, _ := newCluster(t, "shared")
				count(s, "cat", 7)
				production := s.Cfg
				use(s, newFolder(t))
				s.Cfg.Group, s.Cfg.Topics = tt.group, topicsOf("staging-")
				s.CreateIngestion(3)
				s.Like("cat", 1)
				tt.share(&s.Cfg.Topics)
				s.Refuses("shares topics with the fleet of consumer group g-count")
				s.ExpireOffsets()
				s.Refuses(`has the counts of another fleet, with group "g" and changelog video_clicks_partitioned-changelog`)
				s.Cfg = production
				count(s, "cat", 3)
				s.Want("cat", 10)
			})
		})
	}
}

func TestEstablishedFleetOfTheSameGroupIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "shared")
		count(s, "cat", 7)
		production := s.Cfg
		use(s, newFolder(t))
		s.Cfg.Topics = topicsOf("staging-")
		count(s, "cat", 1)
		s.Cfg.Topics.Live = production.Topics.Live
		s.ExpireOffsets()
		s.Refuses("has the counts of another fleet")
		s.Cfg = production
		count(s, "cat", 3)
		s.Want("cat", 10)
	})
}

func TestAbandonedChangelogIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, f := newCluster(t, "one")
		count(s, "cat", 7)
		old := s.Cfg.Topics
		s.Cfg.Topics.Repartition = "moved"
		moved := s.Cfg.Topics.WithInternal()
		f.forgetOrigins(t)
		s.Cfg.Topics = moved
		count(s, "cat", 2)
		s.Cfg.Topics = old
		s.Refuses("the counts have moved to the changelog moved-changelog")
		s.Cfg.Topics = moved
		count(s, "cat", 1)
		s.Want("cat", 10)
	})
}

// A second fleet insists on its names, and begins while the shared topics are empty.
func TestSharedOutputsAreReported(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "shared")
		health := pipelinetest.WatchHealth(&s.Cfg)
		s.Start()
		staging := s.Cfg
		f := newFolder(t)
		staging.Group, staging.Topics, staging.Health, staging.Stores, staging.DataDir = "staging", topicsOf("staging-"), new(pipelinetest.Health), f, f.dir
		staging.Topics.Aggregations, staging.Metrics = s.Cfg.Topics.Aggregations, prometheus.NewRegistry()
		staging.NewNames = []string{staging.Group, staging.Topics.Ingestion}
		defer pipelinetest.Start(t, staging)()
		time.Sleep(10 * time.Second)
		s.Cfg.Topics.Ingestion = staging.Topics.Ingestion
		s.Like("cat", 1)
		time.Sleep(2 * time.Minute)
		s.WantLine("two fleets write counts to one topic", 1)
		if !strings.Contains(health.Of("outputs"), "another fleet") {
			t.Errorf("the health of the outputs is %q, want it to name the other fleet", health.Of("outputs"))
		}
	})
}

func TestWrongIngestionTopicIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.Counted(t)
		right := s.Cfg.Topics
		s.Cfg.Topics.Ingestion = "typo"
		s.Cfg.Topics = s.Cfg.Topics.WithInternal()
		s.Refuses(`set VIDEO_EVENTS_INGESTION_TOPIC_NAME to "video_clicks_ingestion", not "typo"`)
		s.ExpireOffsets()
		s.Refuses("come from the likes in video_clicks_ingestion, but this processor is set to typo")
		s.Cfg.Topics = right
		s.GoesOn()
	})
}

func TestCopyOfTheIngestionTopicIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "one")
		began := time.Now()
		s.Start()
		s.Like("cat", 7)
		time.Sleep(3 * time.Minute)
		s.Stop()
		s.RecreateIngestion()
		for range 7 {
			s.LikeAt("cat", began.Add(10*time.Second))
		}
		s.Refuses("seems to be a copy of likes that are counted already")
		s.ExpireLikes()
		s.GoesOn()
	})
}
