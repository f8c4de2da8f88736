package kclient

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// TombstonesReliable returns how long a copy of a compacted topic may be out of date before it can miss a removal.
// That is half of the topic's delete.retention.ms, which leaves the other half for catching up. If configs
// lack the setting, Kafka's default of a day is assumed. The result does not exceed most, because a retention that
// was raised lately brings no tombstone back.
func TombstonesReliable(configs kadm.ResourceConfigs, topic string, most time.Duration) time.Duration {
	kept := (24 * time.Hour).Milliseconds()
	described, _ := configs.On(topic, nil)
	for _, c := range described.Configs {
		if ms, err := strconv.ParseInt(c.MaybeValue(), 10, 64); c.Key == "delete.retention.ms" && err == nil {
			kept = ms
		}
	}
	return time.Duration(min(kept/2, most.Milliseconds())) * time.Millisecond
}
