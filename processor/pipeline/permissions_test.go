package pipeline_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// A missing permission is named in the log and in the health report. Once it is
// granted, nothing has to be restarted.
func TestPermissions(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for _, tc := range []struct {
		name    string
		missing func(kfake.ACL) bool
		topics  bool   // the topics exist already
		part    string // the part that is not ready; empty if all are ready
		want    string // text expected in the reason why that part is not ready
		logged  int    // number of log lines about the missing permission
	}{
		{name: "none", missing: func(kfake.ACL) bool { return false }},
		{name: "to create topics that exist already", topics: true,
			missing: func(a kfake.ACL) bool { return a.Operation == kmsg.ACLOperationCreate }},
		{name: "to create a topic", part: "kafka", want: "create topic video_likes_live: TOPIC_AUTHORIZATION_FAILED", logged: 1,
			missing: func(a kfake.ACL) bool { return a.Name == topics.Live && a.Operation == kmsg.ACLOperationCreate }},
		{name: "to see a topic", part: "kafka", want: "list topic video_likes_live: TOPIC_AUTHORIZATION_FAILED", logged: 1,
			missing: func(a kfake.ACL) bool { return a.Name == topics.Live && a.Operation == kmsg.ACLOperationWrite }},
		{name: "to see a topic's configuration", part: "kafka", want: "describe topic video_clicks_dead: TOPIC_AUTHORIZATION_FAILED", logged: 1,
			missing: func(a kfake.ACL) bool {
				return a.Name == topics.Dead && a.Operation == kmsg.ACLOperationDescribeConfigs
			}},
		{name: "to join the group", part: "partition", want: "joining the group: GROUP_AUTHORIZATION_FAILED", logged: 1,
			missing: func(a kfake.ACL) bool { return a.Resource == kmsg.ACLResourceTypeGroup && a.Name == "g" }},
		{name: "to fence a transactional id", part: "count",
			want: "begins again and again: fence video_clicks_partitioned-changelog/", logged: 3,
			missing: func(a kfake.ACL) bool { return a.Name == topics.Changelog+"/" }},
		{name: "to write to the repartition topic", part: "partition",
			want: "not committed: video_clicks_partitioned/", logged: 3,
			missing: func(a kfake.ACL) bool { return a.Name == topics.Repartition && a.Operation == kmsg.ACLOperationWrite }},
		{name: "to read the repartition topic", part: "count",
			want: "begins again and again: read video_clicks_partitioned/", logged: 3,
			missing: func(a kfake.ACL) bool { return a.Name == topics.Repartition && a.Operation == kmsg.ACLOperationRead }},
		{name: "to delete old records", logged: 2,
			missing: func(a kfake.ACL) bool { return a.Operation == kmsg.ACLOperationDelete }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				missing, given := split(permissions(), tc.missing)
				cfg, admin := guarded(t, given)
				health, log := pipelinetest.WatchHealth(&cfg), pipelinetest.WatchWarnings(&cfg)
				if tc.topics {
					createTopics(t, admin)
				}
				stop := pipelinetest.Start(t, cfg)
				time.Sleep(15 * time.Second)
				// It is enough if the expected reason appears once. Some attempts of a task fail
				// with other errors, since kfake ends transactions in two steps.
				named := false
				reason := ""
				for range 300 {
					time.Sleep(100 * time.Millisecond)
					reason = health.Of(tc.part)
					named = named || strings.Contains(reason, tc.want)
					if ready := health.Ready(); ready != (tc.part == "") {
						t.Fatalf("ready: %v, want %v; the reports of the parts: %v", ready, !ready, health)
					}
				}
				if !named {
					t.Errorf("%s is not ready for the reason %q, want a reason with %q at least once", tc.part, reason, tc.want)
				}
				if held := pipelinetest.Metrics(t, cfg)["likes_held_up_tasks"]; (held > 0) != (tc.part != "") {
					t.Errorf("likes_held_up_tasks is %v; want 0 if and only if all parts are ready (not ready: %q)",
						held, tc.part)
				}
				got, unchecked := 0, false
				for line := range strings.Lines(log.All()) {
					_, stage, task := strings.Cut(line, " stage=")
					if strings.Contains(line, "may not look for stuck transactions") {
						unchecked = true // this user may write the running counts, but not read them
					} else if strings.Contains(line, "AUTHORIZATION_FAILED") && (!task || tc.part == "" || strings.HasPrefix(stage, tc.part+" ")) {
						// Tasks of both stages may lack the permission. If tc.part is set, the
						// line of a task is counted only if the task belongs to that stage.
						got++
					}
				}
				if tc.part == "" && !unchecked {
					t.Errorf("no warning names the topic in which lost markers go unnoticed: %s", log.All())
				}
				if got != tc.logged {
					t.Errorf("%d log lines about the missing permission, want %d: %s", got, tc.logged, log.All())
				}
				grant(t, admin, missing)
				time.Sleep(10 * time.Second)
				if !health.Ready() {
					t.Errorf("the processor has all permissions now, but is not ready: %v", health)
				}
				stop()
			})
		})
	}
}

// If the processor may not add partitions to the topic of positions, that is
// logged once. When the permission is granted, the new ingestion partitions are
// summed.
func TestGrowthThatIsNotAllowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		missing, given := split(permissions(), func(a kfake.ACL) bool { return a.Operation == kmsg.ACLOperationAlter })
		cfg, admin := guarded(t, given)
		log := pipelinetest.WatchWarnings(&cfg)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		topics, cl := likes.DefaultTopics(), kadm.NewClient(admin)
		if _, err := cl.UpdatePartitions(t.Context(), 5, topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		time.Sleep(30 * time.Second)
		if got := log.With("cannot add partitions"); got != 1 {
			t.Errorf("%d log lines report that partitions cannot be added, want 1", got)
		}
		grant(t, admin, missing)
		time.Sleep(10 * time.Second)
		listed, err := cl.ListTopics(t.Context(), topics.Positions)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(listed[topics.Positions].Partitions); got != 5 {
			t.Errorf("the topic of positions has %d partitions, want 5", got)
		}
		stop()
	})
}
