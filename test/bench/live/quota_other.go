//go:build !unix

package main

import (
	"context"
	"errors"
	"time"
)

// throttle fails, because this system has no signal that stops a process.
func throttle(context.Context, int, time.Time) error { return errors.ErrUnsupported }
