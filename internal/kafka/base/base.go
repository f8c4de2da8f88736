// Package base makes the Kafka clients of all programs, so that they have the same base options.
package base

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// NewClient is like [kgo.NewClient], and puts the base options before the given ones.
func NewClient(opts ...kgo.Opt) (*kgo.Client, error) {
	options := []kgo.Opt{
		// Each client would compress its metrics for the brokers, in a megabyte that outlives the next garbage
		// collection. A program may make hundreds of clients.
		kgo.DisableClientMetrics(),
	}
	return kgo.NewClient(slices.Concat(options, opts)...)
}
