package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
)

// changeFlags are the flags of a command that shows a plan before it changes totals.
type changeFlags struct{ yes, dryRun bool }

// defineStrict gives --strict to a command that writes a file. Package outfile has the rule.
func defineStrict(cmd *cobra.Command, strict *bool) {
	cmd.Flags().BoolVar(strict, "strict", true, "spare an older file that may be the last copy of some likes")
}

// checkInput refuses to read both a file and a confirmation from standard input.
func (f changeFlags) checkInput(path string) error {
	if path == "-" && !f.yes && !f.dryRun {
		return errors.New("standard input cannot hold both the file and a confirmation: add --yes or --dry-run")
	}
	return nil
}

var errDryRun = errors.New("this was a dry run, so nothing was changed")

// approve is like confirm, but returns errDryRun in a dry run.
func (c *console) approve(ctx context.Context, plan string, flags changeFlags) error {
	if flags.dryRun {
		c.say(plan)
		return errDryRun
	}
	return c.confirm(ctx, plan, flags.yes)
}

// confirm prints the planned change. If the argument yes is false, it then asks for a confirmation.
// It returns nil if the change may be made.
func (c *console) confirm(ctx context.Context, plan string, yes bool) error {
	c.tell()
	c.say(plan)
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

// done reports a change. Scripts and log collectors get a log line with the details, and with the user who made the
// change. A person at a terminal gets only the message, and only if the command prints no result.
func (c *console) done(message string, args ...any) {
	c.saying.Lock()
	defer c.saying.Unlock()
	if c.attended && c.settings.LogFormat != "text" {
		c.untold = append(c.untold, message)
		return
	}
	log := slog.New(slog.NewTextHandler(c.err, nil)).With("user", c.user())
	log.Info(message, args...) //nolint:sloglint // each caller has one fixed text
}

// tell prints the changes that no result has reported.
func (c *console) tell() {
	for _, message := range c.untold {
		c.say(message)
	}
	c.untold = nil
}

// user names who runs the command. Containers and services often know only a number.
func (c *console) user() string {
	return cmp.Or(c.getenv("USER"), c.getenv("LOGNAME"), "uid:"+strconv.Itoa(os.Getuid()))
}
