//go:build unix

package chaos_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/test/chaos/judge"
)

// TestFailover follows docs/reference/failover.md with MirrorMaker 2 and the shipped configuration. The first cluster
// has an aborted final count, MirrorMaker is killed and started again, and the processor keeps a folder that is ahead
// of the copies.
func TestFailover(t *testing.T) {
	s := shortSetup(needLong(t))
	s.bin = build(t, nil, "./processor", "./counter")
	topics := judge.DefaultTopics()
	primary, standby := newCluster(t, s, "primary"), newCluster(t, s, "standby")
	p := primary.addProcessor()
	eventually(t, kafkaWithin, "the processor is ready", p.ready)

	want := map[string]int64{}
	like := func(w *world, n int) {
		for i := range n {
			video := fmt.Sprint("video-", i%7)
			if err := w.client.ProduceSync(t.Context(), &kgo.Record{Topic: topics.Ingestion, Value: []byte(video)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
			want[video]++
			time.Sleep(30 * time.Millisecond)
		}
	}
	copied := func() bool {
		return len(standby.committed(topics.Ingestion)) >= len(primary.committed(topics.Ingestion)) &&
			len(standby.committed(topics.Changelog)) > 0 && len(standby.committed(topics.Finals[0])) > 0
	}
	like(primary, 100)
	primary.awaitFinals(want)
	primary.abort(primary.committed(topics.Finals[0])[0])
	mirror := startMirror(primary, standby)
	eventually(t, 2*kafkaWithin, "the likes are copied", copied)
	like(primary, 100)
	mirror.kill()
	mirror = startMirror(primary, standby)
	like(primary, 100)
	eventually(t, 2*kafkaWithin, "the likes are copied", copied)
	mirror.kill()

	kept := maps.Clone(want)
	like(primary, 5) // these reach the folder, but not the standby
	primary.awaitFinals(want)
	want = kept
	if err := p.terminate(kafkaWithin); err != nil { // a kill would leave the stores empty, since they have no log
		t.Fatal(err)
	}
	_, noRocksDB := os.Stat(filepath.Join(p.data, "count-0", "CURRENT"))
	primary.broker.kill()

	configs, err := standby.admin.DescribeTopicConfigs(t.Context(), topics.Ingestion)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range configs[0].Configs {
		if week := "604800000"; c.Key == "retention.ms" && c.MaybeValue() != week {
			t.Errorf("the copy of the likes has retention.ms=%s, want Kafka's default of %s", c.MaybeValue(), week)
		}
	}
	trimmed := []kadm.AlterConfig{{Name: "retention.ms", Value: new("631152000000")}}
	if _, err := standby.admin.AlterTopicConfigs(t.Context(), trimmed, topics.Ingestion); err != nil {
		t.Fatal(err)
	}
	p.w = standby
	p.start()
	p.exitExpected = true
	if err := p.Wait(kafkaWithin); err == nil || !strings.Contains(p.tail(20), "run counter adopt") {
		t.Fatalf("the processor ended with %v, want it to ask for counter adopt:\n%s", err, p.tail(20))
	}
	eventually(t, kafkaWithin, "the copies are adopted", func() bool {
		status, out, errOut := standby.counter("adopt", "--yes")
		t.Logf("counter adopt: %s%s", errOut, out)
		if strings.Contains(errOut, "counter transactions --abort") {
			standby.counter("transactions", "--abort", "--yes")
		} else if status != good && !strings.Contains(errOut, "stop them first") || strings.Contains(errOut, "twice") {
			t.FailNow()
		}
		time.Sleep(time.Second)
		return status == good
	})
	p.start()
	like(standby, 29)
	standby.awaitFinals(want)
	if _, err := os.Stat(filepath.Join(p.data, "set-aside")); err != nil && noRocksDB == nil {
		t.Errorf("the old stores were not set aside: %v", err)
	}
}

// newCluster returns a world that has only a broker.
func newCluster(t *testing.T, s setup, name string) *world {
	w := &world{T: t, setup: s, dir: filepath.Join(workDir(t), name)}
	if err := os.MkdirAll(w.dir, 0o755); err != nil {
		t.Fatal(err)
	}
	w.broker = startBroker(t, w.dir, true)
	w.client = w.newClient()
	w.admin = kadm.NewClient(w.client)
	return w
}

func (w *world) newClient(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(w.broker.client))...)
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(cl.Close)
	return cl
}

// startMirror runs MirrorMaker with the shipped configuration, of which only addresses and numbers of copies change.
func startMirror(from, to *world) *process {
	kafka := filepath.Join(root(from.T), "deploy", "kafka")
	shipped, err := os.ReadFile(filepath.Join(kafka, "mirror-maker.properties"))
	if err != nil {
		from.Fatal(err)
	}
	config := strings.NewReplacer(
		"localhost:9094", from.broker.client, "localhost:9194", to.broker.client, "localhost:8083", freeAddr(from.T),
		"factor = 3", "factor = 1",
	).Replace(string(shipped))
	file := filepath.Join(to.dir, "mirror-maker.properties")
	if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
		from.Fatal(err)
	}
	return start(from.T, launch{name: "mirror", dir: to.dir, path: filepath.Join(kafka, "bin", "connect-mirror-maker.sh"), args: []string{file}})
}

// abort writes a record again, in a transaction that is aborted.
func (w *world) abort(r *kgo.Record) {
	cl := w.newClient(kgo.TransactionalID("aborted"))
	err := cl.BeginTransaction()
	if err == nil {
		err = cl.ProduceSync(w.Context(), &kgo.Record{Topic: r.Topic, Key: r.Key, Value: r.Value}).FirstErr()
	}
	if err == nil {
		err = cl.EndTransaction(w.Context(), kgo.TryAbort)
	}
	if err != nil {
		w.Fatal(err)
	}
}

// committed returns the committed records of a topic, or none if the topic is not there yet.
func (w *world) committed(topic string) (all []*kgo.Record) {
	time.Sleep(time.Second) // callers poll
	ends, err := w.admin.ListCommittedOffsets(w.Context(), topic)
	if err != nil || ends.Error() != nil {
		return nil
	}
	maps.DeleteFunc(ends[topic], func(_ int32, end kadm.ListedOffset) bool { return end.Offset == 0 })
	cl := w.newClient(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	defer cl.Close()
	for len(ends[topic]) > 0 {
		for _, r := range cl.PollFetches(w.Context()).Records() {
			if !r.Attrs.IsControl() {
				all = append(all, r)
			}
			if r.Offset+1 >= ends[topic][r.Partition].Offset {
				delete(ends[topic], r.Partition)
			}
		}
	}
	return all
}

// awaitFinals waits until the final counts of one pane add up to the wanted totals, and state them. No window
// of any length may have two.
func (w *world) awaitFinals(want map[string]int64) {
	w.Helper()
	var sums, totals map[string]int64
	defer func() { w.Logf("final counts add up to %v and state %v; want %v", sums, totals, want) }()
	eventually(w.T, kafkaWithin, "the final counts are exact", func() bool {
		sums, totals = map[string]int64{}, map[string]int64{}
		for i, topic := range judge.DefaultTopics().Finals {
			seen := map[string]bool{}
			for _, r := range w.committed(topic) {
				var f struct {
					Count, Total int64
					End          string `json:"window_end"`
				}
				if err := json.Unmarshal(r.Value, &f); err != nil || seen[f.End+string(r.Key)] {
					w.Fatalf("the final count %s is repeated or malformed: %v", r.Value, err)
				}
				if seen[f.End+string(r.Key)] = true; i == 0 {
					sums[string(r.Key)] += f.Count
					totals[string(r.Key)] = f.Total
				}
			}
		}
		return maps.Equal(sums, want) && maps.Equal(totals, want)
	})
}
