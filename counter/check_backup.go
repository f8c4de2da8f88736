package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

func checkBackupCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "check-backup FILE",
		Short: "Check that a backup is intact, and say what it holds",
		Long: `Reads a whole file of "counter backup", and compares it with its checksum. It needs no
fleet and no settings; "-" is standard input. Many likes take room in TMPDIR.
If the file is damaged, or is no backup, the command says so, and exits with 2.`,
		Example:           "  counter check-backup likes.backup.gz",
		Args:              cobra.ExactArgs(1),
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // it needs no settings
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := c.readBackup(cmd.Context(), args[0], func(string, int64, int64, string) {})
			if err != nil {
				return fmt.Errorf("check-backup: %w", err)
			}
			defer file.Close()
			c.warnOfBackup(&file.Summary)
			return c.printLine(&file.Summary, "the backup is intact, and has "+describeBackup(&file.Summary))
		},
	}
}
