package main

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// tamper imitates a mistake in a processor: it changes one final count of a 1min window
// while that count is on its way to Kafka.
type tamper struct {
	change func(*kgo.Record) bool // reports whether it changed the record's value
	done   atomic.Bool
}

var ofAMinute = []byte(`{"type":"1min"`)

type tampered struct {
	net.Conn
	*tamper
}

// Write implements net.Conn. The client passes one whole request per call.
func (c tampered) Write(request []byte) (int, error) {
	r := kbin.Reader{Src: request}
	_, key, version, _, _ := r.Int32(), r.Int16(), r.Int16(), r.Int32(), r.NullableString()
	if key != kmsg.Produce.Int16() || !bytes.Contains(request, ofAMinute) {
		return c.Conn.Write(request)
	}
	r.Int8() // skip the header's number of tagged fields, which is 0
	produce := kmsg.ProduceRequest{Version: version}
	if err := produce.ReadFrom(r.Src); err != nil {
		return 0, err
	}
	for _, topic := range produce.Topics {
		for i := range topic.Partitions {
			topic.Partitions[i].Records = c.batch(topic.Partitions[i].Records)
		}
	}
	changed := produce.AppendTo(bytes.Clone(request[:len(request)-len(r.Src)]))
	binary.BigEndian.PutUint32(changed, uint32(len(changed)-4))
	_, err := c.Conn.Write(changed)
	return len(request), err
}

// batch decodes a batch, passes its records to m.change, and returns the batch encoded again.
// Only the first change that m.change ever makes is kept.
func (m *tamper) batch(raw []byte) []byte {
	var b kmsg.RecordBatch
	if b.ReadFrom(raw) != nil || !bytes.Contains(b.Records, ofAMinute) {
		return raw
	}
	var records []byte
	for rest := b.Records; len(rest) > 0; {
		length, n := binary.Varint(rest)
		var r kmsg.Record
		if r.ReadFrom(rest[:n+int(length)]) != nil {
			return raw
		}
		rest = rest[n+int(length):]
		if seen := (kgo.Record{Key: r.Key, Value: r.Value}); m.change(&seen) && m.done.CompareAndSwap(false, true) {
			r.Length += int32(len(seen.Value) - len(r.Value))
			r.Value = seen.Value
		}
		records = r.AppendTo(records)
	}
	b.Length += int32(len(records) - len(b.Records))
	b.Records = records
	raw = b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}
