// Package gatewaytest lets a test of the gateway name only the settings that matter to it.
package gatewaytest

import (
	"cmp"
	"context"
	"log/slog"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/settings"
)

// Run is like [server.Run], but gives the required fields that are zero their default settings.
func Run(ctx context.Context, cfg server.Config) error {
	s, _, err := settings.Load(nil)
	if err != nil {
		return err
	}
	for i, name := range s.Gateway.EventNames {
		cfg.EventNames[i] = cmp.Or(cfg.EventNames[i], name)
	}
	cfg.Topics = cmp.Or(cfg.Topics, s.Topics)
	cfg.APIURL = cmp.Or(cfg.APIURL, s.Gateway.APIURL)
	cfg.MaxRooms = cmp.Or(cfg.MaxRooms, s.Gateway.MaxRooms)
	cfg.MaxClients = cmp.Or(cfg.MaxClients, s.Gateway.MaxClients)
	cfg.MaxPayload = cmp.Or(cfg.MaxPayload, s.Gateway.MaxPayload)
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	if cfg.Health == nil {
		cfg.Health = new(admin.Health).Check("gateway")
	}
	return server.Run(ctx, cfg)
}
