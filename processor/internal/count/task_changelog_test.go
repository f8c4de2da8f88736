package count

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

func TestReplacedCountsAreWrittenAgain(t *testing.T) {
	for _, running := range []bool{true, false} {
		withTask(t, func(s *site) {
			topic := s.Topics.Changelog
			s.counted("cat", "dog")
			if running {
				s.lead()
			}
			s.Write(topic, tasktest.Record("cat", "hello"), tasktest.Record("eel", "hello"), tasktest.Record("\x00?", ""), schema.NoCounts("fox"))
			fox := s.End(topic) - 1
			if !running {
				s.lead()
			}
			s.send(s.sums(1, "dog"), s.sums(2))
			s.Settle()
			s.Want("total of cat", s.logged("cat"), 1)
			s.Want("eel has no counts", schema.IsNoCounts(s.Last(topic, "eel")), true)
			s.Want("last offset of fox", s.Last(topic, "fox").Offset, fox)
			s.WantMetric("likes_passed_over_total", 3)
			s.Want("errors in the log", s.Logged("level=ERROR"), 0)
		})
	}
}

// A publication reads the changelog only if its offsets show foreign records, and rewrites it if they show a loss.
func TestOffsetsOfAPublicationAreChecked(t *testing.T) {
	withTask(t, func(s *site) {
		c := s.steps()
		s.Refuse(kmsg.Fetch, s.Topics.Changelog, kerr.TopicAuthorizationFailed)
		publish := func(pane likes.Pane) error {
			s.send(s.sums(pane, "cat"), s.sums(pane+1))
			s.fold(c)
			return errors.Join(c.publish(s.Context(), 9), c.finish(s.Context()))
		}
		s.Must(errors.Join(publish(0), publish(1)))
		c.repair.written++
		s.WantError("after a loss", publish(2), "went backward")
	})
}

func TestErasedVideoLeavesTheStore(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat", "dog")
		s.Write(s.Topics.Changelog, schema.Tombstone("cat", s.at(1)), schema.ErasedMarker(), positionRecord(s.committed()))
		s.lead()
		s.send(s.sums(1, "cat", "dog"))
		s.Want("total of cat", s.running()["cat"].Total, 1)
		s.Want("total of dog", s.running()["dog"].Total, 2)
		s.WantMetric("likes_passed_over_total", 0)
	})
}

func TestLaterRecordsSettleEarlierOnes(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat")
		counts := string(s.Last(s.Topics.Changelog, "cat").Value)
		s.Write(s.Topics.Changelog, &kgo.Record{Key: schema.ResendKey}, tasktest.Record("cat", "hello"),
			tasktest.Record("cat", counts), positionRecord(s.committed()))
		c := s.steps()
		s.Want("resending", c.resending(), false)
		s.Want("state", c.state(), schedule.Counting)
	})
}

func TestScrubNotesTheLastRecordOfEachVideo(t *testing.T) {
	withTask(t, func(s *site) {
		topic := s.Topics.Changelog
		s.counted("cat")
		counts := string(s.Last(topic, "cat").Value)
		for _, key := range []string{"cat", "dog", "eel", "fox", "\x00?", window.PositionKey} {
			s.Write(topic, tasktest.Record(key, "hello"))
		}
		s.Write(topic, tasktest.Record("cat", counts), schema.Tombstone("dog", time.Now()), schema.NoCounts("eel"))
		replaced, stop := s.task.startScrub(s.Context())
		for _, want := range []map[string]bool{{"eel": false, "fox": true}, nil} { // the next round is not due
			var got map[string]bool
			select {
			case got = <-replaced:
			case <-time.After(2 * scrubAfter):
			}
			s.Want("videos without counts", got, want)
		}
		stop()
		s.WantMetric("likes_passed_over_total", 1)
		s.WantMetric("likes_scrubs_total", 1)
		s.WantMetric("likes_damaged_changelogs", 0)
	})
}

func TestDamageIsReportedWhileItLasts(t *testing.T) {
	withTask(t, func(s *site) {
		topic := s.Topics.Changelog
		wantDamage := func(want float64) {
			s.Helper()
			s.Pass(scrubAfter + 5*time.Second)
			s.WantMetric("likes_damaged_changelogs", want)
		}
		s.Write(topic, tasktest.Record("cat", "hello"))
		allow := s.Refuse(kmsg.Fetch, topic, kerr.CorruptMessage)
		_, stop := s.task.startScrub(s.Context())
		wantDamage(1)
		allow()
		wantDamage(0)
		stop()

		s.Write(topic, tasktest.Record(window.PositionKey, "\x07later"))
		_, stop = s.task.startScrub(s.Context())
		wantDamage(1)
		wantDamage(1)
		s.Want("reports", s.Logged("a restore would fail"), 2)
		stop()
		s.WantMetric("likes_damaged_changelogs", 0)
	})
}

func TestPositionFitsTheStore(t *testing.T) {
	complete := window.Identity{To: window.TopicID{1}}
	head := state.Head{Position: window.Position{Identity: complete, Published: 5}, HasPosition: true, Changelog: 10}
	for _, tt := range []struct {
		offset int64
		pos    window.Position
		fits   bool
	}{
		{9, head.Position, true},
		{9, window.Position{Identity: complete, Published: 6}, false},
		{10, window.Position{Identity: complete, Published: 6}, true},
		{10, window.Position{Identity: complete, Published: 4}, false},
		{10, window.Position{Published: 5}, false}, // a rewrite that this store could finish
		{10, window.Position{Published: 6}, true},
	} {
		if err := fits(&head, tt.offset, &tt.pos); (err == nil) != tt.fits {
			t.Errorf("%+v at offset %d: got %v, want it to fit: %v", tt.pos, tt.offset, err, tt.fits)
		}
		if err := fits(new(state.Head), tt.offset, &tt.pos); err != nil {
			t.Errorf("%+v does not fit an empty store: %v", tt.pos, err)
		}
	}
}

func TestLeaderEpochShowsALoss(t *testing.T) {
	withTask(t, func(s *site) {
		topic := s.Topics.Changelog
		s.counted("cat")
		kept, end := s.committed(), s.End(topic)
		s.NewEpoch(topic)
		s.Write(topic, positionRecord(kept))
		lost := kept
		lost.Published++
		for name, tt := range map[string]struct {
			head state.Head
			want string
		}{
			"within its epoch":       {state.Head{Position: lost, Changelog: end}, ""},
			"beyond its epoch":       {state.Head{Position: lost, Changelog: end + 1}, "has lost records"},
			"the record is the same": {state.Head{Position: kept, Changelog: end + 1}, ""},
			"the store has no epoch": {state.Head{Position: lost, Changelog: end + 1, Epoch: window.NoEpoch}, ""},
		} {
			tt.head.HasPosition = true
			s.WantError(name, s.task.checkEpoch(s.Context(), &tt.head), tt.want)
		}
	})
}

// The changelog lacks the pane in which dog was liked. Only an import can have changed cat since.
func TestRewriteHasTheVideosThatMayBeLost(t *testing.T) {
	for imports, videos := range []int{1, 2} {
		withTask(t, func(s *site) {
			s.counted("cat")
			older := s.committed()
			stop := s.lead()
			s.send(s.sums(1, "dog"), s.sums(2))
			s.Must(stop())
			older.Imports.Steps = uint64(imports)
			s.changeStore(func(h *state.Head) { h.Position.Imports = older.Imports })
			s.NewEpoch(s.Topics.Changelog)
			s.Write(s.Topics.Changelog, positionRecord(older))
			s.Must(s.lead()())
			s.Want("rewrites with so many videos", s.Logged(fmt.Sprint("videos=", videos)), 1)
			s.WantMetric("likes_running_counts_total", 2+2)
			s.Want("rewrites under way", s.stage.rewrites.Load(), 0)
			s.wantStoreAtEnd()
			s.Must(s.lead()())
			s.Want("stores set aside", s.disk.setAside, 0)
		})
	}
}

func TestLargeStoreIsReadToItsEnd(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("zebra")
		s.changeStore(func(*state.Head) {}, manyVideos(restoreBatch)...)
		c := s.steps()
		pos := s.committed()
		s.Expire(s.Topics.Changelog, s.End(s.Topics.Changelog))
		written, err := s.task.rewrite(s.Context(), c.restored, state.Head{Position: pos}, likes.Never)
		s.Must(err)
		s.Want("videos written", written, restoreBatch+1)
		var incomplete []bool
		records := s.Read(s.Topics.Changelog, 0)
		for _, r := range records {
			if p, err := window.ParsePosition(r.Value); err == nil {
				incomplete = append(incomplete, p.Incomplete())
			}
		}
		s.Want("positions are incomplete", incomplete, []bool{true, false})
		s.Want("records", len(records), written+2)

		pos.Published--
		for cursor, partial := range map[string]bool{"zebra": false, "yak": true} {
			pos.Cursor = cursor
			faults, err := s.task.inspect(s.Context(), c.store, &pos)
			s.Must(err)
			s.Want("faults, if published up to "+cursor, faults, storeFaults{partial: partial})
		}
		pos.Published++
		s.Env.RepartitionPartitions = 2
		faults, err := s.task.inspect(s.Context(), c.store, &pos)
		s.Must(err)
		s.Want("faults with more partitions", faults, storeFaults{foreign: true})
	})
}

func TestReplayBeginsWithinTheTopic(t *testing.T) {
	withTask(t, func(s *site) {
		c := s.steps()
		s.send(s.sums(0), s.sums(1), s.sums(2))
		s.Expire(s.Topics.Repartition, 1)
		pos := s.committed()
		for replay, want := range []int64{1, 1, 2, 3, 3} {
			pos.Replay = int64(replay)
			s.Must(s.task.takePosition(s.Context(), c.restored, pos))
			s.Want("replay offset", c.restored.position.Replay, want)
		}
		s.Want("losses in the log", s.Logged("level=ERROR"), 2)
		pos.From = window.TopicID{1}
		s.Must(s.task.takePosition(s.Context(), c.restored, pos))
		s.Want("replay offset in a new topic", s.committed().Replay, 1)
		s.Want("identity", s.committed().Identity, s.task.countIdentity())
	})
}

func TestOutdatedStoreNeedsSumsOrLikes(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat")
		pos := s.committed()
		until := time.UnixMilli(s.at(1).UnixMilli()).Add(s.Env.Grace)
		s.Want("inputs", s.task.inputs(&pos), []task.Input{{Topic: s.Topics.Ingestion, Next: 1, Until: until}})
		pos.SkipFinals(0, s.first+1, "cat")
		check := func() error { return s.task.checkReplay(s.Context(), &pos) }
		for range 3 {
			s.Write(s.Topics.Ingestion, tasktest.Record("", "cat"))
		}
		s.send(s.sums(1, "cat"))
		s.Expire(s.Topics.Ingestion, 2)
		s.WantError("the likes after the sums remain", check(), "")
		s.Expire(s.Topics.Ingestion, 3)
		s.WantError("a like is gone", check(), "is outdated")
		s.send(s.sums(2))
		s.WantError("the sums close the pane", check(), "")
		pos.From = window.TopicID{1}
		s.WantError("the sums are of another topic", check(), "is outdated")
		pos.At.Ingestion[0].Origin.Topic = window.TopicID{1}
		s.Want("inputs of another ingestion topic", len(s.task.inputs(&pos)), 0)
	})
}

// writeFinal writes a final count of the shortest window.
func (s *site) writeFinal(key string, f likes.Final) {
	f.Type = cmp.Or(f.Type, likes.Windows[0].Name)
	f.Start = f.End.Add(-time.Minute)
	f.Count = 1
	s.Write(s.Topics.Aggregations[0], &kgo.Record{Partition: 1, Key: []byte(key), Value: new(likes.Encoder).Final(nil, &f)})
}

func TestOnlyOwnFinalCountsAreSkipped(t *testing.T) {
	withTask(t, func(s *site) {
		s.writeFinal("cat", likes.Final{Video: "cat", End: s.at(1)})
		s.writeFinal("another key", likes.Final{Video: "dog", End: s.at(2)})
		s.writeFinal("eel", likes.Final{Video: "eel", End: s.at(2), Type: likes.Windows[1].Name})
		s.writeFinal("fox", likes.Final{Video: "fox", End: s.at(60)})
		s.Must(s.lead()())
		s.Want("last final count", s.committed().Written[0], window.LastFinal{Pane: s.first, Video: "cat"})
		s.wantStoreAtEnd()
	})
}

func TestFirstStartIsRefusedIfTotalsWouldBeLost(t *testing.T) {
	expired := func(s *site, topic string) {
		s.Write(topic, tasktest.Record("", "cat"))
		s.Expire(topic, 1)
	}
	for name, sign := range map[string]func(*site){
		"sums were deleted":  func(s *site) { expired(s, s.Topics.Repartition) },
		"likes have expired": func(s *site) { expired(s, s.Topics.Ingestion) },
		"likes were read":    func(s *site) { s.Write(s.Topics.Positions, tasktest.Record(window.PositionKey, "")) },
		"the chain has no beginning": func(s *site) {
			s.sums(0, "cat")
			s.send(tasktest.Record("", "hello"), s.sums(0, "cat"))
		},
	} {
		withTask(t, func(s *site) {
			s.writeFinal("cat", likes.Final{Video: "cat", End: s.at(1)})
			sign(s)
			s.WantError(name, s.lead()(), "has lost its position")
			s.Want("empty stores deleted", s.disk.destroyed, 1)
		})
	}
}

func TestCountsWithoutAPositionAreKept(t *testing.T) {
	withTask(t, func(s *site) {
		var v window.Video
		v.Add(s.first, window.Count{Likes: 1})
		s.Write(s.Topics.Changelog, &kgo.Record{Key: []byte("cat"), Value: v.Append(nil)})
		s.WantError("the attempt", s.lead()(), "has lost its position")
		s.Want("stores deleted", s.disk.destroyed, 0)
	})
}

func TestChangelogMustBeAbleToReplaceAStore(t *testing.T) {
	withTask(t, func(s *site) {
		check := func(pos *window.Position) error {
			var store state.Head
			if pos != nil {
				store = state.Head{Position: *pos, HasPosition: true}
			}
			return s.task.checkReplaceable(s.Context(), &store, "has another layout")
		}
		s.WantError("an empty changelog", check(nil), "lacks counts")
		s.counted("cat")
		s.Write(s.Topics.Changelog, tasktest.Record("dog", "hello"))
		pos := s.committed()
		s.WantError("the same position", check(&pos), "")
		pos.Published++
		s.WantError("a later position", check(&pos), "lacks counts")
		s.Write(s.Topics.Changelog, tasktest.Record("cat", "\x07later"), tasktest.Record("dog", "hello"))
		s.WantError("a record of another version", check(nil), "start the version that wrote it")
		s.WantGauge(s.task.Task, "likes_restore_remaining_records", 1)
	})
}

func TestScrubBeginsAgainAfterALostEnd(t *testing.T) {
	withTask(t, func(s *site) {
		s.Write(s.Topics.Changelog, schema.NoCounts("cat"))
		lost := &scrub{
			t: s.task, requests: s.Env.Kafka.Reader.Requests(health.TopicPartition{Topic: s.Topics.Changelog}),
			replaced: make(chan map[string]bool, 1), videos: map[string]bool{"dog": true}, next: 1, end: 9,
		}
		ctx, cancel := context.WithTimeout(s.Context(), 3*scrubAfter)
		defer cancel()
		lost.run(ctx)
		close(lost.replaced)
		s.Want("videos without counts", <-lost.replaced, map[string]bool{"cat": false})
	})
}

// The eraser copies the last position, which does not show a request that no task has read yet.
func TestRequestToResendOutlastsErasures(t *testing.T) {
	withTask(t, func(s *site) {
		s.counted("cat", "dog")
		pos := s.committed()
		pos.Imports = pos.Imports.With()
		s.Write(s.Topics.Changelog, &kgo.Record{Key: schema.ResendKey},
			schema.Tombstone("cat", s.at(1)), schema.ErasedMarker(), positionRecord(pos))
		s.Want("resending", s.steps().resending(), true)
		s.Want("the topic that the next erasure finds complete", s.committed().Running, window.TopicID{})
	})
}
