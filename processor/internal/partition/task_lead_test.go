package partition

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/window"
)

func TestCommitIsReported(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.task.Progress.Interrupted(errors.New("an earlier attempt"))
		s.lead()
		s.send(keyed("a"), keyed("a"), like(" cat"), like("猫"))
		s.WantGauge(s.task.Task, "likes_watermark_age_seconds", 1)
		s.wantLikes(3)
		s.WantOffset(s.task.Task, 4)
		s.WantError("after a commit", s.task.Progress.Failure(), "")
		s.WantMetric("likes_read_total", 3)
		s.WantMetric("likes_repeated_total", 1)
		s.WantMetric("likes_suspect_records_total", 1)
		s.Want("warnings of forgotten keys", s.Logged("forgotten"), 0)
		s.Want("the limit for the audit", tasktest.Header(s.Last(s.Topics.Positions, window.PositionKey), keyLimitHeader), 1<<12)
	})
}

func TestFetchTakesMemoryUntilItsLastRecordIsAdded(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.send(like("cat"), like("dog"))
		r := s.runAt(s.positionAt(0))
		r.combiner.Limit(1)
		r.in.sub = s.Env.Kafka.LikesReader.Subscribe(s.Topics.Ingestion, 0, kgo.NewOffset().At(0))
		defer r.in.sub.Close()
		<-r.in.sub.Ready
		s.Must(r.fetch())
		s.Want("records added", r.combiner.Next(), 1)
		s.Want("the other record takes memory", s.Env.Kafka.Held() > 0, true)
		r.combiner.Flush(1)
		s.Must(r.fetch())
		s.Want("records added", r.combiner.Next(), 2)
		s.Want("signals to take the next fetch", len(r.in.sub.Ready), 1)
		s.WantReleased()
	})
}

func TestCommitsFollowTheBeat(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Env.CommitInterval = 10 * time.Second
		s.lead()
		s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
		s.wantCommits(1)
		s.send(like("cat")) // a watermark alone has not used up the interval
		s.wantCommits(2)
		s.send(like("cat"))
		s.send(like("cat"))
		s.wantCommits(2)
		s.Pass(10 * time.Second)
		s.wantCommits(3)
		s.wantLikes(3)
	})
}

func TestBacklogHasLongerIntervals(t *testing.T) {
	withTask(t, 1, func(s *site) {
		r := s.runAt(s.positionAt(0))
		s.Want("without a watermark", r.pace().Interval, s.Env.CommitInterval)
		r.combiner.AdvanceWatermark(time.Now().Add(-time.Hour).UnixMilli())
		s.Want("an hour behind", r.pace().Interval, time.Second)
		r.combiner.AdvanceWatermark(time.Now().UnixMilli())
		s.Want("up to date", r.pace().Interval, s.Env.CommitInterval)
	})
}

// The size of transactions adapts: the first has room for 81 sums, which turn out to be small.
func TestFullTaskCommitsAtOnce(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Env.CommitInterval = time.Hour
		s.task.Size.Most = commit.LeastTransaction
		first := s.task.Size.Records()
		for i := range 3 * first {
			s.Write(s.Topics.Ingestion, like(fmt.Sprint(i)))
		}
		s.lead()
		s.wantLikes(first)
	})
	withTask(t, 1, func(s *site) {
		s.Env.CommitInterval = time.Hour
		s.task.stage.Sums = 1
		s.send(like("ant"), like("bee"), like("cat"))
		s.Poison(s.Topics.Ingestion)
		s.send(like("dog"))
		s.lead()
		s.wantCommits(4)
		s.wantLikes(4)
		s.WantMetric("likes_dead_letters_total", 1)
	})
}

func TestIdleTaskCommitsOnceAPane(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		s.Pass(25 * time.Second)
		for _, commits := range []float64{1, 1, 2, 2} {
			s.WantError("without end offsets", s.task.Progress.Problem(), "behind")
			s.ListEnd(s.Topics.Positions, s.End(s.Topics.Positions))
			s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
			s.wantCommits(commits)
			s.WantError("with an end offset", s.task.Progress.Problem(), "")
			s.WantGauge(s.task.Task, "likes_watermark_age_seconds", 1+s.Env.IdleAfter.Seconds())
			s.Pass(21 * time.Second)
		}
	})
}

func TestWatermarkWaitsForUnreadLikes(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		asked := time.Now()
		end := s.Begin(s.Topics.Ingestion, likeAt(asked.Add(-time.Minute)))
		s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
		s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
		s.wantCommits(0)
		s.WantError("while it waits", s.task.Progress.Problem(), "")
		end(kgo.TryCommit)
		s.Pass(5 * time.Second)
		s.Want("watermark", s.committed().Watermark, asked.Add(-s.Env.IdleAfter).UnixMilli())
		s.Want("offset after the marker", s.committed().Next, 2)
		s.WantMetric("likes_dead_letters_total", 0)
	})
}

// Only a commit shows an idle task whether it was fenced, or has lost its batches.
func TestIdleTaskCommitsIfEndOffsetsLookWrong(t *testing.T) {
	topics := likes.DefaultTopics()
	for _, tt := range []struct {
		topic   string
		change  int64
		commits float64
	}{{topics.Positions, 0, 1}, {topics.Positions, 2, 2}, {topics.Repartition, -1, 1}, {topics.Repartition, -2, 2}} {
		withTask(t, 1, func(s *site) {
			s.lead()
			s.Pass(10 * time.Second)
			s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
			s.ListEnd(tt.topic, s.End(tt.topic)+tt.change)
			s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion)
			s.TellEnd(s.task.EndOffsets, s.Topics.Ingestion) // the listing is older than a second commit
			s.wantCommits(tt.commits)
		})
	}
}

func TestTimestampInTheFutureIsCorrected(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		for reported, ahead := range []time.Duration{schema.MaxAhead, time.Hour} {
			now := time.Now()
			s.send(likeAt(now.Add(ahead)))
			s.Want("watermark", time.UnixMilli(s.committed().Watermark).Sub(now).Round(time.Second), "0s")
			s.WantMetric("likes_timestamps_ahead_total", float64(reported))
		}
	})
}

func TestOldPositionsAreDeletedOnceAMinute(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		for _, positions := range []int{1, 2, 1} {
			s.send(like("cat"))
			s.Want("positions", len(s.Read(s.Topics.Positions, 0)), positions)
			s.Pass(every.PositionTrim / 2)
		}
	})
}

func TestDeadLetters(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		s.Poison(s.Topics.Ingestion)
		s.Settle()
		s.WantOffset(s.task.Task, 3)
		s.send(tasktest.Record("key", "cat", likes.CountHeader, "many"))
		s.WantOffset(s.task.Task, 4)
		s.wantLikes(0)
		s.WantMetric("likes_dead_letters_total", 2)
		s.WantMetric("likes_passed_over_total", 1)
		letters := s.Read(s.Topics.Dead, 0)
		if len(letters) != 2 {
			s.Fatalf("%d dead letters, want 2", len(letters))
		}
		s.Want("offsets of the batch", tasktest.Header(letters[0], "dead.batch"), 3)
		s.Want("the record's own header", tasktest.Header(letters[1], likes.CountHeader), "many")
	})
}

func TestDeadLettersAreBounded(t *testing.T) {
	withTask(t, 1, func(s *site) {
		rec := tasktest.Record("key", strings.Repeat("x", 1000), "name", "value")
		const size = 256 + 3 + 1000 + 64 + 4 + 5
		for limit, kept := range map[int32]int{2 * size: 1000, 2*size - 2: (size - 1) / 2} {
			r := s.runAt(s.positionAt(0))
			r.producer = &commit.Producer{MaxBatch: func(string) int32 { return limit }}
			r.addDeadLetter(rec, errors.New("too long"))
			s.Want("bytes of the value", len(r.dead.letters[0].Value), kept)
			s.Want("due", r.due(), true)
			r.Size.Most = letterBytes(r.dead.letters[0])
			s.Want("full at the transaction's size", r.full(), true)
			r.Size.Most++
			s.Want("full below it", r.full(), false)
		}
	})
}

// level reports whether the last commit has written to all repartition partitions.
func (s *site) level() bool {
	records := s.Read(s.Topics.Positions, 0)
	return string(records[len(records)-1].Key) == window.PositionKey
}

func TestNarrowFleetStaysLevel(t *testing.T) {
	withTask(t, mostDense, func(s *site) {
		s.lead()
		s.send(like("cat"))
		s.send(like("cat"))
		s.Want("level", s.level(), true)
	})
}

func TestWideFleetLevelsItsChains(t *testing.T) {
	for name, event := range map[string]func(s *site, stop func() error){
		"stop":        func(s *site, stop func() error) { s.Must(stop()) },
		"dead letter": func(s *site, _ func() error) { s.send(like("")) },
		"lost batch": func(s *site, _ func() error) {
			s.ListEnd(s.Topics.Repartition, 0)
			s.send(like("cat"))
		},
		"crash": func(s *site, stop func() error) {
			s.Fence(s.Topics.Positions)
			s.WantError("a fenced task", stop(), "not committed")
			s.Must(s.lead()())
		},
		"successor": func(s *site, _ func() error) {
			s.task.Yields.Store(true)
			s.send(like("cat"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTask(t, mostDense+1, func(s *site) {
				stop := s.lead()
				first := time.Now()
				s.send(likeAt(first))
				s.Pass(every.PositionTrim) // the next commit deletes all but its position and lags
				s.send(likeAt(first))
				s.Want("level at first", s.level(), false)
				s.Want("offset", s.committed().Next, 2)
				event(s, stop)
				s.Want("level", s.level(), true)
				s.wantLikes(int(s.Metric("likes_read_total")))
			})
		})
	}
}

func TestLikesForDevelopment(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Env.Dev = true
		s.Env.DevInterval = 5 * time.Second
		stop := s.lead()
		s.Pass(12 * time.Second)
		s.Must(stop())
		s.wantLikes(2)
	})
}

func TestStalledReadsGoOn(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Go(s.task.Attempt)
		s.Stall(s.Topics.Positions, s.task.Standby.EndOffsets)
		s.Want("the standby's offset", s.task.Standby.Next.Load(), s.End(s.Topics.Positions))
		s.task.TakeOver()
		s.Pass(5 * time.Second)
		s.Stall(s.Topics.Ingestion, s.task.EndOffsets)
		s.WantOffset(s.task.Task, s.End(s.Topics.Ingestion))
	})
}

// A process has three comparisons in an interval, of which a task may use one.
func TestClocksAreComparedOnceAnInterval(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.lead()
		s.Pass(every.ClockCheck)
		s.send(like("cat"))
		s.send(like("cat"))
		left := 0
		for s.Env.Clock.ClaimComparison(time.Now()) {
			left++
		}
		s.Want("comparisons left", left, 2)
	})
}
