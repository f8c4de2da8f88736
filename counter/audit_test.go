package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

// replace returns a function for [tamper] that increases a JSON member in a final count of the video "cat".
func replace(member string, by int) func(*kgo.Record) bool {
	pattern := regexp.MustCompile(`"` + member + `":(\d+)`)
	return func(r *kgo.Record) bool {
		found := pattern.FindSubmatch(r.Value)
		if string(r.Key) != "cat" || found == nil {
			return false
		}
		var n int
		fmt.Sscan(string(found[1]), &n)
		r.Value = bytes.Replace(r.Value, found[0], fmt.Appendf(nil, `"%s":%d`, member, n+by), 1)
		return true
	}
}

// "counter audit" finds nothing wrong while a correct processor is counting.
func TestAudit(t *testing.T) {
	underFakeTime(t, func(t *testing.T) {
		s := startAudited(t, nil)
		defer s.close()
		const gzip, snappy = 1, 2
		s.poison(s.topics.Ingestion, gzip, "no gzip")
		s.poison(s.topics.Ingestion, snappy, "\x80\x80\x80\x80\x08\x00") // 2 GiB
		s.poison(s.topics.Aggregations[0], gzip, "no gzip")
		s.likeInSeveralWindows()
		report := s.auditUntilFinal(func(status int, out string) {
			if status != exitGood {
				t.Fatalf("status %d while likes are counted: %s", status, out)
			}
		})
		if report.Counted != 17 || report.Dead != 1 || report.Repeated != 1 || report.PassedOver != 6 ||
			report.Videos != 2 || report.Waiting != 0 {
			t.Errorf("%+v, want 17 counted likes, 1 repeated like, 1 dead letter, "+
				"and 6 skipped records in unreadable batches", report)
		}
		s.says(exitGood, "audit", "EXACT from the first like to ")
		s.says(exitUnknown, "audit --since 0s", "begin earlier")
	})
}

// If the final counts have even one mistake, "counter audit" finds it.
func TestAuditFindsAMistake(t *testing.T) {
	lose := func(r *kgo.Record) bool {
		r.Value = bytes.Replace(r.Value, []byte(`"cat"`), []byte(`"dog"`), 1) // gives the record to another video
		return string(r.Key) == "cat"
	}
	for name, tc := range map[string]struct {
		tamper *tamper // if nil, a final count is written twice
		want   audit.Kind
	}{
		"a final count changed by one": {&tamper{change: replace("count", 1)}, audit.TooMany},
		"a total that is off":          {&tamper{change: replace("total", 1)}, audit.TotalOff},
		"a lost record":                {&tamper{change: lose}, audit.Lost},
		"a doubled window":             {nil, audit.TooMany},
	} {
		t.Run(name, func(t *testing.T) {
			underFakeTime(t, func(t *testing.T) {
				s := startAudited(t, tc.tamper)
				defer s.close()
				s.likeInSeveralWindows()
				if tc.tamper == nil {
					s.repeatFirstFinal("cat")
				}
				report := s.auditUntilFinal(func(int, string) {})
				if !slices.ContainsFunc(report.List, func(f audit.Finding) bool {
					return f.What == tc.want && f.Video == "cat"
				}) {
					t.Errorf("findings %v, want the finding %q for the video cat", report.List, tc.want)
				}
			})
		})
	}
}

// Tasks share the partitions of final counts and of dead letters. So one task's open transaction hides what another
// has committed since, and the audit must not report that as missing.
func TestAuditBehindAnOpenTransaction(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for _, topic := range append(topics.Aggregations[:], topics.Dead) {
		t.Run(topic, func(t *testing.T) {
			inSite(t, func(s *site) {
				other := s.client(kgo.TransactionalID("other"), kgo.TransactionTimeout(10*time.Minute),
					kgo.RecordPartitioner(kgo.ManualPartitioner()))
				defer other.Close()
				listed, err := kadm.NewClient(s.Client).ListTopics(s.Context(), topic)
				s.Must(err)
				s.Must(other.BeginTransaction())
				for p := range listed[topic].Partitions {
					s.Must(other.ProduceSync(s.Context(), &kgo.Record{Topic: topic, Partition: p}).FirstErr())
				}
				s.likeEach("cat", "not a like\n")
				time.Sleep(2 * time.Minute) // all windows close
				s.says(exitUnknown, "audit", "a transaction in "+topic+" has been open for over 1m0s")

				time.AfterFunc(20*time.Second, func() { s.Must(other.EndTransaction(s.Context(), kgo.TryAbort)) })
				s.says(exitGood, "audit", "EXACT from the first like to ")
				time.Sleep(time.Second) // for the answer to the abort
			})
		})
	}
}

// startAudited starts a site with a dead letter. If m is not nil, it sees the processor's requests.
func startAudited(t *testing.T, m *tamper) *site {
	s := newSite(t)
	s.set("COUNTER_PANE=1s")
	s.startKafka()
	cfg := s.processor()
	if m != nil {
		cfg.Client = append(cfg.Client, kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := s.dial(ctx, network, addr)
			return tampered{conn, m}, err
		}))
	}
	s.launch(cfg)
	time.Sleep(5 * time.Second)
	s.likeEach("not a like\n")
	return s
}

// poison writes an unreadable batch into partition 0 of a topic. The caller passes records that
// either are not compressed with the given codec, or decompress to gigabytes.
func (s *site) poison(topic string, codec int16, records string) {
	s.Helper()
	kafkatest.Poison{Codec: codec, Claimed: 3, Records: []byte(records)}.Produce(s.T, s.Client, topic, 0)
}

// likeInSeveralWindows sends 17 likes, and repeats one of them.
func (s *site) likeInSeveralWindows() {
	key := []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("x")}}
	for range 2 {
		s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("dog"), Headers: key})
	}
	// The producer's clock is ahead, so this like is counted in an earlier window than its own.
	s.Produce(&kgo.Record{Topic: s.topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().Add(3 * time.Second)})
	for range 3 {
		s.likeEach("cat", "cat", "cat", "dog", "dog")
		time.Sleep(700 * time.Millisecond)
	}
}

// repeatFirstFinal waits for a video's first final count of a minute, and writes its value again.
func (s *site) repeatFirstFinal(video string) {
	s.Helper()
	topic := s.topics.Aggregations[0]
	cl := s.client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	defer cancel()
	for ctx.Err() == nil {
		for _, rec := range cl.PollFetches(ctx).Records() {
			if string(rec.Key) == video {
				s.Produce(&kgo.Record{Topic: topic, Value: rec.Value})
				return
			}
		}
	}
	s.Fatalf("%s has no final count", video)
}

// auditUntilFinal repeats the audit until 17 likes are final, and shows each answer to a function.
func (s *site) auditUntilFinal(see func(status int, out string)) audit.Report {
	s.Helper()
	for range 60 {
		status, out, errOut := s.executeApart("audit", "--output", "json")
		if status == exitUnknown {
			s.Fatal(errOut)
		}
		see(status, out)
		var report audit.Report
		s.Must(json.Unmarshal([]byte(out), &report))
		if (status == exitFinding) != (report.Findings > 0) {
			s.Errorf("status %d with %d findings", status, report.Findings)
		}
		if report.Likes == 17 && report.Open == 0 {
			return report
		}
		time.Sleep(time.Second)
	}
	s.Fatal("not all likes are final after a minute")
	return audit.Report{}
}

func TestParseTime(t *testing.T) {
	now := time.Date(2026, 12, 17, 9, 30, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"2h": "2026-12-17T07:30:00Z", "03:00": "2026-12-17T03:00:00Z", "2026-12-16": "2026-12-16T00:00:00Z",
		"2026-12-16 10:00": "2026-12-16T10:00:00Z", "2026-12-16T10:00:00+02:00": "2026-12-16T08:00:00Z",
	} {
		if got, err := parseTime(text, now); err != nil || got.UTC().Format(time.RFC3339) != want {
			t.Errorf("%s: got %v, %v, want %s", text, got, err, want)
		}
	}
	if _, err := parseTime("yesterday", now); err == nil {
		t.Error(`"yesterday" is accepted as a time`)
	}
}

// Processors do not use partitions that somebody adds to the repartition topic or to the changelog.
// The commands ignore these partitions, too.
func TestAuditWithUnusedPartitions(t *testing.T) {
	topics := likes.DefaultTopics()
	for _, topic := range []string{topics.Repartition, topics.Changelog} {
		t.Run(topic, func(t *testing.T) {
			inSite(t, func(s *site) {
				s.grow(topic)
				s.recount()
			})
		})
	}
}

// Processors have passed over an unreadable batch, and its dead letter is gone.
func TestAuditFindsABatchWithoutItsDeadLetter(t *testing.T) {
	inSite(t, func(s *site) {
		kafkatest.NoGzip.Produce(s.T, s.Client, s.topics.Ingestion, 0)
		s.like(1)
		time.Sleep(20 * time.Second)
		s.ends(exitGood, "audit")
		s.stop()
		s.deleteTopic(s.topics.Dead)
		s.start()
		var report audit.Report
		s.Must(json.Unmarshal([]byte(s.ends(exitFinding, "audit -o json")), &report))
		if report.PassedOver != 3 || len(report.List) != 1 || report.List[0].What != audit.DeadOff {
			s.Errorf("%+v, want three records that were passed over, and one finding of dead letters", report)
		}
	})
}
