package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/test/bench/program"
)

// measureKeys measures how fast a partition reads idempotency keys. After a start,
// the partition cannot count until it has read the keys of its newest likes again.
func (c *counter) measureKeys(ctx context.Context) error {
	if _, _, err := c.once(ctx); err != nil {
		return fmt.Errorf("create the topics: %w", err)
	}
	random := rand.New(rand.NewPCG(1, 1))
	videos := make([][]byte, c.videos)
	for i := range videos {
		videos[i] = []byte(uuid(random))
	}
	start := time.Now().Add(-likesSpan)
	err := c.send(ctx, c.keys, func(i int) *kgo.Record {
		return &kgo.Record{
			Timestamp: spread(start, i, c.keys), Value: videos[random.IntN(len(videos))],
			Headers: []kgo.RecordHeader{{Key: likes.KeyHeader, Value: []byte(uuid(random))}},
		}
	})
	if err != nil {
		return err
	}
	if err := c.runUntil(ctx, "likes_counted_total", c.keys); err != nil {
		return err
	}
	fmt.Printf("%d likes with keys in %v, %d ingestion partitions, one process\n%s\n", c.keys, likesSpan, c.parts, keysHeader)
	for range c.runs {
		if err := c.restartWithKeys(ctx); err != nil {
			return err
		}
	}
	return nil
}

const keysHeader = "partition    records   took s   records/s"

// restartWithKeys starts and stops the processor, and prints how long each
// partition took to read its idempotency keys.
func (c *counter) restartWithKeys(ctx context.Context) error {
	_, log, err := c.once(ctx)
	if err != nil {
		return err
	}
	lines, err := parseLog(log)
	if err != nil {
		return err
	}
	found := 0
	for _, line := range lines {
		if line.Message != "idempotency keys read again" {
			continue
		}
		found++
		took := time.Duration(line.Took).Seconds()
		perSecond := float64(line.Records) / took
		fmt.Printf("%9d %10d %8.2f %11.0f\n", line.Partition, line.Records, took, perSecond)
		program.PrintLine(os.Stdout, "RestoreKeys", program.Value{N: perSecond, Unit: "records/s"})
	}
	if found != c.parts {
		return fmt.Errorf("the log has %d lines about reading idempotency keys, expected %d, one per partition:\n%s",
			found, c.parts, log)
	}
	return nil
}
