//go:build unix

package chaos_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// retentionBroker deletes what has expired at once, and obeys ACLs on the topics that have any.
const retentionBroker = `log.initial.task.delay.ms=0
log.retention.check.interval.ms=1000
log.segment.delete.delay.ms=1000
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
allow.everyone.if.no.acl.found=true
`

// TestRetention stops the processors for longer than the retention. No like may be lost, and counted ones must go.
func TestRetention(t *testing.T) {
	needKafka(t)
	present := build(t, nil, "./processor", "./counter")
	dir := workDir(t)
	settings := filepath.Join(dir, "more.properties")
	if err := os.WriteFile(settings, []byte(retentionBroker), 0o644); err != nil {
		t.Fatal(err)
	}
	b := startBroker(t, dir, true, "KAFKA_SETTINGS="+settings)
	const short, keys = "COUNTER_INGESTION_RETENTION=1m", "COUNTER_DEDUPE_WINDOW=10s"

	for _, tc := range []struct {
		name    string
		old     bool // the topic has the retention as its own limit, as up to 0.14.0
		refusal string
	}{
		{"new", false, ""},
		{"new-refused", false, "only grows"},
		{"old", true, ""},
		{"old-refused", true, "even if they are not counted, and it does not let processors"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			o := newTenant(t, b, present, short, keys)
			o.begin()
			o.stop()
			if tc.old {
				o.alter(o.topics.Ingestion, "retention.ms", "60000")
			}
			if tc.refusal != "" {
				grant := o.denyTrimming()
				o.processor.start()
				o.count(10)
				o.awaitStatus(finding, tc.refusal)
				grant()
			} else {
				o.processor.start()
			}
			o.awaitStatus(0, "")
			o.stop()
			o.like(100)
			o.outlastRetention()
			o.processor.start()
			o.count(10)
			o.awaitTrim()
			o.count(10)
		})
	}

	t.Run("erasure", func(t *testing.T) {
		t.Parallel()
		const intents, viewer = "erasure-intents", "ann@example.com"
		o := newTenant(t, b, present, short, keys, "COUNTER_VIEWERS=on", "VIEWER_INTENTS_TOPIC_PARTITIONS=1",
			"COUNTER_VIEWERS_SECRET=a secret that is long enough for the processors",
			"VIEWER_INTENTS_TOPIC_NAME="+intents, "VIEWER_LIKES_TOPIC_NAME=erasure-pairs")
		o.processor = o.addProcessor()
		o.awaitReady()
		o.alter(intents, "segment.ms", "10000")
		pairsAre := func(want string) func() bool {
			return func() bool {
				code, out, _ := o.counter("export", "--pairs", "-")
				return code == 0 && strings.Contains(out, viewer) == (want != "")
			}
		}
		o.produce(intents, kgo.KeyStringRecord(viewer, "+cat"))
		eventually(t, patience, "the pair exists", pairsAre(viewer))
		o.stop()
		o.produce(intents, kgo.KeyStringRecord(viewer, "x"))
		o.outlastRetention()
		if !onDisk(t, b, intents, viewer) {
			t.Fatal("the erasure has not waited")
		}
		o.processor.start()
		eventually(t, patience, "the viewer is erased", pairsAre(""))
		eventually(t, patience, "the id has left the intents on disk", func() bool { return !onDisk(t, b, intents, viewer) })
	})
}

// denyTrimming takes the permissions Delete and AlterConfigs on the ingestion topic away, until grant is called.
func (t *tenant) denyTrimming() (grant func()) {
	const user = "User:ANONYMOUS"
	on := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Topics(t.topics.Ingestion).ResourcePatternType(kadm.ACLPatternLiteral)
	}
	denial := on().Deny(user).DenyHosts("*").Operations(kadm.OpDelete, kadm.OpAlterConfigs)
	for _, acl := range []*kadm.ACLBuilder{on().Allow(user).AllowHosts("*").Operations(kadm.OpAll), denial} {
		if _, err := t.admin.CreateACLs(t.Context(), acl); err != nil {
			t.Fatal(err)
		}
	}
	return func() {
		if _, err := t.admin.DeleteACLs(t.Context(), denial); err != nil {
			t.Fatal(err)
		}
	}
}

// awaitStatus waits until "counter status" has an exit status and a text. Status 0 must come without the topic's name.
func (t *tenant) awaitStatus(want int, text string) {
	t.Helper()
	eventually(t.T, patience, "the status says "+text, func() bool {
		time.Sleep(2 * time.Second)
		code, out, _ := t.counter("status", "--output", "json")
		return code == want && strings.Contains(out, text) && (want != 0 || !strings.Contains(out, "Kafka deletes"))
	})
}

// outlastRetention waits until Kafka has deleted a record of now from a topic with the tenant's retention.
func (t *tenant) outlastRetention() {
	t.Helper()
	canary := t.group + "-canary"
	if _, err := t.admin.CreateTopic(t.Context(), 1, 1, map[string]*string{"retention.ms": new("60000")}, canary); err != nil {
		t.Fatal(err)
	}
	t.produce(canary, kgo.StringRecord("old"))
	eventually(t.T, patience, "Kafka has deleted the expired record", func() bool {
		starts, err := t.admin.ListStartOffsets(t.Context(), canary)
		return err == nil && starts[canary][0].Offset > 0
	})
}

// awaitTrim waits until processors have deleted all likes but the last of each partition.
func (t *tenant) awaitTrim() {
	t.Helper()
	topic := t.topics.Ingestion
	eventually(t.T, patience, "the counted likes are deleted", func() bool {
		starts, _ := t.admin.ListStartOffsets(t.Context(), topic)
		ends, _ := t.admin.ListEndOffsets(t.Context(), topic)
		trimmed := 0
		for p, start := range starts[topic] {
			if start.Offset > 0 && start.Offset == ends[topic][p].Offset-1 {
				trimmed++
			}
		}
		return trimmed == t.partitions
	})
}

// onDisk reports whether a broker's files of a topic contain a text.
func onDisk(t *testing.T, b *broker, topic, text string) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(b.data, "topics", topic+"-*", "*.log*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no segments of %s: %v", topic, err)
	}
	for _, file := range files {
		if data, _ := os.ReadFile(file); bytes.Contains(data, []byte(text)) { // Kafka may just have deleted it
			return true
		}
	}
	return false
}
