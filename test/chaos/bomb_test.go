//go:build unix

package chaos_test

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// maxMemory bounds the memory of a processor that reads hostile batches, in bytes.
const maxMemory = 512 << 20

// checkMemory fails the test if the processor has ever taken more than maxMemory. It
// needs Linux.
func (t *tenant) checkMemory() {
	t.Helper()
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", t.processor.Cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(b), "VmHWM:")
	var most int // KiB
	if _, err := fmt.Sscan(rest, &most); err != nil {
		t.Fatalf("memory of the processor: %v", err)
	}
	if most > maxMemory>>10 {
		t.Errorf("the processor took %d MiB, want at most %d", most>>10, maxMemory>>20)
	}
}

// sendBombs sends n record batches to partition 0 of a topic. Each holds one record, whose
// value has the given size. The value consists of zeros, compressed to some 4 bytes per
// 128 KiB.
func (w *world) sendBombs(topic string, size, n int) {
	w.Helper()
	const zstd = 4
	w.sendBatch(topic, rawBatch(zstd, bombFrame(size)), n)
}

// sendBatch sends a record batch to partition 0 of a topic, n times. It reports whether the broker
// has stamped the last batch with the broker's time (LogAppendTime).
func (w *world) sendBatch(topic string, batch []byte, n int) (appendTime bool) {
	w.Helper()
	// Limit the version, since later versions of a produce request identify topics by id, not by name.
	cl := w.dial(kgo.MaxVersions(kversion.V3_9_0()))
	defer cl.Close()
	for range n {
		partition := kmsg.NewProduceRequestTopicPartition()
		partition.Records = batch
		to := kmsg.NewProduceRequestTopic()
		to.Topic, to.Partitions = topic, []kmsg.ProduceRequestTopicPartition{partition}
		req := kmsg.NewPtrProduceRequest()
		req.Acks, req.TimeoutMillis, req.Topics = -1, 30_000, []kmsg.ProduceRequestTopic{to}
		const onlyBroker = 1
		resp, err := req.RequestWith(w.Context(), cl.Broker(onlyBroker))
		if err == nil {
			err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
		}
		if err != nil {
			w.Fatalf("send a batch of %d bytes: %v", len(batch), err)
		}
		appendTime = resp.Topics[0].Partitions[0].LogAppendTime >= 0
	}
	return appendTime
}

// rawBatch returns a record batch with one record. The caller passes the record in encoded form.
func rawBatch(attributes int16, record []byte) []byte {
	const noProducer = -1
	now := time.Now().UnixMilli()
	b := kmsg.RecordBatch{
		Magic: 2, Attributes: attributes, NumRecords: 1, Records: record, PartitionLeaderEpoch: -1,
		ProducerID: noProducer, ProducerEpoch: noProducer, FirstSequence: noProducer,
		FirstTimestamp: now, MaxTimestamp: now,
	}
	const beforeLength, beforeChecksum = 12, 21
	b.Length = int32(len(b.AppendTo(nil)) - beforeLength)
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[beforeChecksum-4:], crc32.Checksum(raw[beforeChecksum:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}

// bombFrame returns a zstd frame (RFC 8878) with one record. The record's value consists
// of run-length blocks, each of which holds one byte and the number of its repetitions.
func bombFrame(size int) []byte {
	const raw, repeated, largest = 0, 1, 128 << 10
	block := func(frame []byte, kind, size, last int, content ...byte) []byte {
		header := binary.LittleEndian.AppendUint32(nil, uint32(size<<3|kind<<1|last))
		return append(append(frame, header[:3]...), content...)
	}
	// The record begins with: attributes 0, timestamp delta 0, offset delta 0,
	// a null key, and the length of the value.
	head := binary.AppendVarint([]byte{0, 0, 0, 1}, int64(size))
	const noHeaders = 1
	head = append(binary.AppendVarint(nil, int64(len(head)+size+noHeaders)), head...)
	const oneMiB = 10 << 3 // zstd's window size, encoded as in a frame header
	frame := block([]byte{0x28, 0xb5, 0x2f, 0xfd, 0, oneMiB}, raw, len(head), 0, head...)
	for left := size; left > 0; left -= largest {
		frame = block(frame, repeated, min(left, largest), 0, 0)
	}
	return block(frame, raw, 1, 1, 0)
}
