//go:build unix

// Command function measures the Lambda: the time from the start of its process to the first answered
// like, the time of each further like, and its memory when idle. For comparison, the command measures
// a plain producer on the same broker. It runs the Lambda's executable (the bootstrap) unchanged, and
// serves Lambda's Runtime API for it. With -emulator, it also runs the bootstrap under SAM's emulator
// of Lambda. The command talks to the bootstrap as AWS does: through environment variables and JSON events.
//
// The command prints a table, and fails only if it cannot measure.
//
// With -instances, many Lambdas send one like at a time each, while a processor counts. The command then reports what
// a like costs the broker, and fails unless the committed total is exact. `make bench-lambdas` runs that.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// video gets all likes.
const video = "93f98662-8907-4f43-bb4c-280501481046"

type config struct {
	*rig.Rig
	bootstrap, emulator, url string
	starts, likes            int
	rest                     time.Duration
	topic                    string

	// These are for -instances.
	processor       string
	instances, rate int
	warm, span      time.Duration
}

func main() {
	cfg := config{Rig: &rig.Rig{Dir: "."}, topic: "bench-function-likes"}
	flag.StringVar(&cfg.bootstrap, "bootstrap", "dist/videos/bootstrap",
		"the Lambda's executable, built for this machine")
	flag.StringVar(&cfg.emulator, "emulator", "",
		"SAM's emulator of Lambda, aws-lambda-rie; if empty, the emulator is not measured")
	flag.StringVar(&cfg.url, "url", "",
		"the URL of a running API to measure as well, such as http://localhost:3000 for \"sam local start-api\"")
	flag.IntVar(&cfg.starts, "starts", 21, "how many times each contestant is started, at least 1")
	flag.IntVar(&cfg.likes, "likes", 2000,
		"how many likes each contestant gets after its first like, one after the other; at least 1")
	flag.DurationVar(&cfg.rest, "rest", 10*time.Second, "idle time before a contestant's memory is read")
	flag.IntVar(&cfg.instances, "instances", 0, "measure so many instances at once instead, up to the committed count")
	flag.StringVar(&cfg.processor, "processor", "dist/processor", "with -instances, the program that counts")
	flag.IntVar(&cfg.rate, "rate", 2000, "with -instances, the likes per second of the rows below full load")
	flag.DurationVar(&cfg.warm, "warm", 90*time.Second, "with -instances, how long the broker is warmed up")
	flag.DurationVar(&cfg.span, "for", 20*time.Second, "with -instances, how long a row is measured")
	cfg.Main("bench function", func(ctx context.Context) error { return run(ctx, cfg) })
}

func run(ctx context.Context, cfg config) error {
	if cfg.instances != 0 {
		return measureInstances(ctx, cfg)
	}
	if cfg.starts < 1 || cfg.likes < 1 {
		return errors.New("-starts and -likes: expected at least 1")
	}
	if err := createTopic(ctx, cfg); err != nil {
		return err
	}
	contestants := []struct {
		name  string
		begin func(context.Context, config) (contestant, error)
	}{
		{"plain produce", beginProducer},
		{"Runtime API", beginHosted},
		{"a new ticket", withTickets(eventWithTicket)},
		{"50 hearts", withTickets(eventOfHearts)},
		{"SAM's emulator", beginEmulated},
		{"API at -url", beginRemote},
	}
	fmt.Printf("| | first request for an event, ms | first like, ms | slowest of %d | warm like, ms | p99 of %d | MB at rest |\n"+
		"|---|---|---|---|---|---|---|\n", cfg.starts, cfg.likes)
	for _, c := range contestants {
		if c.name == "SAM's emulator" && cfg.emulator == "" || c.name == "API at -url" && cfg.url == "" {
			continue
		}
		r, err := measure(ctx, cfg, c.begin)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Printf("| %s | %s |\n", c.name, r)
		program.PrintLine(os.Stdout, "Function/who="+c.name, r.values()...)
	}
	return nil
}

func createTopic(ctx context.Context, cfg config) error {
	if err := cfg.Create(ctx, 3, nil, cfg.topic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return err
	}
	client, err := cfg.NewClient()
	if err != nil {
		return err
	}
	defer client.Close()
	// The first contestant must not wait for the new topic's leaders, nor for a
	// broker whose JVM is still compiling code. So warm up the broker with some records.
	for i := range 5000 {
		r := kgo.StringRecord("before")
		r.Topic, r.Key = cfg.topic, []byte{byte(i)}
		if err := client.ProduceSync(ctx, r).FirstErr(); err != nil {
			return fmt.Errorf("write to topic %s: %w", cfg.topic, err)
		}
	}
	return nil
}
