// Package health decides whether a task is behind, failing or stuck, finds the cause, and keeps the
// processor's metrics. It also has the errors that stop the process or hold up one partition.
package health

import (
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
)

// These bounds are shared by several packages, and need no setting.
const (
	// TransactionTimeout matters only for a transaction whose owner is gone and
	// has not been fenced.
	TransactionTimeout = 10 * time.Second
	// CommitTimeout bounds a transaction from its first record to its end. If it
	// has not ended by then, its outcome is unknown.
	CommitTimeout = TransactionTimeout
	// RequestTimeout bounds the initialization of a producer id, and every other
	// single request that has no limit of its own.
	RequestTimeout = 10 * time.Second
	// HandOverTimeout bounds how long a task goes on working after SIGTERM, or after the
	// group has given its partition to another process. The task stops earlier if its
	// successor fences it. It stops at once if there is no other process that could take over.
	HandOverTimeout = time.Second
	// StopTimeout bounds a clean stop.
	StopTimeout = 10 * time.Second
	// MinBackoff and MaxBackoff bound the pause before a failed request is sent again.
	MinBackoff = 50 * time.Millisecond
	MaxBackoff = 2 * time.Second
)

// Reporter receives the health of the processor's components, from several goroutines.
type Reporter interface {
	// Set records why a component is not ready. A nil err means that it is well.
	Set(part string, err error)
	// Note records that a component is well, with a remark.
	Note(part, note string)
}

// StopError is an error that ends the process, because trying again would
// change nothing. Its text states what to do.
type StopError struct{ Text string }

func (e *StopError) Error() string { return e.Text }

// Stopf returns a [StopError].
func Stopf(format string, args ...any) error { return &StopError{fmt.Sprintf(format, args...)} }

// HoldError is an error that stops the work on one partition only. It means that some of a
// processor's data in that partition is missing, or that this processor cannot read the data. The task
// tries again every holdPause, since an operator or another processor may fix the
// cause. The text of the error states what to do.
type HoldError struct{ text string }

func (e *HoldError) Error() string { return e.text }

// Holdf returns a [HoldError].
func Holdf(format string, args ...any) error { return &HoldError{fmt.Sprintf(format, args...)} }

// Fail sends an error that ends the work on a buffered channel, unless an earlier error waits there.
func Fail(fatal chan<- error, err error) {
	select {
	case fatal <- err:
	default:
	}
}

// Reminder decides when to log a lasting problem: immediately, and then once a minute.
type Reminder struct{ logged time.Time }

func (r *Reminder) Due() bool {
	if time.Since(r.logged) < LogAgain {
		return false
	}
	r.logged = time.Now()
	return true
}

// Over notes that the problem has ended, and reports whether a problem had been logged.
func (r *Reminder) Over() bool {
	was := !r.logged.IsZero()
	r.logged = time.Time{}
	return was
}

// Reminders has a reminder for each cause of trouble, so that a new cause is logged at once.
type Reminders map[string]*Reminder

func (r *Reminders) Due(cause string) bool {
	if *r == nil {
		*r = make(Reminders)
	}
	if (*r)[cause] == nil {
		(*r)[cause] = new(Reminder)
	}
	return (*r)[cause].Due()
}

// Over notes that all trouble has ended, so that its return is logged at once. But a task may fall behind and catch up
// again and again while another stage fails. So a warning with the cause "other" still waits for its minute.
func (r *Reminders) Over() {
	for cause, reminder := range *r {
		if cause != CauseOther {
			reminder.Over()
		}
	}
}

// LastValues remembers a value for each key, so that only changes are logged. It is safe for concurrent use.
type LastValues struct{ byKey sync.Map }

// Changed notes the value for a key, and reports whether that value is new. It is new if this is the first call with
// the key, or if the previous call with the key had a different value.
func (v *LastValues) Changed(key, value string) bool {
	before, known := v.byKey.Swap(key, value)
	return !known || before != value
}

// TopicPartition names a partition.
type TopicPartition struct {
	Topic     string
	Partition int32
}

// OffsetSnapshot is a snapshot of the offsets that the brokers report for some topics. If a broker or a partition does
// not answer, only its offsets are missing.
type OffsetSnapshot struct {
	// Time is the time just before the brokers were asked. So all records that
	// a partition held at that instant are before the partition's end offset.
	Time time.Time
	// These two fields hold each partition's end offset and its last stable offset. An open transaction of any program
	// can keep the last stable offset from advancing.
	Ends, Stable kadm.ListedOffsets
	// AtRest is set if no transaction is open, and nothing has changed since the snapshot before.
	AtRest bool
}

// OffsetOf returns a partition's offset, and whether the brokers have reported
// it.
func OffsetOf(l kadm.ListedOffsets, topic string, partition int32) (int64, bool) {
	o, ok := l.Lookup(topic, partition)
	return o.Offset, ok && o.Err == nil
}

// EndOffset is the end offset of a partition. The brokers reported this offset at or after the time in the field clock.
type EndOffset struct {
	Time   time.Time
	Offset int64
}
