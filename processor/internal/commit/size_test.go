package commit

import (
	"math/rand/v2"
	"testing"
	"time"

	"distributed-counter/processor/internal/health"
)

// On a link of any speed, transactions reach a size at which they commit in good time. Until then, a few transactions
// may fail, but each failure happens at a smaller size than the previous failure.
func TestTransactionSizeFitsTheLink(t *testing.T) {
	for _, rate := range []int{20 << 10, 100 << 10, 1 << 20, 10 << 20, 1 << 30} { // bytes a second
		var s Sizer
		failedAt := 0
		var took time.Duration
		written := 0
		for range 30 {
			records := s.Records()
			bytes := records * typicalRecord
			took = time.Duration(bytes) * time.Second / time.Duration(rate)
			failed := took > health.CommitTimeout
			if failed && bytes >= failedAt && failedAt > 0 {
				t.Errorf("%d bytes/s: failed at %d bytes, and tried again with %d", rate, failedAt, bytes)
			}
			if failed {
				failedAt = bytes
			} else {
				written += bytes
			}
			s.Done(records, bytes, min(took, health.CommitTimeout), failed)
		}
		if took > slowTransaction {
			t.Errorf("%d bytes/s: a transaction takes %v in the end", rate, took)
		}
		if s.Bytes() < min(rate/8, MostTransaction) {
			t.Errorf("%d bytes/s: the limit has settled at only %d bytes", rate, s.Bytes())
		}
	}
}

// After a link was slow for a while, the limit grows back. Small
// transactions do not make the limit grow.
func TestTransactionSizeGrowsBackWithNeed(t *testing.T) {
	var s Sizer
	for range 20 {
		n := s.Records()
		s.Done(n, n*typicalRecord, health.CommitTimeout, true)
	}
	if s.Bytes() != LeastTransaction {
		t.Errorf("the limit is %d bytes after many failures, want %d", s.Bytes(), LeastTransaction)
	}
	s.Done(10, 10*typicalRecord, time.Millisecond, false)
	if s.Bytes() != LeastTransaction {
		t.Errorf("a small transaction raised the limit to %d bytes", s.Bytes())
	}
	for range 20 {
		n := s.Records()
		s.Done(n, n*typicalRecord, time.Millisecond, false)
	}
	if s.Bytes() != MostTransaction {
		t.Errorf("%d bytes after quick transactions, want %d", s.Bytes(), MostTransaction)
	}
}

// Even if the limit allows only a few records, a full transaction updates the average size of a record.
func TestTransactionSizeLearnsFromFewRecords(t *testing.T) {
	var s Sizer
	s.Done(99, 99*typicalRecord, health.CommitTimeout, false) // slow, as during the election of a partition's leader
	if n := s.Records(); n >= 100 {
		t.Fatalf("%d records are allowed, want fewer than 100 for this test", n)
	}
	for range 20 {
		n := s.Records()
		s.Done(n, n*typicalRecord/4, time.Millisecond, false)
	}
	if s.Bytes() != MostTransaction {
		t.Errorf("%d bytes after quick transactions, want %d", s.Bytes(), MostTransaction)
	}
}

// One pause must not leave the limit low for as long as the brokers stay busy.
func TestTransactionSizeGrowsBackUnderLoad(t *testing.T) {
	for overhead := 100 * time.Millisecond; overhead < 3500*time.Millisecond; overhead += 100 * time.Millisecond {
		for paused := 10; paused <= 5000; paused *= 2 {
			var s Sizer
			s.Done(paused, paused*typicalRecord, 9*time.Second, false)
			for range 60 {
				n := s.Records()
				s.Done(n, n*typicalRecord, overhead, false)
			}
			if s.Bytes() < firstTransaction/2 {
				t.Fatalf("every transaction takes %v, whatever its size, but the limit is %d bytes", overhead, s.Bytes())
			}
		}
	}
}

// A narrow link with jitter must not pass for a busy broker.
func TestTransactionSizeDoesNotGrowIntoTimeouts(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, rate := range []float64{4e3, 20e3, 100e3, 1e6} {
		s := Sizer{bytes: LeastTransaction}
		for range 1000 {
			n := s.Records()
			took := time.Duration(float64(n*typicalRecord) / rate * (0.7 + 0.6*r.Float64()) * float64(time.Second))
			if took > health.CommitTimeout*3/4 {
				t.Fatalf("%v bytes/s: a transaction of %d bytes takes %v", rate, s.Bytes(), took)
			}
			s.Done(n, n*typicalRecord, took, false)
		}
	}
}

func TestACrowdDoesNotShrinkTransactions(t *testing.T) {
	size := Sizer{TooMany: func() bool { return true }}
	before := size.Records()
	size.Done(before, size.Bytes(), 4*time.Second, false)
	if size.Records() != before {
		t.Errorf("a slow transaction has changed the limit from %d to %d records", before, size.Records())
	}
	size.Done(before, size.Bytes(), 10*time.Second, true)
	if size.Records() >= before {
		t.Error("a failed transaction has not lowered the limit")
	}
}

// A publication of 20 small records at a time must correct an average that large ones have left, or it stays so slow.
func TestSmallTransactionsCorrectTheAverage(t *testing.T) {
	var s Size
	s.Adapt(Ended{Records: 1000, Bytes: 400_000}, 0)
	for range 30 {
		s.Adapt(Ended{Records: 20, Bytes: 1000}, 0)
	}
	if got := s.Record(); got != 50 {
		t.Errorf("a record has %d bytes, want 50", got)
	}
}
