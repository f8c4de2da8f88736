package pipeline

import (
	"testing"
	"time"
)

// On a link of any speed, transactions reach a size at which they commit in good time. Until then, a few transactions
// may fail, but each failure happens at a smaller size than the previous failure.
func TestTransactionSizeFitsTheLink(t *testing.T) {
	for _, rate := range []int{20 << 10, 100 << 10, 1 << 20, 10 << 20, 1 << 30} { // bytes a second
		var s transactionSize
		failedAt := 0
		var took time.Duration
		written := 0
		for range 30 {
			records := s.records()
			bytes := records * typicalRecord
			took = time.Duration(bytes) * time.Second / time.Duration(rate)
			failed := took > commitTimeout
			if failed && bytes >= failedAt && failedAt > 0 {
				t.Errorf("%d bytes/s: failed at %d bytes, and tried again with %d", rate, failedAt, bytes)
			}
			if failed {
				failedAt = bytes
			} else {
				written += bytes
			}
			s.done(records, bytes, min(took, commitTimeout), failed)
		}
		if took > slowTransaction {
			t.Errorf("%d bytes/s: a transaction takes %v in the end", rate, took)
		}
		if s.bytes < min(rate/8, mostTransaction) {
			t.Errorf("%d bytes/s: the limit has settled at only %d bytes", rate, s.bytes)
		}
	}
}

// After a link was slow for a while, the limit grows back. Small
// transactions do not make the limit grow.
func TestTransactionSizeGrowsBackWithNeed(t *testing.T) {
	var s transactionSize
	for range 20 {
		n := s.records()
		s.done(n, n*typicalRecord, commitTimeout, true)
	}
	if s.bytes != leastTransaction {
		t.Errorf("the limit is %d bytes after many failures, want %d", s.bytes, leastTransaction)
	}
	s.done(10, 10*typicalRecord, time.Millisecond, false)
	if s.bytes != leastTransaction {
		t.Errorf("a small transaction raised the limit to %d bytes", s.bytes)
	}
	for range 20 {
		n := s.records()
		s.done(n, n*typicalRecord, time.Millisecond, false)
	}
	if s.bytes != mostTransaction {
		t.Errorf("%d bytes after quick transactions, want %d", s.bytes, mostTransaction)
	}
}

// Even if the limit allows only a few records, a full transaction updates the average size of a record.
func TestTransactionSizeLearnsFromFewRecords(t *testing.T) {
	var s transactionSize
	s.done(10, 10*typicalRecord, commitTimeout, false) // slow, as during the election of a partition's leader
	if n := s.records(); n >= 100 {
		t.Fatalf("%d records are allowed, want fewer than 100 for this test", n)
	}
	for range 20 {
		n := s.records()
		s.done(n, n*typicalRecord/4, time.Millisecond, false)
	}
	if s.bytes != mostTransaction {
		t.Errorf("%d bytes after quick transactions, want %d", s.bytes, mostTransaction)
	}
}
