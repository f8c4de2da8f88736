package viewer

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest/tasktest"
	"distributed-counter/processor/internal/viewer/ledger"
)

func TestIntentsBecomeSums(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.task.Progress.Interrupted(errors.New("an earlier attempt"))
		pane := time.Now().Truncate(time.Minute).UnixMilli()
		s.Begin(intentsTopic, intent("ann", "+cat"), intent("bob", "+cat"), intent("ann", "+dog"), intent("ann", "junk"))(kgo.TryCommit)
		s.lead()
		var sums, marks []string
		for _, r := range s.Read(s.Topics.Ingestion, 0) {
			sums = append(sums, string(r.Value)+tasktest.Header(r, likes.CountHeader))
			marks = append(marks, tasktest.Header(r, pairs.MarkHeader))
			s.Want("pane", tasktest.Header(r, pairs.TimeHeader), pane)
			s.Want("kind", tasktest.Header(r, likes.KindHeader), likes.Clicked)
		}
		slices.Sort(sums)
		s.Want("sums", sums, []string{"cat2", "dog"})
		s.Want("marks", marks, []string{"", s.committed().Mark.String()})
		s.WantError("after a commit", s.task.Progress.Failure(), "")
		s.WantMetric("likes_viewer_pairs", 3)
		s.Want("look-ups are counted", s.Metric("likes_store_lookups_total") >= 3, true)
		s.WantMetric("likes_transactions_total", 2) // with the first position
		// A fetch that the restore no longer needed counts until its reader polls again.
		s.stage.Readers.Reader.Subscribe(likesTopic, 0, kgo.NewOffset().AtEnd()).Close()
		s.Want("bytes of fetches", s.stage.Readers.Held(), 0)
		s.Poison(intentsTopic)
		s.Pass(2 * time.Second)
		s.WantOffset(s.task.Task, 8)
		s.WantMetric("likes_viewer_intents_total", 5)
		s.WantMetric("likes_passed_over_total", 2)
	})
}

func TestCommitsComeBetweenTwoBeats(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Env.CommitInterval = 20 * time.Second
		beat := time.Now().Truncate(20 * time.Second)
		s.lead()
		for _, due := range []time.Duration{10 * time.Second, 30 * time.Second} {
			s.send(intent("ann", "+cat"))
			s.send(intent("ann", "-cat"))
			s.Pass(time.Until(beat.Add(due + time.Second)))
			s.Want("time of the commit", s.Last(likesTopic, pairs.PositionKey).Timestamp.Sub(beat), due)
		}
	})
}

func TestBacklogFillsItsTransactions(t *testing.T) {
	for size, commits := range map[int]float64{commit.LeastTransaction: 3, commit.MostTransaction: 1} {
		withTask(t, 1, func(s *site) {
			s.Env.CommitInterval = time.Hour
			s.stage.Transaction = size
			s.newTask()
			records := make([]*kgo.Record, 3*ledger.MaxEntries-1)
			for i := range records {
				records[i] = intent(fmt.Sprint(i), "+cat")
			}
			s.Begin(intentsTopic, records...)(kgo.TryCommit)
			s.lead()
			s.Want("pairs", s.committed().Pairs, len(records))
			s.WantMetric("likes_transactions_total", 1+commits)
		})
	}
}

func TestOpeningWaitsForThePurge(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"), intent("ann", "+dog"))
		s.Env.CommitInterval = 10 * time.Second
		s.lead()
		s.send(intent("bob", "-eel")) // so the closing has to wait for its commit
		s.send(intent("", "ccat"), intent("", "ocat"), intent("bob", "+cat"))
		s.Pass(3 * s.Env.CommitInterval)
		s.wantLiked("ann", "dog")
		s.wantLiked("bob", "cat")
	})
}

func TestIntentOfAnotherPartitionIsForwarded(t *testing.T) {
	withTask(t, 2, func(s *site) {
		chore := string(pairs.Chore{Kind: likes.Imported, Until: 7}.Append(nil))
		sent := intent(viewerOf(1), "-cat", pairs.OperatorHeader, chore, "other", "")
		s.handled(sent)
		got := s.Read(intentsTopic, 1)
		if len(got) != 1 {
			s.Fatalf("%d intents were forwarded, want 1", len(got))
		}
		s.Want("chore", tasktest.Header(got[0], pairs.OperatorHeader), chore)
		s.Want("time", tasktest.Header(got[0], pairs.SentHeader), sent.Timestamp.UnixMilli())
		_, code := s.ask(pairs.Query{Viewer: viewerOf(1), Limit: 1})
		s.Want("status of a read", code, 421)

		s.handled(intent(viewerOf(1), "+dog", pairs.ServerHeader, ""))
		for i, r := range s.Read(intentsTopic, 1) {
			byServer := slices.ContainsFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == pairs.ServerHeader })
			s.Want("by a server", byServer, i == 1)
		}
		s.Want("forwarded intents", len(s.Read(intentsTopic, 1)), 2)
	})
}

func TestForwardedIntentYieldsToLaterOnes(t *testing.T) {
	withTask(t, 1, func(s *site) {
		forwarded := func(value string, age time.Duration) *kgo.Record {
			return intent("ann", value, pairs.SentHeader, fmt.Sprint(time.Now().Add(-age).UnixMilli()))
		}
		s.handled(intent("ann", "+ant"), intent("ann", "+bee"), forwarded("+cat", time.Hour), forwarded("+dog", time.Second))
		s.handled(forwarded("-ant", time.Minute), forwarded("-bee", 0), forwarded("-cat", time.Minute), forwarded("-dog", time.Minute),
			forwarded("+eel", time.Minute), intent("ann", "-eel"), forwarded("+fox", 0))
		s.wantLiked("ann", "ant", "dog", "fox")
	})
}

func TestParcelLeavesOutWhatWasTakenBackMeanwhile(t *testing.T) {
	withTask(t, 1, func(s *site) {
		parcel := func(seen int64, videos ...string) *kgo.Record {
			p := &pairs.Parcel{Seen: seen}
			for _, video := range videos {
				p.Rows = append(p.Rows, pairs.Row{Viewer: "ann", Video: video, Exists: true, At: 1})
			}
			return &kgo.Record{Value: pairs.Intent{Op: pairs.Add, Parcel: p}.AppendValue(nil)}
		}
		s.handled(intent("ann", "-ant"), intent("ann", "-bee"), parcel(1, "ant", "bee"),
			intent("ann", "-cat"), intent("ann", "-dog"), parcel(1, "bee", "cat", "eel"), parcel(5, "dog"))
		s.wantLiked("ann", "ant", "dog", "eel")

		late := ledger.Entry{Offset: pairs.MaxUnseen + 1, Parcel: &pairs.Parcel{Rows: make([]pairs.Row, 1)}}
		s.Must(new(leader).leaveOutRemoved(s.Context(), &late))
		s.Want("pairs of a parcel that is too late", len(late.Parcel.Rows), 0)
	})
}

func TestAnswersSayHowRecentTheyAre(t *testing.T) {
	withTask(t, 1, func(s *site) {
		wantAge := func(what string, seconds int, stale bool) {
			s.Helper()
			a, _ := s.ask(pairs.Query{Viewer: "ann", Limit: 1})
			s.Want(what+": age", time.Since(time.UnixMilli(a.AsOf)).Round(time.Second).Seconds(), seconds)
			s.Want(what+": stale", a.Stale, stale)
		}
		s.lead()
		wantAge("after the start", 3, false)
		s.Pass(30 * time.Second)
		wantAge("without end offsets", 33, true)
		s.TellEnd(s.task.EndOffsets, intentsTopic)
		wantAge("with an end offset", 1, false)
		s.WantError("health", s.task.Progress.Problem(), "")
		s.task.EndOffsets <- health.EndOffset{Time: time.Now(), Offset: 9}
		s.Settle()
		wantAge("with unread intents", 2, false)
		s.send(intent("ann", "+cat"))
		wantAge("after one of them", 1, false)
		s.send(&kgo.Record{Key: []byte("ann"), Value: []byte("+dog"), Timestamp: time.Now().Add(time.Minute)})
		wantAge("after one from the future", 2, false)
		reached := time.Now()
		s.TellEnd(s.task.EndOffsets, intentsTopic)
		wantAge("after the others were lost", 1, false)
		s.Pass(2 * time.Minute)
		s.Want("the time for the notes of a loss", s.task.Losses.Behind(), reached)
	})
}

func TestIdleLeaderWatchesItsChangelog(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.ListEnd(likesTopic, 0) // outdated by the task's first write
		s.Settle()
		stop := s.lead()
		s.TellEnd(s.task.EndOffsets, intentsTopic)
		s.WantMetric("likes_transactions_total", 1)
		s.Pass(pairs.WriteEvery)
		s.ListEnd(likesTopic, s.End(likesTopic))
		now := time.Now().UnixMilli()
		for range 2 {
			s.TellEnd(s.task.EndOffsets, intentsTopic)
			s.WantMetric("likes_transactions_total", 2)
		}
		s.Want("the store is current as of", s.task.store.Head().Current, now)
		s.ListEnd(likesTopic, s.Last(likesTopic, pairs.PositionKey).Offset)
		s.TellEnd(s.task.EndOffsets, intentsTopic)
		s.WantError("without its last record", stop(), transaction.ErrLostEnd.Error())
	})
}

func TestPositionMovesIntoTheIntents(t *testing.T) {
	for _, tt := range []struct {
		from, to int64
		metric   string
	}{{1, 3, "likes_deleted_unread_total"}, {5, 3, "likes_truncated_records_total"}} {
		withTask(t, 1, func(s *site) {
			s.handled()
			pos := s.committed()
			pos.Next = tt.from
			s.Write(likesTopic, positionRecord(pos))
			s.send(intent("ann", "+ant"), intent("ann", "+bee"), intent("ann", "+cat"))
			s.Expire(intentsTopic, 3)
			stop := s.lead()
			s.Want("offset", s.committed().Next, tt.to)
			s.WantMetric(tt.metric, 2)
			s.TellEnd(s.task.EndOffsets, intentsTopic)
			time.AfterFunc(time.Millisecond, func() { s.task.EndOffsets <- health.EndOffset{Time: time.Now(), Offset: 3} })
			_, code := s.ask(pairs.Query{Viewer: "ann", Limit: 1, Next: min(tt.from, tt.to) + 1})
			s.Want("status for the first lost intent", code, 410)
			s.Refuse(kmsg.Fetch, intentsTopic, kerr.OffsetOutOfRange)
			s.Pass(3 * time.Second)
			s.WantError("a position in range", stop(), "has refused offset 3")
		})
	}
}

func TestLimitsOfQueries(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"))
		videos := slices.Repeat([]string{"cat"}, pairs.MaxCheck+1)
		for want, queries := range map[int][]pairs.Query{
			200: {{Limit: 1}, {Limit: pairs.MaxCheck}, {Videos: videos[1:]}},
			400: {{}, {Limit: pairs.MaxCheck + 1}, {Videos: videos}, {Videos: []string{""}}},
		} {
			for _, q := range queries {
				q.Viewer = "ann"
				a, code := s.ask(q)
				s.Want(fmt.Sprintf("status for %d videos and the limit %d", len(q.Videos), q.Limit), code, want)
				s.Want("another page", a.More, false)
			}
		}
		w := httptest.NewRecorder()
		s.stage.Service.ServeHTTP(w, httptest.NewRequest("POST", pairs.ReadPath, strings.NewReader(`{"viewer":"ann","limit":1}`)))
		s.Want("headers", w.Header(), http.Header{"Cache-Control": {"no-store"}, "Content-Type": {"application/json"}})
		s.WantMetric("likes_viewer_reads_total", 1)

		s.newTask()
		_, code := s.ask(pairs.Query{Viewer: "ann", Limit: 1})
		s.Want("status once the task has ended", code, 421)
		s.WantMetric("likes_viewer_pairs", 0)
	})
}

func TestStalledReadsGoOn(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.Go(s.task.Attempt)
		s.Settle()
		s.Stall(likesTopic, s.task.Standby.EndOffsets)
		s.Want("the standby's offset", s.task.Standby.Next.Load(), s.End(likesTopic))
	})
	withTask(t, 1, func(s *site) {
		s.lead()
		s.Stall(intentsTopic, s.task.EndOffsets)
		s.WantOffset(s.task.Task, s.End(intentsTopic))
	})
}
