package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/counter/internal/doubt"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
	"distributed-counter/internal/wait"
)

// gatewayPatience is how long the command waits for a new report. A working gateway writes one every second, so this
// leaves time for a restart.
const gatewayPatience = 20 * time.Second

var errNoGateway = errors.New("no gateway is working on that file: start one with this folder, or see its log")

// followBackfill shows the gateway's progress with the file that has this modification time, and returns the final
// report. It returns errNoGateway if the file is still there, but no new report comes.
func (c *console) followBackfill(ctx context.Context, path string, modified time.Time) (backfill.Report, error) {
	show := c.everyFewSeconds()
	var last backfill.Report
	for heard := time.Now(); time.Since(heard) < gatewayPatience; {
		r := backfill.ReadReport(filepath.Dir(path), modified)
		switch {
		case r.Done:
			return r, nil
		case r.At.Equal(last.At): // there is no new report
			if time.Since(heard) > 3*time.Second {
				show("waiting for the gateway")
			}
		case r.Step != "":
			show("the gateway is " + r.Step)
		default:
			show("the gateway has read " + thousands(r.Added+r.Known+r.Open+r.NoTotal) + " of " +
				terminal.Count(r.Likes, "like[s]"))
		}
		if !r.At.Equal(last.At) {
			heard = time.Now()
		}
		last = r
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return r, fmt.Errorf("interrupted, but the gateway goes on unless you delete %s", path)
		}
	}
	if now, err := os.Stat(path); err != nil || !now.ModTime().Equal(modified) {
		return last, fmt.Errorf("%s was deleted or replaced, and some likes may be added: run the command again", path)
	}
	return last, errNoGateway
}

// isTaken reports whether path is a backfill on which a gateway has reported.
func isTaken(path string) bool {
	file, err := os.Stat(path)
	return err == nil && !backfill.ReadReport(filepath.Dir(path), file.ModTime()).File.IsZero()
}

// awaitEarlierBackfill waits until the gateway has finished the file that is already at path, if there is one. A folder
// has room for one such file, and replacing it would stop the earlier backfill halfway.
func (c *console) awaitEarlierBackfill(ctx context.Context, path string) error {
	earlier, err := os.Stat(path)
	if err != nil {
		return nil
	}
	r, err := c.followBackfill(ctx, path, earlier.ModTime())
	if err != nil {
		return fmt.Errorf("an earlier backfill is unfinished (to give it up, delete %s): %w", path, err)
	}
	// A gateway deletes what it has added, so this file is from a standalone whose history had no folder.
	if _, err := os.Stat(path); err == nil && r.Refusal == "" {
		return fmt.Errorf("%s has the only copy of an earlier backfill: start this release's standalone first, "+
			"which takes it into the history", path)
	}
	if r.Copy != "" {
		c.say("An earlier backfill has ended. The history from before it is in " + r.Copy + ".")
	}
	return nil
}

// printBackfill explains the gateway's final report. It returns errFinding if no video has a total, which usually means
// that the import was forgotten, or that the ids differ. addsCounts is as in [pairfile.Dated].
func (c *console) printBackfill(r backfill.Report, path string, addsCounts bool) error {
	if r.Refusal != "" {
		return doubt.GatewayRefused.Errorf("the gateway has refused %s: %s", path, r.Refusal)
	}
	snapshotAdvice := ""
	switch {
	case addsCounts && r.Added+r.Known == 0:
		snapshotAdvice = "If each count is the total so far, run it again with --cumulative. "
	case addsCounts:
		// The undo comes first, because a second run leaves the windows of the first as they are.
		snapshotAdvice = "If each count is the total so far, undo this backfill, and run it again with --cumulative. "
	}
	leftOut := func(n int64, why string) {
		if n > 0 {
			c.say("Left out: " + terminal.Count(n, "like[s]") + " " + why)
		}
	}
	// After an interruption, the gateway begins again, and counts the likes that it had added as known. Calling those
	// "left out" would be wrong.
	if r.Resumed {
		c.say("The gateway was interrupted, and has resumed this backfill. It had added " + thousands(r.Known) +
			" of the likes before that, or had a count of their video and time already.")
	} else {
		leftOut(r.Known, "where the history has a count of the video already.")
	}
	leftOut(r.Open, "whose ten minutes, hour or day had not ended. Run the command again after that.")
	leftOut(r.NoTotal, "of videos that were erased, or whose totals lack these likes, such as "+
		terminal.Quote(string(r.FirstNoTotal))+". "+snapshotAdvice+
		"If the videos were merged into others, undo this backfill, and run it "+
		"again with the new ids in the file. If they were never imported, import them, and run it again. "+
		"If the history should have more likes than the totals, add --ignore-totals.")
	if !r.DroppedBefore.IsZero() {
		c.say("Warning: to stay within COUNTER_GATEWAY_HISTORY_MIB, the history has dropped all before " +
			r.DroppedBefore.Format(time.DateOnly) + ". See docs/reference/import.md#backfill.")
	}
	result := backfilled{Outcome: r.Outcome, Result: "backfilled"}
	line := "added " + thousands(r.Added) + " of " + terminal.Count(r.Likes, "like[s]") + " to the history"
	if b := r.Balance; b != nil && r.Added+r.Known > 0 {
		history := b.Before + r.Added
		result.History, result.Totals = &history, &b.Totals
		line += "; it now has " + terminal.Count(history, "like[s]") + " of these videos, " +
			"whose totals are " + thousands(b.Totals)
	}
	if n := r.Excess(); n > 0 {
		c.say("Warning: the history has " + terminal.Count(n, "like[s]") + " more than the totals. " +
			"That is right if this file or an earlier one includes likes that were taken back. " + snapshotAdvice +
			"Otherwise, undo the backfill, and check the file's columns and time zone.")
	}
	if r.Copy != "" {
		c.say("To undo the backfill, restore this copy of the history: " + r.Copy)
	} else if r.Added == 0 {
		c.say("The history is unchanged, so there is nothing to undo.")
	}
	err := c.printLine(result, line)
	if err == nil && r.NoTotal == r.Likes {
		return errFinding
	}
	return err
}
