package window

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"distributed-counter/likes"
)

// These are the keys of internal records that do not belong to a video. Each key begins with a
// byte that no video id can have.
const (
	PositionKey = "\x00p" // in the changelog and in the topic of positions
	BarrierKey  = "\x00b" // marks the end of what earlier owners can have written
	ResumeKey   = "\x00r" // in the topic of PARTITION's positions: marks all earlier positions as unreliable
)

// TransactionalID returns the transactional id of the task that writes its position
// to the given partition.
func TransactionalID(topic string, partition int32) string {
	return fmt.Sprintf("%s/%d", topic, partition)
}

// TopicID is the identity that Kafka gives a topic when it is created. A topic
// that is deleted and created again gets a new TopicID.
type TopicID = [16]byte

// Identity names the group, the topics and the length of a pane that a position belongs to.
// A processor must not start from a position whose identity differs from the processor's
// own, because the offsets or panes would mean something else.
type Identity struct {
	Group string        // the consumer group
	Pane  time.Duration // length of a pane
	From  TopicID       // the topic whose offsets the position holds
	To    TopicID       // in PARTITION the repartition topic, in COUNT the changelog
}

// Position is the committed progress of a COUNT task: how far it has published, and where to begin reading the
// repartition topic to rebuild what is not published. A Position is the last record of each transaction of a
// publication, and is stored together with what was published.
type Position struct {
	Identity
	// All panes before Published are published; Never means none.
	Published likes.Pane
	// Cursor is the last video, in byte order, whose count in the pane Published
	// is already published; empty means none.
	Cursor string
	// Replay is the offset in the repartition topic to begin reading at: no
	// earlier record has a delta for anything unpublished.
	Replay int64
	// At is the progress before the record at Replay was folded.
	At Progress
	// Running is the id of the last topic of running counts that was known to be complete. A complete topic has a
	// record for every video that has final counts. If the id of the current topic of running counts differs from
	// Running, the topic was deleted and created again. The new topic may be incomplete, because it lacks the
	// videos that have had no likes since it was created.
	Running TopicID
	// Written is set if Kafka has lost later positions, but has kept some of the final counts that were published
	// with those positions. For each of [likes.Windows], Written names the last final count in that window's topic.
	// Publishing continues from this position, and skips the final counts that are in their topics already.
	Written [len(likes.Windows)]LastFinal
	// Imports is what "counter import" has added to the published totals.
	Imports Imports
}

// LastFinal is the last final count that a COUNT task has written for a window length. Final
// counts are written in the order of their panes, and within a pane in the order of their
// video ids. The zero LastFinal covers no final count.
type LastFinal struct {
	Pane  likes.Pane // the last pane of the window
	Video string
}

// covers reports whether the video's final count is already written for
// the window that ends with the given pane.
func (l *LastFinal) covers(pane likes.Pane, id string) bool {
	return l.Video != "" && (pane < l.Pane || pane == l.Pane && id <= l.Video)
}

// SkipFinals notes the last final count that is already in the topic of likes.Windows[win]. The arguments video and
// pane identify that count; pane is the last pane of the window. Publishing then skips that final count and all
// earlier ones. SkipFinals reports whether the position has changed.
func (p *Position) SkipFinals(win int, pane likes.Pane, video string) bool {
	if p.covers(pane, []byte(video)) || p.Written[win].covers(pane, video) {
		return false
	}
	p.Written[win] = LastFinal{pane, video}
	return true
}

// Incomplete reports whether the position was written while its changelog was being rewritten. Until the rewrite is
// finished, the changelog lacks published counts.
func (p *Position) Incomplete() bool { return p.To == TopicID{} }

// before reports whether p has published less than q, or begins its replay earlier.
func (p *Position) before(q *Position) bool {
	return p.Published < q.Published || p.Published == q.Published && p.Cursor < q.Cursor || p.Replay < q.Replay
}

// covers reports whether the count of a video in a pane is published.
func (p *Position) covers(pane likes.Pane, id []byte) bool {
	return pane < p.Published || pane == p.Published && string(id) <= p.Cursor
}

// Unpublished returns the first pane in which the count of a video is not published.
func (p *Position) Unpublished(id []byte) likes.Pane {
	if p.covers(p.Published, id) {
		return p.Published + 1
	}
	return p.Published
}

// maxIngestionPartitions bounds the number of ingestion partitions in a record,
// so that parsing a corrupt record does not allocate memory without limit.
const maxIngestionPartitions = 1 << 16

// A position whose field Written is set has its own version, since an older program, which does not know that field,
// must not continue from such a position. The same holds for Imports.
const (
	positionVersion        = 2
	positionWrittenVersion = 3
	positionImportsVersion = 4
)

// Append appends the encoding of p to dst:
//
//	byte     version: 4 if there are imports, else 3 if there is anything in Written, otherwise 2
//	         identity: uvarint length and bytes of the group, uvarint pane
//	         length in ms, 16 bytes repartition topic, 16 bytes changelog topic
//	varint   first pane that is not fully published, or the least int64 if none is published
//	uvarint  length of the cursor, and its bytes
//	uvarint  replay offset
//	varint   frontier, or the least int64 for none
//	uvarint  number of ingestion partitions
//	per ingestion partition:
//	  byte     1 if its progress is known, otherwise 0 (then nothing follows)
//	  varint   watermark, ms
//	  uvarint  next place in the chain
//	         its origin: 16 bytes ingestion topic, varint base, varint leader epoch
//
// The next 16 bytes are the id of the topic of running counts. In version 3, these fields follow for each window:
//
//	varint   pane of the last final count in its topic
//	uvarint  length of its video's id, 0 for none, and its bytes
//
// Version 4 is version 3, whose Written may be empty, followed by the [Imports].
func (p *Position) Append(dst []byte) []byte {
	version := byte(positionVersion)
	if p.Written != ([len(likes.Windows)]LastFinal{}) {
		version = positionWrittenVersion
	}
	if p.Imports.Steps > 0 {
		version = positionImportsVersion
	}
	dst = append(dst, version)
	dst = p.Identity.append(dst)
	dst = binary.AppendVarint(dst, int64(p.Published))
	dst = appendBytes(dst, p.Cursor)
	dst = binary.AppendUvarint(dst, uint64(p.Replay))
	dst = binary.AppendVarint(dst, int64(p.At.Frontier))
	dst = binary.AppendUvarint(dst, uint64(len(p.At.Ingestion)))
	for _, m := range p.At.Ingestion {
		if !m.Known {
			dst = append(dst, 0)
			continue
		}
		dst = append(dst, 1)
		dst = binary.AppendVarint(dst, m.Watermark)
		dst = binary.AppendUvarint(dst, uint64(m.Next))
		dst = m.Origin.append(dst)
	}
	dst = append(dst, p.Running[:]...)
	if version >= positionWrittenVersion {
		for _, l := range p.Written {
			dst = binary.AppendVarint(dst, int64(l.Pane))
			dst = appendBytes(dst, l.Video)
		}
	}
	if version == positionImportsVersion {
		dst = p.Imports.append(dst)
	}
	return dst
}

// ParsePosition parses what [Position.Append] wrote. Trailing bytes are an
// error.
func ParsePosition(b []byte) (Position, error) {
	if isVersion1(b) {
		b = translatePosition(b)
	}
	r := reader{b: b}
	version := r.byte()
	if (version < positionVersion || version > positionImportsVersion) && r.err == nil {
		return Position{}, fmt.Errorf("parse position: version %d, this program supports 1 to %d: %w",
			version, positionImportsVersion, errCorrupt)
	}
	p := Position{
		Identity:  r.identity(),
		Published: likes.Pane(r.varint()),
		Cursor:    string(r.bytes(likes.MaxVideoID)),
		Replay:    r.offset(),
		At:        Progress{Frontier: likes.Pane(r.varint())},
	}
	n := r.uvarint()
	if n > maxIngestionPartitions {
		r.fail()
	}
	for i := uint64(0); i < n && r.err == nil; i++ {
		var m IngestionProgress
		switch r.byte() {
		case 0:
		case 1:
			m = IngestionProgress{Known: true, Watermark: r.varint(), Next: r.offset(), Origin: r.origin()}
		default:
			r.fail()
		}
		p.At.Ingestion = append(p.At.Ingestion, m)
	}
	r.copy(p.Running[:])
	if version >= positionWrittenVersion {
		for i := range p.Written {
			p.Written[i] = LastFinal{likes.Pane(r.varint()), string(r.bytes(likes.MaxVideoID))}
		}
		if version == positionImportsVersion {
			p.Imports = r.imports()
		} else if p.Written == ([len(likes.Windows)]LastFinal{}) {
			r.fail()
		}
	}
	if err := r.end(); err != nil {
		return Position{}, fmt.Errorf("parse position: %w", err)
	}
	return p, nil
}

func (i *Identity) append(dst []byte) []byte {
	dst = appendBytes(dst, i.Group)
	dst = binary.AppendUvarint(dst, uint64(i.Pane.Milliseconds()))
	dst = append(dst, i.From[:]...)
	return append(dst, i.To[:]...)
}

// maxGroup is the longest name of a group in a position, in bytes.
const maxGroup = math.MaxInt16 // Kafka's own bound on a string of its protocol

func (r *reader) identity() Identity {
	i := Identity{Group: string(r.bytes(maxGroup))}
	ms := r.uvarint()
	if ms == 0 || ms > math.MaxInt64/uint64(time.Millisecond) {
		r.fail()
		return Identity{}
	}
	i.Pane = time.Duration(ms) * time.Millisecond
	r.copy(i.From[:])
	r.copy(i.To[:])
	return i
}
