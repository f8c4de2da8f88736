package record

import (
	"errors"
	"fmt"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Letter is a dead letter: a record of the ingestion topic that is not a like,
// or a batch of records that the processors could not read.
type Letter struct {
	Topic     string
	Partition int
	Offset    int64
	Batch     int64 // the number of offsets that a batch spans, starting at Offset; 0 for a single record
	Time      int64 // the timestamp of the original record, in ms
	value     []byte
}

// ParseLetter parses a record of the dead-letter topic. The record's headers state
// why its value was rejected, and where the value came from.
func ParseLetter(r *kgo.Record) (Letter, error) {
	header := make(map[string]string)
	for _, h := range r.Headers {
		header[h.Key] = string(h.Value) // the processor's headers come after the original record's, and override them
	}
	number := func(name string, bits int) int64 {
		n, err := strconv.ParseInt(header[name], 10, bits)
		if err != nil {
			return -1
		}
		return n
	}
	l := Letter{
		Topic: header["dead.topic"], Partition: int(number("dead.partition", 32)), Offset: number("dead.offset", 64),
		Time: number("dead.timestamp", 64), value: r.Value,
	}
	if _, is := header["dead.batch"]; is {
		l.Batch = number("dead.batch", 64)
	}
	if header["dead.reason"] == "" || l.Topic == "" || l.Partition < 0 || l.Offset < 0 || l.Batch < 0 {
		return l, fmt.Errorf("dead letter: %w: headers %v without a valid reason, origin or batch size", ErrMalformed, header)
	}
	return l, nil
}

// A batch is small if it decompresses to at most smallBatch bytes, and has at most
// smallRecords records and headers together. Every processor must be able to read a
// small batch. These limits leave a margin: processors read batches of up to 16 MiB.
const (
	smallBatch   = 4 << 20
	smallRecords = 50_000
)

// Readable reports whether the batch in a letter is small and whole, and has only attributes
// that Kafka defines. Processors must not skip such a batch.
func (l *Letter) Readable() bool {
	decompressor, err := smallDecompressor()
	if err != nil || l.Batch == 0 {
		return false
	}
	const definedBits = 0x7f
	if b := new(kmsg.RecordBatch); b.ReadFrom(l.value) == nil && b.Magic == 2 && b.Attributes&^definedBits != 0 {
		return false
	}
	fetched := kmsg.NewFetchResponseTopicPartition()
	fetched.RecordBatches = l.value
	got, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: l.Offset}, &fetched, decompressor, nil)
	size := len(got.Records)
	for _, r := range got.Records {
		size += len(r.Headers)
	}
	return got.Err == nil && next == l.Offset+l.Batch && size <= smallRecords
}

// smallDecompressor returns a decompressor that fails if a batch gets larger than
// smallBatch. Package kgo offers such a decompressor only through a client, so a
// temporary client is created.
var smallDecompressor = sync.OnceValues(func() (kgo.Decompressor, error) {
	cl, err := kgo.NewClient(kgo.MaxDecompressBatchBytes(smallBatch))
	if err != nil {
		return nil, fmt.Errorf("create decompressor: %w", err)
	}
	defer cl.Close()
	d, ok := cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	if !ok {
		return nil, errors.New("create decompressor: the Kafka client does not provide one")
	}
	return d, nil
})
