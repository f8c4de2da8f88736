package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync/atomic"
	"time"

	"distributed-counter/standalone/internal/brokerdir"
	"distributed-counter/standalone/internal/partgroup"
	"distributed-counter/standalone/stack"
)

// watchEvery is how often the program looks whether its data folder is still there.
const watchEvery = 100 * time.Millisecond

// runWatched is like [stack.Run], but fails as soon as the data folder is removed, moved or replaced. It then leaves
// the stack running, and the program must exit. An orderly stop would write and delete files by their paths, in what
// may by now be a restored backup. A folder that was moved is left as after kill -9, and so keeps every like.
func runWatched(ctx context.Context, cfg stack.Config) error {
	opened := make(chan *display, 1)
	show := cfg.Show
	cfg.Show = func(ctx context.Context, at stack.Place) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		d := &display{cancel, make(chan struct{})}
		defer close(d.ended)
		opened <- d
		return show(ctx, at)
	}
	// Once the folder is watched, neither a signal nor a failed part stops the other parts before a look at it.
	// A failed part has already closed its own files by then.
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	var watched atomic.Pointer[brokerdir.Watch]
	running = partgroup.BeforeStop(running, func() {
		if watched.Load().Gone() {
			ended <- folderGone(cfg.Process.Settings.DataDir)
			select {} // until the program exits
		}
	})
	go func() { ended <- stack.Run(running, cfg) }()

	var d *display
	select {
	case d = <-opened:
	case err := <-ended:
		stop()
		return err
	case <-ctx.Done():
		stop()
		return <-ended
	}
	err := watchFolder(ctx, cfg.Process.Settings.DataDir, &watched, stop, ended)
	d.cancel()
	<-d.ended
	return err
}

// display is a running call of Show. It must end before the program does, so that it leaves the terminal in order.
type display struct {
	cancel context.CancelFunc
	ended  chan struct{}
}

// watchFolder returns the stack's result, or an error as soon as the folder is gone. It stops the stack when ctx ends.
// It shares its watch through watched.
func watchFolder(ctx context.Context, dir string, watched *atomic.Pointer[brokerdir.Watch], stop func(),
	ended <-chan error,
) error {
	watch, err := brokerdir.NewWatch(filepath.Join(dir, brokerdir.Name))
	if errors.Is(err, fs.ErrNotExist) {
		return folderGone(dir)
	} else if err != nil {
		stop()
		return errors.Join(fmt.Errorf("watch the data folder: %w", err), <-ended)
	}
	defer watch.Close()
	watched.Store(watch)
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	signal := ctx.Done() // nil once it has come
	for !watch.Gone() {
		if signal == nil {
			stop()
		}
		select {
		case <-tick.C:
		case <-signal:
			signal = nil
		case err := <-ended:
			if watch.Gone() {
				return folderGone(dir)
			}
			return err
		}
	}
	return folderGone(dir)
}

func folderGone(dir string) error {
	return fmt.Errorf("the data folder %s is gone: it, or its part %s, was removed, moved or replaced, "+
		"so this program has stopped and written nothing back; without a folder, the next start counts from zero; "+
		"if you moved it, set COUNTER_DATA_DIR to its new place", dir, brokerdir.Name)
}
