package stacktest

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"

	"distributed-counter/counter/fleet"
	"distributed-counter/internal/settings"
	"distributed-counter/standalone/stack"
)

// Example runs a stack in which ann and bob like the video "cat", and passes its settings to use. It is for Go's
// examples, which have no [testing.T], so it panics at an error.
func Example(use func(environ []string) error) {
	dir, err := os.MkdirTemp("", "example")
	must(err)
	defer func() { must(os.RemoveAll(dir)) }()
	environ := Environ("COUNTER_VIEWERS=on", "COUNTER_DATA_DIR="+dir)
	s, _, err := settings.Load(environ)
	must(err)
	s.Viewers.Standalone = true
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	cfg := InMemory()
	cfg.Show = func(ctx context.Context, at stack.Place) error {
		defer stop()
		select {
		case <-at.Ready:
		case <-ctx.Done():
			return nil
		}
		environ = append(environ, "KAFKA_BROKERS="+at.Kafka[0])
		must(likeAs(ctx, at.API, "ann"))
		must(likeAs(ctx, at.API, "bob"))
		must(awaitFinal(ctx, environ))
		must(use(environ))
		return nil
	}
	must(Run(ctx, s, slog.New(slog.DiscardHandler), cfg))
}

func likeAs(ctx context.Context, api, viewer string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+api+"/viewers/"+viewer+"/likes/cat", nil)
	if err != nil {
		return err
	}
	a, err := Insist(req)
	if err == nil && a.Status != http.StatusAccepted {
		return fmt.Errorf("like as %s: %d %s", viewer, a.Status, a.Body)
	}
	return err
}

func awaitFinal(ctx context.Context, environ []string) error {
	cfg, err := fleet.ConfigFromEnv(environ)
	if err != nil {
		return err
	}
	f, err := fleet.Open(cfg)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.AwaitFinal(ctx)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
