package simulation

import (
	"bytes"
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// stranger is an unrelated program that writes into the counter's topics. It writes all its
// records in one transaction.
type stranger struct {
	w  *world
	cl *kgo.Client
}

// strangerValue is the prefix of each value that a stranger writes. Such a value is not a like,
// because it has a control character.
const strangerValue = "stranger\n"

// strangerTimeout is the transaction timeout of a stranger that writes while faults strike. A fault may keep the
// stranger from ending its transaction, and the broker must abort that one before [world.heal] expects counts.
const strangerTimeout = 15 * time.Second

// isStrangers reports whether a stranger wrote a record.
func isStrangers(r *seen) bool { return bytes.HasPrefix(r.Value, []byte(strangerValue)) }

func (w *world) newStranger(name string, patience time.Duration) *stranger {
	s := &stranger{w: w, cl: w.client(kgo.ClientID("stranger"), kgo.TransactionalID(name), kgo.TransactionTimeout(patience),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))}
	if err := s.cl.BeginTransaction(); err != nil {
		panic(err) // cannot happen: a new client has no open transaction
	}
	return s
}

func (s *stranger) write(records ...*kgo.Record) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return s.cl.ProduceSync(ctx, records...).FirstErr()
}

// end commits or aborts the transaction, and closes the stranger's client.
func (s *stranger) end(commit bool) {
	defer s.cl.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := s.cl.EndTransaction(ctx, kgo.TransactionEndTry(commit)); err != nil {
		s.w.note("the stranger cannot end its transaction: %v", err)
	}
}

// strangerWrites lets a stranger write invalid records, either into the ingestion topic or
// into a topic to which only processors should write. The stranger's
// transaction stays open for a while, and is then committed or aborted.
func (w *world) strangerWrites(rng random) {
	t := w.topics
	topic, commit, d := pick(rng, []string{t.Ingestion, t.Positions, t.Repartition, t.Changelog}), rng.oneIn(2), rng.around(4*time.Second)
	if w.aimsAtViewer(rng) {
		topic = pick(rng, w.viewerTopics())
	}
	key := pick(rng, []string{"", "key", "\x00p", w.crowd.videos()[0]})
	w.note("a stranger writes into %s with key %q in a transaction that lasts %v (commit=%v)", topic, key, d, commit)
	w.counters.add("strangers")
	w.background.Go(func() {
		s := w.newStranger("stranger", strangerTimeout)
		for range 3 {
			r := &kgo.Record{Topic: topic, Value: []byte(strangerValue + key)}
			if key != "" {
				r.Key = []byte(key)
			}
			if err := s.write(r); err != nil {
				w.note("the stranger gives up: %v", err)
				break
			}
			time.Sleep(d / 3)
		}
		s.end(commit)
	})
}
