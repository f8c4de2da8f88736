// Package schedule decides what a task of COUNT sends next, how much of it, and when. It has no clock and no I/O: the
// task tells it the time and what has happened. Only speed depends on it, and no count does.
//
// A task has one transaction under way at most, so running counts and the chunks of a publication take turns. A chunk
// is ready as soon as its pane is due. Running counts are ready once in each interval. Every turn is kept short, since
// the other kind waits for it. A resend of all videos fills the time that both leave.
//
// A second producer for final counts would not do: chunks contain running counts too, so a lower count could follow a
// higher one. Concurrent transactions would lose the order of the final counts. Panes that are due together share a
// transaction, or catching up would consist mostly of beginning and ending transactions.
package schedule

import (
	"time"

	"distributed-counter/processor/internal/commit"
)

// State says what a task may send.
type State int

const (
	// Counting is the usual state, in which running counts and chunks take turns.
	Counting State = iota
	// Replaying sends nothing. The task folds sums that were folded before, so its running counts would be lower than
	// those that were sent. Chunks contain running counts too.
	Replaying
	// Draining sends only chunks. A replay has reached so many due panes that it must publish them in order to go on.
	Draining
	// Importing sends only the totals of a parcel. No position may pass a parcel that is still needed.
	Importing
	// Repairing sends only the counts that the changelog has lost, since no store can be restored without them.
	Repairing
)

// Kind is what a transaction contains.
type Kind int

// The kinds of transaction.
const (
	Nothing Kind = iota
	Running
	Chunk
	Import
	Repair
	Resend
)

// Facts is what a task knows when it is free to begin a transaction.
type Facts struct {
	State    State
	Running  bool          // running counts wait
	Resend   bool          // the running counts of all videos are being sent again
	Pane     bool          // a pane is due
	Behind   bool          // the task is in a backlog
	Crowded  bool          // the transactions of COUNT are slow because of their number
	Interval time.Duration // of the beat
	Most     int           // records that are sure to commit in time; see [commit.Size]
	Record   int           // bytes in an average record
}

// Turn is a transaction to begin. If its kind is Nothing, the task asks again when something has happened.
type Turn struct {
	Kind    Kind
	Records int           // the most that the transaction may have; at least 1
	Wait    time.Duration // with Nothing, the time until waiting running counts are ready; 0 if none wait for the time
}

// Result describes a committed transaction.
type Result struct {
	Running int // running counts that use up the budget
	Records int
	Bytes   int
	Took    time.Duration // from the first request to the commit
	Rest    time.Duration // see pace.Pacer.Rest
}

// Schedule is the schedule of one task. Set Budget before the first use.
type Schedule struct {
	Budget        int // running counts in a second
	BacklogBudget int // caps Budget in a backlog; 0 means no cap

	last      Kind      // of the last turn
	lastAt    time.Time // when it began
	allowed   int       // how many records it may have
	probing   bool      // whether it is a probe
	unprobed  bool      // whether only [Facts.Most] limits it, so that no probes come
	runningAt time.Time // when the last turn of running counts began
	restEnds  time.Time
	senders   senders
	allowance allowance

	// Chunks go to more partitions than running counts, and only one of those may have a slow leader.
	runningSize, chunkSize turnSize
}

// Folded notes that the task has folded sums from an ingestion partition.
func (s *Schedule) Folded(now time.Time, from int, hadLikes bool) {
	s.senders.folded(now, from, hadLikes)
}

// Next returns the next turn, and takes it as begun. The task may find that it has nothing to send, and ask again.
func (s *Schedule) Next(now time.Time, f Facts) Turn {
	if f.State == Counting && (f.Running || f.Resend) {
		s.allowance.refill(now, s.budget(f))
	}
	t := s.choose(now, f)
	if t.Kind == Nothing {
		return t
	}
	s.last, s.lastAt = t.Kind, now
	s.allowed = t.Records
	s.unprobed = f.Behind || f.Crowded || t.Kind == Repair
	size := s.sizeOf(t.Kind)
	*size = s.startingSize(t.Kind)
	size.most, size.looksUp = f.Most*f.Record, isRunning(t.Kind)
	s.probing = t.Records == 1 && size.probes.due
	if t.Kind == Running && !s.probing { // a probe does not use up the interval
		s.runningAt = now
	}
	return t
}

// Done notes that the last turn has committed, and that the task has updated its store.
func (s *Schedule) Done(now time.Time, r Result) {
	s.allowance.spend(r.Running)
	if size := s.sizeOf(s.last); s.probing || r.Bytes <= tinyTurn {
		size.probes.tinyTurn(r.Took)
	} else {
		// Without probes, the overhead shows only once the transactions have shrunk as far as they can.
		size.probes.overhead.Observe(r.Took, s.unprobed && commit.Smallest(size.most))
		full := size.done(r.Bytes, r.Took, now.Sub(s.lastAt)-r.Took)
		// If all that waited fits the lowest limit, probes can change nothing, and would only delay the next turn.
		// An import without running counts has only half of the allowed records, however many wait.
		fitsAnyLimit := s.last != Import && r.Records < s.allowed && r.Bytes <= commit.LeastTransaction
		if full && !fitsAnyLimit {
			size.probes.fullTurn(s.lastAt, now)
		}
	}
	s.restEnds = time.Time{}
	if s.last == Running { // chunks do not rest, so a rest after each of them would never end
		s.restEnds = now.Add(r.Rest)
	}
}

// Overhead returns a transaction's fixed cost, for [commit.Size.Adapt]. It takes the higher estimate of the two kinds
// of turn: a backlog has no probes, so only the small turns of running counts may show that the brokers are busy.
func (s *Schedule) Overhead() time.Duration {
	return max(s.runningSize.probes.overhead.Most(), s.chunkSize.probes.overhead.Most())
}

// Capped reports whether a backlog lowers the budget. Running counts are old there, and delay its end.
func (s *Schedule) Capped(behind bool) bool {
	return behind && s.BacklogBudget > 0 && s.BacklogBudget < s.Budget
}

func (s *Schedule) choose(now time.Time, f Facts) Turn {
	switch f.State {
	case Repairing:
		return Turn{Kind: Repair, Records: f.Most}
	case Importing:
		return Turn{Kind: Import, Records: s.room(Import, f)}
	case Draining:
		return Turn{Kind: Chunk, Records: s.room(Chunk, f)}
	case Replaying:
		return Turn{}
	case Counting:
	}
	running := s.running(now, f)
	if f.Pane && (running.Kind == Nothing || s.last == Running && !s.probing) {
		return Turn{Kind: Chunk, Records: s.room(Chunk, f)}
	}
	if f.Resend && running.Kind == Nothing {
		resend := s.resend(now, f)
		if !f.Running || resend.Wait < running.Wait {
			return resend
		}
	}
	return running
}

// resend returns a turn of a resend, or the wait for one. It needs no beat, since it sends each video once. It leaves
// half of a second's budget to videos with new likes, and waits for a quarter more, so that its turns are few.
func (s *Schedule) resend(now time.Time, f Facts) Turn {
	budget := s.budget(f)
	reserve := budget / 2
	if f.Running {
		reserve = max(reserve, 1) // even if that is the whole budget
	}
	allowed, untilAllowed := s.allowance.atLeast(reserve+max(budget/4, 1), budget)
	if wait := max(s.restEnds.Sub(now), untilAllowed); wait > 0 {
		return Turn{Wait: wait}
	}
	return Turn{Kind: Resend, Records: min(allowed-reserve, s.room(Resend, f))}
}

func (s *Schedule) budget(f Facts) int {
	if s.Capped(f.Behind) {
		return s.BacklogBudget
	}
	return s.Budget
}

// running returns a turn of running counts, or the wait for one.
func (s *Schedule) running(now time.Time, f Facts) Turn {
	if !f.Running {
		return Turn{}
	}
	allowed, untilAllowed := s.allowance.atLeast(1, s.budget(f))
	wait := max(commit.NextBeat(s.runningAt, f.Interval).Sub(now), s.restEnds.Sub(now), untilAllowed)
	if wait <= 0 && s.last != Chunk && s.last != Resend { // turns that fill this wait could end in each next one
		wait = s.senders.wait(now, f.Interval)
	}
	if wait > 0 {
		return Turn{Wait: wait}
	}
	return Turn{Kind: Running, Records: min(allowed, s.room(Running, f))}
}

// room returns how many records a turn may have. Turns need not be short in a backlog, where running counts are old
// anyway, and large transactions catch up sooner. And if the number of transactions slows the brokers down, short
// turns would raise that number.
func (s *Schedule) room(kind Kind, f Facts) int {
	size := s.startingSize(kind)
	switch {
	case f.Behind || f.Crowded:
		return f.Most
	case size.probes.due:
		return 1
	}
	return min(f.Most, max(size.limit()/f.Record, 1))
}

// sizeOf returns the limit for a kind of turn.
func (s *Schedule) sizeOf(kind Kind) *turnSize {
	if isRunning(kind) {
		return &s.runningSize
	}
	return &s.chunkSize
}

func isRunning(kind Kind) bool { return kind == Running || kind == Resend }

// startingSize returns the limit with which a turn begins. Until chunks have a limit of their own, they begin with what
// running counts have found out.
func (s *Schedule) startingSize(kind Kind) turnSize {
	size := *s.sizeOf(kind)
	if isRunning(kind) || size.bytes > 0 || size.first > 0 || s.runningSize.bytes == 0 {
		return size
	}
	// The bound keeps the first chunk short if its partitions have a slower leader.
	return turnSize{probes: s.runningSize.probes, first: min(s.runningSize.limit(), smallTurn)}
}
