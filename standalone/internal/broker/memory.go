package broker

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// memory bounds the data of a broker that has no files. Such a broker cannot clean its data,
// because cleaning works on files. Instead, it refuses further records once it reaches its limit.
type memory struct {
	left int64         // how many more bytes of records the broker accepts
	full chan struct{} // closed when the limit is reached
	err  error         // the error that reports the full memory to the user
}

func newMemory(bytes int64) *memory {
	err := fmt.Errorf("the embedded broker has filled its %d MiB of memory: "+
		"start again to count from zero; to keep counts, use WSL, "+
		"or run the programs processor, functions and gateway with Apache Kafka", bytes>>20)
	return &memory{left: bytes, full: make(chan struct{}), err: err}
}

// inspect counts the bytes of a produce request. It returns a refusal if earlier requests have filled the
// memory, and otherwise nil. Calls must not be concurrent.
func (m *memory) inspect(req kmsg.Request) kmsg.Response {
	produce, ok := req.(*kmsg.ProduceRequest)
	if !ok {
		return nil
	}
	if m.left <= 0 {
		return refusal(produce, m.err)
	}
	for _, t := range produce.Topics {
		for _, p := range t.Partitions {
			m.left -= int64(len(p.Records))
		}
	}
	if m.left <= 0 {
		close(m.full)
	}
	return nil
}

// wait returns an error when the memory is full, or nil when ctx ends.
func (m *memory) wait(ctx context.Context) error {
	select {
	case <-m.full:
		return m.err
	case <-ctx.Done():
		return nil
	}
}
