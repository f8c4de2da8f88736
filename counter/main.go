// Command counter is for operators: it shows the state of the fleet, checks the
// counts, and does what processors cannot do by themselves, such as erasing a
// video. Each subcommand has a file here; `counter --help` lists them.
//
// This package reads arguments and prints results. Other packages do the work.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"distributed-counter/internal/terminal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	c := &console{in: os.Stdin, out: os.Stdout, err: os.Stderr, environ: os.Environ()}
	c.attended = terminal.ScreenOf(c.err, c.getenv).Terminal
	os.Exit(run(ctx, os.Args[1:], c))
}
