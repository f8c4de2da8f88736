package transactions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/features"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/wait"
)

// OutcomeOf returns what has become of the other parts of a stuck transaction. Like a task, it asks the
// coordinator first: no other partition shows the outcome of a transaction that has only running counts.
func OutcomeOf(ctx context.Context, c *cluster.Cluster, t *Transaction) (markers.Outcome, error) {
	v, err := viewers.Find(ctx, c)
	if err != nil {
		return markers.Unknown, err
	}
	var config pairs.Config
	if v != nil {
		config = pairs.Config{On: true, Pairs: v.Config.Pairs}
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
	last, err := lastOf(ctx, c, t.ID)
	if err != nil {
		return markers.Unknown, fmt.Errorf("ask the coordinator of %s: %w", t.ID, err)
	}
	offered, err := features.Ask(ctx, c.Client)
	if err != nil {
		return markers.Unknown, err
	}
	known := func(epoch int16) markers.Outcome {
		return last.OutcomeOf(t.Producer, epoch, offered.HasNewTransactions())
	}
	return guard.OutcomeOf(ctx, t.ID, known, parts...)
}

// lastOf returns the newest transaction with an id, once the coordinator has written or skipped its markers.
func lastOf(ctx context.Context, c *cluster.Cluster, id string) (markers.Last, error) {
	if id == "" {
		return markers.Last{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = []string{id}
	for {
		resp, err := req.RequestWith(ctx, c.Client)
		if err != nil {
			return markers.Last{}, err
		}
		last, err := markers.LastOf(resp)
		if !errors.Is(err, kerr.ConcurrentTransactions) || !wait.Sleep(ctx, 100*time.Millisecond) {
			return last, err
		}
	}
}
