package broker

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/internal/kafka/recordbatch"
)

// partition describes the folder of a partition at the moment when the folder was listed.
type partition struct {
	root     *os.Root
	topic    *topic
	number   int32
	dir      string    // within root
	segments []segment // sorted by offset
	start    int64     // the records below this offset are deleted; only kfake knows it, so it is 0 after a listing
}

// segment is a file of batches. Each segment has an index file in the same folder, with one entry per batch.
type segment struct {
	root     *os.Root
	path     string // within root
	base     int64  // no batch in the segment has a lower offset
	size     int64
	modified time.Time
}

const (
	partitionsDir = "partitions"
	segmentSuffix = ".dat"
	indexSuffix   = ".idx"
	// bufferBytes is the size of the buffers for reading and writing segments.
	bufferBytes = 256 << 10
)

func indexOf(segment string) string { return strings.TrimSuffix(segment, segmentSuffix) + indexSuffix }

func partitionDir(dir, topic string, number int32) string {
	return filepath.Join(dir, partitionsDir, fmt.Sprintf("%s-%d", url.PathEscape(topic), number))
}

// durableFiles returns the files of a folder that a start after a power cut needs, by name. A start rebuilds indexes,
// and does without snapshots. The decision is synced when it is written.
func durableFiles(dir string) (map[string]fs.FileInfo, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, unlessMissing(err)
	}
	files := make(map[string]fs.FileInfo)
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || strings.HasSuffix(name, indexSuffix) || name == snapshotFile || name == decisionFile {
			continue
		}
		if info, err := e.Info(); err == nil {
			files[name] = info
		} else if unlessMissing(err) != nil {
			return nil, err
		}
	}
	return files, nil
}

// readPartitions lists the partitions of all topics. kfake may run meanwhile.
func readPartitions(root *os.Root) ([]*partition, error) {
	topics, err := readTopics(root)
	if err != nil {
		return nil, err
	}
	var all []*partition
	for _, t := range topics {
		for n := range t.Partitions {
			p := &partition{root: root, topic: t, number: n, dir: partitionDir("", t.Name, n)}
			if err := p.list(); err != nil {
				return nil, err
			}
			all = append(all, p)
		}
	}
	return all, nil
}

func (p *partition) list() error {
	entries, err := fs.ReadDir(p.root.FS(), p.dir)
	if err != nil {
		return unlessMissing(err) // the folder does not exist until kfake writes the first record
	}
	for _, e := range entries {
		name, found := strings.CutSuffix(e.Name(), segmentSuffix)
		base, err := strconv.ParseInt(name, 10, 64)
		if !found || err != nil {
			continue
		}
		path := filepath.Join(p.dir, e.Name())
		info, err := p.root.Stat(path)
		if err == nil {
			p.segments = append(p.segments, segment{p.root, path, base, info.Size(), info.ModTime()})
		} else if unlessMissing(err) != nil {
			return err
		}
	}
	slices.SortFunc(p.segments, func(a, b segment) int { return cmp.Compare(a.base, b.base) })
	return nil
}

func (p *partition) size() (size int64) {
	for _, s := range p.segments {
		size += s.size
	}
	return size
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (s segment) remove() error {
	return errors.Join(unlessMissing(s.root.Remove(indexOf(s.path))), s.root.Remove(s.path))
}

// scan reads the file from the given position up to s.size, and calls f with each batch
// and its position. The batch is valid only during the call. scan stops before the first
// batch that is incomplete or damaged, and returns the position at which it stopped.
func (s segment) scan(at int64, f func(b *batch, at int64) error) (int64, error) {
	file, err := s.root.Open(s.path)
	if err != nil {
		return at, err
	}
	defer file.Close()
	in := bufio.NewReaderSize(io.NewSectionReader(file, at, s.size-at), bufferBytes)
	var raw []byte
	var b batch
	for s.size-at >= recordbatch.HeaderBytes {
		head, err := in.Peek(recordbatch.HeaderBytes)
		if err != nil {
			return at, fmt.Errorf("read %s: %w", s.path, err)
		}
		size := recordbatch.Size(head)
		if size < recordbatch.HeaderBytes || size > s.size-at {
			break
		}
		raw = slices.Grow(raw[:0], int(size))[:size]
		if _, err := io.ReadFull(in, raw); err != nil {
			return at, fmt.Errorf("read %s: %w", s.path, err)
		}
		if !b.Parse(raw) {
			break
		}
		if err := f(&b, at); err != nil {
			return at, err
		}
		at += size
	}
	return at, nil
}

// appendIndex appends the entry of a batch to an index. An entry holds a version, a checksum,
// the leader epoch, a timestamp, and a flag that is set if the batch is part of a transaction.
// The timestamp is left at zero, because kfake recomputes it.
func appendIndex(index []byte, b *batch) []byte {
	var entry [15]byte
	entry[0] = formatVersion
	binary.LittleEndian.PutUint32(entry[2:], uint32(b.PartitionLeaderEpoch))
	if b.inTransaction() {
		entry[14] = 1
	}
	index = append(index, entry[:]...)
	added := index[len(index)-len(entry):]
	added[1] = byte(crc32.Checksum(added[2:], castagnoli))
	return index
}

// appendSegment appends batches to a segment and its index. The callback fill supplies the batches:
// it is given a function, and calls that function once for each batch. appendSegment creates the
// files if necessary, and syncs the segment to disk.
func appendSegment(root *os.Root, path string, fill func(write func(*batch) error) error) error {
	file, err := root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	out := bufio.NewWriterSize(file, bufferBytes)
	var raw, index []byte
	err = fill(func(b *batch) error {
		raw, index = b.encode(raw[:0]), appendIndex(index, b)
		_, err := out.Write(raw)
		return err
	})
	if err != nil {
		return err
	}
	return errors.Join(out.Flush(), file.Sync(), appendFile(root, indexOf(path), index))
}

func appendFile(root *os.Root, path string, data []byte) error {
	file, err := root.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

func truncate(root *os.Root, path string, size int64) error {
	file, err := root.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(file.Truncate(size), file.Close())
}
