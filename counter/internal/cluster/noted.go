package cluster

import (
	"context"
	"time"

	"distributed-counter/internal/format/offsetmeta"
)

// AsNoted returns a copy with the times that processors have noted in PARTITION's offsets, since only processors need
// these settings. The longest of each counts. One that no processor has noted stays as it is.
func (c *Config) AsNoted(committed offsetmeta.Partitions) *Config {
	noted := *c
	for setting, value := range map[string]*time.Duration{
		"COUNTER_PANE": &noted.Pane, "COUNTER_GRACE": &noted.Grace, "COUNTER_IDLE_AFTER": &noted.IdleAfter,
		"COUNTER_TRANSACTION_TIMEOUT": &noted.TransactionTimeout,
	} {
		found := false
		for _, offset := range committed {
			if d, ok := offset.Duration(setting); ok && (!found || d > *value) {
				*value, found = d, true
			}
		}
	}
	return &noted
}

// Noted fetches the offsets for [Config.AsNoted]. If Kafka does not give them at once, the command's own settings
// stand in, so that a verb that looks into an outage does not wait for them.
func (c *Cluster) Noted(ctx context.Context) *Config {
	const within = 4 * time.Second
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	offsets, _ := offsetmeta.Fetch(ctx, c.Hasty.Admin, c.Group)
	return c.AsNoted(offsets[c.Topics.Ingestion])
}

// FinalWithin returns how long after its start a pane is final, if nothing delays it.
func (c *Config) FinalWithin() time.Duration { return c.Pane + c.Grace + c.IdleAfter }
