package feed

import (
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
)

var record = flag.Bool("record", false, "record the rows of the present format in testdata")

var recordedStart = time.Date(2026, 12, 20, 22, 0, 0, 0, time.UTC)

// openFeed starts a feed on a store, as Feed.session does. The store may be nil.
func openFeed(t interface{ Fatal(...any) }, store Store, historyBytes int, pane time.Duration) *Feed {
	f, err := New(Config{Topics: likes.DefaultTopics(), Pane: pane, Audience: nobody{}, Store: store, HistoryBytes: historyBytes})
	if err != nil {
		t.Fatal(err)
	}
	p := plan{layout: make(layout), starts: make(offsets), from: make(offsets), until: make(offsets)}
	for _, topic := range f.topics() {
		p.layout[topic] = topicLayout{kadm.TopicID{1}, 1}
	}
	if err := f.adopt(p); err != nil {
		t.Fatal(err)
	}
	if !f.past.done {
		f.finishPast()
	}
	return f
}

// With -record, this test writes the rows of a store in which a cat got 1 like and a dog 2 likes every ten
// minutes, for four hours.
func TestRecordStore(t *testing.T) {
	if !*record {
		t.Skip("needs -record")
	}
	d := &disk{rows: make(map[string][]byte)}
	f := openFeed(t, d, 1<<20, time.Minute)
	for n := range 24 {
		for i, id := range []likes.VideoID{"cat", "dog"} {
			start := recordedStart.Add(time.Duration(n) * 10 * time.Minute)
			c := likes.Final{Type: "10min", Video: id, Start: start, End: start.Add(10 * time.Minute), Count: uint64(i + 1), Total: int64((i + 1) * (n + 1))}
			f.Take(&kgo.Record{Topic: f.cfg.Topics.Aggregations[2], Value: c.Append(nil)})
			l := likes.RunningCounts{Video: id, Total: c.Total, AsOf: start}
			for w := range l.Windows {
				l.Windows[w] = empty(w, start, time.Minute)
			}
			f.Take(&kgo.Record{Topic: f.cfg.Topics.Live, Value: l.Append(nil)})
		}
	}
	f.save()
	rows := make(map[string]string)
	for key, value := range d.rows {
		rows[hex.EncodeToString([]byte(key))] = hex.EncodeToString(value)
	}
	text, _ := json.MarshalIndent(rows, "", " ")
	if err := os.WriteFile(fmt.Sprintf("testdata/store-%d.json", storeFormat), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}
