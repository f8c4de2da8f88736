// Command functions runs the HTTP API for likes as a plain server or as an AWS Lambda,
// behind an API Gateway, a load balancer or a function URL. The API itself is in package
// api. This command needs no cgo. It is the only package that depends on Lambda.
//
// If it is built with the tag lambda.norpc, the command runs in Lambda only. The
// server and its dependencies are then left out, so that a cold start loads less code.
package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/aws/aws-lambda-go/lambda"

	"distributed-counter/functions/api"
	"distributed-counter/internal/settings"
)

func main() {
	if os.Getenv("AWS_LAMBDA_RUNTIME_API") == "" {
		serve()
		return
	}
	if err := runLambda(); err != nil {
		fmt.Fprintln(os.Stderr, "functions:", err)
		os.Exit(1)
	}
}

// runLambda answers events until Lambda ends the process. It returns only if
// it cannot start.
func runLambda() error {
	s, notes, err := settings.Load(os.Environ())
	if err != nil {
		return err
	}
	log := lambdaLogger(s)
	settings.Log(log, notes)
	cfg, err := api.ConfigFrom(s, log)
	if err != nil {
		return err
	}
	if cfg.Rate > 0 {
		log.Warn("COUNTER_API_RATE is ignored, since instances of a Lambda share no memory: use a rate rule of AWS WAF")
		cfg.Rate = 0
	}
	cfg.Lambda = true
	cfg.Auth.Freezes = true
	if cfg.Kafka, err = s.KafkaOptions(); err != nil {
		return err
	}
	metrics := newCloudWatch(os.Stderr)
	if metrics != nil {
		cfg.Answered = metrics.add
	}
	cfg.Tracer = s.Tracer(log, nil)
	a, err := api.New(cfg)
	if err != nil {
		return err
	}
	cfg.Auth.WarnIfClosed(cfg.Viewers)
	go warm(context.Background(), a, cfg.Log) // runs beside the first request; ends when the API is closed
	handler := newGatewayEvents(sendTraces(a, cfg.Tracer))
	if metrics != nil {
		handler.startedByPing = metrics.noClientWaited
	}
	lambda.StartWithOptions(handler, lambda.WithEnableSIGTERM(func() {
		if metrics != nil {
			metrics.flush()
		}
		a.Close()
		cfg.Tracer.Close()
		os.Exit(0)
	}))
	return nil
}

// warm opens the connections to Kafka early, so that the first like waits less for them.
// It logs a warning if that fails.
func warm(ctx context.Context, a *api.API, log *slog.Logger) {
	if err := a.Warm(ctx); err != nil {
		log.Warn("cannot connect to Kafka in advance: likes will try again", "err", err)
	}
}
