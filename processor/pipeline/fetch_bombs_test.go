package pipeline_test

import (
	"context"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// One fetch holds many batches of a few kilobytes. Each batch is within the size limit after decompression, but
// together they decompress to more than a gigabyte. The processor must not hold them all at once.
func TestManySmallBombsFitIntoMemory(t *testing.T) {
	race.SkipSlow(t)
	const gzipCodec, batches, inflated = 1, 96, 14 << 20
	bomb := pipelinetest.Poison{Codec: gzipCodec, Claimed: 1, Records: gzipped(record(0, strings.Repeat("\x00", inflated)))}
	growth := watchHeap()
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Fetches = 16 << 20
		cl := pipelinetest.Reader(kafka, cfg.Topics.Dead)
		create := kadm.NewClient(cl).CreateTopic
		if _, err := create(t.Context(), 3, 1, map[string]*string{"cleanup.policy": new("delete")}, cfg.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		for range batches {
			bomb.Produce(t, cl, cfg.Topics.Ingestion, 0)
		}
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		done := make(chan error, 1)
		go func() { done <- pipeline.Run(ctx, cfg) }()
		letters := 0
		for letters < batches && ctx.Err() == nil {
			cl.PollFetches(ctx).EachRecord(func(*kgo.Record) { letters++ })
		}
		stop()
		if err := <-done; err != nil || letters != batches {
			t.Errorf("%d dead letters and error %v, want %d and no error", letters, err, batches)
		}
	})
	if got, most := growth(), uint64(batches*inflated/2); got > most {
		t.Errorf("the live heap grew by %d MiB, want at most %d", got>>20, most>>20)
	}
}

// watchHeap samples the live heap until the returned function is called. That function
// returns the greatest growth in bytes.
func watchHeap() (growth func() uint64) {
	runtime.GC()
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	live := func() uint64 { metrics.Read(sample); return sample[0].Value.Uint64() }
	before, result := live(), make(chan uint64)
	go func() {
		for peak := before; ; peak = max(peak, live()) {
			select {
			case result <- peak - before:
				return
			case <-time.After(time.Millisecond):
			}
		}
	}()
	return func() uint64 { return <-result }
}

// After an unreadable batch, a partition is read with single requests. If memory runs out meanwhile,
// reading must go on as soon as the task has processed the records that took the memory.
func TestMemoryRunsOutAfterAnUnreadableBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const gzipCodec, batches, each = 1, 20, 50
		s := pipelinetest.NewStorage(t)
		s.Cfg.Memory.Fetches = 16 << 10 // room for a few batches
		s.CreateIngestion(3)
		pipelinetest.NoGzip.Produce(t, s.Client, s.Cfg.Topics.Ingestion, 0)
		var records []byte
		for i := range each {
			records = append(records, record(i, "cat")...)
		}
		for range batches {
			pipelinetest.Poison{Codec: gzipCodec, Claimed: each, Records: gzipped(records)}.Produce(t, s.Client, s.Cfg.Topics.Ingestion, 0)
		}
		s.Start()
		if n := pipelinetest.Metrics(t, s.Cfg)["likes_read_total"]; n != batches*each {
			t.Errorf("%v likes were read within ten seconds, want %d", n, batches*each)
		}
		time.Sleep(time.Minute)
		s.Want("cat", batches*each)
	})
}
