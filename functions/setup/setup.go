// Package setup makes the API's Config from the settings.
//
// Callers need not know which setting becomes which field. Three programs run the API: the Lambda, the plain
// server, and the command "standalone". A setting must mean the same in all three.
//
// This package is public only for compatibility, and is not meant for other modules.
package setup

import (
	"fmt"
	"log/slog"
	"time"

	"distributed-counter/functions/api"
	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

// Config returns the API's Config for the settings. It reads the list of videos from
// COUNTER_VIDEOS_FILE. If the list is longer than a page, Videos has the first page, and Catalog
// has all. The caller sets the field Kafka, and may set Registerer, Tracer and Answered.
func Config(s settings.Settings, log *slog.Logger) (api.Config, error) {
	cfg := api.Config{
		Brokers: s.Brokers, Topic: s.Topics.Ingestion, InFlight: s.APIInFlight,
		Deadline: s.APIDeadline, Patience: patience(s),
		Connections: s.APIConnections, ConnectionsPerAddress: s.APIPerAddress,
		ListedOnly: s.ListedOnly, Origins: s.APIOrigins, Stages: s.APIStages, Videos: api.DefaultVideos(), Log: log,
		Auth: s.Auth(log), Anonymous: auth.Anonymous(s.Anonymous), Rate: s.APIRate, AddressHeader: s.APIAddressHeader,
		Viewers: s.Pairs(), VideoIDs: s.VideoRule(), Listings: auth.Listings(s.Listings),
		TrustedProxies: s.TrustedProxies,
	}
	if err := cfg.Auth.Protects(cfg.Viewers); err != nil {
		return api.Config{}, err
	}
	if s.VideosFile != "" {
		file, list, err := catalog.Open(s.VideosFile, log)
		if err != nil {
			return api.Config{}, fmt.Errorf("COUNTER_VIDEOS_FILE: %w", err)
		}
		cfg.VideosFile = file
		if cfg.Videos = list.First(api.MaxPage); len(cfg.Videos) < list.Len() {
			cfg.Catalog = list
		}
	}
	if !s.KafkaTLS {
		cfg.Dialer = settings.LoopbackDialer
	}
	return cfg, nil
}

// patience returns how long a like waits while no broker answers. Whoever has raised the grace beyond a long deadline
// expects a slow Kafka, whose answers may take seconds. A deadline beyond the grace only bridges a broker's failure.
func patience(s settings.Settings) time.Duration {
	const usual = 4 * time.Second
	if s.APIDeadline < s.Grace {
		return s.APIDeadline
	}
	return min(s.APIDeadline, usual)
}
