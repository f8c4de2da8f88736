package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/terminal"
)

type backupFlags struct {
	strict bool
	keep   int
}

func backupCommand(c *console) *cobra.Command {
	var flags backupFlags
	cmd := &cobra.Command{
		Use:   "backup FILE|FOLDER",
		Short: "Write all totals and viewers' likes to one file",
		Long: `Writes everything that "counter restore" needs to bring back the totals and who likes
what. Counting goes on, and nothing in Kafka changes. Windows and history are not included.

The file has every like that was acknowledged before the command began, except those of
videos that wait for the eraser. A safety check fails if processors are stopped or stuck,
if a transaction stays open, if Kafka has damaged records, if an import is unfinished, or
if the totals disagree with the viewers' likes. One also fails if FILE holds a backup of
another fleet, or one from before a great drop: one with more than twice the likes or
viewers' likes, and at least ten more. A fleet with new topics is another fleet.

After a failed check, the command replaces and deletes nothing, and exits with 2. It saves
what it got as FILE.incomplete, or as likes.incomplete in a FOLDER. If that file must be
spared too, the name gets a number. With --strict=false, it replaces FILE all the same.
A file that is no backup is never replaced.

A name that ends in .gz is compressed, and "-" is standard output. In a FOLDER, the file
is named after the time. Many likes are sorted in temporary files in TMPDIR.
A killed command leaves a file whose name ends in .part, which the next one deletes. A new
file is readable only by its owner, and one that is replaced keeps its mode and group.

--keep deletes no backup of another fleet. It also spares the last backup before a great
drop. It warns of that file each time, and deletes it once the fleet is back at half of
those numbers. If you removed the likes on purpose, delete the file yourself.

docs/backup.md has the steps for nightly backups, and for a restore.`,
		Example: "  counter backup likes.backup.gz\n  counter backup --keep 30 /var/backups/likes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("keep") && (flags.keep < 1 || args[0] == "-" || !backup.IsFolder(args[0])) {
				return errors.New("backup: --keep needs a number of at least 1, and a folder that exists")
			}
			flags.strict = flags.strict || flags.keep > 0
			return c.withFleet("backup", func(f *cluster.Cluster) error {
				return c.backup(cmd.Context(), f, args[0], flags)
			})
		},
	}
	cmd.Flags().BoolVar(&flags.strict, "strict", true, "stop at a failed safety check, and replace no file")
	cmd.Flags().IntVar(&flags.keep, "keep", 0, "keep only the fleet's newest `N` backups in FOLDER; implies --strict")
	return cmd
}

func (c *console) backup(ctx context.Context, f *cluster.Cluster, path string, flags backupFlags) (err error) {
	var s *backup.Summary
	switch {
	case path == "":
		return errors.New(`the name of the file is empty: "-" is standard output`)
	case path == "-" && c.output == outputJSON:
		return errors.New("--output json describes a backup in a file: name a file")
	case path == "-":
		s, err = backup.Write(ctx, f, c.out)
	default:
		s, err = backup.Save(ctx, f, path, flags.strict)
	}
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted, so the backup is not complete")
	} else if err != nil {
		return err
	}
	return c.finishBackup(s, flags)
}

func (c *console) finishBackup(s *backup.Summary, flags backupFlags) error {
	c.warnOfBackup(s)
	if flags.strict && len(s.Warnings) > 0 {
		return doubt.Mark(fmt.Errorf("the backup in %s may lack likes, so keep the earlier ones",
			cmp.Or(s.File, "standard output")), s.Doubts...)
	}
	if flags.keep > 0 {
		if err := s.Prune(flags.keep); err != nil {
			return fmt.Errorf("%s is complete, but older backups cannot be deleted: %w", s.File, err)
		}
	}
	for _, path := range s.Spared {
		c.say("Warning: " + path + " was not deleted, because it has more than twice the likes or viewers' likes of this backup. " +
			"If no likes were lost, delete it yourself.")
	}
	line := "backed up " + describeBackup(s)
	if s.File == "" {
		c.say(line)
		return nil
	}
	return c.printLine(s, line+", in "+s.File)
}

func (c *console) warnOfBackup(s *backup.Summary) {
	for _, warning := range s.Warnings {
		c.say("Warning: " + warning + ".")
	}
}

func describeBackup(s *backup.Summary) string {
	return fmt.Sprintf("%s, and %s of %s, as of %s", terminal.Count(s.Pairs, "like[s] of [a viewer|viewers]"),
		bigCount(s.Other, "other like[s]"), terminal.Count(s.Videos, "video[s]"), s.AsOf.Format(time.RFC3339))
}
