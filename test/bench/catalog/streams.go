package main

import (
	"context"
	"fmt"
	"syscall"

	"distributed-counter/test/bench/internal/rig"
)

const streamsContestant = "streams-totals"

// measureStreams measures Kafka Streams. It has no import, so it gets one like for each video.
func (o *options) measureStreams(ctx context.Context, size int) (err error) {
	run, err := o.Begin()
	if err != nil {
		return err
	}
	defer run.End(&err)
	run.OwnTopics("streams")
	if err := o.Create(ctx, o.partitions(), nil, run.Topics.Ingestion, run.Topics.Live); err != nil {
		return err
	}
	fmt.Println("filling Kafka Streams")
	c := newCatalog(size)
	err = o.withStreams(ctx, run, func(who contestant) error {
		_, err := o.measure(ctx, who, newCatalog(0).draw(unknown, size))
		return err
	})
	if err != nil {
		return err
	}
	// A JVM needs work to get warm. Likes for a few videos give it that, and leave the others cold.
	const warmLikes = 500_000
	for _, kind := range []string{stored, unknown} {
		err := o.withStreams(ctx, run, func(who contestant) error {
			if _, err := o.measure(ctx, who, c.draw(hot, warmLikes)); err != nil {
				return err
			}
			if err := settle(ctx, who.pid, 2); err != nil {
				return err
			}
			r, err := o.measure(ctx, who, c.draw(kind, o.likes))
			if err == nil {
				r.size = size
				r.print()
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// withStreams runs Kafka Streams during a call of use. It then stops it cleanly, so that it keeps its stores.
func (o *options) withStreams(ctx context.Context, run *rig.Run, use func(contestant) error) error {
	cmd := run.Java(ctx, streamsContestant, o.partitions())
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // fails only if it has ended
		_ = cmd.Wait()                          // the status is that of the signal
	}()
	return use(contestant{name: "streams", pid: cmd.Process.Pid, ingestion: run.Topics.Ingestion, live: run.Topics.Live})
}
