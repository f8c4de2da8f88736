// Command watch prints running and final counts as they come, one per line, until Ctrl-C. `counter watch` does the
// same, and can also select videos and print JSON.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/settings"
)

// recent is the number of existing records that are printed from each partition at the start.
const recent = 20

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "watch:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	s, _, err := settings.Load(os.Environ())
	if err != nil {
		return err
	}
	topics := append([]string{s.Topics.Live}, s.Topics.Aggregations[:]...)
	from := follow.Source{Brokers: s.Brokers, Topics: topics, From: follow.Recent(recent)}
	opts, err := s.KafkaOptions()
	if err != nil {
		return err
	}
	links, err := reach.WatchFor("distributed-counter-show", s.Brokers, opts)
	if err != nil {
		return err
	}
	defer links.Close()
	from.Client = append(opts, links.Options()...)
	if !follow.Await(ctx, from, os.Stderr) {
		return nil
	}
	go follow.ReportOutages(ctx, from, func(line string) { fmt.Fprintln(os.Stderr, line) })
	return follow.Follow(ctx, from, s.Topics, func(e follow.Event) { fmt.Println(follow.Line(e)) })
}
