//go:build unix

package chaos_test

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// plan is the configuration with which a topic was created.
type plan struct {
	partitions int32
	settings   map[string]*string // settings made for this topic, without the broker's defaults
	deleted    kadm.TopicID       // id of the topic that was deleted
}

// deleteTopic deletes a topic, and returns its configuration.
func (w *world) deleteTopic(topic string) plan {
	w.Helper()
	p := plan{settings: make(map[string]*string)}
	listed, err := w.admin.ListTopics(w.Context(), topic)
	if err != nil {
		w.Fatal(err)
	}
	p.partitions, p.deleted = int32(len(listed[topic].Partitions)), listed[topic].ID
	described, err := w.admin.DescribeTopicConfigs(w.Context(), topic)
	if err != nil {
		w.Fatal(err)
	}
	const ownSetting = 1
	for _, c := range described[0].Configs {
		if int8(c.Source) == ownSetting {
			p.settings[c.Key] = c.Value
		}
	}
	if _, err := w.admin.DeleteTopic(w.Context(), topic); err != nil {
		w.Fatalf("delete %s: %v", topic, err)
	}
	w.Logf("deleted %s", topic)
	return p
}

// createTopic creates a deleted topic again, with the configuration p. A processor may have
// created it first; that is no error. Kafka may need a moment to replace the old topic in
// its metadata, so createTopic waits until the new topic is listed.
func (w *world) createTopic(topic string, p plan) {
	w.Helper()
	eventually(w.T, patience, "the topic is created", func() bool {
		if _, err := w.admin.CreateTopic(w.Context(), p.partitions, 1, p.settings, topic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			w.Fatalf("create %s: %v", topic, err)
		}
		listed, err := w.admin.ListTopics(w.Context(), topic)
		if err != nil {
			w.Fatal(err)
		}
		return listed[topic].Err == nil && listed[topic].ID != p.deleted
	})
	w.Logf("created %s", topic)
}

func (w *world) exists(topic string) bool {
	w.Helper()
	listed, err := w.admin.ListTopics(w.Context(), topic)
	if err != nil {
		w.Fatal(err)
	}
	return listed[topic].Err == nil
}

// alter changes a setting of a topic. The value "" deletes the setting.
func (w *world) alter(topic, name, value string) {
	w.Helper()
	c := kadm.AlterConfig{Op: kadm.SetConfig, Name: name, Value: &value}
	if value == "" {
		c = kadm.AlterConfig{Op: kadm.DeleteConfig, Name: name}
	}
	changed, err := w.admin.AlterTopicConfigs(w.Context(), []kadm.AlterConfig{c}, topic)
	if err == nil {
		err = changed[0].Err
	}
	if err != nil {
		w.Fatalf("set %s=%s of %s: %v", name, value, topic, err)
	}
	w.Logf("set %s=%s of %s", name, value, topic)
}

// deleteGroup deletes PARTITION's consumer group once it is empty.
func (t *tenant) deleteGroup() {
	t.Helper()
	eventually(t.T, patience, "the group is deleted", func() bool {
		_, err := t.admin.DeleteGroup(t.Context(), t.group)
		return err == nil || errors.Is(err, kerr.GroupIDNotFound)
	})
}

func (w *world) partitionsOf(topic string) kadm.PartitionDetails {
	w.Helper()
	listed, err := w.admin.ListTopics(w.Context(), topic)
	if err != nil {
		w.Fatal(err)
	}
	return listed[topic].Partitions
}
