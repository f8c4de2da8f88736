package health

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/state"
)

// A task is not ready if its work is overdue by more than LateAfter, whatever the cause, or if several attempts in
// a row have failed. The process exits only if a restart can help: the task must have been stuck for ExitAfter.
// A task is stuck if it makes no progress while three things are true: it has records to read; the brokers answer;
// and it has either no error, or an error that a restart may fix.
//
// The task is observed once a second. Each observation adds at most maxUnseen to the time for which the task has been
// stuck. A longer gap between two observations is not the task's fault: it means that a broker was unreachable or that
// the process was suspended.
const (
	LateAfter = 20 * time.Second
	ExitAfter = 60 * time.Second
	maxUnseen = 2 * every.EndOffsets
	// settledAfter is how long an attempt with nothing to commit must work
	// before it counts as successful.
	settledAfter = 2 * time.Second
	// LogAgain is the time between two log lines about the same problem.
	LogAgain = time.Minute
)

// Progress records the results of a task, and decides whether the task is behind, failing or stuck. It is safe for
// concurrent use.
type Progress struct {
	notes

	mu   sync.Mutex // guards the fields below
	next offset     // of the stage's topic, to commit (in PARTITION) or to fold (in COUNT)

	// done is an instant: the task has finished all work that was due by then. In PARTITION,
	// all likes that the topic had at that instant are summed and committed. In COUNT,
	// all batches that the topic had at that instant are folded, all windows that should
	// have closed are published, and all running counts that were due are sent.
	done     time.Time
	assigned time.Time // when the task began to lead
	judged   bool      // whether DoneUpTo was called; if not, the field done holds the time when the task was assigned
	waits    *Upstream // the ingestion partition that COUNT waits for; nil if it waits for none

	restoredAt time.Time // when this attempt finished restoring; zero until it has finished
	worked     bool      // whether any attempt has finished restoring
	restoring  restoring

	failures int   // number of attempts that have failed since the last result; see [Progress.NoteResult]
	failed   error // the error of the last failed attempt; the next result clears it
	record   record

	observedAt time.Time     // when observe was last called
	stuck      time.Duration // how long the task had been stuck at observedAt
}

// offset is an offset that may be unknown.
type offset struct {
	at    int64
	known bool
}

// record is what a task has achieved since its last failure, or since its start.
type record int

const (
	noResult  record = iota
	hasResult        // it has committed some work
	recovered        // likewise, after repeated failures, which is not logged yet
)

// failsAfter is the number of failures in a row after which a task is not ready.
// A single failure is normal when a broker or another processor comes or goes.
const failsAfter = 2

// Upstream is an ingestion partition whose watermark holds back the frontier.
type Upstream struct {
	Partition int32
	Watermark time.Time
}

func (u *Upstream) String() string {
	if u.Watermark.IsZero() {
		return fmt.Sprintf("ingestion partition %d, whose likes are not summed yet", u.Partition)
	}
	return fmt.Sprintf("ingestion partition %d, whose likes are summed up to %s", u.Partition,
		u.Watermark.UTC().Format(time.DateTime))
}

// restoring is a task's progress through a partition that the task must read before it can work.
type restoring struct {
	topic            string
	began            time.Time
	first, next, end int64
}

// Assigned notes that the task has to lead from now on.
func (d *Progress) Assigned() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.done, d.failures, d.failed, d.restoring = time.Now(), 0, nil, restoring{}
	d.assigned = d.done
}

// Advance notes that everything before an offset has been processed.
func (d *Progress) Advance(next int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.next = offset{next, true}
}

// Resume notes that the task has been restored, and begins its work at the given offset. It reports whether the
// previous attempt failed.
func (d *Progress) Resume(next int64) (failing bool) {
	d.Advance(next)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.restoredAt, d.worked, d.restoring, d.stuck = time.Now(), true, restoring{}, 0
	return d.failed != nil
}

// NoteResult notes that the task has had a result, which means that it has committed some of its work.
func (d *Progress) NoteResult() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.noteResult()
}

// noteResult does the work of NoteResult, for a caller that holds mu.
func (d *Progress) noteResult() {
	switch {
	case d.failures >= failsAfter:
		d.record = recovered
	case d.record == noResult:
		d.record = hasResult
	}
	d.failures, d.failed, d.stuck = 0, nil, 0
}

// DoneUpTo notes that the task has finished all work that was due before the given instant. It also notes which
// ingestion partition the task waits for, if any. The attempt counts as successful if the given instant is at least
// settledAfter later than the end of the attempt's restore. In that case, it has the effect of [Progress.NoteResult].
func (d *Progress) DoneUpTo(done time.Time, waits *Upstream) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waits = waits
	if done.After(d.done) || !d.judged {
		d.done, d.judged, d.stuck = done, true, 0
	}
	if !d.restoredAt.IsZero() && done.Sub(d.restoredAt) >= settledAfter && d.record == noResult {
		d.noteResult()
	}
}

// Done returns the latest instant of [Progress.DoneUpTo], or zero if that was never called.
func (d *Progress) Done() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.judged {
		return time.Time{}
	}
	return d.done
}

// Interrupted notes that the attempt ended with an error, and reports whether
// there had been a result since the previous error.
func (d *Progress) Interrupted(reason error) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	fresh := d.record != noResult
	d.failures++
	d.failed, d.record = reason, noResult
	d.endAttempt()
	return fresh
}

// BeginAgain notes that the attempt has ended without a failure.
func (d *Progress) BeginAgain() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.endAttempt()
}

func (d *Progress) endAttempt() {
	d.MemoryFull.Set(false)
	d.restoredAt, d.restoring = time.Time{}, restoring{}
}

// Recovered reports whether, since the last call, the task has recovered from repeated failures.
func (d *Progress) Recovered() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.record != recovered {
		return false
	}
	d.record = hasResult
	return true
}

// Problem returns why the task cannot be relied on, or nil if it works.
func (d *Progress) Problem() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	late := time.Since(d.done)
	// A task may fail again and again, but commit some work between the failures. Its count of failures then never
	// reaches failsAfter. So the report for a late task names the last failure, even if the count is only 1.
	failure := ""
	if d.failed != nil && late > LateAfter {
		failure = fmt.Sprintf("; its last attempt failed (%v)", d.failed)
	}
	switch {
	case errors.Is(d.failed, state.ErrNoSpace):
		return fmt.Errorf("waits: %w", d.failed)
	case d.failures >= failsAfter:
		return fmt.Errorf("begins again and again: %w", d.failed)
	case d.restoredAt.IsZero() && (!d.worked || late > LateAfter):
		return fmt.Errorf("is being restored%s%s", d.restoring, failure)
	case late <= LateAfter:
		return nil
	case d.waits != nil:
		return fmt.Errorf("is %v behind: it waits for %v%s", late.Round(time.Second), d.waits, failure)
	}
	return fmt.Errorf("is %v behind%s%s", late.Round(time.Second), d.restoring, failure)
}

// Late reports whether the task's work is overdue by more than LateAfter, although the task has led for that long.
// Work that fell due while no processor ran is no sign of trouble.
func (d *Progress) Late() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.done) > LateAfter && time.Since(d.assigned) > LateAfter
}

// Failure returns the error of the last failed attempt, or nil if the task has had a result after that attempt.
func (d *Progress) Failure() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.failed
}

// WaitsFor returns the ingestion partition that a task of COUNT waits for. It returns false if the task waits for no
// partition.
func (d *Progress) WaitsFor() (int32, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.waits == nil {
		return 0, false
	}
	return d.waits.Partition, true
}

func (r restoring) String() string {
	if r.end <= r.next {
		return ""
	}
	part := float64(r.next-r.first) / float64(r.end-r.first)
	return fmt.Sprintf(": %.0f %% of %s, about %v to go", 100*part, r.topic, r.rest().Round(time.Second))
}

// rest estimates how long the remaining records will take, at the speed so far.
func (r restoring) rest() time.Duration {
	if r.end <= r.next || r.next <= r.first {
		return 0
	}
	return time.Duration(float64(time.Since(r.began)) * float64(r.end-r.next) / float64(r.next-r.first))
}

// NoteRestore notes the progress of a task that is being restored, or that counts only some of its
// videos at a time. The arguments are the topic that the task reads, the offset at which it
// began, the next offset, and the offset that it has to reach. Because the task has made
// progress, NoteRestore resets the time for which it has been stuck.
func (d *Progress) NoteRestore(topic string, from, next, end int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.restoring.topic != topic || d.restoring.end != end || next < d.restoring.first { // a part reads again
		d.restoring = restoring{topic: topic, began: time.Now(), first: from, end: end}
	}
	d.restoring.next, d.stuck = next, 0
}

// InFirstRestore reports whether the task has not worked yet, and is reading what it needs for that.
func (d *Progress) InFirstRestore() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return !d.worked && d.restoring.next < d.restoring.end
}

// remaining returns how many records a restoring task still has to read, and about how long
// that will take.
func (d *Progress) remaining() (int64, time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return max(d.restoring.end-d.restoring.next, 0), d.restoring.rest()
}

// Position returns the next offset, and whether it is known.
func (d *Progress) Position() (int64, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.next.at, d.next.known
}

// Observe is called once a second, and returns how long the task has been stuck. The argument topic
// is the stage's topic. Given a topic, the function readable returns the offset up to which the task's
// partition of that topic can be read. It returns false if the brokers do not report the offset.
func (d *Progress) Observe(topic string, readable func(topic string) (int64, bool)) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	gap := min(now.Sub(d.observedAt), maxUnseen)
	d.observedAt = now
	next := d.next.at
	if d.restoredAt.IsZero() {
		topic, next = d.restoring.topic, d.restoring.next
	} else if d.restoring.topic == topic {
		next = max(next, d.restoring.next) // while videos are counted in parts, only restoring.next moves
	}
	end, ok := readable(topic)
	if !ok || end <= next || d.failed != nil && !restartHelps(d.failed) {
		d.stuck = 0
		return 0
	}
	d.stuck += gap
	return d.stuck
}

// restartHelps reports whether a restart of the process may fix an error. After a
// topic was deleted and created again, the clients of this process may still use
// its old id.
func restartHelps(err error) bool {
	return errors.Is(err, kerr.UnknownTopicID) || errors.Is(err, kerr.InconsistentTopicID)
}
