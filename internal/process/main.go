package process

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"distributed-counter/internal/settings"
)

// Program is what [Main] runs.
type Program struct {
	// Name is the program's name, which is printed with its errors and its version.
	Name string
	// Run does the program's work until ctx ends, and then stops cleanly.
	Run func(ctx context.Context, p *Process) error
	// Logger returns the program's logger. If Logger is nil, the program logs to standard
	// error, with the configured format and level.
	Logger func(s *settings.Settings) *slog.Logger
	// Finish, if not nil, is called when everything else has ended. After that,
	// nothing is printed except the program's error, if there is one.
	Finish func()
}

// Main runs a program until it ends, or until SIGINT or SIGTERM. After an error,
// it prints the error on standard error and exits with status 1.
func Main(p Program) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	if err := run(ctx, p, os.Args[1:], os.Environ(), os.Stdout); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", p.Name, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, p Program, args, environ []string, stdout io.Writer) error {
	if p.Finish != nil {
		defer p.Finish()
	}
	if len(args) == 1 && args[0] == "healthcheck" {
		return Healthcheck(ctx, environ, stdout)
	}
	if done, err := arguments(p.Name, args, stdout); done || err != nil {
		return err
	}
	s, notes, err := settings.Load(environ)
	if err != nil {
		return err
	}
	newLogger := p.Logger
	if newLogger == nil {
		newLogger = func(s *settings.Settings) *slog.Logger { return s.Logger(os.Stderr, nil) }
	}
	log := newLogger(&s)
	settings.Log(log, notes)
	process, err := Start(s, log)
	if err != nil {
		return err
	}
	return process.Run(ctx, func(ctx context.Context) error { return p.Run(ctx, process) })
}

// arguments handles -h and --version. It reports whether one of them was given.
func arguments(name string, args []string, w io.Writer) (done bool, err error) {
	if len(args) == 1 && (args[0] == "--version" || args[0] == "-version") {
		_, err := fmt.Fprintln(w, name, Version())
		return true, err
	}
	done, err = settings.Arguments(args, w)
	if done && err == nil {
		_, err = fmt.Fprintf(w, "\n%[1]s --version prints the version. "+
			"%[1]s healthcheck asks the running program at COUNTER_ADMIN_ADDR whether it is ready.\n", name)
	}
	return done, err
}
