package transactions

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/markers"
)

// Abort ends an open transaction. Readers of committed records never see its records, and the producer gets an error
// when it writes again. Abort refuses a stuck part of a transaction that was committed.
func Abort(ctx context.Context, c *cluster.Cluster, t *Transaction) error {
	if !t.Stuck && t.ID != "" {
		// Fencing makes the coordinator end the transaction, as a restart of the producer would.
		if err := c.Fence(ctx, t.ID); err != nil {
			return err
		}
	}
	open, err := openIn(ctx, c, t.set())
	if err != nil {
		return fmt.Errorf("see whether the transaction of producer %d has ended: %w", t.Producer, err)
	}
	i := slices.IndexFunc(open, func(u Transaction) bool { return u.Producer == t.Producer && u.Epoch == t.Epoch })
	if i < 0 {
		return nil
	}
	t = &open[i]
	outcome, err := OutcomeOf(ctx, c, t)
	if err != nil {
		return err
	}
	if outcome == markers.Committed {
		return fmt.Errorf("the transaction of %s was committed, and an abort would drop its part in %s: run %s",
			t.Owner(), t.Places(), Remedy(t))
	}
	return Finish(ctx, c, t, markers.Aborted)
}

// Finish writes the markers that a stuck transaction lacks. They have the epoch of its records, so Kafka refuses
// them where the producer has begun a later transaction.
func Finish(ctx context.Context, c *cluster.Cluster, t *Transaction, outcome markers.Outcome) error {
	ends := kadm.TxnMarkers{
		ProducerID: t.Producer, ProducerEpoch: t.Epoch, Commit: outcome == markers.Committed, Topics: t.set(),
	}
	for _, p := range t.parts {
		ends.CoordinatorEpoch = max(ends.CoordinatorEpoch, p.CoordinatorEpoch)
	}
	responses, err := c.Admin.WriteTxnMarkers(ctx, ends)
	responses.EachPartition(func(p kadm.TxnMarkersPartitionResponse) { err = errors.Join(err, p.Err) })
	if err = c.Explain(ctx, err, kmsg.WriteTxnMarkers); err != nil {
		return fmt.Errorf(`end the transaction of producer %d: %w: "counter transactions" shows whether it is still open`,
			t.Producer, err)
	}
	return nil
}

func (t *Transaction) set() (set kadm.TopicsSet) {
	for _, p := range t.Partitions {
		set.Add(p.Topic, p.Partition)
	}
	return set
}
