// Package partgroup runs the parts of the stack, of which the first that fails stops the others.
package partgroup

import (
	"context"

	"golang.org/x/sync/errgroup"
)

type beforeStopKey struct{}

// BeforeStop returns a context in whose [Group] a failed part calls check before the others are stopped. They run on
// for as long as check does not return.
func BeforeStop(ctx context.Context, check func()) context.Context {
	return context.WithValue(ctx, beforeStopKey{}, check)
}

// Group is like [errgroup.Group], but obeys [BeforeStop].
type Group struct {
	group *errgroup.Group
	check func() // may be nil
}

// WithContext is like [errgroup.WithContext].
func WithContext(ctx context.Context) (*Group, context.Context) {
	check, _ := ctx.Value(beforeStopKey{}).(func())
	group, ctx := errgroup.WithContext(ctx)
	return &Group{group, check}, ctx
}

// Go starts a part.
func (g *Group) Go(part func() error) {
	g.group.Go(func() error {
		err := part()
		if err != nil && g.check != nil {
			g.check()
		}
		return err
	})
}

// Wait waits for all parts, and returns the first error.
func (g *Group) Wait() error { return g.group.Wait() }
