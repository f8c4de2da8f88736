package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/table"
	"distributed-counter/counter/internal/totals"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/terminal"
)

type exportFlags struct {
	format              string
	wait, partialImport bool
	pairs, strict       bool
}

func exportCommand(c *console) *cobra.Command {
	var flags exportFlags
	cmd := &cobra.Command{
		Use:   "export [FILE]",
		Short: "Write all totals as of one instant, or all viewers' likes, to a file",
		Long: `Writes the total of every video to FILE, or to standard output, sorted by id.
Totals of 0 are left out. Counting goes on, and nothing in Kafka changes.

All totals are as of one instant: the end of the newest minute whose counts are
final. So the likes of the last minute or two are missing. With --wait, the command
first waits until every like so far is final, and fails if that takes too long.
A late like belongs to the minute in which it was counted. Finished imports and erasures
always apply, even if they came after the instant. Right after an import of viewers'
likes, the export waits until their minute is published.

If processors are stopped or behind, or a transaction is open, the export warns how old
the instant is; --wait then fails after one to three minutes. During an unfinished import
of totals, the export has a part of them, and warns. It lacks the totals of an import
that waits in Kafka for processors to start.

The export fails, with exit status 2, in these cases:

- A partition has published nothing yet. --wait waits for it.
- One partition is more than ten minutes behind a video in another. If it has published
  up to 12:00, and the video has counts of 12:15, the export needs the video's total at
  12:00, but the changelog has only a video's last ten minutes.
- A total is beyond ±2^53. A backup has no such limit.
- A resize is unfinished, or the changelog is damaged, being rebuilt, or a copy that is
  not adopted. The message names the remedy.

The instant, the number of rows and a checksum go to standard error, and into a
small file beside FILE, which "counter import" checks. Many totals are sorted in TMPDIR,
which needs the length of the id plus some 20 bytes for each record of the changelog.

FILE is replaced only by a complete export, and only if it is an export of the same kind.
The command also spares an export of another fleet, or one with more than twice the
likes or rows, unless you add --strict=false. A killed export leaves a file whose name
ends in .part, which the next one deletes.

With --pairs, the command writes who likes what instead: viewer, video and time. These
are current; --wait first waits for the requests that processors have not handled yet.
Each viewer's likes are as of one moment during the export. Videos that are being erased
are left out, and an unfinished "counter resize --viewers" fails the export. If a
partition of viewer_likes has another number of likes than its checkpoint says, the
command warns, but succeeds: run "counter audit --viewers" to learn the cause.

The two kinds of export describe different moments, so together they do not replace
"counter backup". docs/reference/import.md#what-export-writes describes the files.`,
		Example: "  counter export --wait totals.csv\n  counter export --format jsonl | jq .total",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "-"
			if len(args) > 0 {
				path = args[0]
			}
			switch {
			case path == "":
				return errors.New("the name of the file is empty: leave it out to write to standard output")
			case path == "-" && c.output == outputJSON:
				return errors.New("--output json describes an export to a file: name a file, or use --format jsonl")
			}
			write := c.export
			if flags.pairs {
				write = c.exportPairs
			}
			err := write(cmd.Context(), path, flags)
			if errors.Is(err, context.Canceled) {
				return errors.New("interrupted, so the export is not complete")
			}
			return err
		},
	}
	cmd.Flags().StringVar(&flags.format, "format", "", "csv or jsonl (default: by the name of FILE, otherwise csv)")
	cmd.Flags().BoolVar(&flags.wait, "wait", false, "include every like so far: first wait until they are final")
	cmd.Flags().BoolVar(&flags.partialImport, "allow-partial-import", false, "do not warn of half an import or merge")
	cmd.Flags().BoolVar(&flags.pairs, "pairs", false, "write which viewer likes which video, not the totals")
	defineStrict(cmd, &flags.strict)
	return cmd
}

func (c *console) export(ctx context.Context, path string, flags exportFlags) error {
	// This comes first, so that a wrong path costs no waiting.
	w, err := totals.Create(path, c.out, flags.format, outfile.Strict(flags.strict))
	if err != nil {
		return err
	}
	defer w.Abort()
	f, err := c.fleet()
	if err != nil {
		return err
	}
	defer f.Close()
	if err := c.awaitExport(ctx, f, flags.wait); err != nil {
		return err
	}
	show, end := c.progressOrLines("read", "records")
	all, err := export.Read(ctx, f, show)
	end()
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer all.Close()
	if all.PartialImport && !flags.partialImport {
		c.say("Warning: an import has added only some of its totals. If it was killed, run it again, or end it with counter import --abandon.")
	}
	if !flags.partialImport {
		c.warnOfMerges(ctx, f)
	}
	names, err := parcels.FleetNames(ctx, f)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	note := c.exportNote(all, time.Since(all.AsOf), flags.wait) // before writing, which a pipe may hold up
	manifest, err := writeTotals(ctx, w, all, names, c.everyFewSeconds())
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	fmt.Fprintf(c.err, "exported %d %s as of %s, checksum %s\n%s\n", manifest.Rows,
		terminal.Agree(manifest.Rows, "total[s]"), all.AsOf.Format(time.RFC3339Nano), manifest.Checksum, note)
	c.mentionPairs(ctx)
	if c.output != outputJSON {
		return nil
	}
	return c.print(manifest, func(terminal.Screen) []string { return nil })
}

// awaitExport waits until an export has all likes so far, or else at least those of imported pairs.
func (c *console) awaitExport(ctx context.Context, f *cluster.Cluster, all bool) error {
	usually := func() string { return ": usually within " + age(f.Noted(ctx).FinalWithin()) }
	if all {
		c.say("waiting until the likes so far are final" + usually())
		if err := export.AwaitFinal(ctx, f); err != nil {
			return fmt.Errorf("wait for the likes so far: %w", err)
		}
		return nil
	}
	lacks, err := export.LacksImportedPairs(ctx, f)
	if kclient.IsAway(err) { // the export itself explains what is wrong with the topics
		return fmt.Errorf("export: %w", err)
	}
	if lacks {
		c.say("waiting until the imported likes of viewers are final" + usually())
		if err := export.AwaitFinal(ctx, f); err != nil && ctx.Err() == nil {
			c.say(fmt.Sprintf("Warning: the newest imported likes of viewers are not included: %v.", err))
		}
	}
	return ctx.Err()
}

func writeTotals(
	ctx context.Context, w *totals.Writer, all *export.Totals, fleet []parcels.FleetName, say func(string),
) (table.Manifest, error) {
	const checkEvery = 10_000
	var rows int64
	err := all.Each(func(video []byte, total int64) error {
		if rows++; rows%checkEvery == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
			say("wrote " + thousands(rows) + " totals")
		}
		return w.Write(video, total)
	})
	if err != nil {
		return table.Manifest{}, err
	}
	return w.Finish(all.AsOf, fleet...)
}

// exportNote says which likes an export of the given age lacks.
func (c *console) exportNote(all *export.Totals, old time.Duration, waited bool) string {
	const slack = 30 * time.Second
	switch {
	case waited:
		return "Every like from before this command is included."
	case old > 2*all.Pane+c.settings.Grace+c.settings.IdleAfter+slack:
		return fmt.Sprintf(`Warning: that was %s ago, and later likes are not included. Counting is stopped or behind: "counter status" shows the reason.`, age(old))
	}
	return fmt.Sprintf("That was %s ago. Later likes are not included: --wait includes all likes so far.", age(max(old, 0)))
}
