package resize

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/wait"
)

// lock keeps two "counter resize" commands from working at the same time. The lock is a transactional
// id: only the command that took the id last may change anything. If a command has lost the lock,
// its next write to the [journal] fails.
type lock struct {
	producer *cluster.Producer
	topic    string
}

func (r *Resizer) lock(ctx context.Context) (*lock, error) {
	topic := r.cfg.Topics.Resize
	p, err := r.takeID(ctx, topic)
	if err != nil {
		return nil, err
	}
	// An interrupted command may have left its transaction open. Config.Fence would end it too, but with a short
	// timeout, which the embedded broker keeps for the id's later transactions.
	writer, err := r.takeID(ctx, r.writerID())
	if err != nil {
		p.Close()
		return nil, err
	}
	writer.Close()
	return &lock{p, topic}, nil
}

func (l *lock) close() { l.producer.Close() }

// mark writes a key into the journal. It fails if another command has taken the lock
// in the meantime. A command writes a mark before each step that requires the lock.
func (l *lock) mark(ctx context.Context, key []byte) error { return l.write(ctx, key, nil) }

// write writes a record into the journal.
//
// If ctx ends meanwhile, the transaction gets some time to finish. An interrupted command still has to write a mark
// before it deletes its copy of the topics. A producer whose transaction has failed cannot do that, and a new one would
// take the lock from any other command.
func (l *lock) write(ctx context.Context, key, value []byte) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	writing, cancel := context.WithTimeout(context.WithoutCancel(ctx), deliveryTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		wait.Sleep(writing, requestTimeout)
		cancel()
	})()
	err := l.producer.Commit(writing, &kgo.Record{Topic: l.topic, Partition: journalPartition, Key: key, Value: value})
	switch {
	case err == nil, ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("write the journal: %w", err)
	}
	return fmt.Errorf("write the journal: %w (has another resize begun?)", err)
}

// takeID takes a transactional id from its previous owner, and returns a producer with that id. It waits
// until Kafka has ended the transaction that the owner had open.
func (r *Resizer) takeID(ctx context.Context, id string) (*cluster.Producer, error) {
	const transactionTimeout = 40 * time.Second
	ctx, cancel := context.WithTimeout(ctx, openPatience)
	defer cancel()
	return cluster.NewProducer(ctx, r.options(), id, transactionTimeout)
}
