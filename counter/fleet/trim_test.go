package fleet_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/erase"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

func (s *pairSite) schedule() retention.Schedule {
	return retention.Schedule{Keep: s.Cfg.IngestionRetention, FinalWithin: s.Cfg.Pane + s.Cfg.Grace + s.Cfg.IdleAfter}
}

// ends returns the end offsets of a topic.
func (s *pairSite) ends(topic string) map[int32]int64 {
	ends := make(map[int32]int64)
	for _, p := range s.Kafka.PartitionInfos(topic) {
		ends[p.Partition] = p.HighWatermark
	}
	return ends
}

// left returns how many records from before some end offsets a topic still has.
func (s *pairSite) left(topic string, ends map[int32]int64) (n int64) {
	for _, p := range s.Kafka.PartitionInfos(topic) {
		n += max(ends[p.Partition]-p.LogStartOffset, 0)
	}
	return n
}

// wantTrimmed waits for as long as the schedule allows. Then only the last like of each partition may be left.
func (s *pairSite) wantTrimmed() {
	s.Helper()
	topic := s.Cfg.Topics.Ingestion
	ends := s.ends(topic)
	time.Sleep(s.schedule().LikesGone())
	if n := s.left(topic, ends); n > int64(len(ends)) {
		s.Errorf("%d counted likes are left, want at most one in each partition", n)
	}
}

// refuse makes Kafka refuse a kind of request for a topic, until end is called.
func (s *pairSite) refuse(key kmsg.Key, topic string, err *kerr.Error) (end func()) {
	return s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Topic: topic, Err: err, Count: -1}).Remove
}

func TestRecordsFromTheFutureAreTrimmed(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		s.Cfg.CreateTime = true
		defer s.start()()
		ahead := time.Now().AddDate(1, 0, 0)
		for p := range int32(2) {
			s.Produce(&kgo.Record{Topic: inputs[0], Partition: p, Value: []byte("comet"), Timestamp: ahead},
				&kgo.Record{Topic: inputs[1], Partition: p, Key: []byte("ann"), Value: []byte("x"), Timestamp: ahead})
		}
		s.want["comet"] = 2
		s.anonymous("dog", 10)
		s.click(pairs.Like, "cat", 5, 2)
		time.Sleep(5 * time.Second)
		intents := s.ends(inputs[1])
		s.wantTrimmed()
		if n := s.left(inputs[1], intents); n > 0 {
			s.Errorf("%d handled intents are left", n)
		}
		s.check()
		s.wantStatus(0, 0, "")
	})
}

// The keys of counted likes are read again at each start.
func TestLikesFromThePastStayForTheRetention(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		s.Cfg.CreateTime, s.Cfg.Keys.Window = true, keep
		old := time.Now().Add(-48 * time.Hour)
		for range 2 {
			stop := s.start()
			time.Sleep(10 * time.Second)
			for i := range 20 {
				s.Produce(&kgo.Record{
					Topic: inputs[0], Value: []byte("dog"), Timestamp: old,
					Headers: []kgo.RecordHeader{{Key: likes.KeyHeader, Value: fmt.Append(nil, "key-", i)}},
				})
			}
			time.Sleep(15 * time.Second)
			stop()
		}
		if n := s.held(inputs[0]); n != 40 {
			s.Errorf("%d of 40 records are left", n)
		}
		defer s.start()()
		s.want["dog"] = 20
		s.check()
		s.wantTrimmed()
	})
}

func TestAuditCoversAnOutage(t *testing.T) {
	inTrimmingSite(t, func(s *pairSite, _ []string) {
		s.start()()
		for range 5 {
			s.anonymous("dog", 10)
			time.Sleep(keep)
		}
		defer s.start()()
		time.Sleep(keep / 2)
		if audited, _ := s.recount(); audited != 50 {
			s.Errorf("the audit covers %d of 50 likes", audited)
		}
	})
}

// No leader lasts for a retention, so each must go on with the notes of the one before.
func TestNotesOutlastRestarts(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		s.start()()
		s.click(pairs.Like, "cat", 10, 2)
		intents := s.ends(inputs[1])
		for range 4 {
			stop := s.start()
			time.Sleep(keep / 3)
			stop()
		}
		if n := s.left(inputs[1], intents); n > 0 {
			s.Errorf("%d handled intents are left", n)
		}
	})
}

func TestLostNotesOnlyDelay(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		stop := s.start()
		s.anonymous("dog", 10)
		s.click(pairs.Like, "cat", 10, 2)
		time.Sleep(keep / 2)
		stop()
		_, err := kadm.NewClient(s.Client).DeleteGroups(s.Context(), s.Cfg.Group, s.Cfg.Viewers.Group)
		s.Must(err)
		defer s.start()()
		time.Sleep(5 * time.Second)
		s.wantTrimmed()
		s.check()
		s.wantStatus(0, 0, "")
	})
}

// Notes name offsets, which a new topic gives to other records.
func TestNotesDeleteNothingFromANewTopic(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		stop := s.start()
		s.anonymous("dog", 10)
		time.Sleep(keep / 2)
		stop()
		_, err := kadm.NewClient(s.Client).DeleteTopic(s.Context(), inputs[0])
		s.Must(err)
		defer s.start()()
		s.Client.PurgeTopicsFromClient(inputs[0])
		s.anonymous("eel", 30)
		time.Sleep(keep - 10*time.Second)
		if n := s.held(inputs[0]); n != 30 {
			s.Errorf("%d of 30 new likes are left", n)
		}
	})
}

func TestLikesGoIfViewerNeverTrims(t *testing.T) {
	race.SkipSlow(t)
	for name, change := range map[string]func(*pairSite){
		"viewers are off":  func(s *pairSite) { s.Cfg.Viewers.On = false },
		"intents stay":     func(s *pairSite) { s.setRetention("-1", "intents") },
		"Kafka deletes":    func(s *pairSite) { s.setRetention("600000", "intents") },
		"Kafka refuses it": func(s *pairSite) { s.refuse(kmsg.DeleteRecords, "intents", kerr.TopicAuthorizationFailed) },
		"VIEWER may not run": func(s *pairSite) {
			s.Kafka.Fault(kfake.Fault{Group: s.Cfg.Viewers.Group, Err: kerr.GroupAuthorizationFailed, Count: -1})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inTrimmingSite(t, func(s *pairSite, _ []string) {
				stop := s.start()
				s.click(pairs.Like, "cat", 10, 2)
				time.Sleep(10 * time.Second)
				stop()
				change(s)
				defer s.start()()
				s.anonymous("dog", 10)
				time.Sleep(5 * time.Second)
				s.wantTrimmed()
			})
		})
	}
}

func TestStatusReportsAStalledTrim(t *testing.T) {
	race.SkipSlow(t)
	for cause, tc := range map[string]struct {
		key   kmsg.Key
		topic string
		err   *kerr.Error
	}{
		"their counts are not final":                   {kmsg.Produce, likes.DefaultTopics().Changelog, kerr.TopicAuthorizationFailed},
		"VIEWER does not delete viewers' old requests": {kmsg.Produce, "likes", kerr.TopicAuthorizationFailed},
		"requests to Kafka fail":                       {kmsg.OffsetFetch, "", kerr.UnknownServerError},
	} {
		t.Run(cause, func(t *testing.T) {
			inTrimmingSite(t, func(s *pairSite, inputs []string) {
				defer s.start()()
				s.click(pairs.Like, "cat", 10, 2)
				time.Sleep(10 * time.Second)
				fault := kfake.Fault{Keys: []kmsg.Key{tc.key}, Topic: tc.topic, Err: tc.err, Count: -1}
				if tc.key == kmsg.OffsetFetch {
					fault.Group = s.Cfg.Group + "-count"
				}
				end := s.Kafka.Fault(fault).Remove
				s.click(pairs.Like, "eel", 10, 2)
				s.anonymous("dog", 10)
				time.Sleep(s.schedule().LikesGone() + time.Minute + 20*time.Second)
				s.wantProblem(inputs[0]+" only grows", cause)
				if keeps, err := erase.Keeps(s.Context(), s.topics()); err == nil {
					s.Errorf("an erasure is promised within %v", keeps)
				}
				end()
				time.Sleep(30 * time.Second)
				s.check()
				s.wantStatus(0, 0, "")
				s.wantTrimmed()
			})
		})
	}
}

// wantProblem checks that the status has a problem with the given beginning and end.
func (s *pairSite) wantProblem(what, why string) {
	s.Helper()
	status, err := s.fleet.Look(s.Context())
	s.Must(err)
	for _, p := range status.Problems {
		if strings.HasPrefix(p.What, what) && strings.Contains(p.What, why) {
			s.Log(p)
			return
		}
	}
	s.Errorf("the problems are %v, want one with %q and %q", status.Problems, what, why)
}

// A processor that makes no notes leaves its successor none, and the retention then begins again.
func TestDeadlineOfAnErasureAllowsForMissingNotes(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		const month = 30 * 24 * time.Hour
		s.Cfg.IngestionRetention = month
		stop := s.start()
		time.Sleep(10 * time.Second)
		stop()
		admin := kadm.NewClient(s.Client)
		fetched, err := admin.FetchOffsets(s.Context(), s.Cfg.Viewers.Group)
		s.Must(err)
		offsets := fetched.Offsets()
		last := offsets["intents"][1]
		noted := offsetmeta.Parse(last.Metadata)
		noted.Trim = offsetmeta.Trim{}
		last.Metadata = noted.String()
		offsets["intents"][1] = last
		s.Must(admin.CommitAllOffsets(s.Context(), s.Cfg.Viewers.Group, offsets))
		if keeps, err := erase.Keeps(s.Context(), s.topics()); err != nil || keeps < 2*month {
			s.Errorf("ids stay for %v, %v; want more than two months", keeps, err)
		}
	})
}
