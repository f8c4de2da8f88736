package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/terminal"
)

// historyFile is the result of "counter save-history" and "counter restore-history".
type historyFile struct {
	File string `json:"file"`
}

func saveHistoryCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "save-history FILE",
		Short: "Write a copy of a gateway's history to a file",
		Long: `Fetches a copy of the history from a running gateway that has a folder. A gateway serves
it only to its own machine, so run the command there or in its pod, with its
COUNTER_ADMIN_ADDR. The copy is compressed with gzip, and "-" is standard output.

With --output json, it prints the "file".`,
		Example: "  COUNTER_ADMIN_ADDR=:9102 counter save-history likes.history.gz",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.saveHistory(cmd.Context(), args[0]); err != nil {
				return fmt.Errorf("save-history: %w", err)
			}
			return nil
		},
	}
}

func (c *console) saveHistory(ctx context.Context, path string) error {
	switch {
	case path == "":
		return errors.New(`the name of the file is empty: "-" is standard output`)
	case path == "-" && c.output == outputJSON:
		return errors.New("--output json describes a copy in a file: name a file")
	case path == "-" && terminal.ScreenOf(c.out, c.getenv).Terminal:
		return errors.New("a terminal would damage the copy: redirect the output, and run docker or kubectl without a tty")
	}
	c.say("fetching a copy of the history") // a gateway reads its whole history before it responds
	if path == "-" {
		return historycopy.Fetch(ctx, c.settings.AdminAddr, c.out)
	}
	if err := historycopy.Save(ctx, c.settings.AdminAddr, path); err != nil {
		return err
	}
	return c.printLine(historyFile{path}, "saved the history in "+path)
}

func restoreHistoryCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "restore-history FILE [FOLDER]",
		Short: "Give a gateway a copy of a history, which it restores at its next start",
		Long: `Checks a copy of a history, and puts it into the gateway's FOLDER, by default
COUNTER_GATEWAY_DIR; "-" is standard input. Restart the gateway afterwards. It then sets
its present history aside, takes the copy, and adds the later final counts from Kafka.

With --output json, it prints the "file" that it has written.
docs/reference/history.md#copying-the-history has the rules.`,
		Example: "  counter restore-history likes.history.gz /srv/likes/gateway",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			folder := c.settings.GatewayDir
			if len(args) > 1 {
				folder = args[1]
			}
			if err := c.restoreHistory(cmd.Context(), args[0], folder); err != nil {
				return fmt.Errorf("restore-history: %w", err)
			}
			return nil
		},
	}
}

func (c *console) restoreHistory(ctx context.Context, source, folder string) error {
	if folder == "" {
		return errors.New("name the gateway's folder after the file, or set COUNTER_GATEWAY_DIR")
	}
	in := c.in
	if source != "-" {
		file, err := os.Open(source)
		if err != nil {
			return err
		}
		defer file.Close()
		in = file
	}
	path, err := historycopy.Place(ctx, in, folder)
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	c.done("copy of a history handed to the gateway", "file", path)
	if doubt := historycopy.Doubt(folder); doubt != "" {
		c.say("Warning: " + doubt + ". A gateway restores only a copy in its own COUNTER_GATEWAY_DIR. " +
			"If that is another folder, delete " + path + ", and run the command again with that folder.")
	}
	waiting := filepath.Join(folder, backfill.FileName)
	if _, err := os.Stat(waiting); err == nil {
		c.say("Warning: the gateway will also add the likes in " + waiting + " to the restored history. " +
			"If you do not want that, delete that file, and restore the copy again.")
	}
	return c.printLine(historyFile{path}, "wrote "+path+": restart the gateway, which then restores it")
}
