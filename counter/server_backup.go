package main

import (
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/spf13/cobra"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/historycopy"
	"distributed-counter/counter/internal/nightly"
	"distributed-counter/internal/settings"
)

const defaultBackupDays = "14"

func serverBackupCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "backup FOLDER STATE-FOLDER SETTINGS-FOLDER GATEWAY-ADMIN-ADDRESS",
		Short: "Make the server's backup, delete old ones, and copy the others",
		Args:  cobra.ExactArgs(4),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := c.load(); err != nil {
				return err
			}
			days, err := strconv.Atoi(cmp.Or(c.getenv("LIKES_BACKUP_DAYS"), defaultBackupDays))
			if err != nil {
				return errors.New("LIKES_BACKUP_DAYS: expected a number of days")
			}
			job := &nightly.Job{
				Folder: args[0], State: args[1], Settings: args[2],
				Days: days, Remote: c.getenv("LIKES_BACKUP_REMOTE"), Log: c.err, Public: settings.PublicNames(),
			}
			job.Rclone = job.RunRclone
			job.SaveLikes = func(ctx context.Context) (string, func(int) error, error) {
				return c.saveServersLikes(ctx, job.Folder)
			}
			if c.settings.GatewayFolder() != "" && c.settings.GatewayHistoryMiB > 0 {
				job.SaveHistory = func(ctx context.Context, path string) error {
					return historycopy.Save(ctx, args[3], path)
				}
			}
			return job.Run(cmd.Context())
		},
	}
}

// saveServersLikes is "counter backup --keep" in two steps, so that the settings are safe before anything is deleted.
func (c *console) saveServersLikes(ctx context.Context, folder string) (path string, prune func(int) error, err error) {
	err = c.withFleet("backup", func(f *cluster.Cluster) error {
		s, err := backup.Save(ctx, f, folder, true)
		if err != nil {
			return err
		}
		path = s.File
		prune = func(keep int) error { return c.finishBackup(s, backupFlags{strict: true, keep: keep}) }
		if len(s.Warnings) > 0 {
			return prune(0) // which says why the backup is doubtful, and fails
		}
		return nil
	})
	return path, prune, err
}
