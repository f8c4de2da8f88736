package viewer

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

func row(viewer, video string) *kgo.Record { return tasktest.Record(viewer+"\t"+video, "1") }

func TestStandbyAppliesWholeTransactions(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"))
		pos := s.committed()
		s.Must(s.task.destroyStore())
		s.newTask()
		standby := &s.task.Standby
		wantPairs := func(want int) {
			s.Helper()
			s.Pass(2 * time.Second)
			n := 0
			s.Must(s.task.store.Likes("ann", "", func(pairs.Row) bool { n++; return true }))
			s.Want("pairs", n, want)
			s.Want("offset", standby.Next.Load(), s.End(likesTopic))
		}
		stop := s.Go(s.task.Attempt)
		wantPairs(1)
		s.Want("current", standby.Current.Load(), true)
		s.Write(likesTopic, row("ann", "dog"), tasktest.Record(pairs.PositionKey, "junk"), tasktest.Record("junk", ""))
		s.Poison(likesTopic)
		wantPairs(1)
		s.WantMetric("likes_passed_over_total", 3)
		now := time.Now().UnixMilli()
		s.TellEnd(standby.EndOffsets, likesTopic)
		s.Write(likesTopic, positionRecord(pos))
		wantPairs(2)
		s.Want("the store's offset", s.task.store.Head().Next, s.End(likesTopic))
		s.Want("the store is current as of", s.task.store.Head().Current, now)
		s.Write(likesTopic, tasktest.Record(pairs.PositionKey, `{"version":99}`))
		s.Settle()
		s.WantError("a later version's position", stop(), "start the version that wrote it")
		s.WantError("the same for a leader", s.lead()(), "start the version that wrote it")
	})
}

// Rows before the changelog's last position are applied in batches. Later ones wait for their position.
func TestRestoreHasBoundedMemory(t *testing.T) {
	for last, applied := range map[int64]int{restoreRows: restoreRows, -1: 0} {
		withTask(t, 1, func(s *site) {
			s.Must(s.task.openStore())
			f, _ := s.task.follow(&kgo.Record{Offset: last}, 0)
			for i := range int64(restoreRows) {
				r := row(fmt.Sprint(i), "cat")
				r.Offset = i
				s.Must(f.see(r))
			}
			s.Want("the store's offset", f.store.Head().Next, applied)
			r := positionRecord(pairs.Position{Owners: 1})
			r.Offset = restoreRows
			s.Must(f.see(r))
			s.Want("rows in memory", len(f.rows), 0)

			s.Must(f.flush())
			began := f.head.Current
			for _, want := range []int64{0, every.PairStoreTouch.Milliseconds()} {
				f.head.Current += every.PairStoreTouch.Milliseconds() / 2
				s.Must(f.flush())
				s.Want("time that an unchanged store has noted", f.store.Head().Current-began, want)
			}
		})
	}
}

func TestRowsWithoutAPositionAreUndone(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Write(likesTopic, row("ann", "dog"))
		s.WantError("a first start", s.lead()(), "has rows, but no position")
		_, code := s.ask(pairs.Query{Viewer: "ann", Limit: 1})
		s.Want("status during the restore", code, 503)
		s.Expire(likesTopic, s.End(likesTopic))
		s.handled(intent("ann", "+cat"))
		s.Write(likesTopic, row("ann", "dog"), &kgo.Record{Key: []byte("ann\tcat")})
		s.handled()
		s.Must(s.task.destroyStore())
		s.handled()
		s.wantLiked("ann", "cat")
		s.WantMetric("likes_transactions_total", 3) // the last start had nothing to write
	})
}

func TestPositionIsCheckedAndBroughtUpToDate(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*pairs.Position)
		waits  string
	}{
		"of an earlier release":           {func(p *pairs.Position) { p.PairsID = "" }, ""},
		"its ingestion partition is gone": {func(p *pairs.Position) { p.Ingestion = 1 }, ""},
		"its intents are gone":            {func(p *pairs.Position) { p.Topic = "01" }, ""},
		"a copy":                          {func(p *pairs.Position) { p.PairsID = "01" }, "counter adopt"},
		"other partitions":                {func(p *pairs.Position) { p.Owners = 2 }, "counter resize"},
		"an unfinished refill":            {func(p *pairs.Position) { p.Refill = true }, "not finished refilling"},
	} {
		withTask(t, 1, func(s *site) {
			s.handled()
			s.Must(s.task.destroyStore())
			right, pos := s.committed(), s.committed()
			tt.change(&pos)
			s.Write(likesTopic, positionRecord(pos))
			end := s.End(likesTopic)
			s.WantError(name, s.lead()(), tt.waits)
			s.Want(name+": corrected", bytes.Equal(s.committed().Encode(), right.Encode()), tt.waits == "")
			s.Want(name+": fenced", s.End(likesTopic) > end, pos.Owners == 1)
		})
	}
}

func TestRefillMakesTheTopicEqualToTheStore(t *testing.T) {
	withTask(t, 1, func(s *site) {
		const viewers = restoreRows + 1
		s.handled(intent("ann", "+cat"))
		var rows []pairs.Row
		for i := range viewers {
			rows = append(rows, pairs.Row{Viewer: fmt.Sprint(i), Video: "dog", Exists: true, At: 1})
		}
		rows = append(rows, pairs.Row{Viewer: "ann", Video: "cat"}, pairs.Row{Viewer: "0", Exists: true, Pairs: 1})
		s.Must(s.task.store.Apply(rows, s.task.store.Head()))
		unfinished := s.committed()
		unfinished.Refill = true
		s.Write(likesTopic, positionRecord(unfinished))
		before := len(s.Read(likesTopic, 0))
		s.handled()
		var refill []bool
		dogs := 0
		for _, r := range s.Read(likesTopic, 0)[before:] {
			if string(r.Key) == pairs.PositionKey {
				_, whole := complete(r.Value)
				refill = append(refill, !whole)
			}
			dogs += bytes.Count(r.Key, []byte("dog"))
		}
		s.Want("positions are amid a refill", refill, []bool{true, false})
		s.Want("rows of dog", dogs, viewers)
		s.Want("pairs", s.committed().Pairs, viewers)
		s.Want("ann's like is removed", s.Last(likesTopic, "ann\tcat").Value == nil, true)
		s.Want("the store's topic", s.task.store.Head().Topic, s.Env.TopicID(likesTopic))
	})
}

func TestLostEndOfTheChangelog(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Write(likesTopic, tasktest.Record("key", "first"))
		s.NewEpoch(likesTopic)
		last := tasktest.Record("key", "second")
		s.Write(likesTopic, last)
		for name, tt := range map[string]struct {
			head  pairstore.Head
			lost  bool
			epoch int32
		}{
			"the same record":              {pairstore.Head{Next: 2, Position: last.Value}, false, 1},
			"another record":               {pairstore.Head{Next: 1, Position: last.Value}, true, 0},
			"beyond the end":               {pairstore.Head{Next: 3, Epoch: window.NoEpoch}, true, 0},
			"no position, in its epoch":    {pairstore.Head{Next: 1}, false, 0},
			"no position, after its epoch": {pairstore.Head{Next: 2}, true, 0},
			"no position and no epoch":     {pairstore.Head{Next: 2, Epoch: window.NoEpoch}, false, window.NoEpoch},
		} {
			lost, err := s.task.lostEnd(s.Context(), tt.head, last)
			s.Must(err)
			s.Want(name, lost, tt.lost)
			if !lost {
				s.Want(name+": epoch", s.task.epoch, tt.epoch)
			}
		}
	})
}

func TestStoreIsDiscardedUnlessItMayHaveMore(t *testing.T) {
	withTask(t, 1, func(s *site) {
		topic, intents := s.Env.TopicID(likesTopic), s.stage.idOf(intentsTopic)
		at := func(intents string, next int64, epoch int32) pairs.Position {
			return pairs.Position{Owners: 1, Pairs: 1, Topic: intents, Next: next, Epoch: epoch}
		}
		now := at(intents, 5, 1)
		resized, refill, empty := now, now, now
		resized.Owners = 2
		refill.Refill = true
		empty.Pairs = 0
		for name, tt := range map[string]struct {
			topic         window.TopicID
			stored, kafka pairs.Position
			kept          bool
		}{
			"the same":                  {topic, now, now, false},
			"further":                   {topic, at(intents, 6, 1), now, true},
			"further, without an epoch": {topic, at(intents, 6, -1), now, true},
			"further in lost intents":   {topic, at(intents, 6, 0), now, false},
			"further before a resize":   {topic, at(intents, 6, 1), resized, false},
			"in newer intents":          {topic, now, at("01", 9, 1), true},
			"in older intents":          {topic, at("01", 9, 1), now, false},
			"amid a refill":             {topic, now, refill, true},
			"pairs of another topic":    {window.TopicID{1}, now, now, true},
			"no pairs of another topic": {window.TopicID{1}, empty, now, false},
		} {
			store, err := s.stage.Stores.Open(0)
			s.Must(err)
			s.Must(errors.Join(store.Apply(nil, pairstore.Head{Topic: tt.topic, Next: 1, Position: tt.stored.Encode()}), store.Close()))
			s.Want(name+": refused", s.stage.discard(0, tt.kafka.Encode()) != nil, tt.kept)
			s.Want(name+": kept", s.hasStore(), tt.kept)
		}
	})
}

func (s *site) hasStore() bool {
	found, err := s.stage.Stores.Partitions()
	s.Must(err)
	return len(found) > 0
}

func TestUnusedStoreIsDeleted(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"))
		s.NewTask(s.stage).End() // a task that never ran changes nothing
		s.wantLiked("ann", "cat")
		s.task.Ended()
		for _, kept := range []bool{true, false} {
			s.Pass(task.UnusedStoreAfter / 2)
			s.stage.Tick(s.Context(), true)
			s.Settle()
			s.Want("kept", s.hasStore(), kept)
		}
	})
}

func TestFailureDecidesWhatBecomesOfTheStore(t *testing.T) {
	for failure, want := range map[error]struct{ open, kept bool }{
		errors.New("another failure"): {true, true}, state.ErrNoSpace: {false, true}, state.ErrDamaged: {false, false},
	} {
		withTask(t, 1, func(s *site) {
			s.Env.Hold = func() error { return failure }
			s.WantError("the attempt", s.lead()(), failure.Error())
			s.Want(failure.Error()+": open", s.task.store != nil, want.open)
			s.Want(failure.Error()+": kept", s.hasStore(), want.kept)
		})
	}
}

func TestReplayEndsAtTheTasksOwnLastMark(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.send(intent("ann", "+cat"), intent("ann", "+dog"))
		own := s.stage.idOf(intentsTopic)
		for _, m := range []pairs.Mark{{Topic: own, Next: 1}, {Topic: own, Partition: 1, Next: 2}, {Topic: "01", Next: 2}} {
			s.Write(s.Topics.Ingestion, tasktest.Record("", "cat", pairs.MarkHeader, m.String()))
		}
		s.handled()
		s.wantLiked("ann", "cat", "dog")
		s.Want("new sums", len(s.Read(s.Topics.Ingestion, 0))-3, 1)
		s.Want("shares, after sums without a kind", s.committed().Shares, "")
		s.handled(intent("ann", "+eel"))
		s.Want("replays", s.Logged("applied again"), 1)
	})
}

// A task that went on without the result of its search could count likes twice.
func TestFailedSearchForAReplayEndsTheAttempt(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.send(intent("ann", "+cat"))
		s.Refuse(kmsg.ListOffsets, s.Topics.Ingestion, kerr.TopicAuthorizationFailed)
		s.WantError("the attempt", s.lead()(), kerr.TopicAuthorizationFailed.Message)
		s.Want("end of the sums", s.End(s.Topics.Ingestion), 0)
	})
}

// The group's offsets matter only if the position is missing, or lies before the first intent.
func TestUsualStartNeedsNoOffsetsOfTheGroup(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"))
		s.Refuse(kmsg.OffsetFetch, "", kerr.GroupAuthorizationFailed)
		s.handled(intent("ann", "+dog"))
		s.wantLiked("ann", "cat", "dog")
	})
}

func TestIntentsMayBeIncomplete(t *testing.T) {
	withTask(t, 2, func(s *site) {
		hasAll := func() bool {
			all, err := s.task.hasAllIntents(s.Context(), 2)
			s.Must(err)
			return all
		}
		s.send(intent(viewerOf(0), "+cat"), intent("", "cdog"))
		s.Want("at first", hasAll(), true)
		s.send(intent(viewerOf(1), "+cat"))
		s.Want("after a resize", hasAll(), false)
		s.Expire(intentsTopic, 3)
		s.Want("after some have expired", hasAll(), false)
	})
}

func TestLongWorkShowsProgress(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Must(s.task.openStore())
		f, _ := s.task.follow(&kgo.Record{Offset: 9}, 0)
		r := &leader{follower: &follower{viewerTask: s.task, logged: time.Now()}, written: 9}
		for _, lines := range []int{0, 1, 1, 2} {
			s.Pass(progressEvery / 2)
			s.Must(f.flush())
			r.noteRefill(4)
			s.Want("lines of a restore", s.Logged("restoring pairs"), lines)
			s.Want("lines of a refill", s.Logged("refilling"), lines)
		}
		s.WantGauge(s.task.Task, "likes_restore_remaining_records", 5)
	})
}

func TestSearchesPassNoDamagedRows(t *testing.T) {
	withTask(t, 1, func(s *site) {
		pass := s.stage.Readers.OnUnreadable
		s.WantError("damaged rows", pass(at(likesTopic, 0), &fetch.UnreadableBatch{}), "is damaged")
		s.WantError("another program's batch", pass(at(likesTopic, 0), &fetch.UnreadableBatch{Intact: true}), "")
		s.WantError("damaged intents", pass(at(intentsTopic, 0), &fetch.UnreadableBatch{}), "")
	})
}

func TestBothTopicsNeedTheSamePartitions(t *testing.T) {
	withTask(t, 1, func(s *site) {
		_, err := s.Env.Kafka.Admin.UpdatePartitions(s.Context(), 2, intentsTopic)
		s.Must(err)
		s.Settle()
		s.WantError("the attempt", s.lead()(), "--partitions 2")
		s.task.intents = "missing"
		s.WantError("a missing topic", s.lead()(), "list the topics of viewers")
	})
}
