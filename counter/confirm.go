package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
)

// confirm prints the planned change. If the argument yes is false, it then asks for a confirmation.
// It returns nil if the change may be made.
func (c *console) confirm(ctx context.Context, plan string, yes bool) error {
	fmt.Fprintln(c.err, plan)
	if yes {
		return nil
	}
	fmt.Fprint(c.err, "Go on? (yes/no) ")
	answered := make(chan error, 1)
	go func() { answered <- c.answer() }() // nothing can interrupt a read from a terminal
	select {
	case err := <-answered:
		return err
	case <-ctx.Done():
		return errors.New("interrupted, so nothing was changed")
	}
}

// answer reads a line. It returns nil if the line is a yes.
func (c *console) answer() error {
	line, err := bufio.NewReader(c.in).ReadString('\n')
	answer := strings.ToLower(strings.TrimSpace(line))
	switch {
	case answer == "yes" || answer == "y":
		return nil
	case answer == "" && err != nil:
		return errors.New("there was no answer, so nothing was changed: use --yes where no terminal is attached")
	}
	return errors.New("nothing was changed")
}

// done logs a change, and the user who made it.
func (c *console) done(message string, args ...any) {
	log := slog.New(slog.NewTextHandler(c.err, nil)).With("user", c.getenv("USER"))
	log.Info(message, args...) //nolint:sloglint // each caller has one fixed text
}
