package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/race"
)

const policysWords = "ask the platform team"

// refuseSetting makes Kafka refuse new topics with a setting, such as "retention.ms=-1", until lifted is set.
func (s *site) refuseSetting(answer *kerr.Error, setting, topic string) (lifted *atomic.Bool) {
	lifted = new(atomic.Bool)
	s.Kafka.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.Kafka.KeepControl()
		asked := r.(*kmsg.CreateTopicsRequest).Topics[0]
		refused := func(c kmsg.CreateTopicsRequestTopicConfig) bool { return c.Name+"="+*c.Value == setting }
		if lifted.Load() || topic != "" && asked.Topic != topic || !slices.ContainsFunc(asked.Configs, refused) {
			return nil, nil, false
		}
		return &kmsg.CreateTopicsResponse{Version: r.GetVersion(), Topics: []kmsg.CreateTopicsResponseTopic{
			{Topic: asked.Topic, ErrorCode: answer.Code, ErrorMessage: new(policysWords)},
		}}, nil, true
	})
	return lifted
}

// inNewSite runs a test in a site that has only Kafka.
func inNewSite(t *testing.T, test func(*site), kafka ...kfake.Opt) {
	race.SkipSlow(t)
	underFakeTime(t, func(t *testing.T) {
		s := newSite(t)
		s.set("COUNTER_PANE=1s", "COUNTER_ERASER_INTERVAL=5s")
		s.startKafka(kafka...)
		defer s.close()
		test(s)
	})
}

// erasesCat lets the running eraser erase one of two videos.
func (s *site) erasesCat() {
	s.Helper()
	time.Sleep(10 * time.Second)
	s.likeEach("cat", "dog")
	s.askToErase("cat")
	s.prints("status -o json", `"erasures":{"videos":0,`)
	s.totalsAre("dog,1")
}

func TestEraserWorksUnderAPolicy(t *testing.T) {
	for _, answer := range []*kerr.Error{kerr.PolicyViolation, kerr.InvalidRequest} {
		inNewSite(t, func(s *site) {
			s.refuseSetting(answer, "unclean.leader.election.enable=false", "")
			s.refuseSetting(answer, "retention.ms=-1", s.topics.Erasures)
			s.start()
			defer s.startEraser(nil).stop()
			s.erasesCat()
			if kept := s.Kafka.TopicInfo(s.topics.Erasures).Configs["retention.ms"]; kept != nil {
				s.Errorf("%s: requests are kept for %s ms, want the brokers' default", answer.Message, *kept)
			}
		})
	}
}

func TestStatusNamesWhyTheEraserHasNoTopic(t *testing.T) {
	inNewSite(t, func(s *site) {
		s.start()
		lifted := s.refuseSetting(kerr.PolicyViolation, "cleanup.policy=delete", "")
		time.Sleep(10 * time.Second)
		s.ends(exitGood, "status") // a fleet needs no eraser
		defer s.startEraser(nil).stop()
		time.Sleep(20 * time.Second)
		s.says(exitFinding, "status", policysWords)
		lifted.Store(true)
		s.erasesCat()
		s.ends(exitGood, "status")
	})
}

func TestStatusNamesWhyRoundsFail(t *testing.T) {
	inNewSite(t, func(s *site) {
		s.start()
		defer s.startEraser(nil).stop()
		time.Sleep(10 * time.Second)
		allow := s.fault(kmsg.InitProducerID, kfake.Fault{Err: kerr.TransactionalIDAuthorizationFailed})
		s.likeEach("cat")
		s.askToErase("cat")
		s.prints("status", kerr.TransactionalIDAuthorizationFailed.Message)
		allow()
		s.nothingWaits()
	})
}

// manualsPolicy returns the IAM policy in docs/reference/aws.md as the ACLs that AWS calls equivalent.
func manualsPolicy(t *testing.T) (acls []kfake.ACL) {
	operations := map[string]kmsg.ACLOperation{
		"Connect": kmsg.ACLOperationDescribe, "DescribeCluster": kmsg.ACLOperationDescribe, "WriteDataIdempotently": kmsg.ACLOperationIdempotentWrite,
		"CreateTopic": kmsg.ACLOperationCreate, "AlterTopic": kmsg.ACLOperationAlter, "DeleteTopic": kmsg.ACLOperationDelete,
		"DescribeTopic": kmsg.ACLOperationDescribe, "DescribeTopicDynamicConfiguration": kmsg.ACLOperationDescribeConfigs,
		"AlterTopicDynamicConfiguration": kmsg.ACLOperationAlterConfigs,

		"ReadData": kmsg.ACLOperationRead, "WriteData": kmsg.ACLOperationWrite,
		"DescribeGroup": kmsg.ACLOperationDescribe, "AlterGroup": kmsg.ACLOperationRead,
		"DescribeTransactionalId": kmsg.ACLOperationDescribe, "AlterTransactionalId": kmsg.ACLOperationWrite,
	}
	page, _ := os.ReadFile("../docs/reference/aws.md")
	_, text, _ := strings.Cut(string(page), "```json")
	var policy struct {
		Statement []struct{ Action, Resource []string }
	}
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&policy); err != nil {
		t.Fatal(err)
	}
	arn := regexp.MustCompile(`([a-z-]+)/NAME/ID/?([^*]*)(\*?)$`)
	for _, statement := range policy.Statement {
		for _, resource := range statement.Resource {
			parts := arn.FindStringSubmatch(resource)
			acl := kfake.ACL{Name: parts[2], Pattern: kmsg.ACLResourcePatternTypeLiteral, Allow: true}
			if acl.Resource, _ = kmsg.ParseACLResourceType(parts[1]); acl.Name == "" {
				acl.Name = "kafka-cluster"
			} else if parts[3] == "*" {
				acl.Pattern = kmsg.ACLResourcePatternTypePrefixed
			}
			for _, action := range statement.Action {
				acl.Operation = operations[strings.TrimPrefix(action, "kafka-cluster:")]
				acls = append(acls, acl)
			}
		}
	}
	return acls
}

// With only that policy, a processor and an eraser create their topics, count, erase and delete old records.
func TestIAMPolicyOfTheManual(t *testing.T) {
	inNewSite(t, func(s *site) {
		s.set("COUNTER_KAFKA_USER=role", "COUNTER_KAFKA_PASSWORD=role")
		v, _, err := settings.Load(s.environ)
		s.Must(err)
		cfg := s.processor()
		cfg.Client = []kgo.Opt{kgo.Dialer(s.dial), kgo.SASL(plain.Auth{User: "role", Pass: "role"}.AsMechanism())}
		cfg.Viewers = v.Pairs()
		cfg.Viewers.On, cfg.Viewers.NeedsNoCredentials = true, true
		s.launch(cfg)
		time.Sleep(5 * time.Second)
		defer s.startEraser(nil).stop()
		pairSite{s}.click(pairs.Like, "cat", "ann")
		s.erasesCat()
		s.works("backup " + filepath.Join(s.TempDir(), "backup"))
		time.Sleep(3 * time.Minute)
		if left, refusals := s.read(s.topics.Erasures), s.log.With("AUTHORIZATION_FAILED"); len(left) != 1 || refusals > 0 {
			s.Errorf("the topic of erasures has %d records, want the last mark; the log has %d refusals", len(left), refusals)
		}
		role := s.client(cfg.Client...)
		defer role.Close()
		unlimited := []kadm.AlterConfig{{Name: "retention.bytes", Value: new("-1")}}
		altered, err := kadm.NewClient(role).AlterTopicConfigs(s.Context(), unlimited, s.topics.Aggregations[0])
		if err != nil || altered[0].Err != nil {
			s.Errorf("lift a limit of size from final counts: %v, %v", altered, err)
		}
	}, kfake.User("PLAIN", "role", "role", manualsPolicy(t)...))
}
