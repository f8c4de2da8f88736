package trace

import "encoding/binary"

// Sampler decides which traces are recorded. All programs should use equal Samplers. If one
// program skips a trace that the other programs record, that trace has a gap.
type Sampler struct {
	// Share is the share of traces that are recorded, from 0 to 1. Whether a trace is recorded
	// depends on its id only, so that all programs record the same traces.
	Share float64
	// FollowParent leaves the decision to the sender of a request, if the request has a trace context.
	FollowParent bool
}

// records reports whether a trace is recorded. The argument sent is true if the trace context came
// with a request or a Kafka record. In that case, the argument sampled is true if the sender records the trace.
func (s Sampler) records(c Context, sent, sampled bool) bool {
	if sent && s.FollowParent {
		return sampled
	}
	// OpenTelemetry's own libraries decide in the same way, so they record the same traces.
	const ids = 1 << 63
	return s.Share >= 1 || binary.BigEndian.Uint64(c.trace[8:])>>1 < uint64(s.Share*ids)
}
