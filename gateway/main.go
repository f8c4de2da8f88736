// Command gateway sends counts to clients over Socket.IO as they change, answers requests for them
// over HTTP, and serves the page. Any number of gateways can run; each holds all counts.
//
// On SIGINT or SIGTERM, the gateway closes the connections of its clients and exits with status 0. The
// clients then connect to another gateway.
package main

import (
	"context"
	"os"
	"strings"

	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/gateway/server"
	"distributed-counter/gateway/setup"
	"distributed-counter/gateway/store"
	"distributed-counter/process"
	"distributed-counter/settings"
	"distributed-counter/web"
)

func main() { process.Main(process.Program{Name: "gateway", Run: run}) }

func run(ctx context.Context, p *process.Process) (err error) {
	process.LimitMemory()
	if err := setup.Check(p.Settings); err != nil {
		return err
	}
	cfg := setup.Config(p)
	cfg.Auth.WarnIfClosed(cfg.Viewers)
	if strings.TrimSpace(os.Getenv("COUNTER_LISTINGS")) == "" {
		p.Log.Warn("anybody can see the page, the site's history, and rankings that reveal the id of any liked video: " +
			"set COUNTER_LISTINGS to private, or to public if that is what you want")
	}
	cfg.Page = web.Page()
	if cfg.Listener, err = settings.Listen("COUNTER_GATEWAY_ADDR", p.Settings.GatewayAddr); err != nil {
		return err
	}
	if p.Settings.GatewayDir != "" {
		defer useFolder(p, &cfg)()
	}
	p.Opened()
	if err := server.Run(ctx, cfg); err != nil {
		return err
	}
	p.Log.Info("gateway has stopped")
	return nil
}

// useFolder lets the gateway keep counts on disk, and returns the function that closes the folder. The feed opens it,
// and keeps trying if it cannot.
func useFolder(p *process.Process, cfg *server.Config) (closeFolder func()) {
	dir := p.Settings.GatewayDir
	cache := p.Settings.GatewayCacheMiB << 20
	capacity := kv.Capacity{
		KeepsDays: p.Settings.GatewayKeepsDays, DiskBytes: folder.DiskBytes(dir), CacheBytes: cache / 3,
	}
	reserve := uint64(p.Settings.DiskReserveMiB) << 20
	database := store.Config{
		Dir: dir, MemoryBytes: int64(cache - capacity.CacheBytes), ReserveBytes: reserve, Log: p.Log,
	}
	s := folder.New(folder.Config{
		Dir: dir, Log: p.Log, Capacity: capacity, ReserveBytes: reserve,
		Open: func() (folder.Store, error) { return store.Open(database) },
	})
	cfg.Store = s
	cfg.BackfillDir = dir
	if cfg.HistoryBytes > 0 {
		p.Handle("GET /history", s)
	}
	return func() {
		if err := s.Close(); err != nil {
			p.Log.Warn("cannot close the store of counts: the next start reads the unsaved counts from Kafka again",
				"err", err)
		}
	}
}
