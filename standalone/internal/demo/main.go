// Command demo generates the likes of `make demo`. scripts/run/run.sh runs it with the settings of standalone:
//
//	demo past      writes a list of videos, their likes of a year, and their totals into COUNTER_DATA_DIR
//	demo live PID  imports those totals, if there are any, and sends likes until PID, its parent, ends
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"distributed-counter/internal/settings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	s, _, err := settings.Load(os.Environ())
	switch {
	case err != nil:
		return err
	case len(args) == 1 && args[0] == "past":
		return writePast(s.DataDir, time.Now(), s.Pane)
	case len(args) != 2 || args[0] != "live":
		return errors.New("expected the arguments past, or live PID: start the demo with make demo")
	}
	// Nothing may outlast the demo, because `make run` may be the next to listen at its addresses.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	go func() {
		defer stop()
		for strconv.Itoa(os.Getppid()) == args[1] {
			time.Sleep(20 * time.Millisecond)
		}
	}()
	if err := live(ctx, s); ctx.Err() == nil {
		return err
	}
	return nil
}
