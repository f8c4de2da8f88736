// Package apitest lets a test of the API name only the settings that matter to it.
package apitest

import (
	"cmp"
	"log/slog"

	"distributed-counter/functions/api"
	"distributed-counter/internal/settings"
)

// New is like [api.New], but gives the required fields that are zero their default settings.
func New(cfg api.Config) (*api.API, error) {
	s, _, err := settings.Load(nil)
	if err != nil {
		return nil, err
	}
	usual, err := api.ConfigFrom(s, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	cfg.Topic = cmp.Or(cfg.Topic, usual.Topic)
	cfg.Erasures = cmp.Or(cfg.Erasures, usual.Erasures)
	cfg.Deadline = cmp.Or(cfg.Deadline, usual.Deadline)
	cfg.Patience = cmp.Or(cfg.Patience, cfg.Deadline)
	cfg.InFlight = cmp.Or(cfg.InFlight, usual.InFlight)
	cfg.Connections = cmp.Or(cfg.Connections, usual.Connections)
	cfg.Videos = cmp.Or(cfg.Videos, usual.Videos)
	cfg.Log = cmp.Or(cfg.Log, usual.Log)
	if cfg.Stages == nil {
		cfg.Stages = usual.Stages
	}
	return api.New(cfg)
}
