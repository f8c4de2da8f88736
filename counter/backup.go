package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/cluster"
)

func backupCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "backup FILE",
		Short: "Write all totals and viewers' likes to one file",
		Long: `Writes everything that "counter restore" needs to bring back the totals and who likes
what. Counting goes on, and nothing in Kafka changes. Windows and history are not included.

The file has every like that was acknowledged before the command began. If processors
are stopped or stuck, it lacks the likes that wait for them, and the command warns.

A name that ends in .gz is compressed, and "-" is standard output. FILE is replaced only
by a complete backup. Many likes are sorted in temporary files in TMPDIR.`,
		Example: "  counter backup likes-$(date +%F).backup.gz",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.withFleet("backup", func(f *cluster.Cluster) error { return c.backup(cmd.Context(), f, args[0]) })
		},
	}
}

func (c *console) backup(ctx context.Context, f *cluster.Cluster, path string) (err error) {
	var s *backup.Summary
	switch {
	case path == "":
		return errors.New(`the name of the file is empty: "-" is standard output`)
	case path == "-" && c.output == outputJSON:
		return errors.New("--output json describes a backup in a file: name a file")
	case path == "-":
		s, err = backup.Write(ctx, f, c.out)
	default:
		s, err = backup.WriteFile(ctx, f, path)
	}
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted, so the backup is not complete")
	} else if err != nil {
		return err
	}
	for _, warning := range s.Warnings {
		c.say("Warning: " + warning + ".")
	}
	line := "backed up " + describeBackup(s)
	if path == "-" {
		c.say(line)
		return nil
	}
	return c.printLine(s, line)
}

func describeBackup(s *backup.Summary) string {
	return fmt.Sprintf("%s pairs, and %s other likes of %s videos, as of %s",
		thousands(s.Pairs), bigThousands(s.Other), thousands(s.Videos), s.AsOf.Format(time.RFC3339))
}
