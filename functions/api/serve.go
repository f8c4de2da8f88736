package api

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"distributed-counter/internal/http/respond"
)

// readTimeout bounds the time in which a request must arrive, so that a client cannot
// keep a connection open by sending a byte now and then.
const readTimeout = 10 * time.Second

// Serve answers requests on a listener until ctx ends. Then it closes the listener,
// finishes the requests that have begun, and returns nil. It does not close the API.
func (a *API) Serve(ctx context.Context, l net.Listener) error {
	cfg := a.producer.cfg
	if cfg.VideosFile != nil {
		watching, stop := context.WithCancel(ctx)
		defer stop()
		go cfg.VideosFile.Watch(watching, a.videos)
	}
	server := &http.Server{
		Handler:           closeIfAmbiguous(a),
		ConnContext:       withConn,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       readTimeout,
		WriteTimeout:      readTimeout + cfg.Deadline + 5*time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    96 << 10, // maxIDs ids of the greatest length take 76 KiB if every byte is escaped
		ConnState:         newConnections(cfg, a.metrics.refused).change,
		ErrorLog:          slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
	}
	if err := respond.Serve(ctx, server, watchedListener{l}, readTimeout+cfg.Deadline); err != nil {
		return fmt.Errorf("serve likes: %w", err)
	}
	return nil
}
