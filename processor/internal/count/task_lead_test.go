package count

import (
	"errors"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/schedule"
	"distributed-counter/processor/window"
)

func TestSumsBecomeCounts(t *testing.T) {
	withTask(t, func(s *site) {
		stop := s.lead()
		s.task.Progress.Interrupted(errors.New("an earlier attempt"))
		s.Want("published at first", s.task.Progress.Final.Get().IsZero(), true)
		s.send(s.sums(0, "cat", "cat"), s.sums(-1, "cat"))
		var unlike likes.Headers
		s.Must(unlike.Add(likes.CountHeader, []byte("-1")))
		s.Must(s.combiner.AddLikes(s.combiner.Next(), s.at(0).UnixMilli(), []byte("cat"), &unlike))
		s.Begin(s.Topics.Repartition, s.sums(0, manyVideos(4)...))(kgo.TryCommit)
		s.Settle()
		for i, w := range s.running()["cat"].Windows {
			got := []any{w.Count, w.Late, w.Unlikes, w.Start.Sub(s.at(0)), w.End.Sub(w.Start).Minutes()}
			s.Want("likes, late likes, unlikes, start and minutes", got, []any{3, 1, 1, "0s", likes.Windows[i].Panes})
		}
		s.WantOffset(s.task.Task, 4)
		s.wantSent(4)
		s.WantReleased()
		s.WantMetric("likes_counted_total", 7)
		s.WantMetric("likes_late_total", 1)
		s.WantMetric("likes_taken_back_total", 1)
		s.WantMetric("likes_passed_over_total", 0)

		s.Pass(time.Until(s.at(1).Add(7 * time.Second)))
		before := s.Metric("likes_transactions_total")
		s.send(s.sums(1))
		for p := range 2 {
			for _, r := range s.Read(s.Topics.Aggregations[0], int32(p)) {
				f, err := likes.ParseFinal(r.Value)
				s.Must(err)
				s.Want("partition", p, likes.Partition(r.Key, 2))
				s.Want("end", f.End.Sub(s.at(0)), time.Minute)
			}
		}
		s.WantMetric("likes_final_counts_total", 5)
		s.WantMetric("likes_transactions_total", before+1)
		s.Want("look-ups are counted", s.Metric("likes_store_lookups_total") > 0, true)
		s.Want("delay", math.Round(s.Metric("likes_final_count_delay_seconds")), 7)
		s.Want("total in the changelog", s.logged("cat"), 2)
		s.Want("published", s.task.Progress.Final.Get(), s.at(1))
		s.WantError("after a publication", s.task.Progress.Failure(), "")
		s.Want("errors in the log", s.Logged("level=ERROR"), 0)
		s.Must(stop())
		s.wantStoreAtEnd()

		s.newTask()
		s.lead()
		s.Want("published, for a successor", s.task.Progress.Final.Get(), s.at(1))
	})
}

func TestFoldingPausesWhilePanesAreDue(t *testing.T) {
	withTask(t, func(s *site) {
		const panes = maxDuePanes + 3
		for pane := range likes.Pane(panes) {
			s.Write(s.Topics.Repartition, s.sums(pane, "cat"))
		}
		c := s.steps()
		c.in.replayTo = panes
		s.Want("state", c.state(), schedule.Replaying)
		s.Settle()
		s.fold(c)
		s.WantOffset(s.task.Task, maxDuePanes+1)
		s.WantGauge(s.task.Task, "likes_restore_remaining_records", 2)
		s.Want("state", c.state(), schedule.Draining)
		s.Want("the rest takes memory", s.Env.Kafka.Held() > 0, true)
		s.Must(errors.Join(c.publish(s.Context(), 100), c.finish(s.Context())))
		s.send(s.sums(panes-1, "cat"))
		s.fold(c)
		s.Want("state", c.state(), schedule.Counting)
		s.WantMetric("likes_counted_total", panes+1)
		s.WantMetric("likes_passed_over_total", 0)
		s.WantReleased()
		c.in.replayTo = 99
		s.Want("state with fewer due panes", c.state(), schedule.Replaying)
	})
}

func TestForeignSumsArePassedOver(t *testing.T) {
	withTask(t, func(s *site) {
		stop := s.lead()
		s.send(tasktest.Record("", "hello"))
		s.Poison(s.Topics.Repartition)
		s.Settle()
		s.WantOffset(s.task.Task, 4)
		s.WantMetric("likes_passed_over_total", 2)
		s.send(tasktest.Record("", "\x07later"))
		s.WantError("a record of another version", stop(), "start the version that wrote it")
	})
}

func TestSumsAreDeletedUnread(t *testing.T) {
	for fenced, want := range map[bool]string{false: "are not published yet", true: "not committed"} {
		withTask(t, func(s *site) {
			stop := s.lead()
			if fenced {
				s.Fence(s.Topics.Changelog)
			}
			s.Refuse(kmsg.Fetch, s.Topics.Repartition, kerr.OffsetOutOfRange)
			s.Pass(3 * time.Second)
			s.WantError("the attempt", stop(), want)
		})
	}
}

func TestTaskAsksForAGapUntilItIsClosed(t *testing.T) {
	withTask(t, func(s *site) {
		s.lead()
		requestsAfter := func(d time.Duration) int {
			s.Pass(d)
			return len(s.Read(s.Topics.Positions, 0))
		}
		missing := s.sums(0, "cat")
		s.send(s.sums(0, "cat"))
		s.Want("requests at first", requestsAfter(0), 0)
		s.Want("requests after the patience", requestsAfter(gapPatience), 1)
		s.send(s.sums(0, "cat"))
		s.Want("requests after another batch", requestsAfter(gapPatience), 1)
		s.Want("requests after one pause", requestsAfter(askAgain), 2)
		s.Want("requests after two", requestsAfter(askAgain), 2)
		s.Want("requests after three", requestsAfter(askAgain), 3)
		s.send(missing)
		s.Want("requests without a gap", requestsAfter(5*askAgain), 3)
	})
}

func TestOldSumsAreDeletedOnePublicationLater(t *testing.T) {
	for keep, deletes := range map[time.Duration]bool{time.Second: true, time.Hour: false} {
		withTask(t, func(s *site) {
			s.stage.KeepSums = keep
			s.send(s.sums(0, "cat"), s.sums(1)) // before the start, so that one publication has both
			s.lead()
			replay := s.committed().Replay
			s.send(s.sums(2))
			s.Want("first offset within a pane", s.Start(s.Topics.Repartition), 0)
			s.Pass(time.Minute)
			s.send(s.sums(3))
			s.Want("deleted up to the earlier replay offset", s.Start(s.Topics.Repartition) == replay, deletes)
		})
	}
}

func (s *site) videoBytes() float64 {
	s.stage.Tick(s.Context(), true)
	return s.Metric("likes_memory_bytes")
}

func TestCountingInPartsEnds(t *testing.T) {
	withTask(t, func(s *site) {
		s.stage.Videos = 4_000
		stop := s.lead()
		for videos := range slices.Chunk(manyVideos(600), 100) {
			s.Write(s.Topics.Repartition, s.sums(0, videos...))
		}
		s.Pass(5 * time.Second)
		s.Want("memory is full", s.task.Progress.MemoryFull.Get(), true)
		next, _ := s.task.Progress.Position()
		sent := *s.task.Progress.Sent.Get()
		s.Want("the task claims all batches", max(next, sent) == 6, false)
		s.send(s.sums(1, "cat"))
		s.Pass(20 * time.Second)
		s.WantMetric("likes_final_counts_total", 600)
		s.Want("memory is full", s.task.Progress.MemoryFull.Get(), false)
		s.Want("videos with running counts", len(s.running()), 601)
		s.WantOffset(s.task.Task, 7)
		s.wantSent(7)
		s.Must(stop())
	})
}

func TestActiveTasksShareTheMemory(t *testing.T) {
	withTask(t, func(s *site) {
		stop := s.lead()
		s.send(s.sums(0, manyVideos(300)...))
		used := s.videoBytes()
		s.Want("videos take memory", used > 0, true)
		s.Must(stop())
		s.Want("bytes after the attempt", s.videoBytes(), 0)

		c := s.steps()
		s.Settle()
		s.fold(c)
		s.stage.Videos = 3 * c.counter.Memory() / 2
		other := s.NewTask(s.stage)
		other.TakeOver()
		c.limitVideos()
		s.Want("paused beside another task", c.paused(), true)
		other.End()
		c.limitVideos()
		s.Want("paused alone", c.paused(), false)
	})
}

func parcel(partitions int, videos ...string) *kgo.Record {
	p := window.Parcel{Import: window.ImportID{1}, Partitions: partitions, Through: window.AllVideos}
	for _, id := range videos {
		p.Totals = append(p.Totals, window.ImportedTotal{ID: id, Total: 100})
	}
	return &kgo.Record{Key: []byte(window.ParcelKey), Value: p.Append(nil)}
}

func TestParcelIsImportedOnce(t *testing.T) {
	withTask(t, func(s *site) {
		stop := s.lead()
		s.send(s.sums(0, "cat"), parcel(2), tasktest.Record(window.ParcelKey, "junk"))
		s.WantMetric("likes_passed_over_total", 2)
		s.send(parcel(1, "cat", "dog"), parcel(1, "cat", "dog"), s.sums(0, "cat"))
		s.Want("total of cat", s.running()["cat"].Total, 102)
		s.Want("total of dog", s.running()["dog"].Total, 100)
		s.Want("dog in the changelog", s.logged("dog"), 100)
		s.Must(stop())
		s.wantStoreAtEnd()
	})
}

func TestImportKeepsToItsLimit(t *testing.T) {
	withTask(t, func(s *site) {
		c := s.steps()
		s.send(s.sums(0, "cat"), parcel(1, manyVideos(5)...), s.sums(0, "cat"))
		s.fold(c)
		s.WantOffset(s.task.Task, 2)
		c.resentTo = "w"
		s.task.Progress.Interrupted(errors.New("an earlier attempt"))
		s.Must(errors.Join(c.importParcel(s.Context(), 4), c.finish(s.Context())))
		s.WantMetric("likes_running_counts_total", 2)
		s.Want("state", c.state(), schedule.Importing)
		s.Want("a resend goes on after", c.resentTo, "w")
		s.WantError("after a step", s.task.Progress.Failure(), "")
	})
}

func TestResendSharesTransactionsWithNewLikes(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted(manyVideos(6)...)
		s.Write(s.Topics.Changelog, &kgo.Record{Key: schema.ResendKey})
		c := s.steps()
		s.send(s.sums(1, "ant", "bee", "cat"))
		s.fold(c)
		for _, resentTo := range []string{"v00001", "v00004", "v00005", "v00005"} {
			s.Want("resending", c.resending(), true)
			s.Must(errors.Join(c.sendRunning(s.Context(), 4), c.finish(s.Context())))
			s.Want("sent again up to", c.resentTo, resentTo)
		}
		s.Want("resending", c.resending(), false)
		s.WantMetric("likes_running_counts_total", 6+3+6)
	})
}

func TestFreshnessFollowsTheOldestUnsentCount(t *testing.T) {
	withTask(t, func(s *site) {
		c := s.steps()
		turn := func(limit int) {
			before := *s.task.Progress.Sent.Get()
			s.Must(c.sendRunning(s.Context(), limit))
			c.noteTaken()
			s.wantSent(before) // not before the commit
			s.Must(c.finish(s.Context()))
		}
		c.noteTaken()
		s.send(s.sums(0, "ant", "bee"))
		s.fold(c)
		turn(1)
		s.wantSent(0)
		s.send(s.sums(0, "cat", "dog"))
		s.fold(c)
		s.Want("waited", s.task.Progress.Waited(), time.Second)
		turn(1)
		s.wantSent(1)
		s.Pass(2 * time.Second)
		s.Want("waited, once the first batch is sent", s.task.Progress.Waited(), 2*time.Second)
		c.in.replayTo = 3
		c.noteTaken()
		s.Want("waited in a replay", s.task.Progress.Waited(), "0s")
		c.in.replayTo = 0
		turn(9)
		s.wantSent(2)
	})
}

func TestTaskReportsWhatIsOverdue(t *testing.T) {
	withTask(t, func(s *site) {
		c := s.steps()
		after := func(d time.Duration, end int64) error {
			s.Pass(d)
			c.reportProgress(health.EndOffset{Time: time.Now(), Offset: end})
			return s.task.Progress.Problem()
		}
		sendRunning := func() { s.Must(errors.Join(c.sendRunning(s.Context(), 1), c.finish(s.Context()))) }
		s.task.Resume("counting", 0)
		s.WantError("idle", after(30*time.Second, 0), "")
		s.WantError("an unread batch", after(30*time.Second, 1), "is 30s behind")
		s.send(s.sums(2, "ant", "bee", "cat"))
		s.fold(c)
		s.WantError("the batch is folded", after(0, 1), "")
		s.WantError("running counts wait", after(29*time.Second, 1), "is 30s behind")
		c.in.inParts = true
		sendRunning()
		s.WantError("those of a part are sent", after(0, 1), "is 30s behind")
		c.in.inParts = false
		sendRunning()
		s.WantError("some are sent", after(0, 1), "")
		sendRunning()
		s.Must(errors.Join(c.publish(s.Context(), 9), c.finish(s.Context())))
		s.WantError("a watermark is missing", after(time.Until(s.at(4)), 1), "is 53s behind: it waits for ingestion partition 0")
		s.WantGauge(s.task.Task, "likes_watermark_age_seconds", 120)
		s.Want("in a backlog", c.inBacklog(), false)
		s.Pass(10 * time.Second)
		s.Want("in a backlog", c.inBacklog(), true)
	})
}

func TestStalledReadsGoOn(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat")
		s.newTask()
		s.Go(s.task.Attempt)
		s.Stall(s.Topics.Changelog, s.task.Standby.EndOffsets)
		s.Want("the standby's offset", s.task.Standby.Next.Load(), s.End(s.Topics.Changelog))
		s.promote()
		s.Pass(5 * time.Second)
		s.Stall(s.Topics.Repartition, s.task.EndOffsets)
		s.WantOffset(s.task.Task, s.End(s.Topics.Repartition))
		s.Pass(10 * time.Second)
		s.WantError("health", s.task.Progress.Problem(), "")
	})
}

func TestOnlyABusyTaskTicks(t *testing.T) {
	withTask(t, func(s *site) {
		var turns atomic.Int32
		s.Env.Hold = func() error {
			turns.Add(1)
			return nil
		}
		s.lead()
		turns.Store(0)
		s.Settle()
		s.Want("turns while idle", turns.Load(), 0)
		s.send(tasktest.Record("", "no transaction follows"))
		s.Want("ticks after a record", turns.Load() > 5, true)
	})
}

// In a backlog, a higher budget would not help, so waiting counts must not ask for one.
func TestCappedBudgetIsNoWait(t *testing.T) {
	withTask(t, func(s *site) {
		s.Env.BacklogBudget = 1
		s.lead()
		s.send(s.sums(-60))
		s.send(s.sums(-60, manyVideos(50)...))
		s.Want("running counts wait", len(s.running()) < 50, true)
		s.Want("waited", s.task.Progress.Waited(), "0s")
	})
}
