package pipeline_test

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

	"distributed-counter/internal/race"
	"distributed-counter/likes"
)

// folder is a data folder: stores, and the files beside them.
type folder struct {
	listedDisks
	dir string
}

func newFolder(t *testing.T) *folder {
	return &folder{listedDisks{new(disks), []int{0, 1, 2}}, t.TempDir()}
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
func newCluster(t *testing.T, id string) (*storage, *folder) {
	s, f := newStorageWith(t, []kfake.Opt{kfake.ClusterID(id)}), newFolder(t)
	s.cfg.CommitInterval, s.cfg.LiveInterval = time.Second, time.Second
	s.use(f)
	return s, f
}

func (s *storage) use(f *folder) { s.cfg.Stores, s.cfg.DataDir, s.cfg.SetAside = f, f.dir, f.setAside }

// count runs a processor until n more likes of a video are in a final count.
func (s *storage) count(video string, n int) {
	s.start()
	s.like(video, n)
	time.Sleep(30 * time.Second)
	s.stop()
}

func topicsOf(name string) likes.Topics {
	return likes.Topics{
		Ingestion: name + "likes", Repartition: name + "sums", Live: name + "running", Dead: name + "dead",
		Aggregations: [...]string{name + "1", name + "5", name + "10"},
	}.WithInternal()
}

func TestWrongClusterIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		right, f := newCluster(t, "right")
		right.count("cat", 7)
		wrong, _ := newCluster(t, "wrong")
		wrong.use(f)
		const both = `on cluster "right", but this processor is set to topic video_clicks_partitioned-changelog of group "g" on cluster "wrong"`
		wrong.refuses(both)
		if topics, err := kadm.NewClient(wrong.cl).ListTopics(t.Context()); err != nil || len(topics) > 0 {
			t.Errorf("the wrong cluster has the topics %v (%v), want none", topics.Names(), err)
		}

		// An administrator has created the changelog.
		if _, err := kadm.NewClient(wrong.cl).CreateTopic(t.Context(), 3, 1, configOf("cleanup.policy", "compact"), wrong.cfg.Topics.Changelog); err != nil {
			t.Fatal(err)
		}
		wrong.refuses(both)

		right.count("cat", 3)
		right.want("cat", 10)
		right.wantLine("set aside", 0)

		// The right cluster is lost, and the operator follows the remedy.
		f.forgetOrigins(t)
		wrong.count("cat", 1)
		if sum, total := wrong.finals("cat"); sum != 1 || total != 11 {
			t.Errorf("on the new cluster, final counts add up to %d, and the total is %d; want 1 and 11", sum, total)
		}
	})
}

// A folder of an earlier release records no origin, so its stores fill the wrong cluster's changelog.
// They must not come back as the survivors of a loss.
func TestStoresReturnFromAnotherCluster(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		right, f := newCluster(t, "right")
		right.count("cat", 7)
		f.forgetOrigins(t)
		wrong, _ := newCluster(t, "wrong")
		wrong.use(f)
		wrong.count("cat", 1)
		right.count("cat", 3)
		right.want("cat", 10)
		right.wantLine("a store was set aside", 3)
	})
}

func TestFolderOfAnotherEnvironmentIsSetAside(t *testing.T) {
	race.SkipSlow(t)
	for _, id := range []string{"production", "staging"} {
		t.Run("staging is on the cluster "+id, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				production, _ := newCluster(t, "production")
				production.count("cat", 7)
				production.expireLikes()
				staging, f := newCluster(t, id)
				staging.cfg.Topics = topicsOf("staging-")
				staging.count("cat", 1)
				production.use(f)
				production.count("cat", 3)
				production.want("cat", 10)
				production.wantLine(`store_origin="topic staging-sums-changelog of group \"g\" on cluster \"`+id, 3)
			})
		})
	}
}

func TestUnusedStoreOfAnotherChangelogIsKept(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		staging, f := newCluster(t, "staging")
		staging.count("cat", 1)
		production, _ := newCluster(t, "production")
		production.cfg.IngestionPartitions, production.cfg.RepartitionPartitions = 1, 1
		production.count("cat", 1)
		production.use(f)
		production.start()
		time.Sleep(11 * time.Minute)
		production.wantLine("a store was set aside", 3)
		production.wantLine("deleted unused store", 0)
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
				s.count("cat", 7)
				production := s.cfg
				s.use(newFolder(t))
				s.cfg.Group, s.cfg.Topics = tt.group, topicsOf("staging-")
				s.createIngestion(3)
				s.like("cat", 1)
				tt.share(&s.cfg.Topics)
				s.refuses(`has the counts of another fleet, with group "g" and changelog video_clicks_partitioned-changelog`)
				s.cfg = production
				s.count("cat", 3)
				s.want("cat", 10)
			})
		})
	}
}

func TestEstablishedFleetOfTheSameGroupIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "shared")
		s.count("cat", 7)
		production := s.cfg
		s.use(newFolder(t))
		s.cfg.Topics = topicsOf("staging-")
		s.count("cat", 1)
		s.cfg.Topics.Live = production.Topics.Live
		s.refuses("has the counts of another fleet")
		s.cfg = production
		s.count("cat", 3)
		s.want("cat", 10)
	})
}

func TestAbandonedChangelogIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, f := newCluster(t, "one")
		s.count("cat", 7)
		old := s.cfg.Topics
		s.cfg.Topics.Repartition = "moved"
		moved := s.cfg.Topics.WithInternal()
		f.forgetOrigins(t)
		s.cfg.Topics = moved
		s.count("cat", 2)
		s.cfg.Topics = old
		s.refuses("the counts have moved to the changelog moved-changelog")
		s.cfg.Topics = moved
		s.count("cat", 1)
		s.want("cat", 10)
	})
}

// Two fleets begin on the same empty topic, where neither can see the other.
func TestSharedOutputsAreReported(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "shared")
		health := reports(&s.cfg)
		s.start()
		staging := s.cfg
		f := newFolder(t)
		staging.Group, staging.Topics, staging.Health, staging.Stores, staging.DataDir = "staging", topicsOf("staging-"), new(parts), f, f.dir
		staging.Topics.Aggregations, staging.Metrics = s.cfg.Topics.Aggregations, prometheus.NewRegistry()
		defer start(t, staging)()
		time.Sleep(10 * time.Second)
		s.cfg.Topics.Ingestion = staging.Topics.Ingestion
		s.like("cat", 1)
		time.Sleep(2 * time.Minute)
		s.wantLine("two fleets write counts to one topic", 1)
		if !strings.Contains(health.of("outputs"), "another fleet") {
			t.Errorf("the health of the outputs is %q, want it to name the other fleet", health.of("outputs"))
		}
	})
}

func TestWrongIngestionTopicIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := counted(t)
		right := s.cfg.Topics
		s.cfg.Topics.Ingestion = "typo"
		s.cfg.Topics = s.cfg.Topics.WithInternal()
		s.refuses("come from the likes in video_clicks_ingestion, but this processor is set to typo")
		s.cfg.Topics = right
		s.goesOn()
	})
}

func TestCopyOfTheIngestionTopicIsRefused(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s, _ := newCluster(t, "one")
		began := time.Now()
		s.start()
		s.like("cat", 7)
		time.Sleep(3 * time.Minute)
		s.stop()
		s.recreateIngestion()
		for range 7 {
			s.likeAt("cat", began.Add(10*time.Second))
		}
		s.refuses("seems to be a copy of likes that are counted already")
		s.expireLikes()
		s.goesOn()
	})
}
