package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"distributed-counter/test/bench/program"
)

// measureChores measures the work that grows with the catalog. Its cost per video should not.
func (f *fleet) measureChores(ctx context.Context, path string) error {
	if err := errors.Join(f.StopAll(), os.RemoveAll(f.Data())); err != nil {
		return err
	}
	fmt.Print("a restore of lost stores: ")
	began := reading{at: time.Now()}
	if err := f.restart(ctx, path); err != nil {
		return err
	}
	if err := settle(ctx, f.processor.PID(), 2); err != nil { // a processor is ready before its pairs are back
		return err
	}
	f.printProcessor(began)

	if err := f.command(ctx, "", "audit"); err != nil {
		return err
	}
	if f.pairs {
		if err := f.command(ctx, "", "audit", "--viewers"); err != nil {
			return err
		}
	}
	backup := f.Path("likes.backup")
	if err := f.command(ctx, backup, "backup", "--strict"); err != nil {
		return err
	}
	if err := f.StopAll(); err != nil {
		return err
	}
	if err := errors.Join(program.DeleteTopics(ctx, f.Admin), os.RemoveAll(f.Data())); err != nil {
		return err
	}
	if err := f.restart(ctx, path, f.importSettings()...); err != nil {
		return err
	}
	if err := f.command(ctx, backup, "restore", "--yes"); err != nil {
		return err
	}
	if err := f.awaitPublished(ctx); err != nil {
		return err
	}
	return f.recount(ctx)
}
