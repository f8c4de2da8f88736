// Package kclient makes the Kafka clients of all programs, and does what each of them needs beyond franz-go: it
// connects although addresses go and certificate authorities change, tells a refusal from an outage, and looks up
// topics, offsets and records. It knows nothing of the counter, so the audit may use it.
package kclient

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// New is like [kgo.NewClient], and puts the base options before the given ones.
func New(opts ...kgo.Opt) (*kgo.Client, error) {
	options := []kgo.Opt{
		// Each client would compress its metrics for the brokers, in a megabyte that outlives the next garbage
		// collection. A program may make hundreds of clients.
		kgo.DisableClientMetrics(),
	}
	return kgo.NewClient(slices.Concat(options, opts)...)
}
