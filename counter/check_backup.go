package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/internal/terminal"
)

func checkBackupCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "check-backup FILE",
		Short: "Check that a backup or a copy of a history is intact, and say what it holds",
		Long: `Reads a whole file of "counter backup" or "counter save-history", and compares it with its
checksum. It needs no fleet and no settings; "-" is standard input. Many likes take room
in TMPDIR. If the file is damaged, or is neither, the command says so, and exits with 2.

For a history, --output json prints "history_began" and "history_rows".`,
		Example:           "  counter check-backup likes.backup.gz\n  counter check-backup likes.history.gz",
		Args:              cobra.ExactArgs(1),
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // it needs no settings
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.checkBackup(cmd.Context(), args[0]); err != nil {
				return fmt.Errorf("check-backup: %w", err)
			}
			return nil
		},
	}
}

func (c *console) checkBackup(ctx context.Context, path string) error {
	source, err := c.open(path)
	if err != nil {
		return err
	}
	defer source.Close()
	in := bufio.NewReader(source)
	if historycopy.Begins(in) {
		return c.checkHistory(ctx, in)
	}
	file, err := backup.Read(ctx, in, func(string, int64, int64, string) {})
	if err != nil {
		return err
	}
	defer file.Close()
	c.warnOfBackup(&file.Summary)
	return c.printLine(&file.Summary, "the backup is intact, and has "+describeBackup(&file.Summary))
}

func (c *console) checkHistory(ctx context.Context, in io.Reader) error {
	s, err := historycopy.Check(ctx, in)
	if err != nil {
		return err
	}
	line := "the copy is intact, and has " + terminal.Count(s.Rows, "row[s]") + " of a gateway's history"
	if !s.Began.IsZero() {
		line += ", which was begun at " + s.Began.Format(time.RFC3339)
	}
	return c.printLine(s, line+". It is no backup of totals and viewers' likes")
}

// open opens a file, or standard input for "-".
func (c *console) open(path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(c.in), nil
	}
	return os.Open(path)
}
