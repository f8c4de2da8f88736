package record

import "encoding/binary"

// Delta is a number of likes and unlikes of a video in a pane, by event time.
type Delta struct {
	Pane            int64
	Video           string
	Count           Count // what counts in windows; Count.Late is always 0
	Imported, Share int64 // see [Effect]
}

// TopicID is the identity that Kafka gives a topic when it is created.
type TopicID [16]byte

// Batch is the value of a repartition record.
type Batch struct {
	PaneMS              int64 // length of a pane
	IngestionPartition  int
	IngestionPartitions int   // the number of ingestion partitions
	From, To            int64 // places in the chain of the ingestion partition, To exclusive
	Last                bool  // true in a commit's last batch; the next three fields are set only in that batch
	Watermark           int64 // ms since the epoch; the grace is already subtracted
	IngestionTopic      TopicID
	Base                int64 // To − Base is the first ingestion offset that the commit does not cover
	Deltas              []Delta
}

// ParseBatch parses the value of a repartition record. The value has these fields, in order:
//
//   - the version, 2 or 3
//   - Last, as 0 or 1
//   - the id of the repartition topic (16 bytes)
//   - PaneMS, IngestionPartition, IngestionPartitions, From and To
//   - only if Last is 1: Watermark, IngestionTopic (16 bytes), Base and the leader epoch
//   - for each pane: the pane number, in version 3 a byte with the kind (see [Effect]), then the
//     pane's videos, and then a 0. Each video is written as the length of its id, the id, and a count.
//
// The watermark, the base, the leader epoch and the pane number are signed varints
// (zigzag). All other numbers are unsigned.
//
// Version 1 lacks both topic ids, Base and the leader epoch. Each of its counts is a plain number of likes.
func ParseBatch(value []byte) (b Batch, err error) {
	err = parse("batch", value, func(f *fields) {
		version := f.version(3)
		last := f.byte()
		f.must(last <= 1)
		b.Last = last == 1
		if version > 1 {
			f.bytes(16)
		}
		b.PaneMS = int64(f.unsigned())
		b.IngestionPartition, b.IngestionPartitions = int(f.unsigned()), int(f.unsigned())
		b.From, b.To = int64(f.unsigned()), int64(f.unsigned())
		f.must(b.PaneMS > 0 && b.IngestionPartition >= 0 && b.IngestionPartition < b.IngestionPartitions &&
			b.From >= 0 && b.From <= b.To)
		if b.Last {
			b.Watermark = f.signed()
			b.IngestionTopic, b.Base = f.origin(version)
		}
		for len(*f) > 0 {
			pane, kind := f.signed(), 0
			if version == 3 {
				kind = int(f.byte())
				f.must(kind < len(kinds))
			}
			for id := f.text(); id != ""; id = f.text() {
				n := f.sum(version)
				f.must(n.Late == 0)
				e := effect(kinds[kind], n)
				b.Deltas = append(b.Deltas, Delta{pane, id, e.Count, e.Imported, e.Share})
			}
		}
	})
	return b, err
}

// Count holds three numbers: the likes, the late likes among them, and the likes
// that were taken back.
type Count struct{ Likes, Late, Unlikes uint64 }

// Add adds n to c.
func (c *Count) Add(n Count) {
	c.Likes += n.Likes
	c.Late += n.Late
	c.Unlikes += n.Unlikes
}

// Net returns the likes minus the unlikes.
func (c Count) Net() int64 { return int64(c.Likes) - int64(c.Unlikes) }

// Published is the value of a video's record in the changelog.
type Published struct {
	Ever   Count     // the sum over all panes; Ever.Late is always 0
	Newest int64     // the number of the video's newest published pane
	Counts [10]Count // the counts of the panes Newest, Newest−1, …

	HasImport     bool
	Imported      int64 // the sum of imported totals, which Ever lacks
	ImportedSince int64 // the part of Imported that came after the pane Newest was published

	Share int64 // the part of the total that belongs to pairs
	Last  int64 // the last pane that has changed the record: Newest, or a later pane without a count
}

// ParsePublished parses a Published. The value has these fields, in order:
//
//   - the version, 2 or 3
//   - only in version 3: Imported (signed) and 8 bytes; a video that has no counts ends here
//   - Ever
//   - Newest (signed)
//   - a mask of two bytes, little endian; bit i is set if the pane Newest−i has a count
//   - one count for each bit that is set, beginning with the lowest bit. In version 3,
//     each is followed by what was imported while its pane was the newest (signed).
//
// Version 4 has the version, Share (signed), and either a 0, or a 1 and Last (signed). A value of version 2 or 3
// follows.
//
// In version 1, Ever is a plain number of likes, and each count is two plain numbers: likes and late likes.
func ParsePublished(value []byte) (p Published, err error) {
	err = parse("changelog record", value, func(f *fields) {
		version := f.version(4)
		if p.Last = Never; version == 4 {
			if p.Share = f.signed(); f.byte() != 0 {
				p.Last = f.signed()
			}
			version = f.version(3)
		}
		if p.HasImport = version == 3; p.HasImport {
			p.Imported, p.Newest = f.signed(), Never
			if f.bytes(8); len(*f) == 0 {
				return
			}
		}
		p.Ever, p.Newest = f.sum(version), f.signed()
		p.Last = max(p.Last, p.Newest)
		mask := binary.LittleEndian.Uint16(f.bytes(2))
		f.must(mask < 1<<len(p.Counts))
		for i := range p.Counts {
			if mask>>i&1 == 0 {
				continue
			}
			if p.Counts[i] = f.sum(version); version == 1 {
				p.Counts[i].Late = f.unsigned()
				f.must(p.Counts[i].Late <= p.Counts[i].Likes)
			}
			if p.HasImport && i == 0 {
				p.ImportedSince = f.signed()
			} else if p.HasImport {
				f.signed()
			}
		}
	})
	return p, err
}

// IsBarrier reports whether a record with this key is a barrier. Keys of barriers and
// positions begin with a byte that no video id contains.
func IsBarrier(key []byte) bool { return string(key) == "\x00b" }

// IsPosition reports whether a record with this key is a position, which holds a task's
// progress.
func IsPosition(key []byte) bool { return string(key) == "\x00p" }

// Position is the progress of a COUNT task.
type Position struct {
	PaneMS    int64  // length of a pane
	Published int64  // the first pane that is not fully published; Never if nothing is published
	Cursor    string // the last published video of that pane; "" if none
	Replay    int64  // a repartition offset; no record before it holds unpublished likes

	// Frontier and Ingestion hold the values that they had just before COUNT read the record at the offset Replay.
	Frontier  int64 // the first open pane; Never if it was not known
	Ingestion []IngestionProgress

	HasImports bool
	Steps      uint64 // grows with each import, correction or erasure
	// SharesRecorded is set once "counter repair" has moved the likes of earlier pairs to the viewers' shares.
	SharesRecorded bool
	Incomplete     bool // the changelog is being written again, and lacks counts
}

// IngestionProgress is the progress of an ingestion partition in the repartition
// topic.
type IngestionProgress struct {
	Known     bool  // true once a batch of the partition has arrived; if false, the other fields are 0
	Watermark int64 // ms since the epoch; the grace is already subtracted
	Next      int64 // the first place in the chain that is not covered yet
	Topic     TopicID
	Base      int64 // Next − Base is the ingestion offset of that place
}

// ParsePosition parses the value of a position record of the changelog. The value has these fields, in order:
//
//   - the version, 2 to 4
//   - the name of the group, PaneMS, and two topic ids of 16 bytes each; the second is zero if Incomplete
//   - Published (signed), Cursor, Replay and Frontier (signed)
//   - the number of ingestion partitions
//   - for each ingestion partition: Known, as 0 or 1. A 1 is followed by Watermark (signed),
//     Next, Topic (16 bytes), Base (signed) and the leader epoch (signed).
//   - the id of the topic of running counts (16 bytes)
//   - from version 3 on, for each of the three window lengths: the pane (signed) and the
//     video of the last final count that Kafka has
//   - only in version 4: Steps, the number of receipts of imports, and for each of these
//     16 bytes, two numbers and a video
//
// Version 1 lacks Topic, Base, the leader epoch and the id of the topic of running counts.
func ParsePosition(value []byte) (p Position, err error) {
	err = parse("position", value, func(f *fields) {
		version := f.version(4)
		f.text()
		p.PaneMS = int64(f.unsigned())
		f.must(p.PaneMS > 0)
		f.bytes(16)
		p.Incomplete = TopicID(f.bytes(16)) == TopicID{}
		p.Published, p.Cursor, p.Replay, p.Frontier = f.signed(), f.text(), int64(f.unsigned()), f.signed()
		for n := f.unsigned(); n > 0; n-- {
			var i IngestionProgress
			if known := f.byte(); known != 0 {
				f.must(known == 1)
				i = IngestionProgress{Known: true, Watermark: f.signed(), Next: int64(f.unsigned())}
				i.Topic, i.Base = f.origin(version)
			}
			p.Ingestion = append(p.Ingestion, i)
		}
		if version > 1 {
			f.bytes(16)
		}
		if version >= 3 {
			for range 3 {
				f.signed()
				f.text()
			}
		}
		if p.HasImports = version == 4; p.HasImports {
			f.receipts(&p)
		}
	})
	return p, err
}

// receipts parses what a position says of imports.
func (f *fields) receipts(p *Position) {
	p.Steps = f.unsigned()
	for n := f.unsigned(); n > 0; n-- {
		if string(f.bytes(16)) == "shares known\xfftag" {
			p.SharesRecorded = true
		}
		f.unsigned()
		f.unsigned()
		f.text()
	}
}

// version parses a version, from 1 to newest.
func (f *fields) version(newest byte) byte {
	v := f.byte()
	f.must(v >= 1 && v <= newest)
	return v
}

// sum parses a count, which in version 1 is a plain number of likes.
func (f *fields) sum(version byte) Count {
	if version > 1 {
		return f.count()
	}
	n := f.unsigned()
	f.must(n > 0)
	return Count{Likes: n}
}

// origin parses the id of an ingestion topic, a base and a leader epoch. Version 1 has none of
// them: its places in a chain are offsets.
func (f *fields) origin(version byte) (topic TopicID, base int64) {
	if version > 1 {
		topic, base = TopicID(f.bytes(16)), f.signed()
		f.signed()
	}
	return topic, base
}
