// Package importid encodes and parses the ids of imports. COUNT's positions keep a receipt for each import, so commands
// also use imports to store small facts, which processors keep without understanding them.
//
// An id has 16 bytes. The numbers in parentheses are lengths, and all numbers are big-endian:
//
//	kind         bytes
//	Totals       the beginning of the hash of a file's content (16)
//	Correction   random (12) | "\xffcor"
//	Merge        videos (3) | serial (3) | likes, signed (7) | "\xffmg"
//	SharesKnown  "shares known" | "\xfftag"
//	Fleet        "f" | name (6) | source (5) | "\xfftag"
//	Pairs        "p" | name (6) | source (5) | "\xfftag"
//	Journal      "jn1" | state (1) | serial (8) | "\xfftag"
//
// Processors know only the [window.Purpose], by which a Merge is an import of totals. A new fact is a tag that begins
// like none of these, so not with "f" or "p". A hash can end like another kind, which one file in 16 million does.
//
// A Merge of no likes is a merge's lock. Until the merge ends, the field Through of its receipt has the
// two videos' ids with a tab between them. If they are too long for that, each has a lock of its own.
package importid

import (
	"bytes"
	"encoding/binary"
	"slices"

	"distributed-counter/processor/window"
)

// Kind says what an import stands for.
type Kind int

// The kinds of imports.
const (
	Totals      Kind = iota // adds the totals of a file, once
	Correction              // changes totals that were read at one moment
	Merge                   // moves likes from one video to another, or is the lock of a merge
	SharesKnown             // states that the viewers' shares include the pairs that are older than the shares
	Fleet                   // states that the fleet has the likes of another: see package parcels
	Pairs                   // states that the fleet has got an export of another's pairs
	Journal                 // states what a restore or repair has done: see package parcels
	UnknownTag              // states a fact of a later release
)

// ID is what the id of an import says. Each kind uses only the fields that name it.
type ID struct {
	Kind Kind

	Hash   [16]byte // Totals
	Opaque [12]byte // Correction, UnknownTag

	Videos [3]byte // Merge: the beginning of the SHA-256 of the two ids with a tab between them
	Likes  int64   // Merge

	Name   [6]byte // Fleet, Pairs: the beginning of the id of one of the other fleet's topics
	Source [5]byte // Fleet, Pairs: the beginning of the hash of the file that has brought the likes, or zero

	State  byte   // Journal
	Serial uint64 // Journal: the greatest is the newest; Merge: its last three bytes tell equal merges apart
}

const (
	mergeSuffix   = "\xffmg"
	sharesKnown   = "shares known"
	fleetPrefix   = "f"
	pairsPrefix   = "p"
	journalPrefix = "jn1"
)

// Encode returns the id as positions and parcels have it.
func (id ID) Encode() window.ImportID {
	switch id.Kind {
	case Totals:
		return id.Hash
	case Correction:
		return window.Corrects.ID(id.Opaque)
	case Merge:
		serial := lastBytes(3, id.Serial)
		likes := lastBytes(7, uint64(id.Likes))
		return window.ImportID(slices.Concat(id.Videos[:], serial, likes, []byte(mergeSuffix)))
	case SharesKnown:
		return tag([]byte(sharesKnown))
	case Fleet:
		return tag([]byte(fleetPrefix), id.Name[:], id.Source[:])
	case Pairs:
		return tag([]byte(pairsPrefix), id.Name[:], id.Source[:])
	case Journal:
		return tag([]byte(journalPrefix), []byte{id.State}, lastBytes(8, id.Serial))
	default:
		return tag(id.Opaque[:])
	}
}

func lastBytes(size int, n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n)[8-size:] }

func tag(parts ...[]byte) window.ImportID { return window.Tags.ID([12]byte(slices.Concat(parts...))) }

// Parse returns what an id says. Any 16 bytes are a valid id.
func Parse(id window.ImportID) ID {
	switch {
	case id.Purpose() == window.Tags:
		return parseTag(id[:12])
	case id.Purpose() == window.Corrects:
		return ID{Kind: Correction, Opaque: [12]byte(id[:])}
	case bytes.HasSuffix(id[:], []byte(mergeSuffix)):
		// Each number is read with one byte too many, which the shift drops.
		serial := binary.BigEndian.Uint32(id[3:]) >> 8
		likes := int64(binary.BigEndian.Uint64(id[6:])) >> 8
		return ID{Kind: Merge, Videos: [3]byte(id[:]), Serial: uint64(serial), Likes: likes}
	}
	return ID{Kind: Totals, Hash: id}
}

func parseTag(name []byte) ID {
	if string(name) == sharesKnown {
		return ID{Kind: SharesKnown}
	}
	if rest, ok := bytes.CutPrefix(name, []byte(fleetPrefix)); ok {
		return ID{Kind: Fleet, Name: [6]byte(rest), Source: [5]byte(rest[6:])}
	}
	if rest, ok := bytes.CutPrefix(name, []byte(pairsPrefix)); ok {
		return ID{Kind: Pairs, Name: [6]byte(rest), Source: [5]byte(rest[6:])}
	}
	if rest, ok := bytes.CutPrefix(name, []byte(journalPrefix)); ok {
		return ID{Kind: Journal, State: rest[0], Serial: binary.BigEndian.Uint64(rest[1:])}
	}
	return ID{Kind: UnknownTag, Opaque: [12]byte(name)}
}

// OfFile returns the id of the import of a file's totals.
func OfFile(digest [32]byte) window.ImportID {
	return ID{Kind: Totals, Hash: [16]byte(digest[:])}.Encode()
}
