package count

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

func TestStandbyFollowsBothTopics(t *testing.T) {
	withTask(t, func(s *site) {
		topic := s.Topics.Changelog
		s.counted("cat")
		s.Must(s.disk.Destroy(0))
		s.newTask()
		standby := &s.task.Standby
		s.Go(s.task.Attempt)
		s.Pass(2 * time.Second)
		s.Want("offset", standby.Next.Load(), s.End(topic))
		s.Poison(topic)
		s.Pass(2 * time.Second)
		s.TellEnd(standby.EndOffsets, topic)
		s.Want("offset after an unreadable batch", standby.Next.Load(), s.End(topic))
		s.Want("current", standby.Current.Load(), true)
		s.WantMetric("likes_passed_over_total", 1)
		s.Begin(s.Topics.Repartition, s.sums(1, "cat"))(kgo.TryCommit)
		s.Settle()
		s.WantReleased()
		s.promote()
		s.Pass(3 * time.Second)
		s.Want("total", s.running()["cat"].Total, 2)
		s.WantMetric("likes_counted_total", 1) // the second like was not replayed
	})
}

func TestStandbyThatIsAheadKeepsItsStore(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat")
		s.changeStore(func(h *state.Head) { h.Position.Published++ })
		s.newTask()
		end := s.End(s.Topics.Changelog)
		s.WantError("the attempt", s.task.Attempt(s.Context()), "this standby's store")
		s.Want("the changelog's end", s.End(s.Topics.Changelog), end)
		s.Want("stores replaced", s.disk.destroyed+s.disk.setAside, 0)
	})
}

// withFolder runs a test with a standby that has folded a like beyond the given head.
func withFolder(t *testing.T, test func(*site, *standbyFolder, state.Head)) {
	withTask(t, func(s *site) {
		s.counted("cat")
		head := state.Head{Position: s.committed(), HasPosition: true, Changelog: 1}
		f := &standbyFolder{countTask: s.task, headStart: new(headStart), notBefore: likes.Never}
		f.follow(&head)
		s.send(s.sums(1, "dog"))
		f.fold()
		head.Changelog++
		f.follow(&head)
		s.Want("offset", f.next, 3)
		test(s, f, head)
	})
}

func TestStandbyGivesUpItsCounterForAPane(t *testing.T) {
	for name, trouble := range map[string]func(*site, *standbyFolder){
		"no memory": func(s *site, f *standbyFolder) {
			s.stage.Videos = 3 * f.counter.Memory() / 2
			f.checkRoom()
			s.Want("folds while it has room", f.counter != nil, true)
			s.stage.Videos = f.counter.Memory()
			f.checkRoom()
		},
		"a foreign record": func(s *site, f *standbyFolder) {
			s.send(tasktest.Record("", "hello"))
			f.fold()
		},
		"an unreadable batch": func(s *site, f *standbyFolder) {
			s.Poison(s.Topics.Repartition)
			s.Settle()
			f.fold()
		},
		"too many due panes": func(s *site, f *standbyFolder) {
			for pane := range likes.Pane(maxDuePanes) {
				s.send(s.sums(2+pane, "dog"))
				f.fold()
			}
		},
	} {
		withFolder(t, func(s *site, f *standbyFolder, head state.Head) {
			folds := func() bool {
				head.Changelog++
				f.follow(&head)
				return f.ready() != nil
			}
			trouble(s, f)
			s.Want(name+": bytes of videos", s.videoBytes(), 0)
			s.Want(name+": has a counter", f.counter != nil, false)
			s.Want("folds in the same pane", folds(), false)
			head.Position.Published++
			head.Position.Cursor = "cat"
			s.Want("folds amid a publication", folds(), false)
			head.Position.Cursor = ""
			s.Want("folds in the next pane", folds(), true)
			head.Position.Group = "other"
			s.Want("folds for another group", folds(), false)
		})
	}
}

func TestHeadStartMustEqualAReplay(t *testing.T) {
	withFolder(t, func(s *site, f *standbyFolder, head state.Head) {
		taken := func(from headStart, stable int64) bool {
			return s.task.takeCounter(s.Context(), &restored{position: head.Position, headStart: from}, stable).counter == f.counter
		}
		s.Want("all records remain", taken(*f.headStart, 3), true)
		s.Want("the partition is shorter", taken(*f.headStart, 2), false)
		s.Want("the epoch is shorter", taken(headStart{f.counter, 4, f.epoch}, 4), false)
		s.Want("the epoch is unknown", taken(headStart{f.counter, 3, window.NoEpoch}, 3), false)
		head.Position.Published--
		s.Want("the position has gone back", taken(*f.headStart, 3), false)
	})
}

// A task keeps its restored state while it leads, so a counter that stayed there would never be freed.
func TestTakeoverReleasesTheHeadStart(t *testing.T) {
	withFolder(t, func(s *site, f *standbyFolder, head state.Head) {
		for name, stable := range map[string]int64{"taken": 3, "discarded": 2} {
			r := &restored{position: head.Position, headStart: *f.headStart}
			s.task.takeCounter(s.Context(), r, stable)
			s.Want("the restored state keeps a counter that was "+name, r.headStart.counter != nil, false)
		}
	})
}
