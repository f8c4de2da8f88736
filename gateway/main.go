// Command gateway sends counts to clients over Socket.IO as they change, answers requests for them
// over HTTP, and serves the page. Any number of gateways can run; each holds all counts.
//
// On SIGINT or SIGTERM, the gateway closes the connections of its clients and exits with status 0. The
// clients then connect to another gateway.
package main

import (
	"context"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/web"
)

func main() { process.Main(process.Program{Name: "gateway", Run: run}) }

func run(ctx context.Context, p *process.Process) (err error) {
	process.LimitMemory()
	if err := server.CheckSettings(p.Settings); err != nil {
		return err
	}
	cfg := server.ConfigFrom(p)
	cfg.Auth.WarnIfClosed(cfg.Viewers)
	cfg.Page = web.Page()
	_, addr := p.Settings.ListenAddrs()
	if cfg.Listener, err = settings.Listen("COUNTER_GATEWAY_ADDR", addr); err != nil {
		return err
	}
	closeFolder, err := server.UseFolder(p, &cfg)
	if err != nil {
		return err
	}
	defer closeFolder()
	p.Opened()
	if err := server.Run(ctx, cfg); err != nil {
		return err
	}
	p.Log.Info("gateway has stopped")
	return nil
}
