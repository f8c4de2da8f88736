package feed

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

var record = flag.Bool("record", false, "record the rows of the present format in testdata")

var recordedStart = time.Date(2026, 12, 20, 22, 0, 0, 0, time.UTC)

// With -record, this test writes the rows of a store in which a cat got 1 like and a dog 2 likes every ten
// minutes, for four hours.
func TestRecordStore(t *testing.T) {
	if !*record {
		t.Skip("needs -record")
	}
	d := kvtest.New()
	f := newRig(t, d, 1<<20, nil)
	f.backfill.finishOlder()
	for n := range 24 {
		for i, id := range []likes.VideoID{"cat", "dog"} {
			start := recordedStart.Add(time.Duration(n) * 10 * time.Minute)
			c := likes.Final{Type: "10min", Video: id, Start: start, End: start.Add(10 * time.Minute), Count: uint64(i + 1), Total: int64((i + 1) * (n + 1))}
			f.Take(&kgo.Record{Topic: f.cfg.Topics.Aggregations[2], Value: c.Append(nil)})
			l := f.Counts().None(id, start)
			l.Total = c.Total
			f.Take(&kgo.Record{Topic: f.cfg.Topics.Live, Value: l.Append(nil)})
		}
	}
	f.saver.save()
	rows := make(map[string]string)
	for key, value := range d.Rows {
		rows[hex.EncodeToString([]byte(key))] = hex.EncodeToString(value)
	}
	text, _ := json.MarshalIndent(rows, "", " ")
	if err := os.WriteFile(fmt.Sprintf("testdata/store-%d.json", resume.Format), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}

// The recorded rows of each format open whole, without Kafka, and again after the next save.
func TestRecordedStores(t *testing.T) {
	formats := []string{"2-site"} // format 2 with the rows of the site
	for format := range resume.Format {
		formats = append(formats, strconv.Itoa(format+1))
	}
	for _, format := range formats {
		text, err := os.ReadFile(fmt.Sprintf("testdata/store-%s.json", format))
		var rows map[string]string
		if err != nil || json.Unmarshal(text, &rows) != nil {
			t.Fatalf("format %s: %v: record it with -run TestRecordStore -record", format, err)
		}
		d := kvtest.New()
		for key, value := range rows {
			k, _ := hex.DecodeString(key)
			d.Rows[string(k)], _ = hex.DecodeString(value)
		}
		for range 2 {
			f, midnight := newRig(t, d, 1<<20, nil), recordedStart.Add(2*time.Hour)
			now := midnight.AddDate(0, 0, 5)
			windows, _ := f.History().Chart("dog", history.Chart{Window: len(likes.Windows) - 1, From: recordedStart, To: now}, time.Now())
			day, _ := f.History().Sum("dog", midnight, now, now)
			hour := ""
			f.History().SumEach(context.Background(), history.Selection{From: midnight, To: midnight.Add(time.Hour)}, now, func() {}, func(c likes.Final) {
				hour += fmt.Sprintf("%s %d %d %d,", c.Video, c.Count, c.Unlikes, c.Total)
			})
			if len(windows.Counts) != 24 || day.Likes != 24 || day.CompleteSince.Unix() != 0 ||
				hour != "cat 6 0 18,dog 12 0 36," ||
				fmt.Sprint(f.Counts().AllTime()) != "[{dog 48 0 48} {cat 24 0 24}]" {
				t.Errorf("format %s: got %d windows, %+v, %+v, %+v", format, len(windows.Counts), day, hour, f.Counts().AllTime())
			}
			if site, err := f.History().Sum(history.Site, midnight.Add(-70*time.Minute), now, now); site.Likes != 57 {
				t.Errorf("format %s: got %+v, %v for the site, want 57 likes", format, site, err)
			}
			f.saver.save()
		}
	}
}
