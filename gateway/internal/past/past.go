// Package past adds the dated likes of "counter backfill" to the history of a running gateway.
//
// [Watch] looks for the command's file in a folder. For each file, it takes these steps:
//
//   - It reads the whole file, so that a damaged one adds nothing.
//   - It compares the file with the totals, and refuses it if it contradicts them (reconcile.go, ledger.go).
//   - It copies the history, so that the operator can undo the backfill.
//   - It adds the likes (add.go), and deletes the file once they are on the disk.
//
// A window in which the history already has a count of the video stays as it is. So adding a file twice does no harm,
// and after a crash or an error the work simply begins again, with no record of its progress.
//
// Only the goroutine that reads Kafka may change the history. This package hands it the work in short turns, so that
// running counts keep flowing.
package past

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/atomicfile"
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/wait"
)

const (
	lookEvery = time.Second
	tryAgain  = 10 * time.Second
	logEvery  = 10 * time.Second
)

// Config configures [Watch].
type Config struct {
	Dir       string
	Folder    kv.Store
	Pane      time.Duration
	NoHistory bool
	Status    *status.Publisher
	Log       *slog.Logger
	SetDue    func(bool) // is told whether a file waits to be added or refused; sums are stale meanwhile

	// InTurn runs work in the goroutine that changes the history, and waits for it. The turn comes only when the
	// history has all old counts from Kafka, and can be saved. Counts and Save may be used only within such work.
	InTurn func(ctx context.Context, work func(*history.History) error) error
	Counts *counts.Counts
	Save   func() error
}

func (c *Config) path() string { return filepath.Join(c.Dir, backfill.FileName) }

// has reports whether a file is still there, and unchanged.
func (c *Config) has(file fs.FileInfo) bool {
	now, err := os.Stat(c.path())
	return err == nil && os.SameFile(file, now) && now.ModTime().Equal(file.ModTime()) && now.Size() == file.Size()
}

// Watch handles each file that appears in cfg.Dir, one at a time, until ctx is done.
func Watch(ctx context.Context, cfg Config) {
	atomicfile.RemoveDrafts(cfg.Dir, func(string) bool { return true }) // all files there are the gateway's
	var taken fs.FileInfo
	added := false
	// Look first and sleep afterwards, so that no sum is called fresh while a file is waiting at the start.
	for ctx.Err() == nil {
		file, err := os.Stat(cfg.path())
		due := err == nil && !cfg.has(taken)
		cfg.SetDue(due)
		if err != nil {
			taken = nil
		} else if due && cfg.Folder.IsOpen() {
			last := backfill.ReadReport(cfg.Dir, file.ModTime())
			j := &job{Config: cfg, file: file, addedBefore: added, accepted: last.WasAccepted(), stored: last.Stored}
			j.supervise(ctx)
			taken = file
			added = added || j.outcome.Added > 0
		}
		wait.Sleep(ctx, lookEvery)
	}
}

// job is the work on one file.
type job struct {
	Config
	file        fs.FileInfo
	addedBefore bool                            // another file has added likes since the gateway's start
	report      atomic.Pointer[backfill.Report] // the newest; run stores it, and supervise writes it to the folder

	header    backfill.Header
	footprint history.Footprint
	rows      int64
	oldest    int64 // the time of the oldest row, in Unix milliseconds
	outcome   backfill.Outcome
	balance   *backfill.Balance
	refused   bool // the file contradicts the totals
	accepted  bool // as in backfill.Report
	stored    bool // likewise
}

func (j *job) publish(r backfill.Report) {
	r.File = j.file.ModTime()
	r.Outcome = j.outcome
	r.Balance = j.balance
	r.Accepted = j.accepted
	r.Stored = j.stored
	j.report.Store(&r)
}

// supervise runs the job in another goroutine, and writes its report every second, so that the command sees a sign of
// life during long steps too. It stops the job if the file is deleted or replaced.
func (j *job) supervise(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	j.publish(backfill.Report{Step: "checking the file"})
	running, ended := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer ended()
		j.run(ctx)
	}()
	for logged := time.Now(); wait.Sleep(running, lookEvery); {
		if !j.has(j.file) {
			cancel()
		}
		r := *j.report.Load()
		r.Done = false // only finish may say so, after it has deleted the file
		if j.Status.Get().FolderFailing {
			r.Step = "waiting until it can write to its folder: its log says why it cannot"
		}
		_ = r.Write(j.Dir) // if this fails, the log still shows the progress
		if time.Since(logged) >= logEvery {
			logged = time.Now()
			j.Log.Info("backfilling the history", "step", r.Step, "likes", r.Likes, "added", r.Added)
		}
	}
	// A file that is still being copied into the folder looks cut off, and is refused. So if the file has changed
	// since, report no refusal: Watch takes it again.
	if r := j.report.Load(); r.Done && (r.Refusal == "" || j.has(j.file)) {
		j.SetDue(false) // first, so that sums are fresh by the time that the command prints its result
		j.finish(r)
	}
}

// finish logs the result, deletes the file if it is no longer needed, and writes the final report.
func (j *job) finish(r *backfill.Report) {
	var err error
	if r.Refusal != "" {
		j.Log.Error("cannot backfill the history", "file", j.path(), "err", r.Refusal)
	} else {
		j.Log.Info("backfilled the history", "likes", r.Likes, "added", r.Added, "known", r.Known, "open", r.Open,
			"no_total", r.NoTotal, "copy", r.Copy)
		j.warn(r)
	}
	// A file that contradicts the totals is deleted too. Otherwise a later start, with other totals, could add it when
	// nobody expects that.
	if (r.Refusal == "" || j.refused) && j.has(j.file) {
		err = j.remove()
	}
	if err := errors.Join(err, r.Write(j.Dir)); err != nil {
		j.Log.Warn("cannot delete the file of a backfill, or report on it", "err", err)
	}
}

// remove deletes the file. It only sets a stored one aside, since the table from which that was made may be long gone.
func (j *job) remove() error {
	if !j.stored {
		return os.Remove(j.path())
	}
	if err := os.MkdirAll(filepath.Dir(j.aside()), 0o755); err != nil {
		return err
	}
	return os.Rename(j.path(), j.aside())
}

func (j *job) aside() string {
	return filepath.Join(j.Dir, kv.SetAside(j.file.ModTime())+"."+backfill.FileName)
}

// warn logs the doubts that the command prints, for an operator who has copied the file into the folder by hand.
func (j *job) warn(r *backfill.Report) {
	// With --ignore-totals, the operator has said that the totals may lack likes, as they do before an import.
	if n := r.Excess(); n > 0 && !j.header.IgnoreTotals {
		j.Log.Warn("after the backfill, the history has more likes than the totals: unless they were taken back, undo it, "+
			"and check the file's columns, its time zone, and whether it needs --cumulative", "excess", n)
	}
	if j.stored && r.NoTotal > 0 {
		j.Log.Warn("the history lacks some likes of a stored backfill, because their videos were erased, or their totals "+
			"are too low: see docs/reference/import.md#an-old-backfill",
			"likes", r.NoTotal, "video", r.FirstNoTotal, "file", j.aside())
	}
}

// run tries until the file is added or refused, or ctx is done.
func (j *job) run(ctx context.Context) {
	found := time.Now()
	for ctx.Err() == nil {
		began := time.Now()
		err := j.check(ctx)
		if err == nil {
			err = j.attempt(ctx, found)
		} else if !errors.As(err, new(*fs.PathError)) {
			// Another attempt cannot cure this error. One of the file system, such as a missing permission, may go
			// away, and is retried below.
			j.publish(backfill.Report{Done: ctx.Err() == nil, Refusal: err.Error()})
			return
		}
		if errors.As(err, new(refusal)) {
			j.refused = true
			j.publish(backfill.Report{Done: true, Refusal: err.Error()})
			return
		}
		if err == nil {
			j.publish(backfill.Report{Done: true})
			return
		}
		j.publish(backfill.Report{Step: "waiting to try again, after this error: " + err.Error()})
		// Rest at least as long as the attempt took, so that a large file that keeps failing does not occupy the
		// gateway.
		wait.Sleep(ctx, max(tryAgain, time.Since(began)))
	}
}
