package commit

import (
	"cmp"
	"time"
)

// Size limits how much a task writes in one transaction. It adapts the limit to the
// speed of the network and to the brokers' quotas, so that transactions commit in good time. A
// transaction that takes too long fails, and would fail forever if it were tried
// again unchanged.
type Size struct {
	Most int // upper bound of the limit; 0 means MostTransaction
	// TooMany reports whether transactions are slow because of their number. Only a failure then makes them smaller.
	// It may be nil.
	TooMany func() bool

	bytes  int     // the limit; 0 until a transaction has ended
	record float64 // the average size of a record, in bytes; 0 until a record was sent
}

// The first three constants are the initial, lowest and highest limit on the total size of a transaction's keys and
// values, in bytes. If a transaction takes longer than slowTransaction, the limit is lowered. If a transaction reaches
// at least half of the limit and takes less than quickTransaction, the limit doubles.
// [Size.afterCommit] has the exceptions for busy brokers.
const (
	firstTransaction = 1 << 20
	LeastTransaction = 16 << 10
	MostTransaction  = 32 << 20

	quickTransaction = 500 * time.Millisecond
	slowTransaction  = 2 * time.Second
)

// typicalRecord is the approximate size of one record in a publication, in bytes.
const typicalRecord = 200

// Ended describes a transaction that has committed or failed.
type Ended struct {
	Records, Bytes int
	Took           time.Duration
	Failed         bool
}

// Smallest reports whether the lowest limit allows a transaction of that size. One may exceed its limit a little.
func Smallest(bytes int) bool { return bytes <= LeastTransaction*9/8 }

// Bytes returns the limit.
func (s *Size) Bytes() int { return cmp.Or(s.bytes, min(firstTransaction, s.most())) }

// Record returns the average size of recent records, in bytes.
func (s *Size) Record() int { return max(int(cmp.Or(s.record, typicalRecord)), 1) }

// Records returns how many average records the next transaction may have.
func (s *Size) Records() int { return max(s.Bytes()/s.Record(), 1) }

// Plannable is like [Size.Records], for a task that takes as much memory to plan a small record as a typical one.
func (s *Size) Plannable() int { return min(s.Records(), max(s.most()/typicalRecord, 1)) }

func (s *Size) most() int { return cmp.Or(s.Most, MostTransaction) }

// Adapt changes the limit after a transaction. The overhead is [Overhead.Most], after it has seen the transaction.
// If a transaction that is larger than LeastTransaction fails for any reason, the limit is lowered.
func (s *Size) Adapt(t Ended, overhead time.Duration) {
	// The average is over about 100 records, or over a full transaction. Small transactions count too: if it is too
	// high, it may itself keep them small.
	if earlier := max(min(100, s.Records())-t.Records, 0); t.Records > 0 {
		s.record = (float64(earlier)*cmp.Or(s.record, typicalRecord) + float64(t.Bytes)) / float64(earlier+t.Records)
	}
	limit := s.Bytes()
	if !t.Failed {
		limit = s.afterCommit(t, overhead)
	} else if t.Bytes > LeastTransaction {
		limit = min(limit, t.Bytes) / 4
	}
	s.bytes = min(max(limit, LeastTransaction), s.most())
}

// afterCommit returns the limit that follows a committed transaction.
func (s *Size) afterCommit(t Ended, overhead time.Duration) int {
	limit := s.Bytes()
	// If even the smallest transactions are slow, the brokers are busy, and more of them would make that worse.
	slow := min(max(slowTransaction, overhead*3/2), 2*slowTransaction)
	switch {
	case t.Took >= slow:
		if !Smallest(t.Bytes) && (s.TooMany == nil || !s.TooMany()) {
			return int(int64(min(limit, t.Bytes)) * int64(slow/2) / int64(t.Took))
		}
	case t.Bytes < limit/2: // the limit was not in the way
	case t.Took < quickTransaction:
		return 2 * limit
	case limit < firstTransaction: // one pause must not keep the limit low for as long as the brokers are busy
		return int(float64(limit) * min(1.25, float64(slow)/float64(t.Took)))
	}
	return limit
}
