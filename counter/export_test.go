package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/export"
	"distributed-counter/likes"
)

// exported returns all totals, once the likes so far are final.
func (r *running) exported() map[string]int64 {
	r.t.Helper()
	if status, _, errOut := execute(r.t, r.environ, "export", "--wait"); status != exitGood {
		r.t.Fatalf("export: status %d, %s", status, errOut)
	}
	c, err := cluster.Open(cluster.Config{Brokers: r.at.Kafka, Topics: likes.DefaultTopics()})
	if err != nil {
		r.t.Fatal(err)
	}
	defer c.Close()
	all, err := export.Read(r.t.Context(), c, func(int64, int64) {})
	if err != nil {
		r.t.Fatal(err)
	}
	defer all.Close()
	totals := map[string]int64{}
	if err := all.Each(func(video []byte, total int64) error { totals[string(video)] = total; return nil }); err != nil {
		r.t.Fatal(err)
	}
	return totals
}

func TestExport(t *testing.T) {
	inEmptySite(t, func(s *site) {
		s.likeEach("cat", "cat", "dog")
		file := filepath.Join(s.TempDir(), "totals.csv")
		liked := time.Now()
		status, out, errOut := s.executeApart("export", "--wait", "-o", "json", file)
		var manifest struct {
			AsOf time.Time `json:"as_of"`
			Rows int
		}
		err := json.Unmarshal([]byte(out), &manifest)
		if status != exitGood || err != nil || manifest.Rows != 2 || manifest.AsOf.Before(liked.Add(-time.Second)) {
			s.Fatalf("status %d, %v: %s%s", status, err, out, errOut)
		}
		if got, err := os.ReadFile(file); string(got) != "video,total\ncat,2\ndog,1\n" {
			s.Errorf("the file has %q, %v", got, err)
		}
		if status, _, errOut := s.executeApart("erase", "--yes", "dog"); status != exitGood {
			s.Fatal(errOut)
		}
		const onlyCat = "video,total\ncat,2\n"
		if status, out, errOut := s.executeApart("export"); status != exitGood || out != onlyCat || !strings.Contains(errOut, "--wait") {
			s.Errorf("after an erasure: status %d, %s%s", status, out, errOut)
		}

		s.leaveOpen(s.topics.Changelog)
		if status, out, errOut := s.executeApart("export"); status != exitGood || out != onlyCat {
			s.Errorf("with an open transaction: status %d, %s%s", status, out, errOut)
		}
	})
}

func TestExportDuringAResizeKeepsTheEarlierFile(t *testing.T) {
	t.Chdir(t.TempDir())
	inSite(t, func(s *site) {
		s.ends(exitGood, "export --wait totals.csv")
		s.stop() // a processor would fail as soon as it noticed the resize
		s.Must(s.Kafka.CreateTopic(s.topics.Resize, 1, nil))
		if printed := s.ends(exitUnknown, "export totals.csv"); !strings.Contains(printed, "counter resize") {
			s.Errorf("the refusal does not name the resize: %s", printed)
		}
		if kept, err := os.ReadFile("totals.csv"); string(kept) != "video,total\ncat,7\n" {
			s.Errorf("the earlier file has %q, %v", kept, err)
		}
	})
}

func TestExportWarnsOfAnOldInstant(t *testing.T) {
	var c console
	for old, warns := range map[time.Duration]bool{70 * time.Second: false, time.Hour: true} {
		if note := c.exportNote(&export.Totals{Pane: time.Minute}, old, false); strings.Contains(note, "counter status") != warns {
			t.Errorf("%v old: %s", old, note)
		}
	}
}

func TestLongExportSaysHowFarItIs(t *testing.T) {
	inSite(t, func(s *site) {
		s.works("export --wait")
		s.stop()
		const repeats = 60_000
		var long []*kgo.Record
		for _, r := range s.read(s.topics.Changelog) {
			again := kgo.Record{Topic: r.Topic, Partition: r.Partition, Key: r.Key, Value: r.Value}
			if long = append(long, &again); string(r.Key) == "cat" {
				for range repeats {
					long = append(long, new(again))
				}
			}
		}
		s.Produce(long...)
		s.hooks = []kgo.Hook{onRecord(func(r *kgo.Record) {
			if r.Offset == repeats/2 {
				time.Sleep(5 * time.Second) // a quick export says nothing
			}
		})}
		printed := s.ends(exitGood, "export")
		var done, all int
		_, line, _ := strings.Cut(strings.ReplaceAll(printed, ",", ""), "read ")
		if _, err := fmt.Sscanf(line, "%d of %d", &done, &all); err != nil || done < repeats/2 || all < repeats {
			s.Errorf("want a line of progress about %d records: %s", repeats, printed)
		}
	})
}
