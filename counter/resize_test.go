package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/testing/kafkatest"
)

// "counter resize" changes nothing while processors run. It also changes nothing if nobody
// answers its request for confirmation.
func TestResizeAsksFirst(t *testing.T) {
	t.Parallel()
	s := startStack(t)
	s.like("cat", 1)
	status, _, errOut := execute(t, s.environ, "resize", "--partitions", "5", "--yes")
	if status != exitUnknown || !strings.Contains(errOut, "processors are running") {
		t.Errorf("status %d, errors %s", status, errOut)
	}

	topics := []string{"video_clicks_partitioned", "video_clicks_partitioned-changelog", "video_likes_live", "video_clicks_ingestion-positions"}
	cluster := kafkatest.Start(t, kfake.SeedTopics(3, topics...))
	environ := []string{"USER=ann", "KAFKA_BROKERS=" + cluster.ListenAddrs()[0]}
	for _, tc := range []struct {
		args         string
		status       int
		out, errText string
	}{
		{"resize", exitUnknown, "", `required flag(s) "partitions" not set`},
		{"resize --partitions 3", exitGood, "VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS=3", ""},
		{"resize --partitions 3 -o json", exitGood, `"steps":[]`, ""},
		{"resize --partitions 5", exitUnknown, "", "there was no answer, so nothing was changed"},
		{"resize --partitions 5 --yes", exitUnknown, "", "nothing has changed: repartition partition"}, // no processor has counted there
		{"resize --partitions 5 --yes", exitUnknown, "", "user=ann"},
		// The failed resizes left no temporary copy of the topics, so this command has nothing to do.
		{"resize --partitions 3", exitGood, "Counts are kept in 3 partitions", ""},
	} {
		status, out, errOut := execute(t, environ, strings.Fields(tc.args)...)
		if status != tc.status || !strings.Contains(out, tc.out) || !strings.Contains(errOut, tc.errText) {
			t.Errorf("counter %s: status %d, want %d\nprinted %s\nerrors %s", tc.args, status, tc.status, out, errOut)
		}
	}
}
