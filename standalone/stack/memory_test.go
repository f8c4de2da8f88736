package stack_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/standalone/stack"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/stacktest"
)

// The broker can work without any file, as it does on Windows. The counts then begin at zero
// after each start.
func TestBrokerInMemory(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	dir := t.TempDir()
	for range 2 {
		place, stop := stacktest.Start(t, small(t, dir), fleettest.Warnings(t), stack.Config{MemoryBytes: 64 << 20})
		like(t, place, "cat")
		if c := read(t, place, all("cat", 1)); c.totals["cat"] != 1 {
			t.Errorf("the total is %d, want 1", c.totals["cat"])
		}
		stop()
	}
	if _, err := os.Stat(filepath.Join(dir, "kafka")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the broker's folder: %v, want none", err)
	}
}

// When the broker's memory is full, the stack ends and states what to do. The next start counts from zero.
func TestBrokerWithFullMemory(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	s := small(t, t.TempDir())
	fill := func(ctx context.Context, at stack.Place) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(at.Kafka...), kgo.DefaultProduceTopic(s.Topics.Ingestion),
			kgo.ProducerBatchCompression(kgo.NoCompression()))
		if err != nil {
			return err
		}
		defer cl.Close()
		select {
		case <-at.Ready:
		case <-ctx.Done():
		}
		padding := []kgo.RecordHeader{{Key: "padding", Value: make([]byte, 100<<10)}}
		for range 11 {
			cl.ProduceSync(ctx, &kgo.Record{Value: []byte("cat"), Headers: padding})
		}
		return nil
	}
	err := stacktest.Run(ctx, s, fleettest.Warnings(t), stack.Config{MemoryBytes: 1 << 20, Show: fill})
	if want := "has filled its 1 MiB of memory: start again"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the stack ended with %v, want an error with %q", err, want)
	}
	place, _ := stacktest.Start(t, s, fleettest.Warnings(t), stack.Config{MemoryBytes: 64 << 20})
	like(t, place, "cat")
	if c := read(t, place, all("cat", 1)); c.totals["cat"] != 1 {
		t.Errorf("after the next start, the total is %d, want 1", c.totals["cat"])
	}
}
