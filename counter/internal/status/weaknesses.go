package status

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/transactions"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/segments"
)

// Weaknesses returns a warning for each thing that the brokers lack, or one that says that this is not known. It also
// warns if they may run out of files.
func Weaknesses(ctx context.Context, c *cluster.Cluster) []Problem {
	return warningsOf(ctx, c, func(o features.Offer) []features.Weakness { return o.Weaknesses(c.Brokers[0]) })
}

// Probe is like [Weaknesses], but also tries the optional requests, and warns of each one that the brokers refuse.
func Probe(ctx context.Context, c *cluster.Cluster) []Problem {
	c = c.Hasty // some requests go to every broker, needed or not
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	about := features.Subjects{Topic: c.Topics.Repartition, Group: c.Group, TransactionalID: c.Topics.Changelog + "/0"}
	return warningsOf(ctx, c, func(o features.Offer) []features.Weakness {
		return append(o.Weaknesses(c.Brokers[0]), o.Probe(ctx, c.Client, about)...)
	})
}

func warningsOf(
	ctx context.Context, c *cluster.Cluster, find func(features.Offer) []features.Weakness,
) (warnings []Problem) {
	offered, err := c.Offer(ctx)
	if err != nil {
		return []Problem{{"it is not known whether the brokers lack anything: " + err.Error(), "run the command again"}}
	}
	for _, w := range find(offered) {
		warnings = append(warnings, Problem(w))
	}
	if w := segments.Check(ctx, c.Admin, c.Topics.Live, c.Brokers[0]); w != nil {
		warnings = append(warnings, Problem(*w))
	}
	return warnings
}

// openTransactions looks for open transactions. If the brokers lack or refuse a request for that, a warning says so.
func (f observer) openTransactions(ctx context.Context, s *sight) {
	var refusals features.Refusals
	err := refusals.Ask(ctx, kmsg.DescribeProducers, func() (err error) {
		s.Transactions, err = transactions.In(ctx, f.Cluster, s.details.Names())
		if errors.Is(err, transactions.ErrLeaderless) {
			return nil // a problem of its own
		}
		return err
	})
	if errors.Is(err, features.ErrRefused) {
		s.hidden = err
		return
	}
	err = f.Explain(ctx, err, features.ToSeeTransactions...)
	if _, lacking := errors.AsType[*features.LackError](err); !lacking {
		s.failed("the open transactions", optional(err))
	}
}

func (s *sight) refusalWarning(warn adder) {
	if s.hidden != nil {
		warn("check this user's permissions, and run counter settings --check, which names refused requests",
			"this status lacks the open transactions: %v", s.hidden)
	}
}
