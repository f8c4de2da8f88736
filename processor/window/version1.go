package window

import (
	"encoding/binary"
	"math/bits"

	"distributed-counter/likes"
)

// Version 1 of each encoding is read, but never written. The functions in this file translate it
// to version 2, whose parser then checks the values. They return nil for malformed bytes, which
// every parser refuses.
//
// Version 1 has no unlikes and no origins. Its places in a chain are plain offsets in the ingestion
// topic, so a chain begins at the offset where counting began, which need not be 0.
//
// Converting the topics instead would need a command, a stopped fleet, and a journal against crashes.

// isVersion1 reports whether an encoded value has version 1.
func isVersion1(b []byte) bool { return len(b) > 0 && b[0] == 1 }

// origin1 is the origin of every place in version 1. See [Origin.In] for its zero topic.
var origin1 = Origin{Epoch: NoEpoch}

// translated returns dst, or nil unless all input was read without an error.
func (r *reader) translated(dst []byte) []byte {
	if r.end() != nil {
		return nil
	}
	return dst
}

// varints reads n varints, signed or not, and appends them to dst.
func (r *reader) varints(dst []byte, n int) []byte {
	for range n {
		dst = binary.AppendUvarint(dst, r.uvarint())
	}
	return dst
}

// likes1 reads a number of likes, which version 1 writes as a plain uvarint.
func (r *reader) likes1() Count {
	n := r.uvarint()
	if n > maxLikes {
		r.fail()
	}
	return Count{Likes: n}
}

// translateBatch translates a [Batch]. Version 1 lacks the id of the repartition topic and the
// origin, and has a number of likes in place of each count.
func translateBatch(b []byte) []byte {
	r := reader{b: b[1:]}
	last := r.bool()
	dst := appendBool(append(make([]byte, 0, len(b)+maxHead), batchVersion), last)
	dst = append(dst, make([]byte, len(TopicID{}))...)
	dst = r.varints(dst, 5) // from the pane length to the place where the commit ends
	if last {
		dst = origin1.append(r.varints(dst, 1))
	}
	for len(r.b) > 0 {
		dst = r.varints(dst, 1)
		for id := r.bytes(likes.MaxVideoID); len(id) != endOfPane; id = r.bytes(likes.MaxVideoID) {
			dst = r.likes1().Append(appendBytes(dst, id))
		}
		dst = append(dst, endOfPane)
	}
	return r.translated(dst)
}

// translateVideo translates a [Video]. Version 1 has a number of likes in place of the lifetime
// count, and two uvarints, likes and late likes, in place of each pane's count.
func translateVideo(b []byte) []byte {
	r := reader{b: b[1:]}
	dst := r.likes1().Append(append(make([]byte, 0, 2*len(b)), videoVersion))
	dst = r.varints(dst, 1)
	mask := r.uint16()
	dst = binary.LittleEndian.AppendUint16(dst, mask)
	for range bits.OnesCount16(mask) {
		c := r.likes1()
		c.Late = r.uvarint()
		dst = c.Append(dst)
	}
	return r.translated(dst)
}

// translatePosition translates a [Position]. Version 1 lacks the origins and the id of the topic
// of running counts. So a task that continues from it sends running counts of all videos.
func translatePosition(b []byte) []byte {
	r := reader{b: b[1:]}
	id := r.identity()
	dst := r.varints(id.append([]byte{positionVersion}), 1)
	dst = appendBytes(dst, r.bytes(likes.MaxVideoID))
	dst = r.varints(dst, 2) // the replay offset and the frontier
	n := r.uvarint()
	dst = binary.AppendUvarint(dst, n)
	for ; n > 0 && r.err == nil; n-- {
		known := r.bool()
		if dst = appendBool(dst, known); known {
			dst = origin1.append(r.varints(dst, 2))
		}
	}
	return r.translated(append(dst, make([]byte, len(TopicID{}))...))
}

// translateIngestionPosition translates an [IngestionPosition]. Version 1 has only the identity, the
// next offset, and the watermark with the byte before it. The identity's field To is the topic
// of positions, not the repartition topic.
func translateIngestionPosition(b []byte) []byte {
	r := reader{b: b[1:]}
	p := IngestionPosition{Identity: r.identity(), Next: r.offset(), Epoch: NoEpoch, Known: r.bool()}
	if p.Known {
		p.Watermark = r.varint()
		p.Newest = p.Watermark
	} else {
		// Without a watermark no batch was written, so the chain has yet to begin, at 0.
		p.First, p.Base = p.Next, -p.Next
	}
	return r.translated(p.Append(nil))
}
