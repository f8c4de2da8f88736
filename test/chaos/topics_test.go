//go:build unix

package chaos_test

import (
	"maps"
	"strconv"
	"time"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/test/chaos/judge"
)

// checkTopics checks that the processors have created the topics with the partitions
// and settings that the documentation promises.
func (w *world) checkTopics() {
	w.Helper()
	names := judge.DefaultTopics()
	ms := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	const mebi = 1 << 20
	mib := func(n int) string { return strconv.Itoa(n * mebi) }
	internal := map[string]string{"cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1", "message.timestamp.type": "CreateTime"}
	with := func(base map[string]string, key, value string) map[string]string {
		changed := maps.Clone(base)
		changed[key] = value
		return changed
	}
	final := map[string]string{"cleanup.policy": "delete", "retention.ms": ms(7 * 24 * time.Hour), "retention.bytes": "-1"}
	for _, c := range []struct {
		topic      string
		partitions int
		settings   map[string]string
	}{
		{names.Ingestion, 3, map[string]string{"cleanup.policy": "delete", "retention.ms": "631152000000", "flush.messages": "1", "message.timestamp.type": "LogAppendTime"}},
		{names.Repartition, 3, with(internal, "segment.bytes", mib(64))},
		{names.Positions, 3, with(with(internal, "segment.bytes", mib(1)), "message.timestamp.type", "LogAppendTime")},
		{names.Changelog, 3, map[string]string{"cleanup.policy": "compact", "segment.bytes": mib(64), "min.cleanable.dirty.ratio": "0.3",
			"min.compaction.lag.ms": ms(30 * time.Second), "delete.retention.ms": ms(24 * time.Hour)}},
		{names.Live, 3, map[string]string{"cleanup.policy": "compact", "segment.bytes": mib(16), "segment.ms": ms(24 * time.Hour), "min.cleanable.dirty.ratio": "0.1",
			"min.compaction.lag.ms": ms(30 * time.Second), "delete.retention.ms": ms(24 * time.Hour)}},
		{names.Dead, 1, map[string]string{"cleanup.policy": "delete", "retention.ms": ms(14 * 24 * time.Hour), "max.message.bytes": mib(2)}},
		{names.Finals[0], 1, final},
		{names.Finals[1], 1, final},
		{names.Finals[2], 1, final},
	} {
		listed, err := w.admin.ListTopics(w.Context(), c.topic)
		if err != nil {
			w.Fatal(err)
		}
		if got := len(listed[c.topic].Partitions); got != c.partitions {
			w.Errorf("topic %s: %d partitions, want %d", c.topic, got, c.partitions)
		}
		described, err := w.admin.DescribeTopicConfigs(w.Context(), c.topic)
		if err != nil {
			w.Fatal(err)
		}
		got := make(map[string]string)
		for _, s := range described[0].Configs {
			if _, named := c.settings[s.Key]; named {
				got[s.Key] = s.MaybeValue()
			}
		}
		if diff := cmp.Diff(c.settings, got); diff != "" {
			w.Errorf("topic %s (-want +got):\n%s", c.topic, diff)
		}
	}
}
