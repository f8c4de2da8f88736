package commit

import (
	"cmp"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Size limits how much a task writes in one transaction. It adapts the limit to the
// speed of the network and to the brokers' quotas, so that transactions commit in good time. A
// transaction that takes too long fails, and would fail forever if it were tried
// again unchanged. With a fixed limit, TestChangelogRewrittenOverASlowLink restores none of its 2,000 videos.
type Size struct {
	Most   int // upper bound of the limit; 0 means MostTransaction
	Bytes  int // the limit, in bytes; 0 until the first use
	Record int // average size of a record, in bytes
	// TooMany reports whether transactions are slow because of their number. Only a failure then makes them smaller.
	// It may be nil.
	TooMany func() bool

	overhead time.Duration // what the last of the smallest transactions took, unless a later one was quicker
}

// The first three constants are the initial, lowest and highest limit on the total size of a transaction's keys and
// values, in bytes. If a transaction takes longer than slowTransaction, the limit is lowered. If a transaction reaches
// at least half of the limit and takes less than quickTransaction, the limit doubles.
// [Size.committed] has the exceptions for busy brokers.
const (
	firstTransaction = 1 << 20
	LeastTransaction = 16 << 10
	MostTransaction  = 32 << 20

	quickTransaction = 500 * time.Millisecond
	slowTransaction  = 2 * time.Second
)

// typicalRecord is the approximate size of one record in a publication, in bytes.
const typicalRecord = 200

// Records returns how many records the next transaction may have, assuming
// that they are as large as recent records were on average.
func (s *Size) Records() int {
	if s.Bytes == 0 {
		s.Bytes, s.Record = min(firstTransaction, cmp.Or(s.Most, MostTransaction)), typicalRecord
	}
	return max(s.Bytes/s.Record, 1)
}

// Done notes how long a transaction took, or that it failed. If a transaction that is larger than LeastTransaction
// fails for any reason, the limit for the next transaction is lowered.
func (s *Size) Done(records, bytes int, took time.Duration, failed bool) {
	if records >= min(100, s.Records()) { // average over at least 100 records, or over a full transaction
		s.Record = max(bytes/records, 1)
	}
	if !failed {
		s.committed(bytes, took)
	} else if bytes > LeastTransaction {
		s.Bytes = min(s.Bytes, bytes) / 4
	}
	s.Bytes = min(max(s.Bytes, LeastTransaction), cmp.Or(s.Most, MostTransaction))
}

func (s *Size) committed(bytes int, took time.Duration) {
	smallest := bytes <= LeastTransaction*9/8 // a transaction may exceed its limit a little
	if smallest || took < s.overhead {
		s.overhead = took
	}
	// If even the smallest transactions are slow, the brokers are busy, and more of them would make that worse.
	slow := min(max(slowTransaction, s.overhead*3/2), 2*slowTransaction)
	switch {
	case took >= slow:
		if !smallest && (s.TooMany == nil || !s.TooMany()) {
			s.Bytes = int(int64(min(s.Bytes, bytes)) * int64(slow/2) / int64(took))
		}
	case bytes < s.Bytes/2: // the limit was not in the way
	case took < quickTransaction:
		s.Bytes *= 2
	case s.Bytes < firstTransaction: // one pause must not keep the limit low for as long as the brokers are busy
		s.Bytes = int(float64(s.Bytes) * min(1.25, float64(slow)/float64(took)))
	}
}

// RecordBytes returns the size of the keys and values of records.
func RecordBytes(records []*kgo.Record) int {
	n := 0
	for _, r := range records {
		n += len(r.Key) + len(r.Value)
	}
	return n
}

// BatchLimits holds the size, in bytes, of the largest batch of records that each topic
// accepts. Somebody may lower a topic's max.message.bytes, or the brokers'
// message.max.bytes, at any time. With fixed limits, TestSmallerBatchesAfterARefusal gets none of its
// 6,000 final counts. A BatchLimits is safe for concurrent use.
type BatchLimits struct {
	mu      sync.Mutex       // guards the rest
	byTopic map[string]int32 // as in the topic's configuration, or less after a refusal
	refused bool             // a batch was refused since the last call of learn
}

// leastBatch is the size in bytes below which the method refuse does not lower a limit.
const leastBatch = 4 << 10

// of returns the size of the largest batch to send to a topic, in bytes: the caller's
// own limit, or the topic's limit if that is known and lower.
func (l *BatchLimits) of(topic string, most int32) int32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if limit, ok := l.byTopic[topic]; ok {
		return min(limit, most)
	}
	return most
}

// refuse lowers the limit of a topic that refused a batch as too large. The caller
// passes the old limit. The new limit is half of it, but at least leastBatch.
func (l *BatchLimits) refuse(topic string, allowed int32) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.set(topic, max(allowed/2, leastBatch))
	l.refused = true
}

// outdated reports whether a batch was refused since the last call of [BatchLimits.Learn].
func (l *BatchLimits) outdated() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refused
}

// Learn takes the limits from the topics' configurations. A refused batch suggests that somebody
// has lowered a limit, but the broker that returned the configurations may not know the new value yet.
// So if a batch was refused since the last call, learn takes a configured limit only if it
// is lower than the limit before the refusal.
func (l *BatchLimits) Learn(configs kadm.ResourceConfigs) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, rc := range configs {
		for _, c := range rc.Configs {
			if c.Key != "max.message.bytes" || c.Value == nil {
				continue
			}
			limit, err := strconv.ParseInt(*c.Value, 10, 32)
			if err != nil {
				continue
			}
			if before, ok := l.byTopic[rc.Name]; !l.refused || !ok || int32(limit) < 2*before {
				l.set(rc.Name, int32(limit))
			}
		}
	}
	l.refused = false
}

// set sets a limit. The caller holds mu.
func (l *BatchLimits) set(topic string, limit int32) {
	if l.byTopic == nil {
		l.byTopic = make(map[string]int32)
	}
	l.byTopic[topic] = limit
}
