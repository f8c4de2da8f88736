package rig

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
)

// A run deletes what is its own. It deletes all topics only if the broker was empty when it was claimed.
func TestARunDeletesOnlyItsOwn(t *testing.T) {
	r := &Rig{Dir: t.TempDir(), Admin: kadm.NewClient(kafkatest.Start(t).Client(kgo.MetadataMinAge(10 * time.Millisecond)))}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	leftOf := func(topics ...string) []string {
		run, err := r.Begin()
		must(err)
		run.OwnTopics("run")
		must(r.Create(t.Context(), 1, nil, append(topics, run.Topics.Ingestion, run.Topics.Changelog)...))
		time.Sleep(20 * time.Millisecond) // the client's list of topics expires
		run.End(&err)
		must(err)
		if _, err := os.Stat(run.Folder); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the folder is left: %v", err)
		}
		time.Sleep(20 * time.Millisecond)
		left, err := r.Admin.ListTopics(t.Context())
		must(err)
		return left.Names()
	}
	must(r.Create(t.Context(), 1, nil, "runner"))
	if r.Claim(t.Context()) == nil {
		t.Error("claimed a broker that has a topic")
	}
	if left := leftOf(); !slices.Equal(left, []string{"runner"}) {
		t.Errorf("left %v, want only the other topic", left)
	}
	_, err := r.Admin.DeleteTopic(t.Context(), "runner")
	must(err)
	time.Sleep(20 * time.Millisecond)
	must(r.Claim(t.Context()))
	if left := leftOf("other"); len(left) > 0 {
		t.Errorf("left %v on a claimed broker", left)
	}
}

func TestTopicsLoseOnlyTheirFlushSetting(t *testing.T) {
	r := &Rig{Admin: kadm.NewClient(kafkatest.Start(t).Client(kgo.MetadataMinAge(10 * time.Millisecond)))}
	settings := map[string]*string{"flush.messages": new("1"), "retention.ms": new("1000")}
	if err := errors.Join(r.Create(t.Context(), 1, settings, "likes"), r.LeaveFlushingToBroker(t.Context())); err != nil {
		t.Fatal(err)
	}
	topics, err := r.Admin.DescribeTopicConfigs(t.Context(), "likes")
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, setting := range topics[0].Configs {
		got[setting.Key] = setting.MaybeValue()
	}
	if got["flush.messages"] == "1" || got["retention.ms"] != "1000" {
		t.Errorf("the topic has %v, want the retention, and no flush after each record", got)
	}
}
