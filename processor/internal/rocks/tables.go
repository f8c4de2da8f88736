//go:build cgo

package rocks

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"
)

// RocksDB verifies the checksum of a block before it parses the block, and returns an error
// if the checksum is wrong. There are two exceptions in a table (a file *.sst): the footer
// has no checksum, and the properties are parsed before their checksum is verified.
// Corruption there aborts the process: an assertion fails in the parser, or a corrupt length
// makes RocksDB request more memory than the machine has. So the code below checks the footer
// and the properties before RocksDB reads them. This description applies to RocksDB 7.8 and
// to the format that tableOptions selects, which is table format 5:
//
//	table    blocks footer
//	block    data; compression byte; checksum[4] of data and that byte
//	footer   checksum type; handle of the metaindex; handle of the index;
//	         zeros up to 41 bytes; version[4]; magic[8]
//	handle   uvarint offset; uvarint length, without the byte and the checksum
//	metaindex entries: uvarint shared, here 0; uvarint key length; uvarint
//	         value length; key; value, which is a handle; then 4 bytes for
//	         each entry, and 4 for their number
const (
	tableVersion  = 5
	tableMagic    = 0x88e241b785f4cff7
	checksumCRC   = 1
	checksumXX    = 3
	footerLength  = 53
	footerVersion = 41 // offset of the version
	blockTrailer  = 5
	propertiesKey = "rocksdb.properties"

	// sequenceKey is the end of the name of a property that only ingested tables have. The property's value, a
	// sequence number, follows the name. The table is written with the value 0. When RocksDB 7.8 ingests
	// the table, it overwrites the value, but does not update the checksum of the properties.
	sequenceKey    = "global_seqno"
	sequenceLength = 8

	// maxMetaBlock is the largest accepted size of the metaindex and of the properties.
	// In an intact table, each has a few thousand bytes at most.
	maxMetaBlock = 1 << 20
)

var errTable = errors.New("broken RocksDB table file")

// removeBrokenTables deletes those tables that RocksDB must not open, and describes their
// defects in its first result. removeBrokenTables does not report the store as damaged,
// because only RocksDB knows whether the store needs a table. A table that was still being
// written at a crash is not needed, and RocksDB itself would delete it. If a deleted table
// is needed, opening the store fails with an error about the missing table.
func removeBrokenTables(dir string) (broken, err error) {
	paths, err := filepath.Glob(filepath.Join(globQuote(dir), "*.sst"))
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		switch err := checkTableFile(path); {
		case errors.Is(err, errTable):
			broken = errors.Join(broken, fmt.Errorf("%s: %w", filepath.Base(path), err))
			if err := os.Remove(path); err != nil {
				return broken, err
			}
		case err != nil:
			return broken, err
		}
	}
	return broken, nil
}

func checkTableFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return checkTable(f, info.Size())
}

// checkTable returns an error that wraps errTable if RocksDB must not open
// the table. If the file cannot be read, it returns the read error.
func checkTable(file io.ReaderAt, size int64) error {
	t := table{file: file, blocks: size - footerLength}
	if t.blocks < 0 {
		return fmt.Errorf("%w: it has only %d bytes", errTable, size)
	}
	footer, err := t.read(t.blocks, footerLength)
	if err != nil {
		return err
	}
	version := binary.LittleEndian.Uint32(footer[footerVersion:])
	magic := binary.LittleEndian.Uint64(footer[footerVersion+4:])
	if t.checksum = footer[0]; t.checksum != checksumCRC && t.checksum != checksumXX ||
		version != tableVersion || magic != tableMagic {
		return fmt.Errorf("%w: wrong checksum type %d, version %d or magic %x", errTable, footer[0], version, magic)
	}
	metaindex, handles, ok := t.cutHandle(footer[1:footerVersion])
	if !ok || metaindex.length > maxMetaBlock {
		return fmt.Errorf("%w: malformed footer %x", errTable, footer)
	}
	if _, handles, ok = t.cutHandle(handles); !ok || len(bytes.TrimLeft(handles, "\x00")) > 0 {
		return fmt.Errorf("%w: malformed footer %x", errTable, footer)
	}
	meta, err := t.block(metaindex)
	if err != nil {
		return fmt.Errorf("metaindex: %w", err)
	}
	properties, ok := t.find(meta, propertiesKey)
	if !ok || properties.length > maxMetaBlock {
		return fmt.Errorf("%w: the metaindex %x has no valid entry for the properties", errTable, meta)
	}
	if _, err := t.block(properties); err != nil {
		return fmt.Errorf("properties: %w", err)
	}
	return nil
}

// table is a file that consists of blocks and a footer. The field blocks is the
// size of all blocks in bytes, which is also the offset of the footer.
type table struct {
	file     io.ReaderAt
	blocks   int64
	checksum byte // its type
}

type handle struct{ offset, length int64 }

// cutHandle cuts a handle off the front. It returns false if the handle is
// malformed, or points beyond the table's blocks.
func (t *table) cutHandle(b []byte) (h handle, rest []byte, ok bool) {
	offset, n := binary.Uvarint(b)
	if n <= 0 {
		return handle{}, nil, false
	}
	length, m := binary.Uvarint(b[n:])
	if m <= 0 || offset > uint64(t.blocks) || length > uint64(t.blocks) ||
		offset+length+blockTrailer > uint64(t.blocks) {
		return handle{}, nil, false
	}
	return handle{int64(offset), int64(length)}, b[n+m:], true
}

// block reads a block and verifies its checksum. The checksum does not cover the value of [sequenceKey].
func (t *table) block(h handle) ([]byte, error) {
	b, err := t.read(h.offset, h.length+blockTrailer)
	if err != nil {
		return nil, err
	}
	if _, after, _ := bytes.Cut(b[:h.length], []byte(sequenceKey)); len(after) >= sequenceLength {
		clear(after[:sequenceLength]) // RocksDB itself compares this number with its manifest
	}
	got, want := blockChecksum(b[:h.length+1]), binary.LittleEndian.Uint32(b[h.length+1:])
	if t.checksum == checksumXX {
		got = uint32(xxhash.Sum64(b[:h.length+1]))
	}
	if got != want {
		return nil, fmt.Errorf("%w: the block at %d has the checksum %x, expected %x", errTable, h.offset, got, want)
	}
	return b[:h.length], nil
}

// blockChecksum returns the masked CRC-32C that follows the data of a block and
// its compression byte.
func blockChecksum(b []byte) uint32 {
	sum := crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli))
	return (sum>>15 | sum<<17) + 0xa282ead8
}

func (t *table) read(offset, length int64) ([]byte, error) {
	b := make([]byte, length)
	_, err := t.file.ReadAt(b, offset)
	if errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%w: it ends before byte %d", errTable, offset+length)
	}
	return b, err
}

// find looks a key up in the metaindex.
func (t *table) find(meta []byte, key string) (handle, bool) {
	for len(meta) > 0 {
		if meta[0] != 0 { // the end of the entries
			return handle{}, false
		}
		keyLength, n := binary.Uvarint(meta[1:])
		if n <= 0 {
			return handle{}, false
		}
		rest := meta[1+n:]
		valueLength, n := binary.Uvarint(rest)
		if n <= 0 || keyLength > uint64(len(rest)) || valueLength > uint64(len(rest)) ||
			keyLength+valueLength > uint64(len(rest)-n) {
			return handle{}, false
		}
		rest = rest[n:]
		if string(rest[:keyLength]) == key {
			h, _, ok := t.cutHandle(rest[keyLength : keyLength+valueLength])
			return h, ok
		}
		meta = rest[keyLength+valueLength:]
	}
	return handle{}, false
}

// globQuote returns the pattern that matches only this path.
func globQuote(path string) string {
	quoted := make([]byte, 0, len(path))
	for i := range len(path) {
		if bytes.IndexByte([]byte(`*?[\`), path[i]) >= 0 {
			quoted = append(quoted, '\\')
		}
		quoted = append(quoted, path[i])
	}
	return string(quoted)
}
