package commit

import "time"

// smallRise is by how much an overhead may rise without a second measurement.
const smallRise = 5 * time.Millisecond

// Overhead estimates the fixed cost of a transaction: the time that even the smallest one takes, because the brokers
// are far away or busy. All limits on size need it, because a smaller transaction saves only the time beyond it.
//
// A small transaction may have waited for the bytes of other tasks. If that passed for overhead, the tasks would make
// each other's transactions ever larger. So a rise counts only once a second measurement has confirmed it.
type Overhead struct {
	estimate time.Duration
	doubted  time.Duration // a higher measurement that is not confirmed yet, or 0
}

// Estimate returns the overhead. It is 0 before the first measurement.
func (o *Overhead) Estimate() time.Duration { return o.estimate }

// Most returns the overhead as if a rise that is in doubt were confirmed.
func (o *Overhead) Most() time.Duration { return max(o.estimate, o.doubted) }

// InDoubt reports whether a rise waits for its second measurement.
func (o *Overhead) InDoubt() bool { return o.doubted > 0 }

// Observe notes a committed transaction. Only one that is as small as the task makes them is a measurement. A larger
// one can merely show that the estimate is far too high.
func (o *Overhead) Observe(took time.Duration, smallest bool) {
	switch {
	case !smallest:
		if took < o.estimate/2 {
			o.estimate = took
		}
	case o.InDoubt():
		*o = Overhead{estimate: min(took, o.doubted)}
	case took > o.estimate+smallRise:
		o.doubted = took
	default:
		o.estimate = took
	}
}

// Sizer is a [Size] with its [Overhead], for a task that sends no probes.
type Sizer struct {
	Size
	overhead Overhead
}

// Done notes how long a transaction took, or that it failed.
func (s *Sizer) Done(records, bytes int, took time.Duration, failed bool) {
	if !failed {
		s.overhead.Observe(took, Smallest(bytes))
	}
	s.Adapt(Ended{Records: records, Bytes: bytes, Took: took, Failed: failed}, s.overhead.Most())
}
