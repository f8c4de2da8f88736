package load

import (
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// badValues returns values that are not video ids, one of every kind.
func badValues(random *rand.Rand) [][]byte {
	noise := make([]byte, 64)
	for i := range noise {
		noise[i] = byte(random.UintN(256))
	}
	noise[0] = 0xff // never UTF-8
	return [][]byte{
		nil,
		{},
		noise,
		[]byte(strings.Repeat("x", 129)),
		[]byte("a\x00b"),
		[]byte("new\nline"),
		[]byte("next\u0085line"),
		[]byte("\xc3"), // the first half of a character
	}
}

// largest is the size of the largest value that fits into Kafka's default
// max.message.bytes, with room left for the headers of the record and its batch.
const largest = 1<<20 - 200

// SendBad sends bad records straight to the ingestion topic, bypassing the API,
// until ctx is done. It sends them in rounds; the argument every is the pause between two rounds.
// A round has one bad record of each kind, and now and then also a record of a megabyte.
// SendBad logs the records that Kafka acknowledges.
func (l *Load) SendBad(ctx context.Context, brokers []string, topic string, every time.Duration) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(brokers...),
		kgo.ClientID("bad"),
		kgo.DefaultProduceTopic(topic),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.AlwaysRetryEOF(),        // a proxy closes connections while its broker is away
		kgo.UnknownTopicRetries(-1), // the processors may not have created the topic yet
		kgo.ProducerBatchMaxBytes(1<<20),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	)
	if err != nil {
		return fmt.Errorf("create producer of bad records: %w", err)
	}
	defer cl.Close()
	random := rand.New(rand.NewPCG(l.cfg.Seed, 2))
	for n := 0; ; n++ {
		values := badValues(random)
		if n%8 == 0 {
			values = append(values, []byte(strings.Repeat("\n", largest)))
		}
		for _, v := range values {
			// Wait for Kafka's answer even if ctx ends, so that every stored record is logged. Give up
			// only after l.giveUp. Retries store no duplicates, because the producer is idempotent.
			sent := make(chan error, 1)
			cl.Produce(context.WithoutCancel(ctx), &kgo.Record{Value: v},
				func(_ *kgo.Record, err error) { sent <- err })
			select {
			case err := <-sent:
				if err != nil {
					return fmt.Errorf("send bad record of %d bytes: %w", len(v), err)
				}
			case <-time.After(l.giveUp):
				return fmt.Errorf("send bad record of %d bytes: no answer within %v: %w", len(v), l.giveUp,
					context.DeadlineExceeded)
			}
			l.write(bad, fmt.Sprintf("%x", sha256.Sum256(v)))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(every):
		}
	}
}
