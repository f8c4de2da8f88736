// Package sink copies final counts, totals and viewers' likes from Kafka into a SQL database, and keeps it up to date.
//
// It is an example of a consumer that counts every like exactly once: it reads committed records only, and stores
// how far it has read in the same transaction as the counts. It may therefore be stopped or killed at any time.
// PostgreSQL, SQLite and DuckDB all accept the SQL that it writes.
package sink

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/process"
)

const (
	groupName = "likes-sql"
	atOnce    = 5000 // the maximum number of records in one transaction
)

const usage = `counter-sql copies final counts into the table likes, and totals into the table likes_totals.
DATABASE_URL names the database, whose command-line client must be installed:

  DATABASE_URL=postgres://localhost/likes counter-sql    # with psql
  DATABASE_URL=likes.db counter-sql                      # with sqlite3
  DATABASE_URL=likes.duckdb counter-sql                  # with duckdb

With --pairs, it also copies which viewer likes which video, into the table viewer_likes.

`

// Main runs the program counter-sql.
func Main() {
	if len(os.Args) > 1 && slices.Contains([]string{"-h", "-help", "--help", "help"}, os.Args[1]) {
		fmt.Fprint(os.Stdout, usage) // process.Main adds the settings that all programs share
	}
	withPairs := len(os.Args) > 1 && (os.Args[1] == "--pairs" || os.Args[1] == "-pairs")
	if withPairs {
		os.Args = slices.Delete(os.Args, 1, 2) // process.Main refuses arguments that it does not know
	}
	process.Main(process.Program{Name: "counter-sql", Run: func(ctx context.Context, p *process.Process) error {
		return run(ctx, p, withPairs)
	}})
}

func run(ctx context.Context, p *process.Process, withPairs bool) error {
	db, err := open(os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	p.Opened()
	s := &sink{
		db: db, log: p.Log, topics: p.Settings.Topics, group: p.Settings.Prefix + groupName,
		kafka:   append([]kgo.Opt{kgo.SeedBrokers(p.Settings.Brokers...)}, p.Kafka...),
		mirrors: []mirror{totals(p.Settings.Topics)},
		beat:    time.Second,
	}
	if withPairs {
		s.mirrors = append(s.mirrors, viewerLikes(p.Settings.Pairs().Likes))
	}
	return s.follow(ctx)
}

// sink is one instance of the program.
type sink struct {
	db      *database
	log     *slog.Logger
	kafka   []kgo.Opt
	topics  likes.Topics
	group   string
	mirrors []mirror
	beat    time.Duration // how long a mirror gathers records for one transaction
	leads   atomic.Bool   // whether it is this instance that writes the mirrors
}

// follow copies what is in Kafka, and then what arrives, until ctx ends or final counts cannot be copied.
func (s *sink) follow(ctx context.Context) error {
	if _, err := s.db.run(ctx, tables); err != nil && ctx.Err() == nil {
		return fmt.Errorf("create tables: %w", err)
	}
	var mirrors sync.WaitGroup
	defer mirrors.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, m := range s.mirrors {
		mirrors.Go(func() { s.keep(ctx, m) })
	}
	return s.copyFinals(ctx)
}

// copyFinals copies this instance's share of the final counts.
func (s *sink) copyFinals(ctx context.Context) error {
	admin, err := kadm.NewOptClient(s.kafka...)
	if err != nil {
		return fmt.Errorf("connect to Kafka: %w", err)
	}
	defer admin.Close()
	type offsets = map[string]map[int32]kgo.Offset
	client, err := kgo.NewClient(append(slices.Clip(s.kafka),
		kgo.ConsumeTopics(s.topics.Aggregations[:]...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		// The group serves only to divide the work among instances of this program. The offsets come
		// from the database, not from the group.
		kgo.ConsumerGroup(s.group),
		kgo.DisableAutoCommit(),
		kgo.AdjustFetchOffsetsFn(func(ctx context.Context, from offsets) (offsets, error) {
			return s.db.offsets(ctx, admin, from)
		}),
		kgo.BlockRebalanceOnPoll(), // a partition moves to another instance only between two transactions
		kgo.OnPartitionsAssigned(s.setLeads(true)),
		kgo.OnPartitionsRevoked(s.setLeads(false)),
		kgo.OnPartitionsLost(s.setLeads(false)),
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
		transaction, err := statements(fetches.Records(), s.topics)
		if err != nil {
			return err
		}
		if _, err := s.db.run(ctx, transaction); err != nil && ctx.Err() == nil {
			return fmt.Errorf("store final counts: %w", err)
		}
		client.AllowRebalance()
	}
}

// setLeads returns a callback for a rebalance. The owner of the first partition of final counts also writes the
// mirrors. Their topics stay out of the group, so that a missing permission or a resize cannot disturb it.
func (s *sink) setLeads(to bool) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, _ *kgo.Client, moved map[string][]int32) {
		if slices.Contains(moved[s.topics.Aggregations[0]], 0) {
			s.leads.Store(to)
		}
	}
}
