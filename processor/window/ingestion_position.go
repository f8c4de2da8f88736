package window

import (
	"encoding/binary"
	"fmt"
	"math"
)

// IngestionPosition is the progress of a PARTITION task: how far it has summed
// its ingestion partition into the repartition topic, and the watermark. It is
// written in the same transaction as the batches.
type IngestionPosition struct {
	Identity
	Next      int64 // offset in the ingestion partition: the one after the last record read
	Epoch     int32 // leader epoch of that record; NoEpoch if there is none
	Base      int64 // Base + Next is the place in the chain; see Chain
	Known     bool  // true if there is a watermark
	Watermark int64 // milliseconds since the epoch, before the grace is subtracted
	// First is the offset at which counting began in this ingestion topic, or
	// 0 if counting began at the topic's start. The likes before First were
	// counted by another program, such as a predecessor of this system. So
	// those likes must not be read, even if the task reads the topic again from the beginning.
	First int64
	// Resuming means that some repartition partitions lack likes before Next:
	// a task that starts from this position must call Resume.
	Resuming bool
	// Newest is the greatest event time of a record so far, in milliseconds since
	// the epoch. It has no meaning before there is a watermark.
	Newest int64
	// Keys is the number of offsets between Next and the first record whose
	// idempotency key is still remembered; 0 if there is none.
	Keys int64
}

// NoEpoch is the leader epoch of a position whose last record is not known.
const NoEpoch int32 = -1

// Chain returns the position's place in the chain of batches. An offset goes
// back if Kafka loses records, or if the topic is deleted and created again.
// The place in the chain never goes back, because Base grows by as much as the offset
// falls. So COUNT can use the place to distinguish new likes from the likes that it already has.
//
// Kafka can also lose positions. Then a new task begins at a place in the chain that an
// earlier task has already passed, and may put different likes at the same places. If a
// batch of the new task began where a batch of the earlier one ended, COUNT would mistake
// the batches of the two tasks for one chain. To make such a match unlikely, the first
// commit of each task advances the chain by a random number of extra places; see [CombinerConfig.LeaveOut].
func (p *IngestionPosition) Chain() int64 { return p.Base + p.Next }

// Move moves the position to another offset, in the same ingestion topic or in another one. All
// records from there on count as new, even if their offsets were read before. epoch is the leader
// epoch of the record before that offset, or [NoEpoch].
func (p *IngestionPosition) Move(topic TopicID, next int64, epoch int32) {
	p.Base = p.Chain() - next
	if p.First = min(p.First, next); topic != p.From {
		p.First = 0
	}
	p.From, p.Next, p.Epoch = topic, next, epoch
}

// Origin returns the [Origin] that maps the position's place in the chain to an offset in Kafka.
func (p *IngestionPosition) Origin() Origin { return Origin{p.From, p.Base, p.Epoch} }

// Origin maps places in the chain of an ingestion partition to offsets.
type Origin struct {
	Topic TopicID // the ingestion topic
	Base  int64   // an offset is a place in the chain minus Base
	Epoch int32   // leader epoch of the last record read
}

// In reports whether the origin maps places to offsets of the given ingestion topic. An origin from
// version 1 of the encodings names no topic. It is taken for one of the present topic, since programs
// that write version 1 do not continue in a topic that was created again.
func (o *Origin) In(topic TopicID) bool { return o.Topic == topic || o.Topic == TopicID{} }

func (o *Origin) append(dst []byte) []byte {
	dst = append(dst, o.Topic[:]...)
	dst = binary.AppendVarint(dst, o.Base)
	return binary.AppendVarint(dst, int64(o.Epoch))
}

func (r *reader) origin() Origin {
	var o Origin
	r.copy(o.Topic[:])
	o.Base = r.varint()
	o.Epoch = r.epoch()
	return o
}

// epoch reads a varint that is a leader epoch, or NoEpoch.
func (r *reader) epoch() int32 {
	v := r.varint()
	if v < int64(NoEpoch) || v > math.MaxInt32 {
		r.fail()
		return 0
	}
	return int32(v)
}

// A position whose field First is set is encoded with version 3. So an older program, which does not know
// that field, refuses the position instead of dropping the field.
const (
	ingestionPositionVersion      = 2
	ingestionPositionFirstVersion = 3
)

// Append appends the encoding of p to dst:
//
//	byte     version: 3 with a first offset, otherwise 2
//	         identity, as in a Position: From is the ingestion topic
//	uvarint  next ingestion offset
//	varint   leader epoch
//	varint   base
//	uvarint  first offset, only in version 3
//	byte     1 if resuming, 0 if not
//	byte     1 with watermark, 0 without (then nothing follows)
//	varint   watermark, ms
//	varint   greatest event time, ms
//	uvarint  Keys: the distance from Next back to the first record whose key is remembered
func (p *IngestionPosition) Append(dst []byte) []byte {
	version := byte(ingestionPositionVersion)
	if p.First > 0 {
		version = ingestionPositionFirstVersion
	}
	dst = append(dst, version)
	dst = p.Identity.append(dst)
	dst = binary.AppendUvarint(dst, uint64(p.Next))
	dst = binary.AppendVarint(dst, int64(p.Epoch))
	dst = binary.AppendVarint(dst, p.Base)
	if version == ingestionPositionFirstVersion {
		dst = binary.AppendUvarint(dst, uint64(p.First))
	}
	dst = appendBool(dst, p.Resuming)
	if !p.Known {
		return append(dst, 0)
	}
	dst = append(dst, 1)
	dst = binary.AppendVarint(dst, p.Watermark)
	dst = binary.AppendVarint(dst, p.Newest)
	return binary.AppendUvarint(dst, uint64(p.Keys))
}

// ParseIngestionPosition parses what [IngestionPosition.Append] wrote. Trailing
// bytes are an error.
func ParseIngestionPosition(b []byte) (IngestionPosition, error) {
	if isVersion1(b) {
		b = translateIngestionPosition(b)
	}
	r := reader{b: b}
	version := r.byte()
	if version != ingestionPositionVersion && version != ingestionPositionFirstVersion && r.err == nil {
		return IngestionPosition{}, fmt.Errorf("parse ingestion position: version %d, this program supports 1 to %d: %w",
			version, ingestionPositionFirstVersion, errCorrupt)
	}
	p := IngestionPosition{Identity: r.identity(), Next: r.offset(), Epoch: r.epoch(), Base: r.varint()}
	if version == ingestionPositionFirstVersion {
		if p.First = r.offset(); p.First == 0 {
			r.fail()
		}
	}
	p.Resuming = r.bool()
	if !inChain(p.Next, p.Base) {
		r.fail()
	}
	if p.Known = r.bool(); p.Known {
		p.Watermark, p.Newest, p.Keys = r.varint(), r.varint(), r.offset()
	}
	if err := r.end(); err != nil {
		return IngestionPosition{}, fmt.Errorf("parse ingestion position: %w", err)
	}
	return p, nil
}

// inChain reports whether an offset has a place in the chain: offset + base is
// not negative and does not overflow.
func inChain(offset, base int64) bool {
	return base >= -offset && (base <= 0 || offset <= math.MaxInt64-base)
}
