package broker

import (
	"bytes"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// packedBytes limits the uncompressed size of a batch that is made by joining smaller batches.
const packedBytes = 256 << 10

var compressor = sync.OnceValues(func() (kgo.Compressor, error) {
	return kgo.DefaultCompressor(kgo.ZstdCompression())
})

// pack rewrites a segment as fewer, compressed batches. The records keep their offsets,
// timestamps and leader epochs. pack reports whether the new segment is smaller than the old one.
//
// Packing is needed because the API writes a separate batch for almost every like. kfake keeps
// 72 bytes in memory for each batch, and reads all files at each start. Without packing, the
// batches of one day would take gigabytes.
func pack(r *replacement) (worth bool, err error) {
	zstd, err := compressor()
	if err != nil {
		return false, err
	}
	old := r.old[0]
	err = appendSegment(old.root, r.path, func(write func(*batch) error) error {
		p := packer{zstd: zstd, out: write}
		end, err := old.scan(0, func(b *batch, _ int64) error { return p.add(b) })
		if err != nil {
			return err
		}
		if end < old.size {
			return old.damaged(end)
		}
		return p.flush()
	})
	if err != nil {
		return false, err
	}
	info, err := old.root.Stat(r.path)
	if err != nil {
		return false, err
	}
	return info.Size() < old.size, nil
}

// packer joins successive batches that belong to no transaction, and compresses every
// batch. The batches of VIEWER's transactions stay apart, because the audit needs their markers.
type packer struct {
	zstd       kgo.Compressor
	out        func(*batch) error
	joined     batch
	records    []record
	compressed bytes.Buffer
}

func (p *packer) add(b *batch) error {
	p.records = p.records[:0]
	plain := b.Attributes == 0 && b.each(func(r record) { p.records = append(p.records, r) }) == nil &&
		len(p.records) == int(b.LastOffsetDelta)+1
	follows := b.FirstOffset == p.joined.End() && b.PartitionLeaderEpoch == p.joined.PartitionLeaderEpoch
	if !plain || !follows || len(p.joined.Records)+len(b.Records) > packedBytes {
		if err := p.flush(); err != nil {
			return err
		}
	}
	if !plain {
		return p.write(*b)
	}
	if p.joined.NumRecords == 0 {
		space := p.joined.Records[:0]
		p.joined = plainBatch(b.FirstOffset, b.PartitionLeaderEpoch)
		p.joined.Records = space
	}
	for _, r := range p.records {
		p.joined.add(r)
	}
	p.joined.LastOffsetDelta = int32(b.End() - 1 - p.joined.FirstOffset)
	return nil
}

func (p *packer) flush() error {
	if p.joined.NumRecords == 0 {
		return nil
	}
	err := p.write(p.joined)
	p.joined.NumRecords, p.joined.Records = 0, p.joined.Records[:0]
	return err
}

func (p *packer) write(b batch) error {
	b.compress(p.zstd, &p.compressed)
	return p.out(&b)
}
