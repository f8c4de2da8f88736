package fleet

import (
	"context"

	"distributed-counter/counter/internal/eraser"
)

// EraserConfig configures [Fleet.RunEraser].
type EraserConfig = eraser.Config

// RunEraser carries out the requests of POST /erasures until ctx ends, as "counter eraser" does.
func (f *Fleet) RunEraser(ctx context.Context, cfg EraserConfig) { eraser.Run(ctx, f.c, cfg) }
