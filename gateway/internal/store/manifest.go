package store

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"math/bits"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// A manifest is a log in LevelDB's format: blocks of chunks, each of which has a checksum, a length, a type and its
// part of a record.
const (
	blockBytes  = 32 << 10
	headerBytes = 4 + 2 + 1
	wholeChunk  = 1 // the type of a chunk that has a whole record
	firstChunk  = 2 // the type of one that begins a longer record
	sectorBytes = 512
)

// checkManifest returns an error if the database's manifest is damaged. Pebble takes any invalid record for the end of
// the manifest, as after a crash, and deletes the tables that the later ones name.
func (s *Store) checkManifest() error {
	found, err := pebble.Peek(s.database(), s.cfg.fs)
	if err != nil || !found.Exists {
		return err
	}
	file, err := s.cfg.fs.Open(found.ManifestFilename)
	if err != nil {
		return err
	}
	defer file.Close()
	log, err := io.ReadAll(file)
	if err != nil {
		return err
	}
	for at := 0; at+headerBytes <= len(log); {
		end, valid := chunkAt(log, at)
		switch left := blockBytes - at%blockBytes; {
		case left < headerBytes:
			at += left
		case valid:
			at = end
		case isTorn(log, at, end):
			return nil
		default:
			return fmt.Errorf("%w: %s is damaged at byte %d", pebble.ErrCorruption, found.ManifestFilename, at)
		}
	}
	return nil
}

// chunkAt returns where a chunk says that it ends, and whether its checksum is right.
func chunkAt(log []byte, at int) (end int, valid bool) {
	end = at + headerBytes + int(binary.LittleEndian.Uint16(log[at+4:]))
	return end, end <= len(log) && hasChecksum(log[at:end])
}

func hasChecksum(chunk []byte) bool {
	sum := crc32.Checksum(chunk[headerBytes-1:], crc32.MakeTable(crc32.Castagnoli))
	return binary.LittleEndian.Uint32(chunk) == bits.RotateLeft32(sum, -15)+0xa282ead8
}

// isTorn reports whether a crash explains an invalid chunk. Pebble syncs each record before it writes the next, so a
// crash tears only the last. It leaves that record too short, or with a sector of zeros.
func isTorn(log []byte, at, end int) bool {
	for next := at + 1; next+headerBytes <= len(log); next++ {
		if kind := log[next+headerBytes-1]; kind == wholeChunk || kind == firstChunk {
			if _, valid := chunkAt(log, next); valid {
				return false
			}
		}
	}
	if end > len(log) {
		return !hasChecksum(log[at:]) // otherwise the chunk is all there, and its length is damaged
	}
	for from := at; from < end; {
		to := min(from+sectorBytes-from%sectorBytes, len(log))
		if slices.Max(log[from:to]) == 0 {
			return true
		}
		from = to
	}
	return false
}
