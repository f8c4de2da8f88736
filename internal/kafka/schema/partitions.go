package schema

import "fmt"

// CheckPartitions returns an error with a remedy if an existing topic has the wrong
// number of partitions. The first argument is a function that returns the number of a topic's
// partitions, or 0 if the topic does not exist yet. A missing topic causes no error.
func (c *Config) CheckPartitions(count func(topic string) int, brokers []string) error {
	t, n := c.Topics, c.RepartitionPartitions
	if log, changelog := count(t.Repartition), count(t.Changelog); log > 0 && changelog > 0 &&
		min(log, changelog) != n {
		// Partitions can be added to a topic, but not removed. So the smaller
		// number is the original one, by which videos were assigned to partitions.
		return fmt.Errorf("topics %s and %s have %d and %d partitions, so counts are kept in %d, but %s_PARTITIONS is %d: set it to %[5]d, or move the counts: counter resize --partitions %[7]d",
			t.Repartition, t.Changelog, log, changelog, min(log, changelog), repartitionSetting, n)
	} else if max(log, changelog) != n && min(log, changelog) == 0 && max(log, changelog) > 0 {
		there := t.Repartition
		if log == 0 {
			there = t.Changelog
		}
		// Unlike the last error below, this one does not suggest switching to another topic. Stores may still hold
		// counts, and a topic with a different number of partitions would send videos to the wrong stores.
		return fmt.Errorf("topic %s has %d partitions, expected %d: set %s_PARTITIONS=%[2]d", there, max(log, changelog), n, repartitionSetting)
	}
	for _, s := range c.All() {
		have := count(s.Name)
		switch {
		case have == 0 || have == s.Partitions || have > s.Partitions && s.MayGrow:
		case s.Viewers: // VIEWER uses the partitions that there are, and checks them itself
		case have < s.Partitions && s.Name == t.Positions: // processors add partitions to it
		case have < s.Partitions && s.Name == t.Live:
			return fmt.Errorf("topic %s has %d partitions, expected %d: add some: kafka-topics.sh --bootstrap-server %s --alter --topic %[1]s --partitions %[3]d", s.Name, have, s.Partitions, brokers[0])
		default:
			return fmt.Errorf("topic %s has %d partitions, expected %d: set %s_PARTITIONS=%d, or set %s_NAME to another topic", s.Name, have, s.Partitions, s.Setting, have, s.Setting)
		}
	}
	return nil
}
