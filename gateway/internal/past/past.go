// Package past adds the dated likes of "counter backfill" to the history of a running gateway.
//
// It checks the whole file, compares it with the totals, copies the history, adds the likes, and deletes the file once
// they are on the disk. A window that the history has stays as it is. So after a crash or an error, it simply begins
// again.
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
	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/wait"
)

const (
	lookEvery = time.Second
	tryAgain  = 10 * time.Second
	logEvery  = 10 * time.Second
)

// Folder is where the history is saved.
type Folder interface {
	IsOpen() bool
	// CopyOnce copies the saved history, unless it has done so for this instant. It fails unless so many further bytes
	// fit on the disk.
	CopyOnce(at time.Time, bytes int64) (path string, fresh bool, err error)
	// LastCopy returns the path of the newest such copy that is not for this instant, or "".
	LastCopy(except time.Time) string
	// Flush makes all that was saved outlast a crash.
	Flush() error
}

// Config configures [Watch].
type Config struct {
	Dir       string
	Folder    Folder // without one, the file stays, and is taken at each start
	Pane      time.Duration
	NoHistory bool
	Status    *status.Publisher
	Log       *slog.Logger
	SetDue    func(bool) // is told whether there is a file that has been neither taken nor refused

	// InTurn runs work in the goroutine that changes the history, once that has all old counts from Kafka and can be
	// saved. Only such work may use Counts and Save.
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

// Watch takes each file that appears, until ctx is done.
func Watch(ctx context.Context, cfg Config) {
	var taken fs.FileInfo
	added := false
	for ctx.Err() == nil { // the first look comes before any sum is called fresh
		file, err := os.Stat(cfg.path())
		due := err == nil && !cfg.has(taken)
		cfg.SetDue(due)
		if err != nil {
			taken = nil
		} else if due && (cfg.Folder == nil || cfg.Folder.IsOpen()) {
			j := &job{Config: cfg, file: file, addedBefore: added}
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
	report      atomic.Pointer[backfill.Report] // from run to supervise

	header    backfill.Header
	footprint history.Footprint
	rows      int64
	oldest    int64 // in Unix milliseconds
	outcome   backfill.Outcome
	balance   *backfill.Balance
	refused   bool // because of the totals
}

func (j *job) publish(r backfill.Report) {
	r.File = j.file.ModTime()
	r.Outcome = j.outcome
	r.Balance = j.balance
	j.report.Store(&r)
}

// supervise runs the job and reports on it. It stops the job if the file is deleted or replaced.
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
		r.Done = false // until the file is deleted
		if j.Status.Get().FolderFailing {
			r.Step = "waiting until it can write to its folder: its log says why it cannot"
		}
		_ = r.Write(j.Dir) // the log has the same
		if time.Since(logged) >= logEvery {
			logged = time.Now()
			j.Log.Info("backfilling the history", "step", r.Step, "likes", r.Likes, "added", r.Added)
		}
	}
	// A file that has changed since its refusal was still being copied, and is taken anew.
	if r := j.report.Load(); r.Done && (r.Refusal == "" || j.has(j.file)) {
		j.SetDue(false) // before the command reports its result
		j.finish(r)
	}
}

func (j *job) finish(r *backfill.Report) {
	var err error
	if r.Refusal != "" {
		j.Log.Error("cannot backfill the history", "file", j.path(), "err", r.Refusal)
	} else {
		j.Log.Info("backfilled the history", "likes", r.Likes, "added", r.Added, "known", r.Known, "open", r.Open,
			"no_total", r.NoTotal, "copy", r.Copy)
	}
	// A file that contradicts the totals goes too, or a later start could take it unasked.
	if (r.Refusal == "" || j.refused) && j.Folder != nil && j.has(j.file) {
		err = os.Remove(j.path())
	}
	if err := errors.Join(err, r.Write(j.Dir)); err != nil {
		j.Log.Warn("cannot delete the file of a backfill, or report on it", "err", err)
	}
}

// run tries until the file is taken or refused, or ctx is done.
func (j *job) run(ctx context.Context) {
	found := time.Now()
	for ctx.Err() == nil {
		began := time.Now()
		err := j.check(ctx)
		if err == nil {
			err = j.attempt(ctx, found)
		} else if !errors.As(err, new(*fs.PathError)) { // a missing permission may yet be granted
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
		wait.Sleep(ctx, max(tryAgain, time.Since(began)))
	}
}
