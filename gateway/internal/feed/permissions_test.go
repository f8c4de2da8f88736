package feed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A gateway needs only the permission to read the topics. While the permission for a topic
// is missing, the gateway is not ready, and the reason names the topic. Once the permission
// is granted, the gateway goes on without a restart.
func TestPermissions(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 1, 1)
		f, stop := w.feed()
		defer stop()
		time.Sleep(10 * time.Second)
		want := "list topic " + w.topics.Aggregations[1] + ": TOPIC_AUTHORIZATION_FAILED"
		if got := w.unready(); !strings.Contains(got, want) {
			t.Errorf("not ready: %q, want the reason to contain %q", got, want)
		}
		w.permit(w.topics.Aggregations[1])
		time.Sleep(5 * time.Second)
		if got := w.unready(); got != "" {
			t.Errorf("not ready: %q, want ready with all permissions", got)
		}
		w.forbid(w.topics.Aggregations[1])
		time.Sleep(10 * time.Second)
		w.permit(w.topics.Aggregations[1])
		w.running("cat", 2, 2)
		time.Sleep(5 * time.Second)
		if v := video(f, "cat"); v.Total() != 2 {
			t.Errorf("total %d, want 2", v.Total())
		}
		if got := w.lines("Kafka answers again"); got != 1 {
			t.Errorf("%d log lines about Kafka's return, want 1: %q", got, w.logged)
		}
	}, guarded(kmsg.ACLOperationRead, "video_likes_live", "video_aggregations_1", "video_aggregations_10")...)
}

// If the feed may describe a topic but not read it, the error is logged only once,
// although the feed keeps trying to read.
func TestRepeatedReadErrorIsLoggedOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		w.running("cat", 1, 1)
		f, stop := w.feed()
		defer stop()
		time.Sleep(30 * time.Second)
		if got := w.lines("cannot read counts"); got != 1 {
			t.Errorf("%d lines about the error, want 1: %q", got, w.logged)
		}
		for _, topic := range append(w.topics.Aggregations[:], w.topics.Live) {
			w.permit(topic)
		}
		time.Sleep(5 * time.Second)
		if v := video(f, "cat"); v.Total() != 1 || w.unready() != "" {
			t.Errorf("total %d, not ready: %q; want 1 and ready with all permissions", v.Total(), w.unready())
		}
	}, guarded(kmsg.ACLOperationDescribe, "video_likes_live", "video_aggregations_1", "video_aggregations_5", "video_aggregations_10")...)
}

// guarded returns options for a Kafka that grants the gateway one operation on some topics.
func guarded(may kmsg.ACLOperation, topics ...string) []kfake.Opt {
	acls := make([]kfake.ACL, len(topics))
	for i, topic := range topics {
		acls[i] = kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: topic,
			Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: may, Allow: true}
	}
	return []kfake.Opt{kfake.EnableSASL(), kfake.EnableACLs(), kfake.Superuser("PLAIN", "admin", "admin"),
		kfake.User("PLAIN", "gateway", "gateway", acls...)}
}

func (w *world) permit(topic string) {
	w.Helper()
	req := kmsg.NewPtrCreateACLsRequest()
	c := kmsg.NewCreateACLsRequestCreation()
	c.ResourceType, c.ResourceName, c.ResourcePatternType = kmsg.ACLResourceTypeTopic, topic, kmsg.ACLResourcePatternTypeLiteral
	c.Principal, c.Host, c.Operation, c.PermissionType = "User:gateway", "*", kmsg.ACLOperationRead, kmsg.ACLPermissionTypeAllow
	req.Creations = append(req.Creations, c)
	if _, err := req.RequestWith(w.Context(), w.client); err != nil {
		w.Fatal(err)
	}
}

func (w *world) forbid(topic string) {
	w.Helper()
	req := kmsg.NewPtrDeleteACLsRequest()
	d := kmsg.NewDeleteACLsRequestFilter()
	d.ResourceType, d.ResourceName, d.ResourcePatternType = kmsg.ACLResourceTypeTopic, &topic, kmsg.ACLResourcePatternTypeLiteral
	d.Operation, d.PermissionType = kmsg.ACLOperationRead, kmsg.ACLPermissionTypeAllow
	req.Filters = append(req.Filters, d)
	if _, err := req.RequestWith(w.Context(), w.client); err != nil {
		w.Fatal(err)
	}
}
