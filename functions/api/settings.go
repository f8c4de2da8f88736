package api

import (
	"fmt"
	"log/slog"
	"time"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/settings"
)

// ConfigFrom returns the API's Config for the settings. It reads the list of videos from
// COUNTER_VIDEOS_FILE. The caller sets the field Kafka, and may set Registerer, Tracer and Answered.
func ConfigFrom(s settings.Settings, log *slog.Logger) (Config, error) {
	cfg := Config{
		API: s.API, Brokers: s.Brokers, Topic: s.Topics.Ingestion, Erasures: s.Topics.Erasures, Patience: patience(s),
		ListedOnly: s.ListedOnly, Videos: catalog.BuiltIn(), Log: log, Auth: s.Auth(log),
		Viewers: s.Pairs(), VideoIDs: s.VideoRule(), Listings: auth.Listings(s.Listings),
		TrustedProxies: s.TrustedProxies,
	}
	if err := cfg.Auth.Protects(cfg.Viewers); err != nil {
		return Config{}, err
	}
	if s.VideosFile != "" {
		file, list, err := catalog.Open(s.VideosFile, log)
		if err != nil {
			return Config{}, fmt.Errorf("COUNTER_VIDEOS_FILE: %w", err)
		}
		cfg.VideosFile, cfg.Videos = file, list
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
	if s.API.Deadline < s.Grace {
		return s.API.Deadline
	}
	return min(s.API.Deadline, usual)
}
