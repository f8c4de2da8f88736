package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/drill"
)

func TestWatchThroughOutagesOfKafka(t *testing.T) {
	drill.Run(t, func(s *drill.Site) drill.Program {
		s.CreateCounts()
		var out, said *fleettest.Log
		return drill.Program{
			Run: func(ctx context.Context) error {
				out, said = new(fleettest.Log), new(fleettest.Log)
				environ := []string{"KAFKA_BROKERS=" + strings.Join(s.Brokers, ",")}
				status := run(ctx, []string{"watch"}, &console{out: out, err: said, environ: environ, network: s.Options})
				s.Logf("standard error:\n%s", said.All())
				if status != exitGood {
					return fmt.Errorf("exit status %d", status)
				}
				return nil
			},
			Like: s.Publish,
			Counted: func() (videos []string) {
				for line := range strings.Lines(out.All()) {
					if words := strings.Fields(line); words[1] != "live" {
						videos = append(videos, words[2])
					}
				}
				return videos
			},
			Signs: func() map[string]bool {
				text := said.All()
				waits := strings.LastIndex(text, "waiting for Kafka") > strings.LastIndex(text, "Kafka answers")
				return map[string]bool{"standard error": waits}
			},
		}
	})
}
