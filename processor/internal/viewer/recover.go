package viewer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/recovery"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/internal/viewer/ledger"
)

// restorer gathers the facts for [recovery.Viewer], and carries out its verdicts. It lasts for one attempt.
type restorer struct {
	*viewerTask
	last *kgo.Record // of the changelog's last position, or nil

	facts   recovery.Facts
	head    pairstore.Head // of the store, as the attempt found it
	stored  pairs.Position // in that head
	refusal error          // what the last check has to tell the operator
	oldest  int64          // the changelog's first offset, found with the fact TooOld

	// Only the active task has these.
	leader  *leader
	barrier *kgo.Record
	owners  int
	pos     pairs.Position // from which it will lead
	changed bool           // the changelog does not have pos yet
	replay  ledger.Replay  // found with the fact InputGone
}

// run gathers, decides and acts until only CatchUp or Rewrite is left to do, and returns which. The store must be open.
func (s *restorer) run(ctx context.Context) (recovery.Action, error) {
	err := s.begin()
	for err == nil {
		switch verdict := recovery.Viewer.Decide(s.facts); verdict.Action {
		case recovery.Gather:
			s.facts[verdict.Fact], err = s.gather(ctx, verdict.Fact)
		case recovery.Restore:
			if verdict.Fact == recovery.TooOld {
				s.Log.Warn("the store of pairs is emptied, and restored from Kafka", "cause", causes[verdict.Fact])
				s.facts[recovery.TooOld] = false
			}
			err = cmp.Or(s.destroyStore(), s.openStore())
			s.facts[recovery.Differs] = false
		case recovery.SetAside:
			err = s.setAside(causes[verdict.Fact])
			s.facts[recovery.Differs] = false
		case recovery.CatchUp, recovery.Rewrite:
			return verdict.Action, nil
		default:
			err = s.explain(verdict.Fact)
		}
	}
	return recovery.Wait, err
}

// begin notes the facts that cost nothing.
func (s *restorer) begin() (err error) {
	var kafka pairs.Position
	if s.last != nil {
		if kafka, err = pairs.ParsePosition(s.last.Value); err != nil {
			return s.UnknownRecord(s.last, err)
		}
	}
	s.head = s.store.Head()
	stored, usable := complete(s.head.Position)
	s.stored = stored
	s.facts = recovery.Facts{
		recovery.Standby:        s.leader == nil,
		recovery.Blank:          usable && stored.Pairs == 0,
		recovery.Partial:        !usable,
		recovery.OtherChangelog: s.head.Topic != s.TopicID(s.pairs),
		recovery.OtherIntents:   stored.Topic != s.stage.idOf(s.intents),
		recovery.NoPosition:     s.last == nil,
		recovery.Unfinished:     kafka.Refill,
		recovery.Complete:       s.last != nil && !kafka.Refill,
		recovery.Mirrored:       kafka.PairsID != s.stage.idOf(s.pairs),
		recovery.Overtaken:      !s.stage.further(&stored, &kafka),
	}
	return nil
}

// gather finds out one of the other facts.
func (s *restorer) gather(ctx context.Context, fact recovery.Fact) (isTrue bool, err error) {
	switch fact {
	case recovery.Differs:
		return s.differs(ctx)
	case recovery.TooOld:
		s.oldest, err = s.Offset(ctx, fetch.AtStart, s.pairs)
		head := s.store.Head()
		reliable := kclient.TombstonesReliable(s.TopicSet.Configs(), s.pairs, oldestStore)
		return head.Next > 0 && time.Since(time.UnixMilli(head.Current)) > reliable, err
	case recovery.PutBack:
		return s.PutBack(ctx, s.barrier, s.head.Epoch, task.Input{
			TopicPartition: at(s.intents, s.Partition), Next: s.stored.Next, Epoch: s.stored.Epoch,
			Until: s.brokersTime(time.UnixMilli(s.head.Current)),
		})
	case recovery.OtherFleet:
		s.pos, s.changed, s.refusal = s.position(s.last, s.owners)
	case recovery.OtherOrigin:
		s.refusal = s.checkDeleted(ctx, s.head, &s.stored)
	case recovery.OtherSettings: // the store is ahead, so the task would lead from the store's position
		s.pos = s.stored
		s.pos.PairsID = s.stage.idOf(s.pairs)
		s.refusal = s.checkPosition(&s.pos, s.owners)
	case recovery.InputGone:
		s.refusal = s.findInput(ctx)
	default:
		return false, fmt.Errorf("VIEWER cannot find out whether %s", fact)
	}
	return recovery.Refused[*health.HoldError](s.refusal)
}

// differs reports whether the store has something that the changelog lacks.
func (s *restorer) differs(ctx context.Context) (bool, error) {
	switch {
	case s.head.Next == 0:
		return false, nil
	case s.facts[recovery.OtherChangelog], s.facts[recovery.NoPosition]:
		return true, nil
	case s.facts[recovery.Unfinished] && !s.facts[recovery.Partial]:
		return true, nil
	}
	return s.lostEnd(ctx, s.head, s.last)
}

// findInput finds the intents with which the task goes on from its position.
func (s *restorer) findInput(ctx context.Context) error {
	if s.last != nil {
		s.leader.handled = s.Losses.ReachedBefore(s.last.Timestamp)
	}
	moved, err := s.followTopics(ctx, &s.pos, s.leader.handled)
	if err != nil {
		return err
	}
	s.changed = s.changed || moved
	firstStart := s.last == nil && !s.facts[recovery.Differs]
	s.replay, err = s.leader.findReplay(ctx, s.viewerTask, &s.pos, firstStart)
	return err
}

// causes has what the log says about a store that is replaced.
var causes = map[recovery.Fact]string{
	recovery.TooOld:         "the store is so old that it may have missed removals",
	recovery.OtherChangelog: "it was filled from another topic",
	recovery.NoPosition:     "the topic has lost all positions, and the store is incomplete",
	recovery.Partial:        "the topic has lost records of the store, and has gone on without them",
	recovery.Overtaken:      "the topic has lost records of the store, and has gone on without them",
	recovery.PutBack:        task.PutBackCause,
}

// explain returns the error with which the task waits.
func (s *restorer) explain(cause recovery.Fact) error {
	switch cause {
	case recovery.Standby:
		return health.Holdf("%s/%d has lost pairs that this standby's store has, so the store is kept as it is: see the log of the partition's leader", s.pairs, s.Partition)
	case recovery.Unfinished:
		return s.incomplete("is incomplete, because a processor has not finished refilling it")
	case recovery.Mirrored:
		return s.otherTopic()
	}
	return cmp.Or(s.refusal, errors.New(string(cause)))
}
