package cluster

import (
	"cmp"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/settings"
)

// LoadSettings returns the settings in an environment, and the options that reach their Kafka.
func LoadSettings(environ []string) (settings.Settings, []kgo.Opt, error) {
	s, _, err := settings.Load(environ)
	if err != nil {
		return s, nil, err
	}
	kafka, err := s.KafkaOptions()
	return s, kafka, err
}

// ConfigFrom describes the fleet that runs with the settings.
func ConfigFrom(s settings.Settings, kafka []kgo.Opt) Config {
	port := ""
	if _, p, err := net.SplitHostPort(s.AdminAddr); err == nil && p != "0" {
		port = p
	}
	const defaultTimeout = 10 * time.Second // by default, no processor has a longer transaction timeout
	return Config{
		Brokers: s.Brokers, Kafka: kafka, Topics: s.Topics, Group: s.Group, Viewers: s.Pairs(),
		Pane: s.Pane, Grace: s.Grace, IdleAfter: s.IdleAfter, AdminPort: port,
		IngestionRetention: s.IngestionRetention, EraserInterval: s.EraserInterval, CommitInterval: s.CommitInterval,
		TransactionTimeout: cmp.Or(s.TransactionTimeout, defaultTimeout),
	}
}

// AuditTopics returns the topics of an audit, without those of viewers.
func AuditTopics(s settings.Settings) audit.Topics {
	t := s.Topics
	return audit.Topics{
		Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog, Live: t.Live, Dead: t.Dead,
		Finals: t.Aggregations, Positions: t.Positions,
	}
}
