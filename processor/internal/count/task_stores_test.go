package count

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

func TestUnfitStoreIsReplaced(t *testing.T) {
	for name, tt := range map[string]struct {
		change   func(*site, *state.Head)
		setAside int
	}{
		"damaged":       {func(s *site, _ *state.Head) { s.disk.headErr = state.ErrDamaged }, 0},
		"half restored": {func(_ *site, h *state.Head) { h.HasPosition = false }, 0},
		"another topic": {func(_ *site, h *state.Head) { h.Position.To = window.TopicID{1} }, 1},
		"overtaken":     {func(_ *site, h *state.Head) { h.Position.Published-- }, 1},
		"put back":      {func(_ *site, h *state.Head) { h.Position.Published++ }, 1},
		"it has the barrier's offset": {func(s *site, h *state.Head) {
			h.Changelog = s.End(s.Topics.Changelog) + 1
			h.Epoch = window.NoEpoch
		}, 1},
	} {
		for _, folders := range []bool{true, false} {
			t.Run(fmt.Sprint(name, ", folders ", folders), func(t *testing.T) {
				withTask(t, func(s *site) {
					s.counted("cat")
					s.changeStore(func(h *state.Head) { tt.change(s, h) }, "dog")
					if !folders {
						s.stage.SetAside = nil
					}
					s.newTask()
					s.lead()
					s.send(s.sums(1, "cat", "dog"))
					s.Want("total of cat", s.running()["cat"].Total, 2)
					s.Want("total of dog", s.running()["dog"].Total, 1)
					s.Want("rewrites under way", s.stage.rewrites.Load(), 0)
					if folders {
						s.Want("stores set aside", s.disk.setAside, tt.setAside)
					}
				})
			})
		}
	}
}

// A restore goes on also in a fleet that has erased or imported, unless it is so old that it may miss a tombstone.
func TestInterruptedRestoreGoesOn(t *testing.T) {
	for age, restores := range map[time.Duration]int{0: 0, resumeWithin + time.Minute: 1} {
		withTask(t, func(s *site) {
			s.counted("cat")
			pos := s.committed()
			pos.Imports.Steps++
			s.Write(s.Topics.Changelog, positionRecord(pos))
			s.changeStore(func(h *state.Head) { *h = state.Head{Changelog: h.Changelog - 1} })
			previous := s.task
			previous.restoreBegan = previous.restoreBegan.Add(-age)
			s.newTask()
			s.task.Inherit(previous)
			s.Must(s.lead()())
			s.Want("restores from nothing", s.Logged("rebuilding the store"), restores)
			s.wantStoreAtEnd()
		})
	}
}

func TestStoreThatFailsAtWorkIsDeleted(t *testing.T) {
	withTask(t, func(s *site) {
		s.disk.videosErr = state.ErrDamaged
		stop := s.lead()
		s.send(s.sums(0, "cat"), s.sums(1))
		s.Want("damaged", task.Damaged(stop()), true)
		s.Want("stores deleted", s.disk.destroyed, 1)
	})
}

func TestDiscardKeepsWhatMayBeNeeded(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat")
		s.changeStore(func(h *state.Head) { h.Position.To = window.TopicID{1} })
		s.disk.headErr = errors.New("busy")
		s.WantError("a store that may be intact", s.stage.discard(0), "busy")
		s.disk.headErr = nil
		s.Must(s.stage.discard(0))
		s.Want("stores set aside", s.disk.setAside, 1)
		s.disk.headErr = state.ErrDamaged
		s.Must(s.stage.discard(0))
		s.Want("stores deleted", s.disk.destroyed, 1)
	})
}

func TestUnusedStoreIsDeletedAfterALaterPublication(t *testing.T) {
	withTask(t, func(s *site) {
		s.task.Started()
		s.counted("cat")
		s.Pass(time.Until(s.at(1).Add(s.Env.Grace)))
		s.task.Ended()
		s.Pass(task.UnusedStoreAfter)
		same, later := s.committed(), s.committed()
		later.Published++
		incomplete := later
		incomplete.To = window.TopicID{}
		for _, pos := range []window.Position{same, incomplete, later} {
			s.Want("stores", s.stage.Kept(), []int{0})
			s.Write(s.Topics.Changelog, positionRecord(pos))
			s.stage.Tick(s.Context(), true)
			s.Pass(every.UnusedCheck)
		}
		s.Want("stores deleted", s.disk.destroyed, 1)
	})
}

func TestChangedNumberOfPartitionsIsNoticed(t *testing.T) {
	withTask(t, func(s *site) {
		s.stage.DataDir = s.TempDir()
		s.counted("cat")
		pos := s.committed()
		s.WantError("no change", s.task.checkOwner(&pos, storeFaults{}), "")
		s.WantError("a video of another partition", s.task.checkOwner(&pos, storeFaults{foreign: true}), "different number")
		s.Env.RepartitionPartitions = 2
		s.WantError("the marker differs", s.task.checkOwner(&pos, storeFaults{}), "different number")
		s.WantError("no marker", s.task.checkOwner(new(window.Position), storeFaults{}), "")
		s.disk.listed = []int{2}
		s.Must(s.stage.Start())
		s.WantError("a store beyond the last partition", s.task.checkOwner(&pos, storeFaults{}), "has the store count-2")
		s.Want("serves that partition", s.stage.Serves(2), false)
	})
}

func TestFolderOfAnotherOriginIsRefused(t *testing.T) {
	withTask(t, func(s *site) {
		s.stage.DataDir = s.TempDir()
		s.disk.listed = []int{0}
		s.WantError("no origin", s.stage.checkFolder(), "")
		for _, brokers := range [][]string{nil, {"a", "b"}} {
			s.stage.origin = origin{Cluster: "one", Changelog: "log", Brokers: brokers}
			s.Must(s.stage.recordOrigin())
		}
		for _, tt := range []struct {
			now  origin
			want string
		}{
			{origin{Cluster: "one", Changelog: "log"}, ""},
			{origin{Cluster: "one", Changelog: "log", Brokers: []string{"b", "c"}}, ""},
			{origin{Cluster: "one", Changelog: "log", Brokers: []string{"c"}}, `cluster "a,b", not "c"`},
			{origin{Cluster: "two", Changelog: "log"}, `cluster "one", not "two"`},
			{origin{Cluster: "one", Changelog: "new"}, `topic "log", not "new"`},
		} {
			s.stage.origin = tt.now
			s.WantError("the folder", s.stage.checkFolder(), tt.want)
			s.WantError("a store", s.stage.checkOrigin(s.Env.TopicID(s.Topics.Changelog)), tt.want)
		}
		s.disk.listed = nil
		s.WantError("no stores", s.stage.checkFolder(), "")
	})
}
