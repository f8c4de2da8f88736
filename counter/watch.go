package main

import (
	"context"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/likes"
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
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	topics := append([]string{c.settings.Topics.Live}, c.settings.Topics.Aggregations[:]...)
	from := follow.Source{Brokers: c.settings.Brokers, Topics: topics, From: follow.Recent(recent), Client: f.Kafka}
	if !follow.Await(ctx, from, c.err) {
		return nil
	}
	var reporting sync.WaitGroup
	defer reporting.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	reporting.Go(func() { follow.ReportOutages(ctx, from, c.say) })
	wanted := make(map[likes.VideoID]bool, len(videos))
	for _, v := range videos {
		wanted[likes.VideoID(v)] = true
	}
	return follow.Follow(ctx, from, c.settings.Topics, func(e follow.Event) {
		if len(wanted) > 0 && !wanted[videoOf(e)] {
			return
		}
		fmt.Fprintln(c.out, c.eventLine(e))
	})
}

func videoOf(e follow.Event) likes.VideoID {
	switch {
	case e.Live != nil:
		return e.Live.Video
	case e.Final != nil:
		return e.Final.Video
	}
	return ""
}

func (c *console) eventLine(e follow.Event) string {
	switch {
	case c.output != outputJSON:
		return follow.Line(e)
	case e.Live != nil:
		return string(e.Live.Append(nil))
	case e.Final != nil:
		return string(e.Final.Append(nil))
	}
	return fmt.Sprintf(`{"error":%q}`, e.Err)
}
