package fleet_test

import (
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/erase"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

// Somebody deletes likes and intents while the processors are down.
func TestStatusRemembersALoss(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		admin := kadm.NewClient(kafkatest.NewClient(s, s.Cfg.Client...))
		inputs := []string{s.Cfg.Topics.Ingestion, "intents"}
		want := func(problems int, text string) {
			s.Helper()
			status, err := s.fleet.Look(s.Context())
			s.Must(err)
			s.Log(status.Warnings)
			if len(status.Problems) != problems || len(status.Warnings) != len(inputs) || !s.warns(text) {
				s.Errorf("problems %v and warnings %v, want one warning for each topic, with %q", status.Problems, status.Warnings, text)
			}
		}
		stop := s.start()
		s.click(pairs.Like, "cat", 5, 2)
		time.Sleep(10 * time.Second)
		stop()
		s.click(pairs.Unlike, "cat", 5, 2)
		s.anonymous("dog", 5)
		ends, err := admin.ListEndOffsets(s.Context(), inputs...)
		s.Must(err)
		_, err = admin.DeleteRecords(s.Context(), ends.Offsets())
		s.Must(err)
		for range 2 {
			stop = s.start()
			time.Sleep(20 * time.Second)
			want(0, "repeat the erasures")
			stop()
		}
		defer s.start()()
		s.click(pairs.Unlike, "cat", 5, 2)
		s.want = map[string]int64{}
		s.check()
	})
}

const keep = time.Minute

// inTrimmingSite runs a test on a site that keeps counted records for a minute.
func inTrimmingSite(t *testing.T, test func(s *pairSite, inputs []string)) {
	inPairSite(t, func(s *pairSite) {
		s.Cfg.IngestionRetention, s.Cfg.Keys.Window = keep, 5*time.Second
		test(s, []string{s.Cfg.Topics.Ingestion, "intents"})
	})
}

func (s *pairSite) setRetention(ms string, topics ...string) {
	s.Helper()
	change := []kadm.AlterConfig{{Name: "retention.ms", Value: &ms}}
	_, err := kadm.NewClient(s.Client).AlterTopicConfigs(s.Context(), change, topics...)
	s.Must(err)
}

// held returns how many records a topic has.
func (s *pairSite) held(topic string) (n int64) {
	for _, p := range s.Kafka.PartitionInfos(topic) {
		n += p.HighWatermark - p.LogStartOffset
	}
	return n
}

// outlast sends likes and an erasure while no processor runs, lets Kafka delete what has expired, and recounts.
func (s *pairSite) outlast(stop func()) {
	s.Helper()
	stop()
	s.anonymous("dog", 100)
	s.click(pairs.Like, "cat", 5, 2)
	s.Produce(s.topics().Record(int(pairs.Owner("u1", 2)), pairs.Intent{Op: pairs.Erase, Viewer: "u1"}))
	s.forget("u1")
	time.Sleep(3 * keep)
	s.Kafka.ApplyRetention()
	defer s.start()()
	time.Sleep(10 * time.Second)
	s.check()
	s.wantStatus(0, 0, "")
	time.Sleep(keep + 20*time.Second)
	if n := s.held(s.Cfg.Topics.Ingestion); n > int64(s.Cfg.IngestionPartitions) {
		s.Errorf("%d counted likes are left, want one in each partition", n)
	}
	s.recount() // a quiet site still has something to audit
}

// wantStatus checks the number of problems and warnings, and returns their text, which must have a given part.
func (s *pairSite) wantStatus(problems, warnings int, part string) string {
	s.Helper()
	status, err := s.fleet.Look(s.Context())
	s.Must(err)
	text := fmt.Sprint(status.Problems, status.Warnings)
	if len(status.Problems) != problems || len(status.Warnings) != warnings || !strings.Contains(text, part) {
		s.Fatalf("got %s, want %d problems and %d warnings, with %q", text, problems, warnings, part)
	}
	return text
}

func TestLikesAndErasuresWaitUntilTheyAreCounted(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, _ []string) {
		stop := s.start()
		time.Sleep(10 * time.Second)
		s.outlast(stop)
	})
}

// Kafka keeps the last segment on disk, so a later record must follow the erasure within the deadline.
func TestTrimmedIntentsLeaveTheDisk(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, _ []string) {
		defer s.start()()
		s.click(pairs.Like, "cat", 20, 2)
		time.Sleep(10 * time.Second)
		before := s.Kafka.PartitionInfos("intents")
		time.Sleep(keep + 10*time.Second)
		for i, p := range s.Kafka.PartitionInfos("intents") {
			if end := before[i].HighWatermark; p.LogStartOffset != end || p.HighWatermark != end+1 {
				s.Errorf("partition %d has the offsets %d to %d, want one record after %d", i, p.LogStartOffset, p.HighWatermark, end)
			}
		}
		s.check()
		s.wantStatus(0, 0, "")
	})
}

// The command's own settings say nothing about the fleet's retention.
func TestDeadlineOfAnErasureFollowsTheProcessors(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		const month = 30 * 24 * time.Hour
		s.Cfg.IngestionRetention = month
		defer s.start()()
		time.Sleep(10 * time.Second)
		if keeps, err := erase.Keeps(s.Context(), s.topics()); err != nil || keeps < month+32*time.Hour || keeps > month+33*time.Hour {
			s.Errorf("ids stay for %v, %v; want a month, a 24th of it, and two hours", keeps, err)
		}
	})
}

// A fleet's topics have the processors' setting as their retention, and Kafka refuses a request at first.
func TestProcessorsTakeTheDeletingOver(t *testing.T) {
	race.SkipSlow(t)
	for _, refused := range []kmsg.Key{kmsg.DeleteRecords, kmsg.IncrementalAlterConfigs} {
		t.Run(refused.Name(), func(t *testing.T) {
			inTrimmingSite(t, func(s *pairSite, inputs []string) {
				s.start()()
				s.setRetention("60000", inputs...)
				fault := s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{refused}, Err: kerr.TopicAuthorizationFailed, Count: -1})
				stop := s.start()
				time.Sleep(10 * time.Second)
				s.wantStatus(2, 0, "Delete and AlterConfigs")
				fault.Remove()
				time.Sleep(time.Minute + 5*time.Second)
				s.wantStatus(0, 0, "")
				s.outlast(stop)
			})
		})
	}
}

func TestStatusReportsATopicThatOnlyGrows(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, _ []string) {
		fault := s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DeleteRecords}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		stop := s.start()
		time.Sleep(20 * time.Second)
		s.wantStatus(2, 0, "only grows")
		if keeps, err := erase.Keeps(s.Context(), s.topics()); err == nil {
			s.Errorf("an erasure is promised within %v", keeps)
		}
		fault.Remove()
		s.outlast(stop)
	})
}

func TestOperatorsRetentionStays(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		s.start()()
		s.setRetention("-1", inputs[0])
		s.setRetention("120000", inputs[1])
		defer s.start()()
		s.anonymous("dog", 5)
		time.Sleep(2 * keep)
		if n := s.held(inputs[0]); n != 5 {
			s.Errorf("a topic without a limit has %d of 5 likes", n)
		}
		command := regexp.MustCompile(`--entity-name (\S+) --add-config retention.ms=(\d+)`).
			FindStringSubmatch(s.wantStatus(0, 1, "after 2m0s, even if they are not counted"))
		s.setRetention(command[2], command[1])
		time.Sleep(time.Minute + 5*time.Second)
		s.wantStatus(0, 0, "")
	})
}

// While COUNT stands still, the summed likes may be the only copy of its sums.
func TestLikesStayUntilTheyAreFinal(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		defer s.start()()
		time.Sleep(10 * time.Second)
		fault := s.Kafka.Fault(kfake.Fault{
			Keys: []kmsg.Key{kmsg.Produce}, Topic: s.Cfg.Topics.Changelog, Err: kerr.TopicAuthorizationFailed, Count: -1,
		})
		s.anonymous("dog", 5)
		time.Sleep(3 * keep)
		if n := s.held(inputs[0]); n != 5 {
			s.Errorf("%d of 5 likes are left, and none is final", n)
		}
		fault.Remove()
	})
}

// A trim may come at any request of an audit.
func TestAuditOvertakenByATrim(t *testing.T) {
	race.SkipSlow(t)
	inPairSite(t, func(s *pairSite) {
		s.Cfg.Keys.Window = 2 * time.Second
		stop := s.start()
		const rounds = 40
		for range rounds + 10 {
			s.anonymous("dog", 3)
			time.Sleep(15 * time.Second)
		}
		stop()
		topic, left := s.Cfg.Topics.Ingestion, new(atomic.Int32)
		s.Kafka.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			s.Kafka.KeepControl()
			if key := kmsg.Key(req.Key()); (key == kmsg.ListOffsets || key == kmsg.Fetch) && left.Add(-1) == 0 {
				for _, p := range s.Kafka.PartitionInfos(topic) {
					_ = s.Kafka.DeleteRecords(topic, p.Partition, min(p.LogStartOffset+3, p.HighWatermark))
				}
			}
			return nil, nil, false
		})
		for request := range int32(rounds) {
			left.Store(request + 1)
			if r, err := audit.Run(s.Context(), s.audit()); err != nil || r.Findings > 0 {
				s.Fatalf("with a trim at request %d: %+v, %v", request, r, err)
			}
		}
	})
}

// Imports, merges and "counter unlike" read all intents, one partition after the other.
func TestReadingIntentsOvertakenByATrim(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		s.start()()
		s.click(pairs.Like, "cat", 40, 2)
		read := int64(0)
		s.Must(s.topics().ReadAllIntents(s.Context(), make([]int64, 2), func(*kgo.Record, pairs.Intent) error {
			read++
			return s.Kafka.DeleteRecords("intents", 1, 3)
		}))
		if read != 37 {
			s.Errorf("read %d intents, want the 37 that are left", read)
		}
	})
}
