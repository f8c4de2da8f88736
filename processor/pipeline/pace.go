package pipeline

import (
	"time"

	"distributed-counter/processor/internal/pace"
)

const (
	// mostNarrow is the greatest number of partitions, in both topics together, whose commits cannot crowd the brokers.
	mostNarrow = 24
	// heavyLoad is in running counts a second, of the whole fleet. It must lie below the default budget.
	heavyLoad = 45_000
)

func (c *Config) pacer() *pace.Pacer {
	config := pace.Config{Commit: c.CommitInterval, Short: c.ShortInterval}
	if c.IngestionPartitions+c.RepartitionPartitions > mostNarrow {
		config.Wide = true
	} else if c.hasDefaultIntervals() { // those that an operator has chosen apply under any load
		config.Heavy = heavyLoad / c.RepartitionPartitions
	}
	return &pace.Pacer{Config: config}
}

func (c *Config) hasDefaultIntervals() bool {
	const usual = 100 * time.Millisecond
	return c.CommitInterval == usual && c.LiveInterval == usual && c.ShortInterval == usual/2
}
