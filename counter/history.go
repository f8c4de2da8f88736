package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/counter/internal/outfile"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/terminal"
)

// historyFile is the result of "counter save-history" and "counter restore-history".
type historyFile struct {
	File string `json:"file"`
}

func saveHistoryCommand(c *console) *cobra.Command {
	var strict bool
	cmd := &cobra.Command{
		Use:   "save-history FILE",
		Short: "Write a copy of a gateway's history to a file",
		Long: `Fetches a copy of the history from a running gateway that has a folder. A gateway serves
it only to its own machine, so run the command there or in its pod, with its
COUNTER_ADMIN_ADDR. The copy is compressed with gzip, and "-" is standard output.

FILE is replaced only if it is a copy of the same history, with at most twice the rows.
A gateway that has lost its folder has another history. With --strict=false, any copy
of a history is replaced, but never a file of another kind.

With --output json, it prints the "file".`,
		Example: "  COUNTER_ADMIN_ADDR=:9102 counter save-history likes.history.gz",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.saveHistory(cmd.Context(), args[0], strict); err != nil {
				return fmt.Errorf("save-history: %w", err)
			}
			return nil
		},
	}
	defineStrict(cmd, &strict)
	return cmd
}

func (c *console) saveHistory(ctx context.Context, path string, strict bool) error {
	switch {
	case path == "":
		return errors.New(`the name of the file is empty: "-" is standard output`)
	case path == "-" && c.output == outputJSON:
		return errors.New("--output json describes a copy in a file: name a file")
	case path == "-" && terminal.ScreenOf(c.out, c.getenv).Terminal:
		return errors.New("a terminal would damage the copy: redirect the output, and run docker or kubectl without a tty")
	}
	c.say("fetching a copy of the history") // a long history takes a while
	if path == "-" {
		return historycopy.Fetch(ctx, c.settings.AdminAddr, c.out)
	}
	if err := historycopy.Save(ctx, c.settings.AdminAddr, path, outfile.Strict(strict)); err != nil {
		return err
	}
	return c.printLine(historyFile{path}, "saved the history in "+path)
}

func restoreHistoryCommand(c *console) *cobra.Command {
	var strict bool
	cmd := &cobra.Command{
		Use:   "restore-history FILE [FOLDER]",
		Short: "Give a gateway a copy of a history, which it restores at its next start",
		Long: `Checks a copy of a history, and puts it into the gateway's FOLDER, by default
that of the settings; "-" is standard input. Restart the gateway afterwards. It then sets
its present history aside, takes the copy, and adds the later final counts from Kafka.
A copy that still waits in the folder is spared as by "counter save-history".

With --output json, it prints the "file" that it has written.
docs/reference/history.md#copying-the-history has the rules.`,
		Example: "  counter restore-history likes.history.gz /srv/likes/gateway",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.restoreHistory(cmd.Context(), args, strict); err != nil {
				return fmt.Errorf("restore-history: %w", err)
			}
			return nil
		},
	}
	defineStrict(cmd, &strict)
	return cmd
}

// gatewayFolder returns the folder that follows the file in args, or else that of the settings. A data folder stands
// for the gateway's folder in it.
func (c *console) gatewayFolder(args []string) (string, error) {
	if len(args) > 1 && args[1] != "" {
		inner := settings.Settings{DataDir: args[1]}.GatewayFolder()
		if historycopy.HasDatabase(inner) && !historycopy.HasDatabase(args[1]) {
			return inner, nil
		}
		return args[1], nil
	}
	folder := c.settings.GatewayFolder()
	if folder == "" {
		return "", errors.New("COUNTER_GATEWAY_DIR is off, but a gateway needs a folder for this: " +
			"restart it without that setting, or name another gateway's folder after the file")
	}
	if c.settings.GatewayDir == "" && !historycopy.HasDatabase(folder) {
		return "", fmt.Errorf("%s is no gateway's folder: name that after the file, or set COUNTER_GATEWAY_DIR", folder)
	}
	return folder, nil
}

func (c *console) restoreHistory(ctx context.Context, args []string, strict bool) error {
	folder, err := c.gatewayFolder(args)
	if err != nil {
		return err
	}
	in, err := c.open(args[0])
	if err != nil {
		return err
	}
	defer in.Close()
	path, err := historycopy.Place(ctx, in, folder, outfile.Strict(strict))
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	c.done("copy of a history handed to the gateway", "file", path)
	if doubt := historycopy.Doubt(folder); doubt != "" {
		c.say("Warning: " + doubt + ". A gateway restores only a copy in its own folder. " +
			"If that is another folder, delete " + path + ", and run the command again with that folder.")
	}
	waiting := filepath.Join(folder, backfill.FileName)
	if _, err := os.Stat(waiting); err == nil {
		c.say("Warning: the gateway will also add the likes in " + waiting + " to the restored history. " +
			"If you do not want that, delete that file, and restore the copy again.")
	}
	return c.printLine(historyFile{path}, "wrote "+path+": restart the gateway, which then restores it")
}
