package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

// "counter settings --check" finds no difference between a processor's settings and the topics
// that the processor has created. When the two differ, it prints each difference with a remedy.
func TestCheckSettings(t *testing.T) {
	t.Parallel()
	s := startStack(t)
	s.like("cat", 1)
	s.eventually("the topics match the settings", func() bool {
		status, out, errOut := execute(t, s.environ, "settings", "--check")
		if status != exitGood {
			t.Logf("status %d: %s%s", status, out, errOut)
		}
		return status == exitGood && strings.HasPrefix(out, "OK")
	})
	admin, err := kadm.NewOptClient(s.kafka()...)
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	short := "60000"
	if _, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "retention.ms", Value: &short}}, "video_clicks_partitioned"); err != nil {
		t.Fatal(err)
	}
	environ := append(s.environ, "COUNTER_PANE=2s", "KAFKA_GROUP_ID_FOR_WORKER=other", "VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=5", "COUNTER_REPLICATION=3")
	status, out, _ := execute(t, environ, "settings", "--check", "--output", "json")
	if status != exitFinding {
		t.Errorf("status %d, want %d", status, exitFinding)
	}
	for _, want := range []string{
		"--entity-name video_clicks_partitioned --add-config retention.ms=-1", "set COUNTER_PANE=1s", "set KAFKA_GROUP_ID_FOR_WORKER=distirbuted-video-clicks-counter",
		"REPARTITIONED_TOPIC_PARTITIONS is 5; processors do not start\",\"remedy\":\"set it to 3", "COUNTER_REPLICATION is 3, but these topics have fewer copies",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in %s", want, out)
		}
	}
	if strings.Contains(out, "min.insync.replicas") {
		t.Errorf("printed advice to set min.insync.replicas, which would stop all writes: %s", out)
	}
	if status, _, _ := execute(t, []string{"KAFKA_BROKERS=127.0.0.1:1"}, "settings", "--check"); status != exitUnknown {
		t.Errorf("without Kafka: status %d, want %d", status, exitUnknown)
	}
}
