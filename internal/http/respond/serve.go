package respond

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"
)

// Serve runs a server until ctx ends. The requests that have begun then get some time to finish. Serve closes the
// listener, and returns nil unless that has failed.
func Serve(ctx context.Context, server *http.Server, l net.Listener, finishWithin time.Duration) error {
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(l) }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishWithin)
	defer cancel()
	if server.Shutdown(ending) != nil {
		_ = server.Close()
	}
	if err := <-failed; !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
