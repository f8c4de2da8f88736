package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

// names holds the topics and the group of one run.
type names struct {
	ingestion, log, live, dead string
	final                      [len(windows)]string
	group                      string
}

func namesOf(run string) names {
	n := names{ingestion: run, log: run + "-log", live: run + "-live", dead: run + "-dead", group: run}
	for i, minutes := range windows {
		n.final[i] = fmt.Sprintf("%s-final-%d", run, minutes)
	}
	return n
}

// createFinal creates the topics of final counts, for a contestant that does not.
func createFinal(ctx context.Context, admin *kadm.Client, n names) error {
	created, err := admin.CreateTopics(ctx, 1, 1, nil, n.final[:]...)
	if err := errors.Join(err, created.Error()); err != nil {
		return fmt.Errorf("create the topics of final counts: %w", err)
	}
	return nil
}

// load creates and fills the ingestion topic of a run.
func load(ctx context.Context, o options, w *workload, topic string) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(o.broker),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.ProducerBatchMaxBytes(16<<10),
		kgo.ProducerLinger(20*time.Millisecond),
		kgo.MaxBufferedRecords(200_000))
	if err != nil {
		return err
	}
	defer cl.Close()
	createTime := "CreateTime"
	settings := map[string]*string{"message.timestamp.type": &createTime}
	if _, err := kadm.NewClient(cl).CreateTopic(ctx, int32(o.parts), 1, settings, topic); err != nil {
		return fmt.Errorf("create %s: %w", topic, err)
	}
	var mu sync.Mutex
	var failed error
	err = w.each(func(i int, l like) error {
		r := &kgo.Record{Topic: topic, Partition: int32(i % o.parts), Timestamp: l.at, Value: l.id}
		if l.key != nil {
			r.Partition = int32(likes.Partition(l.key, o.parts))
			r.Headers = []kgo.RecordHeader{{Key: likes.KeyHeader, Value: l.key}}
		}
		cl.Produce(ctx, r, func(_ *kgo.Record, err error) {
			if err != nil {
				mu.Lock()
				failed = err
				mu.Unlock()
			}
		})
		return ctx.Err()
	})
	if err := cl.Flush(ctx); err != nil {
		return err
	}
	mu.Lock()
	defer mu.Unlock()
	if failed != nil {
		return fmt.Errorf("load %s: %w", topic, failed)
	}
	return err
}

// drop deletes the topics of a run, including those that a contestant has named after it.
func drop(o options, n names) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(o.broker))
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	admin := kadm.NewClient(cl)
	topics, err := admin.ListTopics(ctx)
	if err != nil {
		return err
	}
	own := slices.DeleteFunc(topics.Names(), func(topic string) bool {
		return topic != n.ingestion && !strings.HasPrefix(topic, n.ingestion+"-")
	})
	_, err = admin.DeleteTopics(ctx, own...)
	return err
}
