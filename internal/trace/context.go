package trace

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"
)

// These headers carry a trace from one program to the next, in requests and in
// Kafka records. StateHeader holds data of other tracing systems, and is passed on unchanged.
const (
	Header      = "traceparent"
	StateHeader = "tracestate"
)

// Context identifies a point in a recorded trace. It holds the id of the trace, and the id of the span
// that will be the parent of the next span.
type Context struct {
	trace [16]byte
	span  [8]byte // zero in a new trace, which has no span yet
}

// String returns the context as the value of the header [Header].
func (c Context) String() string { return fmt.Sprintf("00-%x-%x-01", c.trace, c.span) }

// sampledFlag is the bit in the header's last field that marks a trace as recorded.
const sampledFlag = 1

// parse parses the value of the header [Header], of any version. It reports whether the trace is
// recorded by the sender, and whether the value is well-formed.
func parse(text string) (c Context, sampled, ok bool) {
	const length = len("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
	if len(text) < length || text[2] != '-' || text[35] != '-' || text[52] != '-' {
		return Context{}, false, false
	}
	// Later versions may add something after another dash.
	if text[:2] == "ff" || len(text) > length && (text[:2] == "00" || text[length] != '-') {
		return Context{}, false, false
	}
	var version, flags [1]byte
	for _, part := range []struct {
		dst  []byte
		text string
	}{{version[:], text[:2]}, {c.trace[:], text[3:35]}, {c.span[:], text[36:52]}, {flags[:], text[53:length]}} {
		if _, err := hex.Decode(part.dst, []byte(part.text)); err != nil || strings.ToLower(part.text) != part.text {
			return Context{}, false, false
		}
	}
	if c.trace == [16]byte{} || c.span == [8]byte{} {
		return Context{}, false, false
	}
	return c, flags[0]&sampledFlag != 0, true
}

// newTrace returns the context of a new trace.
func newTrace() (c Context) {
	binary.BigEndian.PutUint64(c.trace[:8], rand.Uint64())
	binary.BigEndian.PutUint64(c.trace[8:], rand.Uint64()|1) // zero is not an id
	return c
}

// next returns the context of a new span in the same trace.
func (c Context) next() Context {
	binary.BigEndian.PutUint64(c.span[:], rand.Uint64()|1)
	return c
}
