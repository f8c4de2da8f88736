package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/test/bench/internal/rig"
)

// The floor writes transactions and batches as large as those of our processor in a backlog.
const (
	floorRecords = 25_000
	floorBatch   = 256 << 10
)

// measureFloor measures the contestant named "floor", which knows all rows beforehand and only writes them. It
// reads no likes, and writes neither a changelog nor running counts. So it shows how much of the broker's
// CPU time the final counts alone take. It runs in this process, with one producer for each topic of final counts.
func measureFloor(ctx context.Context, o options, w *workload, run *rig.Run) (result, error) {
	want := w.expected()
	var rows [len(windows)][]row
	w.eachRow(func(r row) { rows[r.window] = append(rows[r.window], r) })
	if err := o.Create(ctx, 1, nil, run.Topics.Aggregations[:]...); err != nil {
		return result{}, err
	}
	var failures [len(windows)]error
	var writers sync.WaitGroup
	first := now(o, os.Getpid())
	for i, topic := range run.Topics.Aggregations {
		writers.Go(func() { failures[i] = writeRows(ctx, o, topic, rows[i]) })
	}
	writers.Wait()
	last := now(o, os.Getpid())
	if err := errors.Join(failures[:]...); err != nil {
		return result{}, fmt.Errorf("write final counts: %w", err)
	}
	if _, err := (output{run.Topics.Aggregations[:], want, cpuOf(os.Getpid())}).await(ctx, o); err != nil {
		return result{}, err
	}
	return result{
		who: "floor", likes: w.likes, took: last.at.Sub(first.at),
		cpu: last.cpu - first.cpu, brokerCPU: last.brokerCPU - first.brokerCPU,
	}, nil
}

// writeRows writes rows to a topic, in the format of our processor. Each row's total is just its count.
func writeRows(ctx context.Context, o options, topic string, rows []row) error {
	cl, err := o.NewClient()
	if err != nil {
		return err
	}
	defer cl.Close()
	producer, err := transaction.Fence(ctx, cl, transaction.Config{ID: topic, Timeout: time.Minute})
	if err != nil {
		return err
	}
	var records transaction.Records
	var encoder likes.Encoder
	var value []byte
	for some := range slices.Chunk(rows, floorRecords) {
		records.Reset(time.Now(), func(string) int32 { return floorBatch })
		to := records.To(topic, 0)
		for _, r := range some {
			value = encoder.Final(value[:0], &likes.Final{
				Type: likes.Windows[r.window].Name, Video: likes.VideoID(r.id), Count: r.count, Total: int64(r.count),
				Start: r.start, End: r.start.Add(time.Duration(windows[r.window]) * time.Minute),
			})
			to.Add(r.id, value)
		}
		if err := producer.Commit(ctx, &records); err != nil {
			return err
		}
	}
	return nil
}
