// Package resize changes the number of repartition partitions while all processors are stopped. It only forwards to
// counter/internal/resize, whose comments have the details.
package resize

import "distributed-counter/counter/internal/resize"

// The arguments and results of a resize.
type (
	Config  = resize.Config
	Resizer = resize.Resizer
	Plan    = resize.Plan
	Step    = resize.Step
	Begun   = resize.Begun
)

// The values of [Step].
const (
	Drop    = resize.Drop
	Copy    = resize.Copy
	Replace = resize.Replace
)

// Open returns a Resizer. It does not wait for Kafka.
func Open(cfg Config) (*Resizer, error) { return resize.Open(cfg) }
