//go:build unix

package chaos_test

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
)

// recount reads the one-pane final counts. It returns the likes that should be
// counted but are not. It also returns all mistakes: a like that is counted twice,
// two records for the same video and window, or a total that is not the sum of the windows.
func (t *tenant) recount() (missing, wrong []string) {
	t.Helper()
	type window struct {
		video string
		start time.Time
	}
	sums, totals, seen := make(map[string]uint64), make(map[string]uint64), make(map[window]bool)
	for _, r := range t.read(t.topics.Finals[0]) {
		if record.IsErasure(r) {
			delete(sums, string(r.Key))
			delete(totals, string(r.Key))
			continue
		}
		f, err := record.ParseFinal(r.Value)
		if err != nil {
			t.Fatal(err)
		}
		if w := (window{f.Video, f.Start}); seen[w] {
			wrong = append(wrong, fmt.Sprintf("%s has two final records for the window from %s",
				f.Video, f.Start.Format(time.TimeOnly)))
		} else {
			seen[w] = true
		}
		sums[f.Video] += f.Count
		totals[f.Video] = max(totals[f.Video], uint64(max(0, f.Total)))
	}
	for video, n := range sums {
		if video != steady && n > 1 {
			wrong = append(wrong, fmt.Sprintf("%s: one like, counted %d times", video, n))
		}
		if totals[video] < n || totals[video] > n && !t.countsLost {
			wrong = append(wrong, fmt.Sprintf("%s: the windows add up to %d, but the total is %d",
				video, n, totals[video]))
		}
	}
	for _, l := range t.likes {
		if sums[l.video] == 0 && !l.lost && !l.finalLost {
			missing = append(missing, l.video)
		}
	}
	return missing, wrong
}

// read returns all committed records of a topic.
func (t *tenant) read(topic string) (records []*kgo.Record) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	ends, err := t.admin.ListCommittedOffsets(ctx, topic)
	for err != nil && ctx.Err() == nil { // a killed broker stays the leader until its session has timed out
		time.Sleep(200 * time.Millisecond)
		ends, err = t.admin.ListCommittedOffsets(ctx, topic)
	}
	if err != nil {
		t.Fatalf("list the last stable offsets of %s: %v", topic, err)
	}
	starts, err := t.admin.ListStartOffsets(ctx, topic)
	if err != nil {
		t.Fatalf("list the start offsets of %s: %v", topic, err)
	}
	from := make(map[int32]kgo.Offset)
	for p, end := range ends[topic] {
		if start := starts[topic][p]; start.Offset < end.Offset {
			from[p] = kgo.NewOffset().At(start.Offset)
		}
	}
	if len(from) == 0 {
		return nil
	}
	cl := t.dial(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: from}), kgo.KeepControlRecords(),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchMaxWait(100*time.Millisecond))
	defer cl.Close()
	for len(from) > 0 {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("read %s: %v", topic, err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if r.Offset+1 >= ends[topic][r.Partition].Offset {
				delete(from, r.Partition)
			}
			if !r.Attrs.IsControl() {
				records = append(records, r)
			}
		})
	}
	return records
}

// excuseLosses marks the likes that no longer need a final count: those that vanished from the ingestion
// topic before they were counted, and those whose final count Kafka has lost.
func (t *tenant) excuseLosses() {
	t.Helper()
	kept := make(map[string]bool)
	for _, r := range t.read(t.topics.Ingestion) {
		kept[string(r.Value)] = true
	}
	missing, _ := t.recount()
	away := make(map[string]bool)
	for _, video := range missing {
		away[video] = true
	}
	likes, counts := 0, 0
	for _, l := range t.likes {
		switch {
		case !away[l.video]: // it has its count, or is excused already
		case l.counted:
			l.finalLost, t.countsLost = true, true
			counts++
		case !kept[l.video]:
			l.lost = true
			likes++
		}
	}
	t.Logf("of %d likes, Kafka has lost %d before they were counted; for %d more, it has lost the final count",
		len(t.likes), likes, counts)
}
