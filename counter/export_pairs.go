package main

import (
	"context"
	"fmt"
	"time"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/export"
	"distributed-counter/counter/internal/outfile"
	"distributed-counter/counter/internal/pairfile"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/terminal"
)

func (c *console) exportPairs(ctx context.Context, path string, flags exportFlags) error {
	// This comes first, so that a wrong path costs no waiting.
	w, err := pairfile.Create(path, c.out, flags.format, outfile.Strict(flags.strict))
	if err != nil {
		return err
	}
	defer w.Abort()
	var all *export.Pairs
	err = c.withViewers(ctx, func(f *cluster.Cluster, t *viewers.Topics) (err error) {
		w.Fleet, _ = parcels.PairNames(ctx, f) // the pairs are worth having even if the totals are damaged
		if flags.wait {
			if err := t.Drain(ctx); err != nil {
				return err
			}
		}
		show, end := c.progressOrLines("read", "records")
		defer end()
		all, err = export.ReadPairs(ctx, t, show)
		return err
	})
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer all.Close()
	if err := all.State.NoImport(); err != nil && !flags.partialImport {
		c.say(fmt.Sprintf("Warning: %v.", err))
	}
	if err := writePairs(ctx, w, all, c.everyFewSeconds()); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	// The position's number may be what is wrong, and even an incomplete file is worth having after damage.
	for _, err := range all.Contradictions() {
		c.say(fmt.Sprintf(
			`Warning: %v, so this export may be incomplete or wrong: "counter audit --viewers" shows what to do.`, err))
	}
	manifest, err := w.Finish(all.AsOf.Truncate(time.Second))
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	fmt.Fprintf(c.err, "exported %d %s as of %s, checksum %s\n",
		manifest.Rows, terminal.Agree(manifest.Rows, "like[s]"), manifest.AsOf.Format(time.RFC3339), manifest.Checksum)
	if c.output != outputJSON {
		return nil
	}
	return c.print(manifest, func(terminal.Screen) []string { return nil })
}

func writePairs(ctx context.Context, w pairfile.Writer, all *export.Pairs, say func(string)) error {
	const checkEvery = 10_000
	var rows int64
	return all.Each(func(row pairs.Row) error {
		if rows++; rows%checkEvery == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
			say("wrote " + thousands(rows) + " likes")
		}
		return w.Write(row)
	})
}

// mentionPairs says that an export of totals lacks the pairs, if there are any. Trouble with the topics of viewers
// must not fail that export.
func (c *console) mentionPairs(ctx context.Context) {
	_ = c.withViewers(ctx, func(_ *cluster.Cluster, t *viewers.Topics) error {
		positions, err := t.Positions(ctx)
		for _, pos := range positions {
			if pos != nil && pos.Pairs > 0 {
				c.say(`Who likes what is not included: "counter export --pairs" writes that, and "counter backup" both.`)
				break
			}
		}
		return err
	})
}
