// Command sql copies the final counts from Kafka into a SQL database, and keeps the database up to date:
//
//	DATABASE_URL=postgres://localhost/likes go run ./deploy/sql
//
// docs/sql.md shows how to use it. It is an example of a consumer that counts every like exactly once: it
// reads committed records only, and stores how far it has read in the same transaction as the counts. It may
// therefore be stopped or killed at any time. After a restart, it continues from the stored offsets.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/process"
)

const (
	groupName = "likes-sql"
	atOnce    = 5000 // the maximum number of records in one transaction
)

func main() { process.Main(process.Program{Name: "sql", Run: run}) }

func run(ctx context.Context, p *process.Process) error {
	db, err := open(os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	p.Opened()
	opts := append([]kgo.Opt{kgo.SeedBrokers(p.Settings.Brokers...)}, p.Kafka...)
	return follow(ctx, db, p.Settings.Prefix+groupName, p.Settings.Topics, opts...)
}

// follow copies the existing final counts into a database, and then copies new counts as they arrive, until ctx ends.
func follow(ctx context.Context, db *database, group string, topics likes.Topics, opts ...kgo.Opt) error {
	if _, err := db.run(ctx, tables); err != nil && ctx.Err() == nil {
		return fmt.Errorf("create tables: %w", err)
	}
	client, err := kgo.NewClient(append(opts,
		kgo.ConsumeTopics(topics.Aggregations[:]...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		// The group serves only to divide the partitions among instances of this program. The offsets come
		// from the database, not from the group.
		kgo.ConsumerGroup(group),
		kgo.DisableAutoCommit(),
		kgo.AdjustFetchOffsetsFn(db.offsets),
		kgo.BlockRebalanceOnPoll(), // a partition moves to another instance only between two transactions
	)...)
	if err != nil {
		return fmt.Errorf("connect to Kafka: %w", err)
	}
	defer client.CloseAllowingRebalance()
	for {
		fetches := client.PollRecords(ctx, atOnce)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read final counts: %w", err)
		}
		transaction, err := statements(fetches.Records(), topics)
		if err != nil {
			return err
		}
		if _, err := db.run(ctx, transaction); err != nil && ctx.Err() == nil {
			return fmt.Errorf("store final counts: %w", err)
		}
		client.AllowRebalance()
	}
}
