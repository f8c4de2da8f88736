package window

import (
	"encoding/binary"
	"fmt"
	"slices"

	"distributed-counter/likes"
)

// ParcelKey is the key of a [Parcel] in the repartition topic.
const ParcelKey = "\x00i"

// A Parcel is a piece of an import: all its totals of one partition whose ids are greater than After, and
// not greater than Through. A parcel may be lost or repeated, since COUNT applies it only where it continues.
type Parcel struct {
	Receipt // what holds once the parcel is applied
	After   string
	Totals  []ImportedTotal // in ascending order of ids
}

// ImportedTotal is a number to add to the total of a video.
type ImportedTotal struct {
	ID    string
	Total int64
}

const parcelVersion = 1

// Append appends the encoding of p to dst:
//
//	byte     0, so that a processor that knows no parcels passes over the record
//	byte     version, 1
//	         the receipt, as in a position
//	uvarint  length of After, then its bytes
//	per total, up to the end:
//	  uvarint  length of the id, then its bytes
//	  varint   total
func (p *Parcel) Append(dst []byte) []byte {
	dst = appendBytes(p.append(append(dst, 0, parcelVersion)), p.After)
	for _, t := range p.Totals {
		dst = binary.AppendVarint(appendBytes(dst, t.ID), t.Total)
	}
	return dst
}

// ParseParcel parses what [Parcel.Append] wrote.
func ParseParcel(b []byte) (*Parcel, error) {
	r := reader{b: b}
	if r.byte() != 0 || r.byte() != parcelVersion {
		r.fail()
	}
	p := &Parcel{Receipt: r.receipt(), After: string(r.bytes(likes.MaxVideoID))}
	if p.Partitions == 0 {
		r.fail()
	}
	for last := p.After; len(r.b) > 0 && r.err == nil; {
		id := r.bytes(likes.MaxVideoID)
		t := ImportedTotal{string(id), r.varint()}
		if t.ID <= last || !p.covers(t.ID) || likes.CheckVideoID(id) != nil ||
			t.Total < -MaxImported || t.Total > MaxImported {
			r.fail()
		}
		p.Totals, last = append(p.Totals, t), t.ID
	}
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("parse parcel: %w", err)
	}
	return p, nil
}

// Continues reports whether a parcel has something new, and leaves no gap after what is applied.
func (p *Parcel) Continues(m *Imports) bool {
	through := m.Through(p.Import, p.Partition, p.Partitions)
	return p.After <= through && through < p.Through && m.Admits(p.Import)
}

// ImportStep is what one transaction of an import writes.
type ImportStep struct {
	Values   []Value
	Running  []RunningCounts
	Position Position // is written last
}

// PlanImport returns the step that applies up to limit more totals of a parcel, which must continue the
// counter's position. The counter must not have folded any record after the parcel. It does not change
// until [Counter.ApplyImport].
func (c *Counter) PlanImport(published Table, p *Parcel, limit int) (*ImportStep, error) {
	had := slices.DeleteFunc(slices.Clone(c.pos.Imports.Receipts), func(r Receipt) bool { return r.Import != p.Import })
	receipt := p.Receipt
	var ids []string
	var totals []int64
	for _, t := range p.Totals {
		if slices.ContainsFunc(had, func(r Receipt) bool { return r.covers(t.ID) }) {
			continue
		}
		if len(ids) == limit {
			receipt.Through = ids[limit-1]
			break
		}
		ids, totals = append(ids, t.ID), append(totals, t.Total)
	}
	videos := make([]Video, len(ids))
	if err := published.Videos(ids, videos); err != nil {
		return nil, fmt.Errorf("plan import: %w", err)
	}
	step := &ImportStep{Position: c.pos, Values: make([]Value, len(ids))}
	step.Position.Imports = c.pos.Imports.With(receipt)
	for i, id := range ids {
		videos[i].Import(p.Import, totals[i])
		step.Values[i] = Value{id, videos[i]}
	}
	if c.Partial() {
		step.Position.Running = TopicID{} // the counter lacks open likes, so all running counts are sent later
	} else {
		step.Running = c.RunningOf(step.Values)
	}
	return step, nil
}

// ApplyImport notes that a step was committed, and applied to the store.
func (c *Counter) ApplyImport(step *ImportStep) {
	c.pos = step.Position
	c.epoch++
}
