package stack

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"distributed-counter/internal/atomicfile"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/process"
)

// handOverBackfill moves a backfill from the data folder into the gateway's. Releases up to 0.14.0 keep their only copy
// of the backfilled likes there.
func handOverBackfill(p *process.Process) error {
	from, to := p.Settings.DataDir, p.Settings.GatewayFolder()
	atomicfile.RemoveDrafts(from, func(name string) bool {
		return name == backfill.FileName || name == backfill.ReportName
	})
	path := filepath.Join(from, backfill.FileName)
	file, err := os.Stat(path)
	if err != nil {
		return nil
	}
	if to == "" {
		p.Log.Warn("the history lacks the likes of a backfill, because the gateway has no folder", "file", path)
		return nil
	}
	// A folder has room for one backfill, so this one waits for the next start.
	if _, err := os.Stat(filepath.Join(to, backfill.FileName)); err == nil {
		return nil
	}
	if err := moveBackfill(from, to, file.ModTime()); err != nil {
		return fmt.Errorf("move a backfill into the gateway's folder: check COUNTER_GATEWAY_DIR and its disk: %w", err)
	}
	return nil
}

func moveBackfill(from, to string, modified time.Time) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	// The report goes first. Without it, a file that was accepted long ago would be judged by today's totals. Any
	// report shows a stored file, even if a copy of the folder has changed the time by which the report names it.
	if _, err := os.Stat(filepath.Join(from, backfill.ReportName)); err == nil {
		r := backfill.Report{File: modified, Accepted: backfill.ReadReport(from, modified).WasAccepted(), Stored: true}
		if err := r.Write(to); err != nil {
			return err
		}
	}
	if err := move(filepath.Join(from, backfill.FileName), filepath.Join(to, backfill.FileName)); err != nil {
		return err
	}
	_ = os.Remove(filepath.Join(from, backfill.ReportName)) // without its file, it means nothing
	return nil
}

// move moves a file, also to another disk. It keeps the file's time, by which a report names its backfill.
func move(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	if os.Rename(from, to) == nil {
		return nil
	}
	part, err := atomicfile.Create(to, 0o666)
	if err != nil {
		return err
	}
	defer part.Discard()
	_, err = io.Copy(part, source)
	if err := errors.Join(err, os.Chtimes(part.Name(), info.ModTime(), info.ModTime())); err != nil {
		return err
	}
	if err := part.Commit(); err != nil {
		return err
	}
	return os.Remove(from)
}
