package pipeline_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pipelinetest"
)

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
	page, _ := os.ReadFile("../../docs/reference/aws.md")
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

// With only that policy, a processor creates its topics, counts both kinds of likes, and deletes old records.
func TestIAMPolicyOfTheManual(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broker := []kfake.Opt{kfake.EnableSASL(), kfake.EnableACLs(), kfake.User("PLAIN", "role", "r", manualsPolicy(t)...)}
		s := pipelinetest.NewStorageWith(t, broker, kgo.SASL(plain.Auth{User: "role", Pass: "r"}.AsMechanism()))
		s.Cfg.Client = append(s.Cfg.Client, s.Login...)
		s.Cfg.Group = "distirbuted-video-clicks-counter"
		s.Cfg.Viewers = pairs.Config{On: true, Intents: pairs.DefaultIntents, Pairs: pairs.DefaultPairs, Group: s.Cfg.Group + "-viewer", Partitions: 1, Secret: "secret"}
		s.Start()
		s.Like("cat", 2)
		s.Produce(&kgo.Record{Topic: pairs.DefaultIntents, Key: []byte("ann"), Value: []byte("+cat")})
		time.Sleep(3 * time.Minute)
		s.Want("cat", 3)
		s.WantLine("AUTHORIZATION_FAILED", 0)
	})
}
