package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/doubt"
	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/internal/terminal"
)

func restoreCommand(c *console) *cobra.Command {
	var flags changeFlags
	var onlyPairs, add bool
	var assume string
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Bring back the totals and viewers' likes of a backup, in a new fleet",
		Long: `Adds the likes in a file of "counter backup" to a running fleet, which may take new
likes meanwhile. What viewers have taken back there does not return. The whole file is
checked before anything is written; "-" is standard input. Many likes are sorted in TMPDIR.

The command refuses a fleet that has the file's likes: the one that wrote it, one that
goes on from that fleet after a failover, a move or an import of its export, or one that
has got all or a part of another backup of it. It also stops if the file's videos have
imported totals, which may be the same likes. If they are others, pass --add.

With --only-pairs, it adds only who likes what, and changes no total. That is for a
fleet that has lost viewer_likes, but kept its totals. If a repair has taken those likes
out of the totals meanwhile, they return there too. The fleet remembers such a
repair, but a later "counter import --set" may have undone it. If both are possible, the
command stops, and shows a total for each case. Choose one with --assume kept or
--assume removed.

If the command is interrupted, run it again with the same file. It asks for a
confirmation first, unless --yes is given.`,
		Example: "  counter restore --dry-run likes.backup.gz\n  counter restore likes.backup.gz",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.withFleet("restore", func(f *cluster.Cluster) error {
				if cmd.Flags().Changed("assume") && (!onlyPairs || assume != likesKept && assume != likesRemoved) {
					return errors.New("--assume needs --only-pairs, and is either kept or removed")
				}
				if add && onlyPairs {
					return errors.New("--add does not go with --only-pairs, which changes no total")
				}
				if err := flags.checkInput(args[0]); err != nil {
					return err
				}
				if _, err := f.Owners(cmd.Context()); err != nil { // before the file, whose check may take long
					return err
				}
				file, err := c.readBackup(cmd.Context(), f, args[0])
				if err != nil {
					return err
				}
				defer file.Close()
				c.warnOfBackup(&file.Summary)
				if onlyPairs {
					err = c.restorePairs(cmd.Context(), f, file, assume, flags)
				} else {
					err = c.restore(cmd.Context(), f, file, add, flags)
				}
				if errors.Is(err, errDryRun) {
					return c.printLine(restored{&file.Summary, "planned"}, err.Error())
				}
				return err
			})
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "do not ask for a confirmation")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "check the file and show the plan, but change nothing")
	cmd.Flags().BoolVar(&add, "add", false, "add the backup's likes to the totals that were imported before")
	cmd.Flags().BoolVar(&onlyPairs, "only-pairs", false, "add only who likes what, and keep the totals as they are")
	cmd.Flags().StringVar(&assume, "assume", "",
		"with --only-pairs, where nothing shows it: the totals have the missing likes (kept), or not (removed)")
	return cmd
}

// The values of --assume.
const likesKept, likesRemoved = "kept", "removed"

// restored is the result of "counter restore".
type restored struct {
	*backup.Summary
	Result string `json:"result"` // restored, repeated or planned
}

func (c *console) readBackup(ctx context.Context, f *cluster.Cluster, path string) (*backup.File, error) {
	source, err := c.open(path)
	if err != nil {
		return nil, err
	}
	defer source.Close()
	in := bufio.NewReader(source)
	if historycopy.Begins(in) {
		return nil, errors.New(`the file is a copy of a history, and no backup: use "counter restore-history"`)
	}
	return backup.Read(ctx, in, f.Progress)
}

func (c *console) restore(
	ctx context.Context, f *cluster.Cluster, file *backup.File, add bool, flags changeFlags,
) error {
	switch done, err := file.Check(ctx, f); {
	case err != nil:
		return err
	case done:
		return c.printLine(restored{&file.Summary, "repeated"},
			"this backup was restored before, so nothing was changed")
	}
	if !add {
		if err := file.CheckImported(ctx, f); err != nil {
			return err
		}
	}
	plan := "This adds " + describeBackup(&file.Summary) + ". No window changes." + erasureWarning(file)
	if err := c.approve(ctx, plan, flags); err != nil {
		return err
	}
	if err := file.Restore(ctx, f); err != nil {
		return fmt.Errorf("%w; some likes may be added: run the command again with the same file", err)
	}
	c.done("backup restored", "checksum", file.Checksum, "pairs", file.Pairs, "videos", file.Videos)
	return c.printLine(restored{&file.Summary, "restored"}, "restored "+describeBackup(&file.Summary))
}

// erasureWarning is part of every plan, because no lasting list of erasures could tell whether it applies.
func erasureWarning(file *backup.File) string {
	return "\nWarning: videos and viewers that were erased after " + file.AsOf.Format(time.RFC3339) +
		` may return: repeat "counter erase" for them afterwards.`
}

func (c *console) restorePairs(
	ctx context.Context, f *cluster.Cluster, file *backup.File, assume string, flags changeFlags,
) error {
	survey, err := file.Survey(ctx, f)
	if err != nil {
		return err
	}
	removed, certain := survey.LikesRemoved()
	if !certain {
		if e := survey.Example; assume == "" {
			return doubt.KeptOrRemoved.Errorf("nothing shows whether the totals still have the likes of %s.\n"+
				"If they were kept, pass --assume kept: %s stays at %s.\n"+
				"If they were removed, as by counter repair --force, pass --assume removed: it must rise to %s",
				terminal.Count(survey.Lacking, "missing like[s]"), terminal.Quote(e.Video),
				thousands(e.From), thousands(e.To))
		}
		removed = assume == likesRemoved
	}
	plan := describeRestoreOfPairs(file, survey, removed)
	if err := c.approve(ctx, plan, flags); err != nil {
		return err
	}
	added, err := file.RestorePairs(ctx, f, !removed)
	if err != nil {
		return fmt.Errorf("%w; some likes may be added: run the command again to add the rest", err)
	}
	c.done("pairs restored", "checksum", file.Checksum, "added", added)
	return c.printLine(restored{&file.Summary, "restored"},
		"restored "+terminal.Count(added, "like[s] of [a viewer|viewers]"))
}

func describeRestoreOfPairs(file *backup.File, s *backup.Survey, removed bool) string {
	effect := "No total changes."
	if removed {
		effect = "Each adds its like again, which the totals have lost."
	}
	lines := append(s.Unmatched.Lines(),
		"The backup has "+terminal.Count(file.Pairs, "like[s] of [a viewer|viewers]")+
			". This adds those that the fleet lacks. "+effect)
	if s.TooFew {
		lines = append(lines, "Warning: far more viewers' likes look lost than this backup has, so it may be from after the loss. "+
			"The likes of the others then count as anonymous likes, and nothing reports the loss any more.")
	}
	return strings.Join(lines, "\n") + erasureWarning(file)
}
