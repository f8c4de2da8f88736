package fleet

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"distributed-counter/counter/internal/backup"
	"distributed-counter/counter/internal/viewers"
)

// Backup writes the pairs and the other likes to w, as "counter backup" does. After an error, do not let what it has
// written replace an earlier backup.
//
// It fails if the backup may lack likes, such as lost pairs, or likes that wait for a stopped processor. With
// [Fleet.Force], it only warns of that (see [Fleet.Narrate]).
func (f *Fleet) Backup(ctx context.Context, w io.Writer) error {
	s, err := backup.Write(ctx, f.c, w)
	if err != nil {
		return err
	}
	if f.c.Viewers.Pairs == "" { // totals whose shares are not recorded do not show that there are pairs
		if _, err := viewers.FindInUse(ctx, f.c); err != nil {
			s.Warnings = append(s.Warnings, "viewers' likes may be missing: "+err.Error())
		}
	}
	if !f.force && len(s.Warnings) > 0 {
		return fmt.Errorf("the backup may lack likes, so keep the earlier ones: %s", strings.Join(s.Warnings, "; "))
	}
	f.warn(ctx, s.Warnings)
	return nil
}

// Restore adds what Backup wrote, unless the fleet has these likes. It also refuses if the videos have imported totals,
// unless the Fleet is from [Fleet.Force]. If it is interrupted, call it again.
func (f *Fleet) Restore(ctx context.Context, r io.Reader) error {
	file, err := backup.Read(ctx, r, f.c.Progress)
	if err != nil {
		return err
	}
	defer file.Close()
	f.warn(ctx, file.Warnings)
	if done, err := file.Check(ctx, f.c); done || err != nil {
		return err
	}
	if !f.force {
		if err := file.CheckImported(ctx, f.c); err != nil {
			return fmt.Errorf("%w (in Go, Fleet.Force stands for --add)", err)
		}
	}
	return file.Restore(ctx, f.c)
}

func (f *Fleet) warn(ctx context.Context, warnings []string) {
	for _, warning := range warnings {
		if f.c.Say == nil {
			slog.WarnContext(ctx, "a backup of likes has a warning", "warning", warning)
		} else {
			f.c.Sayf("Warning: %s.", warning)
		}
	}
}
