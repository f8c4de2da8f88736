package retention

import (
	"strconv"
	"time"
)

// A topic that Kafka has kept for longer than [Setting] must not lose its counted likes sooner once processors trim it.
// So its mark states the old age: each second of it adds a millisecond to [Trimmed]. A week is 631152604800. The mark
// stays with the topic, and is changed with the same command as any retention.

// trimmedMS is [Trimmed] as a number. The age in a mark is at most as long.
const trimmedMS = 631152000000

// Mark returns the retention.ms with which processors trim a topic, but keep its records for at least the given age.
func Mark(age, setting time.Duration) string {
	if age <= setting {
		return Trimmed
	}
	return strconv.FormatInt(trimmedMS+int64((age+time.Second-1)/time.Second), 10)
}

// Keeps reports whether processors trim a topic with a retention.ms, and for how long they keep its counted records.
func Keeps(retentionMS string, setting time.Duration) (keep time.Duration, trims bool) {
	ms, err := strconv.ParseInt(retentionMS, 10, 64)
	if err != nil || ms < trimmedMS || ms-trimmedMS > trimmedMS/1000 {
		return 0, false
	}
	return max(time.Duration(ms-trimmedMS)*time.Second, setting), true
}
