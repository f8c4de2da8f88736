package sink

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/process"
)

const usage = `counter-sql copies final counts into the table likes, and totals into the table likes_totals.
DATABASE_URL names the database:

  DATABASE_URL=postgres://localhost/likes counter-sql
  DATABASE_URL=likes.db counter-sql                      # needs sqlite3
  DATABASE_URL=likes.duckdb counter-sql                  # needs duckdb

With --pairs, it also creates the table viewer_likes, which says who likes which video. It keeps that
table up to date for as long as it exists.
With --no-windows, it does not create the table likes. It keeps that table up to date too while it exists.
With --psql, it starts psql for each transaction, instead of connecting to PostgreSQL itself.
With --group=NAME, it joins that consumer group instead of likes-sql. Each database needs one of its own.
With --csv TABLE, it only prints likes_totals or viewer_likes, as "counter import" reads them.

`

// options are those of the command line.
type options struct {
	pairs, noWindows, psql bool
	group, csv             string
}

// Main runs the program counter-sql.
func Main() {
	if len(os.Args) > 1 && slices.Contains([]string{"-h", "-help", "--help", "help"}, os.Args[1]) {
		fmt.Fprint(os.Stdout, usage) // process.Main adds the settings that all programs share
	}
	var o options
	o, os.Args = takeOptions(os.Args)
	if o.csv == "" || len(os.Args) > 1 {
		process.Main(process.Program{Name: "counter-sql", Run: o.run})
	} else if err := o.export(); err != nil {
		fmt.Fprintln(os.Stderr, "counter-sql:", err)
		os.Exit(1)
	}
}

// takeOptions also returns the other arguments, since process.Main refuses those that it does not know. An option that
// lacks its value is among them.
func takeOptions(args []string) (o options, others []string) {
	texts := map[string]*string{"--group": &o.group, "--csv": &o.csv}
	for i := 0; i < len(args); i++ {
		name, value, _ := strings.Cut(args[i], "=")
		switch {
		case args[i] == "--pairs", args[i] == "-pairs":
			o.pairs = true
		case args[i] == "--no-windows":
			o.noWindows = true
		case args[i] == "--psql", args[i] == "-psql":
			o.psql = true
		case texts[name] != nil && value != "":
			*texts[name] = value
		case texts[args[i]] != nil && i+1 < len(args) && args[i+1] != "" && args[i+1][0] != '-':
			i++
			*texts[name] = args[i]
		default:
			others = append(others, args[i])
		}
	}
	return o, others
}

func (o options) export() error {
	db, err := open(os.Getenv("DATABASE_URL"), o.psql)
	if err != nil {
		return err
	}
	defer db.disconnect()
	return db.export(context.Background(), o.csv, os.Stdout, slog.Default())
}

func (o options) run(ctx context.Context, p *process.Process) error {
	db, err := open(os.Getenv("DATABASE_URL"), o.psql)
	if err != nil {
		return err
	}
	if o.pairs {
		db.hideFiles(p.Log)
	}
	pairs := viewerLikes(p.Settings.Pairs().Pairs)
	pairs.ifPresent = !o.pairs
	s := &sink{
		db: db, log: p.Log, topics: p.Settings.Topics, group: p.Settings.Prefix + cmp.Or(o.group, groupName),
		kafka:   append([]kgo.Opt{kgo.SeedBrokers(p.Settings.Brokers...)}, p.Kafka...),
		mirrors: []mirror{totals(p.Settings.Topics), pairs},
		beat:    time.Second, windowsIfPresent: o.noWindows,
		health: p.Health, metrics: p.Registry, opened: p.Opened,
	}
	return s.follow(ctx)
}
