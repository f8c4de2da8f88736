package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/race"
)

// Each program names what the brokers lack, and works all the same, also after a restart with its stores.
func TestWeakerBrokers(t *testing.T) {
	race.SkipSlow(t)
	for lacks, versions := range map[string]*kversion.Versions{
		"transaction.version 2":            kversion.V3_9_0(),
		"the request OffsetForLeaderEpoch": without(kmsg.OffsetForLeaderEpoch),
		"the request DeleteRecords":        without(kmsg.DeleteRecords),
		"the request DescribeProducers":    without(kmsg.DescribeProducers),
		"the request ListTransactions":     without(kmsg.ListTransactions),
		"the request DescribeTransactions": without(kmsg.DescribeTransactions),
	} {
		t.Run(lacks, func(t *testing.T) {
			inSite(t, func(plain *site) {
				s, warning := pairSite{plain}, "the brokers lack "+lacks
				if s.log.With(warning) == 0 {
					s.Errorf("the processor does not log %q", warning)
				}
				s.set("VIEWER_INTENTS_TOPIC_PARTITIONS=2")
				for _, viewer := range []string{"ann", "bob"} {
					s.restartWithViewers(time.Second)
					s.click(pairs.Like, "dog", viewer)
					s.recount()
				}
				s.says(exitGood, "export --wait", "dog,2")
				s.says(exitGood, "status", warning)
				s.says(exitGood, "settings --check", warning)
				s.says(exitGood, "settings --check -o json", "[] Warning")
				if strings.Contains(lacks, "DescribeProducers") {
					s.says(exitUnknown, "transactions", warning)
				}
			}, kfake.MaxVersions(versions))
		})
	}
}

// A fleet whose segments are unbounded is told how to bound them, and no check fails meanwhile.
func TestSegmentsThatPileUp(t *testing.T) {
	inSite(t, func(plain *site) {
		s := pairSite{plain}
		alter := func(settings string) {
			var changes []kadm.AlterConfig
			for setting := range strings.SplitSeq(settings, ",") {
				key, value, _ := strings.Cut(setting, "=")
				changes = append(changes, kadm.AlterConfig{Name: key, Value: &value})
			}
			_, err := kadm.NewClient(s.Client).AlterTopicConfigs(s.Context(), changes, "video_likes_live")
			s.Must(err)
		}
		const command = "--entity-name video_likes_live --add-config "
		alter("segment.ms=60000")
		s.set("VIEWER_INTENTS_TOPIC_PARTITIONS=2")
		s.restartWithViewers(time.Second)
		s.recount()
		if n := s.log.With(command); n != 1 {
			s.Errorf("the processor has logged the command %d times, want once", n)
		}
		s.says(exitGood, "settings --check", command)
		_, advice, found := strings.Cut(s.ends(exitGood, "status"), command)
		if !found {
			s.Fatal("the status lacks the command")
		}
		alter(strings.Fields(advice)[0])
		if printed := s.ends(exitGood, "status"); strings.Contains(printed, command) {
			s.Errorf("after the command: %s", printed)
		}
	})
}

// Counts stay exact and reach a gateway, also after a restart and under new leaders.
func TestRefusedRequests(t *testing.T) {
	race.SkipSlow(t)
	guard := []kmsg.Key{kmsg.DescribeProducers, kmsg.DescribeTransactions}
	all := append([]kmsg.Key{kmsg.OffsetForLeaderEpoch, kmsg.DeleteRecords, kmsg.ListTransactions, kmsg.ListGroups}, guard...)
	for name, tc := range map[string]struct {
		keys   []kmsg.Key
		err    *kerr.Error
		status int // of counter status
	}{
		"all are forbidden":    {all, kerr.ClusterAuthorizationFailed, exitGood},
		"all fail":             {all, kerr.UnknownServerError, exitGood},
		"all are unsupported":  {all, kerr.UnsupportedVersion, exitGood},
		"only the leaders":     {guard[:1], kerr.PolicyViolation, exitGood},
		"only the coordinator": {guard[1:], kerr.InvalidRequest, exitGood},
		"groups":               {[]kmsg.Key{kmsg.DescribeGroups}, kerr.ClusterAuthorizationFailed, exitFinding},
	} {
		t.Run(name, func(t *testing.T) {
			inSite(t, func(plain *site) {
				s := pairSite{plain}
				v := s.view(nil)
				defer v.end()
				for _, key := range tc.keys {
					s.fault(key, kfake.Fault{Err: tc.err, TopLevel: key == kmsg.ListGroups || key == kmsg.ListTransactions})
				}
				s.set("VIEWER_INTENTS_TOPIC_PARTITIONS=2")
				s.restartWithViewers(time.Second)
				s.click(pairs.Like, "dog", "ann")
				s.recount()
				if key := kmsg.OffsetForLeaderEpoch; slices.Contains(tc.keys, key) && s.log.With(key.Name()) == 0 {
					s.Error("the processor does not warn that it cannot check epochs") // the gateway has not tried yet
				}
				s.Kafka.ShufflePartitionLeaders()
				s.click(pairs.Like, "dog", "bob")
				s.recount()
				s.says(exitGood, "export --wait", "dog,2")
				v.gets("/videos/cat/likes", http.StatusOK, fmt.Sprintf(`"total":%d`, s.sent))
				v.gets("/videos/cat/likes", http.StatusOK, `"stale":false`)
				s.ends(tc.status, "status")
				checked := s.ends(exitGood, "settings --check")
				if n := strings.Count(checked, "Warning"); n != len(tc.keys) {
					s.Errorf("got %d warnings, want %d: %s", n, len(tc.keys), checked)
				}
				for _, key := range tc.keys {
					warning := key.Name() + " with " + tc.err.Message
					if !strings.Contains(checked, warning) {
						s.Errorf("counter settings --check does not say %q: %s", warning, checked)
					}
					protectsCounts := slices.Contains(guard, key) || key == kmsg.OffsetForLeaderEpoch
					if protectsCounts && s.log.With(warning) == 0 {
						s.Errorf("no program logs %q", warning)
					}
				}
			})
		})
	}
}

func TestBrokersWithoutEssentialRequests(t *testing.T) {
	for _, key := range []kmsg.Key{kmsg.InitProducerID, kmsg.JoinGroup} {
		inSite(t, func(s *site) {
			s.stop()
			s.Client.Close()
			s.Kafka.Close()
			s.startKafka(kfake.MaxVersions(without(key)))
			lacks := "the brokers lack the request " + key.Name()
			s.refuses(lacks)
			s.says(exitFinding, "status", lacks)
			s.says(exitFinding, "settings --check", lacks) // the topics are missing
		})
	}
}

// These brokers answer the question for the newest record with the oldest one.
func TestEraseWithoutNewestTime(t *testing.T) {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.ListOffsets.Int16(), 6)
	inSite(t, func(s *site) {
		s.Kafka.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			for _, topic := range r.(*kmsg.ListOffsetsRequest).Topics {
				for i, p := range topic.Partitions {
					if p.Timestamp == -3 {
						topic.Partitions[i].Timestamp = 0
					}
				}
			}
			return nil, nil, false
		})
		s.says(exitGood, "status", "version 7 of the request ListOffsets")
		time.Sleep(20 * time.Second)
		s.like(3)
		s.says(exitGood, "export --wait", "cat,10")
		s.like(3)
		s.ends(exitGood, "erase cat")
		s.sent = 0
		s.recount()
	}, kfake.MaxVersions(versions))
}

func TestNewestTimeIsRefused(t *testing.T) {
	inSite(t, func(s *site) {
		s.fault(kmsg.ListOffsets, kfake.Fault{Err: kerr.UnsupportedVersion, When: func(r kmsg.Request) bool {
			return r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp == -3
		}})
		s.says(exitGood, "export --wait", "cat,7")
	})
}

func TestEraseViewerPromisesOnlyWhatTheTopicsSay(t *testing.T) {
	type setting = kmsg.DescribeConfigsResponseResourceConfig
	inPairSite(t, func(s pairSite) {
		var got erasedViewers
		printed := s.ends(exitGood, "erase --viewer --yes -o json ann")
		s.Must(json.Unmarshal([]byte(printed[strings.Index(printed, `{"viewers"`):]), &got))
		if days := time.Until(got.GoneBy) / (24 * time.Hour); days != 9 {
			s.Errorf("promised %d days, want 9: %s", days, printed)
		}
		configs, err := kadm.NewClient(s.Client).DescribeTopicConfigs(s.Context(), pairs.DefaultPairs)
		s.Must(err)
		for _, key := range []string{"segment.ms", "max.compaction.lag.ms"} {
			for why, change := range map[string]func(*setting){
				"do not report " + key:                      func(c *setting) { c.Name = "other" },
				"do not report " + key + " of topic":        func(c *setting) { c.Value = nil },
				key + " of topic viewer_likes is read-only": func(c *setting) { c.ReadOnly = true },
			} {
				var settings []setting
				for _, c := range configs[0].Configs {
					settings = append(settings, setting{Name: c.Key, Value: c.Value})
				}
				change(&settings[slices.IndexFunc(settings, func(c setting) bool { return c.Name == key })])
				s.Kafka.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
					asked := r.(*kmsg.DescribeConfigsRequest).Resources
					if len(asked) != 1 || asked[0].ResourceName != pairs.DefaultPairs {
						return nil, nil, false
					}
					resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
					resp.Resources = []kmsg.DescribeConfigsResponseResource{{Configs: settings}}
					return resp, nil, true // once
				})
				printed := s.ends(exitGood, "erase --viewer ann")
				if !strings.Contains(printed, why) || strings.Contains(printed, "the stores by") {
					s.Errorf("want no time, and the reason %q: %s", why, printed)
				}
			}
		}
	})
}

// without returns the newest versions of all requests, but for some.
func without(keys ...kmsg.Key) *kversion.Versions {
	versions := kversion.Stable()
	for _, key := range keys {
		versions.SetMaxKeyVersion(key.Int16(), -1)
	}
	return versions
}
