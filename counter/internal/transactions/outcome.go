package transactions

import (
	"context"
	"slices"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/markers"
	"distributed-counter/internal/pairs"
)

// OutcomeOf returns what has become of the other parts of a stuck transaction.
func OutcomeOf(ctx context.Context, c *cluster.Cluster, t *Transaction) (markers.Outcome, error) {
	v, err := viewers.Find(ctx, c)
	if err != nil {
		return markers.Unknown, err
	}
	var config pairs.Config
	if v != nil {
		config = pairs.Config{On: true, Likes: v.Pairs.Likes}
	}
	guard := markers.Guard{Client: c.Client, Options: c.Options(), Topics: markers.Witnesses(c.Topics, config)}
	if home, _, ok := markers.Home(t.ID); t.ID != "" && (!ok || !slices.Contains(guard.Topics, home)) {
		return markers.Unknown, nil // another program's
	}
	var parts []markers.Part
	for _, p := range t.parts {
		parts = append(parts, markers.Part{
			Topic: p.Topic, Partition: p.Partition,
			Producer: t.Producer, Epoch: t.Epoch, First: p.CurrentTxnStartOffset,
		})
	}
	return guard.OutcomeOf(ctx, t.ID, nil, parts...)
}
