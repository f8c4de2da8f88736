package count

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/recovery"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
)

// compared is the phase after Compare or Fence, in which the rules for a store that differs apply.
const compared recovery.Fact = "the changelog's last position has been read"

// restorer gathers the facts for [recovery.Count], and carries out its verdicts. It lasts for one attempt.
type restorer struct {
	*countTask
	r     *restored
	phase recovery.Fact // Damaged, HalfRestored, Opened, MissedErasure, CaughtUp, Differs or compared

	head    state.Head         // of the store, before it read up to the barrier
	last    state.Head         // has the changelog's last position, in the phases compared and CaughtUp
	barrier *kgo.Record        // of the last fence
	standby bool               // the task was a standby when it found that the store differs
	damage  error              // why the store could not be opened
	layout  *state.LayoutError // that error, if the store is of another version
	faults  storeFaults        // found with the fact Partial
	refusal error              // what the last check has to tell the operator

	putBack     bool // the changelog may have lost its end without getting a new leader epoch
	startedOver bool // a store that differed was replaced; a second difference ends the attempt
	mayRewrite  bool // the task is counted in stage.rewrites
}

// run gathers, decides and acts until the task can lead.
func (s *restorer) run(ctx context.Context) error {
	defer s.r.unsubscribe()
	defer s.endRewrite()
	if err := s.open(); err != nil {
		return err
	}
	facts := s.known()
	for {
		var done bool
		var err error
		verdict := recovery.Count.Decide(facts)
		if verdict.Action == recovery.Gather {
			facts[verdict.Fact], err = s.gather(ctx, verdict.Fact)
		} else {
			done, err = s.act(ctx, verdict, facts)
			facts = s.known()
		}
		if err != nil && s.survives(err) {
			facts = s.known()
		} else if err != nil || done {
			return err
		}
	}
}

// known returns the facts that cost nothing.
func (s *restorer) known() recovery.Facts {
	stored := &s.head.Position
	last := &s.last.Position
	return recovery.Facts{
		recovery.Standby:        s.standby,
		recovery.Damaged:        s.phase == recovery.Damaged,
		recovery.OtherLayout:    s.phase == recovery.Damaged && s.layout != nil,
		recovery.HalfRestored:   s.phase == recovery.HalfRestored,
		recovery.Opened:         s.phase == recovery.Opened,
		recovery.MissedErasure:  s.phase == recovery.MissedErasure,
		recovery.Differs:        s.phase == recovery.Differs,
		recovery.CaughtUp:       s.phase == recovery.CaughtUp,
		recovery.MayLackEnd:     s.phase == recovery.CaughtUp && (s.r.epoch != s.barrier.LeaderEpoch || s.putBack),
		recovery.Blank:          !s.head.HasPosition,
		recovery.OtherChangelog: s.head.HasPosition && s.stage.ofOtherChangelog(stored),
		recovery.NoPosition:     !s.last.HasPosition,
		recovery.Unfinished:     s.last.HasPosition && last.Incomplete(),
		recovery.Complete:       s.last.HasPosition && !last.Incomplete(),
		recovery.HasCounts:      s.last.HasPosition && hasCounts(last),
		recovery.Overtaken:      !behind(last, stored),
		recovery.NewerRewrite:   behind(stored, last),
		recovery.SameTopic:      stored.To == last.To,
	}
}

// gather finds out one of the other facts.
func (s *restorer) gather(ctx context.Context, fact recovery.Fact) (isTrue bool, err error) {
	stored := &s.head.Position
	switch fact {
	case recovery.PutBack:
		return s.PutBack(ctx, s.barrier, s.head.Epoch, s.inputs(stored)...)
	case recovery.Partial:
		s.faults, err = s.inspect(ctx, s.r.store, stored)
		return s.faults.partial, err
	case recovery.LaterFinals:
		return s.findWritten(ctx, s.r.producer, &s.r.position)
	case recovery.InputGone:
		s.refusal = s.checkReplay(ctx, &s.r.position)
	case recovery.CountedBefore:
		s.refusal = s.checkFirstStart(ctx, s.r, s.last)
	case recovery.Irreplaceable:
		s.refusal = s.checkReplaceable(ctx, &s.head, s.flaw())
		return recovery.Refused[*health.HoldError](s.refusal)
	case recovery.OtherFleet:
		s.refusal = s.CheckChangelogPosition(ctx, s.Partition, &s.last.Position)
	case recovery.OtherOrigin:
		s.refusal = s.stage.checkOrigin(stored.To)
	case recovery.OtherSettings:
		store := fmt.Sprintf("the store count-%d", s.Partition)
		s.refusal = task.CheckIdentity(stored.Identity, s.countIdentity(), store)
	case recovery.OtherPartitions:
		s.refusal = s.checkOwner(stored, s.faults)
	default:
		return false, fmt.Errorf("COUNT cannot find out whether %s", fact)
	}
	return recovery.Refused[*health.StopError](s.refusal)
}

// flaw says what is wrong with a store that would be of use without the changelog.
func (s *restorer) flaw() string {
	if s.phase == recovery.MissedErasure {
		return "may have missed an erasure"
	}
	return fmt.Sprintf("has layout version %d, which this processor cannot read", s.layout.Version)
}

// act carries out a verdict, and reports whether it was the last one.
func (s *restorer) act(ctx context.Context, v recovery.Verdict, facts recovery.Facts) (done bool, err error) {
	switch v.Action {
	case recovery.CatchUp:
		return false, s.catchUp(ctx)
	case recovery.Restore:
		return false, s.deleteStore(v.Fact)
	case recovery.SetAside:
		return false, s.setStoreAside(v.Fact)
	case recovery.Fence:
		if s.barrier, err = s.fenceAgain(ctx, s.r); err != nil {
			return false, err
		}
		return false, s.compare(ctx)
	case recovery.Compare:
		return false, s.compare(ctx)
	case recovery.Rewrite:
		return true, s.rewriteLost(ctx, facts)
	case recovery.Begin:
		return true, s.writePosition(ctx, s.r)
	case recovery.Recount:
		s.logWritten()
		if err := s.writePosition(ctx, s.r); err != nil {
			return false, err
		}
		return true, s.takePosition(ctx, s.r, s.r.position)
	case recovery.Resume:
		return true, s.takePosition(ctx, s.r, s.last.Position)
	}
	return true, s.explain(v.Fact)
}

// explain returns the error with which the task waits or exits.
func (s *restorer) explain(cause recovery.Fact) error {
	switch cause {
	case recovery.Standby:
		return health.Holdf("%s/%d has lost counts that are still in this standby's store: the processor that leads the partition will write them again if its own store has them (%v)",
			s.Topics.Changelog, s.Partition, s.differs)
	case recovery.NoPosition:
		return s.noPosition("this processor's store of the partition is not up to date")
	case recovery.NewerRewrite:
		return s.unfinishedRewrite()
	}
	return cmp.Or(s.refusal, errors.New(string(cause)))
}

// survives reports whether an error only shows that the store does not fit. If so, it enters the phase that says why.
func (s *restorer) survives(err error) bool {
	if s.phase != recovery.Opened && s.phase != recovery.CaughtUp {
		return false
	}
	s.r.unsubscribe()
	var lost *kgo.ErrDataLoss
	if errors.Is(err, kerr.OffsetOutOfRange) || errors.Is(err, errStoreDiffers) || errors.As(err, &lost) {
		s.differs = err
	}
	switch {
	case s.startedOver:
		return false
	case errors.Is(err, state.ErrMissedErasure):
		s.phase = recovery.MissedErasure
	case s.differs != nil:
		s.phase = recovery.Differs
		s.standby = !s.Leads()
		s.mayRewrite = true
		s.stage.rewrites.Add(1)
	default:
		return false
	}
	return true
}

// endRewrite tells [stage.awaitRewrites] that it need not wait for this task.
func (s *restorer) endRewrite() {
	if s.mayRewrite {
		s.mayRewrite = false
		s.stage.rewrites.Add(-1)
	}
}

// catchUp follows the changelog, unless an earlier attempt has found that the store differs.
func (s *restorer) catchUp(ctx context.Context) (err error) {
	if s.differs != nil {
		return s.differs
	}
	if s.last, s.barrier, err = s.follow(ctx, s.r, &s.head); err != nil {
		return err
	}
	s.phase = recovery.CaughtUp
	s.r.position = s.last.Position
	return nil
}

func (s *restorer) compare(ctx context.Context) (err error) {
	s.phase = compared
	s.r.position = s.head.Position
	s.last.Position, s.last.HasPosition, err = s.LastPosition(ctx, s.Partition)
	return err
}

// rewriteLost writes the videos that the changelog may lack.
func (s *restorer) rewriteLost(ctx context.Context, facts recovery.Facts) error {
	if facts[recovery.LaterFinals] {
		s.logWritten()
	}
	since := s.last.Position.Published
	if !facts[recovery.Complete] || s.last.Position.Imports.Steps+s.head.Position.Imports.Steps > 0 {
		since = likes.Never // no pane tells which videos an import has changed
	}
	s.head.Position = s.r.position // with the final counts that exist
	return s.complete(ctx, s.r, s.head, since, s.differs)
}
