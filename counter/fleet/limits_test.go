package fleet_test

import (
	"log/slog"
	"regexp"
	"slices"
	"strconv"
	"strings"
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
	"distributed-counter/test/fleettest"
)

// watchLog returns the log of the processors that start from now on.
func (s *pairSite) watchLog() *fleettest.Log {
	log := new(fleettest.Log)
	s.Cfg.Log = slog.New(slog.NewTextHandler(log, nil))
	return log
}

func (s *pairSite) alter(topic, key, value string) {
	s.Helper()
	altered, err := kadm.NewClient(s.Client).AlterTopicConfigs(s.Context(), []kadm.AlterConfig{{Name: key, Value: &value}}, topic)
	s.Must(err)
	s.Must(altered[0].Err)
}

// advised returns the remedies of the status, which must be so many warnings. The log must have the same.
func (s *pairSite) advised(log *fleettest.Log, warnings int) (remedies []string) {
	s.Helper()
	s.wantStatus(0, warnings, "")
	status, err := s.fleet.Look(s.Context())
	s.Must(err)
	for _, w := range status.Warnings {
		if log.With("what="+strconv.Quote(w.What)+" remedy="+strconv.Quote(w.Remedy)) != 1 {
			s.Errorf("the status warns %v, but the log does not, once: %s", w, log.All())
		}
		remedies = append(remedies, w.Remedy)
	}
	return remedies
}

// follow runs the commands in some remedies, and waits until the processors have noticed.
func (s *pairSite) follow(remedies []string) {
	s.Helper()
	for _, remedy := range remedies {
		command := regexp.MustCompile(`--entity-name (\S+) --add-config (\S+)=(-?\d+)`).FindStringSubmatch(remedy)
		s.alter(command[1], command[2], command[3])
	}
	time.Sleep(time.Minute + 5*time.Second)
	s.wantStatus(0, 0, "")
}

// The topics inherit the brokers' week. Likes that have waited for longer are counted, and counted ones outlast the
// shorter setting.
func TestTopicsThatExistedWithoutSettings(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		for i, partitions := range []int{s.Cfg.IngestionPartitions, 2} {
			_, err := kadm.NewClient(s.Client).CreateTopic(s.Context(), int32(partitions), 1, nil, inputs[i])
			s.Must(err)
		}
		stop := s.start()
		time.Sleep(10 * time.Second)
		stop()
		sent := time.Now().Add(-8 * 24 * time.Hour)
		for range 30 {
			s.Produce(&kgo.Record{Topic: inputs[0], Value: []byte("dog"), Timestamp: sent})
		}
		s.Produce(&kgo.Record{Topic: inputs[1], Partition: pairs.Owner("ann", 2), Key: []byte("ann"), Value: []byte("+cat"), Timestamp: sent})
		s.want["dog"], s.pairs[[2]string{"ann", "cat"}] = 30, true
		s.Kafka.ApplyRetention()
		defer s.start()()
		s.anonymous("dog", 5)
		s.click(pairs.Like, "owl", 5, 2)
		time.Sleep(3 * keep)
		if likes, intents := s.held(inputs[0]), s.held(inputs[1]); likes < 5 || intents < 5 {
			s.Errorf("%d likes and %d intents are left, want the five new ones of each", likes, intents)
		}
		s.check()
		s.wantStatus(0, 0, "")
	})
}

// The operator keeps likes for longer than the setting, and the remedy does not change that.
func TestRemedyKeepsTheOperatorsRetention(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		const chosen = 5 * keep
		s.start()()
		s.setRetention(strconv.FormatInt(chosen.Milliseconds(), 10), inputs...)
		log := s.watchLog()
		stop := s.start()
		s.anonymous("dog", 30)
		sent := time.Now()
		time.Sleep(10 * time.Second)
		s.follow(s.advised(log, 2))
		time.Sleep(time.Until(sent.Add(chosen - time.Second)))
		if n := s.held(inputs[0]); n != 30 {
			s.Errorf("%d of 30 likes are left before their time", n)
		}
		time.Sleep(2 * keep)
		if n := s.held(inputs[0]); n > 1 {
			s.Errorf("%d of 30 likes are left after their time", n)
		}
		stop()
		s.anonymous("dog", 30)
		s.click(pairs.Like, "cat", 30, 2)
		time.Sleep(2 * chosen)
		s.Kafka.ApplyRetention()
		defer s.start()()
		time.Sleep(10 * time.Second)
		s.check()
	})
}

// Likes wait for the intents to go, so a longer retention of those takes more disk for the likes too.
func TestLongerRetentionOfIntentsIsReported(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		defer s.start()()
		time.Sleep(10 * time.Second)
		s.alter(inputs[1], "retention.ms", "631152604800")
		time.Sleep(time.Minute + 5*time.Second)
		s.wantStatus(0, 1, "")
		status, err := s.fleet.Look(s.Context())
		s.Must(err)
		s.follow([]string{status.Warnings[0].Remedy})
	})
}

func TestLimitsOfSizeAreReported(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		log := s.watchLog()
		stop := s.start()
		time.Sleep(10 * time.Second)
		limited := slices.Concat(inputs, s.Cfg.Topics.Aggregations[:])
		for _, topic := range limited {
			s.alter(topic, "retention.bytes", "1")
		}
		time.Sleep(time.Minute)
		s.follow(s.advised(log, len(limited)))
		s.outlast(stop)
		s.Kafka.ApplyRetention()
		if n := len(s.finalsByPane()); n == 0 {
			s.Error("Kafka has deleted the final counts")
		}
	})
}

// A policy allows no topic a retention of more than a day.
func TestPolicyThatLimitsTheRetention(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, _ []string) {
		var lifted atomic.Bool
		s.Kafka.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
			s.Kafka.KeepControl()
			req := r.(*kmsg.CreateTopicsRequest)
			tooLong := func(c kmsg.CreateTopicsRequestTopicConfig) bool {
				ms, _ := strconv.ParseInt(*c.Value, 10, 64)
				return c.Name == "retention.ms" && ms > (24*time.Hour).Milliseconds()
			}
			if lifted.Load() || !slices.ContainsFunc(req.Topics[0].Configs, tooLong) {
				return nil, nil, false
			}
			resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
			resp.Topics = []kmsg.CreateTopicsResponseTopic{{Topic: req.Topics[0].Topic, ErrorCode: kerr.PolicyViolation.Code}}
			return resp, nil, true
		})
		changes := s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.IncrementalAlterConfigs}, Err: kerr.PolicyViolation, Count: -1})
		log := s.watchLog()
		stop := s.start()
		s.anonymous("dog", 5)
		time.Sleep(2 * time.Minute)
		s.check()
		s.wantStatus(0, 2, "after 1m0s")
		for _, remedy := range s.advised(log, 2) {
			if !strings.Contains(remedy, "have the policy allow retention.ms=631152000000") {
				s.Errorf("the remedy is %q", remedy)
			}
		}
		lifted.Store(true)
		changes.Remove()
		s.follow(nil)
		s.outlast(stop)
	})
}

// A tool that manages the topics gives them the retention of its own definition again.
func TestRevertedRetentionIsReported(t *testing.T) {
	race.SkipSlow(t)
	inTrimmingSite(t, func(s *pairSite, inputs []string) {
		log := s.watchLog()
		stop := s.start()
		time.Sleep(10 * time.Second)
		s.setRetention("60000", inputs...)
		time.Sleep(time.Minute)
		for i, remedy := range s.advised(log, 2) {
			s.alter(inputs[i], "retention.ms", regexp.MustCompile(`set retention.ms=(\d+) in the tool`).FindStringSubmatch(remedy)[1])
		}
		s.outlast(stop)
	})
}
