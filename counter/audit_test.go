package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/testing/fleettest/stacktest"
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
// If the final counts have even one mistake, the command finds it.
func TestAudit(t *testing.T) {
	t.Parallel()
	const finals = "video_aggregations_1"
	for _, tc := range []struct {
		name   string
		tamper *tamper
		double bool
		want   audit.Kind // "" if nothing is wrong
	}{
		{name: "no mistake"},
		{name: "a final count changed by one", tamper: &tamper{change: replace("count", 1)}, want: audit.TooMany},
		{name: "a total that is off", tamper: &tamper{change: replace("total", 1)}, want: audit.TotalOff},
		{name: "a lost record", tamper: &tamper{change: func(r *kgo.Record) bool {
			lost := string(r.Key) == "cat"
			if lost { // simulate the loss by giving the record to another video
				r.Value = bytes.Replace(r.Value, []byte(`"cat"`), []byte(`"dog"`), 1)
			}
			return lost
		}}, want: audit.Lost},
		{name: "a doubled window", double: true, want: audit.TooMany},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			var options []kgo.Opt
			if tc.tamper != nil {
				options = append(options, kgo.Dialer(tc.tamper.dial))
			}
			s := startStackWith(t, stacktest.InMemory(), options)
			s.produce("video_clicks_ingestion", "not a like\n")
			if tc.want == "" {
				const gzip, snappy = 1, 2
				s.poison("video_clicks_ingestion", gzip, "no gzip")
				s.poison("video_clicks_ingestion", snappy, "\x80\x80\x80\x80\x08\x00") // 2 GiB
				s.poison(finals, gzip, "no gzip")
			}
			for range 2 { // one like, sent again
				s.produce("video_clicks_ingestion", "dog", kgo.RecordHeader{Key: "idempotency-key", Value: []byte("x")})
			}
			// The producer's clock is ahead, so this like is counted in an earlier window than its own.
			s.send(&kgo.Record{Topic: "video_clicks_ingestion", Value: []byte("cat"), Timestamp: time.Now().Add(3 * time.Second)})
			for range 3 {
				s.like("cat", 3)
				s.like("dog", 2)
				time.Sleep(400 * time.Millisecond) // so that there are several windows
			}
			if tc.double {
				s.eventually("a final count", func() bool { return s.copyFirst(finals) })
			}
			var report audit.Report
			s.eventually("all likes are final", func() bool {
				status, out, errOut := execute(t, s.environ, "audit", "--output", "json")
				if status == exitUnknown {
					t.Fatal(errOut)
				}
				report = audit.Report{}
				if err := json.Unmarshal([]byte(out), &report); err != nil {
					t.Fatal(err)
				}
				if tc.want == "" && status != exitGood {
					t.Fatalf("status %d while likes are counted: %s", status, out)
				}
				if (status == exitFinding) != (report.Findings > 0) {
					t.Errorf("status %d with %d findings", status, report.Findings)
				}
				return report.Likes == 17 && report.Open == 0
			})
			if tc.want == "" {
				// Kafka may or may not have stored a like that got the status 503.
				repeated := report.Repeated >= 1 && int(report.Repeated) <= 1+s.repeats
				if report.Counted != 17 || report.Dead != 1 || !repeated || report.PassedOver != 6 || report.Videos != 2 || report.Waiting != 0 {
					t.Errorf("%+v, want 17 counted likes, 1 repeated like, 1 dead letter, "+
						"and 6 skipped records in unreadable batches", report)
				}
				if _, out, _ := execute(t, s.environ, "audit"); !strings.HasPrefix(out, "EXACT  from the first like to ") {
					t.Errorf("printed %s, want the verdict EXACT for a period that begins at the first like", out)
				}
				if status, _, errOut := execute(t, s.environ, "audit", "--since", "0s"); status != exitUnknown || !strings.Contains(errOut, "begin earlier") {
					t.Errorf("audit of windows that have not begun: status %d, %s", status, errOut)
				}
				return
			}
			for _, f := range report.List {
				if f.What == tc.want && f.Video == "cat" {
					return
				}
			}
			t.Errorf("findings %v, want the finding %q for the video cat", report.List, tc.want)
		})
	}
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
