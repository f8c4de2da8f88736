package api

import (
	"context"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
)

// written is what one Kafka client has written to the topic of intents. A client keeps the first id of a topic: once
// its metadata shows another, it fails and is replaced. Until then it writes to the new topic unawares, since
// [oneInFlight] makes it name topics. Offsets that go back show that sooner.
type written struct {
	client *kgo.Client

	mu      sync.Mutex // guards the rest
	topic   string     // the [pairs.ShortID]; empty until the first receipt
	issued  int64      // the number of receipts
	highest map[int32]issued
}

// issued is the offset in a receipt, and the receipt's number, from 1.
type issued struct{ offset, number int64 }

// mark is the state before a write.
type mark struct {
	producer *producer
	written  *written
	issued   int64
}

func (in *intents) mark(p *producer) mark {
	in.mu.Lock()
	if client := p.kafka.current(); in.written == nil || in.written.client != client {
		in.written = &written{client: client, highest: make(map[int32]issued)}
	}
	w := in.written
	in.mu.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	return mark{p, w, w.issued}
}

// receipt returns the receipt of a record that was sent after the mark, and that Kafka has confirmed.
func (m mark) receipt(ctx context.Context, r *kgo.Record) (pairs.Receipt, error) {
	p, w := m.producer, m.written
	topic, ordered := w.note(r, m.issued)
	if !ordered {
		p.kafka.replace(ctx, w.client)
	}
	if !ordered || p.kafka.current() != w.client {
		return pairs.Receipt{}, fmt.Errorf("topic %s may have been deleted and created again", r.Topic)
	}
	var err error
	if topic == "" {
		topic, err = w.learnTopic(ctx, p.cfg)
	}
	return pairs.Receipt{Partition: r.Partition, Offset: r.Offset, Topic: topic}, err
}

// note returns the topic if it is known, and reports whether r comes after the receipts up to a number. Later
// receipts are those of concurrent writes, which may have any order.
func (w *written) note(r *kgo.Record, number int64) (topic string, ordered bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.issued++
	highest, known := w.highest[r.Partition]
	if !known || r.Offset > highest.offset {
		w.highest[r.Partition] = issued{r.Offset, w.issued}
		return w.topic, true
	}
	return w.topic, highest.number > number
}

// learnTopic takes the topic's id from the metadata that the client has loaded for its first write, so it sends no
// request.
func (w *written) learnTopic(ctx context.Context, cfg Config) (string, error) {
	const anyAge = time.Duration(math.MaxInt64)
	ctx, cancel := context.WithTimeout(ctx, cfg.Deadline/4)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &cfg.Topic}}
	metadata, err := w.client.RequestCachedMetadata(ctx, request, anyAge)
	switch {
	case err != nil:
	case len(metadata.Topics) != 1:
		err = kerr.UnknownTopicOrPartition
	default:
		err = kerr.ErrorForCode(metadata.Topics[0].ErrorCode)
	}
	if err != nil {
		return "", fmt.Errorf("find the id of topic %s: %w", cfg.Topic, err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.topic == "" {
		w.topic = pairs.ShortID(metadata.Topics[0].TopicID)
	}
	return w.topic, nil
}
