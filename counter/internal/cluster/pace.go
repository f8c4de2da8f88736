package cluster

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/wait"
)

// longestRest bounds a rest, so that a small COUNTER_LIVE_BUDGET or a restart does not hold a command up for long.
const longestRest = 5 * time.Second

// A Pacer spaces the large rounds of a command. A command waits only for the stage that takes a round, but a backlog in
// the later stages would delay visitors' likes. So a round begins only when COUNT has sent the running counts of all
// sums that it had after the last one. Running further ahead is hardly faster, and delays visitors.
type Pacer struct {
	Cluster *Cluster

	ends kadm.ListedOffsets // of the repartition topic, after the last round
}

// Round waits until it is the turn of another round, and runs it. A look at COUNT that fails only costs the rest.
func (p *Pacer) Round(ctx context.Context, run func() error) error {
	if p.ends != nil {
		_ = wait.Until(ctx, 50*time.Millisecond, longestRest, func() (bool, error) { return p.sent(ctx) })
	}
	if err := run(); err != nil {
		return err
	}
	p.ends, _ = p.Cluster.Admin.ListEndOffsets(ctx, p.Cluster.Topics.Repartition)
	return ctx.Err()
}

// sent reports whether COUNT's running counts include all sums before the ends.
func (p *Pacer) sent(ctx context.Context) (bool, error) {
	offsets, err := offsetmeta.Fetch(ctx, p.Cluster.Admin, p.Cluster.CountGroup())
	all := true
	p.ends.Each(func(end kadm.ListedOffset) {
		if sent := offsets[end.Topic][end.Partition].Sent; sent != nil && *sent < end.Offset {
			all = false
		}
	})
	return all, err
}
