package pipeline

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// transactionSize limits how much a task writes in one transaction. It adapts the limit to the
// speed of the network and to the brokers' quotas, so that transactions commit in good time. A
// transaction that takes too long fails, and would fail forever if it were tried
// again unchanged.
type transactionSize struct {
	most   int // upper bound of the limit; 0 means mostTransaction
	bytes  int // the limit, in bytes; 0 until the first use
	record int // average size of a record, in bytes
}

// The first three constants are the initial, lowest and highest limit on the total size of a transaction's keys and
// values, in bytes. If a transaction takes longer than slowTransaction, the limit is lowered. If a transaction reaches
// at least half of the limit and takes less than quickTransaction, the limit doubles.
const (
	firstTransaction = 1 << 20
	leastTransaction = 16 << 10
	mostTransaction  = 32 << 20

	quickTransaction = 500 * time.Millisecond
	slowTransaction  = 2 * time.Second
)

// typicalRecord is the approximate size of one record in a publication, in bytes.
const typicalRecord = 200

// records returns how many records the next transaction may have, assuming
// that they are as large as recent records were on average.
func (s *transactionSize) records() int {
	if s.bytes == 0 {
		s.bytes, s.record = min(firstTransaction, cmp.Or(s.most, mostTransaction)), typicalRecord
	}
	return max(s.bytes/s.record, 1)
}

// done notes how long a transaction took, or that it failed. If a transaction that is larger than leastTransaction
// fails for any reason, the limit for the next transaction is lowered.
func (s *transactionSize) done(records, bytes int, took time.Duration, failed bool) {
	if records >= min(100, s.records()) { // average over at least 100 records, or over a full transaction
		s.record = max(bytes/records, 1)
	}
	switch {
	case failed:
		if bytes > leastTransaction {
			s.bytes = min(s.bytes, bytes) / 4
		}
	case took > slowTransaction:
		s.bytes = int(int64(min(s.bytes, bytes)) * int64(slowTransaction/2) / int64(took))
	case took < quickTransaction && bytes >= s.bytes/2:
		s.bytes *= 2
	}
	s.bytes = min(max(s.bytes, leastTransaction), cmp.Or(s.most, mostTransaction))
}

// recordBytes returns the size of the keys and values of records.
func recordBytes(records []*kgo.Record) int {
	n := 0
	for _, r := range records {
		n += len(r.Key) + len(r.Value)
	}
	return n
}
