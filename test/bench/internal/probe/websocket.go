package probe

import "encoding/binary"

// CutFrame splits off the first WebSocket frame of a server, and reports whether it is complete.
func CutFrame(b []byte) (payload, rest []byte, whole bool) {
	const short, medium = 125, 126
	if len(b) < 3 { // a whole frame has a header of at least two bytes, and no server sends an empty payload
		return nil, b, false
	}
	size, head := int(b[1]), 2
	if size == medium && len(b) >= 4 {
		size, head = int(binary.BigEndian.Uint16(b[2:])), 4
	} else if size > short {
		return nil, b, false // the header is incomplete; frames of 64 KiB or more do not occur
	}
	if len(b) < head+size {
		return nil, b, false
	}
	return b[head : head+size], b[head+size:], true
}
