//go:build unix

package chaos_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// TestTrim checks that processors delete likes and intents by when they have counted them.
func TestTrim(t *testing.T) {
	needKafka(t)
	programs := []string{"./processor", "./counter"}
	present, released := build(t, nil, programs...), buildRelease(t, lastRelease(t), programs...)
	b := startBroker(t, workDir(t), true)
	const keep, short = time.Minute, "COUNTER_INGESTION_RETENTION=1m"

	t.Run("misdated", func(t *testing.T) {
		t.Parallel()
		o := newTenant(t, b, present, short, "COUNTER_DEDUPE_WINDOW=1m", "COUNTER_EVENT_TIME=create")
		o.processor = o.addProcessor()
		o.awaitReady()
		o.alter(o.topics.Ingestion, "message.timestamp.after.max.ms", "9223372036854775807")
		time.Sleep(10 * time.Second) // COUNT publishes its first panes
		for i := range 20 {
			o.likes = append(o.likes, &like{video: fmt.Sprintf("like-%05d", i)})
		}
		sent := time.Now()
		sendOld := func() {
			var records []*kgo.Record
			for i, l := range o.likes {
				records = append(records, &kgo.Record{
					Partition: int32(i % o.partitions), Value: []byte(l.video), Timestamp: sent.Add(-48 * time.Hour),
					Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("once")}},
				})
			}
			o.produce(o.topics.Ingestion, records...)
		}
		sendOld()
		o.awaitCounts()
		time.Sleep(15 * time.Second)
		starts, err := o.admin.ListStartOffsets(t.Context(), o.topics.Ingestion)
		if start := starts[o.topics.Ingestion][0].Offset; err != nil || start > 0 && time.Since(sent) < keep {
			t.Fatalf("%d likes are deleted within the retention; error %v", start, err)
		}
		o.restart()
		if time.Since(sent) < keep-10*time.Second { // on a busy machine, the keys may be gone by now
			sendOld()
		}
		o.likes = append(o.likes, &like{video: "comet"})
		o.produce(o.topics.Ingestion, &kgo.Record{Value: []byte("comet"), Timestamp: sent.AddDate(1, 0, 0)})
		o.count(10)
		o.awaitTrim()
		o.count(10)
		o.awaitStatus(0, "")
	})

	// Two processors are upgraded one after the other, and then go back.
	t.Run("mixed", func(t *testing.T) {
		t.Parallel()
		const intents = "mixed-intents"
		o := newTenant(t, b, released, short, "COUNTER_DEDUPE_WINDOW=10s", "COUNTER_VIEWERS=on",
			"VIEWER_INTENTS_TOPIC_PARTITIONS=2", "COUNTER_VIEWERS_SECRET=a secret that is long enough for the processors",
			"VIEWER_INTENTS_TOPIC_NAME="+intents, "VIEWER_LIKES_TOPIC_NAME=mixed-pairs")
		o.begin()
		second := o.addProcessor()
		first := o.processor
		for step, change := range []struct {
			p   *processor
			bin string
		}{{first, present}, {second, present}, {first, released}, {second, released}} {
			o.processor, o.bin = change.p, change.bin
			o.restart()
			// An erasure of an unknown viewer changes no count.
			o.produce(intents, kgo.KeyStringRecord(fmt.Sprint("u", step), "x"))
			o.count(10)
			ends, err := o.admin.ListEndOffsets(t.Context(), intents)
			if err != nil {
				t.Fatal(err)
			}
			o.awaitTrim()
			eventually(t, patience, "the handled intents are deleted", func() bool {
				starts, _ := o.admin.ListStartOffsets(t.Context(), intents)
				return starts[intents][0].Offset >= ends[intents][0].Offset
			})
			for _, o.bin = range []string{released, present} {
				o.awaitStatus(0, "")
			}
		}
		o.count(10)
	})
}
