package stack

import (
	"context"
	"fmt"
	"sync"
	"time"

	"distributed-counter/processor/state"
	"distributed-counter/standalone/internal/broker"
)

// watchEvery is how often the stack looks whether its data folder is still there.
const watchEvery = 100 * time.Millisecond

// keeper keeps the stack away from a data folder that was removed, moved or replaced. An orderly stop would write and
// delete files by their paths, in what may by now be a restored backup. So nothing stops once the folder is gone, and
// the program must exit. A folder that was moved is then as after kill -9, and keeps every like.
type keeper struct {
	watch  broker.FolderWatch
	cancel context.CancelFunc // stops the parts

	// gone ends when the folder is known to be gone.
	gone    context.Context //nolint:containedctx // it is a signal with a cause, not a request's scope
	showing sync.Mutex      // held while Show runs
}

// run calls parts, and returns its result, or an error as soon as the folder is gone. The parts' context ends at a call
// of stop, which the end of ctx causes too.
func (k *keeper) run(ctx context.Context, dir string, parts func(context.Context) error) error {
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	gone, setGone := context.WithCancel(context.Background())
	defer setGone()
	k.cancel, k.gone = cancel, gone
	defer context.AfterFunc(ctx, k.stop)()
	ended := make(chan error, 1)
	go func() { ended <- parts(running) }()
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	for !k.watch.Gone() {
		select {
		case <-tick.C:
		case err := <-ended:
			if !k.watch.Gone() {
				cancel()
				return err
			}
		}
	}
	setGone()
	k.showing.Lock() // Show must leave the terminal in order
	defer k.showing.Unlock()
	return fmt.Errorf("the data folder %s is gone: it, or a part of it, was removed, moved or replaced, "+
		"so this program has stopped at once; without a folder, the next start counts from zero; "+
		"if you moved it, set COUNTER_DATA_DIR to its new place", dir)
}

// stop stops the parts, unless the folder is gone.
func (k *keeper) stop() {
	if !k.watch.Gone() {
		k.cancel()
	}
}

// show calls Show with a context that also ends when the folder is gone.
func (k *keeper) show(ctx context.Context, show func(context.Context) error) error {
	k.showing.Lock()
	defer k.showing.Unlock()
	if k.gone.Err() != nil {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(k.gone, cancel)()
	return show(ctx)
}

// hold wraps the function that measures the free space, so that it never returns once the folder is gone. The processor
// asks for space before it opens, writes or closes a store, also when it fails before the next look at the folder.
// An error would not do: the processor would then close its stores, which writes to their paths.
func (k *keeper) hold(free func(dir string) (uint64, error)) func(dir string) (uint64, error) {
	if free == nil {
		free = state.FreeSpace
	}
	return func(dir string) (uint64, error) {
		if k.watch.Gone() {
			select {} // until the program exits
		}
		return free(dir)
	}
}
