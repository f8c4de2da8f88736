package viewer_test

import (
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
)

// ends returns the end offsets of all topics.
func (s *viewerSite) ends() map[string]int64 {
	listed, err := kadm.NewClient(s.Client).ListEndOffsets(s.T.Context())
	if err != nil {
		s.T.Fatal(err)
	}
	ends := make(map[string]int64)
	listed.Each(func(o kadm.ListedOffset) { ends[o.Topic] += o.Offset })
	return ends
}

// staging gives a configuration topics of its own, except for those of viewers.
func staging(c *pipeline.Config) {
	c.Topics = likes.Topics{Ingestion: "s-in", Repartition: "s-sums", Live: "s-live", Dead: "s-dead", Aggregations: [...]string{"s1", "s5", "s10"}}.WithInternal()
}

func TestOtherNamesAreRefusedBeforeAnyWrite(t *testing.T) {
	race.SkipShort(t)
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat")
		s.Stop()
		before, right := s.ends(), s.Cfg
		for name, slip := range map[string]func(*pipeline.Config){
			"VIEWER_INTENTS_TOPIC_NAME":          func(c *pipeline.Config) { c.Viewers.Intents += "x" },
			"VIEWER_LIKES_TOPIC_NAME":            func(c *pipeline.Config) { c.Viewers.Pairs += "x" },
			"LIKES_5_MIN_AGGREGATION_TOPIC_NAME": func(c *pipeline.Config) { c.Topics.Aggregations[1] += "x" },
			"VIDEO_EVENTS_INGESTION_TOPIC_NAME":  func(c *pipeline.Config) { c.Topics.Ingestion += "x"; c.Topics = c.Topics.WithInternal() },
			"COUNTER_PREFIX":                     staging,
			"KAFKA_GROUP_ID_FOR_WORKER": func(c *pipeline.Config) {
				staging(c)
				c.Group, c.Viewers.Group, c.Viewers.Pairs = "s", "s-viewer", "s-likes" // only the intents are shared
			},
		} {
			slip(&s.Cfg)
			s.Refuses(name)
			if s.Cfg = right; !maps.Equal(s.ends(), before) {
				t.Fatalf("%s: the topics end at %v, want %v", name, s.ends(), before)
			}
		}

		s.Cfg.Topics.Aggregations[1] = "five"
		s.Refuses("COUNTER_NEW_NAMES=five")
		s.Cfg.NewNames = []string{"five"}
		s.Start()
		s.click("bob", "+cat")
		s.wantPairs(map[string]int64{"cat": 2})
	})
}

// The groups' offsets have expired, so only the position shows that the name is wrong.
func TestMisspelledIntentsWithoutOffsets(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.Produce(&kgo.Record{Topic: pairs.DefaultIntents, Value: []byte("ccat")}, &kgo.Record{Topic: pairs.DefaultIntents, Value: []byte("ocat")})
		s.click("ann", "+cat")
		s.Stop()
		s.ExpireOffsets()
		s.Cfg.Viewers.Intents += "x"
		s.Start()
		s.wantHeld("correct VIEWER_INTENTS_TOPIC_NAME")
		s.Stop()
		s.Cfg.Viewers.Intents = pairs.DefaultIntents
		s.Cfg.NewNames = []string{pairs.DefaultIntents} // the other stages have noted the slip
		s.Start()
		s.wantLiked("ann", "cat")
		s.WantLine("deleted and created again", 0)
	})
}

// fullDisk is a disk that can be full.
type fullDisk struct{ full atomic.Bool }

func (d *fullDisk) Space() error {
	if d.full.Load() {
		return state.ErrNoSpace
	}
	return nil
}

func TestViewerHandsOverOnAFullDisk(t *testing.T) {
	race.SkipShort(t)
	withViewers(t, func(t *testing.T, s *viewerSite) {
		disk := new(fullDisk)
		s.Cfg.Space, s.Cfg.Standbys = disk.Space, 1
		s.Start()
		second := s.second()
		time.Sleep(20 * time.Second)
		s.wantReadAt("first:9100")
		disk.full.Store(true)
		time.Sleep(30 * time.Second)
		s.wantReadAt("second:9100")
		if a, code := askViewer(second, "secret", pairs.Query{Viewer: "ann", Limit: 1, Next: s.send("ann", "+cat")}); code != 200 || len(a.Likes) != 1 {
			t.Errorf("the second processor answers %+v with status %d, want one like", a, code)
		}
	})
}

// A broker that is cut off from the controller still answers as the leader of the intents, and lacks the newer ones.
func TestViewerDistrustsADeposedLeader(t *testing.T) {
	withViewers(t, func(t *testing.T, s *viewerSite) {
		const topic = pairs.DefaultIntents
		s.Start()
		s.click("ann", "+cat")
		if err := s.Kafka.MoveTopicPartition(topic, 0, 0); err != nil {
			t.Fatal(err)
		}
		s.click("ann", "+dog", "-dog")
		time.Sleep(5 * time.Second)
		var refused atomic.Bool
		s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: topic, Err: kerr.OffsetOutOfRange, Count: 1,
			When: func(kmsg.Request) bool { refused.Store(true); return true }})
		s.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			asked := r.(*kmsg.ListOffsetsRequest).Topics
			if !refused.Load() || len(asked) > 1 || asked[0].Topic != topic || asked[0].Partitions[0].Timestamp != -1 {
				return nil, nil, false
			}
			answer := kmsg.ListOffsetsResponseTopicPartition{Offset: 1, LeaderEpoch: 0}
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsResponseTopicPartition{answer}}}
			return resp, nil, true
		})
		time.Sleep(30 * time.Second)
		s.WantLine("has lost records", 0)
		if !refused.Load() {
			t.Error("no fetch was refused")
		}
	})
}

// Kafka compacts a segment only once a later record has begun a new one.
func TestQuietPartitionIsWritten(t *testing.T) {
	race.SkipShort(t)
	withViewers(t, func(t *testing.T, s *viewerSite) {
		s.Start()
		s.click("ann", "+cat", "x")
		before := s.ends()[pairs.DefaultPairs]
		time.Sleep(pairs.WriteEvery + 10*time.Second)
		if after := s.ends()[pairs.DefaultPairs]; after != before+2 {
			t.Errorf("the topic has grown from %d to %d, want one position and its marker", before, after)
		}
	})
}

// A store returns after a while. It is kept only if the topic still has the tombstones of that time.
func TestStoreOlderThanTheTombstones(t *testing.T) {
	for retention, emptied := range map[string]int{"604800000": 0, "600000": 1} {
		withViewers(t, func(t *testing.T, s *viewerSite) {
			s.Start()
			s.click("ann", "+cat")
			s.Stop()
			s.Alter(pairs.DefaultPairs, "delete.retention.ms", retention)
			time.Sleep(11 * time.Minute)
			s.Start()
			s.wantLiked("ann", "cat")
			s.WantLine("may have missed removals", emptied)
		})
	}
}
