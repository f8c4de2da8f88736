package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/standalone/show"
)

// recent is the number of existing records that "counter watch" prints from each partition when it starts.
const recent = 20

func watchCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "watch [VIDEO…]",
		Short: "Print running and final counts as they come",
		Long: `Prints running and final counts as they come, one per line, until Ctrl-C.
If you name videos, it prints only their counts. With --output json, it prints the
records as they are in Kafka. If no broker answers yet, it waits for one.`,
		RunE: func(cmd *cobra.Command, videos []string) error { return c.watch(cmd.Context(), videos) },
	}
}

func (c *console) watch(ctx context.Context, videos []string) error {
	topics := append([]string{c.settings.Topics.Live}, c.settings.Topics.Aggregations[:]...)
	fmt.Fprintf(c.err, "reading %s at %s; press Ctrl-C to stop\n", strings.Join(topics, ", "),
		strings.Join(c.settings.Brokers, ", "))
	if !c.awaitKafka(ctx) {
		return nil
	}
	wanted := make(map[likes.VideoID]bool, len(videos))
	for _, v := range videos {
		wanted[likes.VideoID(v)] = true
	}
	from := show.Source{Brokers: c.settings.Brokers, Topics: topics, From: show.Recent(recent), Client: c.kafka}
	return show.Follow(ctx, from, c.settings.Topics, func(e show.Event) {
		if len(wanted) > 0 && !wanted[videoOf(e)] {
			return
		}
		fmt.Fprintln(c.out, c.eventLine(e))
	})
}

func videoOf(e show.Event) likes.VideoID {
	switch {
	case e.Live != nil:
		return e.Live.Video
	case e.Final != nil:
		return e.Final.Video
	}
	return ""
}

func (c *console) eventLine(e show.Event) string {
	switch {
	case c.output != outputJSON:
		return show.Line(e)
	case e.Live != nil:
		return string(e.Live.Append(nil))
	case e.Final != nil:
		return string(e.Final.Append(nil))
	}
	return fmt.Sprintf(`{"error":%q}`, e.Err)
}

// awaitKafka waits until a broker answers. If it has to wait, it prints one message
// about that. It returns false if ctx ended.
func (c *console) awaitKafka(ctx context.Context) bool {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.settings.Brokers...)}, c.kafka...)...)
	if err != nil {
		return true // show.Follow will report the error
	}
	defer cl.Close()
	const often = 500 * time.Millisecond
	for printed := false; ; printed = true {
		ping, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := cl.Ping(ping)
		cancel()
		if err == nil || ctx.Err() != nil {
			return ctx.Err() == nil
		}
		if !printed {
			fmt.Fprintf(c.err, "waiting for Kafka at %s (%v): start it, or set KAFKA_BROKERS\n", strings.Join(c.settings.Brokers, ", "), err)
		}
		select {
		case <-time.After(often):
		case <-ctx.Done():
			return false
		}
	}
}
